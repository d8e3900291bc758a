package stress

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// during returns a case whose fault starts after the warm-up.
func (t *Test) during(kind Kind, length time.Duration) Case {
	return Case{Kind: kind, from: t.warmUp, to: t.warmUp + length}
}

// faults returns the cases in which a service is dead or slow.
func (t *Test) faults() (cases []Case) {
	var timeless, unused []string
	for i, v := range t.system().Services {
		add := func(kind Kind, fault, settings string) *Case {
			c := t.during(kind, t.For)
			c.Service, c.Instances = v.Name, t.pilot.size(i)
			c.Sets = []string{fmt.Sprintf("faults=[{kind: %s, service: %s, %sat: %v, for: %v}]", fault, document.Quoted(v.Name), settings, c.from, t.For)}
			cases = append(cases, c)
			return &cases[len(cases)-1]
		}
		if add(Dead, "crash", "").Instances > 1 {
			add(OneDead, "crash", "instance: 0, ")
		}
		if t.hasTime(i) {
			add(Slow, "slow", fmt.Sprintf("factor: %v, ", t.Slow)).Factor = t.Slow
		} else {
			delay := roundUp(time.Duration(min((t.Slow-1)*t.responseTime(i), float64(longest))))
			add(Slow, "disturb", fmt.Sprintf("%sdelay: %v, ", t.toCallers(i), delay)).delay = delay
			timeless = append(timeless, oneLine(v.Name))
		}
		if t.pilot.total.Services[i].Arrived == 0 {
			unused = append(unused, oneLine(v.Name))
		}
	}
	if timeless != nil {
		t.Notes = append(t.Notes, "A service with no time of its own is slowed by delaying its responses: "+list(timeless)+".")
	}
	if unused != nil {
		t.Notes = append(t.Notes, fmt.Sprintf("None of %d baseline operations reached %s.", t.pilot.total.Users.Asked, list(unused)))
	}
	return cases
}

// hasTime reports whether a service has processing time that a slow fault can multiply.
func (t *Test) hasTime(service int) bool {
	if c := &t.pilot.total.Services[service]; c.Served > 0 {
		return c.Worked > 0
	}
	return slices.ContainsFunc(t.system().Services[service].AllEndpoints(), func(e model.Endpoint) bool { return e.Time != nil })
}

// responseTime returns a service's mean response time in nanoseconds, and at least a millisecond.
func (t *Test) responseTime(service int) float64 {
	stays := &t.pilot.Stays[service]
	return max(stays.Sum/float64(max(stays.N, 1)), 1e6)
}

// clientsName returns the name by which faults and flags select the clients.
func (t *Test) clientsName() string {
	if slices.ContainsFunc(t.system().Services, func(v model.Service) bool { return v.Name == "clients" }) {
		return "users"
	}
	return "clients"
}

// toCallers returns the setting that limits a network fault to the links to a service's callers.
func (t *Test) toCallers(service int) string {
	all := t.system().Services
	var callers []string
	for _, e := range t.pilot.Edges {
		name := t.clientsName()
		if e.From != model.TheUsers {
			name = document.Quoted(all[e.From].Name)
		}
		if e.To == service && !slices.Contains(callers, name) {
			callers = append(callers, name)
		}
	}
	if callers == nil {
		return ""
	}
	return "to: [" + strings.Join(callers, ", ") + "], "
}

// mostClients limits the load steps of a closed loop.
const mostClients = 20_000

// loadSteps returns the cases with a higher load. An open loop gets a surge. A closed loop gets more clients for the
// whole run, because shorter think times cannot raise its load far.
func (t *Test) loadSteps() (cases []Case) {
	if t.Loads == nil && !t.hasKnownLimit() { // no load is too high for unlimited workers
		return nil
	}
	factors, length := t.factors(), t.For
	if top := factors[len(factors)-1]; t.Loads == nil { // keep the work of the highest step near that of a fault
		shortest := min(2*t.pilot.reaction(), t.affordable(2*maxEvents/top))
		length = min(t.For, roundUp(max(time.Duration(4*float64(t.For)/top), shortest, 1)))
	}
	clients := t.Baseline.Clients.Count
	for _, factor := range factors {
		c := t.during(Load, length)
		c.Factor, c.Sets = factor, []string{fmt.Sprintf("clients.surges=[{at: %v, for: %v, factor: %v}]", c.from, length, factor)}
		if t.closed {
			n := math.Ceil(factor*float64(clients) - 1e-9)
			if n > mostClients {
				t.Notes = append(t.Notes, fmt.Sprintf("The load steps end at %d clients.", mostClients))
				break
			}
			c.from = time.Duration(float64(t.warmUp) * float64(length) / float64(t.For)).Round(time.Microsecond)
			c.Factor, c.to = n/float64(clients), c.from+length
			c.Sets = append(timeline(c.from, c.to+max(length/2, slices.Max(t.Objectives))), fmt.Sprint("clients.count=", int(n)))
		}
		if len(cases) == 0 || c.Factor > cases[len(cases)-1].Factor {
			cases = append(cases, c)
		}
	}
	return cases
}

// factors returns the load steps in rising order. By default they approach the capacity and pass it.
func (t *Test) factors() (factors []float64) {
	if t.Loads != nil {
		return slices.Sorted(slices.Values(t.Loads))
	}
	headroom, shares := t.pilot.roughHeadroom(), []float64{0.25, 0.5, 0.7, 0.8, 0.9, 1.05, 1.3}
	if t.Capacity != nil {
		headroom = t.Capacity.Headroom
	}
	if t.closed || t.Capacity == nil { // a closed loop slows down gradually, and a rough estimate may be too low
		shares = append(shares, 2, 4)
	}
	for _, share := range shares {
		if factor := document.Rounded(share*headroom, 2); factor > 1 {
			factors = append(factors, min(factor, 1e6))
		}
	}
	if len(factors) < 3 {
		factors = append(factors, 1.1, 1.5, 2)
	}
	slices.Sort(factors)
	return factors
}
