package etcdraft

import (
	"slices"
	"strconv"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/protocols/internal/fifo"
	"lightcone/sim"
)

// record is one write to the log on disk. Records are numbered. Life is the writer's incarnation, which distinguishes a
// record from one left over from before a crash.
type record struct {
	Life     int
	Hard     hard
	Snapshot *Snapshot // replaces the log; nil for none
	Entries  []Entry   // replace the entries at and after their indexes
}

// checkpoint is the combined result of all records before Next.
type checkpoint struct {
	Life           int
	Next           uint64 // the first record that is not included
	Hard           hard
	Snapshot       *Snapshot
	Base, BaseTerm uint64
	Entries        []Entry // from Base+1
}

// written and saved are messages that a server sends itself. written signals that its records up to Number are durable,
// and saved that its checkpoint is.
type (
	written struct {
		Life   int
		Number uint64
	}
	saved struct {
		Life int
		Next uint64
	}
)

func recordKey(n uint64) string     { return "record " + strconv.FormatUint(n, 10) }
func checkpointKey(n uint64) string { return "checkpoint " + strconv.FormatUint(n%2, 10) }

// disk is a server's view of its disk.
type disk struct {
	next    uint64  `summary:"-"` // the number of the next record
	queue   []write // raft's unfinished writes, in order
	durable uint64  // the log on disk is correct up to this index, counting only finished writes
	hard    hard    // the durable hard state

	// replaced holds the first index of each write in the queue, unless a later write has a lower one. So it is sorted, and
	// stable need not search a queue that grows while the disk hangs.
	replaced []uint64 `summary:"-"`

	// examined counts the writes at the front of the queue that issue has dealt with. Without it, every handler would scan
	// the backlog of a stalled disk.
	examined int `summary:"-" explore:"-"`

	syncs []uint64 `summary:"-"` // the number of the last record of each sync in flight, in order

	checkpoints uint64 `summary:"-"` // checkpoints started so far
	saving      bool   // the last checkpoint is not durable yet
	trimmed     uint64 `summary:"-"` // records before this one have been deleted
}

// write is data that raft needs on disk before its responses are sent. Some writes only wait for earlier ones.
type write struct {
	record    *record // nil if the write has no data of its own
	number    uint64  // the record's number once it is issued; 0 before
	responses []*pb.Message
}

// stable returns the index up to which the log survives a crash: the durable part, minus any entries that pending
// writes replace.
func (d *disk) stable(last uint64) uint64 {
	i := min(d.durable, last)
	if len(d.replaced) > 0 {
		i = min(i, d.replaced[0]-1)
	}
	return i
}

// enqueue accepts a write from raft (MsgStorageAppend). From now on, raft's reads see the new data.
func (p *Process) enqueue(env *sim.Env, m *pb.Message) {
	w := write{responses: m.GetResponses()}
	was := p.log.hard
	if m.Term != nil {
		p.log.hard = hard{m.GetTerm(), m.GetVote(), m.GetCommit()}
	}
	r := record{Life: env.Incarnation(), Hard: p.log.hard, Entries: plainEntries(m.GetEntries())}
	if !etcd.IsEmptySnap(m.GetSnapshot()) {
		r.Snapshot = p.arrived
		p.install(p.arrived)
	}
	p.log.append(m.GetEntries())
	// the commit index alone is not worth a write, since it can be relearned
	if r.Snapshot != nil || len(r.Entries) > 0 || r.Hard.Term != was.Term || r.Hard.Vote != was.Vote {
		w.record = new(r) // a copy, so that r is allocated only if it is written
	}
	if len(r.Entries) > 0 {
		first := r.Entries[0].Index
		kept, _ := slices.BinarySearch(p.disk.replaced, first+1)
		p.disk.replaced = append(p.disk.replaced[:kept], first)
	}
	if p.cfg.Bug == SendsBeforeStored {
		w.responses = p.sendToOthers(env, w.responses)
	}
	p.disk.queue = append(p.disk.queue, w)
}

// sendToOthers sends the responses that are for other servers, and returns the rest.
func (p *Process) sendToOthers(env *sim.Env, responses []*pb.Message) (own []*pb.Message) {
	for _, m := range responses {
		if m.GetTo() == number(p.id) {
			own = append(own, m)
		} else {
			p.send(env, m)
		}
	}
	return own
}

// settle finishes the writes that have nothing to wait for, and reports whether there were any.
func (p *Process) settle(env *sim.Env) bool {
	any := false
	for len(p.disk.queue) > 0 && p.disk.queue[0].record == nil {
		p.finish(env)
		any = true
	}
	return any
}

// finish completes the oldest write and sends its responses.
func (p *Process) finish(env *sim.Env) {
	w := p.disk.queue[0]
	p.disk.queue = fifo.Drop(p.disk.queue, 1)
	p.disk.examined = max(p.disk.examined-1, 0)
	if r := w.record; r != nil {
		p.disk.hard = r.Hard
		if r.Snapshot != nil {
			p.disk.durable = r.Snapshot.Index
		}
		if len(r.Entries) > 0 {
			p.disk.durable = r.Entries[len(r.Entries)-1].Index
			if p.disk.replaced[0] == r.Entries[0].Index {
				p.disk.replaced = p.disk.replaced[1:]
			}
		}
	}
	for _, m := range w.responses {
		if m.GetTo() == number(p.id) {
			p.step(m)
		} else {
			p.send(env, m)
		}
	}
}

// issue starts writing the records that have not been issued. It runs last in a handler, because messages sent after it
// wait for the disk.
func (p *Process) issue(env *sim.Env) {
	if p.batches() {
		return
	}
	issued := false
	for ; p.disk.examined < len(p.disk.queue); p.disk.examined++ {
		if w := &p.disk.queue[p.disk.examined]; w.record != nil {
			w.number = p.disk.next
			p.disk.next++
			env.Persist(recordKey(w.number), *w.record)
			issued = true
		}
	}
	if issued && env.Syncing() {
		p.disk.syncs = append(p.disk.syncs, p.disk.next-1)
	}
	if issued {
		env.Send(p.id, written{env.Incarnation(), p.disk.next - 1})
	}
	p.checkpoint(env)
}

// maxSyncs bounds a server's syncs in flight. A bound of one would make records wait needlessly for a disk whose syncs
// overlap.
const maxSyncs = 16

// batches reports whether new records wait, to share a later sync. A sync for each request can be more than the disk
// does, and the other servers would hide that backlog for as long as they form a quorum by themselves.
func (p *Process) batches() bool {
	// A checkpoint holds the changes of all records so far, so none of them may be issued after it.
	return len(p.disk.syncs) >= maxSyncs && !p.needsCheckpoint()
}

// onWritten finishes all writes up to a record.
func (p *Process) onWritten(env *sim.Env, m written) {
	if m.Life != env.Incarnation() {
		return
	}
	for len(p.disk.syncs) > 0 && p.disk.syncs[0] <= m.Number {
		p.disk.syncs = p.disk.syncs[1:]
	}
	for len(p.disk.queue) > 0 {
		if w := p.disk.queue[0]; w.record != nil && (w.number == 0 || w.number > m.Number) {
			return
		}
		p.finish(env)
	}
}

// checkpoint writes the in-memory state after a new snapshot, replacing all records so far. A torn write destroys its
// key's previous value, so checkpoints alternate between two keys, and a new one starts only when the previous one is
// durable.
func (p *Process) checkpoint(env *sim.Env) {
	if !p.needsCheckpoint() {
		return
	}
	p.checkpointed = p.log.snapshot.Index
	p.disk.saving = true
	p.disk.checkpoints++
	env.Persist(checkpointKey(p.disk.checkpoints), checkpoint{
		env.Incarnation(), p.disk.next, p.log.hard, p.log.snapshot, p.log.base, p.log.baseTerm, plainEntries(p.log.entries),
	})
	env.Send(p.id, saved{env.Incarnation(), p.disk.next})
}

func (p *Process) needsCheckpoint() bool {
	return !p.disk.saving && p.checkpointed != p.log.snapshot.Index
}

// onSaved deletes the records that the checkpoint replaced.
func (p *Process) onSaved(env *sim.Env, m saved) {
	if m.Life != env.Incarnation() {
		return
	}
	p.disk.saving = false
	for ; p.disk.trimmed < m.Next; p.disk.trimmed++ {
		env.Persist(recordKey(p.disk.trimmed), nil)
	}
}

// recover reads the latest checkpoint and the records after it. It stops at a record that is missing, torn, or from an
// earlier incarnation than its predecessor. The latter is a leftover from a crash that lost the records before it.
func (p *Process) recover(env *sim.Env) {
	s, d, life := p.log, &p.disk, 0
	d.next = 1
	for i := range uint64(2) {
		v, _ := env.Recall(checkpointKey(i))
		if c, ok := v.(checkpoint); ok && c.Next > d.next {
			life, d.next, d.checkpoints = c.Life, c.Next, i
			s.hard, s.snapshot, s.base, s.baseTerm, s.entries, s.shown = c.Hard, c.Snapshot, c.Base, c.BaseTerm, nil, nil
			s.append(raftEntries(c.Entries))
		}
	}
	d.trimmed = d.next
	for {
		v, _ := env.Recall(recordKey(d.next))
		r, ok := v.(record)
		if !ok || r.Life < life {
			break
		}
		life, s.hard = r.Life, r.Hard
		if r.Snapshot != nil {
			s.install(r.Snapshot)
		}
		s.append(raftEntries(r.Entries))
		d.next++
	}
	d.durable, d.hard = s.last(), s.hard
	s.hard.Commit = min(max(s.hard.Commit, s.snapshot.Index), s.last())
}
