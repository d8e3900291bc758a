// Package divergence holds a test that reproduces a bug in go.etcd.io/raft without the simulator. It is separate
// because package etcdraft takes over the library's source of randomness.
package divergence

// This file imports only go.etcd.io/raft and the standard library, so that it runs when copied to an empty module.
// protocols/etcdraft/divergence/README.md explains the failure.

import (
	"io"
	"log"
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// TestDivergence passes as long as the library has the bug.
func TestDivergence(t *testing.T) {
	for _, preVote := range []bool{false, true} {
		got := appliedAtIndex3(t, &rawCluster{preVote: preVote})
		t.Logf("PreVote %t: nodes 1, 2 and 3 applied %q at index 3", preVote, got)
		if want := [3]string{"B", "A", "B"}; got != want {
			t.Errorf("want the divergence %q; has the library been fixed?", want)
		}
	}
}

func TestNoDivergenceIfVoteRequestsWait(t *testing.T) {
	if got, want := appliedAtIndex3(t, &rawCluster{holdVotes: true}), [3]string{"B", "B", "B"}; got != want {
		t.Errorf("nodes 1, 2 and 3 applied %q at index 3, want %q", got, want)
	}
}

// appliedAtIndex3 runs the schedule, and returns the command that each node applied at index 3.
func appliedAtIndex3(t *testing.T, c *rawCluster) [3]string {
	c.t = t
	for i := range c.nodes {
		n := &rawNode{id: uint64(i + 1), storage: raft.NewMemoryStorage(), applied: map[uint64]string{}}
		c.check(n.storage.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{
			Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &pb.ConfState{Voters: []uint64{1, 2, 3}}}}))
		c.check(n.storage.SetHardState(&pb.HardState{Term: new(uint64(1)), Commit: new(uint64(1))}))
		c.nodes[i] = n
		c.start(n)
	}
	n1 := c.nodes[0]

	// Node 1's disk stalls. It wins term 2 all the same, and replicates "A" to node 2 only.
	n1.stalled = true
	c.drop = func(m *pb.Message) bool { return m.GetTo() == 3 && m.GetType() == pb.MsgApp }
	c.elect(n1)
	_ = n1.Propose([]byte("A")) // dropped if node 1 has not won
	c.settle()

	// Node 1 crashes with no message in flight, restarts in term 1, wins term 2 again, and proposes "B". With PreVote,
	// node 2's rejection must not be the first response, or node 1 would learn about term 2 from it.
	n1.stalled = false
	c.drop = func(m *pb.Message) bool { return m.GetFrom() == 2 && m.GetType() == pb.MsgPreVoteResp }
	c.start(n1)
	c.elect(n1)
	c.check(n1.Propose([]byte("B")))
	c.settle()
	n1.Tick() // a heartbeat carries the commit index
	c.settle()
	return [3]string{c.nodes[0].applied[3], c.nodes[1].applied[3], c.nodes[2].applied[3]}
}

type rawNode struct {
	*raft.RawNode
	id      uint64
	storage *raft.MemoryStorage // the durable state
	stalled bool                // no write completes
	applied map[uint64]string
}

type rawCluster struct {
	t         *testing.T
	preVote   bool
	holdVotes bool // the workaround: send MsgVote only after the write of the same Ready
	nodes     [3]*rawNode
	inFlight  []*pb.Message
	drop      func(*pb.Message) bool
}

func (c *rawCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// start starts or restarts a node from its storage.
func (c *rawCluster) start(n *rawNode) {
	var err error
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: n.id, ElectionTick: 10, HeartbeatTick: 1, Storage: n.storage, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 16,
		AsyncStorageWrites: true, PreVote: c.preVote, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	c.check(err)
}

// elect lets a node campaign, until it leads or nothing is left to deliver.
func (c *rawCluster) elect(n *rawNode) {
	c.check(n.Campaign())
	for n.Status().RaftState != raft.StateLeader && c.round() {
	}
}

func (c *rawCluster) settle() {
	for c.round() {
	}
}

// round handles every Ready and delivers the resulting messages. It reports whether there were any.
func (c *rawCluster) round() bool {
	for _, n := range c.nodes {
		for n.HasReady() {
			c.handle(n, n.Ready())
		}
	}
	messages := c.inFlight
	c.inFlight = nil
	for _, m := range messages {
		if c.drop == nil || !c.drop(m) {
			c.check(c.nodes[m.GetTo()-1].Step(m))
		}
	}
	return len(messages) > 0
}

// handle follows "Usage with Asynchronous Storage Writes" in the library's package documentation.
func (c *rawCluster) handle(n *rawNode, rd raft.Ready) {
	for _, m := range rd.Messages {
		switch {
		case m.GetTo() == raft.LocalAppendThread:
			if n.stalled {
				continue
			}
			if m.Term != nil {
				c.check(n.storage.SetHardState(&pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}))
			}
			c.check(n.storage.Append(m.GetEntries()))
			c.inFlight = append(c.inFlight, m.GetResponses()...)
		case m.GetTo() == raft.LocalApplyThread:
			for _, e := range m.GetEntries() {
				n.applied[e.GetIndex()] = string(e.GetData())
			}
			c.inFlight = append(c.inFlight, m.GetResponses()...)
		case m.GetType() == pb.MsgVote && c.holdVotes && n.stalled: // waits for a write that never completes
		default:
			c.inFlight = append(c.inFlight, m)
		}
	}
}
