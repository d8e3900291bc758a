package serf

import (
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/serf/serf"

	"lightcone/sim/clustertest"
)

// member is one Serf, from Create to Shutdown.
type member struct {
	*cluster
	self      *host
	node      *serf.Serf
	delivered sync.Map // the names of the user events and queries that it has received

	// The progress of recover.
	sentLast   bool     // it has sent its last user event
	responders []string // the nodes that have responded to one of its last queries
}

// run is the main function of a node. It stops and replaces its Serf until the faults end.
func (k *cluster) run(h *host) error {
	for !h.retired.Load() {
		m, err := k.create(h)
		if err != nil {
			return err
		}
		m.join(k.others(h)...)
		life := rand.N(k.life)
		if h.retires {
			life = rand.N(faultsEnd)
		}
		m.work(life)
		if untilCalm() <= 0 && !h.retires {
			m.recover()
			return nil
		}
		h.retired.Store(h.retires)
		m.stop()
		time.Sleep(rand.N(pick(100*time.Millisecond, 10*time.Second)))
	}
	h.report.Store(&report{})
	return nil
}

func (k *cluster) others(h *host) []*host {
	return slices.DeleteFunc(slices.Clone(k.hosts), func(o *host) bool { return o == h })
}

func (k *cluster) create(h *host) (m *member, err error) {
	m = &member{cluster: k, self: h}
	events := make(chan serf.Event, 64)
	go m.receive(events)
	config := k.config(h)
	config.EventCh = events
	call("Create", func() { m.node, err = serf.Create(config) })
	return m, err
}

// call checks that a call to the library returns.
func call(name string, f func()) { clustertest.Within(callLimit, name, f) }

// work makes random calls for the given time, or until the faults end. Faults may make any call return an error.
func (m *member) work(length time.Duration) {
	for start := time.Now(); time.Since(start) < length && untilCalm() > 0; {
		pick(m.operations...)(m)
		time.Sleep(rand.N(m.thinkTime))
	}
}

// stop shuts the member down, with or without leaving first.
func (m *member) stop() {
	if pick(false, true) {
		call("Leave", func() { log.Println("Leave:", m.node.Leave()) })
	}
	call("Shutdown", func() { log.Println("Shutdown:", m.node.Shutdown()) })
	if state := m.node.State(); state != serf.SerfShutdown {
		clustertest.Fail("Shutdown shuts the node down", "its state is %v", state)
	}
}

func (m *member) joinOne() { m.join(pick(m.others(m.self)...)) }

func (m *member) join(hosts ...*host) {
	var addresses []string
	for _, h := range hosts {
		addresses = append(addresses, h.name)
	}
	call("Join", func() {
		n, err := m.node.Join(addresses, false)
		if (n == 0) != (err != nil) || n > len(hosts) {
			clustertest.Fail("Join fails only if it reaches nobody", "Join(%v) = %d, %v", addresses, n, err)
		}
	})
}

func (m *member) setTags() {
	m.self.version.Add(1)
	call("SetTags", func() { log.Println("SetTags:", m.node.SetTags(m.self.tags())) })
}

// forceLeave does what an operator's "serf force-leave" does. A peer that is in fact alive rejoins.
func (m *member) forceLeave() {
	peer := pick(m.node.Members()...)
	if peer.Status == serf.StatusAlive {
		return
	}
	remove, name := m.node.RemoveFailedNode, "RemoveFailedNode"
	if m.mayPrune(peer.Name) && pick(false, true) {
		remove, name = m.node.RemoveFailedNodePrune, "RemoveFailedNodePrune"
	}
	call(name, func() { log.Printf("%s of %s, which is %v: %v", name, peer.Name, peer.Status, remove(peer.Name)) })
}

// payload returns the payload that belongs to the name of a user event, a query or a response.
func payload(name string) string { return strings.Repeat(name+".", 3) }

func (m *member) sendEvent() { m.broadcast(fmt.Sprint("event-", m.lastID.Add(1))) }

func (m *member) broadcast(name string) {
	call("UserEvent", func() {
		if err := m.node.UserEvent(name, []byte(payload(name)), false); err != nil {
			clustertest.Fail("a small user event is accepted", "%s: %v", name, err)
		}
	})
}

// query asks all nodes, or one that a filter selects.
func (m *member) query() {
	params := &serf.QueryParam{RequestAck: pick(false, true), RelayFactor: pick[uint8](0, 2)}
	target := pick(m.hosts...).name
	switch rand.N(3) {
	case 0:
		params.FilterNodes = []string{target}
	case 1:
		params.FilterTags = map[string]string{"host": "^" + target + "$"}
	default:
		target = ""
	}
	for _, from := range m.ask(params) {
		if target != "" && from != target {
			clustertest.Fail("a query reaches only the nodes that it selects", "%s responded to a query for %s", from, target)
		}
	}
}

// ask sends a query, and returns the nodes that have responded when it times out.
func (m *member) ask(params *serf.QueryParam) (responders []string) {
	name := fmt.Sprint("query-", m.lastID.Add(1))
	params.Timeout = time.Second
	call("Query", func() {
		pending, err := m.node.Query(name, []byte(payload(name)), params)
		if err != nil {
			clustertest.Fail("a small query is accepted", "%s: %v", name, err)
		}
		for r := range pending.ResponseCh() {
			if string(r.Payload) != payload(name+r.From) {
				clustertest.Fail("a query gets its own responses", "%s got %q from %s", name, r.Payload, r.From)
			}
			if slices.Contains(responders, r.From) {
				clustertest.Fail("a node responds once", "%s has two responses from %s", name, r.From)
			}
			responders = append(responders, r.From)
		}
	})
	return responders
}

// receive checks the member's events, and responds to queries.
func (m *member) receive(events <-chan serf.Event) {
	for event := range events {
		switch e := event.(type) {
		case serf.UserEvent:
			m.checkDelivery(e.Name, e.Payload)
		case *serf.Query:
			m.checkDelivery(e.Name, e.Payload)
			e.Respond([]byte(payload(e.Name + m.self.name)))
		case serf.MemberEvent:
			for _, peer := range e.Members {
				if peer.Tags["host"] != peer.Name {
					clustertest.Fail("a member has its own tags", "%v: %s has %v", e, peer.Name, peer.Tags)
				}
			}
		}
	}
}

func (m *member) checkDelivery(name string, got []byte) {
	if string(got) != payload(name) {
		clustertest.Fail("payloads arrive unchanged", "%s has %q", name, got)
	}
	if _, again := m.delivered.LoadOrStore(name, true); again {
		clustertest.Fail("an event or a query is delivered once", "%s arrived again", name)
	}
}
