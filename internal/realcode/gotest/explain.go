package gotest

import (
	"context"
	"slices"
	"sort"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
)

// explanation is a failure with its shrunk schedule.
type explanation struct {
	*outcome // with that schedule

	before, after int // the number of decisions
	runs          int
	varied        bool // the run has other random choices than its seed
	trace         *guest.Trace
	holds         []hold   // in the order of the run
	needs         []string // the other random choices that the failure depends on
	elaborated    bool
}

// hold is the effect of one decision: a goroutine waits, and others overtake it.
type hold struct {
	schedule.Decision
	// These are indexes of the trace's events. The last two are -1 if there is no such event.
	start   int
	end     int // the goroutine continues
	crucial int // the last step of another goroutine that must come first
}

// maxHolds is the number of decisions up to which a schedule counts as shrunk.
const maxHolds = 6

// trimmingRuns is enough runs to find the last needed decision among a million.
const trimmingRuns = 40

// refine moves and shortens the decisions of a schedule that has shrunk. Of any other, it finds the last that is needed.
func (k *shrinker) refine(ctx context.Context) {
	if len(k.Best) > maxHolds {
		k.Budget = max(k.Budget, k.Runs+trimmingRuns)
		k.lastIsNeeded = k.Trim(ctx)
	}
	if len(k.Best) > maxHolds {
		return
	}
	for i := range k.Best {
		k.postpone(ctx, i)
	}
	k.Remove(ctx) // a decision that has moved may make another needless
	for i := range k.Best {
		k.shortenDelay(ctx, i)
	}
}

// explain traces the best schedule. It returns nil if that does not fail.
func (k *shrinker) explain(ctx context.Context) *explanation {
	x := k.traced(ctx)
	if x == nil {
		return nil
	}
	job := k.job
	job.Timeout = k.failure.in.job.Timeout // shrinking may have used a shorter one
	x.outcome = k.tryJob(ctx, job, k.Best)
	if x.outcome == nil {
		return nil
	}
	x.before = len(k.recorded)
	x.after = len(k.Best)
	x.runs = k.Runs
	x.varied = k.varied
	return x
}

// elaborate finds out what each decision lets happen, and what else the failure needs.
func (k *shrinker) elaborate(ctx context.Context, x *explanation) {
	if x.elaborated {
		return
	}
	x.elaborated = true
	for i := range x.holds {
		k.findCrucial(ctx, x.trace, &x.holds[i])
	}
	if x.after <= maxHolds { // any change would upset a long schedule
		x.needs = k.needs(ctx)
	}
}

// traced runs the best schedule with a trace.
func (k *shrinker) traced(ctx context.Context) *explanation {
	job := k.job
	job.Trace = k.failure.test
	script := k.Best
	shown := k.Best
	if len(k.Best) > maxHolds {
		shown = nil
		if k.lastIsNeeded {
			// The trace covers only the start of a script. The order has no other effect.
			last := len(k.Best) - 1
			shown = k.Best[last:]
			script = slices.Concat(shown, k.Best[:last])
		}
	}
	o := k.tryJob(ctx, job, script)
	if o == nil {
		return nil
	}
	x := &explanation{trace: o.in.Trace}
	for _, d := range shown {
		if h, ok := locate(x.trace, d); ok {
			x.holds = append(x.holds, h)
		}
	}
	slices.SortStableFunc(x.holds, func(a, b hold) int { return a.start - b.start })
	return x
}

// locate finds the events of a decision in a trace.
func locate(t *guest.Trace, d schedule.Decision) (h hold, ok bool) {
	h = hold{Decision: d, start: -1, end: -1, crucial: -1}
	for i, e := range t.Events {
		switch {
		case e.At != d.At:
		case e.Kind == kernel.Resumes:
			h.end = i
		case e.Kind == kernel.IsDelayed && d.Delay > 0:
			h.start = i
		case d.Delay == 0 && (e.Kind == kernel.IsPreempted || e.Kind == kernel.Wakes || e.Kind == kernel.Yields):
			h.start = i
		}
	}
	return h, h.start >= 0
}

// maxPostponed is the number of switch points by which a decision may move.
const maxPostponed = 12

// postpone moves a decision of the best script to later switch points while the test still fails, so that the goroutine
// waits just before the operation that comes too late.
func (k *shrinker) postpone(ctx context.Context, i int) {
	for range maxPostponed {
		script := slices.Clone(k.Best)
		script[i].At.Point++
		script[i].At.Stops = 0
		k.Runs++
		if k.try(ctx, script) == nil {
			return
		}
		k.Best = script
	}
}

// shortenDelay makes a delay of the best script nearly as short as still fails.
func (k *shrinker) shortenDelay(ctx context.Context, i int) {
	passes, fails := time.Duration(0), k.Best[i].Delay
	for fails > 10*time.Microsecond && fails-passes > fails/32 && ctx.Err() == nil {
		script := slices.Clone(k.Best)
		script[i].Delay = (passes + fails) / 2
		k.Runs++
		if k.try(ctx, script) == nil {
			passes = script[i].Delay
			continue
		}
		fails = script[i].Delay
		k.Best = script
	}
}

// overtaking returns the indexes of the events in which other goroutines run the program's code during a hold.
func overtaking(t *guest.Trace, h *hold) (indexes []int) {
	end := h.end
	if end < 0 {
		end = len(t.Events)
	}
	for i := h.start + 1; i < end; i++ {
		e := t.Events[i]
		if (e.Kind == kernel.Passes || e.Kind == kernel.Resumes) && e.Site != 0 && e.At.Task != h.At.Task {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// nextOf returns the next event of the goroutine of an event, if the trace has it.
func nextOf(t *guest.Trace, i int) (guest.Event, bool) {
	for j := i + 1; j < len(t.Events) && t.Events[j].Number == t.Events[j-1].Number+1; j++ {
		if t.Events[j].At.Task == t.Events[i].At.Task {
			return t.Events[j], true
		}
	}
	return guest.Event{}, false
}

// findCrucial bisects a hold: it finds the first step of another goroutine after which the goroutine may continue, and the
// test still fails.
func (k *shrinker) findCrucial(ctx context.Context, t *guest.Trace, h *hold) {
	steps := overtaking(t, h)
	if len(steps) == 0 {
		return
	}
	others := slices.DeleteFunc(slices.Clone(k.Best), func(d schedule.Decision) bool { return d == h.Decision })
	first := sort.Search(len(steps)-1, func(n int) bool {
		step := t.Events[steps[n]]
		next, ok := nextOf(t, steps[n])
		if !ok {
			return false
		}
		script := append(slices.Clone(others), schedule.Decision{At: h.At, Until: next.At, First: true})
		if delay := step.Time.Sub(t.Events[h.start].Time); h.Delay > 0 {
			script = append(script, schedule.Decision{At: h.At, Delay: max(1, delay-k.job.WakeTime*2)})
		}
		if next.Kind == kernel.Passes { // the other goroutine must stop there, to let this one run
			script = append(script, schedule.Decision{At: next.At, Until: next.At})
		}
		k.Runs++
		return k.try(ctx, script) != nil
	})
	h.crucial = steps[first]
}
