package measure

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// queueFlow simulates a single server with mean service time 1 and returns its flow. The arrival rate may change during
// the run.
func queueFlow(r *rand.Rand, length float64, random bool, rate func(share float64) float64) []Flow {
	const steps = 200
	draw := func() float64 {
		if random {
			return r.ExpFloat64()
		}
		return 1
	}
	flow := make([]Flow, steps+1)
	for at, free := 0.0, 0.0; at < length; at += draw() / rate(at/length) {
		flow[int(at/length*steps)+1].Arrived++
		if free = max(free, at) + draw(); free < length {
			flow[int(free/length*steps)+1].Ended++
		}
	}
	for i := 1; i <= steps; i++ {
		flow[i] = Flow{sim.Time(float64(i) * length / steps * 1e6), flow[i].Arrived + flow[i-1].Arrived, flow[i].Ended + flow[i-1].Ended}
	}
	return flow
}

// Backlogged reports a backlog when requests keep arriving faster than the queue can serve them, and rarely otherwise.
func TestBacklogged(t *testing.T) {
	steady := func(load float64) func(float64) float64 { return func(float64) float64 { return load } }
	surge := func(from, to float64) func(float64) float64 {
		return func(share float64) float64 {
			if from <= share && share < to {
				return 3
			}
			return 0.7
		}
	}
	trials := long.Size(100, 1000)
	for name, c := range map[string]struct {
		length      float64
		random      bool
		rate        func(float64) float64
		least, most float64 // bounds on the fraction of runs with a backlog
	}{
		"load 0.6":                  {6000, true, steady(0.6), 0, 0},
		"load 0.9":                  {6000, true, steady(0.9), 0, 0.01},
		"load 0.95":                 {6000, true, steady(0.95), 0, 0.02},
		"load 0.95, a short run":    {1000, true, steady(0.95), 0, 0.08},
		"load 1.05":                 {6000, true, steady(1.05), 0.5, 1},
		"load 1.1":                  {6000, true, steady(1.1), 0.93, 1},
		"load 10":                   {300, true, steady(10), 1, 1},
		"load 1.005 without chance": {6000, false, steady(1.005), 1, 1},
		"load 1 without chance":     {6000, false, steady(1), 0, 0},
		"a surge at the end":        {6000, true, surge(0.98, 1), 0, 0},
		"a surge that has drained":  {6000, true, surge(0.1, 0.15), 0, 0},
		"a surge not yet drained":   {6000, true, surge(0.3, 0.5), 0, 0},
	} {
		found := 0
		for seed := range uint64(trials) {
			if Backlogged(queueFlow(rand.New(rand.NewPCG(seed, 1)), c.length, c.random, c.rate)) {
				found++
			}
		}
		share := float64(found) / float64(trials)
		t.Logf("%s: %d of %d", name, found, trials)
		assert.True(t, c.least <= share && share <= c.most, "%s: %d of %d", name, found, trials)
	}
}

// A large number of operations in flight is not a backlog if they all take the same time.
func TestManyInFlightAreNoBacklog(t *testing.T) {
	flow := make([]Flow, 121)
	for i := range flow {
		flow[i] = Flow{sim.Time(i) * 5e8, 5000 * i, 5000 * max(0, i-4)}
	}
	assert.False(t, Backlogged(flow))
}

// With a constant latency, the number in flight rises with the load.
func TestARisingLoadIsNoBacklog(t *testing.T) {
	arrived := func(i int) int { return 100 * max(0, i) * max(0, i) }
	flow := make([]Flow, 121)
	for i := range flow {
		flow[i] = Flow{sim.Time(i) * 5e8, arrived(i), arrived(i - 4)}
	}
	assert.False(t, Backlogged(flow))
}
