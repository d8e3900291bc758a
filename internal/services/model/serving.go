package services

import "lightcone/sim"

// Serving reports whether every operation of some user can succeed. Each call that an operation may wait for without a
// fallback needs an instance that the caller can reach, and that can serve in turn. For shards and fan-outs, all required
// instances must serve. Serving ignores load.
func (m *Model) Serving(v sim.View) bool {
	all := dependencies{view: v, known: map[sim.NodeID]bool{}}
	writes := dependencies{view: v, known: map[sim.NodeID]bool{}, writes: true}
	for _, user := range m.users.nodes {
		if all.callsSucceed(m.users, user) && (!m.uncoveredWrites || writes.callsSucceed(m.users, user)) {
			return true
		}
	}
	return len(m.users.nodes) == 0
}

// writes reports whether some user writes. A Workload does not state its mix, so its first operations are sampled.
func (u *Users) writes() bool {
	const samples = 100_000
	r := sim.NewRand(0)
	for _, w := range u.Asks {
		for n := range uint64(samples/len(u.Asks) + 1) {
			a, ok := w.Next(n, &r)
			if !ok {
				break
			}
			if a.Write {
				return true
			}
		}
	}
	return false
}

// Passive implements measure.Passive, since Serving reads no state of an instance.
func (*instance) Passive() {}

// dependencies finds the instances that can serve at one moment.
type dependencies struct {
	view   sim.View
	known  map[sim.NodeID]bool // whether each instance that was visited can serve
	writes bool                // only writes are considered
}

// serves reports whether a request that arrives at an instance can succeed.
func (s *dependencies) serves(of *service, id sim.NodeID) bool {
	if serves, ok := s.known[id]; ok {
		return serves
	}
	works := s.view.CanRespond(id) && (!of.writesToDisk() || s.view.CanWrite(id))
	s.known[id] = works // ends the recursion if the calls form a cycle
	s.known[id] = works && s.callsSucceed(of, id)
	return s.known[id]
}

// writesToDisk reports whether some responses of the service wait for a disk write.
func (s *service) writesToDisk() bool {
	return s.Store || s.Messages != nil || s.Effects != "" || s.Job != nil && s.Job.Every > 0
}

// callsSucceed reports whether all calls on which a caller's requests depend can succeed.
func (s *dependencies) callsSucceed(of *service, caller sim.NodeID) bool {
	for _, e := range of.edges {
		optional := e.NoWait || e.Fallback != "" || e.chance == 0
		if s.writes { // an old value is no response to a write
			optional = e.NoWait || e.Fallback == Partial || e.chance == 0 || e.On == Reads
		}
		if !optional && !s.callSucceeds(e, caller) {
			return false
		}
	}
	return true
}

func (s *dependencies) callSucceeds(e *edge, caller sim.NodeID) bool {
	if e.to.endpoints[e.endpoint].errors >= 1 {
		return false
	}
	group := e.to.nodes
	if e.to.Scale != nil {
		stored, _ := s.view.Durable(e.to.controller(), sizeKey)
		group = e.to.groupFrom(stored)
	}
	missing := 1
	needsAll := e.Each || e.to.Balancer == Hash
	if e.Each && e.Need > 0 {
		missing = min(e.Need, len(group))
		needsAll = false
	}
	for _, id := range group {
		if s.view.Linked(caller, id) && s.serves(e.to, id) {
			missing--
		} else if needsAll && !s.failsHealthChecks(e.to, id) {
			return false
		}
		if missing <= 0 && !needsAll {
			break
		}
	}
	return missing <= 0
}

// failsHealthChecks reports whether health checks will take an instance out, so that others get its share.
func (s *dependencies) failsHealthChecks(of *service, id sim.NodeID) bool {
	return of.Health != nil && !(s.view.Works(id) && s.view.Linked(of.controller(), id))
}
