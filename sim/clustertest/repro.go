package clustertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	"lightcone/internal/host/huntshard"
	"lightcone/internal/host/kernel"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/quote"
)

// readJob reads a repro or a kept case.
func readJob(file string) (job, harness.Kept, error) {
	k, err := harness.ReadKeptHeader(file)
	j := job{Seed: k.Seed, Faults: k.Faults, File: file, Focus: search.Identity(k.Symptom)}
	j.LogsSwitch = k.Version == ""
	j.AsKernel2 = k.Kernel <= 2
	if err != nil || k.Run == nil {
		return j, k, err
	}
	d := json.NewDecoder(bytes.NewReader(k.Run))
	d.DisallowUnknownFields()
	if err := d.Decode(&j.variation); err != nil {
		return j, k, fmt.Errorf("run: %w", err)
	}
	if k.Version == "" && j.Strategy != nil {
		j.LocalOnly = true
	}
	return j, k, j.variation.validate()
}

// validate reports every value that a worker could not use.
func (v *variation) validate() error {
	var errs []error
	if v.Until < 0 || v.Stall < 0 || v.SwitchEvery != nil && *v.SwitchEvery < 0 {
		errs = append(errs, errors.New("run has a negative until, stall or switch-every, want 0 or more"))
	}
	if v.Strategy != nil && v.SwitchEvery != nil {
		errs = append(errs, errors.New("run has both strategy and switch-every, want at most one"))
	}
	if v.Strategy == nil && v.Script != nil {
		errs = append(errs, errors.New("run has a script, want a strategy too"))
	}
	if v.Strategy != nil {
		errs = append(errs, v.Strategy.Validate("run.strategy"))
	}
	if err := v.FileSystem.validate(); err != nil {
		errs = append(errs, fmt.Errorf("run.file-system %w", err))
	}
	for i, b := range v.Branches {
		if b.At < 0 || i > 0 && b.At < v.Branches[i-1].At {
			errs = append(errs, fmt.Errorf("run.branches[%d].at is %d, want no earlier than the previous branch", i, b.At))
		}
	}
	for i, c := range v.Choices {
		if c.Last < c.First || i > 0 && c.First <= v.Choices[i-1].Last {
			errs = append(errs, fmt.Errorf("run.choices[%d] is %d to %d, want ascending ranges", i, c.First, c.Last))
		}
	}
	return errors.Join(errs...)
}

// replayKept runs the test's regression cases and returns their failures.
func (s *suite) replayKept() error {
	s.t.Helper()
	var errs []error
	for _, file := range harness.KeptFiles(s.name) {
		j, k, err := readJob(file)
		isForEveryCall := k.Caller == nil && k.Run == nil && k.Call == 0 // an old case with only a seed and faults
		if err == nil && (s.origin.Matches(k) || isForEveryCall) {
			err = s.replayCase(j, k)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("kept case %s: %w", file, err))
		}
	}
	return errors.Join(errs...)
}

// replayCase runs a kept case and, if it passes, a few similar runs.
func (s *suite) replayCase(j job, k harness.Kept) error {
	s.t.Helper()
	ctx := context.Background()
	run, err := s.runJob(ctx, j)
	if err != nil {
		return err
	}
	if s.leavesToOthers(k, outcomeOf(run.Outcome)) {
		return nil
	}
	harness.MarkRun(j.File)
	f := savedFinding(j, k, outcomeOf(run.Outcome))
	var changed string
	if isOtherKernel(k) && !run.Outcome.Shows(k.Symptom) {
		changed = otherKernel(k) + "\n" + s.searchAgain(k) + "\nand then delete the old file"
	}
	saved := s.caseOf(f, run, usualEffort())
	if k.Recurrence != nil && s.origin.Matches(k) {
		// Stretched faults may exceed what correct code tolerates, and would then fail every go test.
		saved.Fresh = s.freshSteps(f, search.Rigid)
	}
	if err := s.driving(usualEffort(), f.hunt.Varied).CheckKept(ctx, saved); err != nil {
		return fmt.Errorf("%w%s", err, indent(changed))
	}
	if saved.Fresh == nil && changed != "" {
		s.notice(fmt.Sprintf("kept case %s passes, but %s", j.File, changed))
	}
	return nil
}

// leavesToOthers reports whether a case cannot run on this cluster, and may be that of another round of a loop.
func (s *suite) leavesToOthers(k harness.Kept, o *outcome) bool {
	return k.Caller != nil && !s.origin.IsOnlyMatch(k) && o.Failure != nil && o.Failure.Fatal && !o.has(search.Identity(k.Symptom))
}

func (s *suite) runJob(ctx context.Context, j job) (search.Run, error) {
	t := trialOf(j)
	o, err := s.Run(ctx, t)
	return search.Run{Trial: t, Outcome: o}, err
}

// isOtherKernel reports whether a case was saved by a kernel whose runs this one cannot repeat.
func isOtherKernel(k harness.Kept) bool { return k.Kernel < 2 || k.Kernel > kernel.Version }

// otherKernel explains that another version of the kernel saved a case.
func otherKernel(k harness.Kept) string {
	return fmt.Sprintf("its run has changed: it was saved with version %d of the simulated kernel, and this is version %d",
		max(k.Kernel, 1), kernel.Version)
}

// difference says why the run of a repro is not the saved one. It returns "" if the run is the same, as far as the file tells.
func (s *suite) difference(k harness.Kept, o *outcome) string {
	digest := o.Digest
	if k.Version == "" { // lightcone 0.4 or earlier saved it
		digest = o.EventDigest
	}
	switch {
	case k.Digest == fmt.Sprintf("%016x", digest), k.Digest == "" && o.Failure != nil:
		return ""
	case isOtherKernel(k):
		return otherKernel(k)
	}
	return "the run differs from the saved one: " + s.whatChanged(k)
}

// whatChanged says why the run of a repro may differ from the saved one.
func (s *suite) whatChanged(k harness.Kept) string {
	var recorded []huntshard.Code
	if json.Unmarshal(k.Code, &recorded) != nil {
		return "the code or the Go release has changed"
	}
	if err := s.checkCode(recorded); err != nil {
		return err.Error()
	}
	return "the code is the same, so the test's flags, environment or files have changed, or it is nondeterministic"
}

// searchAgain says how to find the failure of a case whose run has changed.
func (s *suite) searchAgain(k harness.Kept) string {
	return fmt.Sprintf("the bug may still be there (%s); to find it again and keep it, run\n    %s",
		k.Symptom, harness.ReplayFlags(s.t, "--sim.hunt=5m --sim.keep"))
}

// notice prints a warning. Without -v, go test would not show the log of a test that passes.
func (s *suite) notice(text string) {
	first, rest, _ := strings.Cut(text, "\n")
	fmt.Printf("%s: %s%s\n", s.name, first, indent(rest))
}

// probes remembers, for each call to Run, whether its test reaches it. The values have the type func() bool.
var probes sync.Map

// checkOwner returns an error unless this process will reach a call to Run in the test of a repro. Package testing has
// no hook after the last test, so every other call must know this before it passes.
func (s *suite) checkOwner(k harness.Kept) error {
	owner := launcher{binary: s.binary, name: k.Test, call: k.Call, programs: &programs{}}
	reached, _ := probes.LoadOrStore(fmt.Sprint(k.Call, " ", k.Test), sync.OnceValue(func() bool {
		return owner.launch(context.Background(), job{Probe: true}).Probed
	}))
	if !reached.(func() bool)() {
		return fmt.Errorf("the repro belongs to a call of Run in %s, and no test of this package makes that call; "+
			`run it in its own package or, if the test was renamed, change the field "test" in the file`, k.Test)
	}
	if !harness.Selected(k.Test) {
		return fmt.Errorf("the repro belongs to %s, which -run or -skip leaves out; use -run %s", k.Test, quote.Shell(quote.RunPattern(k.Test)))
	}
	return nil
}

// replayRepro runs the job in a file, if it belongs to this call of Run. With -sim.hunt, it also minimizes the run.
func (s *suite) replayRepro(file string) error {
	s.t.Helper()
	j, k, err := readJob(file)
	isOwn := s.origin.Matches(k)
	if err == nil && !isOwn {
		err = s.checkOwner(k)
	}
	switch {
	case err != nil:
		return fmt.Errorf("-sim.repro: %s: %w", file, err)
	case strings.HasPrefix(k.Test, s.name+"/"): // a skip would also skip the subtest
		s.progress("not run, since the repro belongs to %s", k.Test)
		return nil
	case k.Test != s.name:
		s.progress("not run, since the repro belongs to %s", k.Test)
		s.t.SkipNow()
	case !isOwn:
		s.leaveRepro(file)
		return nil
	}
	j.Verbose = s.request.Verbose
	if *debugFlag {
		harness.MarkRun(file)
		return s.debugCommand(j)
	}
	return s.replay(j, k)
}

// leaveRepro says that a repro belongs to another call in this test.
func (s *suite) leaveRepro(file string) {
	s.progress("call %d of Run is not run, since the repro belongs to another call", s.call)
	harness.AwaitOwner(s.t, file)
}

// replay reports the failure of a repro. If the run no longer has it, replay tries to confirm the fix.
func (s *suite) replay(j job, k harness.Kept) error {
	s.t.Helper()
	ctx, stop, err := harness.Interruptible()
	if err != nil {
		return err
	}
	defer stop()
	run, err := s.runJob(ctx, j)
	if err != nil {
		return err
	}
	o := outcomeOf(run.Outcome)
	if s.leavesToOthers(k, o) {
		s.leaveRepro(j.File)
		return nil
	}
	harness.MarkRun(j.File)
	if s.request.Keep {
		if err := s.origin.KeepRepro(s.t, j.File, asKept(k)); err != nil {
			return err
		}
	}
	s.logTrace(o)
	f := savedFinding(j, k, o)
	changed := s.difference(k, o)
	// A fix may leave the digest as it is, if the run has another failure too.
	mayBeFixed := changed != "" || k.Recurrence != nil && !o.has(j.Focus)
	if !mayBeFixed && o.Failure != nil && !o.has(j.Focus) { // an old repro may word its failure differently
		f.Recurrence.Failure = search.Identity(o.symptom())
	}
	ctx, cancel := newTimeLimit(s.t).minimizing(ctx, 1, o.elapsed)
	defer cancel()
	if o.Failure == nil || !o.Failure.Fatal && (mayBeFixed || *huntFlag > 0) {
		return s.confirmFix(ctx, f, run, k, changed)
	}
	s.driving(describeOnly, f.hunt.Varied).Examine(ctx, f.Finding)
	return errors.New(f.Text() + indent(changed))
}
