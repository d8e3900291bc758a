package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/realcode/gotest/sleeps"
	"lightcone/internal/search"
)

// This file obeys --sleeps: it shows a failure under plain go test, with sleeps in place of its switches.

// The number of plain runs that choose among the patches, and of the further ones that are reported.
const (
	trialRuns    = 6
	reportedRuns = 20
)

// shortestSleep is enough for other goroutines to overtake on a real machine.
const shortestSleep = 5 * time.Millisecond

// placement is one way to turn holds into sleeps.
type placement struct {
	opposite  bool // on the other side of the statement, since a hold may lie within it
	sometimes bool
	factor    time.Duration
}

var placements = []placement{
	{factor: 1},
	{factor: 1, opposite: true},
	{factor: 1, sometimes: true},
	{factor: 10},
	{factor: 1, opposite: true, sometimes: true},
}

// sleepPatch has the changed source of each file, by its path.
type sleepPatch map[string]string

// sleepFor returns the sleep that stands for a hold, and its file.
func (x *explanation) sleepFor(h hold, how placement) (file string, s sleeps.Sleep) {
	e := x.trace.Events[h.start]
	site := x.trace.Sites[e.Site]
	s = sleeps.Sleep{Line: site.Line, Length: how.factor*shortestSleep + 2*h.Delay, Sometimes: how.sometimes}
	if e.At.Point == 0 && e.At.Stops == 0 {
		g := x.trace.Goroutines[e.At.Task]
		start := g.Entry
		s.Position = sleeps.Inside
		if !isWithin(start.File, x.in.job.Module) { // it has never run, or its function is not ours to change
			start = g.Created
			s.Position = sleeps.InGo
		}
		s.Line = start.Line
		return start.File, s
	}
	if isOver := site.After || site.Woke || e.At.Stops > 0; isOver != how.opposite {
		s.Position = sleeps.After
	}
	return site.File, s
}

func (x *explanation) patch(how placement) (sleepPatch, error) {
	byFile := map[string][]sleeps.Sleep{}
	for _, h := range x.holds {
		if file, s := x.sleepFor(h, how); isWithin(file, x.in.job.Module) {
			byFile[file] = append(byFile[file], s)
		}
	}
	if len(byFile) == 0 {
		return nil, errors.New("no switch is at a known line of the module")
	}
	patch := sleepPatch{}
	for file, all := range byFile {
		source, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if patch[file], err = sleeps.Insert(string(source), all); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	return patch, nil
}

func (patch sleepPatch) save(file, module string) error {
	var diff strings.Builder
	for _, path := range slices.Sorted(maps.Keys(patch)) {
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		diff.WriteString(sleeps.Diff(strings.TrimPrefix(path, module+"/"), string(source), patch[path]))
	}
	return os.WriteFile(file, []byte(diff.String()), 0o644)
}

// showWithSleeps writes the patch that reproduces a failure best, and returns the lines that report on it.
func (s *session) showWithSleeps(ctx context.Context, p *pkg, d *diagnosis, file string) (string, error) {
	x := d.shrunk
	switch {
	case ctx.Err() != nil:
		return "", errors.New("no time is left")
	case d.class == dependsOnOrder, d.class == dependsOnCalendar:
		return "", errors.New("no sleep can change the order of the tests or the calendar")
	case x == nil || x.after > maxHolds:
		return "", errors.New("the failure was not shrunk")
	case x.after == 0:
		return "", errors.New("the failure needs no switch")
	case x.in.Ending.Kind == host.Leaked:
		return "", errors.New("plain go test does not look for leaks")
	}
	s.progress.Set("running %s under plain go test", x.test)
	plain, err := s.newPlainTest(p)
	if err != nil {
		return "", err
	}
	defer plain.close()
	patch, err := plain.bestPatch(ctx, x)
	if err != nil {
		return "", err
	}
	with, errWith := plain.countFailures(ctx, x, patch, reportedRuns)
	without, errWithout := plain.countFailures(ctx, x, nil, reportedRuns)
	if err := cmp.Or(errWith, errWithout, patch.save(file, p.module)); err != nil {
		return "", err
	}
	text := fmt.Sprintf("plain go test fails in this way in %d of %d runs with the sleeps, and in %d of %[2]d without", with, reportedRuns, without)
	if with == 0 {
		text = "not reproduced: " + text
	}
	dir, _ := filepath.Rel(p.module, p.dir) // both are absolute
	test := slices.Concat([]string{"go", "test", "./" + strings.TrimSuffix(dir, "."), fmt.Sprint("-count=", reportedRuns)},
		s.selectionFlags(s.runPattern(p, x.in.job.Only)), s.testArguments())
	command := variables(runVariables()) + shellWords(test)
	return fmt.Sprintf("%s\n    in the module's folder: patch -p1 <%s && %s", text, shellWords([]string{realPath(file)}), command), nil
}

// bestPatch tries the placements until one mostly fails.
func (t *plainTest) bestPatch(ctx context.Context, x *explanation) (best sleepPatch, err error) {
	most := -1
	for _, how := range placements {
		patch, problem := x.patch(how)
		failures := 0
		if problem == nil {
			failures, problem = t.countFailures(ctx, x, patch, trialRuns)
		}
		err = cmp.Or(err, problem)
		if problem == nil && failures > most {
			best = patch
			most = failures
		}
		if most >= trialRuns-1 {
			break
		}
	}
	if best == nil {
		return nil, err
	}
	return best, nil
}

// countFailures builds the test with a patch, and counts the runs that fail as the simulation did.
func (t *plainTest) countFailures(ctx context.Context, x *explanation, patch sleepPatch, runs int) (failures int, err error) {
	if err := t.build(ctx, patch); err != nil {
		return 0, err
	}
	timeout := shortestPlainLimit
	if x.symptom == hangSymptom { // each failure takes that long
		timeout = 2 * time.Second
	}
	if x.in.Ending.Kind != host.TimedOut {
		timeout += 3 * x.in.Now.Sub(0)
	}
	for range runs {
		out, exit := t.run(ctx, x.in.job, timeout, timeout+shortestPlainLimit)
		if x.recursIn(parsePlainLog(out), exit, patch) {
			failures++
		}
	}
	return failures, ctx.Err()
}

// recursIn reports whether the log of a plain run shows the same failure. A sleep can also cause others, which prove nothing.
func (o *outcome) recursIn(l *log, exit error, patch sleepPatch) bool {
	text := l.text()
	t := l.tests[o.test]
	switch {
	case o.symptom == raceSymptom:
		reports := strings.Split(text, "WARNING: DATA RACE")[1:]
		return slices.ContainsFunc(reports, func(report string) bool { return raceIdentity(report) == o.text() })
	case o.symptom == hangSymptom, o.ended && o.in.Ending.Kind == host.TimedOut:
		return strings.Contains(text, "panic: test timed out") && !patch.isAsleep(text)
	case o.ended && o.in.Ending.Kind == host.Panic:
		return slices.ContainsFunc(l.lines, func(line string) bool {
			return strings.HasPrefix(search.Identity(line), search.Identity(gist(o.message)))
		})
	case o.ended && t != nil && t.status == passed: // as when TestMain looks for leaks
		return exit != nil && o.in.endsOutsideTests() && len(l.innermost(failed)) == 0 && !strings.Contains(text, "panic: ")
	case o.ended:
		return t != nil && t.status == running && !strings.Contains(text, "panic: ")
	}
	place := strings.TrimPrefix(o.symptom, failureAt)
	mayHaveFailed := t != nil && (t.status == failed || place != "" && l.lacksResultOf(o.test))
	if !mayHaveFailed {
		return false
	}
	wholePlace := regexp.MustCompile(`(^|[\s/])` + regexp.QuoteMeta(place) + `(\D|$)`)
	return place == "" || slices.ContainsFunc(t.lines, wholePlace.MatchString)
}

var sleeper = regexp.MustCompile(`(?m)^time\.Sleep\(.*\n.*\n.*\n\t(.*):\d+`)

// isAsleep reports whether a dump of goroutines has one that sleeps in a patched file. The test may then only be slow.
func (patch sleepPatch) isAsleep(dump string) bool {
	return slices.ContainsFunc(sleeper.FindAllStringSubmatch(dump, -1), func(m []string) bool { return patch[m[1]] != "" })
}
