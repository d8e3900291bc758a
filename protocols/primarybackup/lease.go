package primarybackup

import (
	"time"

	"lightcone/sim"
)

// mayServeNow reports whether the primary's lease allows it to serve a request now. Without leases, it always may.
func (p *Replica) mayServeNow(env *sim.Env) bool {
	switch {
	case p.cfg.Lease == 0:
		return true
	case p.cfg.Bug == LeaseByTimer:
		return p.serving // true until the expiry timer has fired
	}
	// Read the clock for every request. After a pause, queued requests can run before the expiry timer, while a
	// successor already serves (the planted bug LeaseByTimer).
	return p.holdsLease(env.Now())
}

// holdsLease reports whether the primary has an unexpired lease. Clock readings may be negative, so a zero lease field
// does not mean that there is none (TestNoLeaseBeforeTheFirst).
func (p *Replica) holdsLease(now sim.Local) bool { return p.granted && now < p.lease }

// forgetLease leaves the replica without a lease.
func (p *Replica) forgetLease() {
	p.granted = false
	p.lease = 0
}

// extendLease extends the lease to Config.Lease after sent, the local time at which the answered ping left. The view
// service starts its wait later, when it gets that ping. A lease measured from the arrival of a delayed reply could
// outlast that wait (the planted bug LeaseFromReceipt).
func (p *Replica) extendLease(env *sim.Env, sent sim.Local) {
	if p.cfg.Lease == 0 {
		return
	}
	if p.cfg.Bug == LeaseFromReceipt {
		sent = env.Now()
	}
	end := sent + sim.Local(p.cfg.Lease)
	isFirstLease := !p.granted
	if isFirstLease || end > p.lease { // a reordered reply must not shorten the lease
		p.granted = true
		p.lease = end
	}
	left := p.lease.Sub(env.Now())
	if left <= 0 {
		return
	}
	if !env.Reset(p.over, left) { // over is the expiry timer; set a new one if none is pending
		p.over = env.After(left, expired{})
	}
	p.startServing(env)
}

// onExpired handles the lease's expiry timer (over). The primary stops serving, unless the local clock says that the
// lease has time left. The timer is then set again.
func (p *Replica) onExpired(env *sim.Env) {
	if wait := p.lease.Sub(env.Now()); p.granted && wait > 0 {
		p.over = env.After(wait, expired{})
		return
	}
	p.stopServing(env)
}

// startServing records a Serving note, with the view and the log's index ranges by view (spans), if the primary has
// begun to accept writes. Observers need the note because they cannot see the primary's clock.
func (p *Replica) startServing(env *sim.Env) {
	if p.role != Primary || p.serving || p.refusesWrites() {
		return
	}
	if p.cfg.Lease == 0 || p.holdsLease(env.Now()) {
		p.serving = true
		env.Note(Serving{p.view.Number, p.spans()})
	}
}

// stopServing records a Stopped note, if the last note was Serving.
func (p *Replica) stopServing(env *sim.Env) {
	if p.serving {
		p.serving = false
		env.Note(Stopped{p.view.Number})
	}
}

// Serving reports whether the replica would accept a write at the given local time.
func (p *Replica) Serving(now sim.Local) bool { return p.mayServeLocalReads(now) && !p.refusesWrites() }

// mayServeLocalReads reports whether the replica is a primary that may serve local reads at the given local time.
func (p *Replica) mayServeLocalReads(now sim.Local) bool {
	if p.role != Primary {
		return false
	}
	leased := p.cfg.Lease == 0 || p.holdsLease(now)
	if p.cfg.Bug == LeaseByTimer {
		leased = leased || p.serving // it trusts the lease until the expiry timer has fired
	}
	return leased
}

// Grant returns how long the view service waits, on its own clock, between its last reply to a primary and installing
// another. The old primary's lease has expired by then, provided that both clocks drift by at most Drift (rho). A lease
// lasts at most Lease/(1-rho) of true time from when the primary sent its ping, which precedes the reply, and a wait of
// W lasts at least W/(1+rho). The result is at most 100 years, and Validate refuses a lease that needs as much.
func (c Config) Grant() time.Duration {
	if c.Bug == NoDriftMargin {
		return c.Lease
	}
	slow, fast := int64(million-c.Drift), int64(million+c.Drift)
	// Lease*fast/slow, rounded up. Dividing first keeps the product from overflowing.
	whole, rest := int64(c.Lease)/slow, int64(c.Lease)%slow
	if whole > int64(maxGrant)/fast {
		return maxGrant
	}
	return min(maxGrant, time.Duration(whole*fast+(rest*fast+slow-1)/slow))
}

// maxGrant limits the wait for a lease, so that adding it to a clock reading does not overflow.
const maxGrant = 100 * 365 * 24 * time.Hour

// recordLease records the time by which a lease granted now is certain to have expired.
func (s *Service) recordLease(env *sim.Env) {
	if s.cfg.Lease > 0 {
		s.granted = true
		s.until = env.Now() + sim.Local(s.cfg.Grant())
	}
}

// leaseRemaining returns the time until all granted leases are certain to have expired.
func (s *Service) leaseRemaining(env *sim.Env) time.Duration {
	mustWait := s.granted // a lease may be outstanding, up to the time until
	if s.cfg.Bug == NoLeaseWait {
		mustWait = false
	}
	if !mustWait {
		return 0
	}
	return max(0, s.until.Sub(env.Now()))
}
