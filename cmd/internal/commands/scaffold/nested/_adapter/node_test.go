package hunt

import (
	"fmt"
	"slices"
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
	first   uint64   `summary:"-"` // the index of applied[0]
	applied []string // since the start or the latest snapshot

	disk    `summary:"-"`
	inbox   []input     `summary:"-"` // what has arrived while the node waits for its disk
	reads   readLog     `summary:"-"`
	offered []operation `summary:"-"`

	// The properties see an entry only once the writes before it are durable, as a client would.
	shownFirst uint64   `summary:"-"`
	shown      []string `summary:"-"`
}

// input is a message, an operator's request, or nil for a tick.
type input struct {
	from    sim.NodeID
	message sim.Message
}

// Init runs at the start, and after each crash.
func (n *node) Init(env *sim.Env) {
	n.env = env
	n.offered = n.allOperations()
	n.start(env, n.load(env))
	n.flush(env)
	n.finishStep(env)
	env.After(tickInterval, "tick")
}

func (n *node) Timeout(env *sim.Env, _ any) { n.Receive(env, env.ID(), nil) }

// Receive hands nothing to the library while a write is in flight, as if save had blocked in fsync.
func (n *node) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	n.env = env
	if done, ok := m.(writesDone); !ok {
		n.inbox = append(n.inbox, input{from, m})
	} else if done.incarnation == env.Incarnation() {
		n.awaitsDisk = false
		n.finishStep(env)
	}
	for len(n.inbox) > 0 && !n.awaitsDisk {
		n.handle(env, n.inbox[0])
		n.inbox = slices.Delete(n.inbox, 0, 1)
		n.finishStep(env)
	}
}

func (n *node) handle(env *sim.Env, in input) {
	switch m := in.message.(type) {
	case message:
		n.step(in.from, clone(m.payload))
	case request:
		n.perform(m)
	case nil:
		n.onTick(env)
	default:
		panic(fmt.Sprintf("got a %T, want a message from the function send", m))
	}
	n.flush(env)
}

func (n *node) onTick(env *sim.Env) {
	env.After(tickInterval, "tick")
	n.tick()
	n.ticks++
	if n.ticks%ticksPerProposal == 0 {
		n.flush(env)
		n.propose(uniqueName(env, n.ticks/ticksPerProposal))
	}
	n.maybeRead(env)
}

// uniqueName returns a name such as "n1.0.7", which is n1's seventh after no restart.
func uniqueName(env *sim.Env, number int) string {
	return fmt.Sprintf("%v.%d.%d", env.ID(), env.Incarnation(), number)
}

func (n *node) finishStep(env *sim.Env) {
	n.sync(env)
	if !n.awaitsDisk {
		n.shownFirst = n.first
		n.shown = n.applied
	}
}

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
func (n *node) Applied() (first uint64, entries []string) { return n.shownFirst, n.shown }
