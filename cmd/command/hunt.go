package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/cmd/internal/scenarios/huntplan"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt"
	"lightcone/internal/input/amount"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/known"
	"lightcone/internal/search/slow"
)

// hunting holds the flags of hunt.
type hunting struct {
	set        []string
	also       []string
	runs       int
	seeds      string
	budget     time.Duration
	keepGoing  bool
	strict     bool
	swarm      bool
	blind      bool
	shrink     int
	reruns     int
	known      string
	writeKnown string
	why        bool
	out        string
	json       bool
	verbose    bool
	workers    int

	brief   bool             // explain only the first failure; see also hunt.Shrinker.Brief
	merged  *huntplan.Merged // nil unless the seeds have run in shards
	discard string           // see resultdir.Rule; set by merge --fresh

	// story lets the start of the report be printed before the rate is measured, and then no more. It may be nil.
	story *sync.Once

	hasSavedEarly bool // the folder of the failure holds only what this hunt has saved
}

func (c *command) hunt() *cobra.Command {
	var h hunting
	cmd := &cobra.Command{
		Use:   "hunt [SCENARIO]",
		Short: "Search many seeds for a failure and minimize it",
		Long: `Run a scenario with many seeds on all cores, and stop at the first failure. The failing run is then minimized: faults, nodes,
operations, lost messages and time are removed as long as it still fails. The result is written to a directory, with a repro, a
failure summary, a space-time diagram, the causal past of the failure, and the critical event that made the failure likely.

With --keep-going, each failure of each run is grouped by its symptom, the faults that it needs, and its clues. Each group gets a
repro, and is compared with the passing runs. After an edit, lightcone replay says whether a repro's failure is fixed.

With --swarm, each seed also samples its settings from the ranges that the scenario and the protocol declare. The adversary
of simtest.Hunt chooses the faults of most runs, and others continue from rarely reached states. Values given with --set are not sampled.

A protocol's name means its starter. That hunt is a swarm with the faults that the protocol's declaration allows, unless you give
faults of your own. --also adds lies or damaged disks. lightcone show PROTOCOL --hunt prints that scenario.

Every failing seed and a sample of the others are run twice. If the two runs differ, the verdict is nondeterminism (exit code 3).
An interrupted hunt prints which seeds finished and which were running. If none has failed, the exit code is 4. Otherwise the
hunt reports its failures, and saves the first, minimized as far as it got.

The exit code is that of the worst run. Known failures do not count. If no run failed, the exit code is 0, or 4 if the runs show
too little for a pass, as when nothing checked them or a coverage property was never reached. The output then says why.`,
		Args: cli.OneScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.Interruptible(func() error { return c.huntScenario(cmd, cli.ScenarioArg(args), h) })
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&h.set, "set", nil, "override a scenario value: --set network.loss=0.1 (repeatable)")
	f.IntVar(&h.runs, "runs", hunt.PlainRuns, fmt.Sprintf("number of seeds to run, starting at 1; with --swarm the default is %d, or up to %d if the runs are short", hunt.SwarmRuns, hunt.MostSwarmRuns))
	f.BoolVar(&h.swarm, "swarm", false, "also sample each run's settings, guided by earlier runs (default for a starter, or if the scenario has a swarm section)")
	f.BoolVar(&h.blind, "unguided", false, "with --swarm: do not use earlier runs for guidance, so that every seed is independent")
	f.IntVar(&h.shrink, "shrink", hunt.ShrinkRuns, "maximum number of runs for each pass of minimizing; below the default, faults are only removed")
	f.IntVar(&h.reruns, "reruns", search.DefaultReruns, "maximum number of fresh seeds for each of the two rates that a repro records to confirm a fix; a rare failure of a protocol gets more runs, in proportion")
	f.StringVar(&h.known, "known", "", "file of known failures, which are counted but neither fail nor stop the hunt")
	f.StringVar(&h.writeKnown, "write-known", "", "add the failures to this file of known failures; implies --keep-going")
	f.BoolVar(&h.why, "why", true, "find the causal past of a failure and its critical event")
	f.StringVar(&h.seeds, "seeds", "", "number or range of seeds to run instead of --runs, such as 1000 or 5..20")
	f.DurationVar(&h.budget, "budget", 0, "real time for the whole hunt, including minimizing but not building, instead of --runs (the only setting that depends on the machine)")
	f.IntVar(&h.workers, "workers", 0, "number of concurrent runs (default: the number of cores)")
	f.BoolVar(&h.keepGoing, "keep-going", false, "run all seeds, even after a failure")
	f.BoolVar(&h.strict, "strict", true, "check that processes follow the simulator's rules, in one seed in eight (all, if at most 20) and in every failure")
	f.StringVarP(&h.out, "out", "o", "", "directory for a failing run (default out/SCENARIO-SEED)")
	f.BoolVarP(&h.verbose, "verbose", "v", false, "also print every check, the sampled settings and all files")
	f.BoolVar(&h.json, "json", false, "print the result as JSON")
	addAlsoFlag(cmd, &h.also)
	return cmd
}

func (c *command) huntScenario(cmd *cobra.Command, arg string, f hunting) error {
	first, last, err := f.window(cmd)
	if err != nil {
		return err
	}
	s, isSwarm, err := c.openHunt(cmd, arg, f.set, f.also)
	if err != nil {
		return err
	}
	fmt.Fprint(c.Err, settings.DerivedLines(c.Env, s.Derived()))
	given := cmd.Flags().Changed
	f.swarm = isSwarm
	switch {
	case f.shrink < 0:
		return cli.Usage(cmd, fmt.Errorf("lightcone: --shrink is %d, want 0 or more", f.shrink))
	case f.reruns < 0:
		return cli.Usage(cmd, fmt.Errorf("lightcone: --reruns is %d, want 0 or more", f.reruns))
	case f.workers < 0:
		return cli.Usage(cmd, fmt.Errorf("lightcone: --workers is %d, want 1 or more", f.workers))
	case f.blind && !f.swarm:
		return cli.Usage(cmd, fmt.Errorf("lightcone: --unguided needs --swarm"))
	}
	isDefault := !given("runs") && !given("seeds") && !given("budget")
	if f.swarm && isDefault {
		last = hunt.SwarmRuns
	}
	usual, _ := f.rule().Beside(filepath.Join("out", s.Name)) // the seed that fails completes the name
	if err := cli.CanSave(cmp.Or(f.out, usual), resultdir.Run); err != nil {
		return err
	}
	h := &hunt.Hunt{Scenario: s, First: first, Last: last, Strict: f.strict, Swarm: f.swarm, Blind: f.blind}
	h.KeepGoing = f.keepGoing || f.writeKnown != ""
	h.IsDefault = isDefault
	h.Workers = f.workers
	h.Watch = f.watch()
	if h.Known, err = f.knownFailures(); err != nil {
		return err
	}
	if err := s.Build(); err != nil { // before the budget begins
		return err
	}
	ctx, stop := c.Within(f.budget)
	defer stop()
	found, err := c.runSeeds(h, f)
	if found == nil { // otherwise there are failures to report, and a note has the error
		return err
	}
	return c.concludeSeeds(ctx, found, f)
}

func (f *hunting) watch() scenario.Watch { return cli.MonitorMany(cli.Cores(f.workers)) }

// runSeeds runs the seeds of a hunt. Once one has failed, they get only half of the budget, and explaining gets the rest.
func (c *command) runSeeds(h *hunt.Hunt, f hunting) (*hunt.Hunted, error) {
	name := h.Scenario.Name
	var interrupted, failed atomic.Bool
	began := time.Now()
	h.More = func() bool {
		share := f.budget
		if failed.Load() {
			share /= 2
		}
		return !interrupted.Load() && (f.budget == 0 || time.Since(began) < share)
	}
	c.Stage("%s: running seeds", name)
	defer c.Stage("")
	h.Progress = func(d *hunt.Hunted) {
		failed.Store(len(d.Failures) > 0)
		d.Announce(c.ProgressLine())
	}
	h.Status = &hunt.Status{}
	h.Slow = &slow.Watch{Name: name, Limit: slow.DefaultLimit, Progress: c.ProgressLine()}
	c.IfInterrupted(func() error {
		interrupted.Store(true)
		if !c.Interruption.Expired {
			fmt.Fprintf(c.Err, "%s: interrupted\n%s", name, h.Status)
		}
		found := h.Status.Stop()
		if c.Interruption.Expired && found != nil && found.Total() == 0 { // no report will name the seeds
			fmt.Fprint(c.Err, h.Status)
		}
		return c.concludeSearch(found, f)
	})
	if !f.swarm && h.Scenario.Population() <= cli.SmallWorld {
		cli.SetGCPercent(cli.GarbageOfHunts)
	}
	defer cli.SetGCPercent(cli.GarbageOfMany)
	return h.Run()
}

// concludeSeeds explains and reports the failures of a hunt whose seeds have run.
func (c *command) concludeSeeds(ctx context.Context, found *hunt.Hunted, f hunting) error {
	if len(found.Failures) == 0 {
		c.IfInterrupted(nil)
		return c.concludePass(found, f)
	}
	c.IfInterrupted(func() error { return c.concludeSearch(found, f) })
	dir := f.dir(found)
	f.hasSavedEarly = saveUnminimized(found, f)
	if len(found.Failures) == 1 && !f.json && f.merged == nil { // a table of groups would come first, and needs their repros
		f.story = new(sync.Once)
	}
	e, err := c.explain(ctx, found, f, "repro.json", func(soFar explained) error { return c.concludeHunt(found, f, soFar) })
	if _, differs := found.Nondeterministic(); differs && f.hasSavedEarly { // the saved repro would not replay
		err = errors.Join(err, os.RemoveAll(dir))
	}
	if err != nil { // the failures stand, and decide the exit code
		c.Note("the failure was not minimized: %v", err)
	}
	return c.SaveAndThen(func() error { return c.reportHunt(found, f, e) }, nil)
}

// knownFailures reads the file of --known, if there is one, and checks that of --write-known.
func (f *hunting) knownFailures() (*known.List, error) {
	list, err := known.Open(f.known, f.writeKnown)
	return list.For(""), err
}

// concludeSearch concludes a hunt that has ended while it ran seeds or grouped failures. It saves the failures without
// minimizing them. found may be nil.
func (c *command) concludeSearch(found *hunt.Hunted, f hunting) error {
	expired := c.Interruption.Expired
	if found == nil || found.Total() == 0 && expired {
		return c.Undecided("no seed has finished")()
	}
	if len(found.Failures) == 0 && expired {
		return c.concludePass(found, f)
	}
	if f.writeKnown != "" {
		c.Note("%s", driver.NotGrouped(f.writeKnown))
	}
	if len(found.Failures) > 0 {
		return c.concludeHunt(found, f, unminimized(found, f))
	}
	c.Code = cli.ExitUndecided
	return nil
}

// concludePass reports a hunt without a new failure.
func (c *command) concludePass(found *hunt.Hunted, f hunting) error {
	if f.writeKnown != "" { // --known needs the file even if it is empty
		if _, err := known.Append(f.writeKnown, "", nil, 0); err != nil {
			c.Note("the known failures were not written: %v", err)
		}
	}
	return c.printHunt(found, explained{}, f)
}

// concludeHunt reports a hunt that was interrupted after it had found a failure.
func (c *command) concludeHunt(found *hunt.Hunted, f hunting, e explained) error {
	c.BestSoFar()
	return c.reportHunt(found, f, e)
}

// reportHunt saves the files of a hunt's failures, and then prints them. If saving fails, the failures are still printed.
func (c *command) reportHunt(found *hunt.Hunted, f hunting, e explained) (err error) {
	e.dir = c.Beside(f.wantedDir(found), f.rule())
	e.replay = c.replayCommand(e.dir, "repro.json")
	e.alsoFound = found.AlsoFound(e.dir)
	e.groups.files = slices.Concat(e.groups.files, e.alsoFound.Files)
	e.files, err = hunt.ResultFiles(e.shrunk, e.groups.first, e.groups.files)
	if e.files != nil && err == nil {
		_, err = c.SaveBy(f.rule(), e.dir, e.files)
	}
	if err != nil {
		e.files = nil
		e.isUnsaved = true
	}
	if e.known != "" {
		fmt.Fprintln(c.Err, e.known)
	}
	return errors.Join(c.printHunt(found, e, f), err)
}

// printHunt prints the result of a hunt, and sets the exit code.
func (c *command) printHunt(found *hunt.Hunted, e explained, f hunting) error {
	found.IsTimed = f.budget > 0
	c.Code = cli.ExitCode(max(found.Verdict(), e.alsoFound.Worst))
	summary := found.Summary(e.shrunk, cli.Paths(e.dir, e.files))
	summary.Why = e.why
	summary.Groups = e.groups.summary
	summary.AlsoFound = e.alsoFound.Groups
	if f.merged != nil {
		summary.Notes = f.merged.Notes
		summary.Drawn = f.merged.Drawn
		summary.Novelty = nil // each block had its own coverage
		summary.VirtualTime += f.merged.MoreSeconds
	}
	if !f.json {
		c.hunted(found, summary, e, f)
		return nil
	}
	_, err := c.Out.Write(summary.JSON())
	return err
}

// window returns the range of seeds that the flags select.
func (f *hunting) window(cmd *cobra.Command) (first, last uint64, err error) {
	given := 0
	for _, name := range []string{"runs", "seeds", "budget"} {
		if cmd.Flags().Changed(name) {
			given++
		}
	}
	switch {
	case given > 1:
		return 0, 0, cli.Usage(cmd, fmt.Errorf("lightcone: got more than one of --runs, --seeds and --budget, want only one"))
	case f.budget < 0 || f.budget == 0 && cmd.Flags().Changed("budget"):
		return 0, 0, cli.Usage(cmd, fmt.Errorf("lightcone: --budget is %v, want more than 0s", f.budget))
	case f.budget > 0:
		return 1, 1<<64 - 1, nil
	case f.seeds != "":
		if first, last, err = seedRange(f.seeds); err != nil {
			return 0, 0, cli.Usage(cmd, err)
		}
		return first, last, nil
	case f.runs < 1:
		return 0, 0, cli.Usage(cmd, fmt.Errorf("lightcone: --runs is %d, want at least 1", f.runs))
	}
	return 1, uint64(f.runs), nil
}

// seedRange parses the value of --seeds, which is a count or a range.
func seedRange(text string) (first, last uint64, err error) {
	first = 1
	if last, err = amount.Natural(text); err != nil {
		first, last, err = amount.Range(text)
	}
	if err != nil || last < first {
		return 0, 0, fmt.Errorf("lightcone: --seeds is %q, want a count, or a range such as 1..1000", text)
	}
	return first, last, nil
}
