package short

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// This file fits the timers that "timers: auto" chooses to those that the user has set. It knows a timer by its name.

// A timer is one of a protocol's Starter.Timers.
type timer struct {
	name     string
	standard time.Duration // the protocol's default
	value    time.Duration
	isGiven  bool   // params has it
	leader   string // the given parameter that its value follows, or ""
}

// timerList holds the timers of a protocol.
type timerList []*timer

// get returns the timer with a name, or nil.
func (l timerList) get(name string) *timer {
	i := slices.IndexFunc(l, func(t *timer) bool { return t.name == name })
	if i < 0 {
		return nil
	}
	return l[i]
}

// cause returns the given parameter that decides the timer, which may be the timer itself, or "" if it is only scaled.
func (t *timer) cause() string {
	if t.isGiven {
		return t.name
	}
	return t.leader
}

// follow gives the timer a value because of a given parameter, unless the user has set the timer too. t may be nil.
func (t *timer) follow(leader string, value time.Duration) {
	if t != nil && !t.isGiven {
		t.leader = leader
		t.value = value
	}
}

// isUsualTimer reports whether other timers can be computed from a duration, without overflowing or rounding to 0.
func isUsualTimer(d time.Duration) bool { return d >= time.Microsecond && d <= 365*24*time.Hour }

// scaledTimers returns a protocol's timers, with the values of params or else with their defaults times a factor.
func (x *expander) scaledTimers(p declare.Protocol, factor int64) (timers timerList) {
	defaults := document.ParamsFormulaic(p.Params())
	for _, name := range p.Starter.Timers {
		seconds, _ := defaults[document.Identifier(name)].(float64) // the catalog has checked that it is a duration
		t := &timer{name: name, standard: time.Duration(math.Round(seconds * 1e9))}
		t.value = t.standard * time.Duration(factor)
		if given := x.root.Get("params"); given != nil && given.Key(name) != nil {
			t.isGiven = true
			t.value = durationOf(given.Get(name))
		}
		timers = append(timers, t)
	}
	return timers
}

// longestInSweep returns the value of a timer or, if a sweep varies it, its longest level. A timeout that must outlast the
// timer then does not jump between two points.
func (x *expander) longestInSweep(t *timer) time.Duration {
	levels := slices.DeleteFunc(x.variedDurations("params."+t.name), func(d time.Duration) bool { return !isUsualTimer(d) })
	return slices.Max(append(levels, t.value))
}

// fitElections fits Raft's timers. All of them follow election-min, as they follow election-timeout. election-min itself changes
// only if another timer rules its value out, since the network decides how short it may be.
func (x *expander) fitElections(timers timerList) {
	shortest := timers.get("election-min")
	longest := cmp.Or(timers.get("election-max"), new(timer))
	heartbeat := timers.get("heartbeat")
	tick := cmp.Or(timers.get("tick"), new(timer))
	if shortest == nil || heartbeat == nil {
		return
	}
	shortest.value = cmp.Or(shortest.value, shortest.standard) // 0s means the default
	hasLongest := longest.isGiven && isUsualTimer(longest.value)
	hasTick := tick.isGiven && isUsualTimer(tick.value)

	if hasLongest && longest.value < shortest.value {
		shortest.follow(longest.name, longest.value/2)
	}
	if shortest.cause() != "" && isUsualTimer(shortest.value) {
		heartbeat.follow(shortest.cause(), heartbeatFor(shortest.value))
	}
	if hasTick && heartbeat.value < tick.value {
		heartbeat.follow(tick.name, tick.value)
	}

	if heartbeat.cause() != "" && isUsualTimer(heartbeat.value) {
		interval := x.longestInSweep(heartbeat)
		margin := max(tick.value, time.Nanosecond) // the timeout must be at least one tick longer
		if tick.isGiven && !hasTick {
			margin = interval // as with tick: heartbeat
		}
		if interval+margin > shortest.value {
			timeout := 3 * interval
			if hasLongest {
				timeout = min(timeout, (interval+longest.value)/2) // leaves a range to choose from
			}
			shortest.follow(heartbeat.cause(), timeout)
		}
	}

	if !isUsualTimer(shortest.value) { // validation reports an invalid one
		return
	}
	if shortest.cause() != "" {
		longest.follow(shortest.cause(), 2*shortest.value)
	}
	if cause := cmp.Or(shortest.cause(), heartbeat.cause()); cause != "" {
		tick.follow(cause, tickFor(shortest.value, heartbeat.value))
	}
}

// fitPeriod fits the timer "timeout" and a periodic timer that must fire several times within it. A shorter timeout shortens the
// period in proportion. A longer one leaves it alone, since a long timeout is also a way to turn timeouts off.
func (x *expander) fitPeriod(timers timerList, name string) {
	timeout := timers.get("timeout")
	period := timers.get(name)
	if timeout == nil || period == nil || period.standard <= 0 || timeout.standard <= period.standard {
		return
	}
	periods := timeout.standard / period.standard
	timeout.value = cmp.Or(timeout.value, timeout.standard) // 0s means the default
	if timeout.isGiven && isUsualTimer(timeout.value) && timeout.value/periods < period.value {
		period.follow(timeout.name, truncated(timeout.value/periods))
	}
	if period.isGiven && isUsualTimer(period.value) && x.longestInSweep(period) >= timeout.value {
		timeout.follow(period.name, periods*x.longestInSweep(period))
	}
}

// fitPingToLease shortens the pings that renew a lease, if the lease would end between two of them.
func (x *expander) fitPingToLease(timers timerList) {
	const renewals = 3
	lease := durationOf(x.root.Given("params.lease"))
	if ping := timers.get("ping"); ping != nil && isUsualTimer(lease) && lease <= ping.value {
		ping.follow("lease", truncated(lease/renewals))
	}
}
