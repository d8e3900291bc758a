package infer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"lightcone/experiments/document"
	"lightcone/protocols/services"
)

// builder holds the state of Infer.
type builder struct {
	*Model
	Options
	log       *log
	endpoints []*Endpoint // by operation
	arrivals  arrivals
}

// checkNames reports the options that name no service.
func (b *builder) checkNames() error {
	var names []string
	known := map[string]bool{"": true}
	for _, s := range b.Services {
		names, known[s.Name], known[s.original] = append(names, s.Name), true, true
	}
	var errs []error
	check := func(flag string, given []string) {
		for _, name := range given {
			if !known[name] {
				errs = append(errs, fmt.Errorf("--%s names %q, which is not a service in the traces, want %s", flag, name, document.OneOf(name, names)))
			}
		}
	}
	check("workers", slices.Sorted(maps.Keys(b.Workers)))
	check("instances", slices.Sorted(maps.Keys(b.Instances)))
	check("timeout", slices.Sorted(maps.Keys(b.Timeouts)))
	return errors.Join(errs...)
}

func option[T comparable](values map[string]T, s *Service) T {
	return cmp.Or(values[s.Name], values[s.original])
}

// size sets the instances, workers and timeouts.
func (b *builder) size(seen map[*Service]occupancy) {
	var noWorkers, noInstances []string
	most := min(services.MaxInstances, 90_000/len(b.Services)) // a scenario has at most 100,000 instances
	for _, s := range b.Services {
		b.applyOptions(s)
		o, listed := seen[s], s.role != queue // a queue's workers only accept messages
		if s.Instances == 0 {
			if s.Instances, s.instancesCounted = min(max(o.instances, 1), most), o.instances > 0; listed && o.instances == 0 {
				noInstances = append(noInstances, s.Name)
			}
		}
		if s.workersAssumed = s.Workers == 0; s.workersAssumed {
			if s.Workers = ampleWorkers(max(float64(o.peak), s.busyWorkers(b.Model.Rate)/float64(s.Instances))); listed {
				noWorkers = append(noWorkers, s.Name)
			}
		}
	}
	if len(noWorkers) > 0 {
		b.assume("No request waits for a worker at %s. Give the real numbers (--workers) before you raise the load.", some(noWorkers))
	}
	if len(noInstances) > 0 {
		b.assume("There is one instance of %s, since the spans name no hosts (--instances).", some(noInstances))
	}
	if len(b.Timeouts) == 0 {
		b.assume("Calls have no timeouts (--timeout).")
	}
}

// applyOptions sets what the options say about a service. The defaults do not apply to a queue.
func (b *builder) applyOptions(s *Service) {
	s.Workers, s.Instances = option(b.Workers, s), option(b.Instances, s)
	if s.role == queue {
		return
	}
	s.Workers, s.Instances = cmp.Or(s.Workers, b.Workers[""]), cmp.Or(s.Instances, b.Instances[""])
	for _, e := range s.Endpoints {
		e.eachCall(func(c *Call) { c.timeout = option(b.Timeouts, c.To.Service) })
	}
}

// warnOfLoad warns if the traces, which were taken at the measured rate, include queueing, and if the scenario's rate
// overloads a service.
func (b *builder) warnOfLoad(seen map[*Service]occupancy, measured float64) {
	var slower, busy, overloaded []string
	for _, s := range b.Services {
		if seen[s].slowdown > 0 {
			slower = append(slower, fmt.Sprintf("%s (%.1f times)", s.Name, seen[s].slowdown))
		}
		workers := float64(s.Workers) * float64(s.Instances)
		if load := s.busyWorkers(measured) / workers; load > 0.5 {
			busy = append(busy, fmt.Sprintf("%s (%.0f %%)", s.Name, 100*load))
		}
		if load := s.busyWorkers(b.Model.Rate) / workers; load >= 1 {
			overloaded = append(overloaded, fmt.Sprintf("%s (%.0f %%)", s.Name, 100*load))
		}
	}
	const advice = "Their times then include queueing, which the scenario counts as work. Import traces taken at low load if you can."
	if len(slower) > 0 {
		b.warn("The traces were taken under load: requests took longer when others were in flight at %s. "+advice, some(slower))
	} else if len(busy) > 0 {
		b.warn("The traces were taken under load: requests in flight filled more than half of the workers at %s. "+advice, some(busy))
	}
	if len(overloaded) > 0 {
		b.warn("At %s requests per second, the scenario overloads %s. Check --workers, --instances and the rate.", decimal(b.Model.Rate, 3), some(overloaded))
	}
}

// setDuration makes the run long enough for its percentiles, and short enough to take a second or two.
func (b *builder) setDuration(order []*Endpoint) {
	var visits, slow float64
	for _, e := range order {
		visits += e.visits
	}
	for _, entry := range b.Entries {
		slow = max(slow, percentile(entry.Latencies, 99).Seconds())
	}
	requests := min(max(200_000/visits, 100), 10_000)
	affordable := 500_000 / visits / b.Model.Rate
	b.Duration = roundUp(max(requests/b.Model.Rate, min(10*slow, affordable), 3*slow))
	if slow > b.Duration.Seconds()/1000 {
		b.WarmUp = min(roundUp(slow), b.Duration/2)
	}
}
