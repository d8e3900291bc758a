package fault

import (
	"cmp"
	"iter"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Bursts degrades links repeatedly, with message loss, extra delay or both. One alternating renewal process drives all
// of its links, so they are degraded together, as by a full queue or a flapping route. Network faults do not count
// against a [Budget].
type Bursts struct {
	Name          string        // default: burst
	From, To      []sim.NodeID  // the links between these nodes; nil means all nodes
	OneWay        bool          // only from From to To
	Up, Down      dist.Dist     // time from the end of one burst to the next, and the length of a burst, in ns
	Loss          float64       // the independent probability that each message is lost
	Delay, Jitter time.Duration // each message is delayed by Delay plus a uniform amount up to Jitter
}

// Validate reports every problem with the generator.
func (l Bursts) Validate(nodes int) error {
	p := problems{subject: "Bursts"}
	p.name(l.Name)
	p.time("Up", l.Up)
	p.time("Down", l.Down)
	p.condition("Disturb", l.disturb("burst"), nodes)
	return p.err()
}

// disturb returns the action that starts one burst, which a heal with the given name ends.
func (l Bursts) disturb(name string) sim.Disturb {
	return sim.Disturb{Name: name, From: l.From, To: l.To, OneWay: l.OneWay, Loss: l.Loss, Delay: l.Delay, Jitter: l.Jitter}
}

// Outages yields the periods of message loss and delay that start in the window w. Each has its own name, by which it is
// healed.
func (l Bursts) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for burst := range w.periods(l.Up, l.Down, allNodes) {
			name := w.faultName(sim.Nobody, burst.number) // a burst belongs to no single node
			if !yield(Outage{From: burst.from, To: burst.to, Action: l.disturb(name)}) {
				return
			}
		}
	}
}

// label returns the generator's name, which keys its random streams.
func (l Bursts) label() string { return cmp.Or(l.Name, "burst") }
