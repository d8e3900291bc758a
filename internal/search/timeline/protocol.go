package timeline

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// step is something that the protocol did.
type step struct {
	*trace.Event
	detail  detail
	request *request // if it is the note of a client's response
	isCited bool     // it is the note of a read or a write that the failure names

	entry         *entry // if it is a lower layer's note on a proposal, in a folded summary
	isApplied     bool   // the handler applies that entry
	isOverwritten bool   // that entry is lost

	proposer *handler // of an applied entry; may be nil
	changes  []change // those that applying the entry has made
}

// detail ranks steps by how much they explain.
type detail int

const (
	essential detail = iota // a note, or a new role
	status                  // a new status text in the same role, such as the next term
	write
)

// effects returns the role changes, the notes, and the writes that change a value.
func (r *Run) effects() map[*trace.Event]step {
	type stored struct {
		node sim.NodeID
		key  string
	}
	written := map[stored]trace.Value{}
	roles := map[sim.NodeID]string{}
	pending := reads{}
	steps := map[*trace.Event]step{}
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		if e.Node == sim.Nobody {
			continue
		}
		s := step{Event: e}
		s.request = pending.requestOf(e, r.Watcher)
		switch {
		case e.Kind == sim.Crashed:
			delete(roles, e.Node)
			continue
		case e.Kind == sim.BadgeSet && r.Watcher.isStoreClient(e.Node): // it only says whether a request is pending
			continue
		case e.Kind == sim.Persist && written[stored{e.Node, e.Text}] != e.Value:
			written[stored{e.Node, e.Text}] = e.Value
			s.detail = write
		case e.Kind == sim.BadgeSet && roles[e.Node] == e.Role:
			s.detail = status
		case e.Kind == sim.BadgeSet:
			roles[e.Node] = e.Role
		case e.Kind != sim.Note:
			continue
		}
		steps[e] = s
		if s.request != nil {
			delete(steps, s.request.Event)
		}
	}
	return steps
}

// past returns, for each node, the index of its last event that can have influenced the failure, or -1.
func (r *Run) past() []int {
	t := r.Trace
	involved := r.involved()
	if involved == nil {
		return slices.Repeat([]int{len(t.Events)}, t.Header.Nodes)
	}
	order := trace.NewOrder(t)
	known := make([]int32, t.Header.Nodes) // for each node, how many of its events are in the past
	for _, id := range involved {
		lane := order.Lane(id)
		for len(lane) > 0 && t.Events[lane[len(lane)-1]].ID > r.Last {
			lane = lane[:len(lane)-1]
		}
		if len(lane) == 0 {
			continue
		}
		for node, count := range order.Past(int(lane[len(lane)-1])) {
			known[node] = max(known[node], count)
		}
	}
	last := slices.Repeat([]int{-1}, t.Header.Nodes)
	for node, count := range known {
		// A handler is atomic, and reports its new role only after its messages have left.
		lane := order.Lane(sim.NodeID(node))
		for count > 0 && int(count) < len(lane) && t.Events[lane[count]].Time == t.Events[lane[count-1]].Time {
			count++
		}
		if count > 0 {
			last[node] = int(lane[count-1])
		}
	}
	return last
}

// involved returns the node at which the failure shows, and those that its message names, since a property sees several
// nodes at once. It returns nil if the failure has no event.
func (r *Run) involved() []sim.NodeID {
	t := r.Trace
	last, found := t.Index(r.Last)
	for found && last >= 0 && t.Events[last].Node == sim.Nobody { // such as the loss of the handler's last message
		last--
	}
	if !found || last < 0 {
		return nil
	}
	return append(r.named(), t.Events[last].Node)
}

// named returns the nodes in the failure's message.
func (r *Run) named() (nodes []sim.NodeID) {
	for _, match := range prose.NodeID.FindAllStringSubmatch(r.Failure, -1) {
		if id, err := strconv.Atoi(match[1]); err == nil && id < r.Trace.Header.Nodes {
			nodes = append(nodes, sim.NodeID(id))
		}
	}
	return nodes
}

// String says what the step does, without its node.
func (s step) String() string {
	switch {
	case s.request != nil:
		return responseText(s.request, s.Event)
	case s.Kind == sim.Note:
		return s.Value.Text
	case s.Kind == sim.Persist && s.Value.IsZero():
		return "deletes " + s.Text
	case s.Kind == sim.Persist:
		return fmt.Sprintf("writes %s = %s", s.Text, short(s.Value.Text))
	case s.Role == "" && s.Text == "":
		return "has no role"
	case s.Role == "":
		return s.Text
	case s.Text == "":
		return "is " + s.Role
	}
	return fmt.Sprintf("is %s (%s)", s.Role, s.Text)
}
