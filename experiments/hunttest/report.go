package hunttest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// reporter explains the failures of a hunt as `lightcone hunt` does.
type reporter struct {
	t        testing.TB
	request  harness.Request
	found    *hunt.Hunted
	swarm    bool // a seed alone does not repeat a run
	dir      string
	shrinker hunt.Shrinker
}

func (c *call) newReporter(h *hunt.Hunt, found *hunt.Hunted) *reporter {
	r := &reporter{t: c.t, request: c.request, found: found, swarm: h.Swarm, dir: outputDir(c.t, h.Scenario.Name)}
	r.shrinker = hunt.Shrinker{Reruns: search.DefaultReruns, Execution: scenario.Execution{Record: true, Strict: h.Strict}}
	return r
}

func (r *reporter) explain(ctx context.Context, line *progress.Line) error {
	ctx, cancel := harness.WithinTimeout(ctx, r.t, harness.ReportShare)
	defer cancel()
	triage := r.found.Ungrouped()
	d, s := triage.Driver(r.shrinker, line, r.tell)
	d.Save = func(f *driver.Finding) { f.Repro = filepath.Join(r.dir, f.Name+".json") } // AlsoFound has the file
	s.Repro = func(b *search.Bug) string { return triage.Repro(b, r.dir) }
	s.WriteKnown = r.request.WriteKnown
	s.Test = r.t.Name()
	e, err := d.Explain(ctx, s)
	if f, differs := r.found.Nondeterministic(); differs {
		return fmt.Errorf("%s, seed %d: %v\n    %s", r.found.Scenario.Name, f.Seed, f.First.Verdict, f.First.Detail)
	}
	if err != nil { // not wrapped, since a lack of time must not make a failure undecided
		first := r.found.Failures[0]
		return fmt.Errorf("seed %d: %s: %s\nnot explained: %v", first.Seed, first.First.Name, first.First.Detail, err)
	}
	others := slices.Concat(triage.Files(), r.found.AlsoFound("").Files)
	shrunk, _ := e.Findings[0].Detail.(*hunt.Shrunk)
	files, err := hunt.ResultFiles(shrunk, triage.FirstRepro(), others)
	return errors.Join(harness.Failure(e, nil), err, result.Save(r.dir, files))
}

// tell writes the summary of the hunt's first failure.
func (r *reporter) tell(ctx context.Context, f *driver.Finding) error {
	repro := filepath.Join(r.dir, "repro.json")
	shrunk, isMinimized := f.Detail.(*hunt.Shrunk)
	if !isMinimized {
		return fmt.Errorf("seed %d: %s\nrepro, not minimized: %s\n%s", f.Seed, f.Bug.Failures[0].Describe(), repro, confirmLine(r.t, repro))
	}
	why, err := r.shrinker.WithContext(ctx).Why(shrunk)
	if err != nil {
		return err
	}
	// The summary runs handlers in states that never occurred, which may end the process.
	if files, err := shrunk.Outcome.DataFiles(); err == nil {
		_ = result.Save(r.dir, files) // the final save reports any error
	}
	summary := search.Summary{Failure: shrunk.Story(), Next: []string{f.Rate}}
	if r.request.Verbose {
		summary.Minimized, _, _ = strings.Cut(shrunk.Minimized(), "\n")
		summary.Critical = shrunk.Outcome.Plan.Named(why.Says)
	}
	if e, ok := shrunk.Outcome.Result.Err.(*sim.Error); ok && (r.request.Verbose || r.found.Scenario.System() != nil) {
		summary.Details = e.Stack
	}
	if rarity := shrunk.Rarity(); rarity != "" {
		summary.Next = append(summary.Next, rarity+"; lightcone hunt --reruns measures for longer")
	}
	replay := harness.ReplayLine(r.t, f.Seed)
	if !r.swarm {
		summary.Next = append(summary.Next, "replay: "+replay)
	}
	summary.Next = append(summary.Next, "open: "+filepath.Join(r.dir, "trace.html"))
	switch {
	case r.swarm && !r.request.Keep:
		summary.Next = append(summary.Next, "keep: "+reproFlags(r.t, repro)+" --sim.keep")
	case r.request.Keep:
		name := r.found.Scenario.Name
		if r.swarm { // Run may keep another failure with the same seed
			name += "-swarm"
		}
		file, err := keep(name, shrunk.Outcome.Repro())
		must(r.t, err)
		summary.Next = append(summary.Next, "kept: "+file)
	default:
		summary.Next = append(summary.Next, "keep: "+replay+" --sim.keep")
	}
	summary.Next = append(summary.Next, confirmLine(r.t, repro))
	f.Summary = strings.TrimSpace(summary.String())
	return nil
}
