package hunt

// This file has the replicated state machine and its snapshots.

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/sim"
)

type machine struct {
	index  uint64 `summary:"-"` // of the last entry
	config *pb.ConfState
	data   machineData `summary:"-"`
}

// machineData is the content of a snapshot.
type machineData struct {
	Checksum uint32 // of all entries, so that the logs of two nodes differ after a wrong snapshot
	Removed  uint32 // a bit for each ID that has left, since an ID must not be used again
}

// bootstrap gives the first members a snapshot that lists them. Any other node starts empty, and waits to be added.
func (n *node) bootstrap(env *sim.Env) {
	voters := sim.OneOf(env, "first voters", 3, 4, 5)
	if int(env.ID()) >= voters {
		return
	}
	first := machine{index: 1, config: &pb.ConfState{}}
	for id := range sim.NodeID(voters) {
		first.config.Voters = append(first.config.Voters, raftID(id))
	}
	state := &pb.HardState{Term: new(uint64(1)), Commit: new(first.index)}
	n.store(record{Snapshot: first.snapshot(state.GetTerm()), State: state})
}

func (m *machine) snapshot(term uint64) *pb.Snapshot {
	data, err := binary.Append(nil, binary.BigEndian, m.data)
	must(err)
	return &pb.Snapshot{Data: data, Metadata: &pb.SnapshotMetadata{Index: new(m.index), Term: &term, ConfState: m.config}}
}

func (n *node) restore(s *pb.Snapshot) {
	if raft.IsEmptySnap(s) {
		return
	}
	n.machine = machine{index: s.GetMetadata().GetIndex(), config: s.GetMetadata().GetConfState()}
	_, err := binary.Decode(s.GetData(), binary.BigEndian, &n.machine.data)
	must(err)
	n.skipTo(n.machine.index)
}

func (n *node) execute(entries []*pb.Entry) {
	m := &n.machine
	for _, e := range entries {
		m.index = e.GetIndex()
		m.data.Checksum = crc32.Update(m.data.Checksum, crc32.IEEETable, e.GetData())
		text := string(e.GetData())
		if e.GetType() != pb.EntryNormal {
			text = n.reconfigure(e)
			n.takeSnapshot(1) // a new member rejects a snapshot that does not list it
		}
		n.apply(m.index, fmt.Sprintf("%s #%04x", text, m.data.Checksum&0xffff))
	}
}

// compact takes a snapshot, and keeps a few entries for followers that are only slightly behind.
func (n *node) compact() {
	kept := sim.OneOf[uint64](n.env, "entries kept", 0, 3)
	if n.machine.index > kept {
		n.takeSnapshot(n.machine.index - kept)
	}
}

func (n *node) takeSnapshot(compactTo uint64) {
	term, err := n.storage.Term(n.machine.index)
	must(err)
	n.write(n.env, record{Snapshot: n.machine.snapshot(term), Compacted: compactTo}, true)
}

func (n *node) storeOwnSnapshot(r record) {
	metadata := r.Snapshot.GetMetadata()
	_, err := n.storage.CreateSnapshot(metadata.GetIndex(), metadata.GetConfState(), r.Snapshot.GetData())
	if err != raft.ErrSnapOutOfDate { // nothing was applied since the last one
		must(err)
	}
	if err := n.storage.Compact(r.Compacted); err != raft.ErrCompacted {
		must(err)
	}
}
