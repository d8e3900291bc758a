package memberlist_test

import (
	"log"
	"net"
	"slices"
	"time"

	"lightcone/sim/clustertest"
)

// This file has the calls whose success promises an effect, each with the check of that effect.

// join contacts hosts. Each success is an exchange of state, which introduces the host.
func (m *member) join(hosts ...*host) {
	var addresses []string
	var serving []int64
	for _, h := range hosts {
		addresses = append(addresses, h.name+"/"+pick(h.name, clustertest.Addr(h.name).String()))
		serving = append(serving, h.serving.Load())
	}
	merges := m.merges.Load()
	var n int
	var err error
	m.call("Join", func() { n, err = m.list.Join(addresses) })
	if (n == 0) != (err != nil) || n > len(hosts) {
		clustertest.Fail("Join fails only if it reaches nobody", "Join(%v) = %d, %v", addresses, n, err)
	}
	if merged := m.merges.Load() - merges; merged < int64(n) {
		clustertest.Fail("a successful Join exchanges state", "Join(%v) = %d, but only %d states arrived", addresses, n, merged)
	}
	for i, h := range hosts {
		// A host that is starting or leaving does not list itself. A host that was declared dead returns only later,
		// when it refutes that, so the check asks only whether the host has ever been a member.
		steady := serving[i] != 0 && serving[i] == h.serving.Load()
		if _, met := m.met.Load(h.name); n == len(hosts) && steady && !met {
			clustertest.Fail("a successful Join adds the peer", "Join(%v) = %d, but %s has never been a member", addresses, n, h.name)
		}
	}
}

// update changes the member's metadata.
func (m *member) update(timeout time.Duration) (err error) {
	defer m.toleratePanicAfterLeave()
	returned := m.updated.Load()
	m.updates.Add(1)
	defer m.updated.Add(1)
	m.self.version.Add(1)
	want := m.self.meta()
	m.call("UpdateNode", func() { err = m.list.UpdateNode(timeout) })
	log.Println("UpdateNode:", err)
	got := string((*m.view.Load())[m.self.name].Meta)
	// Concurrent calls have a known bug.
	alone := m.updates.Load() == returned+1
	if err == nil && alone && !m.left.Load() && got != want {
		clustertest.Fail("a successful UpdateNode changes the local node", "the metadata is %q, want %q", got, want)
	}
	return err
}

// leave announces that the member is leaving. Only the first call does anything.
func (m *member) leave(timeout time.Duration) (err error) {
	first := !m.left.Swap(true)
	m.call("Leave", func() { err = m.list.Leave(timeout) })
	log.Println("Leave:", err)
	if _, listed := (*m.view.Load())[m.self.name]; first && err == nil && listed {
		clustertest.Fail("a successful Leave removes the local node", "%s is still a member", m.self.name)
	}
	return err
}

func (m *member) ping(to *host) (err error) {
	address := &net.UDPAddr{IP: clustertest.Addr(to.name).AsSlice(), Port: m.config.BindPort}
	starts := to.starts.Load()
	down := !to.running.Load()
	m.call("Ping", func() { _, err = m.list.Ping(to.name, address) })
	down = down && !to.running.Load() && to.starts.Load() == starts
	// A restart reuses sequence numbers, so a delayed ack for an earlier Memberlist can answer this ping.
	if err == nil && down && m.self.starts.Load() == 1 {
		clustertest.Fail("a successful Ping has reached a running node", "%s was down throughout", to.name)
	}
	return err
}

// depart runs on one member of the converged cluster. Without faults, UpdateNode and Leave must succeed and reach the
// peers. The member keeps answering probes, so that failure detection cannot stand in for Leave.
func (m *member) depart() {
	var peers []*member
	for _, h := range without(m.survivors(), m.self) {
		peers = append(peers, h.member.Load())
	}
	// Gossip may miss a peer, which then learns the news from a push/pull exchange.
	limit := 10 * time.Duration(len(m.hosts)) * m.config.PushPullInterval

	err := m.tolerateLostWakeup(m.update(m.callLimit() / 2))
	outdated := func(p *member) bool { return string((*p.view.Load())[m.self.name].Meta) != m.self.meta() }
	if err != nil || !m.await(limit, func() bool { return !slices.ContainsFunc(peers, outdated) }) {
		clustertest.Fail("UpdateNode reaches every peer without faults", "its result was %v", err)
	}

	// Leave promises to reach only one member, and that can be the absent one, since nodes also gossip to the dead.
	m.self.serving.Store(0)
	err = m.leave(m.callLimit() / 2)
	informed := func(p *member) bool {
		_, listed := (*p.view.Load())[m.self.name]
		return !listed
	}
	reached := func() bool { return m.absent != nil || slices.ContainsFunc(peers, informed) }
	if err != nil || !m.await(m.config.ProbeInterval, reached) {
		clustertest.Fail("Leave reaches a peer without faults", "its result was %v", err)
	}
	m.departed.Store(true)
}

// await reports whether a condition comes true within a limit.
func (m *member) await(limit time.Duration, condition func() bool) bool {
	for deadline := time.Now().Add(limit); !condition(); time.Sleep(m.config.GossipInterval) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}
