package services

import (
	"slices"

	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// idleAdditions reports each service and endpoint that an override adds although nothing uses it. Such an override
// changes no result, so its name is almost certainly misspelled.
func (c *composer) idleAdditions() {
	used := c.used()
	for i, k := range c.keys {
		s := &c.system.Services[i]
		path := document.Member("$."+key, k.Name)
		busy := s.Own != nil || s.Replica != nil // such a service works without being called
		if k.Grafted() && !busy && !used[model.Entry{To: s.Name}] {
			c.idle(k, path, "service", c.keys)
			continue
		}
		endpoints := k.Value.Get("endpoints")
		if endpoints == nil {
			continue
		}
		for j, e := range endpoints.Keys {
			background := busy && j == 0
			if e.Grafted() && !background && !used[model.Entry{To: s.Name, Endpoint: e.Name}] {
				c.idle(e, document.Member(path+".endpoints", e.Name), "endpoint", endpoints.Keys)
			}
		}
	}
}

// idle reports the key of an unused service or endpoint, and suggests one of its siblings.
func (c *composer) idle(k *document.Key, path, what string, siblings []*document.Key) {
	var written []string
	for _, other := range siblings {
		if !other.Grafted() {
			written = append(written, document.Shorten(other.Name, model.MaxName))
		}
	}
	want := "a call to it"
	if written != nil {
		want = document.OneOf(k.Name, written) + "; to add a new " + what + ", also add a call to it"
	}
	got := document.Shorten(k.Name, model.MaxName) + ", a new " + what + " that nothing calls"
	c.problems = append(c.problems, k.Problem(path, got, want))
}

// used returns the endpoints that users or services call. It also holds their services, without an endpoint.
func (c *composer) used() map[model.Entry]bool {
	used := map[model.Entry]bool{}
	use := func(to, endpoint string) {
		used[model.Entry{To: to}] = true
		used[model.Entry{To: to, Endpoint: endpoint}] = true
	}
	if len(c.system.Services) == 0 {
		return used
	}
	for _, e := range c.system.AllEntries() {
		use(e.To, e.Endpoint)
	}
	for i := range c.system.Services {
		s := &c.system.Services[i]
		steps := slices.Clone(s.Calls)
		for _, e := range s.Endpoints {
			steps = append(steps, e.Calls...)
		}
		for _, step := range steps {
			for _, call := range step.Calls {
				use(call.To, call.Endpoint)
			}
		}
		if s.Job != nil && s.Job.Checkpoint != nil {
			use(s.Job.Checkpoint.To, s.Job.Checkpoint.Endpoint)
		}
		if s.Replica != nil {
			use(s.Replica.Of, "")
		}
	}
	return used
}
