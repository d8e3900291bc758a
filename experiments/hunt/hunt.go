package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"

	"lightcone/experiments/internal/origin"
	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/sim"
	"lightcone/sim/abstract"
	"lightcone/sim/rerun"
)

// Hunt runs a scenario with many seeds, on all cores, and looks for seeds that fail. Its result does not depend on the
// number of cores or on the order in which runs finish.
//
// A Hunt repeats a sample of its runs, and every run that fails. If a rerun differs, the run fails [CheckDeterminism].
type Hunt struct {
	Scenario    *scenario.Scenario
	First, Last uint64      // the range of seeds, inclusive
	KeepGoing   bool        // run all seeds instead of stopping at the first failure
	From        sim.Verdict // the mildest verdict that counts as a failure; 0 means anything but Pass and Unseen
	Strict      bool
	Watch       scenario.Watch // monitors runs in progress; may be nil
	Workers     int            // the number of concurrent runs; 0 means one per core
	More        func() bool    // called before each run to ask whether to continue, for a time budget; may be nil
	Progress    func(*Hunted)  // called after each run, in seed order, with the results so far; may be nil
	Status      *Status        // tracks which seeds have finished and which are running; may be nil

	// Swarm samples the settings of each run (see package swarm), and makes half of the runs variations of earlier runs
	// that reached new states. A run that is undecided or reaches a limit is then counted, but is not a failure.
	Swarm bool
	// Blind turns off the guidance of a Swarm, so that all runs are independent.
	Blind bool

	// Known lists failures that are only counted, and do not stop the hunt. It may be nil.
	Known *known.List
}

// Run executes the hunt. An error means that a run could not be executed, not that a check failed.
func (h *Hunt) Run() (*Hunted, error) {
	if h.Last < h.First {
		return nil, fmt.Errorf("experiments: seeds are %d to %d, want a first seed that is not after the last", h.First, h.Last)
	}
	if why := h.Scenario.Unrepeatable(); why != "" {
		return nil, errors.New("experiments: a hunt needs runs that repeat; use sweep instead. " + why)
	}
	if err := h.Scenario.Build(); err != nil {
		return nil, err
	}
	found := &Hunted{Scenario: h.Scenario, First: h.First, Last: h.First, Runs: map[sim.Verdict]int{}, digests: map[uint64]bool{}}
	found.checked = map[string]int{}
	found.sorter = h.newSorter()
	found.origin = origin.Hunt{Set: h.Scenario.SavedSet(), First: h.First, Swarm: h.Swarm, Unguided: h.Blind, Strict: h.Strict}
	status := cmp.Or(h.Status, &Status{})
	runs := h.runs(search.Seeds{First: h.First, Last: h.Last})
	if h.Swarm {
		if !h.Scenario.Editable() {
			return nil, errors.New("experiments: a swarm hunt cannot use a scenario with availability.window; remove that key")
		}
		space, err := found.sorter.space()
		if err != nil {
			return nil, err
		}
		found.Novelty, found.notes, found.drawn = &Novelty{}, space.Notes(), map[uint64][]string{}
		found.trials = map[uint64]search.Trial{}
		runs = h.swarm(space, found.Novelty, status)
	}
	err := status.update(func() {
		status.found = found
		status.failing = h.failing()
		status.ended = false
	})
	if err != nil {
		return nil, err
	}
	for r, err := range runs {
		if err == nil {
			r.known, err = found.sorter.match(r)
		}
		if err != nil {
			return nil, fmt.Errorf("experiments: seed %d: %w", r.seed, err)
		}
		var enough bool
		err = status.update(func() {
			found.add(r, h.failing())
			if h.Progress != nil {
				h.Progress(found)
			}
			enough = len(found.Failures) > 0 && !h.KeepGoing
		})
		if err != nil || enough {
			break
		}
	}
	if err := status.update(func() { status.ended = true }); err != nil {
		return nil, err
	}
	return found, nil
}

func (h *Hunt) newSorter() sorter {
	return sorter{
		search:   &search.Search{System: h.variations(), Workers: h.Workers},
		space:    sync.OnceValues(func() (*swarm.Space, error) { return swarm.New(h.Scenario) }),
		failing:  h.failing(),
		known:    h.Known,
		matched:  map[*known.Entry]int{},
		symptoms: map[string]int{},
	}
}

func (h *Hunt) variations() varying {
	return varying{editing: editing{h.executor()}, failing: h.failing(), swarm: h.Swarm}
}

// guided reports whether the runs of the hunt depend on earlier ones.
func (h *Hunt) guided() bool { return h.Swarm && !h.Blind && !h.Scenario.Pace().Opaque }

// failing returns the least severe verdict that counts as a failure.
func (h *Hunt) failing() sim.Verdict {
	if h.Swarm {
		return max(h.From, sim.Liveness)
	}
	return max(h.From, sim.Undecided)
}

// hunting is the system that runs the seeds of a hunt.
type hunting struct {
	runner
	*Hunt
}

func (h *Hunt) executor() runner { return runner{scenario.Execution{Strict: h.Strict, Watch: h.Watch}} }

// Traits implements search.System.
func (h hunting) Traits(search.Trial) search.Traits { return scenarioTraits(h.Scenario) }

// Run implements search.System. A trial without settings runs the scenario as written.
func (h hunting) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	var p *scenario.Plan
	var err error
	var trail *abstract.Trail
	if t.Settings == nil {
		p, err = h.Scenario.Plan(t.Seed)
	} else if p, err = planOf(t); err != nil {
		err = fmt.Errorf("with %q: %w", settingsOf(t).Set(), err)
	} else {
		trail = abstract.NewTrail(p.Scenario.NodeCount(), p.Instance.State)
		p.Config.Properties = append(p.Config.Properties, trail.Property())
	}
	if err != nil {
		return nil, err
	}
	d := &detail{}
	if independent := t.Settings == nil || settingsOf(t).diverges == 0; independent && t.Seed == h.First {
		d.log = rerun.NewLog() // state leaked between runs may make only the very first run differ
		p.Config.Observers = append(p.Config.Observers, comparing(p, d.log))
	}
	if d.Outcome, err = h.execute(p); err != nil {
		return nil, err
	}
	faults, end := p.Happened(), d.Result
	d.ran = &ran{
		digest:   end.Digest,
		verdicts: d.Verdicts,
		events:   end.Events,
		now:      end.Now,
		quiet:    (len(faults) == 0 || faults[0].Time > end.Now) && end.Stats.Lost() == 0,
		silent:   d.Silent(),
	}
	if trail == nil {
		d.ran.reserved = d.ReservationKinds() // for a swarm, they would be advice on a scenario that the user did not write
	} else {
		d.ran.sampled(t, trail)
	}
	o := outcomeOf(d, d.ran.verdicts, h.failing())
	if o.Symptom != "" || t.Seed-h.First < search.CensusRuns {
		o.Facts = factsOf(t, d.Outcome)
	}
	return o, nil
}

// sampled completes the record of a swarm's run, and drops the verdicts that do not apply to its settings.
func (r *ran) sampled(t search.Trial, trail *abstract.Trail) {
	s := settingsOf(t)
	r.verdicts = applicable(r.verdicts, s)
	if r.events >= t.MaxEvents { // stop before the limit, so that an earlier failure reproduces without hitting it
		t.Edited = true
		t.Until = max(r.now-1, 1)
	}
	r.trial = &t
	r.visits = trail.Visits
	r.from = s.diverges
}

// runs yields the runs of some seeds, in order.
func (h *Hunt) runs(seeds search.Seeds) iter.Seq2[ran, error] {
	s := &search.Search{System: hunting{h.executor(), h}, Workers: h.Workers}
	if h.Status != nil {
		s.Status = &h.Status.seeds
	}
	seeds.More = h.More
	return func(yield func(ran, error) bool) {
		for tried := range s.Seeds(context.Background(), seeds) {
			if !yield(ranOf(tried), tried.Err) {
				return
			}
		}
	}
}

// generation is the number of runs in each batch of a coverage-guided search. Each batch is planned from the states
// that earlier batches reached.
const generation = 64

// swarm yields runs with randomly sampled settings. After the first batch, each odd seed instead runs a variation of an
// earlier run that reached a rare state.
func (h *Hunt) swarm(space *swarm.Space, seen *Novelty, status *Status) iter.Seq2[ran, error] {
	return func(yield func(ran, error) bool) {
		g, r := &guide{reached: map[uint64]int{}}, sim.NewRand(h.First, sim.ForStudy, forLeads)
		maxEvents := h.room(space)
		guided := h.guided()
		for first, made := h.First, generation; made == generation && first >= h.First && first <= h.Last; first += generation {
			var leads [generation]*lead
			for i := range uint64(generation) {
				if (first+i)%2 == 1 && guided {
					leads[i] = g.follow(&r)
				}
			}
			seeds := search.Seeds{First: h.First, Skip: first - h.First, Last: first + min(generation-1, h.Last-first)}
			seeds.Trial = func(seed uint64) (search.Trial, error) {
				t, err := sampled(space, seed, leads[seed-first])
				t.MaxEvents = maxEvents
				return t, err
			}
			made = 0
			for x, err := range h.runs(seeds) {
				made++
				if err == nil {
					news := g.learn(*x.trial, x.visits, x.from, &r)
					err = status.update(func() { seen.add(int(x.seed-h.First), news, x.from > 0) })
				}
				if !yield(x, err) {
					return
				}
			}
		}
	}
}

// room returns the event limit for each run: the scenario's own limit, if it has one. Otherwise the limit is derived
// from a trial run of the unmodified scenario, or is a default if that run has too many events. That run has a
// fixed seed, so that all shards of a hunt have the same limit.
func (h *Hunt) room(space *swarm.Space) uint64 {
	const usual = 1_000_000
	if stated := h.Scenario.Limits.Events; stated > 0 {
		return uint64(stated)
	}
	p, err := planOf(search.Trial{Seed: 1, Settings: settings{Settings: space.AsWritten()}, MaxEvents: usual})
	if err != nil {
		return usual
	}
	if o, err := h.executor().execute(p); err == nil && o.Result.Events < usual {
		return search.Room(o.Result.Events)
	}
	return usual
}

// sampled returns a trial with randomized settings. If l, an earlier run that reached a rare state, is nil, the settings
// are sampled afresh. Otherwise the trial either uses settings close to l's or continues from l's state.
func sampled(space *swarm.Space, seed uint64, l *lead) (t search.Trial, err error) {
	var diverges sim.Time
	switch r := sim.NewRand(seed, sim.ForStudy, forLeads, 1); {
	case l == nil:
		t, err = aimed(space.Draw(seed), seed)
	case r.Bool(0.5):
		similar := settingsOf(l.trial).Near(&r)
		seeds := [...]uint64{seed, l.trial.Seed, l.trial.Seed} // reusing l's seed keeps its clocks and most of its faults
		t, err = aimed(similar, seeds[r.IntN(len(seeds))])
		diverges = 1
	default:
		t, err = near(l.trial, l.visit, &r)
		diverges = l.visit.Time + 1
	}
	t.Settings = settings{Settings: settingsOf(t).Settings, diverges: diverges}
	if err != nil {
		err = fmt.Errorf("with %q: %w", settingsOf(t).Set(), err)
	}
	return t, err
}
