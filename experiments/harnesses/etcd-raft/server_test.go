package etcdraft

import (
	"fmt"
	"log"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/coreos/etcd/raft"
	"github.com/coreos/etcd/raft/raftpb"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

const tick = 10 * time.Millisecond

// server is a key-value store. Puts go through the log, and gets use ReadIndex.
type server struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	durable durable
	role    raft.StateType

	applied []string // the data of each entry, from index 1
	values  map[string]string
	pending map[string]request // by a name that is unique in the run
	reads   []raft.ReadState   // wait until their index is applied
}

// durable is the state that survives a crash. Its slice is never changed in place.
type durable struct {
	state   raftpb.HardState
	entries []raftpb.Entry
}

func (d durable) String() string {
	return fmt.Sprintf("term %d, commit %d of %d", d.state.Term, d.state.Commit, len(d.entries))
}

type request struct {
	kv.Request
	client sim.NodeID
}

type message struct{ raft raftpb.Message }

func (m message) MessageType() string { return m.raft.Type.String() }

func (m message) String() string {
	r := m.raft
	return fmt.Sprintf("%v(term %d, index %d, commit %d)", r.Type, r.Term, r.Index, r.Commit)
}

// members gives a storage a fixed configuration. Raft's IDs start at 1.
type members struct {
	*raft.MemoryStorage
	count int
}

func (m members) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	state, config, err := m.MemoryStorage.InitialState()
	for i := range m.count {
		config.Nodes = append(config.Nodes, uint64(i+1))
	}
	return state, config, err
}

func (s *server) Init(env *sim.Env) {
	s.values = map[string]string{}
	s.pending = map[string]request{}
	// With an empty log, NewRawNode would bootstrap, and reset the term and the vote.
	s.durable = durable{state: raftpb.HardState{Term: 1, Commit: 1}, entries: []raftpb.Entry{{Term: 1, Index: 1}}}
	if saved, ok := env.Recall("raft"); ok {
		s.durable = saved.(durable)
	}
	s.storage = raft.NewMemoryStorage()
	must(s.storage.SetHardState(s.durable.state))
	must(s.storage.Append(s.durable.entries))
	node, err := raft.NewRawNode(&raft.Config{
		ID:              uint64(env.ID() + 1),
		ElectionTick:    10,
		HeartbeatTick:   1,
		Storage:         members{s.storage, env.Servers()},
		MaxSizePerMsg:   math.MaxUint64,
		MaxInflightMsgs: 256,
		Logger:          &raft.DefaultLogger{Logger: log.New(simtest.Log, "", 0)},
	}, nil)
	must(err)
	s.node = node
	env.After(tick, "tick")
}

func (s *server) Timeout(env *sim.Env, _ any) {
	env.After(tick, "tick")
	s.node.Tick()
	s.handleReady(env)
}

func (s *server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case message:
		m.raft.Entries = slices.Clone(m.raft.Entries) // a leader writes to the entries of a proposal
		must(s.node.Step(m.raft))
	case kv.Request:
		name := fmt.Sprint(from, "#", m.ID)
		s.pending[name] = request{m, from}
		if m.Op.Kind == kv.Get {
			s.node.ReadIndex([]byte(name))
		} else {
			must(s.node.Propose([]byte(name + " " + m.Op.Key + " " + m.Op.Value)))
		}
	}
	s.handleReady(env)
}

func (s *server) handleReady(env *sim.Env) {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if ready.SoftState != nil {
			s.role = ready.RaftState
		}
		s.persist(env, ready)
		env.Barrier() // the library requires that every earlier write is durable before a message leaves
		for _, m := range ready.Messages {
			m.Entries = slices.Clone(m.Entries)
			env.Send(sim.NodeID(m.To-1), message{m})
		}
		for _, e := range ready.CommittedEntries {
			s.apply(env, string(e.Data))
		}
		s.reads = append(s.reads, ready.ReadStates...)
		s.node.Advance(ready)
	}
	for len(s.reads) > 0 && s.reads[0].Index <= uint64(len(s.applied)) {
		name := string(s.reads[0].RequestCtx)
		s.reads = s.reads[1:]
		value, found := s.values[s.pending[name].Op.Key]
		s.reply(env, name, kv.Result{Value: value, Found: found})
	}
}

func (s *server) persist(env *sim.Env, ready raft.Ready) {
	hasState := !raft.IsEmptyHardState(ready.HardState)
	if hasState {
		s.durable.state = ready.HardState
	}
	if len(ready.Entries) > 0 {
		must(s.storage.Append(ready.Entries))
		kept := s.durable.entries[:ready.Entries[0].Index-1]
		s.durable.entries = slices.Concat(kept, ready.Entries)
	}
	if hasState || len(ready.Entries) > 0 {
		env.Persist("raft", s.durable)
	}
}

func (s *server) apply(env *sim.Env, data string) {
	s.applied = append(s.applied, data)
	if name, put, ok := strings.Cut(data, " "); ok { // a new leader's entry is empty
		key, value, _ := strings.Cut(put, " ")
		s.values[key] = value
		s.reply(env, name, kv.Result{})
	}
}

func (s *server) reply(env *sim.Env, name string, result kv.Result) {
	if r, ok := s.pending[name]; ok {
		delete(s.pending, name)
		env.Send(r.client, kv.Reply{ID: r.ID, Result: result})
	}
}

func (s *server) Applied() (first uint64, entries []string) { return 1, s.applied }

func (s *server) Badge() (role, text string) {
	return strings.ToLower(strings.TrimPrefix(s.role.String(), "State")), s.durable.String()
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
