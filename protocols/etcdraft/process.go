package etcdraft

import (
	"fmt"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"lightcone/internal/setup/voting"
	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Process is a server: raft's state machine (RawNode) with a clock, a disk, a network and a key-value store.
type Process struct {
	Campaigns int `summary:"-"` // elections started in this incarnation
	Elections int `summary:"-"` // elections won in this incarnation

	cfg     Config
	id      sim.NodeID
	members consensus.Configuration

	raft    *etcd.RawNode
	state   etcd.SoftState // as last reported by raft
	term    uint64
	vote    uint64
	commit  uint64
	applied uint64
	log     *storage
	disk    disk
	store   *kv.Store
	arrived *Snapshot // the last snapshot received; raft returns its metadata when it should be installed

	transfers []int `summary:"-"` // by follower: the number of snapshots sent to it, which identifies the latest transfer

	checkpointed uint64 // index of the snapshot in the latest checkpoint
	reads        []read
	nextReadAt   uint64 // no read can be served before this index is applied
	asked        uint64 `summary:"-"` // read indexes requested in this incarnation

	handover handover
	backlog  backlog

	transient raftMemory // of the message that raft is handling; zero between messages

	shown shown `summary:"-"` // the state exposed to the invariant checks
}

// Elected is the note that a server records when it wins an election.
type Elected struct{ Term consensus.Term }

// tick is the tag of the timer that drives raft's clock.
type tick struct{}

// New returns a server. The configuration must pass Validate.
func New(id sim.NodeID, cfg Config) *Process {
	cfg = cfg.withDefaults()
	p := &Process{cfg: cfg, id: id, log: &storage{snapshot: &Snapshot{}}, store: kv.NewStore(cfg.SessionExpiry)}
	p.transfers = make([]int, cfg.Servers)
	p.members.Learners = cfg.learners()
	p.members.Voters = voting.Voters(cfg.Servers, p.members.Learners)
	p.log.members = membersOf(p.members)
	return p
}

// Store returns the state machine. The caller must not modify it.
func (p *Process) Store() *kv.Store { return p.store }

// LoggedStore returns a copy of the state machine with the rest of the log applied, whether or not that is committed.
// It shows which writes the server still has after a restart.
func (p *Process) LoggedStore() *kv.Store {
	store := p.store.Clone()
	for _, e := range p.log.entries {
		if e.GetIndex() > p.applied && len(e.GetData()) > 0 {
			store.Apply(decode(e.GetData()))
		}
	}
	return store
}

// Init starts raft from the durable state. The first tick comes one to two ticks later, so that different nodes' ticks
// do not coincide and the first election timeout is uniform despite being a whole number of ticks.
func (p *Process) Init(env *sim.Env) {
	draws.lend(env.Rand())
	defer draws.back()
	p.recover(env)
	if p.log.snapshot.Index > 0 {
		p.store = p.log.snapshot.Store.Clone()
	}
	p.applied, p.checkpointed = p.log.snapshot.Index, p.log.snapshot.Index
	raft, err := etcd.NewRawNode(p.cfg.raft(p.id, p.log))
	if err != nil {
		panic(err)
	}
	p.raft = raft
	p.term, p.vote, p.commit = p.log.hard.Term, p.log.hard.Vote, p.log.hard.Commit
	env.After(env.Rand().Duration(p.cfg.Tick, 2*p.cfg.Tick), tick{})
	p.run(env)
}

// Receive handles a message.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	draws.lend(env.Rand())
	defer draws.back()
	if !p.postpones(from, m) {
		p.dispatch(env, from, m)
		p.run(env)
	}
}

func (p *Process) dispatch(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Message:
		p.onMessage(env, from, m)
	case transferRequest:
		p.onTransferRequest(m)
	case written:
		p.onWritten(env, m)
	case saved:
		p.onSaved(env, m)
	case snapshotProbe:
		p.onSnapshotProbe(env, from, m)
	case snapshotProbeReply:
		p.onSnapshotProbeReply(env, from, m)
	case kv.Request:
		p.onRequest(env, from, m)
	default:
		panic(fmt.Sprintf("etcdraft: got a %T, want a Message or a kv.Request", m))
	}
}

// Timeout handles a timer.
func (p *Process) Timeout(env *sim.Env, tag any) {
	draws.lend(env.Rand())
	defer draws.back()
	switch tag := tag.(type) {
	case tick:
		env.After(p.cfg.Tick, tick{})
		if p.isBlocked() {
			p.backlog.hasTick = true
			return
		}
		p.raft.Tick()
	case overdue:
		p.onOverdue(env, tag)
	case lost:
		p.reportFailure(tag.Follower, tag.Transfer)
	default:
		panic(fmt.Sprintf("etcdraft: unknown timer %T", tag))
	}
	p.run(env)
}

func (p *Process) onMessage(env *sim.Env, from sim.NodeID, m Message) {
	if m.Type == pb.MsgReadIndex && p.readsNeedLog() {
		p.confirmRead(env, from, m)
		return
	}
	if m.Snapshot != nil {
		p.arrived = m.Snapshot
	}
	if !m.isTransient() {
		p.step(m.raft(number(from), number(p.id), p.log.members))
		return
	}
	p.step(m.raftIn(&p.transient, number(from), number(p.id), p.log.members))
	p.transient = raftMemory{} // so that a version of raft that keeps the message finds it empty at once
}

// step passes a message to raft. Errors can be ignored, because proposals do not go through here.
func (p *Process) step(m *pb.Message) { _ = p.raft.Step(m) }

// run finishes a handler.
func (p *Process) run(env *sim.Env) {
	p.drain(env)
	p.catchUp(env)
	p.issue(env)
	p.show()
}

// drain processes raft's Readys until there are none left.
func (p *Process) drain(env *sim.Env) {
	for {
		for p.raft.HasReady() {
			p.onReady(env, p.raft.Ready())
		}
		if !p.settle(env) {
			break
		}
	}
}

// onReady processes one Ready. Its messages are sent before its state is on disk, except for those that must wait,
// which raft lists as responses to the write (MsgStorageAppend).
func (p *Process) onReady(env *sim.Env, rd etcd.Ready) {
	termBefore := p.term
	if h := rd.HardState; !etcd.IsEmptyHardState(h) {
		p.term, p.vote, p.commit = h.GetTerm(), h.GetVote(), h.GetCommit()
	}
	if rd.SoftState != nil {
		p.onState(env, *rd.SoftState)
	}
	// A candidate that campaigns again keeps its state, so only the new term shows the election.
	if p.state.RaftState == etcd.StateCandidate && p.term > termBefore {
		p.Campaigns++
	}
	for _, s := range rd.ReadStates {
		p.onReadState(s)
	}
	var held []*pb.Message
	for _, m := range rd.Messages {
		if p.cfg.DurableVotes && m.GetType() == pb.MsgVote {
			held = append(held, m)
			continue
		}
		switch m.GetTo() {
		case etcd.LocalAppendThread:
			p.enqueue(env, m)
		case etcd.LocalApplyThread:
			p.apply(env, m)
		default:
			p.send(env, m)
		}
	}
	if held != nil {
		p.disk.queue = append(p.disk.queue, write{responses: held})
	}
	p.releaseConfirmedReads()
	p.serveReads(env)
}

func (p *Process) onState(env *sim.Env, s etcd.SoftState) {
	if s.RaftState == etcd.StateLeader && p.state.RaftState != etcd.StateLeader {
		p.Elections++
		env.Note(Elected{p.Term()})
	}
	if s.Lead != p.state.Lead {
		p.refuseReads(env)
	}
	p.state = s
}

func (p *Process) send(env *sim.Env, m *pb.Message) {
	to := node(m.GetTo())
	env.Send(to, plain(m, p.log.snapshot))
	if m.GetType() == pb.MsgSnap {
		p.watchTransfer(env, to)
	}
	if m.GetType() == pb.MsgTimeoutNow {
		p.handover.toldIn = m.GetTerm()
	}
}

// apply executes committed entries (MsgStorageApply) and, on the leader, replies to the clients.
func (p *Process) apply(env *sim.Env, m *pb.Message) {
	for _, e := range m.GetEntries() {
		p.applied = e.GetIndex()
		if len(e.GetData()) == 0 {
			continue
		}
		c := decode(e.GetData())
		reply := p.store.Apply(c)
		if p.leads() {
			env.Send(c.Client, reply)
		}
	}
	for _, r := range m.GetResponses() {
		p.step(r)
	}
	p.snap()
}

func (p *Process) leads() bool { return p.state.RaftState == etcd.StateLeader }

// snap takes a snapshot if one is due, and discards all but the last few entries before it.
func (p *Process) snap() {
	if p.cfg.SnapshotEvery == 0 || p.applied-p.log.snapshot.Index < uint64(p.cfg.SnapshotEvery) {
		return
	}
	term, err := p.log.Term(p.applied)
	if err != nil {
		panic(err)
	}
	p.log.snapshot = &Snapshot{p.applied, term, p.store.Clone()}
	if p.applied > kept {
		p.log.compact(p.compactable())
	}
}

// compactable returns the last index that the log can do without. Like etcd's server, a leader keeps the entries after a
// snapshot in flight. Otherwise a follower under load would need one snapshot after another.
func (p *Process) compactable() uint64 {
	index := p.applied - kept
	p.raft.WithProgress(func(_ uint64, _ etcd.ProgressType, follower tracker.Progress) {
		if follower.State == tracker.StateSnapshot {
			index = min(index, follower.PendingSnapshot)
		}
	})
	return index
}

// install replaces the log and the state machine with a snapshot.
func (p *Process) install(s *Snapshot) {
	p.log.install(s)
	p.applied, p.store = s.Index, s.Store.Clone()
}
