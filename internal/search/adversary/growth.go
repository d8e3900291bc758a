package adversary

import (
	"slices"

	"lightcone/sim"
)

// Growth is an observer that tells whether the traffic of a run still grew when the run ended. It applies all [StormRules].
// It also tells whether virtual time had stopped. Use a new one for each run.
type Growth struct {
	gauges  []*stormGauge
	isStorm []bool // the result of each gauge's latest window

	now           sim.Time
	events        uint64
	earlierEvents uint64 // those before the instant now
}

// Wants implements sim.Chooser.
func (*Growth) Wants(sim.Kind) bool { return false }

// Observe implements sim.Observer.
func (*Growth) Observe(*sim.Event) {}

// Stepped implements sim.StepObserver.
func (g *Growth) Stepped(v sim.View) {
	if v.Now() != g.now {
		g.now = v.Now()
		g.earlierEvents = g.events
	}
	g.events = v.Events()
	if g.gauges == nil {
		// Without ticks, a flood that would end by itself may pass for a storm. That is no error here, since the run has not
		// seen such a flood end.
		g.gauges = StormRules{ByTicks: true, ByGrowth: true}.gauges(v)
		g.isStorm = make([]bool, len(g.gauges))
	}
	for i, gauge := range g.gauges {
		endsWindow := v.Events() >= gauge.end
		isStorm := gauge.isStorm()
		if endsWindow {
			g.isStorm[i] = isStorm
		}
	}
}

// HasTimeStopped reports whether the latest instant has more than a tenth of the run's events. The run must be long, so that
// no broadcast is that large.
func (g *Growth) HasTimeStopped() bool { return 10*(g.events-g.earlierEvents) > g.events }

// Continues reports whether the traffic was growing at the latest step.
func (g *Growth) Continues() bool { return slices.Contains(g.isStorm, true) }
