package check

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// largeQueue returns a history of n queue operations from clients that send requests continuously. About 1% of the
// enqueues get no reply.
func largeQueue(n int) []objectOp {
	r := rand.New(rand.NewPCG(7, 7))
	objectOps := randomQueue(r, n, 0, 0)
	for i := range objectOps {
		if r.IntN(100) == 0 && objectOps[i].does == doEnqueue {
			objectOps[i].outcome, objectOps[i].ret = Unknown, sim.Never
		}
	}
	return soundQueue(objectOps)
}

// soundQueue sets each dequeue's result to the value that a correct queue would return.
func soundQueue(objectOps []objectOp) []objectOp {
	var q []string
	for i := range objectOps { // in the order in which they take effect
		switch d := &objectOps[i]; {
		case d.does == doEnqueue:
			q = append(q, d.value)
		case len(q) == 0:
			d.value, d.none = "", true
		default:
			d.value, d.none, q = q[0], false, q[1:]
		}
	}
	return objectOps
}

// Checking 100,000 operations on a queue takes at most 100,000 steps.
func TestLargeQueues(t *testing.T) {
	objectOps := largeQueue(long.Size(10_000, 100_000))
	whole := checkObject("queue", slices.Clone(objectOps), nil, Options{})
	require.Equal(t, Holds, whole.Verdict)
	require.LessOrEqual(t, whole.Steps, int64(len(objectOps)))
	var taken []int
	for i := range objectOps {
		if objectOps[i].does == doDequeue && !objectOps[i].none {
			taken = append(taken, i)
		}
	}
	late := taken[len(taken)*9/10:]
	a, b := &objectOps[late[0]], &objectOps[late[20]] // too far apart to be concurrent
	a.value, b.value = b.value, a.value
	r := checkObject("queue", objectOps, nil, Options{})
	require.Equal(t, Violated, r.Verdict)
	require.LessOrEqual(t, len(r.Witness.Ops), 4)
}

// patience is the time limit for porcupine, which might otherwise never finish.
const patience = 20 * time.Second

// BenchmarkBesidePorcupine compares this package with porcupine on a million register operations and 100,000 queue
// operations. The metric "decided" is 1 if porcupine finished in time.
func BenchmarkBesidePorcupine(b *testing.B) {
	h := busy(1_000_000, 10, 1)
	objectOps := largeQueue(100_000)
	b.Run("register", func(b *testing.B) {
		for b.Loop() {
			require.Equal(b, Holds, Linearizable(h, Options{}).Verdict)
		}
	})
	b.Run("queue", func(b *testing.B) {
		for b.Loop() {
			require.Equal(b, Holds, checkObject("queue", slices.Clone(objectOps), nil, Options{}).Verdict)
		}
	})
	b.Run("register by porcupine", func(b *testing.B) { timePorcupine(b, porcupineModel(), porcupineOps(h)) })
	b.Run("queue by porcupine", func(b *testing.B) {
		var ops []porcupine.Operation
		for _, d := range objectOps {
			ops = append(ops, porcupine.Operation{ClientId: d.client, Input: d, Output: d, Call: int64(d.invoke), Return: int64(d.ret)})
		}
		m := queue()
		timePorcupine(b, porcupine.Model{
			Init:  func() any { return m.Init() },
			Equal: func(a, b any) bool { return m.Equal(a.([]string), b.([]string)) },
			Step: func(state, in, out any) (bool, any) {
				d := out.(objectOp)
				known := &d
				if d.outcome == Unknown {
					known = nil
				}
				next, ok := m.Step(state.([]string), in.(objectOp), known)
				return ok, next
			},
		}, ops)
	})
}

func timePorcupine(b *testing.B, m porcupine.Model, ops []porcupine.Operation) {
	decided := 0.0
	for b.Loop() {
		decided = 0
		if porcupine.CheckOperationsTimeout(m, ops, patience) != porcupine.Unknown {
			decided = 1
		}
	}
	b.ReportMetric(decided, "decided")
}
