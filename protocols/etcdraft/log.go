package etcdraft

import (
	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/internal/stats/fnv1a"
	"lightcone/protocols/consensus"
)

// hard is the state, other than the log, that must survive a crash.
type hard struct{ Term, Vote, Commit uint64 }

// members holds the library's IDs of the servers. They never change, so neither the disk nor a snapshot stores them.
type members struct{ voters, learners []uint64 }

func membersOf(c consensus.Configuration) (m members) {
	for _, id := range c.Voters {
		m.voters = append(m.voters, number(id))
	}
	for _, id := range c.Learners {
		m.learners = append(m.learners, number(id))
	}
	return m
}

func (m members) confState() *pb.ConfState {
	return &pb.ConfState{Voters: m.voters, Learners: m.learners}
}

// storage implements raft.Storage. It holds the log as it will be on disk once all pending writes finish. raft knows
// which entries are not durable yet and uses its own copy of those.
type storage struct {
	members  members
	hard     hard
	snapshot *Snapshot // Index 0 means none
	base     uint64    // the last compacted index; 0 for none
	baseTerm uint64
	entries  []*pb.Entry       // from base+1; never modified
	shown    []consensus.Entry // the same entries, for the invariant checks
	cuts     uint64            `summary:"-"` // number of times that entries were overwritten
}

func (s *storage) last() uint64 { return s.base + uint64(len(s.entries)) }

// append stores entries, replacing any at or after their indexes.
func (s *storage) append(es []*pb.Entry) {
	if len(es) == 0 {
		return
	}
	keep := es[0].GetIndex() - s.base - 1
	if keep < uint64(len(s.entries)) { // raft holds slices of the old array, which must not change
		s.cuts++
		s.entries = s.entries[:keep:keep]
	}
	s.entries = append(s.entries, es...)
	s.shown = s.shown[:keep]
	for _, e := range es {
		s.shown = append(s.shown, consensus.Entry{Term: consensus.Term(e.GetTerm()), Hash: fnv1a.Sum(e.GetData())})
	}
}

// install replaces the log with a snapshot.
func (s *storage) install(snap *Snapshot) {
	s.snapshot, s.base, s.baseTerm = snap, snap.Index, snap.Term
	s.entries, s.shown = nil, nil
	s.cuts++
}

// compact discards the entries up to an index.
func (s *storage) compact(to uint64) {
	if to <= s.base {
		return
	}
	gone := to - s.base
	s.baseTerm = s.entries[gone-1].GetTerm()
	s.base = to
	s.entries, s.shown = s.entries[gone:], s.shown[gone:]
}

// InitialState returns what was durable when the node started.
func (s *storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	h := s.hard
	return &pb.HardState{Term: &h.Term, Vote: &h.Vote, Commit: &h.Commit}, s.members.confState(), nil
}

// Entries returns the entries in [lo, hi), limited to maxBytes but always including the first.
func (s *storage) Entries(lo, hi, maxBytes uint64) ([]*pb.Entry, error) {
	if lo <= s.base {
		return nil, etcd.ErrCompacted
	}
	if hi > s.last()+1 {
		return nil, etcd.ErrUnavailable
	}
	es := s.entries[lo-s.base-1 : hi-s.base-1]
	var size uint64
	for i, e := range es {
		size += 16 + uint64(len(e.GetData()))
		if i > 0 && size > maxBytes {
			return es[:i:i], nil
		}
	}
	return es[:len(es):len(es)], nil
}

// Term returns the term of entry i, which may be the last compacted entry.
func (s *storage) Term(i uint64) (uint64, error) {
	switch {
	case i < s.base:
		return 0, etcd.ErrCompacted
	case i == s.base:
		return s.baseTerm, nil
	case i > s.last():
		return 0, etcd.ErrUnavailable
	}
	return s.entries[i-s.base-1].GetTerm(), nil
}

// FirstIndex returns the index of the first available entry.
func (s *storage) FirstIndex() (uint64, error) { return s.base + 1, nil }

// LastIndex returns the index of the last entry.
func (s *storage) LastIndex() (uint64, error) { return s.last(), nil }

// Snapshot returns the latest snapshot.
func (s *storage) Snapshot() (*pb.Snapshot, error) { return s.snapshot.raft(s.members), nil }
