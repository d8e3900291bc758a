package detector_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/detector"
)

// every returns one configuration for each algorithm.
func every() []detector.Config {
	all := make([]detector.Config, 0, 7)
	for _, a := range detector.Algorithms() {
		all = append(all, detector.Config{
			Algorithm: a, Interval: 100 * ms, Timeout: 250 * ms, Step: 10 * ms, Delta: 200 * ms, Alpha: 100 * ms, Threshold: 3, Window: 20, MinSD: ms,
		})
	}
	return all
}

func TestValidate(t *testing.T) {
	for _, c := range every() {
		require.NoError(t, c.Validate(), c.Algorithm)
	}
	for _, c := range []struct {
		config detector.Config
		want   string
	}{
		{detector.Config{}, "detector: Config.Interval is 0s, want more than 0s and at most 8760h0m0s\ndetector: Config.Timeout is 0s, want more than 0s and at most 8760h0m0s"},
		{detector.Config{Interval: 1, Timeout: 1, Pairs: "some"}, `detector: Config.Pairs is "some", want all, ring or star`},
		{detector.Config{Interval: 1, Algorithm: "swim"}, `detector: Config.Algorithm is "swim", want timeout, growing, ping, nfd-s, nfd-e, phi or phi-exponential`},
		{detector.Config{Interval: 1, Algorithm: detector.Growing, Timeout: 1}, "detector: Config.Step is 0s, want more than 0s and at most 8760h0m0s"},
		{detector.Config{Interval: 1, Algorithm: detector.NFDS, Delta: -1}, "detector: Config.Delta is -1ns, want more than 0s and at most 8760h0m0s"},
		{detector.Config{Interval: 1, Algorithm: detector.NFDE, Alpha: math.MaxInt64, Window: -1}, "detector: Config.Alpha is 2562047h47m16.854775807s, want -8760h0m0s to 8760h0m0s\ndetector: Config.Window is -1, want 1 to 100000, or 0 for 100"},
		{detector.Config{Interval: 1, Algorithm: detector.Phi, Threshold: math.NaN(), MinSD: -1}, "detector: Config.Threshold is NaN, want more than 0 and at most 300\ndetector: Config.MinSD is -1ns, want 0s to 8760h0m0s"},
		{detector.Config{Interval: 1, Algorithm: detector.PhiExponential}, "detector: Config.Threshold is 0, want more than 0 and at most 300"},
	} {
		require.EqualError(t, c.config.Validate(), c.want)
	}
	require.EqualError(t, (&detector.Adversary{}).Validate(), detector.Config{}.Validate().Error())
}

// These are the paper's examples (sections 4, 5 and 6.2): detection within 30 s, and at most one mistake per month,
// lasting at most a minute. The link has 1 % loss and a mean delay of 20 ms.
func TestRequirementsOfThePaper(t *testing.T) {
	r := detector.Requirements{Detection: 30 * time.Second, Recurrence: 30 * 24 * time.Hour, Mistake: time.Minute}
	l := link{0.01, exponential(20 * ms)}
	eta, delta, err := r.NFDS(l.distribution())
	require.NoError(t, err)
	require.InDelta(t, 9.97, eta.Seconds(), 0.01)
	require.Equal(t, r.Detection, eta+delta)

	eta, delta, err = r.NFDSOfMoments(0.01, 0.02, 0.02)
	require.NoError(t, err)
	require.InDelta(t, 9.71, eta.Seconds(), 0.005)
	require.InDelta(t, 20.29, delta.Seconds(), 0.005)

	eta, alpha, err := r.NFDU(0.01, 0.02)
	require.NoError(t, err)
	require.InDelta(t, 9.71, eta.Seconds(), 0.01)
	require.InDelta(t, 20.29, alpha.Seconds(), 0.01)
}

// According to the closed form, the computed parameters meet the requirements for several delay distributions. If the
// distribution is known, a 1 % longer interval does not meet them, unless the limiting factor is the mistake duration,
// which the procedure only bounds.
func TestRequirementsAreMet(t *testing.T) {
	asked := detector.Requirements{Detection: 2 * time.Second, Recurrence: 10 * time.Minute, Mistake: time.Second}
	for _, l := range distributions() {
		mean, variance := l.delay.Moments()
		mean, variance = mean/1e9, variance/1e18
		for name, find := range map[string]func() (time.Duration, time.Duration, error){
			"known":   func() (time.Duration, time.Duration, error) { return asked.NFDS(l.distribution()) },
			"moments": func() (time.Duration, time.Duration, error) { return asked.NFDSOfMoments(l.loss, mean, variance) },
		} {
			eta, delta, err := find()
			require.NoError(t, err, "%s %v", name, l)
			q := l.distribution().NFDS(eta, delta)
			require.LessOrEqual(t, q.DetectionMax, 2.0)
			require.GreaterOrEqual(t, q.Recurrence, 600.0, "%s %v", name, l)
			require.LessOrEqual(t, q.Mistake, 1.0, "%s %v", name, l)
			longer := eta + eta/100
			if inTime := (1 - l.loss) * l.delay.CDF(2e9); name == "known" && longer.Seconds() < inTime {
				q := l.distribution().NFDS(longer, asked.Detection-longer)
				require.Less(t, q.Recurrence, 600.0, "%v", l)
			}
		}
	}
}

func TestRequirementsThatCannotBeMet(t *testing.T) {
	asked := detector.Requirements{Detection: 10 * ms, Recurrence: time.Hour, Mistake: time.Second}
	_, _, err := asked.NFDSOfMoments(0.01, 0.02, 0.0004)
	require.ErrorIs(t, err, detector.ErrImpossible)
	_, _, err = asked.NFDS(detector.Link{Loss: 0, Late: func(time.Duration) float64 { return 1 }})
	require.ErrorIs(t, err, detector.ErrImpossible)
	_, _, err = detector.Requirements{}.NFDU(0, 1)
	require.EqualError(t, err, "detector: Requirements.Detection is 0s, want more than 0s\ndetector: Requirements.Recurrence is 0s, want more than 0s\ndetector: Requirements.Mistake is 0s, want more than 0s")
}
