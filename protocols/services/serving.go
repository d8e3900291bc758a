package services

import "lightcone/sim"

// need is the number of a service's instances that must work for every operation to succeed.
type need struct {
	service *service
	least   int // 0 means all
}

// require records the instances that a service's calls need, transitively.
func (m *Model) require(s *service, seen []bool) {
	for _, e := range s.edges {
		if e.NoWait || e.Fallback != "" || e.chance == 0 {
			continue
		}
		n := need{e.to, 1}
		if e.Each && e.Need > 0 {
			n.least = e.Need
		} else if (e.Each || e.to.Balancer == Hash) && e.to.Health == nil {
			n.least = 0
		}
		m.needs = append(m.needs, n)
		if !seen[e.to.index] {
			seen[e.to.index] = true
			m.require(e.to, seen)
		}
	}
}

// Serving reports whether every service that an operation may wait for without a fallback has a working instance. For
// shards and fan-outs, all required instances must work. Serving ignores load.
func (m *Model) Serving(v sim.View) bool {
	for _, n := range m.needs {
		warm, working := n.service.nodes, 0
		if n.service.Scale != nil {
			stored, _ := v.Durable(n.service.controller(), sizeKey)
			warm = n.service.groupFrom(stored)
		}
		for _, id := range warm {
			if v.Works(id) {
				working++
			}
		}
		if working < min(n.least, len(warm)) || n.least == 0 && working < len(warm) {
			return false
		}
	}
	return true
}
