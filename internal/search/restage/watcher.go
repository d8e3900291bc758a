package restage

import (
	"time"

	"lightcone/internal/search/adversary"
	"lightcone/sim"
)

// watcher is a search.Director that only records its run.
type watcher struct {
	servers int

	roles    roles
	moments  []moment
	messages map[sim.MessageName]*message
	lastSent map[cue]sim.Time
	delays   []time.Duration // of the messages between different nodes
	timers   []time.Duration // of the servers
}

// A moment is a cue that a run has given.
type moment struct {
	at sim.Time
	cue
}

type message struct {
	kind     string
	previous sim.Time // when the last message of this type was sent on this link, or 0
	sent     sim.Time
	arrivals []sim.Time
}

func (w *watcher) OnlyPlans()                {}
func (w *watcher) String() string            { return "watch the run" }
func (w *watcher) IsOver() bool              { return false }
func (w *watcher) CloneTrigger() sim.Trigger { panic("restage: a watched run cannot be forked") }

// Apply begins to watch.
func (w *watcher) Apply(c *sim.Control) {
	*w = watcher{servers: w.servers, roles: rolesOf(c.View), messages: map[sim.MessageName]*message{}, lastSent: map[cue]sim.Time{}}
	c.Arm(w)
}

// Wants implements sim.Trigger.
func (w *watcher) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Deliver || k == sim.BadgeSet || k == sim.TimerSet
}

// Fire implements sim.Trigger.
func (w *watcher) Fire(_ sim.View, e *sim.Event) sim.Action {
	given, isCue := w.roles.cueOf(e)
	if isCue {
		w.moments = append(w.moments, moment{e.Time, given})
	}
	switch e.Kind {
	case sim.TimerSet:
		if length := e.At.Sub(e.Time); int(e.Node) < w.servers && length <= adversary.LongestTimer {
			w.timers = append(w.timers, length)
		}
	case sim.Send:
		w.messages[e.Name()] = &message{kind: given.label, previous: w.lastSent[given], sent: e.Time}
		w.lastSent[given] = e.Time
	case sim.Deliver:
		if m := w.messages[e.Name()]; m != nil && e.From != e.To {
			m.arrivals = append(m.arrivals, e.Time)
			w.delays = append(w.delays, e.Time.Sub(m.sent))
		}
	}
	return nil
}
