package primarybackup

import "lightcone/sim"

// This file lets replicas and checks treat one view service and several witnesses alike.

// maxWitnesses is more than real clusters have.
const maxWitnesses = 9

func (c *Config) tellWitnesses(env *sim.Env, m sim.Message) {
	for id := range sim.NodeID(c.first()) {
		env.Send(id, m)
	}
}

func (c *Config) isMajority(witnesses int) bool { return 2*witnesses > c.first() }

// mostWitnesses reports whether a condition holds for a majority of the witnesses.
func (c *Config) mostWitnesses(holds func(sim.NodeID) bool) bool {
	count := 0
	for id := range sim.NodeID(c.first()) {
		if holds(id) {
			count++
		}
	}
	return c.isMajority(count)
}

// viewService returns the running Service with the highest ballot, or nil.
func (c *Config) viewService(v sim.View) (s *Service, at sim.NodeID, ballot uint64) {
	for id := range sim.NodeID(c.first()) {
		switch p := v.Process(id).(type) {
		case *Service:
			return p, id, 0
		case *witness:
			if p.service != nil && p.ballot > ballot {
				s = p.service
				at = id
				ballot = p.ballot
			}
		}
	}
	return s, at, ballot
}

// steadyView returns the latest view that a steady majority of the witnesses has, whether or not they have a leader, and a
// witness that has it.
func (c *Config) steadyView(v sim.View, steady steadiness) (view View, at sim.NodeID, ok bool) {
	if s, isSingle := v.Process(0).(*Service); isSingle {
		return s.view, 0, true
	}
	var latest accept
	for id := range sim.NodeID(c.first()) {
		w, isUp := v.Process(id).(*witness)
		if !isUp || !c.mostWitnesses(func(other sim.NodeID) bool { return steady(id, other) }) {
			continue
		}
		if !ok || w.disk.Accepted.after(latest) {
			latest = w.disk.Accepted
			at = id
			ok = true
		}
	}
	return latest.Register.View, at, ok
}
