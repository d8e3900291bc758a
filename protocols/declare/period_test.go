package declare_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// queue is an M/M/1 queue at half load, computed by Lindley's recursion a hundred customers at a time. The unit of time
// is the mean service time.
type queue struct {
	customers       int
	waited, squares float64 // totals over all customers
	wait            float64 // the latest customer's wait
}

func (q *queue) Init(env *sim.Env) { env.After(time.Millisecond, nil) }

func (q *queue) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (q *queue) Timeout(env *sim.Env, _ any) {
	exponential := func() float64 { return -math.Log(1 - env.Rand().Float64()) }
	for range 100 {
		q.customers++
		q.wait = max(0, q.wait+exponential()-2*exponential())
		q.waited += q.wait
		q.squares += q.wait * q.wait
	}
	env.Note("served")
	env.After(time.Millisecond, nil)
}

// waits shows how a user's protocol gets a mean measured.
func waits() declare.Instance {
	return declare.Counting[queue]{
		Means: true,
		Add: func(sum *queue, l declare.Life) {
			if q, ok := l.Process.(*queue); ok {
				sum.customers += q.customers
				sum.waited += q.waited
				sum.squares += q.squares
			}
		},
		Measures: func(p *declare.Period[queue]) []declare.Measure {
			return []declare.Measure{p.Mean("wait", "service times", func(q *queue) int { return q.customers },
				func(q *queue) (part, whole float64) { return q.waited, float64(q.customers) })}
		},
	}.Of(declare.Instance{New: func(sim.NodeID) sim.Process { return &queue{} }})
}

// The waits of successive customers are correlated. The true mean wait is one service time, and a single run's Student
// interval contains it in 93 to 97 of 100 runs, even if the server crashes midway. An interval that assumes independent
// waits does not.
func TestMeansWithinARunKnowTheirError(t *testing.T) {
	long.Only(t, "a thousand runs")
	const runs, student = 1000, 2.131 // 15 degrees of freedom, 95 %
	held, naive := 0, 0
	in := waits()
	for seed := range uint64(runs) {
		w, err := sim.New(sim.Config{Seed: seed, Nodes: 1, New: in.New})
		require.NoError(t, err)
		tally := in.Tally(w.View())
		w.Observe(tally)
		require.NoError(t, w.RunUntil(sim.Time(70*time.Millisecond)))
		declaretest.Act(t, w, sim.Crash{Node: 0}, sim.Recover{Node: 0})
		require.NoError(t, w.RunUntil(sim.Time(200*time.Millisecond)))
		m := tally.Measures(w.View())[0]
		require.Equal(t, 16, m.Batches)
		require.Equal(t, m.Value, m.Part/m.Whole)
		if math.Abs(m.Value-1) <= student*m.Error {
			held++
		}
		if sd := math.Sqrt(3 / float64(m.N)); math.Abs(m.Value-1) <= 1.96*sd { // the variance of a wait is 3
			naive++
		}
		w.Close()
	}
	t.Logf("the truth is held in %d of %d runs, and in %d as if waits were independent", held, runs, naive)
	require.InDelta(t, 0.95, float64(held)/runs, 0.02)
	require.Less(t, float64(naive)/runs, 0.7)
}
