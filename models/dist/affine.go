package dist

import (
	"errors"

	"lightcone/sim"
)

// Shifted is Of + By. For example, it can add a propagation delay to a queueing delay.
type Shifted struct {
	Of Dist
	By float64
}

// Sample returns a random value.
func (s Shifted) Sample(r *sim.Rand) float64 { return s.Of.Sample(r) + s.By }

// Moments returns the mean and the variance.
func (s Shifted) Moments() (mean, variance float64) {
	mean, variance = s.Of.Moments()
	return mean + s.By, variance
}

// CDF returns the probability of a value of at most x.
func (s Shifted) CDF(x float64) float64 { return s.Of.CDF(x - s.By) }

// Quantile returns the smallest x with CDF(x) >= p.
func (s Shifted) Quantile(p float64) float64 { return s.Of.Quantile(p) + s.By }

// Validate checks that By is finite and Of is valid.
func (s Shifted) Validate() error { return errors.Join(s.check(), validate("Shifted.Of", s.Of)) }

func (s Shifted) check() error {
	p := problems{distribution: "Shifted"}
	p.finite("By", s.By)
	return p.err()
}

func (s Shifted) String() string { return Format(s, Numbers) }

// Scaled is By * Of, for a positive By. It changes the unit of a distribution or slows it down.
type Scaled struct {
	By float64
	Of Dist
}

// Sample returns a random value.
func (s Scaled) Sample(r *sim.Rand) float64 { return float64(s.By * s.Of.Sample(r)) }

// Moments returns the mean and the variance.
func (s Scaled) Moments() (mean, variance float64) {
	mean, variance = s.Of.Moments()
	return float64(s.By * mean), float64(float64(s.By*s.By) * variance)
}

// CDF returns the probability of a value of at most x.
func (s Scaled) CDF(x float64) float64 { return s.Of.CDF(x / s.By) }

// Quantile returns the smallest x with CDF(x) >= p.
func (s Scaled) Quantile(p float64) float64 { return float64(s.By * s.Of.Quantile(p)) }

// Validate checks that By is positive and Of is valid.
func (s Scaled) Validate() error { return errors.Join(s.check(), validate("Scaled.Of", s.Of)) }

func (s Scaled) check() error {
	p := problems{distribution: "Scaled"}
	p.positive("By", s.By)
	return p.err()
}

func (s Scaled) String() string { return Format(s, Numbers) }

// validate validates a nested distribution.
func validate(where string, d Dist) error {
	if d == nil {
		return errors.New("dist: " + where + " is nil, want a distribution")
	}
	return d.Validate()
}
