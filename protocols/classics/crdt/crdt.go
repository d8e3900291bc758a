package crdt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// Payload is the state of a data type. It is immutable, and prints as the value that a user reads.
type Payload interface {
	fmt.Stringer
	Inside() string           // the internal state, as diagrams show it on a message
	Draw(env *sim.Env) string // generates a random operation
	Update(at sim.NodeID, op string) Payload
	Merge(Payload) Payload
}

// refuser is a Payload that cannot apply every operation in every state.
type refuser interface {
	Refuses(op string) (why string) // "" if the operation can be applied
}

// Update is an operation that a replica has performed.
type Update struct {
	Op   string
	On   string // the value before the operation
	Node sim.NodeID
	Past []int // number of updates from each node that were known at that point

	incarnations []int // by node: the incarnation that made its latest known update; for Node itself, the current incarnation
}

// Saw reports whether another update happened before this one.
func (u Update) Saw(w Update) bool {
	return w.Past[w.Node] < u.Past[w.Node] && w.incarnation(w.Node) <= u.incarnation(w.Node)
}

func (u Update) incarnation(of sim.NodeID) int {
	if u.incarnations == nil {
		return 0
	}
	return u.incarnations[of]
}

// byAge orders the updates of one node. A node that has lost its disk counts from 0 again, in a later incarnation.
func byAge(u, w Update) int {
	return cmp.Or(cmp.Compare(u.incarnation(u.Node), w.incarnation(w.Node)), cmp.Compare(u.Past[u.Node], w.Past[w.Node]))
}

func same(u, w Update) bool { return byAge(u, w) == 0 }

// contains reports whether a has every update in b. Both list one node's updates, oldest first.
func contains(a, b []Update) bool {
	if len(b) == 0 || len(a) >= len(b) && &a[0] == &b[0] { // replicas share the lists that they have merged
		return true
	}
	for _, u := range a {
		if len(b) > 0 && same(u, b[0]) {
			b = b[1:]
		}
	}
	return len(b) == 0
}

// union merges two lists of the updates of one node. Unless the node has lost its disk, one is a prefix of the other.
func union(a, b []Update) []Update {
	switch {
	case contains(a, b):
		return a
	case contains(b, a):
		return b
	}
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, byAge)
	return slices.CompactFunc(all, same)
}

// State is what replicas store and send.
type State struct {
	Payload Payload
	Value   string     // the Payload, printed
	History [][]Update // by node
}

func (s State) String() string { return s.Payload.Inside() }

// Replica holds one copy of the data.
type Replica struct {
	State
	Load  kit.Load
	Every time.Duration

	id      sim.NodeID
	left    int  // updates still to make
	changed bool `summary:"-"` // the last step changed the state
}

// Init reads the disk and schedules the updates.
func (r *Replica) Init(env *sim.Env) {
	stored, _ := env.Recall("state")
	if s, ok := stored.(State); ok {
		r.State = s
	}
	if env.Incarnation() == 0 || len(r.Load.Script) > 0 {
		r.left = r.Load.Start(env)
	}
	env.After(r.Every+r.Every*time.Duration(env.ID())/time.Duration(env.Nodes()), "sync") // staggered by node
}

// Timeout makes an update if one is due, and sends the state.
func (r *Replica) Timeout(env *sim.Env, tag any) {
	if op, ok := tag.(kit.Act); ok {
		r.update(env, string(op))
	} else {
		env.After(r.Every, tag)
	}
	env.Persist("state", r.State) // never send an update that a crash could undo
	env.Broadcast(r.State)
}

func (r *Replica) update(env *sim.Env, op string) {
	if op == "" {
		op = r.Payload.Draw(env)
		env.Note(op)
	}
	r.left--
	if p, ok := r.Payload.(refuser); ok {
		if why := p.Refuses(op); why != "" {
			env.Note(kit.Refused{Act: kit.Act(op), Why: why})
			return
		}
	}
	u, history := Update{Op: op, On: r.Value, Node: env.ID()}, slices.Clone(r.History)
	for _, known := range history {
		latest := 0
		if len(known) > 0 {
			last := known[len(known)-1]
			latest = last.incarnation(last.Node)
		}
		u.Past, u.incarnations = append(u.Past, len(known)), append(u.incarnations, latest)
	}
	u.incarnations[u.Node] = env.Incarnation()
	history[u.Node] = append(slices.Clip(history[u.Node]), u)
	r.become(r.Payload.Update(u.Node, op), history)
}

// Receive merges another replica's state.
func (r *Replica) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	other, history := m.(State), slices.Clone(r.History)
	for i, known := range other.History {
		history[i] = union(history[i], known)
	}
	r.become(r.Payload.Merge(other.Payload), history)
}

func (r *Replica) become(p Payload, history [][]Update) {
	next := State{p, p.String(), history}
	r.State, r.changed = next, next.Value != r.Value || !r.knowsAs(next)
}

func (s State) knowsAs(t State) bool {
	return slices.EqualFunc(s.History, t.History, func(a, b []Update) bool { return slices.EqualFunc(a, b, same) })
}

// Clone returns an independent copy.
func (r *Replica) Clone() sim.Process { return new(*r) }

// Badge shows the value.
func (r *Replica) Badge() (role, text string) { return "replica", "reads " + r.Value }
