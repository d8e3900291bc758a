package infer

import (
	"math"
	"slices"
)

// callOrder returns the endpoints that the entries reach, with callers before their callees except in a cycle.
func (m *Model) callOrder() (order []*Endpoint) {
	seen := map[*Endpoint]bool{}
	var visit func(*Endpoint)
	visit = func(e *Endpoint) {
		if seen[e] {
			return
		}
		seen[e] = true
		for _, s := range slices.Backward(e.Steps) {
			for _, c := range slices.Backward(s.Calls) {
				visit(c.To)
			}
		}
		order = append(order, e)
	}
	for _, entry := range slices.Backward(m.Entries) {
		visit(entry.To)
	}
	slices.Reverse(order)
	return order
}

// countVisits sets how many requests each endpoint gets per entry request. It reports false if the count does not
// converge, because a cycle of calls ends too rarely.
func (m *Model) countVisits(order []*Endpoint) bool {
	arriving, total := map[*Endpoint]float64{}, m.entryWeight()
	for _, entry := range m.Entries {
		arriving[entry.To] = entry.Weight / total
	}
	for _, e := range order {
		e.visits = 0
	}
	for range 1000 {
		for _, e := range order {
			n := arriving[e]
			e.visits, arriving[e] = e.visits+n, 0
			e.eachCall(func(c *Call) { arriving[c.To] += n * c.Probability * c.mean })
		}
		if !slices.ContainsFunc(order, func(e *Endpoint) bool { return !(arriving[e] <= 1e-6*e.visits) || math.IsInf(e.visits, 0) }) {
			return true
		}
	}
	return false
}

func (m *Model) entryWeight() (n float64) {
	for _, entry := range m.Entries {
		n += entry.Weight
	}
	return n
}

// breakCycles removes the calls that lead back in the call order, and returns their number.
func breakCycles(order []*Endpoint) (removed int) {
	passed := map[*Endpoint]bool{}
	for _, e := range order {
		passed[e] = true
		for i := range e.Steps {
			s := &e.Steps[i]
			removed += len(s.Calls)
			s.Calls = slices.DeleteFunc(s.Calls, func(c *Call) bool { return passed[c.To] })
			removed -= len(s.Calls)
		}
		e.Steps = slices.DeleteFunc(e.Steps, func(s Step) bool { return len(s.Calls) == 0 })
	}
	return removed
}

// keepReached lists the services in call order, without the services and endpoints that no entry reaches.
func (m *Model) keepReached(order []*Endpoint) {
	reached, listed := map[*Endpoint]bool{}, map[*Service]bool{}
	m.Services = nil
	for _, e := range slices.Concat([]*Endpoint{m.Entries[0].To}, order) {
		if reached[e] = true; !listed[e.Service] {
			listed[e.Service], m.Services = true, append(m.Services, e.Service)
		}
	}
	for _, s := range m.Services {
		s.Endpoints = slices.DeleteFunc(s.Endpoints, func(e *Endpoint) bool { return !reached[e] })
	}
}
