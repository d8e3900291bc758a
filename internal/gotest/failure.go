package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/outdir"
	"lightcone/internal/search"
	"lightcone/sim/spell"
)

// The real time that each step of explaining one failure may take on an idle machine. A replay of one seed gets
// several times as much.
const (
	narrowingTime = 10 * time.Second
	shrinkingTime = 15 * time.Second
	measuringTime = 3 * time.Second
	replayFactor  = 8
)

// The number of lines of a failure's message, and of the end of its log, that a report shows.
const (
	messageLines = 30
	logLines     = 8
)

// describeFailure returns the report of a test that has failed. If shrink is false, it runs nothing.
func (s *session) describeFailure(ctx context.Context, r *record, shrink bool) string {
	failures := r.failing().failures
	failure := failures[0]
	saved := s.newRepro(r, failure)
	if shrink {
		s.progress.set("shrinking the failure of %s", r.name)
		narrowing, cancel := s.withTimeLimit(ctx, narrowingTime)
		failure = s.narrow(narrowing, r, failure)
		cancel()
	}
	seed := failure.in.job.Seed
	files := s.filesOf(r.p, r.name, seed)
	replay := []string{"replay: " + s.replayCommand(r.p, failure.in.job.Only, seed)}
	if s.Runs == 1 {
		replay = append(replay, fmt.Sprintf("    the run of this seed has the digest %s; add -v to see its log, or --debug to use Delve", failure.in.digest()))
		saved.keepSurvey(r.p, files+".json")
	}
	summary := s.summarize(ctx, r.p, failure, saved, files, shrink)
	summary.Next = append(replay, summary.Next...)
	for _, other := range failures[1:] {
		first, _, _ := strings.Cut(other.message, "\n")
		summary.Next = append(summary.Next, fmt.Sprintf("seed %d fails differently: %s", other.in.job.Seed, spell.Shorten(first, 120, "...")))
	}
	return summary.String()
}

// summarize explains a failure, completes its repro, and writes its files. files is their path without the extension.
func (s *session) summarize(ctx context.Context, p *pkg, failure *outcome, saved *repro, files string, shrink bool) search.Summary {
	var x *explanation
	var summary search.Summary
	if shrink {
		var err error
		if x, err = s.explain(ctx, p, failure); err != nil && ctx.Err() == nil {
			summary.Minimized = "Not minimized: " + err.Error()
		}
	}
	shown := failure
	c := &cast{}
	if x != nil {
		shown = x.outcome
		summary.Minimized = x.schedule(c)
	}
	saved.setRun(p, shown)
	if shrink {
		summary.Evidence = suspect{s, p, saved, shown.symptom}.measure(ctx)
	}
	summary.Failure = firstLines(shown.message, messageLines)
	summary.Details = stacks(shown, c) + endOfLog(shown)
	summary.Next = append(s.saveFiles(ctx, p, files, shown, x, c), s.saveRepro(saved, files+".json"))
	return summary
}

// errLost means that the shrunk schedule did not fail when it was traced.
var errLost = errors.New("the shrunk schedule does not fail every time")

func (s *session) explain(ctx context.Context, p *pkg, failure *outcome) (*explanation, error) {
	k, err := s.newShrinker(ctx, p, failure)
	if err != nil {
		return nil, err
	}
	limit := shrinkingTime
	if s.Runs == 1 {
		limit *= replayFactor
	}
	shrinking, cancel := s.withTimeLimit(ctx, limit)
	defer cancel()
	k.Shrink(shrinking)
	// A slow test may have no time for the details, but it gets its trace.
	probing, cancel := s.withTimeLimit(ctx, limit)
	defer cancel()
	if x := k.explain(ctx, probing); x != nil {
		return x, nil
	}
	return nil, errLost
}

// outputDir returns the folder for the files of a test.
func (s *session) outputDir(p *pkg, test string) string {
	if s.Out == "" {
		return filepath.Join(outdir.For(p.dir), outdir.Name(test))
	}
	return filepath.Join(s.Out, outdir.Name(p.importPath), outdir.Name(test))
}

// filesOf returns the path of the files of a test's seed, without the extension.
func (s *session) filesOf(p *pkg, test string, seed uint64) string {
	return filepath.Join(s.outputDir(p, test), fmt.Sprint("seed-", seed))
}

// saveFiles writes the log and the diagram of a failure, and returns the lines that name them.
func (s *session) saveFiles(ctx context.Context, p *pkg, files string, o *outcome, x *explanation, c *cast) (lines []string) {
	dir := filepath.Dir(files)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return []string{"cannot save the log: " + err.Error()}
	}
	save := func(what, extension, content string) {
		file := files + "." + extension
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			file = "cannot be saved: " + err.Error()
		}
		lines = append(lines, what+": "+file)
	}
	if x != nil {
		save("diagram", "svg", x.diagram(o.test, c, s.tools.Root))
	}
	save("log", "log", o.in.log.text()+allStacks(o.in.Goroutines))
	if s.Debug {
		command, err := s.debugCommand(ctx, p, o, dir)
		if err != nil {
			command = err.Error()
		}
		lines = append(lines, "debug: "+command)
	}
	return lines
}

func allStacks(all []guest.Goroutine) string {
	var b strings.Builder
	for _, g := range all {
		fmt.Fprintf(&b, "\ngoroutine [%s] of %s:\n", g.State, origin(g))
		for _, f := range g.Frames {
			fmt.Fprintf(&b, "%s\n\t%s:%d\n", f.Function, f.File, f.Line)
		}
	}
	return b.String()
}

func firstLines(text string, most int) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	if len(lines) > most {
		lines = append(lines[:most], fmt.Sprintf("(%d more lines are in the log)", len(lines)-most))
	}
	for i, l := range lines {
		lines[i] = spell.Shorten(l, 400, "...")
	}
	return strings.Join(lines, "\n")
}

// logBeforeFailure returns the lines that a test wrote before its failure, or all of them if it passed.
func (o *outcome) logBeforeFailure() (lines []string) {
	t := o.in.log.tests[o.test]
	switch {
	case o.symptom == raceSymptom, o.in.Ending.Kind == host.Leaked:
	case t == nil || o.ended && o.in.Ending.Kind == host.Exit:
		lines = strings.Split(strings.TrimSpace(o.in.log.text()), "\n")
	case o.ended, o.status == passed:
		lines = t.lines
	case t.failedAt >= 0:
		lines = t.lines[:max(0, t.failedAt-1-strings.Count(o.message, "\n"))]
	}
	return lines
}

// endOfLog returns the last lines that a test wrote before its failure.
func endOfLog(o *outcome) string {
	lines := o.logBeforeFailure()
	lines = lines[max(0, len(lines)-logLines):]
	if strings.Join(lines, "") == "" {
		return ""
	}
	text := "end of the log:\n"
	for _, l := range lines {
		text += "    " + spell.Shorten(strings.TrimSpace(l), 200, "...") + "\n"
	}
	return text
}
