package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/sim"
	"lightcone/sim/abstract"
)

// Hunt runs a scenario over seeds, on all cores, and looks for those at which it fails. What it finds does not depend
// on the number of cores, nor on which run ends first.
type Hunt struct {
	Scenario    *scenario.Scenario
	First, Last uint64      // the seeds, both included
	KeepGoing   bool        // runs all seeds; else those up to the first that fails
	From        sim.Verdict // what counts as failing: from this verdict on; 0 is anything but Pass and Unseen
	Strict      bool
	Watch       scenario.Watch // looks at the runs while they last; nil: nobody does
	Workers     int            // how many runs at once; 0: as many as there are cores
	More        func() bool    // asked before each run whether to go on, for a budget of time; nil: always
	Progress    func(*Hunted)  // called after each run, in the order of seeds, with what there is so far; may be nil

	// Swarm draws the settings of each run (package swarm), and spends half of the runs near those that reached new states. A
	// run that a checker leaves undecided, or that reaches a limit, is then counted, and is no failure.
	Swarm bool
	// Blind keeps all runs of a Swarm independent.
	Blind bool
}

// Run makes the runs. An error means that a run could not be made.
func (h *Hunt) Run() (*Hunted, error) {
	if h.Last < h.First {
		return nil, fmt.Errorf("experiments: seeds are %d to %d, want a first one that is not after the last", h.First, h.Last)
	}
	found := &Hunted{Scenario: h.Scenario, First: h.First, Last: h.First, Runs: map[sim.Verdict]int{}}
	runs, from := inOrder(h.Workers, h.seeds(h.First, h.Last), h.asWritten), max(h.From, sim.Undecided)
	if h.Swarm {
		if !h.Scenario.Editable() {
			return nil, errors.New("experiments: settings are drawn for a scenario with availability.window, want one in true time")
		}
		space, err := swarm.New(h.Scenario)
		if err != nil {
			return nil, err
		}
		found.Novelty, found.notes, found.drawn = &Novelty{}, space.Notes(), map[uint64][]string{}
		runs, from = h.swarm(space, found.Novelty), max(h.From, sim.Liveness)
	}
	for r := range runs {
		if r.err != nil {
			return nil, fmt.Errorf("experiments: seed %d: %w", r.seed, r.err)
		}
		if found.add(r, from); h.Progress != nil {
			h.Progress(found)
		}
		if len(found.Failures) > 0 && !h.KeepGoing {
			break
		}
	}
	return found, nil
}

// seeds yields some of the seeds, as long as there is time.
func (h *Hunt) seeds(first, last uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for seed := first; (h.More == nil || seed == h.First || h.More()) && yield(seed) && seed < last; seed++ {
		}
	}
}

func (h *Hunt) asWritten(seed uint64) ran {
	p, err := h.Scenario.Plan(seed)
	if err != nil {
		return ran{seed: seed, err: err}
	}
	return h.run(seed, p)
}

func (h *Hunt) run(seed uint64, p *scenario.Plan) ran {
	o, err := execute(p, scenario.Execution{Strict: h.Strict, Watch: h.Watch})
	if err != nil {
		return ran{seed: seed, err: err}
	}
	faults := p.Happened()
	quiet := (len(faults) == 0 || faults[0].Time > o.Result.Now) && o.Result.Stats.Lost() == 0
	return ran{seed: seed, verdicts: o.Verdicts, events: o.Result.Events, now: o.Result.Now, quiet: quiet, silent: o.Silent(), reserved: o.ReservationKinds()}
}

// generation is how many runs are chosen at once, by what those before them have reached.
const generation = 64

// swarm yields runs with drawn settings. After the first generation those of odd seeds follow a lead.
func (h *Hunt) swarm(space *swarm.Space, seen *Novelty) iter.Seq[ran] {
	return func(yield func(ran) bool) {
		g, r := &guide{reached: map[uint64]int{}}, sim.NewRand(h.First, sim.ForStudy, forLeads)
		events := h.room(space)
		for first, made := h.First, generation; made == generation && first >= h.First && first <= h.Last; first += generation {
			var leads [generation]*lead
			for i := range uint64(generation) {
				if (first+i)%2 == 1 && !h.Blind {
					leads[i] = g.follow(&r)
				}
			}
			made = 0
			seeds := h.seeds(first, first+min(generation-1, h.Last-first))
			for x := range inOrder(h.Workers, seeds, func(seed uint64) ran { return h.drawn(space, seed, leads[seed-first], events) }) {
				if made++; x.err == nil {
					seen.add(int(x.seed-h.First), g.learn(*x.trial, x.visits, x.from, &r), x.from > 0)
				}
				if !yield(x) {
					return
				}
			}
		}
	}
}

// room returns how many events a run may take, by a run as the scenario is written. Where that run is itself in a storm, a stated
// limit or a usual one stands in.
func (h *Hunt) room(space *swarm.Space) uint64 {
	const usual = 1_000_000
	if stated := h.Scenario.Limits.Events; stated > 0 {
		return uint64(stated)
	}
	if p, err := (trial{Settings: space.AsWritten(), seed: h.First}).plan(usual); err == nil {
		if events := h.run(h.First, p).events; events < usual {
			return room(events)
		}
	}
	return usual
}

// drawn makes the run of a seed: with settings of its own, with settings like those of a lead, or on from the lead.
func (h *Hunt) drawn(space *swarm.Space, seed uint64, l *lead, events uint64) ran {
	var t trial
	var from sim.Time
	var err error
	switch r := sim.NewRand(seed, sim.ForStudy, forLeads, 1); {
	case l == nil:
		t, err = drawn(space.Draw(seed), seed)
	case r.Bool(0.5):
		t, err = drawn(l.Near(&r), [...]uint64{seed, l.seed, l.seed}[r.IntN(3)]) // the lead's seed has its clocks, and most of its faults
		from = 1
	default:
		t, err = l.near(l.visit, &r)
		from = l.visit.Time + 1
	}
	p, errPlan := t.plan(events)
	if err := cmp.Or(err, errPlan); err != nil {
		return ran{seed: seed, err: fmt.Errorf("with %q: %w", t.Set(), err)}
	}
	trail := abstract.NewTrail(t.Scenario.NodeCount(), p.Instance.State)
	p.Config.Properties = append(p.Config.Properties, trail.Property())
	x := h.run(seed, p)
	x.verdicts = slices.DeleteFunc(x.verdicts, func(v result.Verdict) bool {
		return v.Name == abstract.TrailName || v.Name == scenario.CheckProgress && t.Strain() == swarm.Stalling
	})
	if x.events >= events {
		t.edited, t.Until = true, max(x.now-1, 1) // what has fallen by then falls without the storm
	}
	x.trial, x.visits, x.from = &t, trail.Visits, from
	x.reserved = nil // they are advice on a scenario that nobody wrote
	return x
}
