package measure

import "math"

// Series computes the mean and standard error of autocorrelated observations from one run, such as the latencies of
// consecutive requests. It uses batch means, which are nearly independent if a batch is much longer than the series'
// correlation time (Law, Simulation Modeling and Analysis, 5th ed. 2015, section 9.5.3). A series that is too short for
// that has no standard error.
//
// A Series uses constant memory. The zero Series is empty, and a copy is independent of the original.
type Series struct {
	n     int
	sum   float64
	parts [parts]float64 // sums of consecutive parts of the series, each with size observations
	size  int            // observations per part; 0 means 1
	full  int            // the number of complete parts
	open  float64        // the sum of the incomplete part
	held  int            // the number of observations in the incomplete part

	first, last    float64 // the first and last observations
	squares, steps float64 // the sums of the squared differences from the first observation, and from the previous one
}

const (
	parts         = 16 * seriesBatches // seriesBatches times a power of two
	seriesBatches = 8
)

// Add adds the next observation.
func (s *Series) Add(x float64) {
	if s.n == 0 {
		s.first, s.last = x, x
	}
	s.squares += float64((x - s.first) * (x - s.first))
	s.steps += float64((x - s.last) * (x - s.last))
	s.last = x
	s.n++
	s.sum += x
	s.open += x
	s.held++
	if s.held < max(s.size, 1) {
		return
	}
	s.parts[s.full] = s.open
	s.full, s.open, s.held = s.full+1, 0, 0
	if s.full < parts {
		return
	}
	for i := range parts / 2 {
		s.parts[i] = s.parts[2*i] + s.parts[2*i+1]
	}
	s.full, s.size = parts/2, 2*max(s.size, 1)
}

// N returns the number of observations.
func (s *Series) N() int { return s.n }

// Sum returns the sum of the observations.
func (s *Series) Sum() float64 { return s.sum }

// Mean returns the mean of the observations, or NaN if there are none.
func (s *Series) Mean() float64 {
	if s.n == 0 {
		return math.NaN()
	}
	return s.sum / float64(s.n)
}

// Dependence estimates how far the observations are from being independent.
func (s *Series) Dependence() Dependence {
	if s.n < Batches {
		return Dependence{N: s.n, Effective: float64(s.n), Independent: true} // too few observations to tell, or for Error to use
	}
	n, shift := float64(s.n), s.Mean()-s.first
	variance := s.squares/n - float64(shift*shift)
	d := DependenceOf(s.n, variance, s.residuals())
	const weak = 0.3 // lag-1 autocorrelation
	if s.steps/n > float64(2*(1-weak)*variance) && (s.n <= parts || 4*d.Effective > n) {
		d.Independent = true
	}
	return d
}

// residuals returns each completed batch's contribution to the error of the mean.
func (s *Series) residuals() []float64 {
	sum := 0.0
	for _, part := range s.parts[:s.full] {
		sum += part
	}
	list := make([]float64, s.full)
	for i := range list {
		list[i] = (s.parts[i] - sum/float64(s.full)) / float64(s.full*max(s.size, 1))
	}
	return list
}

// Error returns the standard error of the mean and the number of batches used. The t confidence interval has batches-1
// degrees of freedom. For autocorrelated observations, the error includes the factor from Dependence.Widening. Error
// returns 0, 0 if the series is too short for its autocorrelation, or too short for batches of two observations.
func (s *Series) Error() (se float64, batches int) {
	if d := s.Dependence(); !d.Independent {
		factor, ok := d.Widening(NeededForMean)
		if !ok {
			return 0, 0
		}
		return float64(factor * BatchError(s.residuals())), Batches
	}
	each := s.full / seriesBatches // parts per batch; the last few parts are left over
	if each*max(s.size, 1) < 2 {
		return 0, 0
	}
	var means [seriesBatches]float64
	mean := 0.0
	for i := range means {
		for _, part := range s.parts[i*each : (i+1)*each] {
			means[i] += part
		}
		means[i] /= float64(each * max(s.size, 1))
		mean += means[i] / seriesBatches
	}
	squares := 0.0
	for _, m := range means {
		squares += float64((m - mean) * (m - mean))
	}
	seen := float64(each*max(s.size, 1)*seriesBatches) / float64(s.n) // the leftover observations make the mean more precise
	return math.Sqrt(float64(squares*seen) / (seriesBatches - 1) / seriesBatches), seriesBatches
}
