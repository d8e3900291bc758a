// Package watchdog is a protocol that tempts a minimizer to break the rules. It fails after several short faults, but one long fault
// would be enough, and so would fewer that hit several nodes.
package watchdog

import (
	"errors"
	"time"

	"lightcone/sim"
)

const (
	period    = 10 * time.Millisecond
	shortGap  = 35 * time.Millisecond
	longGap   = 400 * time.Millisecond
	shortGaps = 5
)

// Node sends heartbeats, and counts the gaps in those of the others.
type Node struct {
	heard    map[sim.NodeID]sim.Local
	gaps     int
	isBroken bool
}

// New returns a node.
func New(sim.NodeID) sim.Process { return &Node{} }

// Init implements sim.Process.
func (n *Node) Init(env *sim.Env) {
	n.heard = map[sim.NodeID]sim.Local{}
	env.After(period, nil)
}

// Timeout implements sim.Process.
func (n *Node) Timeout(env *sim.Env, _ any) {
	env.Broadcast("beat")
	env.After(period, nil)
}

// Receive implements sim.Process.
func (n *Node) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	if last, isKnown := n.heard[from]; isKnown && env.Now().Sub(last) > shortGap {
		n.gaps++
		n.isBroken = n.isBroken || n.gaps >= shortGaps || env.Now().Sub(last) > longGap
	}
	n.heard[from] = env.Now()
}

// Property returns the invariant that the gaps violate.
func Property() sim.Property {
	return sim.Property{Name: "few gaps", Check: func(v sim.View) error {
		if id := v.Touched(); id != sim.Nobody {
			if n, up := v.Process(id).(*Node); up && n.isBroken {
				return errors.New("a node has missed too many heartbeats")
			}
		}
		return nil
	}}
}

// An Outage is a fault of a run, and how long it lasts.
type Outage struct {
	Fault    sim.Action
	From, To sim.Time
}

// Outages pairs the faults of a run that ends at some time with their repairs. It serves tests that must not rely on the pairing
// of the minimizer.
func Outages(faults []sim.At, end sim.Time) (all []Outage) {
	isRepair := make([]bool, len(faults))
	for i, e := range faults {
		if isRepair[i] || e.Time > end {
			continue
		}
		o := Outage{Fault: e.Action, From: e.Time, To: end}
		undo := sim.Undo(e.Action)
		for k := i + 1; k < len(faults) && undo != nil; k++ {
			if faults[k].Action.String() == undo.String() {
				isRepair[k] = true
				o.To = min(faults[k].Time, end)
				break
			}
		}
		all = append(all, o)
	}
	return all
}

// MostDown returns the most nodes that are crashed at once.
func MostDown(all []Outage) (most int) {
	for _, start := range all {
		down := map[sim.NodeID]bool{}
		for _, o := range all {
			if crash, ok := o.Fault.(sim.Crash); ok && o.From <= start.From && start.From < o.To {
				down[crash.Node] = true
			}
		}
		most = max(most, len(down))
	}
	return most
}
