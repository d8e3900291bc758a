package detector

import (
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Trust is an observer that measures, over all pairs of nodes, how long a monitor correctly trusted a node that was up.
// The query accuracy of Chen, Toueg and Aguilera (2002, section 2.2) is this time as a share of the total. Trust counts
// time rather than cycles, so a run with one mistake or none contributes as much as an equal stretch of a long run.
//
// A pair counts while both nodes are up, but only after an initial period in which the detector trusts every node and
// so cannot be wrong. A fault ends that period early.
//
// The zero Trust is not usable. A Trust can observe several runs in turn.
type Trust struct {
	cfg    Config
	up     []bool
	pairs  []opinion
	last   uint64   // ID of the latest event
	began  int      // mistakes that began in the counted time
	from   sim.Time // the end of the warm-up
	faulty bool     // a node or link has been impaired, so mistakes are not in a steady state
}

// opinion is one node's view of another.
type opinion struct {
	pair
	suspected bool
	settles   sim.Time          // the end of the initial period
	counted   measure.Stopwatch // runs while both nodes are up, after the initial period
	wrong     measure.Stopwatch // runs while the time is counted and the node is suspected
	mistake   measure.Stopwatch // runs for each mistake, even in the initial period
	watching  measure.Stopwatch // runs while the monitor is up
	incorrect measure.Stopwatch // runs while the monitor suspects a node that is up, or trusts one that is down
}

// newTrust returns an observer for sim.Config.Observers, for a detector with the given configuration and number of
// nodes.
func newTrust(c Config, nodes int) *Trust {
	t := &Trust{cfg: c, up: make([]bool, nodes)}
	for p := range sim.NodeID(nodes) {
		for _, q := range c.monitored(p, nodes) {
			t.pairs = append(t.pairs, opinion{pair: pair{p, q}})
		}
	}
	return t
}

// Wants selects node starts, notes and faults.
func (t *Trust) Wants(k sim.Kind) bool { return k == sim.Init || k == sim.Note || k >= sim.Crashed }

// Observe records an event.
func (t *Trust) Observe(e *sim.Event) {
	if e.ID <= t.last { // a new run has started
		*t = *newTrust(t.cfg, len(t.up))
	}
	t.last = e.ID
	switch e.Kind {
	case sim.Crashed:
		t.each(e.Node, func(o *opinion) {
			t.settle(o, e.Time)
			o.counted.Stop(e.Time)
			o.wrong.Stop(e.Time)
			o.mistake.Stop(e.Time)
		})
		t.up[e.Node] = false
		t.each(e.Node, func(o *opinion) { t.compare(o, e.Time) })
	case sim.Init:
		t.up[e.Node] = true
		t.each(e.Node, func(o *opinion) {
			o.settles = e.Time.Add(t.settled())
			o.suspected = o.suspected && o.by != e.Node
			t.compare(o, e.Time)
		})
	case sim.Note:
		switch n := e.Value.(type) {
		case Suspected:
			t.turn(e.Node, n.Of, e.Time, true)
		case Trusted:
			t.turn(e.Node, n.Of, e.Time, false)
		}
	default:
		if measure.StartsFault(e) {
			t.faulty = true
			for i := range t.pairs {
				t.pairs[i].settles = min(t.pairs[i].settles, e.Time)
			}
		}
	}
}

// Begin ends the warm-up.
func (t *Trust) Begin(now sim.Time) {
	t.from = now
	t.began = 0
}

// each calls f for every pair that includes a node.
func (t *Trust) each(id sim.NodeID, f func(*opinion)) {
	for i := range t.pairs {
		if o := &t.pairs[i]; o.by == id || o.of == id {
			f(o)
		}
	}
}

func (t *Trust) turn(by, of sim.NodeID, now sim.Time, suspected bool) {
	for i := range t.pairs {
		if o := &t.pairs[i]; o.by == by && o.of == of {
			t.settle(o, now)
			if suspected && !o.suspected && o.counted.Running() {
				t.began++
				o.wrong.Start(now)
			}
			o.suspected = suspected
			t.compare(o, now)
			if !suspected {
				o.wrong.Stop(now)
				o.mistake.Stop(now)
			} else if t.up[by] && t.up[of] {
				o.mistake.Start(now)
			}
		}
	}
}

// compare times whether a monitor's view matches the state of its target.
func (t *Trust) compare(o *opinion, now sim.Time) {
	o.watching.Set(now, t.up[o.by])
	o.incorrect.Set(now, t.up[o.by] && o.suspected == t.up[o.of])
}

// overall is like [Trust.Right], but counts all the time in which a monitor is up, whatever the state of its target.
func (t *Trust) overall(now sim.Time) (right, all time.Duration) {
	measured := measure.Span{From: t.from, To: now}
	var wrong time.Duration
	for i := range t.pairs {
		o := &t.pairs[i]
		all += o.watching.Intervals(measured).Total().Duration
		wrong += o.incorrect.Intervals(measured).Total().Duration
	}
	return all - wrong, all
}

// settle starts counting a pair's time if its initial period has ended. No event marks that moment, so settle is called
// before each change.
func (t *Trust) settle(o *opinion, now sim.Time) {
	if o.counted.Running() || now < o.settles || !t.up[o.by] || !t.up[o.of] {
		return
	}
	o.counted.Start(o.settles)
	if o.suspected {
		o.wrong.Start(o.settles)
	}
}

// settled returns the length of the initial period that is not counted because the detector cannot be wrong yet. It is
// a whole number of intervals, because the error rate varies within an interval.
func (t *Trust) settled() time.Duration {
	if t.cfg.Interval <= 0 {
		return 0
	}
	wait := t.cfg.Interval
	switch t.cfg.Algorithm {
	case NFDS:
		wait += t.cfg.Delta
	case NFDE:
		wait += t.cfg.Alpha
	case Phi, PhiExponential: // they have no fixed margin
	default:
		wait += t.cfg.Timeout
	}
	return (wait + t.cfg.Interval - 1) / t.cfg.Interval * t.cfg.Interval
}

// Began returns the number of mistakes that began during the time that Right counts. Together with the two results of
// Right, it lets runs be pooled, even if each is too short for two mistakes. Divided by the number of mistakes, the
// total time gives the mistake recurrence time, the time spent wrong gives the mistake duration, and the time spent
// right gives the good period.
func (t *Trust) Began() int { return t.began }

// Right returns how long nodes have been right so far, and the total counted time, summed over all pairs.
func (t *Trust) Right(now sim.Time) (right, all time.Duration) {
	counted, wrong, _ := t.intervals(now)
	all = counted.Total().Duration
	return all - wrong.Total().Duration, all
}

// exposure returns the time in which some running node watched another, and so could make a mistake.
func (t *Trust) exposure(now sim.Time) time.Duration {
	counted, _, _ := t.intervals(now)
	return counted.Union().Total().Duration
}

// intervals returns the intervals of all pairs' stopwatches.
func (t *Trust) intervals(now sim.Time) (counted, wrong, mistakes measure.Intervals) {
	measured := measure.Span{From: t.from, To: now}
	for _, o := range t.pairs { // o is a copy, so t is not modified
		t.settle(&o, now)
		counted = append(counted, o.counted.Intervals(measured)...)
		wrong = append(wrong, o.wrong.Intervals(measured)...)
		mistakes = append(mistakes, o.mistake.Intervals(measured)...)
	}
	return counted, wrong, mistakes
}
