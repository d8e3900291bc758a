package fault

import (
	"cmp"
	"iter"
	"math"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// ClockSteps permanently steps nodes' monotonic and wall clocks forward. Each node follows an independent renewal
// process.
type ClockSteps struct {
	Name  string       // default: clock-step
	Nodes []sim.NodeID // nil means all nodes
	Every dist.Dist    // time between steps, in ns
	By    dist.Dist    // the size of a step, in ns; values below 1 count as 1
}

// Validate reports every problem with the generator.
func (l ClockSteps) Validate(nodes int) error {
	p := problems{subject: "ClockSteps"}
	p.name(l.Name)
	p.nodes("Nodes", l.Nodes, nodes)
	p.time("Every", l.Every)
	p.dist("By", l.By)
	return p.err()
}

// Outages yields each node's steps.
func (l ClockSteps) Outages(w Window) iter.Seq[Outage] {
	return instantOutages(w, l.Nodes, l.Every, func(node sim.NodeID, r *sim.Rand) sim.Action {
		step := time.Duration(min(math.Round(l.By.Sample(r)), maxSampledNanos))
		return sim.StepClock{Node: node, By: atLeast1ns(step)}
	})
}

// label returns the generator's name, which keys its random streams.
func (l ClockSteps) label() string { return cmp.Or(l.Name, "clock-step") }

// Rots corrupts nodes' stored values from time to time. Each node follows an independent renewal process.
type Rots struct {
	Name       string       // default: rot
	Nodes      []sim.NodeID // nil means all nodes
	Every      dist.Dist    // time between corruptions, in ns
	Key        string       // the key to corrupt; if empty, a random stored key
	Undetected bool         // corrupt the value silently, so that a reader takes it to be valid
}

// Validate reports every problem with the generator.
func (l Rots) Validate(nodes int) error {
	p := problems{subject: "Rots"}
	p.name(l.Name)
	p.nodes("Nodes", l.Nodes, nodes)
	p.time("Every", l.Every)
	return p.err()
}

// Outages yields each node's corruptions.
func (l Rots) Outages(w Window) iter.Seq[Outage] {
	return instantOutages(w, l.Nodes, l.Every, func(node sim.NodeID, _ *sim.Rand) sim.Action {
		return sim.Rot{Node: node, Key: l.Key, Undetected: l.Undetected}
	})
}

// label returns the generator's name, which keys its random streams.
func (l Rots) label() string { return cmp.Or(l.Name, "rot") }

// Asks sends operator requests to nodes from time to time (see sim.Ask). Each node follows an independent renewal
// process.
type Asks struct {
	Name      string       // default: the operation
	Nodes     []sim.NodeID // nil means all nodes
	Every     dist.Dist    // time between requests, in ns
	Operation string
	With      []sim.NodeID // the nodes that the operation applies to; nil means one random node each time
}

// Validate reports every problem with the generator.
func (l Asks) Validate(nodes int) error {
	p := problems{subject: "Asks"}
	p.name(l.Name)
	p.nodes("Nodes", l.Nodes, nodes)
	p.time("Every", l.Every)
	p.plainWord("Operation", l.Operation, "an operation's")
	p.nodes("With", l.With, nodes)
	return p.err()
}

// Outages yields each node's requests.
func (l Asks) Outages(w Window) iter.Seq[Outage] {
	return instantOutages(w, l.Nodes, l.Every, func(node sim.NodeID, r *sim.Rand) sim.Action {
		a := sim.Ask{Node: node, Operation: l.Operation, With: l.With}
		if a.With == nil {
			a.With = []sim.NodeID{sim.NodeID(r.IntN(w.Nodes))}
		}
		return a
	})
}

// label returns the generator's name, which keys its random streams.
func (l Asks) label() string { return cmp.Or(l.Name, l.Operation) }

// WallSteps permanently steps nodes' wall clocks forward or backward. Each node follows an independent renewal process.
type WallSteps struct {
	Name  string       // default: wall-step
	Nodes []sim.NodeID // nil means all nodes
	Every dist.Dist    // time between steps, in ns
	By    dist.Dist    // the size of a step, in ns; negative steps backward
}

// Validate reports every problem with the generator.
func (l WallSteps) Validate(nodes int) error {
	p := problems{subject: "WallSteps"}
	p.name(l.Name)
	p.nodes("Nodes", l.Nodes, nodes)
	p.time("Every", l.Every)
	p.dist("By", l.By)
	return p.err()
}

// Outages yields each node's steps.
func (l WallSteps) Outages(w Window) iter.Seq[Outage] {
	return instantOutages(w, l.Nodes, l.Every, func(node sim.NodeID, r *sim.Rand) sim.Action {
		return sim.StepWall{Node: node, By: sampleSigned(l.By, r)}
	})
}

// label returns the generator's name, which keys its random streams.
func (l WallSteps) label() string { return cmp.Or(l.Name, "wall-step") }

// instantOutages yields instantaneous faults at the times of each node's renewal process.
func instantOutages(w Window, nodes []sim.NodeID, every dist.Dist, action func(sim.NodeID, *sim.Rand) sim.Action) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for _, node := range w.targets(nodes) {
			detailRand := w.Rand(uint64(node), forDetails)
			for event := range w.arrivals(every, uint64(node)) {
				if !yield(Outage{From: event.from, To: event.to, Action: action(node, &detailRand)}) {
					return
				}
			}
		}
	}
}
