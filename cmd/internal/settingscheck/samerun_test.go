package settingscheck

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/tier"
)

func TestEveryCopyGivesTheSameRuns(t *testing.T) {
	exercised := checkSample(t, tier.Size(5, 200, 1000), sample, checkCopies)
	common := []string{shown}
	rare := slices.Concat(commands, []string{
		shownExpanded, shownInFolder, savedScenario, savedStudy, replayedRepro, tracedRepro,
		reportedSweep, printedReplay, huntAsFile, sharded, shardedHunt,
	})
	if tier.IsFull() { // it takes a run that violates a property
		rare = append(rare, printedHunt)
	}
	requireExercised(t, exercised, common, rare)
}

func TestEveryCopyGivesTheSameRunsWithSites(t *testing.T) {
	exercised := checkSample(t, tier.Size(2, 80, 300), sampleWithSites, checkCopies)
	rare := slices.Concat(commands, []string{shownExpanded, shownInFolder, savedScenario, savedStudy, reportedSweep, sharded})
	requireExercised(t, exercised, []string{shown}, rare)
}

// The kinds of copy: files and commands that lightcone offers as the same runs.
const (
	shown         = "show"
	shownExpanded = "show --expand"
	shownInFolder = "show -o"
	savedScenario = "the saved scenario.yaml"
	savedStudy    = "a comparison's study.yaml"
	replayedRepro = "replay of a repro"
	tracedRepro   = "trace of a repro"
	reportedSweep = "the sweep command in the report"
	printedReplay = "the printed replay command"
	printedHunt   = "the printed hunt command"
	huntAsFile    = "the hunt as a file"
	sharded       = "plan and shards"
	shardedHunt   = "plan --hunt and shards"
)

// results is the folder of the original command.
const results = "results"

// An original is a command that has run, and whose copies are being checked.
type original struct {
	t *testing.T
	combination
	outcome outcome
	digests []string // of the runs that it describes
	only    string   // the one kind of copy to check; "" means all
	found   finding
}

// checkCopies runs a combination, and then each of its copies. The kind of a problem is the kind of the copy.
func checkCopies(t *testing.T, c combination, only string) finding {
	// Plan and show make copies themselves, so their original is the command that they stand in for.
	sampled := c.command
	switch {
	case c.command == planHunt:
		c.command = "hunt"
	case c.command == "plan", c.command == "show" && c.sweeps():
		c.command = "sweep"
	case c.command == "show":
		c.command = "run"
	}
	o := &original{t: t, combination: c, outcome: execute(t, c, results), only: only}
	if o.outcome.refused() {
		return finding{refusal: o.outcome.stderr}
	}
	o.digests = digests(t, c.runsIn(o.outcome))
	require.NotEmpty(t, o.digests, "nothing ran: %v", c)

	switch sampled {
	case "run":
		o.checkShow()
		o.checkSavedScenario()
		o.checkFailedRun()
	case "trace", "show":
		o.checkShow()
	case "sweep", "compare":
		o.checkSavedStudy()
	case "plan":
		o.checkShow()
		o.checkPlan(sharded, sampled)
	case "hunt":
		o.checkHuntAsFile()
	case planHunt:
		o.checkPlan(shardedHunt, sampled)
	}
	o.checkRepros()
	return o.found
}

func (o *original) wants(kind string) bool { return o.only == "" || o.only == kind }

// checkShow checks the files that show writes. It may decline to write one, but a file that it does write must run.
func (o *original) checkShow() {
	for i, kind := range []string{shown, shownExpanded, shownInFolder} {
		if !o.wants(kind) {
			continue
		}
		file := fmt.Sprint("shown-", i)
		args := o.as("show").args()
		switch kind {
		case shownExpanded:
			args = append(args, "--expand")
		case shownInFolder:
			args = append(args, "-o", file)
		}
		show := invoke(args...)
		if show.refused() {
			continue
		}
		if kind != shownInFolder {
			require.NoError(o.t, os.WriteFile(file, []byte(show.stdout), 0o644))
		}
		o.same(kind, invoke(o.onFile(file, "from-"+file)...))
	}
}

func (o *original) checkPlan(kind, command string) {
	if o.wants(kind) {
		o.same(kind, execute(o.t, o.as(command), "plan"))
	}
}

// checkSavedScenario checks a run's scenario.yaml, which includes the flags.
func (o *original) checkSavedScenario() {
	if o.wants(savedScenario) {
		o.same(savedScenario, invoke(o.onFile(filepath.Join(results, "scenario.yaml"), "from-scenario")...))
	}
}

// checkSavedStudy checks study.yaml. The manual says that a comparison's file is the whole sweep. That of another sweep lacks
// the flags, which the command in the report adds.
func (o *original) checkSavedStudy() {
	study := filepath.Join(results, "study.yaml")
	if o.command == "compare" && o.wants(savedStudy) {
		args := o.quietly("from-study", "sweep", study)
		// A file that has lost its seeds has far more runs, and making them would take seconds.
		s, err := sweep.New(experiments.Catalog(), study, sweep.Options{})
		if err == nil && s.Extent().Most > len(o.outcome.plans) {
			o.fail(savedStudy, args, fmt.Sprintf("has %d runs, want %d", s.Extent().Most, len(o.outcome.plans)))
		} else {
			o.same(savedStudy, invoke(args...))
		}
	}
	if !o.wants(reportedSweep) {
		return
	}
	for _, args := range printed(o.read("report.md"), "sweep") {
		if args[1] == "study.yaml" { // the report is in the same folder
			args[1] = study
		}
		o.same(reportedSweep, invoke(o.quietly("from-report", args...)...))
	}
}

// checkFailedRun checks the commands that a failed run offers, which only the text output has.
func (o *original) checkFailedRun() {
	if o.outcome.code == 0 || !o.wants(printedHunt) && !o.wants(printedReplay) {
		return
	}
	text := invoke(append(o.args(), "--shrink", "0", "-o", "as-text")...)
	for _, args := range printed(text.stdout, "hunt") {
		o.same(printedHunt, invoke(o.quietly("from-hunt", args...)...))
	}
	for _, args := range printed(text.stdout, "replay") {
		o.among(printedReplay, args)
	}
}

// checkHuntAsFile runs the two commands that the hunt of a starter prints: show into a file, and a hunt of that file.
func (o *original) checkHuntAsFile() {
	if !o.wants(huntAsFile) {
		return
	}
	for _, show := range printed(o.outcome.stderr, "show") {
		redirect := slices.Index(show, ">")
		require.Positive(o.t, redirect, o.outcome.stderr)
		file := invoke(show[:redirect]...)
		require.NoError(o.t, os.WriteFile(show[redirect+1], []byte(file.stdout), 0o644))
		for _, hunt := range printed(o.outcome.stderr, "hunt") {
			o.same(huntAsFile, file.then(o.quietly("from-file", append(hunt, o.seedArgs()...)...)...))
		}
	}
}

// checkRepros checks one of the saved repros, and the printed commands that replay one.
func (o *original) checkRepros() {
	for _, args := range printed(o.outcome.stdout, "replay") {
		o.among(printedReplay, args)
	}
	repros, err := filepath.Glob(filepath.Join(results, "repro*.json"))
	require.NoError(o.t, err)
	if len(repros) > 0 {
		last := repros[len(repros)-1] // a sweep prints the first
		o.among(replayedRepro, []string{"replay", last})
		o.among(tracedRepro, o.quietly("", "trace", last))
	}
}

// same requires that a copy has made exactly the runs of the original.
func (o *original) same(kind string, again outcome) {
	if !o.hasRun(kind, again) {
		return
	}
	plans := o.runsIn(again)
	if kind == printedHunt {
		plans = o.as("hunt").runsIn(again)
	}
	if got := digests(o.t, plans); !slices.Equal(got, o.digests) {
		o.fail(kind, again.args, fmt.Sprintf("makes the runs %v, want %v", got, o.digests))
	}
}

// among requires that a command makes one of the original's runs.
func (o *original) among(kind string, args []string) {
	if !o.wants(kind) {
		return
	}
	again := invoke(args...)
	if !o.hasRun(kind, again) {
		return
	}
	all := o.digests
	if o.hunts() { // the repro may be that of an edited run
		all = digests(o.t, o.outcome.plans)
	}
	replayed := again.plans[:1] // a replay may go on to try other runs
	if got := digests(o.t, replayed)[0]; !slices.Contains(all, got) {
		o.fail(kind, args, fmt.Sprintf("makes the run %s, want one of %v", got, all))
	}
}

// hasRun counts a copy, and requires that it has made some run.
func (o *original) hasRun(kind string, again outcome) bool {
	o.found.exercised = append(o.found.exercised, kind)
	if again.refused() || len(again.plans) == 0 {
		o.fail(kind, again.args, "does not run: "+again.stderr)
		return false
	}
	return true
}

func (o *original) fail(kind string, args []string, what string) {
	o.found.problems = append(o.found.problems, problem{kind, commandLine(args) + " " + what})
}

// read returns a file of the original's results.
func (o *original) read(name string) string {
	data, err := os.ReadFile(filepath.Join(results, name))
	require.NoError(o.t, err)
	return string(data)
}

// printedCommand matches a command that begins a line, or follows a label or another command.
var printedCommand = regexp.MustCompile(`(?m)(?:^ *|: +|; )(lightcone [^;\n]+)`)

// printed returns the command lines in a text that have a given subcommand.
func printed(text, subcommand string) (lines [][]string) {
	for _, m := range printedCommand.FindAllStringSubmatch(text, -1) {
		line, _, _ := strings.Cut(m[1], "  (") // a remark may follow
		if args := argsOf(line); args[0] == subcommand {
			lines = append(lines, args)
		}
	}
	return lines
}
