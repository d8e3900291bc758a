package kv

import (
	"math/bits"
	"slices"
	"sort"

	"lightcone/sim"
)

// session remembers a client's last operation (Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.3).
// That is enough because a client has only one operation in flight per session.
type session struct {
	number  uint64
	client  sim.NodeID // the client that registered the session
	request uint64     // the ID of the registration request
	serial  uint64     // serial number of the last operation; 0 before the first
	result  Result     // result of the last operation
	used    sim.Local  `summary:"-"` // when the session was last used
	print   uint64     `summary:"-"` // hash of the fields above
}

// register opens a session. A duplicate registration returns the session that the first one opened.
func (s *Store) register(client sim.NodeID, request uint64) uint64 {
	s.updateIndex()
	s.sweep()
	if number, ok := s.openedBy(registration{client, request}); ok {
		return number
	}
	s.sessions = append(s.sessions, session{number: s.applied, client: client, request: request})
	k := &s.sessions[len(s.sessions)-1]
	s.use(k, 0, Result{})
	if s.index != nil {
		s.addToIndex(k)
		s.archive()
	}
	return s.applied
}

// openedBy returns the number of the session that a registration has opened.
func (s *Store) openedBy(r registration) (number uint64, ok bool) {
	if s.index != nil {
		number, ok = s.index.numbers[r]
		return number, ok
	}
	for i := range s.sessions {
		if k := &s.sessions[i]; k.client == r.client && k.request == r.request {
			return k.number, true
		}
	}
	return 0, false
}

// belongsTo reports whether a client may use the session. The check is needed because a primary that has lost a
// registration in a failover gives out the same session number again. Node 0 is always a server, so client 0 means that
// the command does not name its client.
func (k *session) belongsTo(client sim.NodeID) bool { return client == k.client || client == 0 }

// session returns the session with the given number, which the caller may modify, or nil if it is unknown.
func (s *Store) session(number uint64) *session {
	if i, isArchived := s.blockOf(number); isArchived {
		s.blocks[i].thaw()
	}
	return s.readSession(number)
}

// readSession is like session, but does not change the store. The result may be a copy.
func (s *Store) readSession(number uint64) *session {
	sessions := s.sessions
	if i, isArchived := s.blockOf(number); isArchived {
		sessions = s.blocks[i].read()
	}
	i := sessionPlace(sessions, number)
	if i == len(sessions) || sessions[i].number != number {
		return nil
	}
	return &sessions[i]
}

// sessionPlace returns the index at which the session is or would be inserted.
func sessionPlace(sessions []session, number uint64) int {
	if len(sessions) <= 8 { // counting avoids branch mispredictions
		before := 0
		for i := range sessions {
			_, less := bits.Sub64(sessions[i].number, number, 0)
			before += int(less)
		}
		return before
	}
	return sort.Search(len(sessions), func(i int) bool { return sessions[i].number >= number })
}

// adopt opens a session under a number that this store did not assign.
func (s *Store) adopt(number uint64, client sim.NodeID) *session {
	i := sessionPlace(s.sessions, number)
	s.sessions = slices.Insert(s.sessions, i, session{number: number, client: client, used: s.now})
	return &s.sessions[i]
}

// use records the last operation of a session.
func (s *Store) use(k *session, serial uint64, result Result) {
	k.serial, k.result, k.used = serial, result, s.now
	if !s.lazy {
		s.sum -= k.print
		k.print = k.hash()
		s.sum += k.print
	}
}

func (k *session) hash() uint64 {
	return hash(forSession).word(k.number).word(uint64(k.client)).word(k.request).word(k.serial).result(k.result).word(uint64(k.used)).end()
}

// expired reports whether a session has been idle for too long. It uses only the timestamps in commands, so every
// replica expires the session at the same command.
func (s *Store) expired(k *session) bool { return s.expiry > 0 && s.now.Sub(k.used) > s.expiry }

// sweep deletes expired sessions.
func (s *Store) sweep() {
	if s.index != nil {
		s.sweepByIndex()
		return
	}
	s.sessions = slices.DeleteFunc(s.sessions, func(k session) bool {
		if s.expired(&k) {
			s.sum -= k.print
			return true
		}
		return false
	})
}

// Answer returns the result of the operation with token t if it was the last in its session, so that a server need not
// replicate a retry. Answer does not check which client is asking, so it is only for protocols that never lose a
// registration.
func (s *Store) Answer(t Token) (Result, bool) {
	if k := s.readSession(t.Session); k != nil && k.serial == t.Serial && t.Serial > 0 {
		return k.result, true
	}
	return Result{}, false
}
