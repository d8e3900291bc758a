package deadlock

import (
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load     kit.Load      `yaml:"load" jsonschema_description:"the requests that unblocked processes send, and their timing"`
	Whom     string        `yaml:"whom" jsonschema:"enum=random,enum=next,description=random: each request goes to one or two other processes; next: it goes to the next process in a ring"`
	Service  time.Duration `yaml:"service" jsonschema:"description=time that an unblocked process takes to reply"`
	Patience time.Duration `yaml:"patience" jsonschema:"description=how long a process waits before it sends probes"`
	Bug      string        `yaml:"bug" jsonschema:"enum=,enum=twice-is-a-cycle,enum=stale-edges,enum=first-edge-only,description=a bug to plant"`
}

func (p Params) whom(env *sim.Env) []sim.NodeID {
	if p.Whom == "next" {
		return []sim.NodeID{kit.Next(env)}
	}
	return slices.Compact([]sim.NodeID{kit.AnyPeer(env), kit.AnyPeer(env)})
}

const (
	sound    = "no phantom deadlock"
	complete = "every cycle is found"
)

// Protocol declares the detection.
func Protocol() declare.Protocol {
	defaults := Params{Load: kit.Load{Each: 6, Within: 600 * time.Millisecond}, Whom: "random", Service: 2 * time.Millisecond, Patience: 10 * time.Millisecond}
	return declare.Of(defaults, build, declare.Protocol{
		Name:     "deadlock-detection",
		About:    "A probe follows the wait-for edges, and returns to its initiator only if there is a cycle",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    declare.Terms{Source: "Chandy and Misra 1982", Guarantees: "every deadlock is found, with no phantoms", Timing: "asynchronous; FIFO links", Failures: "none"},
		Starter:  declare.Starter{Set: []string{"nodes=5"}}, // a probe can take two paths only among four or more
		Roles:    []string{"waiting", "deadlocked", "active"},
		Bugs: []declare.Bug{
			{Name: "twice-is-a-cycle", Property: sound, About: "a probe that arrives by two paths is mistaken for a cycle"},
			{Name: "stale-edges", Property: sound, About: "a probe is forwarded even though the reply to its sender is in flight"},
			{Name: "first-edge-only", Property: complete, About: "a process that waits for several others probes only the first"},
		},
		Features: []declare.Feature{declare.OneOf("params.whom", "random", "next"), declare.OneOf("params.patience", "10ms", "0s", "40ms")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return declare.Instance{
		New: func(sim.NodeID) sim.Process {
			return &Process{Params: p, Asked: make([]int, nodes), Replied: make([]int, nodes), Latest: make([]int, nodes)}
		},
		Properties: []sim.Property{
			{Name: sound, Check: noPhantom},
			kit.AtRest(sim.Property{Name: complete, Check: noneMissed}),
			kit.Eventually("every wait ends or is probed", "never finished waiting or sent a probe", func(p *Process) bool { return p.Left == 0 && (p.Probed || len(p.WaitsFor) == 0) }),
			kit.Somebody("a deadlock is found", func(p *Process) bool { return p.Deadlocked }),
			kit.Somebody("a suspicion is unfounded", func(p *Process) bool { return p.Probed && len(p.WaitsFor) == 0 }),
		},
		AtRest:   []string{complete},
		Watch:    p.Load.Watch(kit.CostOf("probes", func(m sim.Message) bool { _, ok := m.(Probe); return ok })),
		Assumes:  declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates, declare.Reordering),
		Warnings: declare.IgnoredIf(len(p.Load.Script) > 0, "with params.load.script", "load.each", "load.within"),
	}, p.Load.FitsOneAction("deadlock-detection", nodes)
}

func noPhantom(v sim.View) error {
	for id, p := range kit.Up[*Process](v) {
		if p.Deadlocked && !onCycle(v, id, func(*Process) bool { return true }) && !hasCrashed(v) {
			return fmt.Errorf("%v declares a deadlock but is not on a cycle", id)
		}
	}
	return nil
}

// hasCrashed reports whether a process is down. Its edges are then gone from a cycle that was real when a probe passed it.
func hasCrashed(v sim.View) bool {
	for id := range sim.NodeID(v.Nodes()) {
		if !v.Up(id) {
			return true
		}
	}
	return false
}

func noneMissed(v sim.View) error {
	unaware := func(p *Process) bool { return p.Probed && !p.Deadlocked }
	for id, p := range kit.Up[*Process](v) {
		if unaware(p) && onCycle(v, id, unaware) {
			return fmt.Errorf("%v is on a cycle that none of its members' probes detected", id)
		}
	}
	return nil
}

// onCycle reports whether start is on a cycle of dark edges among the selected processes. An edge is dark if its
// request has been sent and its reply has not.
func onCycle(v sim.View, start sim.NodeID, among func(*Process) bool) bool {
	reached := []sim.NodeID{start}
	for k := 0; k < len(reached); k++ {
		i := reached[k]
		for j, q := range kit.Up[*Process](v) {
			switch dark := v.Process(i).(*Process).Asked[j] > q.Replied[i] && among(q); {
			case dark && j == start:
				return true
			case dark && !slices.Contains(reached, j):
				reached = append(reached, j)
			}
		}
	}
	return false
}
