package fault

import (
	"iter"
	"time"

	"lightcone/sim"
)

// Once injects one fault at a fixed time, such as "crash n2 at 1.5 s for 500 ms". It uses no randomness.
type Once struct {
	At     sim.Time
	For    time.Duration // how long the fault lasts; 0 means until everything is healed
	Action sim.Action    // starts the fault; a cut needs a unique name, because Heal ends every cut with that name
}

// Validate reports every problem with the generator.
func (l Once) Validate(nodes int) error {
	p := problems{subject: "Once"}
	if l.At < 0 {
		p.add("At is %v, want 0 or later", l.At)
	}
	if l.For < 0 {
		p.add("For is %v, want more than 0, or 0 until everything is healed", l.For)
	}
	p.action("Action", l.Action, nodes)
	switch a := l.Action.(type) {
	case sim.Recover, sim.Resume, sim.Heal:
		p.add("Action is %q, want an action that starts a fault", a)
	default:
		// A heal without a name would end all other healable faults too.
		if heal, ok := Undo(a).(sim.Heal); ok && heal.Name == "" {
			p.add("Action is %q, without a name, want a name to heal it by", a)
		}
	}
	return p.err()
}

// Outages yields the fault if it starts in the window w. Without a duration, it lasts until the window ends.
func (l Once) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		to := w.Until
		if l.For > 0 {
			to = l.At.Add(l.For)
		}
		if l.At >= w.From && l.At < w.Until {
			yield(Outage{From: l.At, To: to, Action: l.Action})
		}
	}
}

// Scheduled returns the faults of the model that have a fixed time, which are those of its [Once] generators. simtest.Run
// checks that they act.
func (m Model) Scheduled() sim.Schedule {
	var fixed Plan
	for _, l := range m.Laws {
		if once, ok := l.(Once); ok {
			for o := range once.Outages(Window{Until: sim.Never}) {
				fixed = Merge(fixed, o.entries())
			}
		}
	}
	return fixed.Schedule()
}

// label returns the generator's name.
func (l Once) label() string { return "once" }
