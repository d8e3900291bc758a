package quorum

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// responses is what a coordinator remembers for Inspect.
type responses struct {
	_       sim.InspectOnly
	any     bool // a request has been answered
	last    outcome
	written outcome // the last acknowledged write
}

// outcome is a request at the time of its response.
type outcome struct {
	call, latest uint64 // the numbers of this call and of the coordinator's latest one
	op           kv.Op
	ok           bool
	storing      bool // got is about the write phase
	standIns     bool // other servers may have responded in place of replicas
	got          Set  // the positions of the replicas that had responded
	span         int
	versions     []Version
}

// add keeps an outcome as the last one, and also as the last acknowledged write if it is one.
func (h *responses) add(o *outcome) {
	h.any = true
	h.last = *o
	if o.ok && o.op.Kind.Writes() {
		h.written = *o
	}
}

// Inspect shows the first keys with their versions, and the replicas from which the server last answered a client.
func (p *Dynamo) Inspect() sim.State { return p.inspect(p.cfg.system(p.history.last.span, p.id)) }

// Inspect shows the first keys with their timestamps, and the replicas from which the server last answered a client.
func (p *ABD) Inspect() sim.State { return p.inspect(p.cfg.Quorums) }

// inspect shows the three smallest keys with their versions, and explains the last response to a client, for which q
// was the quorum system.
func (r *replica) inspect(q System) sim.State {
	const maxKeys = 3
	first, more := r.firstEntries(maxKeys)
	s := sim.State{Summary: r.summary(q)}
	for _, e := range first {
		var versions []string
		for _, v := range e.Versions {
			versions = append(versions, v.brief())
		}
		s.Fields = append(s.Fields, sim.Field{Name: brief.Text(e.Key), Value: brief.List(versions)})
	}
	switch {
	case more:
		s.Fields = append(s.Fields, brief.Fields("more keys", "…")...)
	case first == nil:
		s.Fields = brief.Fields("keys", brief.None)
	}
	return s
}

// firstEntries returns the n entries with the smallest keys, in order, and whether there are more. It skips hints, and
// entries without versions.
func (r *replica) firstEntries(n int) (first []Entry, more bool) {
	for _, p := range r.pages[:r.dataPages()] {
		for _, e := range p.entries {
			if len(e.Versions) == 0 {
				continue
			}
			i, _ := slices.BinarySearchFunc(first, e, func(a, b Entry) int { return cmp.Compare(a.Key, b.Key) })
			first = slices.Insert(first, i, e)
			if len(first) > n {
				first = first[:n]
				more = true
			}
			if i == n { // the page is sorted, so its other keys are too large as well
				break
			}
		}
	}
	return first, more
}

// brief returns the value, followed by its dot or its timestamp.
func (v Version) brief() string {
	value := brief.Text(v.Value)
	if v.Deleted {
		value = "deleted"
	}
	switch s := v.Stamp; {
	case v.Dot != Dot{}:
		return fmt.Sprintf("%s @%v", value, v.Dot)
	case s.Time == 0: // an ABD timestamp
		return fmt.Sprintf("%s @%v", value, s)
	case s.Count == 0: // a wall clock reading
		return fmt.Sprintf("%s @%v", value, brief.Time(s.Time))
	default:
		return fmt.Sprintf("%s @%v+%d", value, brief.Time(s.Time), s.Count)
	}
}

// summary explains the last response to a client, for Inspect. It points out a read that missed a write which this
// coordinator had acknowledged before the read began.
func (r *replica) summary(q System) string {
	if !r.history.any {
		return ""
	}
	o := &r.history.last
	from := r.responders(o, q)
	switch {
	case !o.ok:
		return fmt.Sprintf("gave up on %s after hearing from %s", o.request(), from)
	case o.op.Kind.Writes():
		return fmt.Sprintf("acknowledged %s after hearing from %s", o.request(), from)
	}
	value := "no value"
	if v, ok := newest(o.versions); ok && !v.Deleted {
		value = brief.Text(v.Value)
	}
	how := "hearing from"
	if o.storing { // an ABD read that wrote its result back
		how = "writing it back to"
	}
	text := fmt.Sprintf("answered %s with %s after %s %s", o.request(), value, how, from)
	written := &r.history.written // the last write that this coordinator acknowledged
	// Call numbers increase, and written.latest was the highest one at that acknowledgment.
	followsWrite := written.op.Key == o.op.Key && written.latest < o.call
	switch {
	case followsWrite && !r.subsumes(o.versions, written.versions):
		text += fmt.Sprintf(", and missed %s that it had acknowledged", written.request())
	case len(o.versions) > 1:
		text += fmt.Sprintf(", and found %d concurrent versions", len(o.versions))
	}
	return text
}

// responders names the replicas that had responded to a request, and compares their number with the quorum, as in "only
// n1 (1 of 3 replicas, R=2)".
func (r *replica) responders(o *outcome, q System) string {
	var ids []sim.NodeID
	for i := range q.Size() {
		if o.got.Has(i) {
			ids = append(ids, r.server(o.span, i))
		}
	}
	slices.Sort(ids)
	names := brief.Names(ids)
	if o.standIns && ids != nil {
		names += ", directly or through stand-ins"
	} else if len(ids) == 1 && q.Size() > 1 {
		names = "only " + names
	}
	return fmt.Sprintf("%s (%d of %s%s)", names, len(ids), brief.Count(q.Size(), "replica"), quorumClause(q, o.storing))
}

// quorumClause returns the size of the write quorum if storing is set, and otherwise that of the read quorum, as in ",
// W=2". It returns "" for a system that no number or level describes.
func quorumClause(q System, storing bool) string {
	var read, write level
	switch q := q.(type) {
	case Threshold:
		read.count = q.R
		write.count = q.W
	case *siteSystem:
		read = q.read.level
		write = q.write.level
	default:
		return ""
	}
	if storing {
		return ", W=" + write.String()
	}
	return ", R=" + read.String()
}

// request describes the request in words, as in "a read of x".
func (o *outcome) request() string {
	switch key := brief.Text(o.op.Key); o.op.Kind {
	case kv.Get:
		return "a read of " + key
	case kv.Delete:
		return "the deletion of " + key
	default:
		return "the write " + key + "=" + brief.Text(o.op.Value)
	}
}

// Badge implements sim.StatusReporter. Diagrams label the node with its role, which says whether a client is waiting
// for it, and with the number of hints that it holds for other servers.
func (p *Dynamo) Badge() (role, text string) {
	hints := 0
	for i := range p.servers {
		hints += len(p.pages[p.hintPage(sim.NodeID(i))].entries)
	}
	if hints > 0 {
		text = fmt.Sprintf("%d hints", hints)
	}
	if slices.ContainsFunc(p.calls.open, func(c *call) bool { return !c.answered }) {
		return "coordinator", text
	}
	return "replica", text
}

// Badge implements sim.StatusReporter. Diagrams label the node with the last timestamp that it issued, and with its
// role: "writer" while it coordinates any put, "reader" while it coordinates only gets, and otherwise "replica".
func (p *ABD) Badge() (role, text string) {
	if p.issue.stamp != (Stamp{}) {
		text = "issued " + p.issue.stamp.String()
	}
	for _, o := range p.calls.open {
		if o.writes() {
			return "writer", text
		}
		role = "reader"
	}
	if role == "" {
		role = "replica"
	}
	return role, text
}
