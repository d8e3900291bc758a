package placement

import (
	"slices"
	"time"

	"lightcone/sim"
)

// look is the action with which the controller examines the cluster. It carries all of the controller's state, and passes
// a copy to the next look, because a fork shares the pending actions of its world.
type look struct {
	policy  *Policy
	servers []candidate

	leader       sim.NodeID // at the last look that found one
	busyUntil    sim.Time   // until then, the leader may still be working on the last request
	degradations int        // the length of sim.View.Degradations at the last look
	records      uint64     // sim.View.Records at the last look
}

// candidate is what the controller remembers about a server.
type candidate struct {
	isAbsent  bool     // at the last look, it did not work or the leader did not reach it
	notBefore sim.Time // it must not be made leader earlier
	attempts  int      // transfers to it since it last kept the leadership or was repaired

	// Under load a follower is always behind, so it only has to reach a mark in time.
	mark    uint64   // the end of the leader's log when the mark was set
	markDue sim.Time // 0 if there is no mark
	isSlow  bool     // it has missed a mark of this leader
}

// readiness says whether a server can take over.
type readiness int

const (
	unready readiness = iota
	catchingUp
	ready
)

func (look) String() string { return "place the leader" }

// OnlyPlans tells the engine that no property needs to be checked after a look.
func (look) OnlyPlans() {}

func (l look) Apply(c *sim.Control) {
	l.servers = slices.Clone(l.servers)
	leader := l.policy.leader(c.View)
	l.observe(c.View, leader)
	if leader != sim.Nobody && c.Now() >= l.busyUntil {
		if target := l.choose(c.View); target != sim.Nobody {
			l.request(c, target)
		}
	}
	isIdle := c.Records() == l.records && !l.awaitsRepaired(c.Now())
	l.records = c.Records()
	if isIdle { // more looks would keep a run without a duration alive for ever
		c.Arm(sleep{l})
		return
	}
	c.Later(l.policy.nextLook(c.Now()), l)
}

// observe updates what the controller remembers. leader may be sim.Nobody.
func (l *look) observe(v sim.View, leader sim.NodeID) {
	now := v.Now()
	isNewLeader := leader != sim.Nobody && leader != l.leader
	if isNewLeader {
		l.leader = leader
		l.busyUntil = 0
	}
	degradations := len(v.Degradations())
	hasImproved := degradations < l.degradations // the fault that has ended may have spoiled the earlier attempts
	l.degradations = degradations

	for id := range sim.NodeID(len(l.servers)) {
		s := &l.servers[id]
		switch {
		case !v.CanWrite(id), leader != sim.Nobody && !v.Reaches(leader, id):
			*s = candidate{isAbsent: true}
		case s.isAbsent, hasImproved && s.attempts > 0:
			// A repaired server may fail again at once, or depose the leader with a later term.
			*s = candidate{notBefore: now.Add(l.policy.timeout)}
		case id == leader && now >= s.notBefore:
			*s = candidate{}
		case isNewLeader:
			s.markDue = 0
			s.isSlow = false
		}
	}
}

// awaitsRepaired reports whether a repaired server will become eligible even if nothing else happens.
func (l *look) awaitsRepaired(now sim.Time) bool {
	return slices.ContainsFunc(l.servers, func(s candidate) bool { return s.attempts == 0 && now < s.notBefore })
}

// choose returns the best server that is ready and better than the leader, or sim.Nobody. It waits for a still better server
// that is catching up, since two transfers would cause two outages.
func (l *look) choose(v sim.View) sim.NodeID {
	ranks := l.policy.ranks
	best := l.leader
	awaited := l.leader
	for id := range sim.NodeID(len(ranks)) {
		if ranks[id] >= ranks[l.leader] {
			continue
		}
		switch r := l.assess(v, id); {
		case r == ready && ranks[id] < ranks[best]:
			best = id
		case r == catchingUp && ranks[id] < ranks[awaited]:
			awaited = id
		}
	}
	if best == l.leader || ranks[awaited] < ranks[best] {
		return sim.Nobody
	}
	return best
}

// assess says whether a server can take over, and moves its mark.
func (l *look) assess(v sim.View, id sim.NodeID) readiness {
	s := &l.servers[id]
	now := v.Now()
	if s.isAbsent || now < s.notBefore || !v.Accessible(id, len(l.servers)) {
		return unready
	}
	held, last, ok := l.policy.successor(v, l.leader, id)
	if !ok {
		return unready
	}
	if s.markDue == 0 || now > s.markDue {
		s.isSlow = s.markDue != 0 && held < last
		s.mark = last
		s.markDue = now.Add(l.policy.catchUp)
	}
	switch {
	case held >= s.mark:
		return ready
	case s.isSlow:
		return unready
	}
	return catchingUp
}

// request asks the leader for a transfer. One that fails stops writes for an election timeout, so the wait before the next
// attempt doubles each time.
func (l *look) request(c *sim.Control, target sim.NodeID) {
	const firstWait = 4 // in election timeouts
	const maxDoublings = 8
	s := &l.servers[target]
	timeouts := firstWait << min(s.attempts, maxDoublings)
	*s = candidate{
		notBefore: c.Now().Add(time.Duration(timeouts) * l.policy.timeout),
		attempts:  s.attempts + 1,
	}
	l.busyUntil = c.Now().Add(2 * l.policy.timeout)
	*requestCount(c.View)++
	c.Request(sim.Ask{Node: l.leader, Operation: Operation, With: []sim.NodeID{target}})
}

// Requests returns the number of transfers that the controller has asked for in a world.
func Requests(v sim.View) int { return *requestCount(v) }

func requestCount(v sim.View) *int {
	type key struct{}
	return v.Shared(key{}, func() any { return new(int) }).(*int)
}

// sleep is the trigger that resumes the looks when anything happens. It is also the action that does so.
type sleep struct{ next look }

func (sleep) Wants(k sim.Kind) bool                  { return k.Handler() || k.Fault() }
func (s sleep) Fire(sim.View, *sim.Event) sim.Action { return s }
func (s sleep) CloneTrigger() sim.Trigger            { return s }

func (s sleep) Apply(c *sim.Control) { c.Later(s.next.policy.nextLook(c.Now()), s.next) }
func (s sleep) String() string       { return s.next.String() }
func (sleep) OnlyPlans()             {}
