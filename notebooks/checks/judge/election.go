package judge

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/sim"
)

const (
	leaderStays    = "the leader stays"
	oneLeader      = "one leader in the end"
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
	disks       *disks    // nil in a stage without crashes, which needs nothing to be durable
	due         sim.Time  // from when the leader must stay
	latest      heartbeat // the first heartbeat of the latest term that had a leader
	sent, heard [monitor.Servers]heartbeat

	lost []sim.NodeID // the servers of the outage, once it has begun

	// These explain why there is no leader. They cover the servers that are not lost, since the outage began.
	candidacies []candidacy
	granted     int // votes sent to another server
}

// candidacy is a candidate in one term.
type candidacy struct {
	id   sim.NodeID
	term int
}

func newElection(f *monitor.Findings, server func() Server, due sim.Time, crashes bool) *election {
	m := &election{Elections: monitor.NewElections(f), found: f, due: due}
	if crashes {
		m.disks = newDisks(f, server)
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
	case sim.Crashed:
		m.Crashed(e.Node, e.Time)
	}
	if m.disks != nil {
		m.checkDisk(e)
	}
}

func (m *election) onSend(e *sim.Event) {
	kind, term := decode(e.Value)
	switch kind {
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
	if slices.Contains(m.lost, e.From) {
		return
	}
	m.checkReign(e.From, e.Time)
	switch c := (candidacy{e.From, term}); {
	case kind == "RequestVote" && !slices.Contains(m.candidacies, c):
		m.candidacies = append(m.candidacies, c)
	case kind == "Vote" && e.To != e.From:
		m.granted++
	case kind == "Heartbeat":
		m.noteLeader(m.sent[e.From])
	}
}

// checkReign checks that a server that has sent a message disturbs no established leader.
func (m *election) checkReign(id sim.NodeID, now sim.Time) {
	if term := m.Term(id); m.hasHadLeader() && now >= m.due && term > m.latest.term {
		m.found.Violate(leaderStays, "%v won term %d, but %v has moved to term %d, although there has been no new fault for %v", m.latest.from, m.latest.term, id, term, grace)
	}
}

// noteLeader records a heartbeat if it is the first of a new term.
func (m *election) noteLeader(h heartbeat) {
	if m.hasHadLeader() && h.term <= m.latest.term {
		return
	}
	if m.hasHadLeader() && h.from != m.latest.from && m.lost == nil {
		m.found.Reach(leaderReplaced)
	}
	m.latest = h
}

// hasHadLeader reports whether a server has led since the start of the run or, once it has begun, of the outage.
func (m *election) hasHadLeader() bool { return m.latest.at > 0 }

func (m *election) onDeliver(e *sim.Event) {
	switch kind, term := decode(e.Value); kind {
	case "RequestVote":
		m.GotRequest(e.To, e.From, term)
	case "Vote":
		m.GotVote(e.To, e.From, term)
	case "Heartbeat":
		m.HeardLeader(e.To, term, e.Time)
		if term >= m.heard[e.To].term {
			m.heard[e.To] = heartbeat{e.From, term, e.Time}
		}
	}
}

// checkDisk records writes, and compares a server's disk with its votes when it sends one and when it crashes.
func (m *election) checkDisk(e *sim.Event) {
	switch e.Kind {
	case sim.Durable:
		m.disks.of[e.Node].write(e.Text, e.Value)
	case sim.Send:
		switch kind, term := decode(e.Value); kind {
		case "RequestVote":
			m.disks.onRequest(e.From, term, e.Value)
		case "Vote":
			m.disks.onVote(e.From, e.To, term)
		}
	case sim.Crashed:
		if d := m.disks.of[e.Node]; !d.opaque {
			m.Keeps(e.Node, d.ballot)
		}
	}
}

// Lose implements monitor.OutageMonitor. The five servers must have a leader until now, and the other three get time
// to elect their own.
func (m *election) Lose(now sim.Time, servers []sim.NodeID) {
	if err := m.checkLeader(now); err != nil {
		m.found.Violate(oneLeader, "%v", err)
	}
	m.lost = servers
	m.due = now.Add(monitor.Blackout + graceForThree)
	m.latest = heartbeat{}
	m.candidacies = nil
	m.granted = 0
}

// Settle implements monitor.HuntMonitor. Only later heartbeats show that there is a leader.
func (m *election) Settle(_ sim.View, lost []sim.NodeID) {
	m.lost = lost
	m.candidacies = nil
	m.granted = 0
	clear(m.sent[:])
	clear(m.heard[:])
}

// Recovered implements monitor.HuntMonitor.
func (m *election) Recovered(v sim.View) error { return m.checkLeader(v.Now()) }

// Finish implements monitor.Monitor.
func (m *election) Finish(end sim.Time) error {
	err := m.checkLeader(end)
	switch {
	case err == nil:
		return nil
	case m.lost == nil:
		return monitor.Violated(oneLeader, "%v", err)
	}
	return monitor.Violated(monitor.ThreeAreEnough, "without %v and %v, %v", m.lost[0], m.lost[1], err)
}

// checkLeader checks that the servers that are not lost receive the heartbeats of exactly one of them.
func (m *election) checkLeader(now sim.Time) error {
	servers := monitor.Survivors(m.lost)
	var leaders []sim.NodeID
	for _, id := range servers {
		if m.sent[id].recent(now) {
			leaders = append(leaders, id)
		}
	}
	if len(leaders) == 0 {
		return fmt.Errorf("no server sent a Heartbeat in the last %v; %s", recent, m.describeElections())
	}
	if len(leaders) > 1 {
		return fmt.Errorf("%d of the servers %v sent a Heartbeat in the last %v, want 1", len(leaders), servers, recent)
	}
	leader := m.sent[leaders[0]]
	for _, id := range servers {
		if m.Term(id) > leader.term {
			return fmt.Errorf("%v leads term %d, but %v is in term %d", leader.from, leader.term, id, m.Term(id))
		}
		if h := m.heard[id]; id != leader.from && (!h.recent(now) || h.term != leader.term) {
			return fmt.Errorf("%v leads term %d, but %v has received no Heartbeat from it in the last %v", leader.from, leader.term, id, recent)
		}
	}
	return nil
}

// describeElections says how far the elections got, which tells a student where to look: at the candidate's timer, at
// the voter, or at the count.
func (m *election) describeElections() string {
	if len(m.candidacies) == 0 {
		return "no election was started"
	}
	elections := prose.Count(len(m.candidacies), "election")
	if m.granted == 0 {
		return "no vote was granted in " + elections
	}
	var best candidacy
	var backers []sim.NodeID
	for _, c := range m.candidacies {
		if theirs := m.Backers(c.id, c.term); len(theirs) >= len(backers) {
			best = c
			backers = theirs
		}
	}
	return fmt.Sprintf("the best of %s gave %v the votes of %v in term %d", elections, best.id, backers, best.term)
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
