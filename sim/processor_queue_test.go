package sim_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// sampled is a processor whose received messages have a random cost.
type sampled struct {
	receive  func(*sim.Rand) time.Duration
	capacity int
}

func (s sampled) Capacity() int { return s.capacity }

func (s sampled) Cost(job sim.Job, r *sim.Rand) time.Duration {
	if job.Kind != sim.Deliver {
		return 0
	}
	return s.receive(r)
}

func memoryless(mean time.Duration) func(*sim.Rand) time.Duration {
	return func(r *sim.Rand) time.Duration {
		return time.Duration(-math.Log(1-r.Float64()) * float64(mean)) //det:ok only statistics are compared
	}
}

// requireMean checks that the mean of independent runs is within four standard errors of a formula's value, and that
// those are small enough to mean something.
func requireMean(t *testing.T, want float64, measure func(seed uint64) float64) {
	t.Helper()
	const runs = 20
	var sum, squares float64
	for seed := range uint64(runs) {
		x := measure(seed)
		sum += x
		squares += float64(x * x)
	}
	mean := sum / runs
	tolerance := 4 * math.Sqrt((squares/runs-float64(mean*mean))/(runs-1))
	t.Logf("measured %.4f ± %.4f, formula %.4f", mean, tolerance, want)
	require.InDelta(t, want, mean, tolerance)
	require.Less(t, tolerance, want/5)
}

// queueRun is the length of a run, in mean service times.
func queueRun() sim.Time { return at(long.Size(4000, 200_000)) }

// poissonLoad returns the usage of a processor at which messages arrive at random, with the given mean gap.
func poissonLoad(t *testing.T, seed uint64, p sim.Processor, gap time.Duration) sim.Usage {
	next := func(env *sim.Env) { env.After(memoryless(gap)(env.Rand()), nil) }
	source := acts{init: next, timeout: func(env *sim.Env, _ any) {
		env.Send(0, "job")
		next(env)
	}}
	w := newWorld(t, sim.Config{Seed: seed, Nodes: 2, New: cast(acts{}, source), Processor: onFirst(p), Until: queueRun()})
	require.NoError(t, w.Run().Err)
	return usageOfFirst(w)
}

func TestWaitingTimeFollowsPollaczekKhinchine(t *testing.T) {
	const load = 0.625
	uniform := func(r *sim.Rand) time.Duration { return r.Duration(0, 2*unit) }
	for _, c := range []struct {
		name         string
		processor    sim.Processor // with a mean cost of one unit
		secondMoment float64
	}{
		{"M/D/1", sim.FixedCosts{Receive: unit}, 1},
		{"M/G/1, uniform", sampled{receive: uniform}, 4.0 / 3},
		{"M/G/1, exponential", sampled{receive: memoryless(unit)}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			requireMean(t, load*c.secondMoment/(2*(1-load)), func(seed uint64) float64 {
				usage := poissonLoad(t, seed, c.processor, time.Duration(float64(unit)/load))
				require.InEpsilon(t, load, float64(usage.Busy)/float64(queueRun()), 0.15)
				return usage.Waited / float64(usage.Handled) / float64(unit)
			})
		})
	}
}

// In an M/M/1/K queue at load 1, each of the K+1 states is equally likely, and an arrival is lost in the last.
func TestABoundedQueueLosesWhatMM1KPredicts(t *testing.T) {
	const waiting, inService = 3, 1
	requireMean(t, 1.0/(waiting+inService+1), func(seed uint64) float64 {
		usage := poissonLoad(t, seed, sampled{memoryless(unit), waiting}, unit)
		return float64(usage.Dropped) / float64(usage.Dropped+usage.Handled)
	})
}

// Mean value analysis (Reiser and Lavenberg 1980) is exact for exponential costs.
func TestClosedLoopFollowsMeanValueAnalysis(t *testing.T) {
	const think = 8 // units, in the network
	echo := acts{receive: func(env *sim.Env, from sim.NodeID, m sim.Message) { env.Send(from, m) }}
	client := acts{init: func(env *sim.Env) { env.Send(0, "job") }, receive: echo.receive}
	for _, clients := range []int{4, 12} {
		var queue, response, throughput float64
		for n := 1; n <= clients; n++ {
			response = 1 + queue
			throughput = float64(n) / (think + response)
			queue = float64(throughput * response)
		}
		requireMean(t, response, func(seed uint64) float64 {
			w := newWorld(t, sim.Config{Seed: seed, Nodes: 1 + clients, Until: queueRun(), Network: sim.ConstantDelay(think * unit / 2),
				Processor: onFirst(sampled{receive: memoryless(unit)}),
				New: func(id sim.NodeID) sim.Process {
					if id == 0 {
						return echo
					}
					return client
				}})
			require.NoError(t, w.Run().Err)
			usage := usageOfFirst(w)
			require.InEpsilon(t, throughput, float64(usage.Handled)*float64(unit)/float64(queueRun()), 0.08)
			return (usage.Waited + float64(usage.Busy)) / float64(usage.Handled) / float64(unit)
		})
	}
}
