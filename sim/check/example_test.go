package check_test

import (
	"fmt"
	"os"
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
)

// One reader sees the value of a write that is still in flight, and a later reader sees the previous value.
func ExampleLinearizable() {
	op := func(client int, kind check.Kind, value string, from, to sim.Time) check.Operation {
		o := check.Operation{Client: client, Op: check.Op{Kind: kind, Key: "x", Value: value}, Outcome: check.OK, Invoke: from * ms, Return: to * ms}
		if kind == check.Get {
			o.Op.Value, o.Result = "", check.Result{Value: value, Found: true}
		}
		return o
	}
	report := check.Linearizable(check.History{
		op(1, check.Put, "a", 0, 10),
		op(2, check.Put, "b", 20, 100),
		op(3, check.Get, "b", 30, 40),
		op(4, check.Get, "a", 50, 60),
	}, check.Options{})
	fmt.Println(report.Verdict)
	report.Witness.WriteText(os.Stdout)
	// Output:
	// violated
	// c4 read x = "a" at 50ms..60ms, but c3 had already read "b" by 40ms. "b" is the newer value: c3 read it at 30ms..40ms, after c1 had finished writing "a" at 10ms
	// c1 wrote x = "a", 0s..10ms
	// c2 wrote x = "b", 20ms..100ms
	// c3 read x: "b", 30ms..40ms
	// c4 read x: "a", 50ms..60ms
	//
	// c1  put x = "a"  |-----|  0s to 10ms
	// c2  put x = "b"              |-----------------------------|  20ms to 100ms
	// c3  get x: "b"                     |-----|  30ms to 40ms
	// c4  get x: "a"                                 |-----|  50ms to 60ms
}

// queueOp is an operation on a FIFO queue: it enqueues its value, or dequeues if the value is "".
type queueOp string

// queue returns the specification of a queue. Its state is a slice, which Step copies before changing it.
func queue() check.Machine[[]string, queueOp, string] {
	return check.Machine[[]string, queueOp, string]{
		Init: func() []string { return nil },
		Step: func(q []string, in queueOp, out *string) ([]string, bool) {
			switch {
			case in != "":
				return append(slices.Clone(q), string(in)), true
			case len(q) == 0:
				return q, out == nil || *out == ""
			}
			return q[1:], out == nil || *out == q[0]
		},
		Equal: slices.Equal[[]string],
	}
}

// The queue returns its second element before its first (Herlihy & Wing 1990, figure 1b).
func ExampleLinearizableTo() {
	report := check.LinearizableTo(queue(), []check.Call[queueOp, string]{
		{Client: 1, In: "x", Outcome: check.OK, Invoke: 0, Return: 10 * sim.Millisecond},
		{Client: 2, In: "y", Outcome: check.OK, Invoke: 20 * sim.Millisecond, Return: 30 * sim.Millisecond},
		{Client: 1, In: "", Out: "y", Outcome: check.OK, Invoke: 40 * sim.Millisecond, Return: 50 * sim.Millisecond},
	}, check.Options{})
	fmt.Println(report)
	// Output:
	// linearizable: violated: c1  at 40ms..50ms cannot have returned y after the preceding operations
}
