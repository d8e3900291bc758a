package shardkv

import (
	"fmt"
	"maps"
	"time"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// Status is the state of a shard in one group.
type Status int

const (
	absent   Status = iota
	serving         // the group owns the shard, and has its data
	awaiting        // the group owns the shard, but the data is still with the previous owner
	sending         // the group has given the shard away, and the new owner has not acknowledged it
)

func (s Status) String() string { return [...]string{"absent", "serving", "awaiting", "sending"}[s] }

// Shard is one group's copy of a shard. The sessions move with the data, since a client may retry at the new owner.
type Shard struct {
	Status   Status
	Data     map[string]string
	Sessions map[uint64]Session

	Arrived map[uint64]Session `json:",omitempty"` // the sessions that came with the shard; only the bug sessionsRevert sets it
}

// Session holds the latest request of a client that has been executed.
type Session struct {
	Serial uint64
	Result kv.Result
}

// clone is needed whenever a shard enters or leaves a message, since messages and commands must never change.
func (s Shard) clone() Shard {
	s.Data = maps.Clone(s.Data)
	s.Sessions = maps.Clone(s.Sessions)
	return s
}

// The messages between groups. Each names the configuration whose move it belongs to.
type (
	Handoff struct {
		Config, Shard int
		Content       Shard
	}
	Received struct{ Config, Shard int }
)

// The commands in the log of a group are these two, a Config and a Received.
type (
	ClientRequest struct {
		Client  sim.NodeID
		Request kv.Request
	}
	Adopt struct {
		From    sim.NodeID
		Handoff Handoff
	}
)

// A failure summary prints a command with its String method, if it has one.
func (c ClientRequest) String() string { return fmt.Sprint(c.Request, " of ", c.Client) }
func (c Adopt) String() string         { return fmt.Sprint(c.Handoff, " from ", c.From) }
func (m Handoff) String() string {
	return fmt.Sprintf("Handoff{config %d, shard %d}", m.Config, m.Shard)
}

// poll is the timer of a server.
type poll struct{}

const pollEvery = 100 * time.Millisecond

// server is one replica of a group that holds data.
type server struct {
	*raft.Server
	layout layout
	group  int
	state  groupState
}

// groupState is the replicated state. Only Apply and Restore change it.
type groupState struct {
	Config Config
	Shards [shardCount]Shard
}

func (s *server) has(b bug) bool { return s.layout.bug == b }

func (s *server) Init(env *sim.Env) {
	s.Server = s.layout.startRaft(env, s)
	for i, shard := range s.state.Shards {
		if s.has(sessionsRevert) && shard.Arrived != nil {
			s.state.Shards[i].Sessions = maps.Clone(shard.Arrived)
		}
	}
	env.After(pollEvery, poll{})
}

// Timeout lets the leader drive the moves. It repeats its messages, since any message or proposal may be lost.
func (s *server) Timeout(env *sim.Env, tag any) {
	if tag != (poll{}) {
		s.Server.Timeout(env, tag)
		return
	}
	env.After(pollEvery, poll{})
	if !s.Leader() {
		return
	}
	config := s.state.Config
	if s.hasFinishedMoves() {
		env.Send(s.layout.anyMember(env, controllerGroup), Query{config.Number + 1})
	}
	for i, shard := range s.state.Shards {
		if shard.Status != sending {
			continue
		}
		for _, to := range s.layout.members(config.Owner[i]) {
			env.Send(to, Handoff{config.Number, i, shard.clone()})
		}
	}
}

// hasFinishedMoves reports whether the group may go on to the next configuration.
func (s *server) hasFinishedMoves() bool {
	for _, shard := range s.state.Shards {
		if shard.Status == awaiting || shard.Status == sending {
			return false
		}
	}
	return true
}

// Receive only proposes. The state may change before the command is committed, so Apply checks each condition again.
func (s *server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case kv.Request:
		s.onRequest(env, from, m)
	case Answer:
		if m.Config.Number == s.state.Config.Number+1 {
			s.Propose(env, m.Config)
		}
	case Handoff:
		if m.Config > s.state.Config.Number { // the sender will repeat it
			return
		}
		if s.Propose(env, Adopt{from, m}) && s.has(ackBeforeReplicated) {
			env.Send(from, Received{m.Config, m.Shard})
		}
	case Received:
		if s.mayRelease(m) {
			s.Propose(env, m)
		}
	default:
		s.Server.Receive(env, from, m)
	}
}

func (s *server) onRequest(env *sim.Env, from sim.NodeID, m kv.Request) {
	if m.Register { // a session needs only a unique number; an ID counts the client's restarts from bit 32 on
		env.Send(from, kv.Reply{ID: m.ID, Session: uint64(from)<<48 | m.ID})
		return
	}
	switch {
	case !s.serves(env, m):
		env.Send(from, s.refusal(env, m))
	case !s.Propose(env, ClientRequest{from, m}):
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: s.KnownLeader()})
	}
}

func (s *server) serves(env *sim.Env, m kv.Request) bool {
	status := s.state.Shards[shardOf(m.Op.Key)].Status
	if s.has(oldOwnerReclaims) && status == sending {
		return env.Incarnation() > 0
	}
	return status == serving
}

// refusal sends the client on to the owner of its key, if that is another group.
func (s *server) refusal(env *sim.Env, m kv.Request) kv.Reply {
	owner := s.state.Config.Owner[shardOf(m.Op.Key)]
	if owner == noOwner || owner == s.group {
		return kv.Reply{ID: m.ID, Status: kv.Unavailable}
	}
	return kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: s.layout.anyMember(env, owner)}
}

// mayRelease reports whether an acknowledgment lets the group delete its copy of a shard.
func (s *server) mayRelease(m Received) bool {
	isCurrent := m.Config == s.state.Config.Number || s.has(staleAck)
	return isCurrent && s.state.Shards[m.Shard].Status == sending
}

func (s *server) Apply(env *sim.Env, command any) {
	switch c := command.(type) {
	case ClientRequest:
		s.applyRequest(env, c)
	case Config:
		s.applyConfig(c)
	case Adopt:
		s.adopt(env, c)
	case Received:
		if s.mayRelease(c) {
			s.state.Shards[c.Shard] = Shard{}
		}
	}
}

// respond sends the result of a command. Every replica applies it, but one response is enough.
func (s *server) respond(env *sim.Env, to sim.NodeID, m sim.Message) {
	if s.Leader() {
		env.Send(to, m)
	}
}

func (s *server) applyRequest(env *sim.Env, c ClientRequest) {
	if !s.serves(env, c.Request) {
		s.respond(env, c.Client, s.refusal(env, c.Request))
		return
	}
	s.respond(env, c.Client, kv.Reply{ID: c.Request.ID, Result: s.execute(c.Request)})
}

// execute performs a request at most once. A retry may be in the log several times, also in the logs of several groups.
func (s *server) execute(m kv.Request) (result kv.Result) {
	shard := &s.state.Shards[shardOf(m.Op.Key)]
	if latest := shard.Sessions[m.Token.Session]; m.Token.Serial <= latest.Serial {
		return latest.Result
	}
	switch m.Op.Kind {
	case kv.Get:
		result.Value, result.Found = shard.Data[m.Op.Key]
	case kv.Put:
		shard.Data[m.Op.Key] = m.Op.Value
	case kv.Append:
		shard.Data[m.Op.Key] += m.Op.Value
	}
	shard.Sessions[m.Token.Session] = Session{m.Token.Serial, result}
	return result
}

func (s *server) applyConfig(next Config) {
	if next.Number != s.state.Config.Number+1 || !s.hasFinishedMoves() {
		return
	}
	for i, owner := range next.Owner {
		previous := s.state.Config.Owner[i]
		shard := &s.state.Shards[i]
		switch {
		case owner == s.group && previous == noOwner:
			*shard = Shard{Status: serving, Data: map[string]string{}, Sessions: map[uint64]Session{}}
		case owner == s.group && previous != s.group:
			shard.Status = awaiting
		case owner != s.group && previous == s.group:
			shard.Status = sending
		}
	}
	s.state.Config = next
}

// adopt installs a shard. It also acknowledges a repeated handoff, since the first acknowledgment may have been lost.
func (s *server) adopt(env *sim.Env, c Adopt) {
	m := c.Handoff
	shard := &s.state.Shards[m.Shard]
	isCurrent := m.Config == s.state.Config.Number || s.has(staleHandoff)
	if isCurrent && shard.Status == awaiting {
		*shard = m.Content.clone()
		shard.Status = serving
		if s.has(sessionsStayBehind) {
			clear(shard.Sessions)
		}
		if s.has(sessionsRevert) {
			shard.Arrived = maps.Clone(shard.Sessions)
		}
	}
	s.respond(env, c.From, Received{m.Config, m.Shard})
}

func (s *server) Snapshot() []byte    { return encode(s.state) }
func (s *server) Restore(data []byte) { s.state = decode[groupState](data) }
