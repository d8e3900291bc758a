package hunt

import (
	"errors"
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// readLog lists the reads of one incarnation of a node.
type readLog struct {
	begun    []string
	finished []finishedRead
}

type finishedRead struct {
	id    string
	index uint64
}

// maybeRead begins a read at some ticks, if the adapter has the method read.
func (n *node) maybeRead(env *sim.Env) {
	r, ok := any(n).(reader)
	if !ok || env.Rand().IntN(sim.OneOf(env, "ticks per read", 50, 15, 4)) > 0 {
		return
	}
	n.flush(env)
	id := uniqueName(env, len(n.reads.begun)+1)
	n.reads.begun = append(n.reads.begun, id)
	r.read(id)
}

// readAt records that a read sees the entries up to an index.
func (n *node) readAt(id string, index uint64) {
	n.reads.finished = append(n.reads.finished, finishedRead{id, index})
}

func readProperties() []sim.Property {
	errNoRead := errors.New("no read has finished")
	return []sim.Property{
		sim.Remembering("reads are not stale", func() sim.Memory {
			return &freshness{required: map[string]appliedEntry{}, checked: map[nodeStart]int{}}
		}),
		{Name: "a read finishes", Mode: sim.Sometimes, Check: func(v sim.View) error {
			if n := touchedNode(v); n != nil && len(n.reads.finished) > 0 {
				return nil
			}
			return errNoRead
		}},
	}
}

// freshness checks that a read sees every entry that any node had applied when the read began.
type freshness struct {
	latest   appliedEntry
	required map[string]appliedEntry // by the ID of a read
	checked  map[nodeStart]int       // the number of finished reads
}

type appliedEntry struct {
	index uint64
	node  sim.NodeID
	at    sim.Time
}

type nodeStart struct {
	node        sim.NodeID
	incarnation int
}

func (f *freshness) Check(v sim.View) error {
	n := touchedNode(v)
	if n == nil {
		return nil
	}
	id := v.Touched()
	if begun := n.reads.begun; len(begun) > 0 { // a step begins at most one read
		if _, isKnown := f.required[begun[len(begun)-1]]; !isKnown {
			f.required[begun[len(begun)-1]] = f.latest
		}
	}
	if first, entries := n.Applied(); len(entries) > 0 {
		if last := first + uint64(len(entries)) - 1; last > f.latest.index {
			f.latest = appliedEntry{last, id, v.Now()}
		}
	}
	self := nodeStart{id, v.Incarnation(id)}
	for _, r := range n.reads.finished[f.checked[self]:] {
		f.checked[self]++
		if want := f.required[r.id]; r.index < want.index {
			return fmt.Errorf("%v read at index %d, but %v applied index %d at %v, before that read began",
				id, r.index, want.node, want.index, brief.Time(want.at))
		}
	}
	return nil
}

// touchedNode returns the node that has just made a step, or nil.
func touchedNode(v sim.View) *node {
	if v.Touched() == sim.Nobody {
		return nil
	}
	n, _ := v.Process(v.Touched()).(*node)
	return n
}
