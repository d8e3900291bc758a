package detector

import (
	"math"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// First is an observer that counts the periods until some node is suspected, starting with the first period after a
// crash.
type First struct {
	period  time.Duration
	wait    *measure.Stopwatch // from the first crash until the first suspicion; a pointer keeps First comparable
	Periods float64            // NaN until a node is suspected
}

// NewFirst returns an observer for one run of a detector with the given period.
func NewFirst(period time.Duration) *First {
	return &First{period: period, wait: new(measure.Stopwatch), Periods: math.NaN()}
}

// Wants selects crashes and notes.
func (f *First) Wants(k sim.Kind) bool { return k == sim.Crashed || k == sim.Note }

// Observe records the first suspicion after the first crash.
func (f *First) Observe(e *sim.Event) {
	if e.Kind == sim.Crashed && math.IsNaN(f.Periods) {
		f.wait.Start(e.Time)
	}
	if _, ok := e.Value.(Suspected); ok && e.Kind == sim.Note && f.wait.Running() {
		f.wait.Stop(e.Time)
		f.Periods, _ = f.Waited(e.Time)
	}
}

// Waited is like Periods, but gives a lower bound if no node was suspected by the end of the run. It returns NaN if no
// node crashed.
func (f *First) Waited(end sim.Time) (periods float64, atLeast bool) {
	waits := f.wait.Intervals(measure.Span{To: end})
	if len(waits) == 0 {
		return math.NaN(), false
	}
	period := sim.Time(f.period)
	first := (waits[0].From + period - 1) / period
	last := waits[0].To / period
	return float64(max(0, last-first)), waits[0].Open
}
