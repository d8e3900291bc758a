package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/release/origin"
	"lightcone/internal/search"
	"lightcone/internal/search/abstract"
	"lightcone/internal/search/known"
	"lightcone/internal/search/rerun"
	"lightcone/internal/search/slow"
	"lightcone/internal/search/triage"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Hunt runs a scenario with many seeds, on all cores, and looks for seeds that fail. Its result does not depend on the
// number of cores or on the order in which runs finish.
//
// A Hunt repeats a sample of its runs, and every run that fails. If a rerun differs, the run fails [CheckDeterminism].
type Hunt struct {
	Scenario    *scenario.Scenario
	First, Last uint64         // the range of seeds, inclusive
	KeepGoing   bool           // run all seeds instead of stopping at the first failure
	From        sim.Verdict    // the mildest verdict that counts as a failure; 0 means anything but Pass and Unseen
	Strict      bool           // run one seed in eight in strict mode, and every seed that fails; all seeds if there are at most 20
	Watch       scenario.Watch // monitors runs in progress; may be nil
	Workers     int            // the number of concurrent runs; 0 means one per core
	More        func() bool    // called before each run to ask whether to continue, for a time budget; may be nil
	Progress    func(*Hunted)  // called after each run, in seed order, with the results so far; may be nil
	Status      *Status        // tracks which seeds have finished and which are running; may be nil
	Slow        *slow.Watch    // abandons a slow run, whose seed is then undecided; may be nil

	// Swarm samples the settings of each run (see package swarm), but keeps a share of plain runs. The adversary of simtest.Hunt
	// drives most runs. Half of the others are variations of earlier runs that reached new states. A run that is undecided or reaches a limit is then counted, but is not a failure.
	Swarm bool
	// Blind turns off the guidance of a Swarm, so that all runs are independent.
	Blind bool
	// IsDefault says that the user has not chosen the seeds of a Swarm. If its runs are short, it then goes beyond Last.
	IsDefault bool

	// Known lists failures that are only counted, and do not stop the hunt. It may be nil.
	Known *known.List
}

// Run executes the hunt. An error means that a run could not be executed, not that a check failed. If other seeds have
// failed, Run returns the result as well, in which that seed is undecided.
func (h *Hunt) Run() (*Hunted, error) {
	if h.Swarm {
		return h.runWith((*Hunt).swarmRuns)
	}
	return h.runWith((*Hunt).plainRuns)
}

// runSource yields the runs of a hunt that has begun.
type runSource func(h *Hunt, ctx context.Context, found *Hunted, status *Status) iter.Seq2[ran, error]

func (h *Hunt) plainRuns(ctx context.Context, _ *Hunted, _ *Status) iter.Seq2[ran, error] {
	return h.runs(ctx, search.Seeds{First: h.First, Last: h.Last})
}

func (h *Hunt) swarmRuns(ctx context.Context, found *Hunted, status *Status) iter.Seq2[ran, error] {
	space, _ := found.failures.space() // begin has checked it
	sampler := h.newSampler(space)
	if h.IsDefault {
		h.Last = max(h.Last, sampler.affordable)
	}
	return h.swarm(ctx, sampler, found.Novelty, status)
}

// runWith executes the hunt on the runs of a source.
func (h *Hunt) runWith(source runSource) (*Hunted, error) {
	found, err := h.begin()
	if err != nil {
		return nil, err
	}
	ctx := context.Background()
	status := cmp.Or(h.Status, &Status{})
	runs := source(h, ctx, found, status)
	err = status.update(func() {
		status.found = found
		status.ended = false
	})
	if err != nil {
		return nil, err
	}
	var firstErr error
	for r, err := range runs {
		var matched *triage.Run
		if err == nil {
			matched = found.failures.describe(r)
			err = found.failures.Match(ctx, matched)
		}
		var enough bool
		err = status.update(func() {
			if errors.Is(err, slow.ErrAbandoned) {
				report, _ := h.Slow.Report(r.seed)
				found.addUnfinished(r.seed, report.Why())
				return
			}
			if err != nil {
				firstErr = cmp.Or(firstErr, fmt.Errorf("experiments: seed %d: %w", r.seed, err))
				found.addUnfinished(r.seed, err.Error())
				// If most seeds have an error, it lies in the setup, and further seeds would only repeat it.
				enough = !h.KeepGoing || len(found.unfinished) > max(found.Total(), toleratedErrors)
				return
			}
			found.add(r, matched)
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
	if firstErr != nil && len(found.Failures) == 0 {
		return nil, firstErr
	}
	return found, firstErr
}

// toleratedErrors is the number of seeds with an error after which a hunt keeps going, even if no seed has finished.
const toleratedErrors = 2

// begin checks the hunt, and returns its result before the first run.
func (h *Hunt) begin() (*Hunted, error) {
	if h.Last < h.First {
		return nil, fmt.Errorf("experiments: seeds are %d to %d, want a first seed that is not after the last", h.First, h.Last)
	}
	if why := h.Scenario.Unrepeatable(); why != "" {
		return nil, errors.New("experiments: a hunt needs runs that repeat; use sweep instead. " + why)
	}
	if h.Swarm && !h.Scenario.Editable() {
		return nil, errors.New("experiments: a swarm hunt cannot use a scenario with availability.window; remove that key")
	}
	if err := h.Scenario.Build(); err != nil {
		return nil, err
	}
	found := &Hunted{Scenario: h.Scenario, First: h.First, Last: h.First, Runs: map[sim.Verdict]int{}, digests: map[uint64]bool{}}
	found.checked = map[string]int{}
	found.failures = newFailures(h.Scenario, &search.Search{System: h.variations(), Workers: h.Workers}, h.failing(), h.Known)
	found.origin = origin.Hunt{Set: h.Scenario.SavedSet(), First: h.First, Swarm: h.Swarm, Unguided: h.Blind, Strict: h.Strict}
	if h.Swarm {
		space, err := found.failures.space()
		if err != nil {
			return nil, err
		}
		found.Novelty = &Novelty{}
		found.notes = space.Notes()
		found.drawn = map[uint64][]string{}
	}
	return found, nil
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

func (h *Hunt) executor() runner {
	return runner{x: scenario.Execution{Strict: h.Strict, Watch: h.Watch}}
}

// Traits implements search.System.
func (h hunting) Traits(search.Trial) search.Traits { return scenarioTraits(h.Scenario) }

// A hunt in strict mode runs one seed in strictEvery in that mode, which makes a run take up to three times as long. A hunt
// with at most allStrict seeds runs them all in that mode.
const (
	strictEvery = 8
	allStrict   = 20
)

func (h *Hunt) isStrict(seed uint64) bool {
	// The position moves on in each group of seeds, since a swarm treats odd and even seeds differently.
	isSampled := (seed+seed/strictEvery)%strictEvery == 1
	return h.Strict && (isSampled || h.Last-h.First < allStrict || h.Scenario.IsExternal())
}

// Run implements search.System. A trial without settings runs the scenario as written.
func (h hunting) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	watched := h // a run that has failed is never abandoned, however slow its rerun is
	watched.pace = slow.ProbeIn(ctx)
	if own, _ := t.Settings.(settings); own.attack != nil && own.attack.goesOn() {
		var err error
		if t, err = watched.recorded(t); err != nil { // the repairs are known only once the faults have ended
			return nil, err
		}
	}
	strict := h.isStrict(t.Seed)
	isDescribed := t.Seed-h.First < describedRuns || h.Scenario.IsExternal() && t.Seed-h.First < search.CensusRuns
	o, err := watched.run(t, strict, isDescribed)
	if err != nil || o.Symptom == "" || strict == h.Strict && (isDescribed || h.Scenario.IsExternal()) {
		return o, err
	}
	// The cause of the failure may be a broken rule, which only strict mode reports, and grouping needs its facts.
	checked, err := h.run(t, h.Strict, true)
	if err == nil && checked.Symptom == "" { // the reruns of the failure report the difference
		return o, nil
	}
	return checked, err
}

// describedRuns is the number of a protocol's first runs that failing runs are compared with. Observing a run slows it down.
const describedRuns = 300

// Repeat implements search.Repeater. Only runs in the same mode can be compared.
func (h hunting) Repeat(ctx context.Context, t search.Trial, first *search.Outcome, times int) error {
	return h.withStrict(detailOf(first).strict).Repeat(ctx, t, first, times)
}

func (h hunting) run(t search.Trial, strict, describe bool) (*search.Outcome, error) {
	p, err := h.plan(t)
	if err != nil {
		return nil, err
	}
	own, _ := t.Settings.(settings)
	var trail *abstract.Trail
	if h.Swarm && own.guides() { // tracking states can double the cost of a run
		trail = abstract.NewTrail(p.Scenario.NodeCount(), p.Instance.State)
		p.Config.Properties = append(p.Config.Properties, trail.Property())
	}
	d := &detail{strict: strict}
	if describe {
		d.observe(p)
	}
	if own.diverges == 0 && t.Seed == h.First {
		d.log = rerun.NewLog() // state leaked between runs may make only the very first run differ
		p.Config.Observers = append(p.Config.Observers, comparing(p, d.log))
	}
	var attack *attackRun
	if own.attack != nil {
		attack = startAttack(t, p)
	}
	if d.Outcome, err = h.withStrict(strict).execute(p); err != nil {
		return nil, err
	}
	if attack != nil {
		t = attack.record(d.Result)
		if attack.wasCut(d.Result) {
			return h.run(t, strict, describe)
		}
		p.Faults = fault.Plan(t.Faults)
	}
	if own.plain {
		t.Faults = p.Faults.Schedule()
	}
	d.ran = summaryOf(d.Outcome)
	if h.Swarm {
		d.ran.sampled(t, trail)
	} else {
		d.ran.reserved = d.ReservationKinds() // for a swarm, they would be advice on a scenario that the user did not write
		d.ran.randomFaults = randomFaultsOf(d.Outcome)
	}
	o := outcomeOf(d, withoutExits(d.ran.verdicts), h.failing())
	o.Untested = o.Untested || d.ran.worst() == sim.Undecided
	if o.Symptom != "" || describe {
		o.Facts = d.facts(t)
	}
	if attack != nil { // reruns use the record, and so verify it
		d.Plan, err = planOf(t)
	}
	d.ran.steady = err == nil && h.mayDrop(d.Outcome)
	return o, err
}

func (h hunting) plan(t search.Trial) (*scenario.Plan, error) {
	if t.Settings == nil {
		return h.Scenario.Plan(t.Seed)
	}
	p, err := planOf(t)
	if err != nil {
		return nil, fmt.Errorf("with %q: %w", settingsOf(t).Set(), err)
	}
	return p, nil
}

// summaryOf returns what any hunt keeps of a run.
func summaryOf(o *scenario.Outcome) *ran {
	faults := o.Plan.Happened()
	end := o.Result
	return &ran{
		digest:   end.Digest,
		verdicts: o.Verdicts,
		events:   end.Events,
		now:      end.Now,
		quiet:    (len(faults) == 0 || faults[0].Time > end.Now) && end.Stats.Lost() == 0,
		silent:   o.Silent(),
		goals:    o.Examined,
		variety:  o.Variety,

		idle:      end.Stats.Timeouts == 0 && end.Stats.Delivered == 0 && !o.Plan.Scenario.IsExternal(),
		faultless: len(faults) == 0 || faults[0].Time > end.Now,
	}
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
	r.from = s.diverges
	if trail != nil {
		r.visits = trail.Visits
	}
}

// runs yields the runs of some seeds, in order.
func (h *Hunt) runs(ctx context.Context, seeds search.Seeds) iter.Seq2[ran, error] {
	s := &search.Search{System: hunting{h.executor(), h}, Workers: h.Workers, Slow: h.Slow}
	if h.Status != nil {
		s.Status = &h.Status.seeds
	}
	seeds.More = h.More
	return func(yield func(ran, error) bool) {
		for tried := range s.Seeds(ctx, seeds) {
			if !yield(ranOf(tried), tried.Err) {
				return
			}
		}
	}
}

// generation is the number of runs in each batch of a coverage-guided search. Each batch is planned from the states
// that earlier batches reached.
const generation = 64

// swarm yields runs with randomly sampled settings. After the first batch, each odd seed that is neither plain nor
// attacked is a variation of an earlier run that reached a rare state.
func (h *Hunt) swarm(ctx context.Context, s *sampler, seen *Novelty, status *Status) iter.Seq2[ran, error] {
	return func(yield func(ran, error) bool) {
		g, r := &guide{reached: map[uint64]int{}}, sim.NewRand(h.First, sim.ForStudy, forLeads)
		guided := h.guided()
		tracked := 0 // the runs whose states are known
		for first, made := h.First, generation; made == generation && first >= h.First && first <= h.Last; first += generation {
			var leads [generation]*lead
			for i := range uint64(generation) {
				if (first+i)%2 == 1 && guided && !s.isPlain(first+i) && !s.isAttacked(first+i) {
					leads[i] = g.follow(&r)
				}
			}
			seeds := search.Seeds{First: h.First, Skip: first - h.First, Last: first + min(generation-1, h.Last-first)}
			seeds.Trial = func(seed uint64) (search.Trial, error) {
				if l := leads[seed-first]; l != nil {
					return s.following(l, seed)
				}
				return s.independent(seed)
			}
			made = 0
			for x, err := range h.runs(ctx, seeds) {
				made++
				if err == nil && settingsOf(*x.trial).guides() {
					news := g.learn(*x.trial, x.visits, x.from, &r)
					err = status.update(func() { seen.add(tracked, news, x.from > 0) })
					tracked++
				}
				if !yield(x, err) {
					return
				}
			}
		}
	}
}

// newSampler runs the unmodified scenario once, to learn what a run costs.
func (h *Hunt) newSampler(space *swarm.Space) *sampler {
	const usualLimit = 1_000_000
	s := &sampler{space: space, profile: learner(space), maxEvents: usualLimit}
	stated := uint64(h.Scenario.Limits.Events)
	if stated > 0 {
		s.maxEvents = stated
	}
	if stated > 0 && h.Scenario.IsExternal() {
		return s
	}
	p, err := planOf(search.Trial{Seed: 1, Settings: settings{Settings: space.AsWritten()}, MaxEvents: usualLimit})
	if err != nil {
		return s
	}
	o, err := h.executor().withStrict(false).execute(p)
	if err != nil {
		return s
	}
	events := o.Result.Events
	s.opening = openingSeeds(events)
	if stated == 0 && events < usualLimit {
		s.maxEvents = search.Room(events)
	}
	// A scenario without a duration may end only because the swarm gives it one.
	if endless := h.Scenario.Duration == 0 && events >= usualLimit; !endless && !h.Scenario.IsExternal() {
		s.plainShare = plainShare(events)
		s.affordable = affordableRuns(events)
	}
	return s
}
