package fault

import (
	"slices"

	"lightcone/sim"
)

// Trouble is a class of node faults, which selects the faults that a [Budget] counts.
type Trouble uint8

const (
	// AnyTrouble is any lasting node fault. The node may be crashed, paused, on the smaller side of a cut, lying,
	// omitting messages, returning errors or slow. Its clock may drift, or its disk may be slow, full, or losing or
	// tearing writes.
	//
	// Instantaneous faults, such as a clock step or a corrupted value, do not count. Nor do network faults such as
	// Disturb, Hold and Block. Lost writes count while writes are being lost, not until the crash that reveals the loss.
	AnyTrouble Trouble = iota
	Stopped            // the node is crashed or paused
)

var faultClassNames = [...]string{"any", "stopped"}

func (t Trouble) String() string {
	if int(t) < len(faultClassNames) {
		return faultClassNames[t]
	}
	return "trouble?"
}

// ParseTrouble returns the class with the given name.
func ParseTrouble(name string) (Trouble, bool) {
	i := slices.Index(faultClassNames[:], name)
	return Trouble(max(i, 0)), i >= 0
}

// Troubler is an action that reports which nodes it makes faulty until it is undone. The actions of package sim need
// not implement it.
type Troubler interface{ Troubles() []sim.NodeID }

// affected returns the nodes that an action makes faulty, as far as the class of faults t counts them. Every class
// counts crashes and pauses, and Stopped counts nothing else.
func (t Trouble) affected(a sim.Action) []sim.NodeID {
	if node, ok := stoppedNode(a); ok {
		return []sim.NodeID{node}
	}
	if t == Stopped {
		return nil
	}
	switch a := a.(type) {
	case sim.Cut:
		return minority(a)
	case sim.Condition: // a lasting fault, such as a slow disk; one on the network has no node
		if node, ok := sim.Subject(a); ok {
			return []sim.NodeID{node}
		}
	case Troubler: // a user-defined action that names its nodes
		return a.Troubles()
	}
	return nil
}

// minority returns the smaller side of a cut, or From if the sides are equal. With several cuts, the nodes that are in
// no minority can all reach each other.
func minority(c sim.Cut) []sim.NodeID {
	if len(c.To) < len(c.From) {
		return c.To
	}
	return c.From
}
