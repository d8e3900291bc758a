package cli

import (
	"fmt"
	"maps"
	"runtime"
	"time"
	"weak"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/toolarge"
	"lightcone/sim"
)

// The evidence that a refusal needs. A wrong refusal is worse than a late one, so the prediction must exceed all free
// memory, which is twice the room.
const (
	settledEvents = 100_000  // earlier growth is mostly that of the trace, which then is full
	minGrowth     = 2 << 20  // bytes; less may be the garbage collector's noise
	clearGrowth   = 16 << 20 // bytes; less may be a table that fills once, so the prediction needs a wideMargin
	wideMargin    = 8
	farAway       = 64 // a run that has this many times longer to go is worth extra garbage collections
)

// refuse takes a sample, and returns an error if the run is bound to exhaust memory.
func (o *RunMonitor) refuse(p *scenario.Plan, t *trend, now point, events uint64) error {
	if o.free == 0 {
		return nil
	}
	t.isTooLarge = false
	if events < settledEvents || !growsToTheEnd(p) {
		return nil
	}
	if now.at < p.Config.Until/farAway && now.held < 4*longHeap && t.hasDoubled(now.at) {
		runtime.GC() // only a collection measures the live heap, and the next may be seconds away
		now.held = o.live()
	}
	t.add(now)
	slow, fast, grown := t.rates()
	if slow <= 0 || grown < minGrowth {
		return nil
	}

	end := float64(steadyUntil(p, now.at))
	lastEvent := float64(now.at) * float64(p.Config.Limits.Events) / float64(events)
	if p.Scenario.Limits.Events > 0 { // the user may mean this limit to end the run
		end = min(end, lastEvent)
	}
	need := float64(now.held) + slow*(end-float64(now.at))
	limit := float64(o.free)
	if grown < clearGrowth {
		limit *= wideMargin
	}
	t.isTooLarge = need > limit
	if !o.trends.allTooLarge() {
		return nil
	}

	full := float64(now.at) + (float64(o.room())-float64(now.held))/fast
	full = full * 2 / 3 // the rate is an early estimate, and free memory differs between two commands
	if lastEvent > 0 {  // the suggested duration must not end at the limit on events either
		full = min(full, lastEvent)
	}
	subject := "the run of " + p.Scenario.Name
	fix := smaller(p, time.Duration(full))
	if runs := len(o.trends.byRun); runs > 1 {
		subject = fmt.Sprint(runs, " runs at once")
		if need/float64(runs) < float64(o.room()) {
			fix += ", or --workers 1"
		}
	}
	fix += o.Question.ForRareFaults(p, eventRate(now.at, events))
	return &toolarge.Error{Reason: fmt.Sprintf("%s would need about %s of memory, but %s; %s", subject, RoughSize(need), o.available(), fix)}
}

// growsToTheEnd reports whether a run's clients add to its history until its duration is over. Other runs may do all
// their work at the start, so their early growth predicts nothing.
func growsToTheEnd(p *scenario.Plan) bool {
	s := p.Scenario
	if s.Clients == nil || s.System() != nil || s.Until != "" || p.Config.Until == 0 {
		return false
	}
	return s.Clients.Trace == "" && s.Clients.Workload.Operations == 0 && s.Clients.Workload.Loop != "none"
}

// steadyUntil returns the time up to which a run's clients keep their pace. In a closed loop, a fault that is still to come
// may slow them down for good.
func steadyUntil(p *scenario.Plan, now sim.Time) sim.Time {
	end := p.Config.Until
	if p.Scenario.Clients.Workload.Loop == "open" {
		return end
	}
	for _, f := range p.Faults {
		if f.Time > now {
			end = min(end, f.Time)
		}
	}
	return end
}

// trend holds samples of the live heap, by the virtual time of one run.
type trend struct {
	samples    []point   // in order of time
	collected  sim.Time  // when hasDoubled last returned true
	isTooLarge bool      // by the latest prediction
	lastLook   int       // the value of trends.looks at the latest sample
	first      milestone // at the first look
}

// hasDoubled reports whether virtual time has doubled since it last returned true.
func (t *trend) hasDoubled(now sim.Time) bool {
	if now/2 < t.collected {
		return false
	}
	t.collected = now
	return true
}

// add keeps a sample if the garbage collector has measured the heap again.
func (t *trend) add(now point) {
	if len(t.samples) == 0 {
		t.samples = []point{now}
		return
	}
	switch last := t.samples[len(t.samples)-1]; {
	case now.at < last.at: // the plan is run again
		t.samples = []point{now}
	case now.held != last.held && now.at > last.at:
		t.samples = append(t.samples, now)
	}
}

// rates returns the slower and the faster growth, in bytes per nanosecond, of the last two periods in which virtual time
// doubled. Memory that is filled once, such as a cache, affects only the faster. grown is the growth in the later period,
// in bytes. All are 0 if it is too early to tell.
func (t *trend) rates() (slow, fast, grown float64) {
	last := t.samples[len(t.samples)-1]
	middle := t.before(last.at / 2)
	first := t.before(middle.at / 2)
	if first.at == 0 {
		return 0, 0, 0
	}
	early := slope(first, middle)
	late := slope(middle, last)
	return min(early, late), max(early, late), float64(last.held) - float64(middle.held)
}

// before returns the last sample up to a time, or the zero point if there is none.
func (t *trend) before(at sim.Time) (found point) {
	for _, s := range t.samples {
		if s.at <= at {
			found = s
		}
	}
	return found
}

func slope(from, to point) float64 {
	return (float64(to.held) - float64(from.held)) / float64(to.at-from.at)
}

// trends holds the trends of the runs in progress.
type trends struct {
	byRun map[weak.Pointer[scenario.Plan]]*trend // weak, so that a finished run's memory is freed
	looks int
}

// of returns the trend of a run. runs is the number of concurrent runs.
func (ts *trends) of(p *scenario.Plan, runs int) *trend {
	if ts.byRun == nil {
		ts.byRun = map[weak.Pointer[scenario.Plan]]*trend{}
	}
	key := weak.Make(p)
	if ts.byRun[key] == nil {
		ts.byRun[key] = new(trend)
	}
	ts.looks++
	ts.byRun[key].lastLook = ts.looks

	// A Watch does not learn that a run has ended, so a run that has missed several turns counts as finished.
	const turns = 8
	maps.DeleteFunc(ts.byRun, func(_ weak.Pointer[scenario.Plan], t *trend) bool {
		return ts.looks-t.lastLook > turns*runs
	})
	return ts.byRun[key]
}

// allTooLarge reports whether every run in progress predicts too much. The runs share one heap, so a long run that
// keeps little would otherwise be refused for the growth of a short run.
func (ts *trends) allTooLarge() bool {
	for _, t := range ts.byRun {
		if !t.isTooLarge {
			return false
		}
	}
	return true
}
