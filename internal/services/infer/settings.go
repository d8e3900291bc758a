package infer

import (
	"fmt"
	"time"

	"lightcone/internal/services/assumed"
	"lightcone/internal/services/model"
)

// builder holds the state of Infer.
type builder struct {
	*Model
	Options
	log       *log
	endpoints []*Endpoint // by operation
	arrivals  arrivals
	timeouts  map[route]time.Duration // those that are known; 0 for none
}

// size sets the instances, workers and health checks.
func (b *builder) size(seen map[*Service]occupancy) {
	var noWorkers, noInstances, noHealth []string
	most := min(services.MaxInstances, 90_000/len(b.Services)) // a scenario has at most 100,000 instances
	for _, s := range b.Services {
		o := seen[s]
		s.Instances, _ = setting(b.Instances, s)
		if s.Instances == 0 {
			s.Instances = min(max(o.instances, 1), most)
			s.instancesCounted = o.instances > 0
			if !s.instancesCounted {
				s.assumed = append(s.assumed, assumed.OneInstance)
				noInstances = append(noInstances, s.Name)
			}
		}
		var given bool
		if s.health, given = setting(b.HealthChecks, s); !given {
			s.assumed = append(s.assumed, assumed.NoHealthChecks)
			if s.Instances > 1 { // a single instance gets all calls in any case
				noHealth = append(noHealth, s.Name)
			}
		}
		s.Workers, _ = setting(b.Workers, s)
		if s.workersAssumed = s.Workers == 0; s.workersAssumed {
			s.Workers = ampleWorkers(max(float64(o.peak), s.busyWorkers(b.Model.Rate)/float64(s.Instances)))
			if s.role != queue { // a queue's workers only accept messages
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
	if len(noHealth) > 0 {
		b.assume("No health checks take a dead instance of %s out of service (--health-checks).", some(noHealth))
	}
}

// setting returns what an option says about a service, by name or as the default. The default does not apply to a queue.
func setting[T any](values map[string]T, s *Service) (value T, ok bool) {
	if value, ok = forService(values, s); !ok && s.role != queue {
		value, ok = values[""]
	}
	return value, ok
}

// warnOfLoad warns if the traces, which were taken at the measured rate, include queueing, and if the scenario's rate
// overloads a service.
func (b *builder) warnOfLoad(seen map[*Service]occupancy, measured float64) {
	var slower, busy, overloaded []string
	hasAllRequests := b.sampledShare() >= 1 && b.arrivals.limited == 0
	for _, s := range b.Services {
		waitsAreLeftOut := s.showsQueue && hasAllRequests // a sample does not show who has waited for an untraced request
		if seen[s].slowdown > 0 && !waitsAreLeftOut {
			slower = append(slower, fmt.Sprintf("%s (%.1f times)", s.Name, seen[s].slowdown))
		}
		if s.workersAssumed { // a utilization would follow from the guess alone
			continue
		}
		workers := float64(s.Workers) * float64(s.Instances)
		if load := s.busyWorkers(measured) / workers; load > 0.5 && !waitsAreLeftOut {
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
