package hunttest

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/models/fault"
	"lightcone/sim"
)

// kept is the directory for a package's regression repros.
const kept = "testdata/repros"

// keptPass replays a scenario's regression repros and reports whether they pass. It ignores their digests, since a
// fixed protocol runs differently.
func keptPass(t testing.TB, s *scenario.Scenario, x scenario.Execution) bool {
	t.Helper()
	names, _ := filepath.Glob(filepath.Join(kept, "*.json")) // the pattern is valid
	pass := true
	for _, name := range names {
		data, err := os.ReadFile(name)
		must(t, err)
		r, err := s.Catalog().ReadRepro(name, data)
		must(t, err)
		if r.Scenario != s.Name {
			continue
		}
		p, err := r.Plan()
		if err != nil {
			t.Fatalf("%s no longer applies: %v", name, err)
		}
		o, err := p.Execute(x)
		must(t, err)
		pass = passes(t, name, o, r.Property) && staysFixed(t, name, r, o) && pass
	}
	return pass
}

// keptRuns is the number of runs in each step that looks for the failure of a regression case.
const keptRuns = 40

// staysFixed looks for the failure of a regression case with other seeds too, since any edit can make its own run miss the
// bug. If the failure is back, it fails the test.
func staysFixed(t testing.TB, name string, r *scenario.Repro, o *scenario.Outcome) bool {
	t.Helper()
	if r.Hunt == nil { // the case does not say how to recognize its failure
		return true
	}
	recheck := hunt.Recheck{Repro: r, Run: o, Effort: search.Effort{Runs: keptRuns}}
	rechecked, err := recheck.Execute(context.Background())
	if err != nil {
		t.Fatalf("%s no longer applies: %v", name, err)
	}
	if rechecked.Answer == search.Inconclusive {
		t.Logf("%s: %s", name, rechecked.Headline())
	}
	if rechecked.Found == nil || isKnown(t, rechecked.Found.Outcome) {
		return true
	}
	again, err := recheck.Rerun(*rechecked.Found, scenario.Execution{Record: true})
	must(t, err)
	recheck.Inherit(again, rechecked)
	files, err := again.ResultFiles()
	must(t, err)
	dir := save(t, r.Scenario, files)
	t.Errorf("%s: %v%s\nnew repro: %s", name, rechecked, rechecked.Found.Outcome.Message, filepath.Join(dir, "repro.json"))
	return false
}

// isKnown reports whether the test knows all failures of a run by their symptoms.
func isKnown(t testing.TB, o *search.Outcome) bool {
	request, err := harness.ReadFlags()
	must(t, err)
	list := request.Known.For(t.Name())
	return !slices.ContainsFunc(o.Symptoms(), func(s search.Symptom) bool { return !list.Has(s) })
}

// save writes the files of a scenario's run to a directory that outlives the test, and returns its path.
func save(t testing.TB, name string, files []result.File) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "lightcone-"+name+"-")
	must(t, err)
	must(t, result.Save(dir, files))
	return dir
}

// keptFaultsPass replays the test's cases in testdata/kept, which versions before 0.4.0 wrote, and reports whether they
// pass.
func keptFaultsPass(t testing.TB, s *scenario.Scenario) bool {
	t.Helper()
	names, err := harness.KeptFiles(t.Name())
	must(t, err)
	pass := true
	for _, name := range names {
		k, faults, err := harness.ReadKept(name, fault.ByRole{})
		if err == nil && k.Test != t.Name() {
			continue
		}
		if err == nil {
			err = harness.Applies(faults, s.Population())
		}
		if err != nil {
			t.Fatalf("kept case %s: %v", name, err)
		}
		p, err := s.Plan(k.Seed)
		must(t, err)
		p.Config.Faults = []sim.Fault{faults}
		o, err := p.Execute(scenario.Execution{Quick: true, Strict: true})
		must(t, err)
		failed := scenario.FirstFailed(o.Verdicts, sim.LimitReached)
		pass = passes(t, "kept case "+name, o, failed.Name) && pass
	}
	return pass
}

// passes reports whether a regression case violates no invariant, and passes the named check. If not, it fails the test.
func passes(t testing.TB, name string, o *scenario.Outcome, check string) bool {
	t.Helper()
	pass := true
	for _, v := range o.Verdicts {
		if v.Verdict >= sim.Violation || v.Name == check && scenario.Failed(v.Verdict) {
			t.Errorf("%s: %v: %s: %s", name, v.Verdict, runs.CheckLabel(v.Name), v.Detail)
			pass = false
		}
	}
	return pass
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
