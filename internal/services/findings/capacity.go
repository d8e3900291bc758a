package findings

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/services/model"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// Capacity is the result of a load test: the highest steady load that a system sustains, and what limits it. The zero
// value means that the test gave no reliable result.
type Capacity struct {
	Rate, Peak float64 // operations per second: the highest sustainable load, and the run's peak offered load
	Service    int     // the bottleneck, in System.Services
	Limit      Limit
	Hold       time.Duration // how long a request holds a worker of the bottleneck, near the limit
	Waits      bool          // more than half of Hold is spent waiting for calls or the network
	Instances  []int         // by service: how many instances its scaling group had in the test; 0 without one
	Faults     Faults
	// EarlyTimeouts indicates that timeouts rise gradually from well below the limit. Such timeouts are not treated as
	// the limit.
	EarlyTimeouts bool
}

// Limit is what happens when the load exceeds a Capacity.
type Limit string

// The limits.
const (
	QueueGrows   Limit = "a queue grows"
	Sheds        Limit = "more than 1 % of requests are shed"
	RateLimited  Limit = "its rate limit rejects more than 1 % of requests"
	TimesOut     Limit = "queueing makes more than 1 % of requests time out"
	BulkheadFull Limit = "a bulkhead refuses more than 1 % of calls"
)

// Faults says which of a run's faults were active during its load test.
type Faults uint8

// The cases of Faults.
const (
	NoFaults      Faults = iota // the run had none
	WithoutFaults               // none of the run's faults
	LastingFaults               // the slowdowns, error faults and crashes that last to the end of the run
)

// Headroom returns the factor by which the peak load can grow; NaN if that is not known.
func (c *Capacity) Headroom() float64 {
	if c.Rate == 0 {
		return math.NaN()
	}
	return c.Rate / c.Peak
}

// Measures returns the metrics of a load test of a system. For the zero Capacity, the metrics have no values.
func (c *Capacity) Measures(system *services.System) []result.Measure {
	known := func(name, unit string, value float64) result.Measure {
		if c.Rate == 0 {
			value = math.NaN()
		}
		return declare.Plain(name, unit, value, 1)
	}
	list := []result.Measure{known(HeadroomName, "times the peak load", c.Headroom()), known(CapacityName, "1/s", c.Rate),
		known(PeakLoadName, "1/s", c.Peak), known(HoldTimeName, "ms", float64(c.Hold)/1e6)}
	for s, service := range system.Services {
		is := 0.0
		if s == c.Service {
			is = 1
		}
		list = append(list, known(service.Name+": "+BottleneckName, "of runs", is))
		if service.Scale != nil {
			n := 0
			if s < len(c.Instances) {
				n = c.Instances[s]
			}
			list = append(list, known(service.Name+": instances in the load test", "instances", float64(n)))
		}
	}
	return list
}

// Finding names the bottleneck and the headroom; it is empty if they are not known.
func (c *Capacity) Finding(system *services.System) string {
	if c.Rate == 0 {
		return ""
	}
	var sizes []string
	for s, n := range c.Instances {
		if n > 0 {
			sizes = append(sizes, prose.Count(n, "instance")+" of "+oneLine(system.Services[s].Name))
		}
	}
	lead := [...]string{"The", "Without faults, the", "With the faults that are still active at the end, the"}[c.Faults]
	holds := when(c.Hold > 0 && c.Limit != RateLimited, ", where a request holds a worker for "+lasting(c.Hold)+when(c.Waits, ", mostly waiting for calls or the network"))
	return fmt.Sprintf("%s bottleneck is %s%s. Headroom is %s: the load peaks at %s operations/s, and above %s/s %s%s.%s",
		lead, oneLine(system.Services[c.Service].Name), holds, number(c.Headroom()), number(c.Peak), number(c.Rate), c.Limit,
		when(sizes != nil, " (with "+prose.And(sizes)+")"), when(c.EarlyTimeouts, " Requests time out at lower loads too."))
}
