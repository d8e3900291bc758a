package cluster

import (
	"bytes"
	"fmt"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// linKV returns the workload of a linearizable key-value store. An operation's value is [key, value], and for cas
// [key, [from, to]].
func linKV() *Workload {
	const perKey, values = 20, 5
	return &Workload{Name: "lin-kv", Check: byHistory(linearizable),
		timeout: func(c *Config) time.Duration { return max(10*c.Latency, time.Second) },
		generator: func(c *Config, r *sim.Rand) func() operation {
			n, atOnce := -1, max(1, c.Clients/(2*c.Nodes))
			return func() operation {
				n++
				key, value := int64(n/(perKey*atOnce)*atOnce+r.IntN(atOnce)), int64(r.IntN(values))
				switch r.IntN(6) {
				case 0:
					return operation{"write", []any{key, value}}
				case 1, 2:
					return operation{"cas", []any{key, []any{value, int64(r.IntN(values))}}}
				}
				return operation{"read", []any{key, nil}}
			}
		},
		perform: func(c *client, o operation) {
			switch v := o.value.([]any); o.f {
			case "read":
				c.call(body{"type": "read", "key": v[0]}, shape{"value": anything}, func(reply body) { c.succeed([]any{v[0], reply["value"]}) })
			case "write":
				c.update(body{"type": "write", "key": v[0], "value": v[1]}, o)
			default:
				c.update(body{"type": "cas", "key": v[0], "from": v[1].([]any)[0], "to": v[1].([]any)[1]}, o)
			}
		},
	}
}

// Observes reports whether an operation of lin-kv ended with an error that tells the state of its key.
func Observes(op jepsen.Op) bool {
	_, hasKey := op.Value.([]any)
	isMissing := endedWith(op, keyDoesNotExist)
	return hasKey && (op.F == "read" && isMissing || op.F == "cas" && (isMissing || endedWith(op, preconditionFailed)))
}

// linearizable checks the history of lin-kv. Maelstrom ignores every operation that failed, and so passes a node that
// forgets its keys. Here an error that tells the state of a key must be true.
func linearizable(h jepsen.History) jepsen.Report {
	var ops []check.Operation
	for _, op := range h {
		v := op.Value.([]any)
		o := check.Operation{Client: op.Process, Op: check.Op{Key: jepsen.Text(v[0])}, Outcome: op.Outcome, Invoke: op.Invoke, Return: op.Return}
		switch op.F {
		case "write":
			o.Op.Kind, o.Op.Value = check.Put, jepsen.Text(v[1])
		case "cas":
			o.Op.Kind, o.Op.Expect, o.Op.Value = check.CompareAndSwap, jepsen.Text(v[1].([]any)[0]), jepsen.Text(v[1].([]any)[1])
			o.Result.Swapped = op.Outcome == check.OK
		default:
			if read, ok := op.Result.([]any); ok && read[1] != nil {
				o.Result = check.Result{Value: jepsen.Text(read[1]), Found: true}
			}
		}
		if Observes(op) { // a read that found nothing, or a cas that did not swap
			o.Outcome = check.OK
		}
		ops = append(ops, o)
	}
	found := check.Linearizable(check.Ordered(ops), check.Options{})
	r := jepsen.Report{Name: found.Name, Verdict: found.Verdict, Detail: found.Detail}
	if found.Verdict == check.Violated {
		r.Detail = fmt.Sprint("not linearizable: ", found.Detail)
	}
	if w := found.Witness; w != nil {
		var svg bytes.Buffer
		_ = w.WriteSVG(&svg) // a buffer does not fail
		r.Explanation, r.SVG = w.String(), svg.Bytes()
		for _, o := range w.Ops {
			if r.At = max(r.At, o.Invoke); o.Return != sim.Never {
				r.At = max(r.At, o.Return)
			}
		}
	}
	return r
}
