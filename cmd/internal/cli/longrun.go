package cli

import (
	"fmt"
	"io"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Work that has taken longAfter says so once if it cannot finish, or needs at least longLeft more. A run whose early pace
// says little gets until unsteadyFor.
const (
	longAfter   = 3 * time.Second
	longLeft    = 3 * time.Minute
	unsteadyFor = 30 * time.Second
)

// A milestone is how far a run had come at some real time.
type milestone struct {
	real    time.Time
	virtual sim.Time
	events  uint64
}

// MonitorSweep returns a monitor for a sweep of some runs. heading prints the sweep's heading, unless that has been done.
func (c *Env) MonitorSweep(runs, workers int, heading func()) *RunMonitor {
	o := c.MonitorOne()
	o.memory.Runs = workers
	o.sweepRuns = runs
	o.heading = heading
	return o
}

// beginBatch is called when a sweep's runs start to share the machine. Warnings then go to w, above any progress bar.
func (o *RunMonitor) beginBatch(w io.Writer) {
	o.lock.Lock()
	defer o.lock.Unlock()
	o.err = w
	o.inBatch = true
	o.began = o.clock()
}

// warnIfLong says that a run cannot finish or takes many minutes, even if the output is not a terminal. The pace is measured
// from the first milestone, which leaves out the start of the run.
func (o *RunMonitor) warnIfLong(p *scenario.Plan, first, now milestone) {
	spent := now.real.Sub(first.real)
	if o.told || p.Scenario.IsExternal() || spent < longAfter || now.virtual <= first.virtual || now.virtual >= p.Config.Until {
		return
	}
	if spent < unsteadyFor && mayGoQuiet(p, now.virtual) {
		return
	}
	passed := now.virtual.Sub(first.virtual).Seconds()
	toGo := p.Config.Until.Sub(now.virtual).Seconds()
	eventRate := float64(now.events-first.events) / passed
	toLimit := (float64(p.Config.Limits.Events) - float64(now.events)) / eventRate
	left := SaturatedDuration(spent.Seconds() * toGo / passed)
	rounds := (max(1, o.sweepRuns) + o.Runs - 1) / o.Runs
	inAll := SaturatedDuration((spent+left).Seconds()*float64(rounds)) - spent
	if toLimit >= toGo && inAll < longLeft {
		return
	}

	text := fmt.Sprintf("at this pace the run needs about %s more", RoughDuration(left))
	if o.sweepRuns > 1 {
		text = fmt.Sprintf("at this pace a run needs about %s more, and %s about %s", RoughDuration(left), prose.Count(o.sweepRuns, "run"), RoughDuration(inAll))
	}
	share := time.Minute.Seconds() / (inAll + spent).Seconds()
	if toLimit < toGo {
		reached := (now.virtual.Sub(0).Seconds() + toLimit) / p.Config.Until.Sub(0).Seconds()
		text += fmt.Sprintf(", but it cannot finish: limits.events (%s) stops it after %.2g %% of its duration", eventCount(p.Config.Limits.Events), 100*reached)
		share = min(share, reached/2)
	}
	advice := o.Question.ForRareFaults(p, eventRate)
	switch {
	case advice != "":
	case toLimit < toGo: // fewer seeds would not let a run finish
		advice = o.Question.belowLimit(p, share)
	default:
		advice = o.Question.shortened(p, share)
	}
	o.tell(p.Scenario.Name, text+advice)
}

// mayGoQuiet reports whether a run is still starting, or may end or run out of requests long before its duration.
func mayGoQuiet(p *scenario.Plan, now sim.Time) bool {
	s := p.Scenario
	hasFiniteLoad := s.Clients != nil && s.System() == nil && !growsToTheEnd(p)
	return now.Sub(0) < time.Second || s.Until != "" || hasFiniteLoad
}

// WarnIfManyRuns says that a sweep takes many minutes, although each of its runs is short.
func (o *RunMonitor) WarnIfManyRuns(name string, p batch.Progress) {
	o.lock.Lock()
	defer o.lock.Unlock()
	spent := o.clock().Sub(o.began)
	made := p.Done - p.Resumed
	o.sweepRuns = p.Known - p.Done
	if made > 0 { // finished runs now predict the rest, since one slow run says little about other points
		o.sweepRuns = 1
	}
	if o.told || spent < longAfter || made < 2*o.Runs { // fewer runs would give too high an estimate
		return
	}
	left := SaturatedDuration(spent.Seconds() * float64(p.Known-p.Done) / float64(made))
	if left >= longLeft {
		advice := o.Question.ForLongSweep(time.Minute.Seconds() / (spent + left).Seconds())
		o.tell(name, fmt.Sprintf("at this pace the sweep needs about %s more%s", RoughDuration(left), advice))
	}
}

// ExplainLimit gives advice after a run that reached limits.events too soon for a warning.
func (o *RunMonitor) ExplainLimit(p *scenario.Plan, r *sim.Result) {
	if o.told || r.Verdict != sim.LimitReached || r.Events < p.Config.Limits.Events {
		return
	}
	if advice := o.Question.ForRareFaults(p, eventRate(r.Now, r.Events)); advice != "" {
		o.tell(p.Scenario.Name, "limits.events has stopped the run"+advice)
	}
}

// eventRate returns the events per virtual second of a run so far.
func eventRate(now sim.Time, events uint64) float64 { return float64(events) / now.Sub(0).Seconds() }

// tell prints the only warning about the length of the work.
func (o *RunMonitor) tell(name, text string) {
	o.told = true
	o.clear()
	fmt.Fprintf(o.err, "%s: %s\n", name, text)
}
