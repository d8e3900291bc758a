package meter

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Settling is an observer that determines whether the replicas had time to converge. That is the case if, for many
// rounds at the end of the run, every server heard from another, no message was lost, and no store changed. A round
// ends when every server has handled a message that another server sent during that round. A round therefore lasts as
// long as one exchange of messages, whatever the protocol's timeouts and the network's delays.
type Settling struct {
	// Apart identifies messages that are not part of the protocol, such as clock synchronization. It may be nil.
	Apart func(sim.Message) bool

	view    sim.View
	servers int
	serving func(sim.View) bool // nil if the protocol cannot tell

	began   uint64   // ID of the event that started the round
	heard   []bool   // by server, in this round
	silent  int      // number of servers that have not heard from another yet
	spoiled bool     // a message was lost in this round
	states  []uint64 // hashes of the stores after the last round
	quiet   int      // consecutive rounds without a change
}

// settledRounds is the number of rounds without a change after which the replicas count as converged. A replica that
// receives a snapshot in chunks does not change until the last chunk arrives, so extra rounds are allowed for that,
// assuming chunks of at least minPart bytes.
const (
	settledRounds = 50
	minPart       = 64
)

// NewSettling returns a Settling for a world whose servers are nodes 0 to servers-1. serving reports whether they can
// serve, and is nil if the protocol cannot tell.
func NewSettling(servers int, serving func(sim.View) bool) *Settling {
	return &Settling{servers: servers, serving: serving, heard: make([]bool, servers), silent: servers, states: make([]uint64, servers)}
}

// Begin sets the world to observe. Call it before the world runs.
func (s *Settling) Begin(v sim.View) { s.view = v }

// Wants selects deliveries, drops and faults.
func (s *Settling) Wants(k sim.Kind) bool { return k == sim.Deliver || k.Fault() }

// Observe handles an event.
func (s *Settling) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Drop:
		s.spoiled = s.spoiled || int(e.From) < s.servers && int(e.To) < s.servers
	case e.Kind != sim.Deliver:
		s.quiet = 0
	case int(e.From) < s.servers && int(e.To) < s.servers && e.From != e.To && e.Link > s.began && !s.heard[e.To] && (s.Apart == nil || !s.Apart(e.Value)):
		s.heard[e.To] = true
		s.silent--
		if s.silent == 0 {
			s.round(e.ID)
		}
	}
}

// round ends a round and begins the next.
func (s *Settling) round(id uint64) {
	still := !s.spoiled && (s.serving == nil || s.serving(s.view))
	for id := range s.states {
		if p, ok := s.view.Process(sim.NodeID(id)).(kv.Stored); ok {
			hash := p.Store().Hash()
			still = still && hash == s.states[id]
			s.states[id] = hash
		}
	}
	s.quiet++
	if !still {
		s.quiet = 0
	}
	clear(s.heard)
	s.began, s.silent, s.spoiled = id, s.servers, false
}

// Settled reports whether the replicas have converged as far as they ever will.
func (s *Settling) Settled() bool {
	rounds := settledRounds
	for id := range sim.NodeID(s.servers) {
		if p, ok := s.view.Process(id).(kv.Stored); ok {
			rounds = max(rounds, settledRounds+p.Store().Size()/minPart)
		}
	}
	return s.quiet >= rounds
}
