package clustertest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/release"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/shrink"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// effort says how much work a report puts into a failure.
type effort uint8

const (
	describeOnly effort = iota
	removeFaults        // quick enough for every go test
	thoroughly          // also shrink time and scheduling choices, and find the critical event
)

// The budgets for minimizing a failure, in runs.
const (
	quickBudget    = 1000
	thoroughBudget = 1500
)

// finding is a failure on its way to a report.
type finding struct {
	*driver.Finding
	job       job // of the run to show
	outcome   *outcome
	first     *outcome          // before minimizing
	minimized *search.Minimized // may be nil
	curve     *search.Curve     // may be nil
	models    modelResults      // may be nil
	evidence  []search.Clue
	hunt      harness.Hunt
}

// usualEffort returns the effort outside a hunt.
func usualEffort() effort {
	if *surveyFlag {
		return describeOnly
	}
	return removeFaults
}

// driving returns the driver with its steps, for the failures of a search. varied is as in harness.Hunt.
func (s *suite) driving(e effort, varied bool) *driver.Driver {
	open := func(shared *driver.Finding) *finding {
		if shared.Detail == nil {
			findingOf(shared, jobOf(shared.Run.Trial), outcomeOf(shared.Run.Outcome), search.Identity(shared.Recurrence.Failure))
		}
		f := shared.Detail.(*finding)
		f.hunt.Varied = varied
		return f
	}
	optional := func(step func(context.Context, *finding, effort) error) func(context.Context, *driver.Finding) error {
		return func(ctx context.Context, shared *driver.Finding) error {
			f := open(shared)
			if failure := f.first.Failure; e == describeOnly || f.IsSaved || failure.Fatal || failure.Kind == host.Invalid {
				return nil
			}
			return step(ctx, f, e)
		}
	}
	d := *s.driver
	d.Minimize = optional(s.minimize)
	d.Measure = optional(s.measure)
	d.Report = func(ctx context.Context, f *driver.Finding) error { return s.report(ctx, open(f)) }
	d.Save = func(f *driver.Finding) { s.saveAsItIs(open(f)) }
	return &d
}

// explain reports the failures of a search that are not known. choose is as in driver.Search.
func (s *suite) explain(ctx context.Context, d *driver.Driver, runs uint64, choose func([]*search.Bug) []*driver.Finding) (*driver.Explained, error) {
	return d.Explain(ctx, driver.Search{
		Runs:   runs,
		Group:  d.Triage.Bugs,
		Choose: choose,
		Repro: func(b *search.Bug) string {
			if *huntFlag > 0 || s.shard != nil {
				return "" // a seed alone would run the cluster as written
			}
			return fmt.Sprint("--sim.seed=", b.Simplest().Seed)
		},
		WriteKnown: s.request.WriteKnown,
		Test:       s.name,
	})
}

// filesOf returns the path of a finding's files, without the extension.
func (s *suite) filesOf(f *finding) string {
	return driver.FreePath(filepath.Join(s.outputDir(), f.Stem()), func(path string) bool {
		k, err := harness.ReadKeptHeader(path + ".json")
		return err != nil || isCalled(f.outcome.Failure, search.Identity(k.Symptom))
	})
}

// report writes the files and the summary of a finding.
func (s *suite) report(ctx context.Context, f *finding) error {
	first := f.first
	if first.Failure.Kind == host.Invalid {
		return errors.New(strings.TrimSpace("clustertest: " + first.Failure.Error() + indent(first.Stacks)))
	}
	if !f.IsSaved {
		f.job.File = ""
	}
	if f.outcome.PowerFailed && !first.Failure.Fatal && !*surveyFlag {
		f.models = s.tryModels(ctx, f)
	}
	j := f.job
	j.Clues = f.evidence
	j.Files = s.filesOf(f)
	if f.curve != nil && f.curve.Step > 0 {
		j.Critical = &f.curve.Odds[f.curve.Step].Time
	}
	ctx = context.WithoutCancel(ctx)
	shown := s.launch(ctx, j)
	if f.outcome.contradicts(shown) {
		return nondeterministic(s.locate(ctx, j, f.outcome, shown))
	}
	if shown.symptom() == f.outcome.symptom() { // a race or a limit may not have shown this time
		f.outcome = shown
	}
	summary := f.summary()
	summary.Next = s.pointers(f, j.Files)
	f.Summary = harness.Report(summary)
	return nil
}

// minimize shrinks a finding and, if the effort is thorough, finds its critical event.
func (s *suite) minimize(ctx context.Context, f *finding, e effort) error {
	symptom := f.outcome.symptom()
	if e == thoroughly {
		f.job.spellOutDisk(f.outcome)
	}
	var m *search.Minimized
	err := search.ErrNotReproduced
	if e == thoroughly && f.outcome.whyNotStorable() == "" {
		limits := search.Limits{Budget: thoroughBudget, Keep: f.Recurrence}
		m, err = s.search.Minimize(ctx, editable(f), symptom, limits)
	}
	if errors.Is(err, search.ErrNotReproduced) {
		t := search.Trial{Seed: f.job.Seed, Settings: settings{base: f.job, timing: search.Fixed}}
		if t.Faults = numberedFaults(f.outcome); len(t.Faults) > 0 {
			m, err = s.search.Minimize(ctx, t, symptom, search.Limits{Budget: quickBudget, Keep: f.Recurrence})
		}
	}
	if errors.Is(err, search.ErrNotReproduced) || m == nil && ctx.Err() != nil {
		return nil
	}
	if err != nil {
		return nondeterministic(err)
	}
	f.minimized = m
	f.outcome = outcomeOf(m.Best.Outcome)
	reseeds := s.Traits(m.Best.Trial).Reseed
	if r := m.Reduction(); reseeds || r.After != r.Before || !f.job.plain() {
		f.job = jobOf(m.Best.Trial)
	}
	if !reseeds || f.job.Script != nil { // reruns of a script would not make new scheduling choices
		return nil
	}
	timeline := f.job
	timeline.ListTimes = true
	f.curve, _ = s.search.Critical(ctx, m.Best, symptom, s.launch(ctx, timeline).Times) // the only error is the context's
	s.shrinkScript(ctx, f)
	return nil
}

// editable returns a trial for a finding in which everything may be shrunk.
func editable(f *finding) search.Trial {
	j := f.job
	j.Swarm = false // the disk is spelled out
	t := trialOf(j)
	t.Settings = settings{base: j, timing: timingOf(f.outcome)}
	t.Faults = scheduleOf(f.outcome)
	return t
}

// timingOf says how far the faults of a failing run may move.
func timingOf(o *outcome) search.Timing {
	if o.Failure.Verdict == sim.Liveness { // a longer outage could be the cause, instead of the bug
		return search.Rigid
	}
	return search.Free
}

// summary returns the summary of a finding, without the lines that point to its files.
func (f *finding) summary() search.Summary {
	o := f.outcome
	summary := search.Summary{Failure: fmt.Sprintf("seed %d: %s\n%s", o.Seed, o.Failure.Label(), o.Failure.Error())}
	if o.Events > 0 {
		summary.Failure += "\n" + o.where()
	}
	for _, other := range o.Others {
		const longest = 200
		summary.Failure += "\nalso in this run: " + spell.Line(symptomOf(other).Message, longest)
	}
	summary.Evidence = search.EvidenceText(f.evidence)
	if len(o.Sightings) > 0 {
		summary.Evidence += "In this run:\n" + strings.Join(o.Sightings, "\n")
	}
	lines := search.InTimeOrder(slices.Concat(faultLines(o), o.ChoiceLines))
	if f.minimized == nil {
		summary.Minimized = strings.Join(lines, "\n")
	} else {
		r := f.minimized.Reduction()
		r.Lines = lines
		if r.After.Choices > len(o.ChoiceLines) {
			r.Lines = append(r.Lines, fmt.Sprintf("not listed: %d scheduling choices that could not be removed (the repro has them)", r.After.Choices))
		}
		r.Settings = addedSettings(f.job, o)
		summary.Minimized = r.String()
	}
	if f.curve != nil {
		summary.Critical = f.curve.Says(o.Critical)
	}
	if f.models != nil {
		summary.Critical = strings.TrimSpace(strings.TrimSpace(summary.Critical) + "\n" + f.models.describe(o))
	}
	summary.Details = o.Stacks
	if len(o.Log) > 0 {
		summary.Details = strings.TrimSpace(o.Stacks + "\nend of the log:" + indent(strings.Join(o.Log, "\n")))
	}
	if suspect := o.suspect(); suspect != "" {
		summary.Details = strings.TrimSpace(summary.Details + "\n" + suspect)
	}
	return summary
}

// faultLines returns a line for each outage of a run, and for each remark on one.
func faultLines(o *outcome) (lines []search.Line) {
	for _, outage := range shrink.Outages(scheduleOf(o)) {
		var parts, remarks []string
		for _, i := range outage {
			own := strings.Split(o.Faults[i].Line, "\n")
			parts = append(parts, own[0])
			remarks = append(remarks, own[1:]...)
		}
		for _, text := range slices.Concat([]string{strings.Join(parts, "; ")}, remarks) {
			lines = append(lines, search.Line{At: o.Faults[outage[0]].Stored.At, Text: text})
		}
	}
	return lines
}

// pointers saves the repro of a finding, and returns the lines that say how to replay it and where its files are. files is
// their name without the extension.
func (s *suite) pointers(f *finding, files string) (lines []string) {
	j, o := f.job, f.outcome
	repro := s.reproOf(f)
	if !f.IsSaved {
		j.File = files + ".json"
		if err := repro.Write(j.File); err != nil {
			return []string{"replay: " + s.seedLine(f), fmt.Sprint("cannot write the repro: ", err)}
		}
	}
	f.Repro = j.File
	replay := harness.ReplayFlags(s.t, "--sim.repro="+harness.ShellWord(j.File))
	if j.plain() {
		replay = s.seedLine(f)
	}
	if raceEnabled {
		replay = strings.Replace(replay, "go test", "go test -race", 1)
	}
	lines = append(lines, "replay: "+replay, "    add --sim.v to see every event, or --sim.debug to use a debugger")
	if j.plain() && !o.Failure.Fatal {
		lines = append(lines, "repro: "+j.File, "    --sim.repro=FILE replays it, or confirms a fix; with --sim.hunt=1m, it is shrunk further and gets a critical event")
	}
	if o.Written {
		base := filepath.Base(files)
		lines = append(lines,
			fmt.Sprintf("diagram: %s.html, or %s-full.html with every message", files, base),
			fmt.Sprintf("log and stacks: %s.log, %s-stacks.txt", files, base))
	}
	if s.request.Keep && !o.Failure.Fatal && !f.IsSaved {
		lines = append(lines, "kept: "+keep(repro, o))
	}
	return lines
}

// seedLine returns the command that finds a failure again without a file.
func (s *suite) seedLine(f *finding) string {
	line := harness.ReplayLine(s.t, f.job.Seed)
	switch {
	case !f.job.plain() && f.hunt.Varied:
		line += " --sim.hunt=1m"
	case f.job.Only != nil:
		numbers := strings.Trim(strings.ReplaceAll(fmt.Sprint(f.job.Only), " ", ","), "[]")
		line += " --sim.faults=" + cmp.Or(numbers, "none")
	}
	return line
}

// saveAsItIs writes the repro of a finding without minimizing it.
func (s *suite) saveAsItIs(f *finding) {
	if f.IsSaved {
		return
	}
	f.Repro = s.filesOf(f) + ".json"
	if err := s.reproOf(f).Write(f.Repro); err != nil {
		f.Repro = fmt.Sprint("cannot be written: ", err)
	}
}

// reproOf returns the file that replays a finding.
func (s *suite) reproOf(f *finding) harness.Kept {
	j := f.job
	if j.plain() && f.outcome.whyNotStorable() == "" { // stored faults outlast changes to the test's fault model
		j.Faults = storedFaults(scheduleOf(f.outcome))
		j.Only = nil
	}
	k := harness.Kept{Test: s.name, Caller: s.origin.Caller(), Symptom: f.outcome.symptom(), Seed: j.Seed, Faults: j.Faults}
	k.Recurrence = f.Recurrence
	k.Hunt = f.hunt
	k.Kernel = kernel.Version
	k.Version = release.Version
	k.Code, _ = json.Marshal(s.builtCode()) // it holds only strings
	k.Digest = fmt.Sprintf("%016x", f.outcome.Digest)
	k.Run, _ = json.Marshal(j.variation) // it holds only numbers and strings
	return k
}

// keep saves a repro as a regression case, and returns the file's name, or the reason why there is none.
func keep(repro harness.Kept, o *outcome) string {
	if why := o.whyNotStorable(); why != "" {
		return "no: " + why
	}
	name, err := asKept(repro).Keep()
	if err != nil {
		return fmt.Sprint("no: ", err)
	}
	return name
}

// asKept returns a repro in the form of a regression case.
func asKept(repro harness.Kept) harness.Kept {
	repro.Digest = "" // the run changes once the bug is fixed
	if string(repro.Run) == "{}" {
		repro.Run = nil
	}
	return repro
}

// indent starts each line of a text on a new, indented line.
func indent(text string) string {
	if text = strings.TrimRight(text, "\n"); text == "" {
		return ""
	}
	return "\n    " + strings.ReplaceAll(text, "\n", "\n    ")
}
