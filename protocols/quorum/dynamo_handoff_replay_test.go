package quorum_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

const (
	backlog   = 1000 // hints
	handOff   = 200 * ms
	hintEvery = 500 * ms
	returns   = sim.Time(2*time.Second - ms) // just before an offer
)

// hintLink is a network with a constant delay, in which hints also queue for a transmitter.
type hintLink struct {
	delay   time.Duration
	perHint time.Duration // transmission time
	loss    float64       // of hints

	idle    sim.Time      // when the queue will be empty
	longest time.Duration // the longest wait in the queue
	sent    int           // hints
}

func (n *hintLink) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if _, ok := p.Message.(quorum.Handoff); !ok {
		return append(dst, sim.Copy{Delay: n.delay})
	}
	n.sent++
	n.idle = max(n.idle, p.Now).Add(n.perHint)
	n.longest = max(n.longest, n.idle.Sub(p.Now))
	if r.Bool(n.loss) {
		return dst
	}
	return append(dst, sim.Copy{Delay: n.idle.Sub(p.Now) + n.delay})
}

// outage returns a world in which n2 is about to return, and n0 holds the backlog for it.
func outage(t *testing.T, link *hintLink) *sim.World {
	newServer, _ := dynamo(quorum.Config{Servers: 3, Quorums: quorum.Majority(3), HandOff: handOff, HintEvery: hintEvery})
	cfg := world(3, 1, newServer, nil, kv.ClientConfig{Contacts: []sim.NodeID{0}, Workload: puts{backlog, 100 * time.Microsecond}})
	cfg.Network = link
	cfg.Clock = nil
	cfg.Disk = nil
	cfg.Until = sim.Time(time.Minute)
	cfg.Faults = []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 2}}, {Time: returns, Action: sim.Recover{Node: 2}}}}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(returns))
	require.Equal(t, backlog, quorum.CountsOf(w.View()).HintsKept)
	return w
}

func requireDelivered(t *testing.T, w *sim.World, within time.Duration) {
	t.Helper()
	require.NoError(t, w.RunUntil(returns.Add(within)))
	require.Equal(t, backlog, quorum.CountsOf(w.View()).HintsDelivered)
	require.NoError(t, quorum.Converged(w.View()))
}

func TestHintWindowDoublesWithEachRoundTrip(t *testing.T) {
	link := &hintLink{delay: 75 * ms}
	w := outage(t, link)
	require.Equal(t, 16*int(time.Duration(returns)/hintEvery), link.sent, "a server that is down gets only the offers")
	link.sent = 0
	roundTrips := 1 + time.Duration(math.Ceil(math.Log2(backlog/16.0+1)))
	requireDelivered(t, w, 2*ms+roundTrips*2*link.delay)
	require.Equal(t, backlog, link.sent)
}

func TestHintsFillASlowLinkWithoutFloodingIt(t *testing.T) {
	link := &hintLink{delay: 10 * ms, perHint: 2 * ms}
	w := outage(t, link)
	link.sent = 0
	requireDelivered(t, w, backlog*link.perHint+4*link.delay)
	require.Equal(t, backlog, link.sent)
	require.Less(t, link.longest, handOff)
}

func TestLostHintsAreSentAgain(t *testing.T) {
	const passes = 5 // a hint is lost in all of them with probability 1e-5
	w := outage(t, &hintLink{delay: ms, loss: 0.1})
	requireDelivered(t, w, passes*(time.Second+hintEvery))
}
