package detector

import (
	"math"
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Watch is an observer that measures a failure detector's quality of service (Chen, Toueg and Aguilera 2002, section
// 2), in true time and over all pairs of nodes. It can observe several runs in turn, and keeps the report of the last.
//
// Suspecting a node that is up is a mistake, even if the node is paused or partitioned.
type Watch struct {
	cfg      Config
	nodes    []incarnation
	pairs    []history
	of       map[pair]int      // indexes into pairs
	last     uint64            // ID of the latest event
	since    sim.Time          // the end of the warm-up
	now      sim.Time          // the time of the latest event
	missed   measure.Intervals // the crashes that were too short to be detected or had no monitor, and so have no detection time
	detected measure.Intervals // the detections that no later event can change
	report   Report
}

type pair struct{ by, of sim.NodeID }

// incarnation is the watch's state for a node.
type incarnation struct {
	down  bool
	since sim.Time // when the node last went down or came up

	noticed bool // while it is down: a monitor that was up has suspected it since the crash
}

// history is one node's view of a node that it monitors.
type history struct {
	pair
	suspected bool
	changed   sim.Time // the last transition
	// mistaken is when the last mistake began, if both nodes have been up since, and otherwise sim.Never.
	mistaken  sim.Time
	corrected sim.Time // when that mistake ended; sim.Never if it has not
}

// Cycle is a mistake and the good period after it: from one S-transition about a live node to the next.
type Cycle struct{ Mistake, Good time.Duration }

// Recurrence returns the time from the start of this mistake to the start of the next.
func (c Cycle) Recurrence() time.Duration { return c.Mistake + c.Good }

// Report holds a Watch's measurements.
type Report struct {
	Mistakes   int             // S-transitions about live nodes, including those of unfinished cycles
	Cycles     []Cycle         // completed cycles of all pairs, in the order in which they ended
	Detections []time.Duration // time until a crashed node was suspected permanently, for each monitoring node that was up
	Undetected int             // crashes still undetected at recovery or at the end of the run: one per monitoring node, or one if none stayed up
}

// NewWatch returns an observer for sim.Config.Observers, for a detector with the given configuration and number of
// nodes.
func NewWatch(c Config, nodes int) *Watch {
	w := &Watch{cfg: c, nodes: make([]incarnation, nodes), of: map[pair]int{}}
	for p := range sim.NodeID(nodes) {
		for _, q := range c.monitored(p, nodes) {
			w.of[pair{p, q}] = len(w.pairs)
			w.pairs = append(w.pairs, history{pair: pair{p, q}, mistaken: sim.Never, corrected: sim.Never})
		}
	}
	return w
}

// Wants selects node starts, notes and crashes.
func (w *Watch) Wants(k sim.Kind) bool {
	return k == sim.Init || k == sim.Note || k == sim.Crashed
}

// Observe records an event.
func (w *Watch) Observe(e *sim.Event) {
	if e.ID <= w.last { // a new run has started
		*w = *NewWatch(w.cfg, len(w.nodes))
	}
	w.last = e.ID
	w.now = e.Time
	switch e.Kind {
	case sim.Crashed:
		w.onCrash(e.Node, e.Time)
	case sim.Init:
		w.onInit(e.Node, e.Time)
	case sim.Note:
		switch n := e.Value.(type) {
		case Suspected:
			w.onSuspected(&w.pairs[w.of[pair{e.Node, n.Of}]], e.Time)
		case Trusted:
			w.onTrusted(&w.pairs[w.of[pair{e.Node, n.Of}]], e.Time)
		}
	}
}

// Begin ends the warm-up. It discards the mistakes and the cycles so far.
func (w *Watch) Begin(now sim.Time) {
	w.since, w.report = now, Report{}
	for i := range w.pairs {
		w.pairs[i].mistaken, w.pairs[i].corrected = sim.Never, sim.Never
	}
}

// onCrash stops timing the false suspicions that involve the crashed node, either as monitor or as target. The crashes
// that the node had detected stay detected.
func (w *Watch) onCrash(id sim.NodeID, now sim.Time) {
	noticed := false
	for i := range w.pairs {
		h := &w.pairs[i]
		if h.of == id && h.suspected && !w.nodes[h.by].down {
			noticed = true
		}
		if h.by == id && h.suspected {
			w.detected = w.appendDetection(w.detected, h, now)
		}
		if h.by == id || h.of == id {
			h.mistaken, h.corrected = sim.Never, sim.Never
		}
	}
	w.nodes[id] = incarnation{down: true, since: now, noticed: noticed}
}

// onInit records how the node's crash, if any, was detected, and discards the suspicions of its previous incarnation.
func (w *Watch) onInit(id sim.NodeID, now sim.Time) {
	w.missed = w.appendUnwitnessed(w.missed, id, now)
	for i := range w.pairs {
		h := &w.pairs[i]
		if h.of == id && h.suspected {
			w.detected = w.appendDetection(w.detected, h, now)
		} else if h.of == id {
			w.missed = w.appendDetection(w.missed, h, now)
		}
		if h.by == id {
			h.suspected, h.changed = false, now
		}
	}
	w.nodes[id] = incarnation{since: now}
}

// witnesses reports whether a pair's target is down, and its monitor has been up since before the crash.
func (w *Watch) witnesses(h *history) bool {
	crash := w.nodes[h.of]
	monitor := w.nodes[h.by]
	return crash.down && !monitor.down && monitor.since <= crash.since
}

// appendUnwitnessed appends a node's ongoing crash if nobody has detected it and no monitor witnesses it. No pair accounts
// for such a crash.
func (w *Watch) appendUnwitnessed(list measure.Intervals, id sim.NodeID, now sim.Time) measure.Intervals {
	crash := w.nodes[id]
	if !crash.down || crash.noticed {
		return list
	}
	for i := range w.pairs {
		if h := &w.pairs[i]; h.of == id && w.witnesses(h) {
			return list
		}
	}
	return append(list, measure.Between(crash.since, sim.Never, now))
}

// appendDetection appends the time from a crash that the monitor witnesses until its detection. The interval is open if
// the monitor still trusts the target.
func (w *Watch) appendDetection(list measure.Intervals, h *history, now sim.Time) measure.Intervals {
	if !w.witnesses(h) {
		return list
	}
	until := sim.Never
	if h.suspected {
		until = h.changed
	}
	return append(list, measure.Between(w.nodes[h.of].since, until, now))
}

// detections returns the detections up to end. Ongoing crashes are counted in their current state.
func (w *Watch) detections(end sim.Time) measure.Intervals {
	list := slices.Clone(w.detected)
	for i := range w.pairs {
		list = w.appendDetection(list, &w.pairs[i], end)
	}
	return list.After(w.since)
}

func (w *Watch) onSuspected(h *history, now sim.Time) {
	h.suspected, h.changed = true, now
	if w.nodes[h.of].down {
		w.nodes[h.of].noticed = true
		return
	}
	w.report.Mistakes++
	if h.mistaken != sim.Never {
		w.report.Cycles = append(w.report.Cycles, Cycle{h.corrected.Sub(h.mistaken), now.Sub(h.corrected)})
	}
	h.mistaken, h.corrected = now, sim.Never
}

func (w *Watch) onTrusted(h *history, now sim.Time) {
	h.suspected, h.changed = false, now
	if h.mistaken != sim.Never {
		h.corrected = now
	}
}

// Report returns the measurements. Ongoing crashes are counted in their current state.
func (w *Watch) Report() Report { return w.reportAt(w.now) }

func (w *Watch) reportAt(end sim.Time) Report {
	detections := w.detections(end)
	r := w.report
	r.Detections = detections.Complete()
	missed := slices.Clone(w.missed)
	for id := range sim.NodeID(len(w.nodes)) {
		missed = w.appendUnwitnessed(missed, id, end)
	}
	r.Undetected = len(detections) - detections.Ends() + len(missed.After(w.since))
	return r
}

// Mean is a sample mean and its standard error. Both are in seconds, except for an accuracy, which is a share. Value is
// NaN without observations, and SE is NaN with fewer than two.
type Mean struct {
	N         int
	Value, SE float64
}

// Detection returns the mean time from a crash until the node is suspected permanently (T_D).
func (r Report) Detection() Mean {
	return meanOf(len(r.Detections), func(i int) float64 { return r.Detections[i].Seconds() })
}

// Recurrence is the mean time between two mistakes (T_MR).
func (r Report) Recurrence() Mean {
	return meanOf(len(r.Cycles), func(i int) float64 { return r.Cycles[i].Recurrence().Seconds() })
}

// Mistake is the mean duration of a mistake (T_M).
func (r Report) Mistake() Mean {
	return meanOf(len(r.Cycles), func(i int) float64 { return r.Cycles[i].Mistake.Seconds() })
}

// Good is the mean duration of a good period (T_G).
func (r Report) Good() Mean {
	return meanOf(len(r.Cycles), func(i int) float64 { return r.Cycles[i].Good.Seconds() })
}

// Accuracy returns the probability that the detector is right about a live node at a random time (P_A): the share of
// good periods in the cycles, as a ratio of means. Its standard error is that of the linearized ratio.
func (r Report) Accuracy() Mean {
	mistake, recurrence := r.Mistake(), r.Recurrence()
	if mistake.N == 0 {
		return Mean{Value: math.NaN(), SE: math.NaN()}
	}
	share := mistake.Value / recurrence.Value
	residual := meanOf(len(r.Cycles), func(i int) float64 {
		return r.Cycles[i].Mistake.Seconds() - float64(share*r.Cycles[i].Recurrence().Seconds())
	})
	return Mean{mistake.N, 1 - share, residual.SE / recurrence.Value}
}

func meanOf(n int, at func(int) float64) Mean {
	m := Mean{N: n, Value: math.NaN(), SE: math.NaN()}
	if n == 0 {
		return m
	}
	sum, squares := 0.0, 0.0
	for i := range n {
		sum += at(i)
	}
	m.Value = sum / float64(n)
	if n < 2 {
		return m
	}
	for i := range n {
		e := at(i) - m.Value
		squares += float64(e * e)
	}
	m.SE = math.Sqrt(squares / float64(n-1) / float64(n))
	return m
}
