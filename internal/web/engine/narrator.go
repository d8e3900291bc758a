package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// interest ranks sentences by how much they tell a reader.
type interest int

const (
	routine    interest = iota // a fault, or a request being sent
	progress                   // a node's own summary, or a leader stepping down
	outcome                    // a new leader, or the end of a request
	conflict                   // two leaders at once
	surprising                 // a stale read, or a discarded log entry
)

// sentence is something that the narrator has to say, and since when.
type sentence struct {
	at       sim.Time
	text     string
	interest interest
}

// line is the narration from a time on.
type line struct {
	At       sim.Time
	Text     string
	interest interest
}

// request follows one request of clients.requests.
type request struct {
	Name    string
	To      sim.NodeID
	At, End sim.Time // End is the end of the run if the request is pending then
	Result  string   // "" if it is pending at the end
	OK      bool
	Via     string // the server that answered after a redirect or a retry, or ""
}

// pending is an operation that the narrator follows.
type pending struct {
	index   int // in the history
	request int // in narrator.requests, or -1
}

// operationID identifies an operation in the notes of clients.
type operationID struct {
	client sim.NodeID
	id     uint64
}

// fewOperations is the number of operations up to which each one is narrated.
const fewOperations = 12

// narrator explains a run from what every protocol reports: roles, summaries, logs and client operations.
type narrator struct {
	servers, majority int  // majority is 0 if it is unknown, or if the protocol needs none
	buggy             bool // a bug is planted, so the protocol may decide without a majority
	harmed            bool // the run violates an invariant or has a stale read
	leads             string
	history           check.History
	stale             map[int]int          // see staleReads
	forged            map[int]bool         // see forgedReads
	causes            map[int]causes.Cause // of the stale reads
	needless          sentence             // the first needless election, as a clause; its text is "" if there is none
	script            []scenario.Request
	watch             *causes.Watch // set together with history

	lines    []line
	events   []sentence  // all that happened, except for summaries
	fault    sentence    // the latest fault or repair, which is told if there is room
	together []toldFault // the faults and repairs at the time of fault
	requests []request
	changes  []sim.Time // when a server changed its role

	roles, badges []string   // by server
	summaries     []sentence // by node
	operations    map[operationID]pending
	invoked       int
	scripted      int  // 1 + the index of the scripted request that is being issued, or 0
	changed       bool // since the last line
}

// newNarrator returns a narrator for a plan. It follows no client operations until it is given their history.
func newNarrator(p *scenario.Plan) narrator {
	servers := p.Scenario.NodeCount()
	return narrator{
		servers:    servers,
		leads:      p.Scenario.Declaration().LeadingRole(),
		roles:      make([]string, servers),
		badges:     make([]string, servers),
		summaries:  make([]sentence, p.Config.Nodes),
		operations: map[operationID]pending{},
	}
}

// liveEvent converts a fault or a role change in a trace to the event that an observer sees.
func liveEvent(e *trace.Event) *sim.Event {
	event := &sim.Event{Time: e.Time, Kind: e.Kind, Node: e.Node, Text: e.Text, Role: e.Role, Cut: e.Cut, Step: e.Step, Impairment: e.Impairment}
	event.Injected = new(e.Action())
	return event
}

// outline returns what the narrator says about the faults and role changes in a trace. A trace holds those even where it
// omits other events, so an outline can point to a part of the run that has no scene yet.
func outline(o *scenario.Outcome) []sentence {
	n := newNarrator(o.Plan)
	for i := range o.Trace.Events {
		e := &o.Trace.Events[i]
		if e.Kind < sim.Crashed && e.Kind != sim.BadgeSet {
			continue
		}
		event := liveEvent(e)
		// The effect of a lost message or a slow disk often comes after the fault has ended, so the end must not cut the sequel short.
		if clause := faultClause(event); clause != "" && !e.Impairment.Ends() {
			n.faulted(e.Time, toldFault{e.Kind, e.Node, clause})
		}
		n.observe(event)
	}
	return n.events
}

// sequel returns the most interesting event from a time until the next fault, repair or request. Ties go to the earliest.
func sequel(events []sentence, from sim.Time) (best sentence, ok bool) {
	for _, e := range events {
		if e.at > from && e.interest == routine {
			break
		}
		if e.at >= from && e.interest > best.interest {
			best = e
		}
	}
	return best, best.interest > routine
}

// happened records an event. The format gives a clause in the past tense. Of simultaneous events it keeps the most
// interesting, and of simultaneous routine ones the last.
func (n *narrator) happened(at sim.Time, i interest, format string, args ...any) {
	n.changed = true
	if k := len(n.events) - 1; k >= 0 && n.events[k].at == at {
		if n.events[k].interest >= max(i, progress) {
			return
		}
		n.events = n.events[:k]
	}
	n.events = append(n.events, sentence{at, "At " + roughly(at) + ", " + fmt.Sprintf(format, args...) + ".", i})
}

// observe follows roles and client operations.
func (n *narrator) observe(e *sim.Event) {
	switch v := e.Value.(type) {
	case kv.ScriptTimer:
		if e.Kind == sim.Timeout {
			n.scripted = int(v) + 1
		}
	case kv.Invoked:
		n.began(e, v)
	case kv.Returned:
		n.ended(e, v)
	}
	switch {
	case e.Kind == sim.Crashed:
		n.summaries[e.Node] = sentence{}
		if int(e.Node) < n.servers {
			n.roles[e.Node] = ""
		}
	case e.Kind == sim.BadgeSet && int(e.Node) < n.servers:
		n.reported(e)
	}
}

// faulted records a fault or a repair, in one sentence with the others of the same instant.
func (n *narrator) faulted(at sim.Time, f toldFault) {
	if at != n.fault.at {
		n.together = nil
	}
	n.together = append(slices.DeleteFunc(n.together, f.undoes), f)
	n.happened(at, routine, "%s", jointClause(n.together))
	n.fault = n.events[len(n.events)-1]
}

// reported follows a change of a server's role or status text.
func (n *narrator) reported(e *sim.Event) {
	before := n.roles[e.Node]
	n.roles[e.Node], n.badges[e.Node] = e.Role, e.Text
	n.changed = n.changed || n.leads != "" && before == n.leads // the cluster's condition may quote its status
	if before != e.Role {
		n.changes = append(n.changes, e.Time)
	}
	n.changed = n.changed || before == candidate || e.Role == candidate
	switch {
	case e.Role == candidate && n.needless.text != "" && e.Time == n.needless.at:
		n.happened(e.Time, progress, "%s", n.needless.text)
	case n.leads == "" || before == e.Role:
	case e.Role == n.leads:
		n.happened(e.Time, outcome, "%v became %s", e.Node, n.status(e.Node))
	case before == n.leads && e.Role != "":
		n.happened(e.Time, progress, "%v stepped down to %s", e.Node, n.status(e.Node))
	}
}

// status returns a server's role and status text: "leader (term 2)".
func (n *narrator) status(id sim.NodeID) string {
	if n.badges[id] == "" {
		return n.roles[id]
	}
	return n.roles[id] + " (" + document.Shorten(n.badges[id], shownRunes) + ")"
}

func (n *narrator) began(e *sim.Event, note kv.Invoked) {
	p := pending{n.invoked, -1}
	n.invoked++
	if n.scripted > 0 {
		r := request{Name: operationName(note.Op), To: sim.NodeID(n.script[n.scripted-1].To), At: e.Time}
		p.request, n.scripted = len(n.requests), 0
		n.requests = append(n.requests, r)
		n.happened(e.Time, routine, "the client sent the %s to %v", r.Name, r.To)
	}
	if _, stale := n.stale[p.index]; p.index < len(n.history) && (stale || p.request >= 0 || len(n.history) <= fewOperations) {
		n.operations[operationID{e.Node, note.ID}] = p
	}
}

// afterStaleValue returns the words that follow the value of a read that missed a write. The headline has the whole cause.
func afterStaleValue(cause causes.Kind) string {
	switch cause {
	case causes.LostInFailover:
		return ", since the failover lost a write"
	case causes.LaterTimestamp:
		return ", which has the later timestamp"
	}
	return ", which is stale"
}

func (n *narrator) ended(e *sim.Event, note kv.Returned) {
	p, ok := n.operations[operationID{e.Node, note.ID}]
	if !ok {
		return
	}
	op := &n.history[p.index]
	result, why, i := "succeeded after "+roughly(e.Time-op.Invoke), "", outcome
	switch missed, stale := n.stale[p.index]; {
	case note.Outcome == check.Unknown:
		result = unknownEnding(n.watch, p.index)
		if op.Op.Kind != check.Get {
			why = ", so the client cannot tell whether it took effect"
		}
	case note.Outcome == check.Failed: // it was rejected, or never sent because the client could not open a session
		result = "failed without taking effect"
	case stale:
		result = "returned " + readValue(note.Result) + afterStaleValue(n.causes[p.index].Kind)
		i = surprising
		why = fmt.Sprintf(": the %s had already succeeded at %s", operationName(n.history[missed].Op), roughly(n.history[missed].Return))
	case n.forged[p.index]:
		result = "returned a value that nobody wrote"
		i = surprising
	case op.Op.Kind == check.Get:
		result = "returned " + readValue(note.Result)
	}
	if p.request >= 0 && note.Outcome == check.OK && e.From != n.requests[p.request].To {
		n.requests[p.request].Via = e.From.String()
		why = fmt.Sprintf(" (%v answered in place of %v)", e.From, n.requests[p.request].To) + why
	}
	n.happened(e.Time, i, "the %s %s%s", operationName(op.Op), result, why)
	if p.request >= 0 {
		r := &n.requests[p.request]
		r.End, r.Result, r.OK = e.Time, result, note.Outcome == check.OK && i != surprising
	}
}

// inspected follows what a node reports of itself.
func (n *narrator) inspected(at sim.Time, id sim.NodeID, summary string, replaced []replacement, cells []sim.LogEntry) {
	if summary != n.summaries[id].text {
		n.summaries[id], n.changed = sentence{at, summary, progress}, true
	}
	if len(replaced) == 0 {
		return
	}
	r, state := replaced[0], "uncommitted"
	if r.committed {
		state = "committed"
	}
	what := entriesOf(replaced, cells)
	if r.overwritten {
		n.happened(at, surprising, "%v overwrote its %s %s to match another node's log", id, state, what)
	} else {
		n.happened(at, surprising, "%v discarded its %s %s", id, state, what)
	}
}

// tell adds a line for the present if there is anything new to say: the condition of the cluster if that is remarkable, and
// the latest events and summaries, two sentences in all. For reach, see sceneRecorder.reachIn.
func (n *narrator) tell(now sim.Time, reach []int) {
	if !n.changed {
		return
	}
	n.changed = false
	said := n.grouped()
	if k := len(n.events); k > 0 {
		said = slices.Insert(said, 0, n.events[k-1])
	}
	if len(said) == 1 && said[0].at > n.fault.at && n.fault.text != "" {
		said = append(said, n.fault)
	}
	slices.SortStableFunc(said, func(a, b sentence) int { return cmp.Compare(a.at, b.at) })
	if c := n.condition(reach); c.text != "" {
		said = append(said, c)
	}
	var l line
	for _, s := range said[max(len(said)-2, 0):] {
		l = line{now, strings.TrimSpace(l.Text + " " + s.text), max(l.interest, s.interest)}
	}
	if k := len(n.lines) - 1; k >= 0 && n.lines[k].At == now {
		n.lines = n.lines[:k]
	}
	if k := len(n.lines) - 1; k < 0 || n.lines[k].Text != l.Text {
		l.At = now
		n.lines = append(n.lines, l)
	}
}

// grouped returns a sentence for each of the two most recent summaries, which names all nodes that share it.
func (n *narrator) grouped() (said []sentence) {
	for other := ""; len(said) < 2; {
		var latest sentence
		for _, s := range n.summaries {
			if s.text != "" && s.text != other && s.at >= latest.at {
				latest = s
			}
		}
		if latest.text == "" {
			break
		}
		var nodes []sim.NodeID
		for id, s := range n.summaries {
			if s.text == latest.text {
				nodes = append(nodes, sim.NodeID(id))
			}
		}
		other = latest.text
		latest.text = declare.NodeList(nodes) + " " + document.Shorten(latest.text, 300) + "."
		said = append(said, latest)
	}
	return said
}

// condition describes the cluster if it has a leader that cannot lead, several leaders, no majority, or rival candidates.
func (n *narrator) condition(reach []int) sentence {
	var leaders, isolated []sim.NodeID
	able := n.majority == 0
	for id := range sim.NodeID(n.servers) {
		leads := n.leads != "" && n.roles[id] == n.leads
		if leads {
			leaders = append(leaders, id)
		}
		if n.majority == 0 || able && !leads {
			continue
		}
		reaches := reach[id] >= n.majority
		able = able || reaches
		if leads && !reaches && reach[id] > 0 {
			isolated = append(isolated, id)
		}
	}
	believe := fmt.Sprintf("%s each believe they are %s", declare.NodeList(leaders), n.leads)
	switch {
	case len(isolated) > 0 && len(leaders) > 1:
		return sentence{text: n.isolation(reach, isolated[0]), interest: conflict}
	case len(isolated) > 0:
		return sentence{text: n.isolation(reach, isolated[0]), interest: progress}
	case len(leaders) > 1 && n.majority > 0:
		return sentence{text: believe + n.ifCorrect(", until the older one hears of the newer one") + ".", interest: progress}
	case len(leaders) > 1 && n.harmed:
		return sentence{text: believe + ": this is split brain.", interest: conflict}
	case len(leaders) > 1: // many protocols tolerate a deposed leader
		return sentence{text: believe + ".", interest: conflict}
	case !able:
		text := fmt.Sprintf("No %d of the %d servers can reach each other, so there is no majority", n.majority, n.servers)
		return sentence{text: text + n.ifCorrect(" and nothing new can be decided") + ".", interest: progress}
	case n.majority > 0:
		return sentence{text: n.rivalry()}
	}
	return sentence{}
}

// candidate is the role of a server that asks for votes.
const candidate = "candidate"

// rivalry names the servers that are candidates in the same election, or returns "" if there are none.
func (n *narrator) rivalry() string {
	for first := range sim.NodeID(n.servers) {
		var rivals []sim.NodeID
		for id := first; int(id) < n.servers && n.roles[first] == candidate; id++ {
			if n.roles[id] == candidate && n.badges[id] == n.badges[first] {
				rivals = append(rivals, id)
			}
		}
		if len(rivals) > 1 && n.badges[first] != "" {
			return fmt.Sprintf("%s are candidates for %s, and compete for its votes.", declare.NodeList(rivals), document.Shorten(n.badges[first], shownRunes))
		}
	}
	return ""
}

// isolation describes a leader that does not reach a majority.
func (n *narrator) isolation(reach []int, leader sim.NodeID) string {
	why := "it is the only server running"
	for id := range sim.NodeID(n.servers) {
		if id != leader && reach[id] > 0 {
			why = "it is cut off from the other servers"
		}
	}
	if others := reach[leader] - 1; others > 0 {
		why = fmt.Sprintf("it reaches only %d of the other %d servers", others, n.servers-1)
	}
	return fmt.Sprintf("%v still believes it is %s, but %s%s.", leader, n.status(leader), why, n.ifCorrect(" and cannot commit without a majority"))
}

// ifCorrect returns a claim that holds only for a correct protocol, or "" if a bug is planted.
func (n *narrator) ifCorrect(claim string) string {
	if n.buggy {
		return ""
	}
	return claim
}
