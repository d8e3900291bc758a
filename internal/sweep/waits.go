package sweep

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/check"
)

// waitsRecord holds how long the clients of one run waited, for the plot of a comparison. Times are in seconds.
type waitsRecord struct {
	From      float64     `json:"from"` // when the measurement began
	To        float64     `json:"to"`
	Marks     []faultMark `json:"marks"` // never empty
	Succeeded []wait      `json:"succeeded,omitempty"`
	Failed    []wait      `json:"failed,omitempty"` // also those without a response
}

// wait is when an operation was due, and how long its client waited.
type wait [2]float64

func (w wait) due() float64    { return w[0] }
func (w wait) length() float64 { return w[1] }

// waitsOf returns the waits of a run, or nil if it has no clients or no fault.
func waitsOf(o *scenario.Outcome) *waitsRecord {
	s := o.Plan.Scenario
	r := &waitsRecord{From: seconds(sim.Time(s.WarmUp)), To: seconds(o.Result.Now)}
	r.Marks = marksOf(o, sim.Time(s.WarmUp), o.Result.Now)
	history, waits := o.Waits()
	if len(waits) == 0 || len(r.Marks) == 0 || r.To <= r.From {
		return nil
	}
	for i, w := range waits {
		isInFlight := (w.UnderWay || w.Until > o.Result.Now) && w.Length() < time.Duration(s.Clients.Timeout)
		one := wait{seconds(w.From), w.Length().Seconds()}
		switch {
		case history[i].Invoke < sim.Time(s.WarmUp):
		case history[i].Outcome == check.OK:
			r.Succeeded = append(r.Succeeded, one)
		case !isInFlight:
			r.Failed = append(r.Failed, one)
		}
	}
	r.Succeeded = longestOfEach(r.Succeeded, r.period)
	r.Failed = longestOfEach(r.Failed, r.period)
	return r
}

// firstFault returns the time of the first fault, or the start of the measurement if that is later.
func (r *waitsRecord) firstFault() float64 { return max(r.Marks[0].At, r.From) }

// period numbers the periods of which the record keeps one wait each. They grow with their distance from the first fault. The
// record therefore stays small in a run of any length, and has enough detail for any window around that fault.
func (r *waitsRecord) period(at float64) int {
	const shortest, growth = 0.001, 0.01
	distance := at - r.firstFault()
	periods := math.Log1p(math.Abs(distance)*growth/shortest) / growth
	return int(math.Floor(math.Copysign(periods, distance)))
}

// longestOfEach keeps the longest wait of each period.
func longestOfEach(waits []wait, period func(at float64) int) (longest []wait) {
	index := map[int]int{}
	for _, w := range waits {
		p := period(w.due())
		i, isKnown := index[p]
		switch {
		case !isKnown:
			index[p] = len(longest)
			longest = append(longest, w)
		case w.length() > longest[i].length():
			longest[i] = w
		}
	}
	return longest
}

// lastHarm returns when the last wait ended that failed after the first fault, or was far longer than any before that fault. It
// returns the time of the fault if there is none.
func (r *waitsRecord) lastHarm() float64 {
	const farLonger = 2
	fault := r.firstFault()
	usual := 0.0
	for _, w := range r.Succeeded {
		if w.due()+w.length() < fault {
			usual = max(usual, w.length())
		}
	}
	isUsual := func(w wait) bool { return w.length() <= farLonger*usual }
	last := fault
	for _, w := range slices.Concat(r.Failed, slices.DeleteFunc(slices.Clone(r.Succeeded), isUsual)) {
		last = max(last, w.due()+w.length())
	}
	return min(last, r.To)
}
