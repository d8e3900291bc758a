package hunt

import (
	"fmt"
	"sync/atomic"
	"testing"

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

// readsAreFresh returns the invariant of reads. It also fails the test at its end if that invariant had nothing to check.
func readsAreFresh(t *testing.T) sim.Property {
	const manyReads = 5000 // more than the replay of one seed has
	counts := &readCounts{}
	t.Cleanup(func() {
		if counts.begun.Load() > manyReads && counts.finished.Load() == 0 && !t.Failed() {
			t.Error("undecided: no read has finished in any run; report each result with n.readAt")
		}
	})
	return sim.Remembering("reads are not stale", func() sim.Memory {
		return &freshness{required: map[string]appliedEntry{}, checked: map[nodeStart]int{}, counts: counts}
	})
}

// readCounts is shared by all runs.
type readCounts struct{ begun, finished atomic.Int64 }

// freshness checks that a read sees every entry that any node had applied when the read began.
type freshness struct {
	latest   appliedEntry
	required map[string]appliedEntry // by the ID of a read
	checked  map[nodeStart]int       // the number of finished reads
	counts   *readCounts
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
			f.counts.begun.Add(1)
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
		f.counts.finished.Add(1)
		want, isKnown := f.required[r.id]
		if !isKnown && self.incarnation == 0 { // a crash can hide the start of a read from this property
			return fmt.Errorf("%v called readAt with %q, want the ID that its method read got", id, r.id)
		}
		if r.index < want.index {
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
