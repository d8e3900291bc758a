package judge

import (
	"fmt"
	"reflect"
	"time"

	"lightcone/models/network"
	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/sim"
)

const (
	leaderStays    = "the leader stays"
	oneLeader      = "one leader in the end"
	failover       = "an isolated leader is replaced"
	leaderReplaced = "a leader is replaced"
)

// recent is how long a heartbeat counts as evidence that its sender leads.
const recent = 500 * time.Millisecond

// heartbeat is a Heartbeat that was sent or received. The zero value means none.
type heartbeat struct {
	from sim.NodeID
	term int
	at   sim.Time
}

func (h heartbeat) recent(now sim.Time) bool { return h.at > 0 && now.Sub(h.at) <= recent }

// election is the monitor of the election lab.
type election struct {
	*monitor.Elections
	found       *monitor.Findings
	due         sim.Time  // from when the leader must stay
	latest      heartbeat // the first heartbeat of the latest term that had a leader
	isolated    sim.NodeID
	sent, heard [monitor.Servers]heartbeat
	disks       [monitor.Servers]disk
}

// disk is what a server has made durable.
type disk struct {
	ballot monitor.Ballot
	key    string // where the ballot is
	opaque bool   // the server has persisted values, but none that the monitor can read
}

func newElection(f *monitor.Findings, due sim.Time) *election {
	m := &election{Elections: monitor.NewElections(f), found: f, due: due, isolated: sim.Nobody}
	for i := range m.disks {
		m.disks[i].ballot.VotedFor = sim.Nobody
	}
	return m
}

// Observe implements sim.Observer.
func (m *election) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Send:
		m.onSend(e)
	case sim.Deliver:
		m.onDeliver(e)
	case sim.Durable:
		m.onDurable(e)
	case sim.Crashed:
		if d := m.disks[e.Node]; !d.opaque {
			m.Keeps(e.Node, d.ballot)
		}
	}
}

func (m *election) onSend(e *sim.Event) {
	switch kind, term := decode(e.Value); kind {
	case "RequestVote":
		m.Stood(e.From, term)
	case "Vote":
		m.Voted(e.From, e.To, term)
	case "Heartbeat":
		m.Led(e.From, term)
		m.sent[e.From] = heartbeat{e.From, term, e.Time}
	default:
		return
	}
	if m.isolated != sim.Nobody {
		return
	}
	hasLeader, term := m.latest.at > 0, m.Term(e.From)
	if hasLeader && e.Time >= m.due && term > m.latest.term {
		m.found.Violate(leaderStays, "%v won term %d, but %v has moved to term %d, although there has been no fault for %v", m.latest.from, m.latest.term, e.From, term, grace)
	}
	if h := m.sent[e.From]; h.at > 0 && (!hasLeader || h.term > m.latest.term) {
		if hasLeader && h.from != m.latest.from {
			m.found.Reach(leaderReplaced)
		}
		m.latest = h
	}
}

func (m *election) onDeliver(e *sim.Event) {
	switch kind, term := decode(e.Value); kind {
	case "RequestVote":
		m.GotRequest(e.To, e.From, term)
	case "Vote":
		m.GotVote(e.To, e.From, term)
	case "Heartbeat":
		m.HeardLeader(e.To, term)
		if term >= m.heard[e.To].term {
			m.heard[e.To] = heartbeat{e.From, term, e.Time}
		}
	}
}

func (m *election) onDurable(e *sim.Event) {
	d, v := &m.disks[e.Node], reflect.Indirect(reflect.ValueOf(e.Value))
	term, hasTerm := intField(v, "Term")
	vote, hasVote := intField(v, "VotedFor")
	switch {
	case hasTerm && hasVote:
		*d = disk{ballot: monitor.Ballot{Term: term, VotedFor: sim.NodeID(vote)}, key: e.Text}
	case d.key == "":
		d.opaque = true
	case d.key == e.Text:
		d.ballot = monitor.Ballot{VotedFor: sim.Nobody}
	}
}

// Finish implements monitor.Monitor.
func (m *election) Finish(end sim.Time) error {
	property := oneLeader
	if m.isolated != sim.Nobody {
		property = failover
	}
	if _, err := m.leader(end); err != nil {
		return monitor.Violated(property, "%v", err)
	}
	return nil
}

// leader returns the one server whose heartbeats all others receive, leaving out an isolated server.
func (m *election) leader(now sim.Time) (sim.NodeID, error) {
	var servers, leaders []sim.NodeID
	for id := range sim.NodeID(monitor.Servers) {
		if id == m.isolated {
			continue
		}
		servers = append(servers, id)
		if m.sent[id].recent(now) {
			leaders = append(leaders, id)
		}
	}
	if len(leaders) != 1 {
		return sim.Nobody, fmt.Errorf("%d of the servers %v sent a Heartbeat in the last %v, want 1", len(leaders), servers, recent)
	}
	leader := m.sent[leaders[0]]
	for _, id := range servers {
		if m.Term(id) > leader.term {
			return sim.Nobody, fmt.Errorf("%v leads term %d, but %v is in term %d", leader.from, leader.term, id, m.Term(id))
		}
		if h := m.heard[id]; id != leader.from && (!h.recent(now) || h.term != leader.term) {
			return sim.Nobody, fmt.Errorf("%v leads term %d, but %v has received no Heartbeat from it in the last %v", leader.from, leader.term, id, recent)
		}
	}
	return leader.from, nil
}

// isolateLeader is an action that checks that there is one leader, and cuts it off for the rest of the run.
type isolateLeader struct{}

func (isolateLeader) String() string { return "isolate the leader" }

func (isolateLeader) Apply(c *sim.Control) {
	m := monitor.Of(c.View).(*election)
	leader, err := m.leader(c.Now())
	if err != nil {
		m.found.Violate(oneLeader, "%v", err)
		return
	}
	m.isolated = leader
	c.Cut(network.Isolate("leader", leader, network.Nodes(monitor.Servers)))
}

// decode returns the name of a message's type and its term, or "" if the message has no term. The types are declared in
// the student's package. A refusal is ignored too.
func decode(m sim.Message) (kind string, term int) {
	v := reflect.Indirect(reflect.ValueOf(m))
	term, ok := intField(v, "Term")
	if !ok || isRefusal(v) {
		return "", 0
	}
	return v.Type().Name(), term
}

// isRefusal reports whether a message has a false field named Granted or, as in the paper, VoteGranted.
func isRefusal(m reflect.Value) bool {
	for _, name := range []string{"Granted", "VoteGranted"} {
		if f := m.FieldByName(name); f.Kind() == reflect.Bool && !f.Bool() {
			return true
		}
	}
	return false
}

func intField(v reflect.Value, name string) (n int, ok bool) {
	if v.Kind() != reflect.Struct {
		return 0, false
	}
	switch f := v.FieldByName(name); {
	case f.CanInt():
		return int(f.Int()), true
	case f.CanUint():
		return int(f.Uint()), true
	}
	return 0, false
}
