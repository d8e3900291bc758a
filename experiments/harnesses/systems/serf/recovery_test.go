package serf

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/serf/serf"

	"lightcone/sim/clustertest"
)

// A goal is a liveness property that must hold on all nodes at once, some time after the faults.
type goal struct {
	name    string
	problem func(*member) string // returns "" if the goal holds on the member
}

// goals are reached in this order. The queues come before the last events and queries, which would fill them again.
var goals = []goal{
	{"the workload ends", func(*member) string { return "" }},
	{"membership converges", (*member).wrongMember},
	{"tags converge", (*member).wrongTags},
	{"the broadcast queues drain", (*member).queuedBroadcasts},
	{"a user event reaches every member", (*member).missingEvent},
	{"every member responds to a query", (*member).missingResponse},
}

// goalLimit is the time for each goal. It allows for the longest suspicion timeout and several full state exchanges.
const goalLimit = 90 * time.Second

// report is a node's latest result for a goal.
type report struct {
	goal    int
	problem string
}

// awaitRecovery is the main function of the checker.
func (k *cluster) awaitRecovery() error {
	time.Sleep(faultsEnd)
	for i, g := range goals {
		k.goal.Store(int64(i))
		for start := time.Now(); ; time.Sleep(time.Second / 2) {
			problems := k.problems(i)
			if problems == "" {
				break
			}
			if time.Since(start) > goalLimit {
				clustertest.Fail(g.name, "after %v without faults: %s", goalLimit, problems)
			}
		}
	}
	return nil
}

// problems lists the nodes that have not reached a goal.
func (k *cluster) problems(goal int) string {
	var list []string
	for _, h := range k.hosts {
		switch r := h.report.Load(); {
		case r != nil && h.retires:
		case r == nil || r.goal != goal:
			list = append(list, h.name+" is busy")
		case r.problem != "":
			list = append(list, h.name+" "+r.problem)
		}
	}
	return strings.Join(list, "; ")
}

// recover runs after the faults, and reports on the checker's current goal.
func (m *member) recover() {
	for ; ; time.Sleep(time.Second / 2) {
		i := int(m.goal.Load())
		m.self.report.Store(&report{goal: i, problem: goals[i].problem(m)})
	}
}

// view returns the member's entry for a host. Its status is StatusNone if there is no entry.
func (m *member) view(h *host) serf.Member {
	for _, peer := range m.node.Members() {
		if peer.Name == h.name {
			return peer
		}
	}
	return serf.Member{}
}

// wrongMember also joins the peers that serf has given up on, as an operator must after a long partition.
func (m *member) wrongMember() string {
	for _, h := range m.hosts {
		status := m.view(h).Status
		gone := status == serf.StatusNone || status == serf.StatusLeft || status == serf.StatusFailed
		switch {
		case h.retires && !gone:
			return fmt.Sprintf("lists the stopped %s as %v", h.name, status)
		case !h.retires && status != serf.StatusAlive:
			if gone {
				m.join(h)
			}
			return fmt.Sprintf("lists the running %s as %v", h.name, status)
		}
	}
	return ""
}

func (m *member) wrongTags() string {
	for _, h := range m.hosts {
		if got := m.view(h).Tags; !h.retires && !maps.Equal(got, h.tags()) {
			return fmt.Sprintf("has the tags %v, want %v", got, h.tags())
		}
	}
	return m.wrongMember()
}

// missingEvent sends one last user event. Gossip may miss a node, but a full state exchange has the recent events.
func (m *member) missingEvent() string {
	if !m.sentLast {
		m.sentLast = true
		// A peer ignores events that are older than its snapshot, so the member first catches up with each Lamport clock.
		m.join(slices.DeleteFunc(m.others(m.self), func(h *host) bool { return h.retires })...)
		m.broadcast("last-of-" + m.self.name)
	}
	for _, h := range m.hosts {
		if _, ok := m.delivered.Load("last-of-" + h.name); !ok && !h.retires {
			return "lacks the last event of " + h.name
		}
	}
	return m.wrongMember()
}

// missingResponse repeats its query, since gossip may miss a node.
func (m *member) missingResponse() string {
	for _, h := range m.hosts {
		if !h.retires && !slices.Contains(m.responders, h.name) {
			m.responders = append(m.responders, m.ask(&serf.QueryParam{})...)
			return "has no response from " + h.name
		}
	}
	return ""
}

// queuedBroadcasts checks that gossip ends: each node retransmits a message a limited number of times.
func (m *member) queuedBroadcasts() string {
	stats := m.node.Stats()
	for _, queue := range []string{"intent_queue", "event_queue", "query_queue"} {
		if stats[queue] != "0" {
			return fmt.Sprintf("has %s messages in its %s", stats[queue], queue)
		}
	}
	return ""
}
