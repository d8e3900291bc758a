package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/exercise/given"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// recorder returns a recorder with the scenario's trace settings that starts at the given time.
func (p *Plan) recorder(from sim.Time) *trace.Recorder {
	s := p.Scenario
	level, _ := trace.ParseLevel(s.Trace.Level) // the default is Full, the zero value
	keep := s.Trace.Events
	if keep == 0 {
		keep = defaultTraceEvents
	}
	lanes := p.Lanes
	if names := given.KeysOf(s.Params).Lanes(); names != nil {
		lanes = names // exports have only the header
	}
	return &trace.Recorder{
		Header: trace.Header{Scenario: s.Name, Title: s.About, Seed: p.Seed, Nodes: p.Config.Nodes, Lanes: lanes, Level: level,
			Leader: s.Declaration().LeadingRole()},
		Keep: trace.Keep{Events: keep, From: from, Landmarks: traceLandmarks},
	}
}

// presenting returns an observer that records events as Present shows them.
func (p *Plan) presenting(r *trace.Recorder) sim.Observer {
	if p.Present == nil {
		return r
	}
	return sim.ObserverFunc(func(e *sim.Event) {
		if e = p.Present(e); e != nil {
			r.Observe(e)
		}
	})
}

const (
	// defaultTraceEvents is the number of events that are recorded unless the scenario sets trace.events.
	defaultTraceEvents = 100_000
	// traceLandmarks is how many faults and role changes a trace keeps beyond the trace.events limit. They take about
	// 20 MB.
	traceLandmarks = 100_000
)

// Hex formats a digest as 16 hexadecimal digits.
func Hex(digest uint64) string { return fmt.Sprintf("%016x", digest) }

// decideVerdicts collects the verdicts on the properties, on how the run ended, and on the built-in checks.
func (o *Outcome) decideVerdicts(view sim.View) {
	for _, r := range o.Result.Properties {
		if declare.IsOutside(r.Name) {
			o.Verdicts = append(o.Verdicts, result.LeftModel(r)...)
			continue
		}
		if r.Verdict == sim.Undecided && o.Plan.waivesLiveness(r.Name) {
			continue
		}
		v := result.Verdict{Name: r.Name, Verdict: r.Verdict, Detail: propertyDetail(r), Cause: o.Account.Causes[r.Name]}
		o.Verdicts = append(o.Verdicts, v)
	}
	if v := o.Result.Verdict; v == sim.Panicked || v == sim.LimitReached || v == sim.Nondeterminism {
		detail := strings.TrimPrefix(errorText(o.Result.Err), v.String()+": ")
		if v == sim.LimitReached && o.Plan.Scenario.Duration == 0 && o.Result.Events >= o.Plan.Config.Limits.Events {
			detail = "the scenario has no duration, and the protocol never stops; add one, as in duration: 10s (" + detail + ")"
		}
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: "run", Verdict: v, Detail: detail})
	}
	o.checkHistory(view)
	o.markNothingToCheck()
	o.checkEffects()
	if o.Plan.certifier != nil {
		o.checkTiming()
	}
	if o.Trace != nil && o.Plan.Scenario.Enables(CheckRecord) {
		o.checkRecord()
	}
}

// waivesLiveness reports whether a property is an invariant that stands for liveness, in an edited run. Such a run may end before
// the property's deadline, which is also why it has no Eventually properties.
func (p *Plan) waivesLiveness(name string) bool {
	return p.edits != nil && slices.ContainsFunc(p.Config.Properties, func(q sim.Property) bool { return q.Name == name && q.Liveness })
}

// checkTiming checks that the network obeyed its timing model. A breach by the scenario's own faults says nothing against
// the protocol, so it is only a note, unless the scenario asks for this check.
func (o *Outcome) checkTiming() {
	s := o.Plan.Scenario
	err := o.Plan.certifier.Err(o.Result.Now)
	hasOwnFaults := len(s.Faults) > 0 || s.Domains.MayFail() || len(o.Plan.Config.Drop) > 0
	if note, isOverridden := notes.Overridden(err); isOverridden && hasOwnFaults && s.Checks == nil {
		o.AddNote(note)
		return
	}
	o.Verdicts = append(o.Verdicts, result.VerdictOf(CheckTiming, notes.ExplainBreach(err)))
}

// checkRecord checks the trace if it is complete. If it is not, and the scenario asks for this check, the verdict is
// undecided.
func (o *Outcome) checkRecord() {
	switch {
	case o.Trace.Header.Complete():
		v := result.VerdictOf(CheckRecord, o.Trace.Check())
		v.Title = recordTitle
		if v.Verdict == sim.Pass {
			v.Detail = RecordAbout
		}
		o.Verdicts = append(o.Verdicts, v)
	case o.Plan.Scenario.Checks != nil:
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: CheckRecord, Title: recordTitle, Verdict: sim.Undecided, Detail: "the trace does not hold the whole run: raise trace.events or trace.level"})
	}
}

// analyse adds a study's metrics, verdicts and files to the outcome.
func (o *Outcome) analyse(a *Analysis, v sim.View) error {
	if a == nil || a.Finish == nil {
		return nil
	}
	r, err := a.Finish(v, o)
	if err != nil {
		return fmt.Errorf("experiments: study %s: %w", o.Plan.Scenario.Name, err)
	}
	for _, m := range r.Measures {
		i := slices.IndexFunc(o.Measures, func(have declare.Measure) bool { return have.Name == m.Name })
		// A verdict rests on the value that the study saw, so that value must stay.
		onlyAddsExpected := i >= 0 && len(r.Verdicts) == 0 && isSameEstimate(o.Measures[i], m)
		if !onlyAddsExpected {
			o.studied = append(o.studied, m.Name)
		}
		if i >= 0 {
			o.Measures[i] = m
			continue
		}
		o.Measures = append(o.Measures, m)
	}
	o.labels = r.Labels
	o.Verdicts = append(o.Verdicts, r.Verdicts...)
	o.Files, o.Picture = append(o.Files, r.Files...), r.Picture
	return nil
}

// isSameEstimate reports whether two metrics have the same value and confidence interval. NaN equals itself.
func isSameEstimate(a, b result.Measure) bool {
	return cmp.Compare(a.Value, b.Value) == 0 && cmp.Compare(a.Low, b.Low) == 0 && cmp.Compare(a.High, b.High) == 0
}

// Verdict returns the worst verdict. Checks that had nothing to check are ignored, unless no client got a response.
func (o *Outcome) Verdict() sim.Verdict {
	worst := sim.Pass
	for _, v := range o.Verdicts {
		if v.Verdict != sim.Unseen || HadToJudge(v.Name, v.Verdict.String()) || o.Silent() {
			worst = max(worst, v.Verdict)
		}
	}
	return worst
}

// HadToJudge reports whether a check with the given verdict had anything to check. A property that was not reached
// counts as checked, since its condition was evaluated and never held.
func HadToJudge(name, verdict string) bool {
	return verdict != "" && (verdict != sim.Unseen.String() || !isHistoryCheck(name) && name != CheckProgress)
}

// Failed reports whether a verdict means that a run or check failed.
func Failed(v sim.Verdict) bool { return v > sim.Unseen }

// FirstFailed returns the first check whose verdict is at least as severe as the parameter from. Safety comes before liveness. A
// run that ends early leaves its liveness properties undecided, so the check that ended the run takes precedence over them.
func FirstFailed(all []result.Verdict, from sim.Verdict) result.Verdict {
	for _, least := range []sim.Verdict{max(from, sim.Violation), max(from, sim.Liveness), max(from, sim.LimitReached), from} {
		if i := slices.IndexFunc(all, func(v result.Verdict) bool { return v.Verdict >= least }); i >= 0 {
			return all[i]
		}
	}
	return result.Verdict{}
}

// Has reports whether the run has a metric with the given name.
func (o *Outcome) Has(name string) bool {
	return slices.ContainsFunc(o.Measures, func(m result.Measure) bool { return m.Name == name })
}

// attend arranges for w, if it is not nil, to be called periodically during any run that uses cfg.
func (p *Plan) attend(cfg *sim.Config, w Watch) {
	if w != nil {
		cfg.Meanwhile = func(now sim.Time, events uint64) error { return w.Look(p, now, events) }
	}
}

// Stopped returns the error with which a Watch ended the run, or nil. The outcome of such a run depends on the machine,
// and must not be counted as a result.
func (o *Outcome) Stopped() error {
	var e *sim.Error
	if errors.As(o.Result.Err, &e) && e.Verdict == sim.LimitReached {
		return e.Cause
	}
	return nil
}

// finished returns the trace of a finished run.
func finished(r *trace.Recorder, result *sim.Result) *trace.Trace {
	r.Header.End = result.Now
	t := r.Trace()
	t.Header.Digest = Hex(result.Digest)
	return t
}

// propertyDetail says when and why a property got its verdict.
func propertyDetail(r sim.PropertyResult) string {
	switch {
	case r.Verdict == sim.Violation:
		return fmt.Sprintf("violated at %v, event %d: %s", r.Time, r.Event, r.Detail)
	case r.Verdict != sim.Pass:
		return r.Detail
	case r.Mode != sim.Always:
		return fmt.Sprintf("held at %v, event %d", r.Time, r.Event)
	}
	return ""
}

// errorText says what ended a run, where and when. It returns "" for nil.
func errorText(err error) string {
	var e *sim.Error
	if errors.As(err, &e) {
		text := e.What
		if e.Node != sim.Nobody {
			text += " on " + e.Node.String()
		}
		return fmt.Sprintf("%s, at %v, event %d", text, e.Time, e.Event)
	}
	if err == nil {
		return ""
	}
	return err.Error()
}
