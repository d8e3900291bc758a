package hunt

import (
	"fmt"
	"strconv"
	"time"

	"lightcone/sim"
)

const (
	tickInterval     = 10 * time.Millisecond
	ticksPerProposal = 7
)

// node runs the library as a sim.Process.
type node struct {
	library

	env *sim.Env // of the current handler, for a library that sends or stores through callbacks

	ticks   int      `summary:"-"`
	records int      `summary:"-"` // how many are on disk
	first   uint64   `summary:"-"` // the index of applied[0]
	applied []string // since the start or the latest snapshot
}

// Init runs at the start, and after each crash.
func (n *node) Init(env *sim.Env) {
	n.env = env
	var saved []record
	for {
		r, ok := env.Recall(recordKey(n.records))
		if !ok {
			break
		}
		saved = append(saved, clone(r.(record)))
		n.records++
	}
	n.start(env, saved)
	n.flush(env)
	env.After(tickInterval, "tick")
}

func (n *node) Timeout(env *sim.Env, _ any) {
	n.env = env
	n.tick()
	n.flush(env)
	n.ticks++
	if n.ticks%ticksPerProposal == 0 {
		// The value "n1.0.7" is n1's seventh after no restart.
		n.propose(fmt.Sprintf("%v.%d.%d", env.ID(), env.Incarnation(), n.ticks/ticksPerProposal))
		n.flush(env)
	}
	env.After(tickInterval, "tick")
}

func (n *node) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	n.env = env
	n.step(from, clone(m.(message).payload))
	n.flush(env)
}

// save appends a record to the node's write-ahead log. A crash can come between any two calls to save or send.
func (n *node) save(env *sim.Env, r record) {
	env.Persist(recordKey(n.records), clone(r))
	n.records++
}

func recordKey(i int) string { return "record " + strconv.Itoa(i) }

// apply records a committed entry. The first one after a start may have any index.
func (n *node) apply(index uint64, entry string) {
	if n.first == 0 && len(n.applied) == 0 {
		n.first = index
	}
	if next := n.first + uint64(len(n.applied)); index != next {
		panic(fmt.Sprintf("applied index %d, want %d: an entry was skipped or repeated", index, next))
	}
	n.applied = append(n.applied, entry)
}

// skipTo records that the node has installed a snapshot, which ends with the given index.
func (n *node) skipTo(index uint64) {
	n.first = index + 1
	n.applied = nil
}

// Applied shows the properties what the node has applied.
func (n *node) Applied() (first uint64, entries []string) { return n.first, n.applied }
