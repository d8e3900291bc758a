package result

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// queueWaits returns the response times of successive customers at a single server, starting in the steady state, by
// Lindley's recursion. Service times are exponential with mean 1 ms, so response times are exponential with mean
// 1/(1-load) ms.
func queueWaits(r *rand.Rand, n int, load float64) []time.Duration {
	wait := 0.0
	if r.Float64() < load {
		wait = r.ExpFloat64() / (1 - load)
	}
	list := make([]time.Duration, n)
	for i := range list {
		service := r.ExpFloat64()
		list[i] = time.Duration((wait + service) * float64(time.Millisecond))
		wait = max(0, wait+service-r.ExpFloat64()/load)
	}
	return list
}

// Agreement with an expected value always uses 4 standard errors, whichever interval is shown. Hardly one correct
// metric in a thousand differs.
func TestAgreementWithinARun(t *testing.T) {
	differ, wrong := 0, 0
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 2))
		var s measure.Series
		for range 400 {
			s.Add(10 + r.NormFloat64())
		}
		m := PlainMeasure("x", "ms", s.Mean(), s.N())
		m.Error, m.Batches = s.Error()
		m.Expected = 10
		if Agree(WithinRun(m)) == Differs {
			differ++
		}
		if m.Expected = 11; Agree(WithinRun(m)) == Differs {
			wrong++
		}
	}
	require.LessOrEqual(t, differ, 2)
	require.Greater(t, wrong, 990)
}

// A protocol with independent observations reports 4 standard errors, which is rescaled to a 95 % confidence interval
// for display.
func TestIndependentObservations(t *testing.T) {
	m := PlainMeasure("x", "ms", 10, 100)
	m.Low, m.High = 6, 14 // the standard error is 1
	m = WithinRun(m)
	require.InDelta(t, 8.04, m.Low, 0.001)
	require.InDelta(t, 11.96, m.High, 0.001)
	low, high := judged(m)
	require.InDelta(t, 6, low, 1e-9)
	require.InDelta(t, 14, high, 1e-9)
}

// Requests in the same outage are correlated. Even so, a single run's confidence interval for request availability
// contains the true value in 93 to 97 of 100 runs.
func TestRequestIntervalHoldsTheTruth(t *testing.T) {
	long.Only(t, "a thousand runs")
	const runs, up, down, total = 1000, 20.0, 2.0, 900.0 // seconds
	held := 0
	for seed := range uint64(runs) {
		r := rand.New(rand.NewPCG(seed, 3))
		var list []measure.Request
		works := r.Float64() < up/(up+down)
		for at, change := 0.0, 0.0; at < total; at += r.ExpFloat64() / 10 {
			for ; change <= at; works = !works {
				change += r.ExpFloat64() * map[bool]float64{true: down, false: up}[works]
			}
			q := measure.Request{At: sim.Time(at * 1e9)}
			if works {
				q.End = measure.Answered
			}
			list = append(list, q)
		}
		span := measure.Span{To: total * 1e9}
		low, high := requestInterval(list, span, measure.CountRequests(list, span).Availability())
		if low <= up/(up+down) && up/(up+down) <= high {
			held++
		}
	}
	require.True(t, 0.93*runs <= float64(held) && float64(held) <= 0.97*runs, "%d of %d", held, runs)
}
