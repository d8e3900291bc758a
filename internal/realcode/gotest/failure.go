package gotest

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/files/outdir"
	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/text/quote"
	"lightcone/internal/text/spell"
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

// describeFailure returns the details of one failure of a test. Unless thorough is set, it runs the test at most once.
func (s *session) describeFailure(ctx context.Context, r *record, d *diagnosis, thorough bool) string {
	if thorough && d.class == alwaysFails {
		d.failure = s.narrow(ctx, r, d.group, d.failure)
	}
	job := d.failure.in.job
	saved := s.newRepro(r, d.group, d.failure)
	files := s.claimFiles(r.p, s.filesOf(r.p, r.name, job.Seed), saved, d.best())
	replay := []string{s.replayLine(r.p, d)}
	if d.tally != &r.ordered && !slices.Contains(d.seeds, job.Seed) {
		replay = append(replay, "    this runs fewer tests than the seeds above did, so it has other schedules, and another seed fails")
	}
	if s.Runs == 1 {
		replay = append(replay, fmt.Sprintf("    the run of this seed has the digest %s; add -v to see its log, or --debug to use Delve", d.failure.in.digest()))
		saved.keepSurvey(r.p, files+".json")
		d.Distinction = saved.target().Distinction // one seed cannot tell its bug from another, but the survey could
	}
	summary := s.summarize(ctx, r.p, d, saved, files, thorough)
	summary.Next = slices.Concat(replay, summary.Next, d.variantLines())
	return summary.String()
}

// summarize explains a failure, completes its repro, and writes its files. files is their path without the extension.
func (s *session) summarize(ctx context.Context, p *pkg, d *diagnosis, saved *repro, files string, thorough bool) search.Summary {
	if thorough {
		s.progress.Set("explaining the failure of %s", d.failure.test)
		s.shrink(ctx, p, d)
	}
	var summary search.Summary
	if d.err != nil {
		summary.Minimized = "Not minimized: " + d.err.Error()
	}
	shown := d.failure
	c := &cast{}
	x := d.shrunk
	isExplained := x != nil && x.after == 0 && (d.class == dependsOnOrder || d.class == dependsOnCalendar)
	if x != nil {
		if thorough && !isExplained {
			probing, cancel := s.withTimeLimit(ctx, shrinkingTime)
			d.shrinker.elaborate(probing, x)
			cancel()
		}
		shown = x.outcome
		summary.Minimized = x.schedule(c)
	}
	if isExplained {
		summary.Minimized = "Minimized: it needs no switch, but " + d.needs
		x = nil // a diagram would show nothing
	}
	saved.setRun(p, shown)
	if thorough {
		summary.Evidence = suspect{s, p, saved}.measure(ctx)
	}
	summary.Failure = firstLines(shown.message, messageLines)
	summary.Details = stacks(shown, c) + endOfLog(shown)
	summary.Next = append(s.saveFiles(ctx, p, files, shown, x, c), s.saveRepro(saved, files+".json"))
	if s.Sleeps {
		text, err := s.showWithSleeps(ctx, p, d, files+".patch")
		if err != nil {
			text = "not tried: " + err.Error()
		}
		summary.Next = append(summary.Next, "sleeps: "+text)
	}
	return summary
}

// packageOutput returns the folder for the files of a package.
func (s *session) packageOutput(p *pkg) string {
	if s.Out == "" {
		return outdir.For(p.dir)
	}
	return filepath.Join(s.Out, outdir.Name(p.importPath))
}

// outputDir returns the folder for the files of a test.
func (s *session) outputDir(p *pkg, test string) string {
	return filepath.Join(s.packageOutput(p), outdir.Name(test))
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
	lines = append(lines, s.saveWritten(ctx, p, files, o.in)...)
	if s.Debug {
		command, err := s.debugCommand(ctx, p, o, dir)
		if err != nil {
			command = err.Error()
		}
		lines = append(lines, "debug: "+command)
	}
	return lines
}

// pathLike matches a word that may name a file.
var pathLike = regexp.MustCompile(`\S[./]\pL|/\S`)

// saveWritten saves the files that a run has written and that its log names, and returns the lines that say where. They have
// ended with the process, so it runs again.
func (s *session) saveWritten(ctx context.Context, p *pkg, files string, e *execution) (lines []string) {
	const longestText = 1 << 20 // the process searches it once for each file
	var named []string
	for _, line := range e.log.lines {
		if line = logEntry.ReplaceAllString(line, ""); pathLike.MatchString(line) {
			named = append(named, line)
		}
	}
	if named == nil || e.died {
		return nil
	}
	job := e.job
	text := strings.Join(named, "\n")
	job.FilesIn = text[max(len(text)-longestText, 0):]
	again, err := s.execute(ctx, p, job)
	if err != nil || again.Digest != e.Digest { // the files of another run would mislead
		return nil
	}
	for i, name := range slices.Sorted(maps.Keys(again.Files)) {
		written := again.Files[name]
		extension := filepath.Ext(name)
		file := fmt.Sprintf("%s-file-%d-%.100s", files, i+1, quote.FileName(strings.TrimSuffix(filepath.Base(name), extension)))
		if safe := quote.FileName(extension); safe != "" && safe != "go" { // --out may be in the module, which must still build
			file += fmt.Sprintf(".%.20s", safe)
		}
		if err := os.WriteFile(file, written.Data, 0o644); err != nil {
			file = "cannot be saved: " + err.Error()
		} else if int64(len(written.Data)) < written.Size {
			file += fmt.Sprintf(" (the first %d of %d bytes)", len(written.Data), written.Size)
		}
		lines = append(lines, fmt.Sprintf("copy of %s: %s", name, file))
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

// logBeforeFailure returns the lines that a test wrote before its failure.
func (o *outcome) logBeforeFailure() (lines []string) {
	t := o.in.log.tests[o.test]
	switch {
	case o.symptom == raceSymptom, o.leaks():
	case t == nil || o.ended && o.in.Ending.Kind == host.Exit:
		lines = strings.Split(strings.TrimSpace(o.in.log.text()), "\n")
	case o.ended:
		lines = t.lines
	default:
		lines = t.lines[:o.linesBefore]
	}
	return lines
}

// endOfLog returns the last lines that a test wrote before its failure.
func endOfLog(o *outcome) string {
	lines := withoutRaces(o.logBeforeFailure())
	if i := printedPanic(lines); i >= 0 { // the end of its stack would say least
		lines = append([]string{lines[i]}, printedFrames(lines[i:], o.in.job.Module)...)
		lines = lines[:min(len(lines), logLines)]
	}
	lines = lines[max(0, len(lines)-logLines):]
	if strings.Join(lines, "") == "" || !o.ended && o.in.log.hasGinkgoSuite() {
		return ""
	}
	text := "end of the log:\n"
	for _, l := range lines {
		text += "    " + spell.Shorten(strings.TrimSpace(l), 200, "...") + "\n"
	}
	return text
}
