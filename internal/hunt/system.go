package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/outdir"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/abstract"
	"lightcone/internal/search/rerun"
	"lightcone/internal/search/slow"
	"lightcone/internal/sweep/runs"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
)

// CheckDeterminism is the name of the check that fails when two runs of one seed differ. Its verdict is sim.Nondeterminism.
const CheckDeterminism = "determinism"

// determinism returns the verdict for a *rerun.Mismatch, and false for any other error.
func determinism(err error) (result.Verdict, bool) {
	m, ok := errors.AsType[*rerun.Mismatch](err)
	if !ok {
		return result.Verdict{}, false
	}
	return result.Verdict{Name: CheckDeterminism, Verdict: sim.Nondeterminism, Detail: m.Error()}, true
}

// runner has what all systems of this package share.
type runner struct {
	x    scenario.Execution
	pace *slow.Probe // stops the run of a seed if it is slow; may be nil
}

func (r runner) withStrict(strict bool) runner {
	r.x.Strict = strict
	return r
}

// execute runs a plan and computes only its verdicts, skipping metrics.
func (r runner) execute(p *scenario.Plan) (*scenario.Outcome, error) {
	if !p.Scenario.IsExternal() { // programs have limits of their own, and no handlers to name
		r.pace.Attach(&p.Config)
	}
	o, err := p.Execute(scenario.Execution{Strict: r.x.Strict, Quick: true, Watch: r.x.Watch})
	if err := cmp.Or(r.pace.Err(), err); err != nil {
		return nil, err
	}
	return o, o.Stopped()
}

// Repeat implements search.Repeater.
func (r runner) Repeat(_ context.Context, t search.Trial, first *search.Outcome, times int) error {
	d := detailOf(first)
	comparable := func(o *scenario.Outcome) rerun.Run {
		return rerun.Run{Result: o.Result, Failure: symptomOf(scenario.FirstFailed(o.Verdicts, sim.Undecided)).String()}
	}
	if d.Account.Aborted {
		return nil
	}
	// The adversary's own steps count as events, and the record of a run lacks them. A rerun would therefore reach the
	// trial's limit at another step.
	if d.Result.Verdict == sim.LimitReached && t.MaxEvents > 0 {
		return nil
	}
	var different *scenario.Outcome
	err := rerun.Check(comparable(d.Outcome), d.log, times, func(observer sim.Observer) (rerun.Run, error) {
		p, err := d.Plan.Again()
		if err != nil {
			return rerun.Run{}, err
		}
		if observer != nil {
			p.Config.Observers = append(p.Config.Observers, comparing(p, observer))
		}
		again, err := r.execute(p)
		if err != nil {
			return rerun.Run{}, err
		}
		if again.Account.Aborted {
			return rerun.Run{}, errAborted
		}
		if different == nil || different.Result.Digest == d.Result.Digest {
			different = again
		}
		return comparable(again), nil
	})
	if m, ok := errors.AsType[*rerun.Mismatch](err); ok && d.Plan.Scenario.IsExternal() {
		m.Other += "\n    logs: " + saveLogs(d.Outcome, 1) + " " + saveLogs(different, 2)
	}
	if errors.Is(err, errAborted) {
		return nil
	}
	return err
}

// errAborted ends a comparison whose rerun has reached a limit of the real machine, and so shows nothing.
var errAborted = errors.New("the run was aborted")

// saveLogs saves the failures and the nodes' logs of one of two runs that differ. See outdir.SaveRun.
func saveLogs(o *scenario.Outcome, number int) string {
	var text strings.Builder
	for _, v := range o.Verdicts {
		fmt.Fprintln(&text, v.Name, v.Verdict, v.Detail)
	}
	for _, f := range o.Files {
		if strings.HasSuffix(f.Name, ".log") {
			fmt.Fprintf(&text, "\n%s:\n%s", f.Name, f.Data)
		}
	}
	here, _ := os.Getwd() // it only tells projects apart
	dir := filepath.Join(outdir.For(here), outdir.Name(o.Plan.Scenario.Name))
	return outdir.SaveRun(dir, o.Plan.Seed, number, text.String())
}

// comparing adapts an observer that fingerprints the values of events. A packet between programs points into its kernel, and
// through that to the whole world, so the observer gets the packet's text.
func comparing(p *scenario.Plan, observer sim.Observer) sim.Observer {
	if p.Scenario.Hosts() == nil {
		return observer
	}
	return sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.BadgeSet { // not part of the digest
			return
		}
		plain := *e
		plain.Value = nil
		if text, ok := e.Value.(fmt.Stringer); ok {
			plain.Value = text.String()
		}
		observer.Observe(&plain)
	})
}

// symptomOf returns the symptom of a failed check, or the zero Symptom for the zero Verdict.
func symptomOf(v result.Verdict) search.Symptom {
	if v.Name == "" {
		return search.Symptom{}
	}
	s := search.Symptom{Verdict: v.Verdict, Cause: v.Cause, Message: messageOf(v)}
	if v.Verdict == sim.Panicked && v.Symptom == "" { // of a handler
		// Saved shards have only this text, and files of known failures hold the identity that it gives.
		what, _, _ := strings.Cut(v.Detail, ", at ")
		v.Symptom = search.Identity(what)
	}
	s.Text = fmt.Sprintf("%v of %s", v.Verdict, runs.CheckLabel(v.Name))
	if v.Stem != "" {
		s.Stem = s.Text + ": " + v.Stem
	}
	if v.Symptom != "" {
		s.Text += ": " + v.Symptom
	}
	return s
}

// symptomsOf returns the symptoms of the verdicts that are at least as severe as from, in the order of search.Outcome.
func symptomsOf(verdicts []result.Verdict, from sim.Verdict) []search.Symptom {
	var all []search.Symptom
	for _, v := range verdicts {
		if v.Verdict >= from {
			all = append(all, symptomOf(v))
		}
	}
	var o search.Outcome
	o.SetSymptoms(all...)
	return o.Symptoms()
}

// verdictWith returns the verdict that has a symptom.
func verdictWith(verdicts []result.Verdict, s search.Symptom) result.Verdict {
	for _, v := range verdicts {
		if v.Verdict == s.Verdict && symptomOf(v).Identity() == s.Identity() {
			return v
		}
	}
	return result.Verdict{}
}

// outcomeOf describes a run for the search. The verdicts that are at least as severe as from are its symptoms.
func outcomeOf(d *detail, verdicts []result.Verdict, from sim.Verdict) *search.Outcome {
	isUndecided := func(v result.Verdict) bool { return v.Verdict == sim.Undecided || v.Verdict == sim.LimitReached }
	o := &search.Outcome{
		Untested: isIdle(d.Outcome) || slices.ContainsFunc(verdicts, isUndecided),
		Complete: d.Result.Err == nil || d.Result.Verdict == sim.Liveness,
		Digest:   d.Result.Digest,
		Events:   d.Result.Events,
		End:      d.Result.Now,
		CutShort: d.Result.Err != nil,
		Detail:   d,
	}
	o.SetSymptoms(symptomsOf(verdicts, from)...)
	return o
}

// isIdle reports whether a run of programs has tested nothing. The invariants of a protocol need no client.
func isIdle(o *scenario.Outcome) bool { return o.Plan.Scenario.IsExternal() && o.Silent() }

// scenarioTraits returns the traits that do not depend on a trial.
func scenarioTraits(s *scenario.Scenario) search.Traits {
	pace := s.Pace()
	return search.Traits{Startup: pace.Startup, Reseed: pace.Reseeds, Shortest: pace.Shortest, Longest: sim.Time(s.Duration)}
}

// editing is the system that changes every part of a run.
type editing struct{ runner }

// Traits implements search.System.
func (editing) Traits(t search.Trial) search.Traits {
	s := settingsOf(t)
	traits := scenarioTraits(s.Scenario)
	traits.Shorten = true
	traits.Shortest = max(traits.Shortest, s.burst.Until)
	traits.LastFault = traits.Longest
	if budget := s.Scenario.Budget; budget != nil && budget.Healed != nil {
		traits.LastFault = sim.Time(*budget.Healed)
	}
	traits.Resample = resampled
	traits.Permute = permuted
	traits.Tidy = []func(search.Trial) (search.Trial, bool){withoutIdleClients, withShortNames}
	traits.Waits = func(a sim.Action) bool {
		_, waits := a.(fault.AimedCrash)
		return waits
	}
	switch {
	case s.Pinned():
		traits.Timing = search.Fixed
	case s.Rigid():
		traits.Timing = search.Rigid
	default:
		traits.Timing = search.Free
	}
	return traits
}

// Run implements search.System.
func (e editing) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	p, err := planOf(t)
	if err != nil {
		return &search.Outcome{}, nil // the scenario does not allow the edits
	}
	d := &detail{}
	d.observe(p)
	p.ListChoices = true
	p.WatchMishaps(func(p *sim.Packet, copies []sim.Copy) {
		d.messageFaults = append(d.messageFaults, messageFault{p.Name(), p.Now, reflect.TypeOf(p.Message), slices.Clone(copies)})
	})
	if d.Outcome, err = e.execute(p); err != nil {
		return nil, err
	}
	if d.exceeds(t) {
		return outcomeOf(d, nil, sim.Undecided), nil
	}
	o := outcomeOf(d, applicable(d.Verdicts, settingsOf(t)), sim.Undecided)
	if o.Symptom == "" {
		return o, nil
	}
	o.Facts = d.facts(t)
	o.FailedAt = d.FellAt()
	if t.Until > 0 { // the clients of a System may finish their operations after that
		o.End = min(o.End, t.Until)
		o.FailedAt = min(o.FailedAt, t.Until)
	}
	o.Faults = happened(d.Outcome)
	o.Choices = d.Account.Choices
	o.Operations = operationsOf(t, d.Outcome)
	for _, m := range d.messageFaults {
		o.MessageFaults = append(o.MessageFaults, search.MessageFault{Name: m.name, At: m.at})
	}
	return o, nil
}

// skipping is the system that only leaves faults out of a run, which therefore keeps its liveness properties.
type skipping struct {
	runner
	scenario *scenario.Scenario
}

// Traits implements search.System.
func (s skipping) Traits(search.Trial) search.Traits {
	return search.Traits{Startup: s.scenario.Pace().Startup}
}

// Run implements search.System.
func (s skipping) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	p, err := s.plan(t)
	if err != nil {
		return nil, err
	}
	d := &detail{}
	d.observe(p)
	if d.Outcome, err = s.execute(p); err != nil {
		return nil, err
	}
	o := outcomeOf(d, applicable(d.Verdicts, settingsOf(t)), sim.Undecided)
	o.Faults = t.Faults
	o.Facts = d.facts(t)
	return o, nil
}

// plan returns the run of the trial's seed with only the trial's faults.
func (s skipping) plan(t search.Trial) (*scenario.Plan, error) {
	if settingsOf(t).recovers {
		return planOf(t)
	}
	p, err := s.scenario.Plan(t.Seed)
	if err != nil {
		return nil, err
	}
	kept := map[string]int{}
	for _, e := range t.Faults {
		kept[fault.Line(e)]++
	}
	var without []string
	for _, e := range p.Faults {
		if line := fault.Line(e); kept[line] > 0 {
			kept[line]--
		} else {
			without = append(without, line)
		}
	}
	return p, p.Without(without...)
}

// applicable returns a run's verdicts without those that do not apply to its sampled settings.
func applicable(verdicts []result.Verdict, s settings) []result.Verdict {
	return slices.DeleteFunc(slices.Clone(verdicts), func(v result.Verdict) bool {
		return v.Name == abstract.TrailName ||
			v.Name == scenario.CheckFaults && s.changesFaults() ||
			v.Name == scenario.CheckProgress && (s.Strain() == swarm.Stalling || s.Attacked() && !s.recovers) ||
			s.Attacked() && comparesReplicas(v.Name)
	})
}

// comparesReplicas reports whether a check may inspect the replicas at the end of a run. Such a check takes replicas that
// can reach each other to be up to date, although the adversary may have blocked or held their messages.
func comparesReplicas(name string) bool {
	c, _ := check.Find(name)
	return c.InspectsReplicas()
}
