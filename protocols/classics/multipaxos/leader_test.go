package multipaxos

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

const (
	nodes    = 3
	commands = 30
	beat     = 50 * time.Millisecond
)

// cluster returns a world in which n0 submits the commands.
func cluster(t *testing.T, network sim.Network, faults ...sim.Fault) *sim.World {
	protocol, err := build(Params{Sources: 1, Commands: commands, Alpha: 3, Beat: beat}, nodes)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{Nodes: nodes, New: protocol.New, Network: network, Faults: faults, Until: sim.Time(time.Minute)})
	require.NoError(t, err)
	return w
}

// runUntilKnown runs until every node knows a number of slots, and returns the time.
func runUntilKnown(t *testing.T, w *sim.World, slots int) sim.Time {
	for id := range sim.NodeID(nodes) {
		for !w.View().Up(id) || w.View().Process(id).(*Process).known() < slots {
			require.True(t, w.Step(), "%v never learns %d slots", id, slots)
		}
	}
	return w.Now()
}

// A leader chooses alpha commands in each round trip, whichever node they come from.
func TestNewLeaderKeepsThePace(t *testing.T) {
	const hop = time.Millisecond
	w := cluster(t, sim.ConstantDelay(hop), sim.Schedule{
		{Time: sim.Time(hop), Action: sim.Crash{Node: 0}},
		{Time: sim.Time(10 * beat), Action: sim.Recover{Node: 0}},
	})
	require.NoError(t, w.RunUntil(sim.Time(10*beat)))
	first := runUntilKnown(t, w, 1)
	last := runUntilKnown(t, w, commands)
	require.False(t, w.View().Process(0).(*Process).leads)
	require.Equal(t, (commands/3-1)*2*hop, last.Sub(first))
}

// tally is a network that counts the messages of phase 2. Their delays vary by a fifth, so they overtake each other.
type tally struct {
	hop  time.Duration
	loss float64
	sent int
}

func (n *tally) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	switch p.Message.(Message).Body.(type) {
	case Accept, Accepted, Chosen:
		n.sent++
		if r.Bool(n.loss) {
			return dst
		}
	}
	return append(dst, sim.Copy{Delay: r.Duration(n.hop*4/5, n.hop)})
}

func TestCommandCostsThreeMessagesPerFollowerAtAnyRoundTrip(t *testing.T) {
	for _, hop := range []time.Duration{beat / 100, beat / 5, beat / 2, beat * 9 / 10} {
		network := &tally{hop: hop}
		w := cluster(t, network)
		end := runUntilKnown(t, w, commands)
		require.NoError(t, w.RunUntil(end.Add(10*beat)))
		require.Equal(t, 3*(nodes-1)*commands, network.sent, "one-way delay %v", hop)
	}
}

// Heartbeats arrive, so no election repairs the log for the leader.
func TestLostMessagesAreSentAgain(t *testing.T) {
	w := cluster(t, &tally{hop: beat / 5, loss: 0.5})
	runUntilKnown(t, w, commands)
	require.Equal(t, 1, w.View().Process(0).(*Process).Promised.Round)
}

// slowLeaderDisk takes four heartbeats for each write of n0 after its first, and no time for the others.
type slowLeaderDisk struct{ sim.LatentDisk }

func (slowLeaderDisk) Latency(now sim.Time, node sim.NodeID, _ string, _ any, _ *sim.Rand) time.Duration {
	if node == 0 && now > 0 {
		return 4 * beat
	}
	return 0
}

func TestResentAcceptWaitsForTheLeadersVote(t *testing.T) {
	protocol, err := build(Params{Sources: 1, Commands: 1, Alpha: 3, Beat: beat}, nodes)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{
		Nodes: nodes, New: protocol.New, Disk: slowLeaderDisk{}, Properties: protocol.Properties, Until: sim.Time(time.Second),
		Faults: []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 2}}}}, // so the majority needs the leader's vote
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	require.Equal(t, 1, w.View().Process(0).(*Process).known())
}
