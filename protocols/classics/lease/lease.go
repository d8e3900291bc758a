package lease

import (
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

const (
	service sim.NodeID = iota
	storage
)

// Service grants the lock.
type Service struct {
	Params
	Token   int // the last token granted; durable
	Leased  bool
	history grants
}

// Init waits out a lease that may have been granted before a crash.
func (s *Service) Init(env *sim.Env) {
	token, _ := env.Recall("token")
	s.Token, _ = token.(int)
	if s.Token > 0 && s.Bug != "restart-frees" {
		s.lease(env)
	}
}

type expiry int

func (e expiry) String() string { return fmt.Sprintf("#%d expires", int(e)) }

func (s *Service) lease(env *sim.Env) {
	s.Leased = true
	env.After(s.Term, expiry(s.Token))
}

// Receive grants the lock if it is free. A client that gets no reply retries.
func (s *Service) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Acquire:
		if !s.Leased {
			s.Token++
			s.history = grants{token: s.Token, to: from}
			env.Persist("token", s.Token)
			env.Send(from, Grant{m, s.Token})
			s.lease(env)
		}
	case Release:
		if m.Token == s.Token || s.Bug == "anybody-releases" {
			s.Leased = false
			s.history.released = true
		}
	default:
		panic(kit.Unknown(m))
	}
}

// Timeout ends a lease.
func (s *Service) Timeout(_ *sim.Env, tag any) { s.Leased = s.Leased && tag != expiry(s.Token) }

// Clone returns an independent copy.
func (s *Service) Clone() sim.Process { return new(*s) }

// Badge shows the current lease.
func (s *Service) Badge() (role, text string) {
	if s.Leased {
		return "lock", fmt.Sprint("leased #", s.Token)
	}
	return "lock", "free"
}

// Storage is the resource that the lock protects.
type Storage struct {
	Params
	Record
}

// Record is the storage's state on disk.
type Record struct {
	Fence   int   // the highest token seen
	Last    Write // the last write, which holds the number
	Updates int   // number of writes, excluding duplicates
}

// Init reads the disk.
func (s *Storage) Init(env *sim.Env) {
	record, _ := env.Recall("record")
	s.Record, _ = record.(Record)
}

// Receive serves a request unless its token is below the fence.
func (s *Storage) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	var answer sim.Message
	switch m := m.(type) {
	case Read:
		answer = Outcome{m.Token, true}
		if s.Bug == "reads-unfenced" || s.admit(m.Token) {
			answer = Value{m.Token, s.Last.N}
		}
	case Write:
		admitted := s.admit(m.Token)
		if admitted && m != s.Last {
			s.Last, s.Updates = m, s.Updates+1
		}
		answer = Outcome{m.Token, !admitted}
	default:
		panic(kit.Unknown(m))
	}
	env.Persist("record", s.Record)
	env.Send(from, answer)
}

func (s *Storage) admit(token int) bool {
	s.Fence = max(s.Fence, token)
	return token == s.Fence || s.Bug == "no-fencing"
}

// Timeout is never called: the fence needs no clock.
func (*Storage) Timeout(*sim.Env, any) {}

// Clone returns an independent copy.
func (s *Storage) Clone() sim.Process { return new(*s) }

// Badge shows the number and the highest token.
func (s *Storage) Badge() (role, text string) {
	return "storage", fmt.Sprintf("x=%d fence %d", s.Last.N, s.Fence)
}
