package etcdraft

import (
	"fmt"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/protocols/kv"
)

// Message is a raft message as a plain value. A raftpb.Message cannot be sent, because it has shared pointers and
// protobuf internals.
type Message struct {
	Type       pb.MessageType
	Term       uint64
	LogTerm    uint64 // term of the entry before Entries, or of a candidate's last entry
	Index      uint64
	Commit     uint64
	Entries    []Entry
	Reject     bool
	RejectHint uint64
	Context    string
	Snapshot   *Snapshot // for MsgSnap
}

// Entry is a log entry. Its data is a command, or empty at the start of a term.
type Entry struct {
	Term, Index uint64
	Data        []byte
}

// Snapshot is the state machine after all entries up to Index.
type Snapshot struct {
	Index, Term uint64
	Store       *kv.Store // never modified
}

// Size is the size of a message on the wire, in bytes.
func (m Message) Size() int {
	n := 48 + len(m.Context)
	for i := range m.Entries {
		n += 16 + len(m.Entries[i].Data)
	}
	if m.Snapshot != nil {
		n += m.Snapshot.Store.Size()
	}
	return n
}

func (m Message) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v term %d", m.Type, m.Term)
	switch m.Type {
	case pb.MsgApp, pb.MsgVote, pb.MsgPreVote:
		fmt.Fprintf(&b, ", log %d/%d", m.LogTerm, m.Index)
	case pb.MsgAppResp:
		fmt.Fprintf(&b, ", index %d", m.Index)
	case pb.MsgReadIndex, pb.MsgReadIndexResp: // their entry holds the read's context, not a command
		if m.Type == pb.MsgReadIndexResp {
			fmt.Fprintf(&b, ", index %d", m.Index)
		}
		for _, e := range m.Entries {
			b.WriteString(", " + contextName(e.Data))
		}
		return b.String()
	}
	for _, e := range m.Entries {
		fmt.Fprintf(&b, ", %v", e)
	}
	if m.Commit > 0 {
		fmt.Fprintf(&b, ", commit %d", m.Commit)
	}
	if m.Reject {
		b.WriteString(", rejected")
	}
	if m.Snapshot != nil {
		fmt.Fprintf(&b, ", snapshot of %d/%d", m.Snapshot.Term, m.Snapshot.Index)
	}
	return b.String()
}

func (e Entry) String() string {
	if len(e.Data) == 0 {
		return fmt.Sprintf("%d/%d empty", e.Term, e.Index)
	}
	c, err := parse(e.Data)
	switch {
	case err != nil:
		return fmt.Sprintf("%d/%d %x", e.Term, e.Index, e.Data)
	case c.Register:
		return fmt.Sprintf("%d/%d register", e.Term, e.Index)
	}
	return fmt.Sprintf("%d/%d %v %s", e.Term, e.Index, c.Op.Kind, c.Op.Key)
}

// plain converts a message of the raft library to a Message. For a snapshot, the data comes from latest, because the
// key-value store is not passed through the library.
func plain(m *pb.Message, latest *Snapshot) Message {
	p := Message{
		Type: m.GetType(), Term: m.GetTerm(), LogTerm: m.GetLogTerm(), Index: m.GetIndex(), Commit: m.GetCommit(),
		Entries: plainEntries(m.GetEntries()), Reject: m.GetReject(), RejectHint: m.GetRejectHint(), Context: string(m.GetContext()),
	}
	if m.GetType() == pb.MsgSnap {
		if i := m.GetSnapshot().GetMetadata().GetIndex(); i != latest.Index {
			panic(fmt.Sprintf("etcdraft: raft sends a snapshot of %d, want the latest, of %d", i, latest.Index))
		}
		p.Snapshot = latest
	}
	return p
}

func plainEntries(es []*pb.Entry) []Entry {
	if len(es) == 0 {
		return nil
	}
	p := make([]Entry, len(es))
	for i, e := range es {
		if e.GetType() != pb.EntryNormal {
			panic(fmt.Sprintf("etcdraft: entry %d is a %v, want an EntryNormal", e.GetIndex(), e.GetType()))
		}
		p[i] = Entry{e.GetTerm(), e.GetIndex(), e.GetData()}
	}
	return p
}

// raftMemory holds a raft message and the values of its fields, which are pointers.
type raftMemory struct {
	message                                      pb.Message
	to, term, logTerm, index, commit, rejectHint uint64
	kind                                         pb.MessageType
	reject                                       bool
}

// isTransient reports whether raft is done with a message when Step returns, apart from its sender, its entries and its
// context. It keeps or forwards other types.
func (m *Message) isTransient() bool {
	return m.Type == pb.MsgApp || m.Type == pb.MsgAppResp || m.Type == pb.MsgHeartbeat || m.Type == pb.MsgHeartbeatResp
}

// raft converts a Message to a raft message.
func (m *Message) raft(from, to uint64, cluster members) *pb.Message {
	return m.raftIn(new(raftMemory), from, to, cluster)
}

// raftIn is like raft, but uses the given memory, which must be zero.
func (m *Message) raftIn(v *raftMemory, from, to uint64, cluster members) *pb.Message {
	v.kind = m.Type
	v.to = to
	v.term = m.Term
	v.logTerm = m.LogTerm
	v.index = m.Index
	v.commit = m.Commit
	v.reject = m.Reject
	v.rejectHint = m.RejectHint

	r := &v.message
	r.Type = &v.kind
	r.From = new(from)
	r.To = &v.to
	r.Term = &v.term
	r.LogTerm = &v.logTerm
	r.Index = &v.index
	r.Commit = &v.commit
	r.Reject = &v.reject
	r.RejectHint = &v.rejectHint
	r.Entries = raftEntries(m.Entries)
	if m.Context != "" {
		r.Context = []byte(m.Context)
	}
	if m.Snapshot != nil {
		r.Snapshot = m.Snapshot.raft(cluster)
	}
	return r
}

func raftEntries(es []Entry) []*pb.Entry {
	if len(es) == 0 {
		return nil
	}
	r := make([]*pb.Entry, len(es))
	for i := range es {
		r[i] = es[i].raft()
	}
	return r
}

func (e Entry) raft() *pb.Entry {
	v := &struct { // one allocation, as for a message
		entry       pb.Entry
		term, index uint64
		kind        pb.EntryType
	}{term: e.Term, index: e.Index, kind: pb.EntryNormal}
	r := &v.entry
	r.Type = &v.kind
	r.Term = &v.term
	r.Index = &v.index
	r.Data = e.Data
	return r
}

func (s *Snapshot) raft(cluster members) *pb.Snapshot {
	index, term := s.Index, s.Term
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: cluster.confState(), Index: &index, Term: &term}}
}
