package command

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/release"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/known"
)

// defaultRecheckBudget is the real time that replay may spend on looking for a failure in changed code.
const defaultRecheckBudget = 4 * time.Minute

// whatChanged says how the code of a replay differs from the code that a repro records, or returns "".
func whatChanged(r *scenario.Repro, s *scenario.Scenario, overrides []string) string {
	code, _ := s.Code() // the plan has built the programs
	program := s.Catalog().Program()
	switch change := scenario.CodeChange(r.Code, code); {
	case change != "":
		return change
	case overrides != nil:
		return "the settings have changed"
	case r.Command != "" && r.Command != program:
		return fmt.Sprintf("the repro was recorded by %s, whose %s may be a different protocol", r.Command, s.Protocol)
	case r.Version != scenario.Version:
		return fmt.Sprintf("the simulator has changed from version %s to %s", r.Version, scenario.Version)
	case r.Build != "" && r.Build != release.Build():
		return fmt.Sprintf("the build of %s has changed", program)
	}
	return ""
}

// rechecking is a replay of a failure in code that has changed.
type rechecking struct {
	hunt.Recheck
	file   string // of the repro
	change string
	flags  replayFlags
	known  *known.List // may be nil
}

// recheckSummary is the JSON form of a recheck. Its other fields describe the exact run, as for any replay.
type recheckSummary struct {
	*result.Summary
	Change  string            `json:"change"`
	Recheck *search.Rechecked `json:"recheck"`
	Repros  []string          `json:"repros,omitempty"` // of the failure if it remains, and then of the different ones
}

// recheck looks for the failure of a repro, and reports whether it is fixed. written lists the files of the exact run.
func (c *command) recheck(ctx context.Context, r rechecking, written []string) error {
	if !r.flags.json {
		fmt.Fprintf(c.Out, "%s: %s\n", r.file, r.change)
	}
	dir := r.dirOfFinds()
	d, saved, err := r.Driver(ctx, r.known, scenario.Execution{Record: true, Replay: c.replayCommand(dir, "repro.json")})
	if err != nil {
		return fmt.Errorf("%s: %w", r.file, err)
	}
	d.Progress = c.ProgressLine()
	saved.Checkpoint = func(soFar func() *driver.Confirmation) {
		c.IfInterrupted(func() error {
			c.BestSoFar()
			return c.reportRecheck(r, soFar(), dir, written)
		})
	}
	confirmed, err := d.Confirm(ctx, saved)
	if err != nil {
		return fmt.Errorf("%s: %w", r.file, err)
	}
	return c.SaveAndThen(func() error { return c.reportRecheck(r, confirmed, dir, written) }, nil)
}

// reportRecheck saves the failures of a recheck in dir, prints its answer, and sets the exit code. It runs nothing.
func (c *command) reportRecheck(r rechecking, confirmed *driver.Confirmation, dir string, written []string) error {
	rechecked := confirmed.Rechecked
	c.Code = cli.ExitCode(rechecked.Verdict())
	repros, err := c.saveFinds(confirmed, dir)
	if err != nil { // the answer stands
		c.Note("no new repro was written: %v", err)
	}
	if r.flags.json {
		run := *r.Run
		v := result.Verdict{Name: checkReplay, Verdict: rechecked.Verdict(), Detail: r.change + "; " + rechecked.Headline()}
		run.Verdicts = append(slices.Clip(run.Verdicts), v)
		_, err := c.Out.Write(result.Indented(recheckSummary{run.Summary(written), r.change, rechecked, repros}))
		return err
	}
	fmt.Fprint(c.Out, rechecked)
	if found := rechecked.Found; found != nil {
		fmt.Fprintf(c.Out, "seed %d: %s\n", found.Seed, rechecked.FoundSymptom.Describe())
		if repros != nil {
			fmt.Fprintf(c.Out, "new repro: %s\n", repros[0])
		}
	}
	if rechecked.Answer == search.Inconclusive {
		fmt.Fprint(c.Out, r.advice(rechecked))
	}
	c.printSaved(r.flags.inspectFlags, r.Run, r.file)
	return nil
}

// advice says how to get from an undecided recheck to a verdict, or returns "".
func (r rechecking) advice(rechecked *search.Rechecked) string {
	switch {
	case r.Repro.Hunt == nil || len(r.Repro.Hunt.Recurrence.Rates) == 0:
		return "To confirm the fix, hunt the code from before the change, and replay the repro of that hunt.\n"
	case rechecked.OutOfTime && r.Repro.Hunt.Recurrence.IsRare() && !r.Run.Plan.Scenario.IsExternal():
		return fmt.Sprintf("The runs were cut short; let them finish, or raise --budget from %v. The repro knows of few failures, so it also helps to\n"+
			"hunt the code from before the change with more --reruns.\n", r.flags.budget)
	case rechecked.OutOfTime:
		return fmt.Sprintf("The runs were cut short; let them finish, or raise --budget from %v.\n", r.flags.budget)
	}
	return ""
}

// saveFinds writes the files of the leading failure and a repro of each other one. It returns the repro of the failure that
// remains, and then those of the different ones.
func (c *command) saveFinds(confirmed *driver.Confirmation, dir string) (repros []string, err error) {
	finds := confirmed.Different
	if confirmed.Found != nil {
		finds = append([]*driver.Finding{confirmed.Lead}, finds...)
	}
	if finds == nil {
		return nil, nil
	}
	lead := cmp.Or(confirmed.Lead, finds[0])
	var others []result.File
	for _, f := range finds {
		name := "repro.json"
		if f != lead {
			name = fmt.Sprintf("different-%d.json", len(others)+1)
			others = append(others, result.File{Name: name, Data: f.Detail.(*scenario.Outcome).Repro().JSON()})
		}
		f.Repro = filepath.Join(dir, name)
		repros = append(repros, f.Repro)
	}
	o := lead.Detail.(*scenario.Outcome)
	files, err := hunt.ResultFiles(nil, o.Repro(), others)
	if o.Trace != nil { // there was time to record it
		o.Files = slices.Concat(o.Files, others)
		files, err = o.ResultFiles()
	}
	if err != nil {
		return nil, err
	}
	if err := c.Save(dir, files); err != nil {
		return nil, err
	}
	for i, f := range confirmed.Different {
		confirmed.Others[i].Repro = f.Repro
	}
	return repros, nil
}

// dirOfFinds returns a directory that does not exist yet, and is named after the repro's. The original repro stays, since it is
// still the best one to check the next edit with.
func (r rechecking) dirOfFinds() string {
	name := strings.TrimSuffix(filepath.Base(r.file), filepath.Ext(r.file))
	if file, err := filepath.Abs(r.file); err == nil {
		name = strings.TrimSuffix(filepath.Base(filepath.Dir(file))+"-"+name, "-repro")
	}
	return driver.FreePath(filepath.Join("out", name+"-again"), func(dir string) bool {
		_, err := os.Lstat(dir)
		return err != nil
	})
}
