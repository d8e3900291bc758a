package services

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// composer fills in the parts of a scenario that follow from its services section, and collects errors.
type composer struct {
	*section
	s        *scenario.Scenario
	problems document.Problems
}

// add reports a problem, unless one was already reported at the same path, below that path, or for the same value. In
// that case the earlier problem is the cause.
func (c *composer) add(v *document.Value, path, got, want string) {
	const searched = 1000 // far more problems than are printed
	p := v.Problem(path, cmp.Or(got, v.String()), want)
	if !slices.ContainsFunc(c.problems[:min(len(c.problems), searched)], func(q document.Problem) bool {
		return inside(q.Path, path) || inside(path, q.Path) && q.Line == p.Line && q.Column == p.Column
	}) {
		c.problems = append(c.problems, p)
	}
}

func inside(path, outer string) bool {
	rest, ok := strings.CutPrefix(path, outer)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// bad reports a problem with the value at path, which is outside the services section.
func (c *composer) bad(path, got, want string) { c.add(c.s.Document().Follow(path), path, got, want) }

// refuse reports a problem if the scenario sets the key at path, which cannot be used together with services.
func (c *composer) refuse(path, want string) {
	if c.s.Document().Given(path) != nil {
		c.bad("$."+path, path+" together with services", want)
	}
}

// wrong reports a validation error from the model.
func (c *composer) wrong(w model.Wrong) {
	if w.Known != nil {
		w.Want += ": " + document.OneOf(w.Unknown, *w.Known)
	} else if w.Unknown != "" {
		w.Want = document.OneOf(w.Unknown, c.names())
	}
	switch {
	case w.Service == model.TheUsers:
		c.bad("$."+w.Path, w.Got, w.Want)
	case w.Path == "":
		k := c.keys[w.Service]
		c.problems = append(c.problems, k.Problem(document.Member("$."+key, k.Name), w.Got, w.Want))
	default:
		within, rest := c.endpointIn(w)
		v, path := c.at(w.Service, within+rest)
		if alone := v.Get("at-once"); alone != nil && len(alone.Items) == 1 { // the model treats this as a plain call
			v, path = c.at(w.Service, within+strings.Replace(rest, "]", "].at-once[0]", 1))
		}
		c.add(v, path, w.Got, w.Want)
	}
}

// endpointIn splits the path of an error after its endpoint, if it has one, and replaces the endpoint's index with its
// name.
func (c *composer) endpointIn(w model.Wrong) (endpoint, rest string) {
	var i int
	if _, err := fmt.Sscanf(w.Path, "endpoints[%d]", &i); err != nil {
		return "", w.Path
	}
	_, rest, _ = strings.Cut(w.Path, "]")
	return document.Member("endpoints", c.services[w.Service].Endpoints.names[i]), rest
}

// surroundings reports keys in the rest of the scenario that conflict with services, or that services require.
func (c *composer) surroundings() {
	c.refuse("nodes", "no such key: set instances on each service")
	c.refuse("regions", "no such key: set zones on each service")
	c.refuse("until", "a duration, or clients.workload.operations")
	c.refuse("clocks.sync", "no such key: services do not read wall clocks")
	c.refuse("availability.window", "no such key: queues carry state from one fault to the next")
	c.refuse("clients.closest", "no such key: the service's balancer chooses the instance")
	c.refuse("clients.near", "no such key: the service's balancer chooses the instance")
	c.refuse("clients.sticky", "no such key: the service's balancer chooses the instance")
	c.refuse("clients.spread", "no such key: the service's balancer chooses the instance")
	c.refuse("clients.preregister", "no such key: services have no sessions")
	c.refuse("clients.lanes", "no such key: in a closed loop, clients.count limits the operations in flight")
	c.refuse("clients.tokens", "no such key: set effects: once on a service to use tokens")
	c.refuse("clients.repeat", "no such key: clients.retry also retries writes")
	if c.s.Network.Matrix == "" {
		c.refuse("clients.regions", "clients.regions only with network.matrix")
	}
	if c.s.Clients != nil {
		const path = "$.clients.retry"
		c.problems = document.Merge(c.problems, c.s.Clients.Retry.Check(c.s.Document().Follow(path), path))
	} else if !slices.ContainsFunc(c.services, func(s service) bool { return s.Own != nil }) {
		c.bad("$.clients", "nothing", "clients that send requests, such as {count: 1, timeout: 1s, workload: {loop: open, rate: 100/s}}")
	}
	ticks := func(s service) bool { return s.Own != nil || s.Health != nil || s.Scale != nil || s.Reports > 0 }
	if c.s.Document().Get("duration") == nil && slices.ContainsFunc(c.services, ticks) {
		c.bad("$.duration", "nothing", "the length of the run, since own, health, scale and reports never stop")
	}
}
