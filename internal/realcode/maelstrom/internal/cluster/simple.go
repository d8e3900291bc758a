package cluster

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/check/jepsen"
)

func echo() *Workload {
	return &Workload{Name: "echo", Check: byHistory(jepsen.Echo),
		generator: func(_ *Config, r *sim.Rand) func() operation {
			return func() operation { return operation{"echo", fmt.Sprint("Please echo ", r.IntN(128))} }
		},
		perform: func(c *client, o operation) { c.fetch(body{"type": "echo", "echo": o.value}, "echo", anything) },
	}
}

func uniqueIDs() *Workload {
	return &Workload{Name: "unique-ids", Check: byHistory(jepsen.UniqueIDs),
		generator: func(*Config, *sim.Rand) func() operation {
			return func() operation { return operation{f: "generate"} }
		},
		perform: func(c *client, _ operation) { c.fetch(body{"type": "generate"}, "id", anything) },
	}
}

// set returns a workload in which the request add has a new number under the key one, and a read returns all of them
// under the key all.
func set(name, add, one, all string) *Workload {
	return &Workload{Name: name, Check: byHistory(jepsen.Set), Set: true, final: finalRead, topology: name == "broadcast",
		generator: func(_ *Config, r *sim.Rand) func() operation {
			next := int64(-1)
			return func() operation {
				if r.Bool(0.5) {
					return operation{f: "read"}
				}
				next++
				return operation{add, next}
			}
		},
		perform: func(c *client, o operation) {
			if o.f == "read" {
				c.fetch(body{"type": "read"}, all, array)
			} else {
				c.update(body{"type": add, one: o.value}, o)
			}
		},
	}
}

// counter returns a workload that adds numbers from least to 4.
func counter(name string, least int) *Workload {
	return &Workload{Name: name, Check: byHistory(jepsen.Counter), final: finalRead,
		generator: func(_ *Config, r *sim.Rand) func() operation {
			return func() operation {
				if r.Bool(0.5) {
					return operation{f: "read"}
				}
				return operation{"add", int64(least + r.IntN(5-least))}
			}
		},
		perform: func(c *client, o operation) {
			if o.f == "read" {
				c.fetch(body{"type": "read"}, "value", integer)
			} else {
				c.update(body{"type": "add", "delta": o.value}, o)
			}
		},
	}
}
