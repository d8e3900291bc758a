package clock

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

var methods = []Method{Cristian, NTP, Berkeley}

// sampleSkew runs a world of two nodes, and returns n1's wall clock minus n0's at even intervals.
func sampleSkew(t *testing.T, cfg sim.Config, every time.Duration, samples int) (skews []time.Duration) {
	cfg.Nodes = 2
	w, err := sim.New(cfg)
	require.NoError(t, err)
	for i := range samples {
		require.NoError(t, w.RunUntil(sim.Time(every)*sim.Time(i+1)))
		skews = append(skews, w.View().Wall(1).Sub(w.View().Wall(0)))
	}
	return skews
}

func meanSize(skews []time.Duration) (seconds float64) {
	for _, skew := range skews {
		seconds += skew.Abs().Seconds() / float64(len(skews))
	}
	return seconds
}

func TestSlewTakesTheOffsetOverItsRate(t *testing.T) {
	for _, method := range methods {
		for _, offset := range []time.Duration{5 * time.Minute, -5 * time.Minute} {
			sync := Sync{Method: method, Every: time.Hour, Slew: 500 * PPM, StepAbove: time.Hour}
			cfg := sim.Config{New: synced(sync, 0), Network: ways(ms, ms), Clock: clockOf(Offset(offset))}
			closing := 500e-6
			if method == Berkeley { // both clocks move
				closing *= 2
			}
			const every = 10_000 * time.Second
			for i, skew := range sampleSkew(t, cfg, every, 70) {
				want := max(offset.Abs().Seconds()-closing*every.Seconds()*float64(i+1), 0)
				require.InDelta(t, want, skew.Abs().Seconds(), 1e-5, "%v, sample %d", method, i)
			}
		}
	}
}

func TestSlewedClockNeverGoesBackward(t *testing.T) {
	for _, method := range methods {
		sync := Sync{Method: method, Every: time.Second, Slew: 100_000 * PPM, StepAbove: time.Hour, CorrectRate: true}
		var last [2]sim.Local
		monotonic := sim.Property{Name: "monotonic", Check: func(v sim.View) error {
			for id := range sim.NodeID(2) {
				if v.Wall(id) < last[id] {
					return fmt.Errorf("%v went back from %v to %v", id, last[id], v.Wall(id))
				}
				last[id] = v.Wall(id)
			}
			return nil
		}}
		reboot := sim.Schedule{
			{Time: sim.Time(3 * time.Second), Action: sim.Crash{Node: 1}},
			{Time: sim.Time(3 * time.Second), Action: sim.ResetClock{Node: 1}},
			{Time: sim.Time(4 * time.Second), Action: sim.Recover{Node: 1}},
		}
		skews := sampleSkew(t, sim.Config{
			New: synced(sync, ms), Network: uniform(ms, 9*ms), Clock: clockOf(Drift{Offset: time.Second, By: 1000 * PPM}),
			Properties: []sim.Property{monotonic}, Faults: []sim.Fault{reboot},
		}, time.Minute, 1)
		require.Less(t, skews[0].Abs(), 5*ms, method)
	}
}

func TestCorrectedRateRemovesAConstantDrift(t *testing.T) {
	for _, method := range methods {
		for _, slew := range []PPB{0, 500 * PPM} {
			skewWith := func(correctsRate bool) float64 {
				sync := Sync{Method: method, Slew: slew, CorrectRate: correctsRate}
				cfg := sim.Config{New: synced(sync, 0), Network: ways(ms, ms), Clock: clockOf(Drift{By: 50 * PPM})}
				return meanSize(sampleSkew(t, cfg, 7*time.Second, 2000)[1000:])
			}
			require.Less(t, skewWith(true), skewWith(false)/100, "%v, slew %v", method, slew)
		}
	}
}

func TestStepOfTheServerIsNotTakenForARate(t *testing.T) {
	cfg := sim.Config{New: synced(Sync{CorrectRate: true}, 0), Network: ways(ms, ms), Clock: clockOf(Drift{By: 50 * PPM})}
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(1000 * time.Second), Action: sim.StepWall{By: time.Hour}}}}
	for _, skew := range sampleSkew(t, cfg, 10*time.Second, 300)[103:] { // the next poll is at 1,024 s
		require.Less(t, skew.Abs(), time.Microsecond)
	}
}

// The obvious simulation keeps one error for each poll, and fits its line with textbook sums.
func TestCorrectedRateAgreesWithAnObviousSimulation(t *testing.T) {
	const polls, every, stepSD = 3000, 64.0, 0.02e-6
	r := rand.New(rand.NewPCG(1, 2))
	var hardware, rate, want float64 // the error of the monotonic clock, and its drift
	var readings []float64
	for poll := range polls {
		there, back := 0.1e-3+0.9e-3*r.Float64(), 0.1e-3+0.9e-3*r.Float64()
		readings = append(readings, hardware+(there-back)/2)
		window := readings[max(0, poll-31):]
		var sx, sy, sxx, sxy float64
		for i, y := range window {
			x := float64(i) * every
			sx, sy, sxx, sxy = sx+x, sy+y, sxx+x*x, sxy+x*y
		}
		n := float64(len(window))
		slope := (n*sxy - sx*sy) / max(n*sxx-sx*sx, 1)
		want += math.Abs(hardware-readings[poll]+(rate-slope)*every/2) / polls // halfway to the next poll
		hardware += rate * every
		rate += stepSD * r.NormFloat64()
	}

	walk := Spec{Walk: &Walk{Every: every * time.Second, Step: dist.Normal{SD: stepSD * 1e6}, Max: 100 * PPM}}
	cfg := sim.Config{New: synced(Sync{CorrectRate: true}, 0), Network: uniform(ms/10, ms)}
	cfg.Clock = func(id sim.NodeID, r *sim.Rand) sim.Clock {
		if id == 0 {
			return Perfect{}
		}
		return walk.Clock(id, r)
	}
	require.InEpsilon(t, want, meanSize(sampleSkew(t, cfg, 61*time.Second, polls)), 0.06)
}

// Without drift, the best of eight samples is trusted however old it is. With drift, the newest one is.
func TestFilterAgesSamplesAsTheClockDrifts(t *testing.T) {
	const polls = 4000
	r := rand.New(rand.NewPCG(3, 4))
	var ofBest float64
	for range polls {
		least, errorOfBest := math.Inf(1), 0.0
		for range stages {
			if there, back := 0.9e-3*r.Float64(), 0.9e-3*r.Float64(); there+back < least {
				least, errorOfBest = there+back, math.Abs(there-back)/2
			}
		}
		ofBest += errorOfBest / polls
	}
	skewAt := func(method Method, drift PPB) float64 {
		cfg := sim.Config{New: synced(Sync{Method: method}, 0), Network: uniform(ms/10, ms), Clock: clockOf(Drift{By: drift})}
		return meanSize(sampleSkew(t, cfg, 61*time.Second, polls))
	}
	require.InEpsilon(t, ofBest, skewAt(NTP, 0), 0.15)
	require.InEpsilon(t, skewAt(Cristian, 50*PPM), skewAt(NTP, 50*PPM), 0.01)
}

func TestFilterForgetsSamplesFromBeforeAJump(t *testing.T) {
	for _, correctsRate := range []bool{false, true} {
		for seed := range uint64(10) {
			cfg := sim.Config{Seed: seed, New: synced(Sync{Method: NTP, CorrectRate: correctsRate}, 0), Network: uniform(ms, 20*ms)}
			cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(1000 * time.Second), Action: sim.StepWall{By: 10 * time.Second}}}}
			for i, skew := range sampleSkew(t, cfg, 10*time.Second, 200)[103:] { // the next poll is at 1,024 s
				require.Less(t, skew.Abs(), 50*ms, "corrected rate %v, seed %d, sample %d", correctsRate, seed, i)
			}
		}
	}
}

// Two clocks slew forward and one back, which moves their average. That must not be taken for a drift.
func TestBerkeleyTakesNoSlewForARate(t *testing.T) {
	sync := Sync{Method: Berkeley, Slew: 500 * PPM, StepAbove: time.Hour, CorrectRate: true}
	w, err := sim.New(sim.Config{Nodes: 3, New: synced(sync, 0), Network: ways(ms, ms), Clock: clockOf(Perfect{}, Offset(time.Minute))})
	require.NoError(t, err)
	const end = sim.Time(48 * time.Hour)
	require.NoError(t, w.RunUntil(end))
	for id := range sim.NodeID(3) {
		require.InDelta(t, 30, w.View().Wall(id).Sub(sim.Local(end)).Seconds(), 0.1, "the clocks meet halfway")
	}
}

// A client's skew is 0 one poll after a jump of its server, unless it has taken the jump for drift.
func TestEarlyJumpIsNotTakenForARate(t *testing.T) {
	for _, method := range []Method{Cristian, NTP} {
		for _, at := range []time.Duration{30 * time.Second, 100 * time.Second, 150 * time.Second} {
			for _, by := range []time.Duration{10 * time.Second, -time.Hour, 100 * ms} {
				cfg := sim.Config{New: synced(Sync{Method: method, CorrectRate: true}, 0), Network: ways(ms, ms)}
				cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(at), Action: sim.StepWall{By: by}}}}
				afterNextPoll := int(at/time.Second/64+1)*64 + 1
				for _, skew := range sampleSkew(t, cfg, time.Second, 600)[afterNextPoll:] {
					require.Less(t, skew.Abs(), time.Microsecond, "%v, %v at %v", method, by, at)
				}
			}
		}
	}
}

func TestEarlyRebootOfBerkeleysMasterIsNotTakenForARate(t *testing.T) {
	at := sim.Time(30 * time.Second)
	cfg := sim.Config{New: synced(Sync{Method: Berkeley, CorrectRate: true}, 0), Network: ways(ms, ms)}
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: at, Action: sim.Crash{}}, {Time: at, Action: sim.ResetClock{}}, {Time: at, Action: sim.Recover{}}}}
	for _, skew := range sampleSkew(t, cfg, time.Second, 600) {
		require.Less(t, skew.Abs(), 10*ms)
	}
}

func TestUnusualDriftIsStillLearned(t *testing.T) {
	for _, method := range methods {
		cfg := sim.Config{New: synced(Sync{Method: method, CorrectRate: true}, 0), Network: ways(ms, ms), Clock: clockOf(Drift{By: 50_000 * PPM})}
		require.Less(t, meanSize(sampleSkew(t, cfg, 7*time.Second, 200)[100:]), 0.01, "%v", method) // 1.6 s without the correction
	}
}
