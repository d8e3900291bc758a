package consensustest

import (
	"time"

	"lightcone/sim"
)

// testNetwork is the network of a cluster. The test changes its conditions during the run. They never affect the
// tester.
type testNetwork struct {
	tester         sim.NodeID
	unreliable     bool
	longReordering bool
	slow           map[link]time.Duration
	last           map[link]sim.Time // arrival time of the latest message on each link
}

type link struct{ from, to sim.NodeID }

func newTestNetwork(tester sim.NodeID) *testNetwork {
	return &testNetwork{tester: tester, slow: map[link]time.Duration{}, last: map[link]sim.Time{}}
}

// Route delivers messages to and from the tester immediately.
func (n *testNetwork) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	switch {
	case p.From == n.tester || p.To == n.tester:
		return append(dst, sim.Copy{})
	case !n.unreliable:
		return append(dst, sim.Copy{Delay: n.inOrder(p, n.slow[link{p.From, p.To}]+r.Duration(time.Millisecond, 3*time.Millisecond))})
	}
	c := sim.Copy{Delay: r.Duration(0, 27*time.Millisecond)}
	if r.Bool(0.1) {
		c.Cause = sim.Loss
	}
	if n.longReordering && r.Bool(1.0/3) {
		c.Delay += r.Duration(200*time.Millisecond, 2200*time.Millisecond)
	}
	return append(dst, c)
}

// inOrder extends the delay of a message so that its link stays FIFO.
func (n *testNetwork) inOrder(p *sim.Packet, d time.Duration) time.Duration {
	l := link{p.From, p.To}
	n.last[l] = max(n.last[l], p.Now.Add(d))
	return n.last[l].Sub(p.Now)
}

// meter counts the traffic between servers.
type meter struct {
	servers  sim.NodeID
	messages int
	bytes    int
}

// Wants selects send events.
func (m *meter) Wants(k sim.Kind) bool { return k == sim.Send }

// Observe counts a message.
func (m *meter) Observe(e *sim.Event) {
	if e.From < m.servers && e.To < m.servers && e.From != e.To {
		m.messages++
		m.bytes += sim.SizeOf(e.Value)
	}
}
