package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
)

// explained is the first failure of a hunt after it has been minimized.
type explained struct {
	shrunk  *hunt.Shrunk
	why     *hunt.Why // nil with --why=false
	rarity  string    // "" unless the failure is too rare to confirm a fix soon
	replay  string
	diagram string // the path of the space-time diagram
	dir     string
	files   []result.File
	groups  groups
	known   string // see driver.Explained.Known

	alsoFound    hunt.AlsoFound
	isUnsaved    bool // the files could not be written
	owesEvidence bool // the summary was printed before the runs that measure the rate, which may provide evidence
}

// explain groups and explains the failures of a hunt. repro is the file name under which the caller will save the first. An
// interrupt calls conclude with the result so far. Even with an error, the result has all groups.
func (c *command) explain(ctx context.Context, found *hunt.Hunted, f hunting, repro string, conclude func(explained) error) (explained, error) {
	if _, differs := found.Nondeterministic(); differs {
		return unminimized(found, f), nil
	}
	defer c.Stage("")
	e := explained{dir: f.dir(found)}
	e.replay = c.replayCommand(e.dir, repro)
	keep := func(soFar explained) { c.IfInterrupted(func() error { return conclude(soFar) }) }

	h := hunt.Shrinker{Most: max(f.shrink, 1), Reruns: f.reruns, Brief: f.brief, Workers: f.workers}
	h.Execution = scenario.Execution{Strict: f.strict, Watch: f.watch(), Record: true, Replay: e.replay}
	h.Progress = cli.OnBest(func(best *hunt.Shrunk) { keep(explained{shrunk: best, groups: e.groups, known: e.known}) })
	t := found.Ungrouped()
	d, s := t.Driver(h, c.ProgressLine(), func(_ context.Context, first *driver.Finding) error {
		if e.shrunk != nil {
			e.rarity = f.rarity(e.shrunk, first.CutShort)
		}
		return nil
	})
	d.Summarize = func(ctx context.Context, finding *driver.Finding) error {
		if !hunt.IsFirst(finding) {
			return nil
		}
		saveBeforeSummary(finding, e.dir, f.hasSavedEarly)
		if err := e.setFirst(finding, h.WithContext(ctx), f); err != nil || e.shrunk == nil {
			return err
		}
		keep(e)
		if f.story != nil && len(e.groups.summary) <= 1 {
			c.Stage("")
			found.IsTimed = f.budget > 0
			f.story.Do(func() { c.firstFailure(found, found.Summary(e.shrunk, nil), e) })
			e.owesEvidence = e.shrunk.Evidence() == ""
		}
		return nil
	}
	if !f.usesGroups(found) {
		s.Group = t.GroupBySymptom
	}
	s.WriteKnown = f.writeKnown
	s.Checkpoint = func(soFar *driver.Explained) {
		e.known = soFar.Known
		e.groups = groupsOf(found, t, f)
		keep(e)
	}
	if all := s.Choose; f.brief {
		s.Choose = func(bugs []*search.Bug) []*driver.Finding { return all(bugs)[:1] }
	}

	result, err := d.Explain(ctx, s)
	if _, differs := found.Nondeterministic(); differs || err != nil {
		return unminimized(found, f), err
	}
	for _, other := range result.Findings[1:] {
		if other.Err != nil {
			c.Note("%s was not minimized: %v", other.Name, other.Err)
		}
	}
	if result.CutShort {
		c.Note("the budget has run out while the failures were explained; for a smaller repro and better rates, raise --budget")
	}
	e.alsoFound = found.AlsoFound("")
	return e, result.Findings[0].Err
}

// usesGroups reports whether anything depends on the class of faults that each failure needs. Finding that class takes hundreds of
// whole runs, which may be far more work than minimizing. The text about a single failure has no table of groups.
func (f *hunting) usesGroups(found *hunt.Hunted) bool {
	isSingle := len(found.Failures) == 1 && len(found.AllOf(found.Failures[0])) == 1
	hasKnown := f.known != "" || f.writeKnown != "" // the class tells a failure from a known one
	return !isSingle || hasKnown || f.json
}

// saveUnminimized saves the repro of a hunt's first failure, in case the process is killed while it minimizes. It leaves earlier
// results alone, and reports whether it has saved. The final save reports any error.
func saveUnminimized(found *hunt.Hunted, f hunting) bool {
	dir := f.dir(found)
	_, differs := found.Nondeterministic()
	if _, err := os.Stat(dir); differs || !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	files, err := hunt.ResultFiles(nil, unminimized(found, f).groups.first, nil)
	return err == nil && files != nil && cli.Uninterrupted(func() error { return result.Save(dir, files) }) == nil
}

// saveBeforeSummary saves the minimized run of a protocol. Its summary runs handlers in states that never occurred, which may end
// the process. Earlier results are left alone, since these files are incomplete. The final save reports any error.
func saveBeforeSummary(first *driver.Finding, dir string, isOwnDir bool) {
	shrunk, isMinimized := first.Detail.(*hunt.Shrunk)
	if !isMinimized || shrunk.Outcome.Plan.Scenario.System() != nil {
		return
	}
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) && !isOwnDir {
		return
	}
	if files, err := shrunk.Outcome.DataFiles(); err == nil {
		_ = cli.Uninterrupted(func() error { return result.Save(dir, files) })
	}
}

// setFirst adds the first failure, if it has been minimized, and finds its critical event.
func (e *explained) setFirst(first *driver.Finding, h hunt.Shrinker, f hunting) (err error) {
	shrunk, isMinimized := first.Detail.(*hunt.Shrunk)
	if !isMinimized {
		return nil
	}
	e.shrunk = shrunk
	e.diagram = filepath.Join(e.dir, "trace.html")
	if f.why {
		e.why, err = h.Why(shrunk)
	}
	return err
}

// replayCommand returns the command that replays a repro in a directory.
func (c *command) replayCommand(dir, repro string) string {
	return c.CommandOn("replay", filepath.Join(dir, repro))
}

// rarity returns a line that says how to measure a failure for longer, or "" if its rate is known.
func (f *hunting) rarity(s *hunt.Shrunk, outOfTime bool) string {
	rarity := s.Rarity()
	switch {
	case rarity == "":
		return ""
	case outOfTime:
		return rarity + "; to measure for longer, raise --budget"
	}
	return fmt.Sprintf("%s; to measure for longer, hunt with --reruns %d", rarity, 10*f.reruns)
}

// dir returns the directory for the first failure of a hunt.
func (f *hunting) dir(found *hunt.Hunted) string {
	dir, _ := f.rule().Beside(f.wantedDir(found))
	return dir
}

func (f *hunting) rule() resultdir.Rule {
	return resultdir.Rule{Kind: resultdir.Run, Discard: f.discard}
}

// wantedDir returns the directory that a hunt uses unless it must not be replaced.
func (f *hunting) wantedDir(found *hunt.Hunted) string {
	return cmp.Or(f.out, filepath.Join("out", found.Scenario.Name+"-"+strconv.FormatUint(found.Failures[0].Seed, 10)))
}

// critical describes the event that made the failure likely. It returns "" if none was searched for.
func (e explained) critical() string {
	if e.why == nil {
		return ""
	}
	return e.shrunk.Outcome.Plan.Named(e.why.Says)
}
