package cluster

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

func listAppend() *Workload {
	w := transactions("txn-list-append", "append", array)
	w.Check = func(h jepsen.History, c *Config) jepsen.Report {
		return txn.ListAppend(h, txn.Options{Models: c.Models})
	}
	return w
}

func rwRegister() *Workload {
	w := transactions("txn-rw-register", "w", anything)
	w.Check = func(h jepsen.History, c *Config) jepsen.Report {
		return txn.Register(zeroAsNull(h), txn.Options{Models: c.Models, WritesFollowReads: true, StartsEmpty: true})
	}
	return w
}

// reads returns a function that reports whether a micro-operation is a read that returned a value.
func reads(value any) func(any) bool {
	return func(step any) bool { return step.([]any)[0] == "r" && step.([]any)[2] == value }
}

// zeroAsNull rewrites the history of nodes that return 0 for a missing key, as many do. No transaction writes 0. If some
// read returned null, the nodes do not have that habit, and a 0 stays a garbage read.
func zeroAsNull(h jepsen.History) jepsen.History {
	rewritten := slices.Clone(h)
	for i, op := range h {
		steps, _ := op.Result.([]any)
		if slices.ContainsFunc(steps, reads(nil)) {
			return h
		}
		steps = slices.Clone(steps)
		for j, step := range steps {
			if reads(int64(0))(step) {
				steps[j] = []any{"r", step.([]any)[1], nil}
			}
		}
		if steps != nil {
			rewritten[i].Result = steps
		}
	}
	return rewritten
}

// transactions returns a workload of transactions that consist of reads, which return values of a kind, and writes.
func transactions(name, write string, read kind) *Workload {
	return &Workload{Name: name,
		generator: func(c *Config, r *sim.Rand) func() operation {
			keys := newKeys(c, r)
			return func() operation {
				steps := make([]any, 1+r.IntN(c.Steps))
				for i := range steps {
					if r.Bool(0.5) {
						steps[i] = []any{"r", *keys.choose(), nil}
					} else {
						key, value := keys.write()
						steps[i] = []any{write, key, value}
					}
				}
				return operation{"txn", steps}
			}
		},
		perform: func(c *client, o operation) {
			completed := kind{"the request's operations in the same order, and " + read.name + " for each read", func(v any) bool {
				return completes(o.value.([]any), v, read)
			}}
			c.call(body{"type": "txn", "txn": o.value}, shape{"txn": completed}, func(reply body) {
				if slices.ContainsFunc(reply["txn"].([]any), reads(int64(0))) {
					c.host.note("A transaction read 0, which nobody wrote. A key that does not exist should read as null; 0 counts as null only if no read returns null.")
				}
				c.succeed(reply["txn"])
			})
		},
	}
}

// completes reports whether a value is the requested transaction with the results of its reads filled in.
func completes(requested []any, v any, read kind) bool {
	steps, _ := v.([]any)
	if len(steps) != len(requested) {
		return false
	}
	for i, step := range steps {
		want := requested[i].([]any)
		got, _ := step.([]any)
		if len(got) != 3 || got[0] != want[0] || got[1] != want[1] || want[0] == "r" && !read.is(got[2]) || want[0] != "r" && got[2] != want[2] {
			return false
		}
	}
	return true
}
