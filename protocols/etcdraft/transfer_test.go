package etcdraft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/protocols/etcdraft"
	"lightcone/sim"
)

// losesFirst is a network that loses the first snapshot, or the first acknowledgment that follows one.
type losesFirst struct {
	snapshot, acknowledgment bool // still to be lost
	sent                     bool // a snapshot has been sent
}

func (n *losesFirst) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	m, _ := p.Message.(etcdraft.Message)
	n.sent = n.sent || isSnapshot(m)
	switch {
	case n.snapshot && isSnapshot(m):
		n.snapshot = false
	case n.acknowledgment && n.sent && p.From == 2 && m.Type == pb.MsgAppResp:
		n.acknowledgment = false
	default:
		return append(dst, sim.Copy{Delay: ms})
	}
	return append(dst, sim.Copy{Cause: sim.Loss})
}

// Node 2 restarts and needs a snapshot. It gets another only if the first transfer has really failed.
func TestSnapshotIsRepeatedOnlyAfterAFailure(t *testing.T) {
	const restart = sim.Time(2 * time.Second)
	const later = restart + sim.Time(2*time.Second)
	cases := []struct {
		name      string
		network   sim.Network
		faults    sim.Schedule
		snapshots int
	}{
		{name: "slow disk", network: &losesFirst{}, snapshots: 1, faults: sim.Schedule{
			{Time: restart, Action: sim.FullDisk{Name: "disk", Node: 2}},
			{Time: later, Action: sim.Heal{Name: "disk"}},
		}},
		{name: "lost snapshot", network: &losesFirst{snapshot: true}, snapshots: 2},
		// By the time of the report, the leader has compacted past the first snapshot.
		{name: "lost acknowledgment", network: &losesFirst{acknowledgment: true}, snapshots: 2},
		{name: "crashed receiver", network: slowSnapshots{}, snapshots: 2, faults: sim.Schedule{
			{Time: restart + sim.Time(200*ms), Action: sim.Crash{Node: 2}},
			{Time: later, Action: sim.Recover{Node: 2}},
		}},
	}
	for _, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			c := cluster(t, etcdraft.Config{Servers: 3, SnapshotEvery: 10, PreVote: true}, 5)
			c.Network = tc.network
			c.Until = later + sim.Time(1500*ms)
			outage := sim.Schedule{
				{Time: sim.Time(time.Second), Action: sim.Crash{Node: 2}},
				{Time: restart, Action: sim.Recover{Node: 2}},
			}
			c.Faults = []sim.Fault{outage, tc.faults}
			snapshots := 0
			c.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
				if e.Kind == sim.Send && isSnapshot(e.Value) {
					snapshots++
				}
			})}
			w, err := sim.New(c)
			require.NoError(t, err)
			require.NoError(t, w.Run().Err)
			require.Equal(t, tc.snapshots, snapshots)
			last := func(id sim.NodeID) uint64 { return uint64(w.View().Process(id).(*etcdraft.Process).Last()) }
			require.InDelta(t, last(0), last(2), 5, "at most one entry of each client is in flight")
		})
	}
}
