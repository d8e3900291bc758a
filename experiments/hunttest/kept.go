package hunttest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/input/document"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/sweep/runs"
	"lightcone/models/fault"
	"lightcone/sim"
)

// kept is the directory for a package's regression repros.
const kept = "testdata/repros"

func init() { harness.WatchRepros(kept, nameOf) }

// nameOf returns the name that the scenario in a file or a folder would have. Opening it would take its protocol.
func nameOf(path string) string {
	if filepath.Base(path) == "scenario.yaml" {
		path = filepath.Dir(path)
	}
	file := path
	if extension := filepath.Ext(path); extension != ".yaml" && extension != ".yml" {
		file = filepath.Join(path, "scenario.yaml")
	}
	text, _ := os.ReadFile(file) // without it, the path gives the name
	if root, _ := document.Parse(file, text); root != nil && root.Get("name") != nil {
		return root.Get("name").Raw
	}
	return scenario.NameOf(path)
}

// keptRepros returns the package's regression repros.
func (c *call) keptRepros() harness.Cases {
	return harness.Cases{Files: harness.SavedFiles(kept, "*.json"), Check: c.checkKeptRepro}
}

func (c *call) readRepro(file string) (*scenario.Repro, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return c.scenario.Catalog().ReadRepro(file, data)
}

// keepRepro copies a repro to the regression cases, unless it is one of them, and says so.
func (c *call) keepRepro(file string, r *scenario.Repro) error {
	if !harness.IsIn(kept, file) {
		var err error
		if file, err = keep(r.Scenario, r); err != nil {
			return fmt.Errorf("-sim.keep: %w", err)
		}
	}
	harness.Notify(c.t, "kept: "+file)
	return nil
}

// keep saves a regression case under a name that starts with a prefix, and returns the file. It never replaces another case.
func keep(prefix string, r *scenario.Repro) (string, error) {
	dir := harness.PackageFolder(kept)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	data := r.JSON()
	isFree := func(path string) bool {
		other, err := os.ReadFile(path + ".json")
		return err != nil || bytes.Equal(other, data)
	}
	file := driver.FreePath(filepath.Join(dir, fmt.Sprintf("%s-seed-%d", prefix, r.Seed)), isFree) + ".json"
	return file, result.SaveFile(file, data)
}

// keptRuns is the number of runs in each step that looks for the failure of a regression case.
const keptRuns = 40

// checkKeptRepro returns the failure of a regression case, if the case belongs to the scenario.
func (c *call) checkKeptRepro(ctx context.Context, file string) error {
	r, err := c.readRepro(file)
	if err != nil || r.Scenario != c.scenario.Name {
		return err
	}
	harness.MarkRun(file)
	d, saved, err := c.recheck(ctx, r, search.Effort{Runs: keptRuns})
	if err != nil {
		return fmt.Errorf("no longer applies: %w", err)
	}
	if saved.Exact.Outcome.Untested {
		c.t.Logf("undecided: the kept run of seed %d no longer checks %q", r.Seed, r.Property)
	}
	if r.Hunt == nil { // the case does not say how to recognize its failure
		saved.Fresh = nil
	}
	return d.CheckKept(ctx, saved)
}

// recheck repeats the run of a repro, and returns the steps that look for its failure. It ignores the digest, since a fixed
// protocol runs differently.
func (c *call) recheck(ctx context.Context, r *scenario.Repro, effort search.Effort) (*driver.Driver, driver.Case, error) {
	p, err := r.Plan()
	if err != nil {
		return nil, driver.Case{}, err
	}
	strict := c.strict || r.Hunt != nil && r.Hunt.Strict // Swarm may get a failure that only strict mode detects
	o, err := execute(ctx, p, strict)
	if err != nil {
		return nil, driver.Case{}, err
	}
	recheck := hunt.Recheck{Repro: r, Run: o, Effort: effort, Watch: &stopper{ctx}}
	d, saved, err := recheck.Driver(ctx, c.request.Known.For(c.t.Name()), scenario.Execution{Record: true, Strict: strict})
	record := d.Report
	d.Report = func(ctx context.Context, f *driver.Finding) error {
		f.Summary = f.Symptom.Describe()
		if f.IsSaved && c.request.Repro == "" { // a failing kept case would leave new files at every go test
			return nil
		}
		if err := record(ctx, f); err != nil {
			return err
		}
		if c.request.Verbose {
			c.t.Logf("%s", strings.Join(hunt.Transcript(f.Detail.(*scenario.Outcome)), "\n"))
		}
		return c.saveRun(f)
	}
	return d, saved, err
}

// saveRun writes the files of a recorded finding, and names them in its summary.
func (c *call) saveRun(f *driver.Finding) error {
	dir := outputDir(c.t, c.scenario.Name)
	f.Summary += "\nopen: " + filepath.Join(dir, "trace.html")
	if !f.IsSaved {
		f.Summary += "\nnew repro: " + filepath.Join(dir, "repro.json")
	}
	o := *f.Detail.(*scenario.Outcome)
	hunt.AddPage(&o, true)
	files, err := o.ResultFiles()
	return errors.Join(err, result.Save(dir, files))
}

// outputDir creates a directory for the files of a scenario's run, which outlives the test.
func outputDir(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "lightcone-"+name+"-")
	must(t, err)
	return dir
}

// checkKeptFaults returns the failure of a case in testdata/kept, which versions before 0.4.0 wrote. No trial describes such
// a run, so the driver could neither vary it nor match it with a known failure.
func (c *call) checkKeptFaults(ctx context.Context, file string) error {
	k, faults, err := harness.ReadKept(file, fault.ByRole{})
	if err != nil {
		return err
	}
	harness.MarkRun(file)
	if err := harness.Applies(faults, c.scenario.Population()); err != nil {
		return err
	}
	p, err := c.scenario.Plan(k.Seed)
	if err != nil {
		return err
	}
	p.Config.Faults = []sim.Fault{faults}
	o, err := execute(ctx, p, c.strict)
	if err != nil {
		return err
	}
	if v := scenario.FirstFailed(o.Verdicts, sim.LimitReached); v.Name != "" {
		return fmt.Errorf("%s: %s: %s", result.VerdictLabel(v.Verdict), runs.CheckLabel(v.Name), v.Detail)
	}
	return nil
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
