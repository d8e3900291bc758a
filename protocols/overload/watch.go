package overload

import (
	"math"
	"slices"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Second holds the counts for one second of a run.
type Second struct {
	Asked    int // operations that clients issued
	Served   int // how many of those were answered in time, in this second or later
	Attempts int // requests that clients sent
	Answered int // goodput: operations answered in time in this second, whenever they were issued
}

// Watch is an observer that counts operations, attempts and responses for each second of a run. A response is in time
// if it arrives no later than Good after the operation was issued.
type Watch struct {
	Good    time.Duration
	Seconds []Second

	open   map[operation]sim.Time // when each pending operation was issued
	ended  []int                  // by second: the operations that ended in it
	faults measure.FaultWatch
	from   sim.Time // the end of the warm-up
}

// operation identifies a client's operation.
type operation struct {
	client sim.NodeID
	id     uint64
}

// NewWatch returns an observer for one run.
func NewWatch(good time.Duration) *Watch {
	return &Watch{Good: good, open: map[operation]sim.Time{}}
}

// Wants selects notes, sends and faults.
func (w *Watch) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Send || k >= sim.Crashed }

// Begin excludes everything before the next full second from the report. An outage that is over no longer counts, and
// one that is in progress counts from now. The watch sees the faults itself, so it ignores the second argument.
func (w *Watch) Begin(now sim.Time, _ bool) { w.from = now }

// Observe counts an event.
func (w *Watch) Observe(e *sim.Event) {
	switch v := e.Value.(type) {
	case kv.Request:
		if e.Kind == sim.Send && !v.Register {
			w.at(e.Time).Attempts++
		}
	case kv.Invoked:
		w.open[operation{e.Node, v.ID}] = e.Time
		w.at(e.Time).Asked++
	case kv.Returned:
		w.onReturned(e, v)
	}
	if w.faults.Wants(e.Kind) {
		w.faults.Observe(e)
	}
}

func (w *Watch) onReturned(e *sim.Event, v kv.Returned) {
	op := operation{e.Node, v.ID}
	asked, ok := w.open[op]
	if !ok {
		return
	}
	delete(w.open, op)
	second := int(e.Time / sim.Time(time.Second))
	for len(w.ended) <= second {
		w.ended = append(w.ended, 0)
	}
	w.ended[second]++
	if v.Outcome == check.OK && e.Time.Sub(asked) <= w.Good {
		w.at(asked).Served++
		w.at(e.Time).Answered++
	}
}

// at returns the Second that contains t.
func (w *Watch) at(t sim.Time) *Second {
	i := int(t / sim.Time(time.Second))
	for len(w.Seconds) <= i {
		w.Seconds = append(w.Seconds, Second{})
	}
	return &w.Seconds[i]
}

// Enough is the share of a second's operations that must be served for that second to be healthy. Settled is the number
// of final seconds that must be healthy for a run to count as recovered.
const (
	Enough  = 0.95
	Settled = 5 // seconds
)

// Report describes the effects of an outage, which lasts from a run's first fault to its last harmful one, or to the
// end of the run if a fault is still active. Only whole seconds count. The final seconds are excluded if their
// operations may still be answered in time. A share with a denominator of 0 is NaN.
type Report struct {
	Outage    bool
	From, To  sim.Time
	Before    float64       // attempts per second in the second half of the time before the outage
	Served    [3]float64    // share of operations served, among those issued before, during and after the outage
	Peak      float64       // 1 plus the peak retry rate since the outage began, divided by Before
	Amplified float64       // attempts per operation after the outage
	Recovered bool          // the last Settled seconds were healthy, or all seconds after the outage
	Undecided bool          // the outage is over, but the run ended too soon to tell whether the server recovered
	After     time.Duration // time from the end of the outage to the end of the last unhealthy second; 0 if there is none
}

// Report returns the effects of the outage in a run that ended at the given time.
func (w *Watch) Report(end sim.Time) Report {
	const second = sim.Time(time.Second)
	judged := min(len(w.Seconds), max(0, int((end-sim.Time(w.Good))/second)))
	unhealthy := w.unhealthySeconds()[:judged]
	faults := withoutHarmless(w.faults.Intervals(measure.Span{From: w.from, To: end}), unhealthy)
	r := Report{Outage: len(faults) > 0}
	if r.Outage {
		r.From = faults[0].From
		r.To = faults[len(faults)-1].To
	}
	from, to := min(int(r.From/second), judged), min(int((r.To+second-1)/second), judged)
	if !r.Outage {
		from, to = judged, judged
	}
	begin := min(int((w.from+second-1)/second), judged)
	from, to = max(from, begin), max(to, begin)
	half := from - (from-begin+1)/2
	before := sum(w.Seconds[half:from])
	during, after := sum(w.Seconds[from:to]), sum(w.Seconds[to:judged])
	r.Before = float64(before.Attempts) / float64(from-half)
	r.Served = [3]float64{before.share(), during.share(), after.share()}
	r.Amplified = float64(after.Attempts) / float64(after.Asked)
	if !r.Outage {
		r.Peak = math.NaN()
		return r
	}
	last := to - 1 // the last unhealthy second
	for i := from; i < judged; i++ {
		s := &w.Seconds[i]
		r.Peak = max(r.Peak, 1+float64(s.Attempts-s.Asked)/r.Before)
		if i >= to && unhealthy[i] {
			last = i
		}
	}
	healthy := judged - 1 - last // seconds at the end
	r.Recovered = healthy >= Settled || healthy > 0 && last < to
	r.Undecided = !r.Recovered && !faults[len(faults)-1].Open && judged-to < Settled
	if last >= to {
		r.After = (sim.Time(last+1) * second).Sub(r.To)
	}
	return r
}

// withoutHarmless removes the later faults from whose start on all seconds were healthy, so that they do not reset the
// time to recover. unhealthy covers the seconds that can be judged.
func withoutHarmless(faults measure.Intervals, unhealthy []bool) measure.Intervals {
	for len(faults) > 1 {
		last := len(faults) - 1
		start := int(faults[last].From / sim.Time(time.Second))
		if start >= len(unhealthy) || slices.Contains(unhealthy[start:], true) {
			break
		}
		faults = faults[:last]
	}
	return faults
}

// unhealthySeconds reports for each second whether too few of its operations were served. Closed-loop clients issue
// nothing while they wait. So a second without new operations stays unhealthy while earlier ones are pending.
func (w *Watch) unhealthySeconds() []bool {
	unhealthy := make([]bool, len(w.Seconds))
	pending := 0
	for i, s := range w.Seconds {
		pending += s.Asked
		if i < len(w.ended) {
			pending -= w.ended[i]
		}
		blocked := s.Asked == 0 && pending > 0 && unhealthy[i-1] // an earlier second issued the pending operations
		unhealthy[i] = blocked || float64(s.Served) < float64(Enough*float64(s.Asked))
	}
	return unhealthy
}

func sum(list []Second) (t Second) {
	for _, s := range list {
		t.Asked += s.Asked
		t.Served += s.Served
		t.Attempts += s.Attempts
		t.Answered += s.Answered
	}
	return t
}

// share is the share of the operations that were served.
func (s Second) share() float64 { return float64(s.Served) / float64(s.Asked) }
