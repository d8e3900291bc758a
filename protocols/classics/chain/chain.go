package chain

import (
	"fmt"
	"slices"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Update is a request on its way down the chain, numbered by the head.
type Update struct {
	Seq     int
	Command kv.Command
}

// Ack says that the tail has all updates up to this sequence number.
type Ack int

func (m Update) String() string { return fmt.Sprint("update ", m.Seq) }
func (m Ack) String() string    { return fmt.Sprint("ack ", int(m)) }

// Server is one server in the chain.
type Server struct {
	Params
	ID    sim.NodeID
	Chain Chain    // nil after a crash
	Hist  []uint64 // the hash of the store after each update
	Sent  []Update // forwarded updates that are not known to have reached the tail

	master  sim.NodeID
	store   *kv.Store
	history history
}

// Init starts the heartbeats, in the first incarnation only.
func (s *Server) Init(env *sim.Env) {
	if env.Incarnation() > 0 {
		s.Chain = nil
		return
	}
	firstPeriod := s.Beat - s.Phase.Elapsed(s.Beat, env.Rand())
	env.After(firstPeriod, "beat")
}

// Timeout sends a heartbeat to the master.
func (s *Server) Timeout(env *sim.Env, tag any) {
	env.Send(s.master, Alive{})
	env.After(s.Beat, tag)
}

// Receive handles messages from clients, neighbors and the master.
func (s *Server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if s.Chain == nil {
		if r, ok := m.(kv.Request); ok { // silence would cost the client a timeout
			env.Send(from, kv.Reply{ID: r.ID, Status: kv.NotLeader, Leader: s.master})
		}
		return
	}
	switch m := m.(type) {
	case kv.Request:
		s.onRequest(env, from, m)
	case Update:
		if m.Seq > len(s.Hist) && slices.Contains(s.Chain, from) {
			s.apply(env, m)
		}
	case Ack:
		s.acknowledge(env, m)
	case Chain:
		s.onChain(env, m)
	default:
		panic(kit.Unknown(m))
	}
}

func (s *Server) onRequest(env *sim.Env, client sim.NodeID, r kv.Request) {
	switch mine := s.Chain.serverOf(r) == s.ID; {
	case isQuery(r) && (mine || s.Bug == "read-anywhere"):
		env.Send(client, kv.Reply{ID: r.ID, Result: s.store.Get(r.Op.Key)})
	case mine:
		s.apply(env, Update{len(s.Hist) + 1, kv.Command{Token: r.Token, Op: r.Op, Register: r.Register, Client: client, Request: r.ID}})
	default:
		env.Send(client, s.Chain.referral(r))
	}
}

func (s *Server) apply(env *sim.Env, u Update) {
	reply, successor := s.store.Apply(u.Command), s.neighbour(+1)
	s.Hist = append(s.Hist, s.store.Hash())
	s.history.add(u.Command)
	reply.Relayed = s.ID != s.Chain[0]
	if successor == sim.Nobody || s.Bug == "head-replies" && s.ID == s.Chain[0] {
		env.Send(u.Command.Client, reply)
	}
	if successor == sim.Nobody {
		s.acknowledge(env, Ack(u.Seq))
		return
	}
	s.Sent = append(s.Sent, u)
	env.Send(successor, u)
	if s.Bug == "ack-on-receipt" && s.ID != s.Chain[0] {
		env.Send(s.neighbour(-1), Ack(u.Seq))
	}
}

func (s *Server) acknowledge(env *sim.Env, a Ack) {
	s.Sent = slices.DeleteFunc(s.Sent, func(u Update) bool { return u.Seq <= int(a) })
	if predecessor := s.neighbour(-1); predecessor != sim.Nobody {
		env.Send(predecessor, a)
	}
}

// onChain repairs the chain after this server. A new tail thereby completes all updates that it had forwarded; their
// clients retry.
func (s *Server) onChain(env *sim.Env, c Chain) {
	former := s.neighbour(+1)
	s.history.repaired(s.Chain, c, s.ID)
	s.Chain = c
	switch successor := s.neighbour(+1); {
	case successor == former:
	case successor == sim.Nobody:
		s.acknowledge(env, Ack(len(s.Hist)))
	case s.Bug != "no-resend":
		for _, u := range s.Sent {
			env.Send(successor, u)
		}
	}
}

func (s *Server) neighbour(step int) sim.NodeID {
	if i := slices.Index(s.Chain, s.ID) + step; i >= 0 && i < len(s.Chain) {
		return s.Chain[i]
	}
	return sim.Nobody
}

// Clone returns an independent copy.
func (s *Server) Clone() sim.Process {
	c := *s
	c.Hist, c.Sent, c.store = slices.Clone(s.Hist), slices.Clone(s.Sent), s.store.Clone()
	c.history.commands = slices.Clone(s.history.commands)
	return &c
}

// Badge shows the server's position in the chain.
func (s *Server) Badge() (role, text string) {
	switch {
	case s.Chain == nil:
		return "out", ""
	case s.neighbour(+1) == sim.Nobody:
		return "tail", ""
	case s.neighbour(-1) == sim.Nobody:
		return "head", ""
	}
	return "inner", ""
}
