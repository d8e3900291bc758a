package clock

import (
	"math"
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

func walk(t testing.TB, offset time.Duration, drift PPB, distribution Walk, seed uint64) *RandomWalk {
	t.Helper()
	w, err := NewRandomWalk(offset, drift, distribution, sim.NewRand(seed))
	require.NoError(t, err)
	return w
}

// The drift of gentle changes by about 1 ppm per second. The drift of wild constantly hits its bounds.
var (
	gentle = Walk{Every: time.Second, Step: dist.Normal{SD: 1}, Max: 100 * PPM}
	wild   = Walk{Every: 7 * time.Microsecond, Step: dist.Normal{SD: 400_000}, Max: MaxDrift}
)

// obvious computes a walk's reading from its definition, by summing the pieces in arbitrary-precision arithmetic.
func obvious(offset time.Duration, drift PPB, distribution Walk, seed uint64, at sim.Time) sim.Local {
	r := sim.NewRand(seed)
	sum := new(big.Int)
	for from := sim.Time(0); ; from += sim.Time(distribution.Every) {
		d := min(at-from, sim.Time(distribution.Every))
		sum.Add(sum, new(big.Int).Mul(big.NewInt(int64(d)), big.NewInt(billion+int64(drift))))
		if at <= from+sim.Time(distribution.Every) {
			return sim.Local(sum.Div(sum, big.NewInt(billion)).Int64()) + sim.Local(offset)
		}
		drift = max(-distribution.Max, min(drift+FromPPM(distribution.Step.Sample(&r)), distribution.Max))
	}
}

func TestRandomWalkIsTheSumOfItsPieces(t *testing.T) {
	for _, distribution := range []Walk{gentle, wild} {
		w := walk(t, time.Minute, 3*PPM, distribution, 1)
		r := sim.NewRand(2)
		for range 200 {
			at := sim.Time(r.Duration(0, 500*distribution.Every))
			require.Equal(t, obvious(time.Minute, 3*PPM, distribution, 1, at), w.Read(at), "at %v", at)
		}
	}
}

func TestRandomWalkReadAndWhenAreInverse(t *testing.T) {
	for name, distribution := range map[string]Walk{
		"gentle": gentle, "wild": wild,
		"ns":   {Every: 1, Step: dist.Normal{SD: 300_000}, Max: 900_000 * PPM},
		"long": {Every: math.MaxInt64 / 3, Step: dist.Normal{SD: 100}, Max: MaxDrift},
	} {
		t.Run(name, func(t *testing.T) {
			w := walk(t, -time.Hour, 0, distribution, 3)
			r := sim.NewRand(4)
			for range 100 {
				checkInverse(t, w, sim.Time(r.Duration(0, min(distribution.Every, math.MaxInt64/300)*300)))
			}
			for k := range sim.Time(200) { // where two pieces meet
				if at := k * sim.Time(distribution.Every); at/sim.Time(distribution.Every) == k && at >= 0 {
					checkInverse(t, w, at)
				}
			}
		})
	}
}

func TestWalkIsSimulatedAsStatedOrRefused(t *testing.T) {
	hundred := dist.Constant{Value: 100}
	require.ErrorContains(t, Spec{Drift: hundred, Walk: &Walk{Every: time.Second, Step: dist.Normal{SD: 0.1}}}.Validate(), "Walk.Max is 0ppm")
	require.ErrorContains(t, Spec{Drift: hundred, Walk: &Walk{Every: time.Second, Step: hundred, Max: PPM}}.Validate(), "at least 100ppm")

	// A drift that grows by 1 ppm in each second gives an error of 1e-6 t²/2.
	steady := walk(t, 0, 0, Walk{Every: ms, Step: dist.Constant{Value: 0.001}, Max: 10_000 * PPM}, 1)
	require.InEpsilon(t, 1e-6*3600*3600/2, (steady.Read(sim.Time(time.Hour)).Sub(0) - time.Hour).Seconds(), 1e-4)
	require.Panics(t, func() { steady.Read(sim.Time(2 * time.Hour)) })

	// Steps with the standard deviation s give an error with the standard deviation s √(n³/3).
	const steps, walks = 5000, 200
	var squares float64
	for seed := range uint64(walks) {
		w := walk(t, 0, 0, Walk{Every: time.Second, Step: dist.Normal{SD: 0.0001}, Max: 100 * PPM}, seed)
		off := (w.Read(sim.Time(steps*time.Second)).Sub(0) - steps*time.Second).Seconds()
		squares += off * off
	}
	require.InEpsilon(t, 1e-10*math.Sqrt(steps*steps*steps/3.0), math.Sqrt(squares/walks), 4/math.Sqrt(2*walks))
}

func TestRandomWalkStaysInBounds(t *testing.T) {
	distribution := Walk{Every: time.Second, Step: dist.Normal{SD: 10}, Max: 25 * PPM}
	w := walk(t, 0, distribution.Max, distribution, 6)
	var low, high, inside int
	for k := range sim.Time(5000) {
		switch d := w.Drift(k * sim.Time(time.Second)); {
		case d == -distribution.Max:
			low++
		case d == distribution.Max:
			high++
		default:
			require.Less(t, max(d, -d), distribution.Max)
			inside++
		}
	}
	require.NotZero(t, low, "the lower bound is reached")
	require.NotZero(t, high, "the upper bound is reached")
	require.NotZero(t, inside)
}

// A clock whose drift stays within Max has an error of at most its offset plus Max times the elapsed time. A clock
// whose drift always steps in the same direction reaches that bound.
func TestRandomWalkReachesItsErrorBound(t *testing.T) {
	const offset, limit = 3 * time.Second, 25 * PPM
	wrong := func(step dist.Dist, drift PPB, at sim.Time) time.Duration {
		w := walk(t, offset, drift, Walk{Every: time.Second, Step: step, Max: limit}, 6)
		return w.Read(at).Sub(sim.Local(at))
	}
	for _, at := range []sim.Time{1, sim.Time(ms), sim.Time(time.Second), sim.Time(time.Hour) + 1} {
		bound := (int64(at)*int64(limit) + billion - 1) / billion
		for _, drift := range []PPB{-limit, 0, limit} {
			require.LessOrEqual(t, int64((wrong(dist.Normal{SD: 10}, drift, at) - offset).Abs()), bound, "at %v", at)
		}
		require.Equal(t, int64(offset)+int64(at)*int64(limit)/billion, int64(wrong(dist.Constant{Value: 50}, limit, at)), "fast, at %v", at)
		require.Equal(t, int64(offset)-bound, int64(wrong(dist.Constant{Value: -50}, -limit, at)), "slow, at %v", at)
	}
}

// Far from its bounds, the drift after n steps has mean 0 and n times the variance of one step.
func TestRandomWalkSpreads(t *testing.T) {
	const steps, walks, sd = 50, 2000, 2.0
	distribution := Walk{Every: time.Second, Step: dist.Normal{SD: sd}, Max: MaxDrift}
	var sum, squares float64
	for seed := range uint64(walks) {
		x := float64(walk(t, 0, 0, distribution, seed).Drift(sim.Time(steps*time.Second))) / 1000
		sum += x
		squares += x * x
	}
	variance := steps * sd * sd
	require.InDelta(t, 0, sum/walks, 4*math.Sqrt(variance/walks))
	require.InDelta(t, variance, squares/walks, 4*variance*math.Sqrt(2.0/walks)) // the standard error of the sample variance for a normal distribution
}

// A reading does not depend on earlier reads, whether they went forward or backward in time or were made on a clone.
func TestRandomWalkIsAFunctionOfItsStream(t *testing.T) {
	r := sim.NewRand(7)
	ats := make([]sim.Time, 300)
	for i := range ats {
		ats[i] = sim.Time(r.Duration(0, time.Hour))
	}
	jumping := walk(t, 0, 0, gentle, 8)
	for i, at := range ats {
		want := walk(t, 0, 0, gentle, 8).Read(at)
		require.Equal(t, want, jumping.Read(at))
		require.Equal(t, want, jumping.CloneClock().Read(at))
		if i%10 == 0 {
			jumping.When(sim.Local(2 * at))
		}
	}
}

func TestRandomWalkClonesAreIndependent(t *testing.T) {
	a := walk(t, 0, 0, gentle, 9)
	a.Read(sim.Time(time.Minute))
	b := a.CloneClock()
	want := walk(t, 0, 0, gentle, 9)
	for k := range sim.Time(300) {
		at := k * sim.Time(time.Minute)
		require.Equal(t, want.Read(at), a.Read(at))
		require.Equal(t, want.Read(2*at), b.Read(2*at))
	}
}

func TestWalkValidateReportsAllProblems(t *testing.T) {
	require.EqualError(t, Walk{Every: -1, Max: -5}.Validate(), "clock: Walk.Every is -1ns, want more than 0\n"+
		"clock: Walk.Max is -0.005ppm, want 0.001ppm to 999999.999ppm\n"+
		"clock: Walk.Step is nil, want a distribution")
	require.ErrorContains(t, Walk{Every: 1, Step: dist.Normal{SD: -1}}.Validate(), "clock: Walk.Step: dist: Normal.SD is -1")
	_, err := NewRandomWalk(0, 0, Walk{}, sim.NewRand(1))
	require.Error(t, err)
}

func BenchmarkRandomWalk(b *testing.B) {
	w := walk(b, 0, 0, Walk{Every: 10 * ms, Step: dist.Normal{SD: 1}, Max: 100 * PPM}, 1)
	b.ReportAllocs()
	var sum sim.Time
	for at := sim.Time(0); b.Loop(); at += 1000 {
		sum += w.When(w.Read(at) + 5_000_000)
	}
	_ = sum
}
