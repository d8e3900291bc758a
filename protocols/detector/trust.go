package detector

import (
	"time"

	"lightcone/sim"
)

// Trust is an observer that measures, over all pairs of nodes, how long a monitor correctly trusted a node that was up.
// The query accuracy of Chen, Toueg and Aguilera (2002, section 2.2) is this time as a share of the total. Trust counts
// time rather than cycles, so a run with one mistake or none contributes as much as an equal stretch of a long run.
//
// A pair counts while both nodes are up, but only after an initial period in which the detector trusts every node and
// so cannot be wrong. The zero Trust is not usable. A Trust can observe several runs in turn.
type Trust struct {
	cfg   Config
	up    []bool
	pairs []opinion
	last  uint64 // ID of the latest event
	began int    // mistakes that began in the counted time
}

// opinion is one node's view of another.
type opinion struct {
	pair
	suspected    bool
	at           sim.Time // time up to which the opinion has been counted
	right, wrong time.Duration
}

// NewTrust returns an observer for sim.Config.Observers, for a detector with the given configuration and number of
// nodes.
func NewTrust(c Config, nodes int) *Trust {
	t := &Trust{cfg: c, up: make([]bool, nodes)}
	for p := range sim.NodeID(nodes) {
		for _, q := range c.monitored(p, nodes) {
			t.pairs = append(t.pairs, opinion{pair: pair{p, q}})
		}
	}
	return t
}

// Wants selects node starts, notes and crashes.
func (t *Trust) Wants(k sim.Kind) bool { return k == sim.Init || k == sim.Note || k == sim.Crashed }

// Observe records an event.
func (t *Trust) Observe(e *sim.Event) {
	if e.ID <= t.last { // a new run has started
		*t = *NewTrust(t.cfg, len(t.up))
	}
	t.last = e.ID
	switch e.Kind {
	case sim.Crashed:
		t.each(e.Node, func(o *opinion) { t.count(o, e.Time) })
		t.up[e.Node] = false
	case sim.Init:
		t.up[e.Node] = true
		t.each(e.Node, func(o *opinion) {
			o.at, o.suspected = e.Time+sim.Time(t.settled()), o.suspected && o.by != e.Node
		})
	case sim.Note:
		switch n := e.Value.(type) {
		case Suspected:
			t.turn(e.Node, n.Of, e.Time, true)
		case Trusted:
			t.turn(e.Node, n.Of, e.Time, false)
		}
	}
}

// Begin discards everything measured so far, such as a warm-up.
func (t *Trust) Begin(now sim.Time) {
	for i := range t.pairs {
		o := &t.pairs[i]
		o.at, o.right, o.wrong = max(o.at, now), 0, 0
	}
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
			t.count(o, now)
			if suspected && !o.suspected && now >= o.at && t.up[by] && t.up[of] {
				t.began++
			}
			o.suspected = suspected
		}
	}
}

// count adds the time since o was last updated to its total of correct trust or of false suspicion, if both of its
// nodes are up.
func (t *Trust) count(o *opinion, now sim.Time) {
	if now <= o.at || !t.up[o.by] || !t.up[o.of] {
		return
	}
	if o.suspected {
		o.wrong += now.Sub(o.at)
	} else {
		o.right += now.Sub(o.at)
	}
	o.at = now
}

// settled returns the length of the initial period that is not counted because the detector cannot be wrong yet. It is
// a whole number of intervals, because the error rate varies within an interval.
func (t *Trust) settled() time.Duration {
	if t.cfg.Interval <= 0 {
		return 0
	}
	wait := t.cfg.Interval + max(t.cfg.Timeout, t.cfg.Delta, t.cfg.Alpha)
	return (wait + t.cfg.Interval - 1) / t.cfg.Interval * t.cfg.Interval
}

// Began returns the number of mistakes that began during the time that Right counts. Together with the two results of
// Right, it lets runs be pooled, even if each is too short for two mistakes. Divided by the number of mistakes, the
// total time gives the mistake recurrence time, the time spent wrong gives the mistake duration, and the time spent
// right gives the good period.
func (t *Trust) Began() int { return t.began }

// Right returns how long nodes have been right so far, and the total counted time, summed over all pairs.
func (t *Trust) Right(now sim.Time) (right, all time.Duration) {
	for _, o := range t.pairs { // o is a copy, so t is not modified
		t.count(&o, now)
		right, all = right+o.right, all+o.right+o.wrong
	}
	return right, all
}
