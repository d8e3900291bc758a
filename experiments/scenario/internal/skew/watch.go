package skew

import (
	"slices"
	"time"

	"lightcone/models/clock"
	"lightcone/sim"
)

// Config describes the run to measure.
type Config struct {
	WarmUp   sim.Time
	Duration time.Duration // the planned length of the run; 0 if unknown
	Limit    time.Duration // the skew whose first occurrence is timed; 0 for none
	Series   bool          // keep the points for the table and the plot

	// The clock model makes these changes without an event.
	Steps []sim.Time    // when wall clocks jump
	Walk  time.Duration // the time between changes of rate; 0 for constant rates

	Synchronized  bool // all clocks but one follow a time server
	AdjustsServer bool // that one is corrected too, as the master of the Berkeley algorithm
	Slews         bool // corrections are gradual

	// LeastDelays has each node's least delay to or from the time server. It is nil unless the method is Cristian's.
	LeastDelays []time.Duration
}

const (
	// gridRows is the number of evenly spaced readings, which make the table useful even if no clock ever changes.
	// Worlds with more than maxGridNodes nodes do without them.
	gridRows     = 100
	maxGridNodes = 10_000
)

// Watch is an observer that follows the wall clocks of one run.
type Watch struct {
	cfg     Config
	clocks  []sim.WallClock // by node, as of its last change
	changed []sim.NodeID    // nodes whose clocks the current step may have changed

	at     sim.Time  // the time up to which the clocks have been followed
	errors []float64 // by node: the error at that time, in ns
	spare  []float64 // a buffer for the next reading

	deferred *deferred // nil in a world of at most maxColumns nodes, whose table needs every clock at every change

	corrected map[sim.NodeID]bool // the clocks that synchronization has corrected
	latest    sim.Time            // the latest of their first corrections
	synced    sim.Time            // when the last clock completed its first correction; sim.Never until then
	slewEnds  []sim.Time          // by node, with Config.Slews: when its latest correction is complete, or 0

	cristian cristian
	totals   totals
	series   series
	messages messages
}

// NewWatch returns an observer for sim.Config.Observers. Call Start before the world runs, and Finish afterward.
func NewWatch(cfg Config) *Watch {
	cfg.Steps = slices.Sorted(slices.Values(cfg.Steps))
	return &Watch{
		cfg:       cfg,
		corrected: map[sim.NodeID]bool{},
		synced:    sim.Never,
		totals:    totals{limit: float64(cfg.Limit), reached: sim.Never},
		messages:  messages{warmUp: cfg.WarmUp, inFlight: map[uint64]sim.Local{}},
	}
}

// clockView is the part of sim.View that a Watch reads.
type clockView interface {
	Now() sim.Time
	Nodes() int
	WallClock(sim.NodeID) sim.WallClock
}

// Start reads the clocks of a world that has not run yet.
func (w *Watch) Start(v clockView) {
	for id := range sim.NodeID(v.Nodes()) {
		w.clocks = append(w.clocks, v.WallClock(id))
	}
	w.errors = make([]float64, v.Nodes())
	w.spare = make([]float64, v.Nodes())
	if w.cfg.Slews {
		w.slewEnds = make([]sim.Time, v.Nodes())
	}
	if v.Nodes() > maxColumns {
		w.deferred = newDeferred(v.Nodes())
	}
	w.read(w.errors, 0)
}

// Wants selects messages, corrections, and the events that can change a clock.
func (w *Watch) Wants(k sim.Kind) bool {
	return mayChangeClock(k) || k == sim.Send || k == sim.Deliver || k == sim.Drop || k == sim.Note && w.cfg.Synchronized
}

// mayChangeClock includes Custom, which is how drift faults and steps of the monotonic clock are reported.
func mayChangeClock(k sim.Kind) bool { return k == sim.WallStepped || k == sim.Custom }

// Observe implements sim.Observer.
func (w *Watch) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Note:
		w.onNote(e)
	case !mayChangeClock(e.Kind):
		w.messages.observe(e)
	case e.Node != sim.Nobody:
		w.changed = append(w.changed, e.Node)
	}
}

// onNote records the bound of a correction, and when every clock that synchronization corrects has had one.
func (w *Watch) onNote(e *sim.Event) {
	correction, ok := e.Value.(clock.Correction)
	if !ok {
		return
	}
	if w.cfg.LeastDelays != nil {
		w.cristian.add(correction.Delay, w.cfg.LeastDelays[e.Node], e.Time < w.cfg.WarmUp)
	}
	if correction.Slewed || correction.Rate != 0 { // the rate changes without an event of its own
		w.changed = append(w.changed, e.Node)
	}
	if w.cfg.Slews {
		if end := w.slewEnds[e.Node]; 0 < end && end <= e.Time { // this slew came first, but no reading has noticed its end
			w.markCorrected(e.Node, end)
		}
	}
	if !correction.Slewed && w.markCorrected(e.Node, e.Time) {
		w.changed = append(w.changed, e.Node) // a segment must end here, even if the correction is zero
	}
}

// markCorrected notes that a clock has completed a correction, and reports whether it was the last to complete its first.
func (w *Watch) markCorrected(id sim.NodeID, at sim.Time) (isLast bool) {
	if w.corrected[id] {
		return false
	}
	w.corrected[id] = true
	w.latest = max(w.latest, at) // the ends of deferred slews are noted out of order
	followers := len(w.clocks) - 1
	if w.cfg.AdjustsServer {
		followers++
	}
	if len(w.corrected) == followers {
		w.synced = w.latest
	}
	return w.synced == at
}

// Stepped takes note of the clocks that the step changed.
func (w *Watch) Stepped(v sim.View) {
	if len(w.changed) > 0 {
		w.replaceChanged(v)
	}
}

// replaceChanged follows the old clocks up to now, and then replaces those that have changed.
func (w *Watch) replaceChanged(v clockView) {
	now := v.Now()
	w.followSchedule(now)
	if w.deferred == nil || w.deferred.isFull() {
		w.follow(now)
	}
	for _, id := range w.changed {
		next := v.WallClock(id)
		if w.at == now {
			w.errors[id] = errorAt(next, now)
		} else {
			w.deferChange(id, next, now)
		}
		w.clocks[id] = next
		if w.cfg.Slews {
			w.noteSlew(id, now)
		}
	}
	w.changed = w.changed[:0]
}

// noteSlew schedules a reading for the end of a clock's slew.
func (w *Watch) noteSlew(id sim.NodeID, now sim.Time) {
	end := w.clocks[id].(interface{ SlewEnd() sim.Time }).SlewEnd()
	if 0 < end && end <= now { // there was nothing to correct
		w.markCorrected(id, now)
		end = 0
	}
	w.slewEnds[id] = end
}

// Finish follows the clocks to the end of the run.
func (w *Watch) Finish(end clockView) {
	w.replaceChanged(end) // a failure may have interrupted the last step
	w.followSchedule(end.Now())
	w.follow(end.Now())
	// A clock may have jumped at the last instant.
	w.add(segment{from: w.at, to: w.at, start: w.errors, end: w.errors})
}

// followSchedule makes the readings that are due by the given time regardless of events.
func (w *Watch) followSchedule(until sim.Time) {
	for next := w.nextReading(); next <= until; next = w.nextReading() {
		w.follow(next)
		for id, end := range w.slewEnds {
			if end == next {
				w.markCorrected(sim.NodeID(id), end)
			}
		}
	}
}

// nextReading returns the first scheduled reading after w.at, or sim.Never.
func (w *Watch) nextReading() sim.Time {
	next := sim.Never
	if w.at < w.cfg.WarmUp {
		next = w.cfg.WarmUp
	}
	if i, _ := slices.BinarySearch(w.cfg.Steps, w.at+1); i < len(w.cfg.Steps) {
		next = min(next, w.cfg.Steps[i])
	}
	if w.deferred == nil {
		for _, end := range w.slewEnds {
			if end > w.at {
				next = min(next, end)
			}
		}
	}
	if every := w.cfg.Walk; every > 0 {
		next = min(next, nextMultiple(w.at, every))
	}
	if every := w.cfg.Duration / gridRows; every > 0 && len(w.clocks) <= maxGridNodes && w.at < sim.Time(w.cfg.Duration) {
		next = min(next, nextMultiple(w.at, every))
	}
	return next
}

func nextMultiple(after sim.Time, of time.Duration) sim.Time {
	previous := after - after%sim.Time(of)
	return previous.Add(of)
}

// follow adds the segment from w.at to the given time. Empty segments are ignored, so that clocks which jump at the
// same instant, one after another, cause no skew.
func (w *Watch) follow(to sim.Time) {
	if to == w.at {
		return
	}
	_, jumps := slices.BinarySearch(w.cfg.Steps, to)
	if jumps {
		w.read(w.spare, to-1) // the jump belongs to the next segment
	} else {
		w.read(w.spare, to)
	}
	s := segment{from: w.at, to: to, start: w.errors, end: w.spare}
	if w.deferred != nil {
		w.addDeferred(s)
	} else {
		w.add(s)
	}
	w.at = to
	w.errors, w.spare = w.spare, w.errors
	if jumps {
		w.read(w.errors, to)
	}
}

// add records a segment, which lies entirely before or after the end of the warm-up.
func (w *Watch) add(s segment) {
	for _, fraction := range s.corners() {
		var errors []float64
		if w.cfg.Series && len(s.start) <= maxColumns {
			errors = s.errors(fraction)
		}
		w.addPoint(s.point(fraction), s.from, errors)
	}
}

// addPoint records a point of a period that starts at from. errors is the point's row in the table, or nil.
func (w *Watch) addPoint(p point, from sim.Time, errors []float64) {
	w.totals.add(p, from >= w.cfg.WarmUp)
	if from >= max(w.synced, w.cfg.WarmUp) {
		w.totals.maxSyncedSkew = max(w.totals.maxSyncedSkew, p.skew())
		w.totals.maxSyncedError = max(w.totals.maxSyncedError, p.highest, -p.lowest)
	}
	if w.cfg.Series {
		w.series.add(row{p, errors})
	}
}

func (w *Watch) read(errors []float64, t sim.Time) {
	for id, c := range w.clocks {
		errors[id] = errorAt(c, t)
	}
}

func errorAt(c sim.WallClock, t sim.Time) float64 { return float64(c.Wall(t) - sim.Local(t)) }
