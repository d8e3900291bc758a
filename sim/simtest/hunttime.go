package simtest

import (
	"context"
	"fmt"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// timeScale returns the line of a pass that says how the faults were timed.
func (h *hunt) timeScale() string {
	p := h.hunter.profile
	scale := "time scale: " + prose.And(prose.Strings(p.Scales(), func(d time.Duration) string { return brief.Time(d).String() }))
	advice := h.advise("; if the main timeout is much longer, set %s", "TimeScale")
	switch {
	case h.hunter.model.TimeScale > 0:
		return scale + h.advise(", from %s", "TimeScale")
	case len(p.Scales()) > 1:
		return scale + ", which share the budget" + h.advise("; to spend it all on the main timeout, set %s", "TimeScale")
	case p.CountsTicks:
		return scale + ", counted in ticks" + advice
	case len(p.Timers) == 0:
		return scale + ", the default without timers"
	}
	return scale + ", from the timers" + advice
}

// settleAdvice returns a line that says whether more time would cure a liveness failure. It returns "" for any other
// failure, and if the protocol has stopped for good.
func (h *hunt) settleAdvice(ctx context.Context, failed search.Run) string {
	a := attemptOf(failed.Outcome)
	if a.res.Verdict != sim.Liveness && a.res.Verdict != sim.Undecided || a.stopped {
		return ""
	}
	res := a.res
	if ctx.Err() == nil {
		if longer, err := h.attempt(withLongerSettle(failed), watch{ctx: ctx}); err == nil {
			res = longer.res
		}
	}
	var heldAt sim.Time
	for _, p := range res.Properties {
		if p.Mode == sim.Always && p.Verdict == sim.Undecided { // more time does not help a checker that gave up
			return ""
		}
		if p.Mode != sim.Eventually {
			continue
		}
		if p.Verdict != sim.Pass {
			return fmt.Sprintf("still violated %v after the faults ended", brief.Time(res.Now.Sub(a.end))) +
				h.advise("; if the protocol needs longer, raise %s", "Settle")
		}
		heldAt = max(heldAt, p.Time)
	}
	if heldAt < a.res.Now { // the run was waiting for Property.EachNode, whose time is not recorded
		heldAt = res.Now
	}
	return fmt.Sprintf("the run passes if it gets %v after the faults", brief.Time(heldAt.Sub(a.end))) +
		h.advise("; if the protocol may take that long, raise %s", "Settle")
}

// withLongerSettle returns the trial of a run with much more time for its liveness properties, but with limited work.
func withLongerSettle(failed search.Run) search.Trial {
	const (
		timeFactor  = 100
		maxTime     = 365 * 24 * time.Hour // keeps the product within the range of sim.Time
		eventFactor = 4
		minEvents   = 50_000
	)
	a := attemptOf(failed.Outcome)
	t := failed.Trial
	style := *t.Settings.(*styled)
	style.settle = timeFactor * min(a.res.Now.Sub(a.end), maxTime)
	t.Settings = &style
	t.MaxEvents = max(eventFactor*a.res.Events, minEvents)
	return t
}
