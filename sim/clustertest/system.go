package clustertest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// This file adapts the worker processes to package search.

// settings are the settings of a trial.
type settings struct {
	// base is the job that the trial changes.
	base job
	// timing says how far the faults may move. If it is Fixed, they are only removed, by their numbers. That also works
	// for faults that cannot be stored, and gives a replay command that needs no file.
	timing search.Timing
	// lastFault is the time beyond which no fault may move, or 0.
	lastFault sim.Time
}

func settingsOf(t search.Trial) settings { return t.Settings.(settings) }

// trialOf returns the trial that runs a job as it is.
func trialOf(j job) search.Trial {
	t := search.Trial{Seed: j.Seed, Settings: settings{base: j, timing: search.Rigid}, Until: j.Until, Choices: j.Choices}
	for _, b := range j.Branches {
		t = t.Branched(b.At, b.Seed)
	}
	return t
}

// Count implements search.Settings. The settings are what a hunt adds: a stall, I/O errors, a file-system model, a
// biased select and short reads.
func (settings) Count() int { return 5 }

// Simpler implements search.Settings.
func (s settings) Simpler(t search.Trial, i int) []search.Trial {
	var trials []search.Trial
	add := func() {
		t.Settings = s
		trials = append(trials, t)
	}
	switch {
	case i == 0 && s.base.Stall > 0:
		s.base.Stall = 0
		add()
	case i == 1 && s.base.FullDiskErrors:
		s.base.FullDiskErrors = false
		add()
	case i == 2:
		for _, s.base.diskVariation = range s.base.diskVariation.stronger() {
			add()
		}
	case i == 3 && s.base.biasesSelect():
		unbiased := *s.base.Strategy
		unbiased.BiasedSelect = false
		s.base.Strategy = &unbiased
		add()
	case i == 4 && s.base.shortensReads():
		whole := *s.base.Strategy
		whole.ShortReads = false
		s.base.Strategy = &whole
		add()
	}
	return trials
}

// remote stands for a fault that a worker has injected. The test process may not know its type.
type remote struct {
	injected
	undo sim.Action // may be nil
}

func (remote) Apply(*sim.Control) { panic("clustertest: a remote fault cannot be applied") }
func (r remote) String() string   { return r.Text }
func (r remote) Undo() sim.Action { return r.undo }

func (r remote) Classify() (string, sim.FaultClass) { return r.Name, r.Class }

// scheduleOf returns the faults of a run, in the order of o.Faults. Repairs keep their own types, so that they pair up with
// their faults.
func scheduleOf(o *outcome) sim.Schedule {
	faults := make(sim.Schedule, len(o.Faults))
	for i, f := range o.Faults {
		r := remote{injected: f}
		faults[i] = sim.At{Time: f.Stored.At, Action: r}
		if known, err := harness.Decode([]harness.Fault{f.Stored}, ownActions...); err == nil && program.IsRepair(known[0].Action) {
			faults[i] = known[0]
		} else if err == nil {
			r.undo = sim.Undo(known[0].Action)
			if r.Name == "" { // it comes from a file
				r.Name, r.Class = sim.Classify(known[0].Action)
			}
			faults[i].Action = r
		}
	}
	return faults
}

// numberedFaults returns the faults of a run that job.Only can select. The worker repairs them by itself.
func numberedFaults(o *outcome) sim.Schedule {
	return slices.DeleteFunc(scheduleOf(o), func(e sim.At) bool {
		r, ok := e.Action.(remote)
		return !ok || r.Number < 0
	})
}

// jobOf returns the job that runs a trial.
func jobOf(t search.Trial) job {
	s := settingsOf(t)
	j := s.base
	switch {
	case !t.Edited:
	case s.timing == search.Fixed || slices.ContainsFunc(t.Faults, isUnstorable):
		j.Only = []int{}
		for _, e := range t.Faults {
			if r, ok := e.Action.(remote); ok && r.Number >= 0 {
				j.Only = append(j.Only, r.Number)
			}
		}
	default:
		j.Only = nil
		j.Faults = storedFaults(t.Faults)
		j.Until = t.Until
		j.Branches = nil
		for _, b := range t.Branches {
			j.Branches = append(j.Branches, branch{b.Time, b.Action.(sim.Reseed).Seed})
		}
		j.Choices = t.Choices
		j.ListChoices = true
	}
	if t.Seed != j.Seed {
		// The setup function may derive the cluster from its seed, so a fresh seed takes over only once the run starts.
		j.Branches = []branch{{At: 0, Seed: t.Seed}}
		j.Script = nil
		j.Choices = nil
		if t.Edited {
			j.FaultSeed = j.faultSeed() // the branch must not change the faults that Only selects
		} else {
			j.FaultSeed = t.Seed
		}
	}
	return j
}

func isUnstorable(e sim.At) bool {
	r, ok := e.Action.(remote)
	return ok && r.NotStored != ""
}

func storedFaults(faults sim.Schedule) []harness.Fault {
	stored := []harness.Fault{}
	for _, e := range faults {
		r, ok := e.Action.(remote)
		if !ok {
			r.Stored, _ = harness.Encode(e) // a repair, which has a plain type
		}
		r.Stored.Says = fmt.Sprintf("%v %v", e.Time, e.Action)
		r.Stored.At = e.Time
		stored = append(stored, r.Stored)
	}
	return stored
}

// startup is roughly the cost of a run in a worker process, in events of handlers. It keeps reruns rare.
const startup = 50_000

// Traits implements search.System.
func (s *suite) Traits(t search.Trial) search.Traits {
	traits := search.Traits{Startup: startup, Timing: settingsOf(t).timing}
	if traits.Timing == search.Fixed {
		return traits
	}
	traits.LastFault = settingsOf(t).lastFault
	traits.Shorten = true
	traits.Shortest = sim.Time(time.Millisecond)
	traits.Reseed = true
	traits.Resample = func(t search.Trial, from sim.Time, seed uint64) (search.Trial, error) {
		outages := search.Outages(t.Faults)
		t.Faults = search.Merge(outages[:search.Begun(outages, from)]...)
		other := settingsOf(t)
		other.base.Resample = &branch{from, seed}
		t.Settings = other
		return t, nil
	}
	return traits
}

// Run implements search.System.
func (s *suite) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	j := jobOf(t)
	j.MaxEvents = t.MaxEvents
	o := s.launch(ctx, j)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if j.exceeds(o.Events) {
		o.Failure = nil
		o.Others = nil
	}
	result := &search.Outcome{Digest: o.Digest, Events: o.Events, End: o.Now, Detail: o}
	if o.Failure == nil || !o.Failure.Fatal { // without facts, grouping does not repeat a run
		result.Facts = factsOf(j, o)
	}
	if o.Failure == nil {
		result.Untested = o.Untested
		return result, nil
	}
	var symptoms []search.Symptom
	for _, f := range o.failures() {
		symptoms = append(symptoms, symptomOf(f))
	}
	result.SetSymptoms(symptoms...)
	if o.Failure.Site != "" {
		result.Aliases = []string{o.Failure.Symptom} // as older repros have it
	}
	result.Complete = o.Complete
	result.FailedAt = o.FailedAt
	result.CutShort = o.CutShort
	result.Faults = numberedFaults(o)
	if settingsOf(t).timing != search.Fixed {
		result.Faults = scheduleOf(o)
	}
	for _, c := range o.Choices {
		result.Choices = append(result.Choices, search.Choices(c))
	}
	return result, nil
}

func outcomeOf(o *search.Outcome) *outcome { return o.Detail.(*outcome) }
