// Package kit helps the classics to inspect processes from outside and to count the messages and message delays that a
// decision takes.
package kit

import (
	"fmt"
	"iter"

	"lightcone/internal/setup/periodic"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Phase is the type of a parameter that says where periodic timers start: "aligned" with the node, which the zero value also
// means, or at a "random" point of their period, which is the default in a scenario. Its method Elapsed(period, rand) returns
// the part of the first period that counts as over. A copy of a classic in another module can name the type only here.
type Phase = periodic.Phase

// Up yields the processes of type P on the nodes that are up.
func Up[P any](v sim.View) iter.Seq2[sim.NodeID, P] {
	return func(yield func(sim.NodeID, P) bool) {
		for id := range sim.NodeID(v.Nodes()) {
			if p, ok := v.Process(id).(P); ok && !yield(id, p) {
				return
			}
		}
	}
}

// Where returns the nodes that are up and whose processes satisfy a condition.
func Where[P any](v sim.View, is func(P) bool) (ids []sim.NodeID) {
	for id, p := range Up[P](v) {
		if is(p) {
			ids = append(ids, id)
		}
	}
	return ids
}

// AtMostOne returns the invariant that at most one process satisfies a condition at any time.
func AtMostOne[P any](name string, is func(P) bool) sim.Property {
	return sim.Property{Name: name, Check: func(v sim.View) error {
		if ids := Where(v, is); len(ids) > 1 {
			return fmt.Errorf("nodes %v are in that state at the same time", ids)
		}
		return nil
	}}
}

// Somebody returns the property that some process satisfies a condition in some run.
func Somebody[P any](name string, is func(P) bool) sim.Property {
	return sim.Property{Name: name, Mode: sim.Sometimes, Check: func(v sim.View) error {
		if Where(v, is) == nil {
			return nobody{}
		}
		return nil
	}}
}

// Everybody is like Eventually, with a generic failure message.
func Everybody[P any](name string, is func(P) bool) sim.Property {
	return Eventually(name, "never got there", is)
}

// Eventually is the property that at some time every process of type P that is up satisfies a condition. A failure names
// the blocked nodes, followed by unmet: "n1 and n2 never learned the leader". A node that was down at that time must
// satisfy the condition if it restarts.
func Eventually[P any](name, unmet string, is func(P) bool) sim.Property {
	return declare.Liveness{
		Unmet:   unmet,
		Blocked: Lacks(is),
		Enough:  func(v sim.View) bool { return Where(v, is) != nil },
	}.Property(name)
}

// Retries is how many of its timeouts a restarted node gets to reach a goal, since some attempts collide or are lost.
const Retries = 5

// Lacks returns a declare.Liveness.Blocked that reports whether a node runs a P that does not satisfy a condition.
func Lacks[P any](is func(P) bool) func(sim.View, sim.NodeID) bool {
	return func(v sim.View, id sim.NodeID) bool {
		p, ok := v.Process(id).(P)
		return ok && !is(p)
	}
}

// nobody is the error that no node satisfies a condition. It is returned after most steps, so it does not allocate.
type nobody struct{}

func (nobody) Error() string { return "no node got there" }

// Next returns this node's successor in a ring of all nodes.
func Next(env *sim.Env) sim.NodeID { return (env.ID() + 1) % sim.NodeID(env.Nodes()) }

// Unknown returns the panic message for a message that does not belong to the protocol.
func Unknown(m sim.Message) string { return fmt.Sprintf("unknown message of type %T", m) }

// Names of the metrics by which classics are compared.
const (
	Messages = "messages"
	Delays   = "message delays"

	allMessages = "all messages" // reported if Messages counts only some types
)

// Cost returns a declare.Instance.Watch that counts the messages between nodes, and the longest chain of messages in
// which each was sent on receipt of the previous one. If counted is not nil, only the messages that it accepts are
// counted.
func Cost(counted func(sim.Message) bool) func() declare.Watcher {
	return func() declare.Watcher {
		return &cost{counted: counted, depth: map[uint64]int{}, at: map[sim.NodeID]int{}}
	}
}

// CostOf is like [Cost], for a protocol that counts only some messages. which names them, as in "votes".
func CostOf(which string, counted func(sim.Message) bool) func() declare.Watcher {
	return func() declare.Watcher {
		c := Cost(counted)().(*cost)
		c.which = which
		return c
	}
}

type cost struct {
	which         string // describes the messages that are counted; may be empty
	all           int    // the messages between nodes, whether or not they are counted
	counted       func(sim.Message) bool
	depth         map[uint64]int     // chain length of each message and write in flight, by the event that began it
	at            map[sim.NodeID]int // chain length of the last event that each node handled
	sent, longest int
}

func (c *cost) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Init, sim.Timeout, sim.Deliver:
		c.at[e.Node] = c.depth[e.Link]
		c.longest = max(c.longest, c.at[e.Node])
		delete(c.depth, e.Link)
	case sim.Persist:
		c.depth[e.ID] = c.at[e.Node]
	case sim.Durable: // the messages that have waited for the write leave now, although other handlers may have run since
		c.at[e.Node] = c.depth[e.Link]
		delete(c.depth, e.Link)
	case sim.Drop, sim.WriteLost:
		delete(c.depth, e.Link)
	case sim.Send:
		if e.From == e.To {
			c.depth[e.ID] = c.at[e.From]
			return
		}
		c.all++
		if c.counted == nil || c.counted(e.Value) {
			c.depth[e.ID] = c.at[e.From] + 1
			c.sent++
		}
	}
}

func (c *cost) Measures(sim.View) []declare.Measure {
	messages := declare.Count(Messages, "messages", c.sent)
	if c.which != "" && c.sent == 0 && c.all > 0 {
		messages.Note = fmt.Sprintf("%q counts only %s, and there were none; see %q", Messages, c.which, allMessages)
	}
	list := []declare.Measure{messages, declare.Count(Delays, "delays", c.longest)}
	if c.counted != nil {
		list = append(list, declare.Count(allMessages, "messages", c.all))
	}
	return list
}
