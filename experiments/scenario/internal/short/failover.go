package short

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// This file has the defaults that follow the protocol's timers: when the clients start, and how long a run lasts.

// leaderTimers says how long a protocol's timers make it wait for a leader. Both times are 0 if it has no leader.
type leaderTimers struct {
	election time.Duration // at the start of a run; 0 if the first leader is appointed
	failover time.Duration
}

// FailoverTime returns how long a protocol's timers may delay a failover, or 0 if it has no leader or does not say.
func FailoverTime(p declare.Protocol, in declare.Instance) time.Duration {
	if p.LeadingRole() == "" || in.Progress == nil {
		return 0
	}
	return cmp.Or(in.Progress.Failover, in.Progress.Settles/declare.Elections)
}

// firstElection returns the time by which the first leader is nearly always elected.
func (x *expander) firstElection() time.Duration {
	const elections = 3 // the first ones may end in split votes
	return elections * x.slowestTimers().election
}

// chosenTimes returns the times after 0s at which the user has put a fault or GST, at any point of a sweep.
func (x *expander) chosenTimes() (times []time.Duration) {
	const gst = "network.timing.gst"
	times = x.variedDurations(gst)
	if x.preset == nil || !x.preset.isOurs(gst) {
		times = appendPositive(times, x.root.Given(gst))
	}
	times = append(times, faultTimes(x.root.Get("faults"))...)
	for _, f := range x.shared() {
		times = append(times, f.faultTimes...)
	}
	return times
}

// durationForFailover returns a duration whose first third, before a fault without a time, outlasts the first election. The
// rest then has room for several attempts at a failover. The result is 0 if the usual duration is enough.
func (x *expander) durationForFailover(usual time.Duration) time.Duration {
	const failovers = 12
	// A longer timeout is a way to turn failovers off, and nobody wants to wait for a run that outlasts it.
	const longestTimeout = 10 * time.Minute

	failover := x.slowestTimers().failover
	if failover > longestTimeout || failovers*failover <= usual {
		return 0
	}
	return (failovers*failover + time.Minute - 1).Truncate(time.Minute)
}

// slowestTimers returns the protocol's timers, or the longest ones in the document's sweep.
func (x *expander) slowestTimers() leaderTimers {
	if !x.has(roomForFailover) {
		return leaderTimers{}
	}
	if x.leaderTimers != nil {
		return *x.leaderTimers
	}
	own := x.timersAt(x)
	factors := slices.DeleteFunc(x.shared(), func(f *factor) bool { return !f.changesTimers })
	electionAt := func(point *expander) time.Duration { return x.timersAt(point).election }
	failoverAt := func(point *expander) time.Duration { return x.timersAt(point).failover }
	x.leaderTimers = &leaderTimers{
		election: x.overSweep(own.election, factors, &x.Slowest.election, electionAt),
		failover: x.overSweep(own.failover, factors, &x.Slowest.failover, failoverAt),
	}
	return *x.leaderTimers
}

// timersAt returns the timers of one point of x's sweep, or of x itself. It leaves the point unchanged.
func (x *expander) timersAt(point *expander) leaderTimers {
	p, ok := x.Protocol(point.root)
	if !ok || p.LeadingRole() == "" {
		return leaderTimers{}
	}
	trial := &expander{Context: x.Context, root: generated("{}", point.root), written: x.written, applied: point.applied, pace: x.networkPace()}
	trial.Factors = x.Factors // a timer may follow the levels of another
	for _, key := range []string{"protocol", "params", "timers"} {
		if v := point.root.Get(key); v != nil {
			add(trial.root, key, v.Clone())
		}
	}
	trial.params()
	trial.timers()
	trial.tick()

	// The other parameters have not been validated yet, and may need another number of nodes.
	params := p.Params()
	if given := trial.root.Get("params"); given != nil {
		given.Keys = slices.DeleteFunc(given.Keys, func(k *document.Key) bool { return durationOf(k.Value) <= 0 })
		new(document.Decoder).Into(given, params, "$")
	}
	_, nodes := Smallest(p)
	instance, err := p.Build(params, nodes)
	if err != nil { // validation reports it
		return leaderTimers{}
	}
	timers := leaderTimers{failover: FailoverTime(p, instance)}
	if instance.Majority > 0 {
		timers.election = timers.failover
	}
	return timers
}
