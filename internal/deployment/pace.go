package deployment

import (
	"math"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// pace holds the times of a point's runs, which follow from the timeouts of the protocol and of the clients.
type pace struct {
	detection time.Duration // how long the protocol takes to suspect a server
	expiry    time.Duration // the time after which all of its timeouts and leases have run out; at least detection
	settles   time.Duration // the longest failover by the protocol's guarantee; 0 if it has none
	lag       time.Duration // of its replication
	timeout   time.Duration // of one attempt of a client

	start    time.Duration // of the clients; the leader has been placed by then
	watched  time.Duration // the time after the fault that is nearly always enough; its second half is measured
	longest  time.Duration // the time after which a service that is still down counts as down for good
	patience time.Duration // the time that the last measured operations get to finish
}

func paceOf(s *scenario.Scenario, in declare.Instance) pace {
	p := pace{timeout: time.Duration(s.Clients.Timeout)}
	p.detection = p.timeout
	if in.Progress != nil {
		p.settles = in.Progress.Settles
		p.lag = in.Progress.Lag
	}
	if in.Progress != nil && s.Declaration().LeadingRole() != "" {
		p.detection = max(2*in.Progress.Hears, p.settles/declare.Elections, time.Microsecond)
	}
	p.expiry = max(p.detection, longestTimer(s, in))

	p.start = max(6*p.detection, 3*p.expiry, 4*p.timeout)
	p.watched = max(8*p.detection, 4*p.expiry, 20*p.timeout, enoughOperations(s))
	p.longest = max(p.settles, 9*p.watched)
	p.patience = 4 * p.timeout
	if deadline := time.Duration(s.Clients.Deadline); deadline > 0 {
		p.patience = min(deadline, 10*p.timeout)
	}
	return p
}

// longestTimer returns the longest timeout or lease of a protocol. Until that has expired, a doomed service may still work.
func longestTimer(s *scenario.Scenario, in declare.Instance) (longest time.Duration) {
	if in.Progress != nil && (in.Progress.Failover > 0 || s.Declaration().LeadingRole() == "") {
		return in.Progress.Failover
	}
	// The store does not say, so any of its timers may be a lease. A very long one is a way to turn something off.
	const longestLease = 10 * time.Minute
	for _, t := range timersOf(s) {
		if t.value <= longestLease {
			longest = max(longest, t.value)
		}
	}
	return longest
}

// timer is a parameter of a protocol that decides its outages.
type timer struct {
	name  string
	value time.Duration
}

func (t timer) String() string { return t.name + " " + amount.Short(t.value) }

func timersOf(s *scenario.Scenario) (timers []timer) {
	values := document.ParamsFormulaic(s.Params)
	for _, name := range s.Declaration().Starter.Timers {
		seconds, _ := values[document.Identifier(name)].(float64)
		timers = append(timers, timer{name, time.Duration(math.Round(seconds * 1e9))})
	}
	return timers
}

// enoughOperations returns the time in whose second half a client starts about twenty operations.
func enoughOperations(s *scenario.Scenario) time.Duration {
	const operations = 2 * 20
	w := s.Clients.Workload
	interval := 0.0
	switch {
	case w.Rate != nil && *w.Rate > 0:
		interval = float64(time.Second) / float64(*w.Rate)
	case w.Think != nil:
		interval, _ = w.Think.Dist.Moments()
	}
	return time.Duration(min(operations*interval, float64(24*time.Hour))).Round(time.Second)
}

// faultAt returns the time of a run's first fault. The clients have their sessions by then, and have been writing for
// longer than the lag.
func (p pace) faultAt(seed uint64) time.Duration {
	return p.start + max(4*p.timeout, p.lag+2*p.timeout) + p.phase(seed)
}

// phase returns a part of the detection time. Heartbeats may follow a fixed schedule, and a fault that always came just
// after one would bias the outage. Multiples of the golden ratio spread evenly over any shorter period.
func (p pace) phase(seed uint64) time.Duration {
	_, fraction := math.Modf(float64(float64(seed%(1<<20)) * math.Phi))
	const steps = 1000
	return p.detection / steps * time.Duration(fraction*steps)
}
