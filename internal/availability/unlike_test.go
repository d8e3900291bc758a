package availability

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/reliability"
)

// An unlikeSystem has four components, whose mean times differ up to a thousandfold.
type unlikeSystem struct {
	mttf, mttr [4]float64
	shape      string
	works      func(up [4]bool) bool
}

func drawUnlikeSystem(r *rand.Rand) unlikeSystem {
	shapes := []unlikeSystem{
		{shape: "series(a, b, c, d)", works: func(up [4]bool) bool { return up[0] && up[1] && up[2] && up[3] }},
		{shape: "series(a, b, parallel(c, d))", works: func(up [4]bool) bool { return up[0] && up[1] && (up[2] || up[3]) }},
		{shape: "parallel(series(a, b), series(c, d))", works: func(up [4]bool) bool { return up[0] && up[1] || up[2] && up[3] }},
		{shape: "series(a, majority(b, c, d))", works: func(up [4]bool) bool { return up[0] && (up[1] && up[2] || up[3] && (up[1] || up[2])) }},
	}
	s := shapes[r.IntN(len(shapes))]
	for i := range s.mttf {
		s.mttf[i] = 24 * math.Pow(1000, r.Float64())
		s.mttr[i] = 0.02 * math.Pow(1000, r.Float64())
	}
	return s
}

func (s unlikeSystem) diagram(t *testing.T) *reliability.Diagram {
	text := s.shape
	for i := range s.mttf {
		text += fmt.Sprintf("; %c = part(mttf=%vh, mttr=%vh)", 'a'+i, s.mttf[i], s.mttr[i])
	}
	d, err := reliability.Parse(text)
	require.NoError(t, err)
	return d
}

// downtime simulates a period as a Markov chain, without package renewal. With one crew, repairs are in the order of failure.
func (s unlikeSystem) downtime(r *rand.Rand, hours float64, crews int) (down float64) {
	up := [4]bool{true, true, true, true}
	var waiting []int
	for now := 0.; now < hours; {
		first, delay := -1, hours-now
		for i := range up {
			mean := s.mttf[i]
			if !up[i] && crews == 1 && waiting[0] != i {
				continue
			} else if !up[i] {
				mean = s.mttr[i]
			}
			if d := mean * r.ExpFloat64(); d < delay {
				first, delay = i, d
			}
		}
		if !s.works(up) {
			down += delay
		}
		if first < 0 {
			break
		}
		now += delay
		if up[first] = !up[first]; up[first] {
			waiting = waiting[1:]
		} else {
			waiting = append(waiting, first)
		}
	}
	return down
}

func TestTargetAgreesWithAnIndependentSimulation(t *testing.T) {
	r := rand.New(rand.NewPCG(166, uint64(tier.Offset())))
	for i := range long.Size(1, 50) {
		s := drawUnlikeSystem(r)
		d := s.diagram(t)
		exact, err := d.Evaluate()
		require.NoError(t, err)
		q := Query{Target: exact.Unavailability * math.Pow(4, 2*r.Float64()-1), Seed: uint64(i), Crews: i % 5 / 4, Cuts: -1}
		report, err := q.Evaluate("x", d)
		require.NoError(t, err)

		const months = 20_000
		missed := 0.
		for range months {
			if s.downtime(r, reliability.Month, q.Crews) > q.Target*reliability.Month {
				missed += 1. / months
			}
		}
		got := report.Target
		p := max(missed, got.Missed, 1./months)
		standardError := math.Sqrt(p * (1 - p) * (1./months + 1/float64(got.Periods)))
		require.InDelta(t, missed, got.Missed, 4*standardError, "%s with %+v", d, q)
		require.True(t, got.MissedLow <= got.Missed && got.Missed <= got.MissedHigh, "%+v", got)
	}
}

func TestSimulationSeesTheRareOutageThatDominates(t *testing.T) {
	report, _ := availabilityOf(t, "series(app(mttf=1h, mttr=1s), site(mttf=10y, mttr=3d))", Query{Simulate: true, Target: math.NaN(), Seed: 1})
	require.True(t, report.Agrees())

	long.Only(t, "simulates many systems")
	r := rand.New(rand.NewPCG(167, uint64(tier.Offset())))
	undecided := 0
	for i := range 50 {
		d := drawUnlikeSystem(r).diagram(t)
		report, err := Query{Simulate: true, Target: math.NaN(), Seed: uint64(i)}.Evaluate("x", d)
		require.NoError(t, err, d)
		if report.Verdicts[0].Verdict == "undecided" {
			undecided++
		} else {
			require.True(t, report.Agrees(), "%s: %+v", d, report.Verdicts)
		}
	}
	t.Log(undecided, "of 50 are undecided")
	require.LessOrEqual(t, undecided, 10)
}

func TestSimulationThatIsTooShortIsUndecided(t *testing.T) {
	long.Only(t, "simulates until it gives up")
	for _, text := range []string{
		"series(kofn(20, 30 * app(mttf=1h, mttr=20min)), site(mttf=1000y, mttr=10y))",            // some component is always down
		"series(kofn(8, 10 * app(mttf=10h, mttr=1min)), parallel(3 * db(mttf=2000h, mttr=48h)))", // the forced failures hit the apps
	} {
		report, _ := availabilityOf(t, text, Query{Simulate: true, Target: math.NaN(), Seed: 1})
		require.Equal(t, "undecided", report.Verdicts[0].Verdict, text)
	}
}
