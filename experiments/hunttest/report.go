package hunttest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/harness"
	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
)

// reporting says how to report a failure.
type reporting struct {
	strict     bool
	keep       bool   // save the repro as a regression case
	writeKnown string // the file of known failures to add to, or ""
	replay     string // the command that reruns the seed; "" if there is none
}

// report minimizes the first failure of a hunt as `lightcone hunt` does, and fails the test with its summary.
func report(t testing.TB, found *hunt.Hunted, how reporting) {
	t.Helper()
	name := found.Scenario.Name
	triage, err := found.Triage(context.Background())
	must(t, err)
	h := hunt.Shrinker{Reruns: search.DefaultReruns, Execution: scenario.Execution{Record: true, Strict: how.strict}}
	shrunk, err := triage.ShrinkFirst(h)
	if f, ok := found.Nondeterministic(); ok {
		t.Errorf("%s, seed %d: %v\n    %s", name, f.Seed, f.First.Verdict, f.First.Detail)
		return
	}
	must(t, err)
	why, err := h.Why(shrunk)
	must(t, err)
	err = triage.AddRepros(h.Execution)
	for _, b := range triage.Others() {
		err = errors.Join(err, triage.ShrinkOther(h, b))
	}
	if err != nil { // the first failure is still worth reporting
		t.Logf("some groups have no minimized repro: %v", err)
	}
	shrunk.Outcome.Files = slices.Concat(shrunk.Outcome.Files, triage.Files(), found.AlsoFound("").Files)
	files, err := shrunk.ResultFiles()
	must(t, err)
	dir := save(t, name, files)

	summary := search.Summary{Failure: shrunk.Story(), Critical: shrunk.Outcome.Plan.Named(why.Says)}
	if e, ok := shrunk.Outcome.Result.Err.(*sim.Error); ok {
		summary.Details = e.Stack
	}
	if how.replay != "" {
		summary.Next = append(summary.Next, "replay: "+how.replay)
	}
	summary.Next = append(summary.Next, "open: "+filepath.Join(dir, "trace.html"))
	if rarity := shrunk.Rarity(); rarity != "" {
		summary.Next = append(summary.Next, rarity+"; lightcone hunt --reruns measures for longer")
	}
	if how.keep {
		file := filepath.Join(kept, fmt.Sprintf("%s-seed-%d.json", name, found.Failures[0].Seed))
		must(t, os.MkdirAll(kept, 0o755))
		must(t, result.SaveFile(file, shrunk.Outcome.Repro().JSON()))
		summary.Next = append(summary.Next, "kept: "+file)
	} else if how.replay != "" {
		summary.Next = append(summary.Next, "keep: "+how.replay+" -sim.keep")
	} else {
		repro := filepath.Join(dir, "repro.json")
		summary.Next = append(summary.Next, fmt.Sprintf("to keep this failure as a regression test, copy %s into %s", repro, kept))
	}
	if how.replay != "" {
		summary.Next = append(summary.Next, failingSeeds(found))
	}
	if len(triage.Bugs) > 1 {
		summary.Next = append(summary.Next, triage.Text(dir))
	}
	summary.Next = append(summary.Next, strings.TrimSpace(found.AlsoFound(dir).Text))
	if how.writeKnown != "" {
		added, err := triage.WriteKnown(how.writeKnown, t.Name())
		must(t, err)
		summary.Next = append(summary.Next, fmt.Sprintf("added %s to %s", prose.Count(added, "known failure"), how.writeKnown))
	}
	t.Errorf("%s", summary)
}

// run runs a hunt with the known failures that the flags name, and logs how often each has occurred.
func run(t testing.TB, h *hunt.Hunt, request harness.Request) *hunt.Hunted {
	t.Helper()
	h.Known = request.Known.For(t.Name())
	h.KeepGoing = h.KeepGoing || request.WriteKnown != ""
	found, err := h.Run()
	must(t, err)
	if text := found.KnownFailures(); text != "" {
		t.Logf("%s", text)
	}
	return found
}

// failingSeeds lists the seeds of a hunt that failed.
func failingSeeds(found *hunt.Hunted) string {
	var failures []search.Failure
	for _, f := range found.Failures {
		failures = append(failures, search.Failure{Seed: f.Seed})
	}
	return search.FailedSeeds(failures, uint64(found.Total()))
}

// requireChecked fails the test if a hunt without a failure has still not passed.
func requireChecked(t testing.TB, found *hunt.Hunted) {
	t.Helper()
	if scenario.Failed(found.Verdict()) {
		t.Errorf("%s: %v, want runs that can be checked: %q", found.Scenario.Name, found.Verdict(), found.Notes())
	}
}
