package cli

import (
	"fmt"
	"io"
	"strconv"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// The progress of a single run appears after shownAfter, and is updated every shownEvery.
const (
	shownAfter = time.Second
	shownEvery = 200 * time.Millisecond
)

// A run of external programs that takes more than twice its virtual time gets a warning after slowAfter, and again
// whenever its elapsed time has doubled.
const slowAfter = 15 * time.Second

// RunMonitor watches runs in progress. It stops a run that exhausts memory or is bound to, and shows the progress of a long one.
type RunMonitor struct {
	*memory
	lock          sync.Mutex
	err           io.Writer // receives progress and warnings; nil turns them off
	ShowsProgress bool
	clock         func() time.Time
	began         time.Time
	shown         time.Time     // zero if no progress line is on the screen
	warned        time.Duration // the elapsed time at the last warning about a slow run
	growth        growth
	trends        trends
	admission     sync.Once
	refusal       error // the result of the admission

	Question  *Question // the source of advice; may be nil
	told      bool      // the warning about the length of the work has been printed
	sweepRuns int       // how many runs of a sweep are taken to be as long as the present one; 0 for a single run
	heading   func()    // prints a sweep's heading; nil once it has, and for a single run
	inBatch   bool      // the runs of a sweep share the heap and the screen, so none shows its own progress
}

// MonitorOne returns a monitor for a command's only run.
func (c *Env) MonitorOne() *RunMonitor {
	return &RunMonitor{memory: newMemory(1), err: c.Err, ShowsProgress: c.ShowsProgress(), clock: time.Now, began: time.Now()}
}

// MonitorMany returns a monitor for the given number of concurrent runs.
func MonitorMany(runs int) *RunMonitor { return &RunMonitor{memory: newMemory(runs)} }

// Look implements scenario.Watch. The simulation calls it periodically.
func (o *RunMonitor) Look(p *scenario.Plan, now sim.Time, events uint64) error {
	held, fits := o.look()
	if !fits {
		return o.full(p, now, held)
	}
	o.lock.Lock()
	defer o.lock.Unlock()
	t := o.trends.of(p, o.Runs)
	if err := o.refuse(p, t, point{now, held}, events); err != nil {
		o.clear()
		return err
	}
	if o.err == nil {
		return nil
	}
	reached := milestone{o.clock(), now, events}
	if t.first.events == 0 || events < t.first.events { // the run is new, or its plan is run again
		t.first = reached
		o.beginRun()
	}
	if o.heading != nil && reached.real.Sub(o.began) >= shownAfter {
		o.clear()
		o.heading()
		o.heading = nil
	}
	o.warnIfLong(p, t.first, reached)
	if o.inBatch {
		return nil
	}
	if need, news := o.growth.until(p.Config.Until, now, held); news && o.free > 0 && need > float64(o.room()) {
		full := o.growth.reaches(o.room())
		advice := smaller(p, full) + o.Question.ForRareFaults(p, eventRate(now, events))
		o.tell(p.Scenario.Name, fmt.Sprintf("the run will need about %s of memory, but %s, so it will stop at about %v; %s",
			RoughSize(need), o.available(), full, advice))
	}
	o.warnIfSlow(p, now, events)
	o.show(p, now, events)
	return nil
}

// beginRun forgets the previous run while a sweep times its first runs, one after another.
func (o *RunMonitor) beginRun() {
	if o.sweepRuns > 0 && !o.inBatch {
		o.began = o.clock()
		o.growth = growth{}
	}
}

// warnIfSlow explains a slow run of external programs, even if the output is not a terminal. A flood of messages that grows
// slowly can take minutes to reach its limit.
func (o *RunMonitor) warnIfSlow(p *scenario.Plan, now sim.Time, events uint64) {
	if !p.Scenario.IsExternal() {
		return
	}
	spent := o.clock().Sub(o.began)
	if spent < max(slowAfter, 2*o.warned, 2*now.Sub(0)) {
		return
	}
	o.clear()
	fmt.Fprintf(o.err, "%s: only %v of virtual time has passed in %v, with %s", p.Scenario.Name, now.Sub(0).Round(time.Millisecond), spent.Round(time.Second), eventCount(events))
	if o.warned == 0 {
		fmt.Fprint(o.err, "; if this keeps slowing down, look for messages that are forwarded or retried forever, or lower the rate or the time limit")
	}
	fmt.Fprintln(o.err)
	o.warned = spent
}

// full returns the out-of-memory error, with advice.
func (o *RunMonitor) full(p *scenario.Plan, now sim.Time, held uint64) error {
	text := fmt.Sprintf("%s of memory is in use, but %s", RoughSize(float64(held)), o.available())
	if o.Runs > 1 {
		return fmt.Errorf("%s with up to %d runs at once; use fewer (--workers 1) or a shorter duration", text, o.Runs)
	}
	return fmt.Errorf("%s; %s", text, smaller(p, now.Sub(0)))
}

// smaller suggests settings for a run that exhausts memory; full is the virtual time at which it does.
func smaller(p *scenario.Plan, full time.Duration) string {
	if full < time.Millisecond { // the nodes alone fill the memory
		return "to fit, use fewer nodes"
	}
	text := fmt.Sprintf("to fit, use --set duration=%v", roundDown(full/10*9))
	if p.Scenario.Clients != nil {
		text += ", or fewer client requests (clients.count, clients.workload)"
	}
	return text
}

// roundDown truncates a duration to about two significant digits.
func roundDown(d time.Duration) time.Duration {
	for _, u := range []time.Duration{time.Hour, time.Minute, time.Second, time.Millisecond} {
		if d >= 10*u {
			return d.Truncate(u)
		}
	}
	return d
}

// show writes the progress line, if the output is a terminal.
func (o *RunMonitor) show(p *scenario.Plan, now sim.Time, events uint64) {
	at := o.clock()
	if !o.ShowsProgress || at.Sub(o.began) < shownAfter || at.Sub(o.shown) < shownEvery {
		return
	}
	o.shown = at
	until := p.Config.Until
	if p.Scenario.IsExternal() { // its final operations end long before Config.Until
		if until = sim.Time(p.Scenario.Duration); now >= until {
			until = 0
		}
	}
	fmt.Fprintf(o.err, "\r\x1b[K%s", howFar(p.Scenario.Name, now, until, events, at.Sub(o.began)))
}

// howFar formats a progress line, such as "raft 12m0s of 1h0m0s 3.1M events about 14 s left".
func howFar(name string, now, until sim.Time, events uint64, spent time.Duration) string {
	text := name + "  " + now.Sub(0).Round(time.Second/10).String()
	if until > 0 {
		text += " of " + until.Sub(0).String()
	}
	text += "  " + eventCount(events)
	if until > 0 && now > 0 {
		text += "  about " + RoughDuration(SaturatedDuration(spent.Seconds()*float64(until-now)/float64(now))) + " left"
	}
	return text
}

// eventCount formats a number of events, such as "512 events" or "3.1M events".
func eventCount(events uint64) string {
	if events < 1e6 {
		return fmt.Sprint(events, " events")
	}
	return strconv.FormatFloat(float64(events)/1e6, 'f', 1, 64) + "M events"
}

// clear erases the progress line.
func (o *RunMonitor) clear() {
	if !o.shown.IsZero() {
		fmt.Fprint(o.err, "\r\x1b[K")
		o.shown = time.Time{}
	}
}

// End erases the progress line after the run has ended.
func (o *RunMonitor) End() {
	o.lock.Lock()
	defer o.lock.Unlock()
	o.clear()
}
