package hunt

// This file drives a RawNode as the library's doc.go describes.

import (
	"fmt"
	"log"
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/sim"
)

type library struct {
	// mustProgress turns on the options without which the library does not claim to make progress under all faults.
	mustProgress bool

	raw     *raft.RawNode
	storage *raft.MemoryStorage
	async   bool
	machine machine

	snapshotsSent []uint64 // the receivers whose transfer has yet to be reported
}

type payload = *pb.Message

type record struct {
	Snapshot *pb.Snapshot
	Entries  []*pb.Entry
	State    *pb.HardState

	Compacted uint64 // if not 0, the node has taken Snapshot itself, and discarded its log up to this index
}

func raftID(id sim.NodeID) uint64 { return uint64(id) + 1 }
func nodeID(id uint64) sim.NodeID { return sim.NodeID(id - 1) }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (n *node) start(env *sim.Env, saved []record) {
	n.storage = raft.NewMemoryStorage()
	n.bootstrap(env)
	for _, r := range saved {
		n.store(r)
	}
	snapshot, err := n.storage.Snapshot()
	must(err)
	n.restore(snapshot)

	config := n.config(env)
	n.async = config.AsyncStorageWrites
	n.raw, err = raft.NewRawNode(config)
	must(err)
}

// config varies every option but two. Leases need bounded clocks, and DisableConfChangeValidation needs another validation.
func (n *node) config(env *sim.Env) *raft.Config {
	option := func(name string) bool { return sim.OneOf(env, name, false, true) }
	messageSize := sim.OneOf[uint64](env, "MaxSizePerMsg", 1024, 1, 50)
	return &raft.Config{
		ID:      raftID(env.ID()),
		Storage: n.storage,
		Applied: n.machine.index,
		Logger:  &raft.DefaultLogger{Logger: log.Default()},

		ElectionTick:  10,
		HeartbeatTick: sim.OneOf(env, "HeartbeatTick", 2, 3),

		MaxSizePerMsg:             messageSize,
		MaxInflightMsgs:           sim.OneOf(env, "MaxInflightMsgs", 16, 1, 3),
		MaxInflightBytes:          messageSize * sim.OneOf[uint64](env, "MaxInflightBytes in messages", 0, 1),
		MaxCommittedSizePerReady:  sim.OneOf[uint64](env, "MaxCommittedSizePerReady", math.MaxUint16, 1),
		MaxUncommittedEntriesSize: sim.OneOf[uint64](env, "MaxUncommittedEntriesSize", 0, 40),

		AsyncStorageWrites:        option("AsyncStorageWrites"),
		DisableProposalForwarding: option("DisableProposalForwarding"),
		PreVote:                   n.mustProgress || option("PreVote"),
		CheckQuorum:               n.mustProgress || option("CheckQuorum"),
		StepDownOnRemoval:         n.mustProgress || option("StepDownOnRemoval"),
	}
}

func (n *node) tick() {
	n.raw.Tick()

	// A leader sends a follower nothing until its snapshot is reported. A transport cannot be sure whether that has arrived.
	if r := n.env.Rand(); len(n.snapshotsSent) > 0 && r.Bool(0.3) {
		status := raft.SnapshotFinish
		if r.Bool(0.3) {
			status = raft.SnapshotFailure
		}
		n.raw.ReportSnapshot(n.snapshotsSent[0], status)
		n.snapshotsSent = n.snapshotsSent[1:]
	}
}

// step ignores errors, which say that the sender is no member, or that a proposal was dropped.
func (n *node) step(_ sim.NodeID, m payload) { _ = n.raw.Step(m) }

func (n *node) propose(value string) {
	if n.leads() || n.env.Rand().Bool(0.1) { // a follower forwards it
		_ = n.raw.Propose([]byte(value))
	}
}

func (n *node) read(id string) { n.raw.ReadIndex([]byte(id)) }

func (n *node) flush(env *sim.Env) {
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		// With AsyncStorageWrites, these fields repeat the storage messages. Writing first makes a candidate's requests wait
		// for its vote, which avoids the bug in protocols/etcdraft/divergence/README.md.
		n.write(env, record{Snapshot: ready.Snapshot, Entries: ready.Entries, State: ready.HardState}, ready.MustSync)
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.restore(ready.Snapshot)
		}
		for _, m := range ready.Messages {
			n.dispatch(env, m)
		}
		if !n.async {
			n.execute(ready.CommittedEntries)
			n.raw.Advance(ready)
		}
		for _, read := range ready.ReadStates {
			n.readAt(string(read.RequestCtx), max(read.Index, n.machine.index))
		}
	}
}

func (n *node) dispatch(env *sim.Env, m *pb.Message) {
	switch to := m.GetTo(); to {
	case raft.LocalAppendThread:
	case raft.LocalApplyThread:
		n.execute(m.GetEntries())
	case raftID(env.ID()):
		n.step(env.ID(), m)
	default:
		send(env, nodeID(to), m.GetType().String(), m)
		if m.GetType() == pb.MsgSnap {
			n.snapshotsSent = append(n.snapshotsSent, to)
		}
	}
	for _, response := range m.GetResponses() {
		n.dispatch(env, response)
	}
}

// write adds a record to the storage. A new commit index alone needs no sync, and reaches the disk with the next record.
func (n *node) write(env *sim.Env, r record, mustSync bool) {
	n.store(r)
	if mustSync || !raft.IsEmptySnap(r.Snapshot) {
		r.State, _, _ = n.storage.InitialState()
		n.save(env, r)
	}
}

func (n *node) store(r record) {
	switch {
	case r.Compacted > 0:
		n.storeOwnSnapshot(r)
	case !raft.IsEmptySnap(r.Snapshot):
		must(n.storage.ApplySnapshot(clone(r.Snapshot)))
	}
	must(n.storage.Append(r.Entries))
	if !raft.IsEmptyHardState(r.State) {
		must(n.storage.SetHardState(r.State))
	}
}

func (n *node) leads() bool { return n.raw.BasicStatus().RaftState == raft.StateLeader }

func (n *node) promise() (term, vote uint64) {
	state, _, _ := n.storage.InitialState()
	return state.GetTerm(), state.GetVote()
}

func (n *node) Badge() (role, text string) {
	s := n.raw.BasicStatus()
	return s.RaftState.String(), fmt.Sprint("term ", s.GetTerm())
}
