package cluster

import (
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
		return txn.Register(h, txn.Options{Models: c.Models, WritesFollowReads: true, StartsEmpty: true})
	}
	return w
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
				// Many nodes return 0 for a missing key, and Maelstrom lets them. No transaction writes 0.
				for _, step := range reply["txn"].([]any) {
					if s := step.([]any); s[2] == int64(0) {
						s[2] = nil
						c.host.note("A transaction read 0, which nobody wrote. This was taken for a key that does not exist, which should read as null.")
					}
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
