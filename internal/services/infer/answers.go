package infer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"lightcone/internal/input/document"
	"lightcone/internal/services/assumed"
	"lightcone/internal/text/quote"
)

// aliases returns the names by which the options can select a service.
func (s *Service) aliases() []string {
	if s.displaced {
		return []string{s.Name}
	}
	return []string{s.Name, s.original}
}

// forService returns the value that an option gives for a service by its name.
func forService[T any](values map[string]T, s *Service) (value T, ok bool) {
	for _, name := range s.aliases() {
		if value, ok = values[name]; ok && name != "" {
			return value, true
		}
	}
	var none T
	return none, false
}

// forCall returns the value that an option gives for "caller:callee", or else for the callee.
func forCall[T any](values map[string]T, e edge) (value T, ok bool) {
	if len(values) == 0 {
		return value, false
	}
	for _, name := range e.aliases() {
		if value, ok = values[name]; ok {
			return value, true
		}
	}
	return forService(values, e.to)
}

func (e edge) aliases() (names []string) {
	for _, from := range e.from.aliases() {
		for _, to := range e.to.aliases() {
			names = append(names, from+":"+to)
		}
	}
	return names
}

// clientsName returns the name by which Options.Retries selects the clients.
func (m *Model) clientsName() string {
	if slices.ContainsFunc(m.Services, func(s *Service) bool { return s.Name == "clients" }) {
		return "users"
	}
	return "clients"
}

// eachEdge visits the calls of all services, except the deliveries of queues.
func (m *Model) eachEdge(visit func(edge, *Endpoint, *Call)) {
	for _, s := range m.Services {
		for _, e := range s.Endpoints {
			if s.role != queue {
				e.eachCall(func(c *Call) { visit(edge{s, c.To.Service}, e, c) })
			}
		}
	}
}

// checkNames reports the options that name no service or call.
func (b *builder) checkNames() error {
	var services, calls []string
	isService := map[string]bool{"": true}
	isCall := map[string]bool{"": true} // by the name of the call or of its callee
	isAwaited := map[string]bool{"": true}
	for _, s := range b.Services {
		services = append(services, s.Name)
		for _, name := range s.aliases() {
			isService[name] = true
		}
	}
	b.eachEdge(func(e edge, _ *Endpoint, c *Call) {
		if name := e.aliases()[0]; !isCall[name] {
			calls = append(calls, name)
		}
		for _, name := range slices.Concat(e.aliases(), e.to.aliases()) {
			isCall[name] = true
			isAwaited[name] = isAwaited[name] || !c.Async
		}
	})
	var errs []error
	check := func(flag string, given []string, ofCalls bool) {
		for _, name := range given {
			switch {
			case flag == "fallback" && isCall[name] && !isAwaited[name] && b.Fallbacks[name]:
				errs = append(errs, fmt.Errorf("--fallback names %q, but no request waits for those calls, want a call that is awaited", name))
			case !ofCalls && isService[name], ofCalls && isCall[name], flag == "retries" && name == b.clientsName():
			case isService[name]:
				errs = append(errs, fmt.Errorf("--%s names %q, which no service calls in the traces, want a callee or caller:callee", flag, name))
			case ofCalls:
				errs = append(errs, fmt.Errorf("--%s names %q, which is not a service or a call in the traces, want %s",
					flag, name, document.OneOf(name, slices.Concat(services, calls))))
			default:
				errs = append(errs, fmt.Errorf("--%s names %q, which is not a service in the traces, want %s",
					flag, name, document.OneOf(name, services)))
			}
		}
	}
	check("workers", slices.Sorted(maps.Keys(b.Workers)), false)
	check("instances", slices.Sorted(maps.Keys(b.Instances)), false)
	check("health-checks", slices.Sorted(maps.Keys(b.HealthChecks)), false)
	check("timeout", slices.Sorted(maps.Keys(b.Timeouts)), true)
	check("fallback", slices.Sorted(maps.Keys(b.Fallbacks)), true)
	check("retries", slices.Sorted(maps.Keys(b.Retries)), true)
	return errors.Join(errs...)
}

// answerCalls sets the fallbacks, retries and timeouts that the options give, and marks those that neither the options
// nor the traces give.
func (b *builder) answerCalls() {
	traffic := map[string]map[edge]float64{} // by the words of a mark: the calls per entry request that it applies to
	var edges []edge
	seen := map[edge]bool{}
	b.eachEdge(func(e edge, from *Endpoint, c *Call) {
		b.answerFallback(e, c)
		b.answerRetries(e, c)
		timeout, known := b.timeouts[route{e, c.To}]
		c.timeout = timeout
		if !known && !b.noTimeouts() {
			c.assumed = append(c.assumed, assumed.NoTimeout)
		}
		for _, words := range c.assumed {
			if traffic[words] == nil {
				traffic[words] = map[edge]float64{}
			}
			traffic[words][e] += from.visits * c.Probability
		}
		if !seen[e] {
			seen[e] = true
			edges = append(edges, e)
		}
	})
	report := func(words, format string) {
		list := slices.DeleteFunc(slices.Clone(edges), func(e edge) bool { return traffic[words][e] == 0 })
		slices.SortStableFunc(list, func(x, y edge) int { return cmp.Compare(traffic[words][y], traffic[words][x]) })
		var names []string
		for _, e := range list {
			names = append(names, e.aliases()[0])
		}
		if names != nil {
			b.assume(format, some(names))
		}
	}
	report(assumed.NoFallback, "A request fails if one of these calls does, since the traces show no fallback for them: %s (--fallback).")
	report(assumed.NoRetries, "These calls are not retried, since the traces show no failure of them: %s (--retries).")
	report(assumed.RetryLimit, "The traces show retries of these calls, but not their policy and limit: %s (--retries).")
	report(assumed.NoTimeout, "These calls have no timeout: %s (--timeout).")
	b.answerClients()
}

// noTimeouts reports whether the options say that only the calls that they name have timeouts.
func (b *builder) noTimeouts() bool {
	timeout, given := b.Timeouts[""]
	return given && timeout == 0
}

func (b *builder) answerFallback(e edge, c *Call) {
	if c.Async {
		return
	}
	given, ok := forCall(b.Fallbacks, e)
	if !ok && c.fallbackSeen {
		return
	}
	if !ok {
		given, ok = b.Fallbacks[""]
	}
	if c.fallbackSeen && given != c.Fallback {
		b.warn("--fallback contradicts what the traces show of failed calls from %s to %s.", e.from.Name, c.To.Label())
	}
	c.Fallback = given
	if !ok {
		c.assumed = append(c.assumed, assumed.NoFallback)
	}
}

func (b *builder) answerRetries(e edge, c *Call) {
	retries, ok := forCall(b.Retries, e)
	if !ok && !c.retriesSeen {
		retries, ok = b.Retries[""]
	}
	switch {
	case ok && retries == 0:
		c.Attempts = 0
	case ok:
		c.Attempts = retries + 1
	case c.Attempts > 0:
		c.assumed = append(c.assumed, assumed.RetryLimit)
	case !c.retriesSeen:
		c.assumed = append(c.assumed, assumed.NoRetries)
	}
}

// answerClients sets what the options say about the clients, whose side of a request no server span shows.
func (b *builder) answerClients() {
	if _, ok := b.Timeouts[""]; !ok {
		b.clientsAssumed = append(b.clientsAssumed, assumed.NoTimeout)
		b.assume("The clients have no timeout (--timeout).")
	}
	retries, ok := b.Retries[b.clientsName()]
	if !ok {
		retries, ok = b.Retries[""]
	}
	b.clientRetries = retries
	if !ok {
		b.clientsAssumed = append(b.clientsAssumed, assumed.NoRetries)
		b.assume("The clients do not retry (--retries %s).", quote.ShellUnlessPlain(b.clientsName()+"=N", "_.-:/="))
	}
}
