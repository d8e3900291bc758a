package primarybackup

import (
	"fmt"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Service is the view service, which decides which view is in effect. While it is down, the view does not change: a
// primary continues as long as its backups respond and its lease, if any, holds.
type Service struct {
	cfg     Config
	host    *witness // nil if the service is a single node
	view    View     // in effect, and durable
	next    View     // the view being written; Number is 0 for none
	issued  Number   // durable: the highest view number issued; if above view's, a change is in progress
	writes  uint64   `summary:"-"`
	change  change
	granted bool      // leases may be outstanding
	until   sim.Local // when those leases expire
	silence sim.Timer // fires when the primary counts as failed
	changes int       `summary:"-"` // views installed in this incarnation

	replacing replacing
	pinged    []sim.Local // by node: when its last ping arrived; nil unless stale servers may be promoted

	// viewText is view as text, for Badge, which may be called after every step. Only setView changes the two.
	viewText string `explore:"-" summary:"-"`
}

// register is the view service's durable state.
type register struct {
	Count  uint64
	View   View
	Issued Number
}

// Timer tags.
type (
	dead  struct{}           // the primary has been silent for too long
	again struct{ n Number } // the change to view n should have progressed
	lapse struct{}           // the leases have expired
)

// Init starts the view service from its durable state (the register), or in the first view if it has none. Writes of
// the register rotate through several keys, and the one with the highest count is the latest.
func (s *Service) Init(env *sim.Env) {
	last := register{View: s.cfg.firstView(), Issued: firstViewNumber}
	for i := range uint64(slotCount) {
		v, _ := env.Recall(slotKey("view ", i, slotCount))
		if r, ok := v.(register); ok && r.Count > last.Count {
			last = r
		}
	}
	hasRestarted := env.Incarnation() > 0
	s.resume(env, last, hasRestarted)
}

// resume continues from the durable state r, after a start or an election. mayHaveGranted says whether an earlier
// incarnation or leader may have granted a lease.
func (s *Service) resume(env *sim.Env, r register, mayHaveGranted bool) {
	s.writes = r.Count
	s.setView(r.View)
	s.issued = r.Issued
	if s.cfg.Bug == LeasesForgotten {
		mayHaveGranted = false
	}
	// Leases are not durable, so assume that one was granted just now. Otherwise a successor could be installed while
	// the old primary still serves (the planted bug LeasesForgotten).
	if mayHaveGranted {
		s.recordLease(env)
	}
	s.watchReplicas(env)
	s.silence = env.After(s.cfg.Timeout, dead{}) // the primary counts as failed unless it pings in time
	if s.issued > s.view.Number {                // a view number was issued, but its view never took effect
		s.startViewChangeBecause(env, "a view change was pending when the view service restarted")
	}
}

// setView puts a view into effect.
func (s *Service) setView(v View) {
	s.view = v
	s.viewText = v.String()
}

// Receive handles a message.
func (s *Service) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case kv.Request:
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: s.view.Primary})
	case Ping:
		s.onPing(env, from, m)
	case Propose:
		s.onPropose(env, from, m)
	case Handover:
		s.onHandover(env, from, m)
	case Sealed:
		s.onSealed(env, from, m)
	case Ready:
		s.onReady(env, from, m)
	case decided: // a message to itself: a write of its state is durable
		s.onDecided(env, m)
	default:
		panic(fmt.Sprintf("primarybackup: view service got a %T", m))
	}
}

// Timeout handles a timer.
func (s *Service) Timeout(env *sim.Env, tag any) {
	switch tag := tag.(type) {
	case dead: // the primary has been silent for the timeout
		if !s.isChanging() {
			s.startViewChangeBecause(env, "its pings stopped arriving")
		}
	case again: // the periodic retry of a view change
		s.retryViewChange(env, tag.n)
	case lapse: // the old primary's lease has expired
		s.onLeaseLapsed(env)
	default:
		panic(fmt.Sprintf("primarybackup: unknown timer %T", tag))
	}
}

// isChanging reports whether a view is being prepared or written.
func (s *Service) isChanging() bool { return s.change.number != 0 || s.next.Number != 0 }

// isReplicated reports whether the service runs on the leader (host) of several witnesses, and not on a single node.
func (s *Service) isReplicated() bool { return s.host != nil }

// onPing tells a server the current view. A ping from the primary also resets its failure timer and renews its lease.
// But if the primary has stepped down, or has restarted and so forgotten what it did in its view, onPing starts a view
// change instead.
func (s *Service) onPing(env *sim.Env, from sim.NodeID, m Ping) {
	s.change.noteAlive(env, from, m.Incarnation)
	s.notePing(env, from, m)
	leased := false
	if from == s.view.Primary && !s.isChanging() {
		switch {
		case m.Incarnation < s.view.Incarnation: // an old message
		case m.Incarnation > s.view.Incarnation:
			s.granted = false // the restart ended its lease, so the view change need not wait for it
			s.startViewChangeBecause(env, "it restarted")
		case !m.Leads && m.Promised >= s.view.Number: // it knows of its view, but no longer leads
			s.startViewChangeBecause(env, "it stepped down")
		default:
			s.resetFailureTimer(env)
			leased = s.cfg.Lease > 0
		}
	}
	if leased {
		s.recordLease(env)
	}
	// With several witnesses, a lease waits until a majority confirms that this one still leads. A deposed leader could
	// otherwise renew the lease of a replaced primary (the planted bug LeaseWithoutMajority).
	if leased && s.isReplicated() && s.cfg.Bug != LeaseWithoutMajority {
		s.host.sendOnceAccepted(env, from, Pong{s.view, m.Sent, leased})
		return
	}
	env.Send(from, Pong{s.view, m.Sent, leased})
}

// resetFailureTimer gives the primary another full timeout before it counts as failed.
func (s *Service) resetFailureTimer(env *sim.Env) {
	if !env.Reset(s.silence, s.cfg.Timeout) {
		s.silence = env.After(s.cfg.Timeout, dead{})
	}
}

// onPropose installs a view with the backups that the primary proposes. If it rejects the proposal, it replies with the
// view in effect.
func (s *Service) onPropose(env *sim.Env, from sim.NodeID, m Propose) {
	v := s.view
	// The primary has checked its proposal only against the view that the proposal names. A delayed copy must not
	// change a later view (TestViewServiceWritesFirst).
	if from != v.Primary || m.Incarnation != v.Incarnation || m.Number != v.Number || s.isChanging() {
		env.Send(from, Pong{View: v})
		return
	}
	s.issued++ // the next unused view number
	v.Number = s.issued
	v.Backups = m.Backups
	s.installView(env, v)
}

// installView writes a view, which takes effect once it is durable.
func (s *Service) installView(env *sim.Env, v View) {
	s.next = v
	s.persistRegister(env, v)
}

// persistRegister writes view v and the highest issued number, to the disk or to a majority of the witnesses. The
// service gets a decided message when they are durable. A service that forgot them in a crash would return to an old
// view, and issue its numbers again (the planted bug ViewNotPersisted).
func (s *Service) persistRegister(env *sim.Env, v View) {
	s.writes++ // orders the copies of the register, and selects the disk key
	if s.isReplicated() {
		s.host.latest.Register = register{s.writes, v, s.issued}
		s.host.sendOnceAccepted(env, env.ID(), decided{s.issued})
		return
	}
	if s.cfg.Bug != ViewNotPersisted {
		env.Persist(slotKey("view ", s.writes, slotCount), register{s.writes, v, s.issued})
	}
	env.Send(env.ID(), decided{s.issued})
}

// onDecided continues once a write of the view service's state is durable. The write either installed a new view
// (next), or reserved the number for a view change. Any other write is outdated.
func (s *Service) onDecided(env *sim.Env, m decided) {
	switch m.number {
	case s.next.Number: // the new view takes effect
		s.setView(s.next)
		s.next = View{}
		s.change = change{}
		s.changes++
		s.resetFailureTimer(env)
		env.Send(s.view.Primary, Pong{View: s.view})
	case s.change.number: // no restart can issue this number again, so the old view may be sealed
		s.change.written = true
		s.sendSeals(env)
	}
}

// View returns the view in effect.
func (s *Service) View() View { return s.view }

// Clone returns an independent copy.
func (s *Service) Clone() sim.Process {
	c := *s
	c.change.answers = slices.Clone(s.change.answers)
	c.pinged = slices.Clone(s.pinged)
	return &c
}
