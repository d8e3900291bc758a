package clustertest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"lightcone/internal/host/huntshard"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

var (
	faultsFlag = flag.String("sim.faults", "", "with -sim.seed, inject only the faults with these numbers, or none (clustertest)")
	surveyFlag = flag.Bool("sim.survey", false, "print each failing seed as soon as it is found, and do not minimize (clustertest)")
	huntFlag   = harness.HuntFlag
	reproFlag  = harness.ReproFlag
	debugFlag  = flag.Bool("sim.debug", false, "with -sim.seed or -sim.repro, print the command that replays the run under a debugger (clustertest)")
)

// Run runs a cluster with seeds 1 to 20, on all cores, and fails the test if any run fails. For each run it calls setup,
// which describes the cluster.
//
// Each run has a process of its own, which executes the test from its start up to this call. Variables that setup or the
// nodes change are therefore fresh in every run. The code after Run runs in each of those processes, up to the next call of
// Run, and must pass there. It also runs in the test's own process, which sees none of the changes, so an assertion that
// needs them belongs in the nodes or in [Cluster.Finally].
func Run(t testing.TB, setup func(*Cluster)) {
	t.Helper()
	RunN(t, harness.DefaultRuns, setup)
}

// RunN is like [Run] with seeds 1 to n. The flags -sim.runs and -sim.seed override n.
func RunN(t testing.TB, n int, setup func(*Cluster)) {
	t.Helper()
	s, err := newSuite(t, setup)
	if n < 1 {
		err = fmt.Errorf("RunN: n is %d, want at least 1", n)
	}
	if err != nil {
		t.Fatalf("clustertest: %v", err)
	}
	if s == nil {
		return
	}
	if err := s.test(n); err != nil {
		t.Error(err)
	}
}

// suite manages the runs for one call to Run. It lives in the test process, not in the workers.
type suite struct {
	launcher
	t       testing.TB
	origin  *harness.Call // finds the saved cases; a worker finds the call by its number
	request harness.Request
	only    []int              // from -sim.faults
	shard   *huntshard.Request // may be nil
	runs    int                // that the test asks for
	search  *search.Search
	driver  *driver.Driver // without its steps; see driving
}

// outputDir returns the folder for the files of failures.
func (s *suite) outputDir() string {
	dir := harness.OutputDir(s.t)
	if s.shard != nil && s.shard.Out != "" {
		dir = filepath.Join(s.shard.Out, filepath.Base(dir))
	}
	if s.call > 0 {
		dir += fmt.Sprint(".", s.call+1)
	}
	return dir
}

// calls counts each test's calls to Run.
var calls sync.Map

// newSuite prepares the workers of a call to Run. In a worker it runs the job instead, or returns nil if the job is for
// a later call.
func newSuite(t testing.TB, setup func(*Cluster)) (*suite, error) {
	count, _ := calls.LoadOrStore(t, new(int))
	call := *count.(*int)
	*count.(*int)++
	if kernel.Patched != nil {
		j, err := ownJob()
		if err != nil {
			return nil, fmt.Errorf("%s: %w; run the test with go test", jobVariable, err)
		}
		if current != nil { // the job is done
			t.SkipNow()
		}
		if j.Call == call && j.Test == t.Name() {
			work(t, j, setup)
		}
		return nil, nil
	}
	s := &suite{t: t, launcher: launcher{name: t.Name(), call: call, programs: &programs{}}}
	s.origin = harness.NewCall(t, call, 0)
	var flagErr, faultsErr, shardErr error
	s.request, flagErr = harness.ReadFlags()
	s.only, faultsErr = parseFaults(*faultsFlag)
	s.shard, shardErr = shardRequest()
	if err := errors.Join(flagErr, faultsErr, shardErr, s.checkFlags()); err != nil {
		return nil, err
	}
	if s.shard != nil && !s.shard.Build {
		s.binary = s.shard.Worker
		if len(s.shard.Code) > 0 {
			s.code = s.shard.Code[0].Code // the command has checked the worker's hash
		}
		return s, nil
	}
	binary := workerBinary
	if *debugFlag {
		binary = debugBinary
	}
	worker, err := binary()
	if err != nil {
		return nil, err
	}
	s.binary = worker.Path
	s.code = worker.Code
	t.Cleanup(func() { s.guardTestCache(worker.Inputs) })
	return s, nil
}

// ownJob returns the job of this worker process.
var ownJob = sync.OnceValues(func() (j job, err error) {
	var text io.Reader = strings.NewReader(os.Getenv(jobVariable))
	if os.Getenv(jobVariable) == "-" {
		text = os.Stdin
	}
	err = json.NewDecoder(text).Decode(&j)
	return j, err
})

// checkFlags reports the flags that do not fit together.
func (s *suite) checkFlags() error {
	var errs []error
	refuse := func(wrong bool, why string) {
		if wrong {
			errs = append(errs, errors.New(why))
		}
	}
	hunts, replays := *huntFlag != 0, *reproFlag != ""
	refuse(*faultsFlag != "" && !s.request.OneSeed, "-sim.faults needs -sim.seed")
	refuse(*debugFlag && !s.request.OneSeed && !replays, "-sim.debug needs -sim.seed or -sim.repro")
	refuse(*harness.OnceFlag, "-sim.once is for simtest.Hunt; for a debugger, use -sim.debug")
	refuse(*huntFlag < 0, fmt.Sprintf("-sim.hunt is %v, want a positive duration such as 5m", *huntFlag))
	refuse(replays && s.request.OneSeed, "-sim.repro cannot be used with -sim.seed, since the file has a seed")
	refuse(hunts && (*faultsFlag != "" || *debugFlag || *surveyFlag), "-sim.hunt cannot be used with -sim.faults, -sim.debug or -sim.survey")
	return errors.Join(errs...)
}

// parseFaults parses the value of -sim.faults.
func parseFaults(text string) ([]int, error) {
	if text == "" {
		return nil, nil
	}
	numbers := []int{}
	for word := range strings.SplitSeq(text, ",") {
		if n, err := strconv.Atoi(word); err == nil && n >= 0 {
			numbers = append(numbers, n)
		} else if text != "none" {
			return nil, fmt.Errorf("-sim.faults is %q, want numbers such as 3,7 from a replay line, or none", text)
		}
	}
	return numbers, nil
}

// test does what the flags ask for, and returns a report of what failed.
func (s *suite) test(runs int) error {
	s.t.Helper()
	s.runs = runs
	s.search = &search.Search{System: s}
	s.driver = harness.NewDriver(s.t, s.search, s.request)
	if s.shard != nil && s.driver.Progress != nil {
		s.driver.Progress.Out = os.Stderr // standard output becomes the saved report
	}
	defer s.driver.Progress.Start()()
	switch {
	case s.shard != nil:
		harness.SkipKept()
		return s.runShard(s.shard)
	case *reproFlag != "":
		return s.replayRepro(*reproFlag)
	case *debugFlag:
		return s.debugCommand(s.job(s.request.Seed))
	}
	if !s.request.OneSeed {
		if err := s.replayKept(); err != nil {
			return err
		}
	}
	if *huntFlag > 0 {
		return s.hunt(*huntFlag)
	}
	seeds := s.request.Seeds(runs)
	return errors.Join(s.runSeeds(seeds), s.measureCoverage(seeds))
}

func (s *suite) job(seed uint64) job {
	return job{Seed: seed, variation: variation{Only: s.only}, Verbose: s.request.Verbose}
}

// isolatedSeeds is the number of seeds with a restart that run once more, with a process for each server.
const isolatedSeeds = 2

// runSeeds runs the cluster as written.
func (s *suite) runSeeds(seeds search.Seeds) error {
	s.t.Helper()
	all, err := s.runJobs(seeds, s.job)
	if err != nil {
		return err
	}
	if restarted := all.restarted[:min(len(all.restarted), isolatedSeeds)]; len(restarted) > 0 {
		seeds.Omit = func(seed uint64) bool { return !slices.Contains(restarted, seed) }
		seeds.First = restarted[0] - 1 // the first seed of a range would be repeated
		seeds.Last = slices.Max(restarted)
		isolated, err := s.runJobs(seeds, func(seed uint64) job {
			j := s.job(seed)
			j.OwnProcesses = true
			return j
		})
		if err != nil {
			return err
		}
		all.cpu += isolated.cpu
	}
	s.showKnown()
	if all.hasFaults && !all.faultActed && s.only == nil && !s.request.OneSeed {
		return fmt.Errorf("%v: %s", sim.Undecided, program.NoFaultActed)
	}
	return s.passed(&all.tally, fmt.Sprintf(" in %v of CPU time", all.cpu.Round(time.Millisecond)))
}

// ran sums up some runs without a new failure.
type ran struct {
	tally      search.Tally
	cpu        time.Duration
	restarted  []uint64 // the seeds in which a server kept its package variables through a crash
	hasFaults  bool
	faultActed bool
}

// runJobs runs a job for each seed. If some fail, it minimizes a failure of the earliest group, and returns its report.
func (s *suite) runJobs(seeds search.Seeds, jobOf func(seed uint64) job) (all ran, _ error) {
	s.t.Helper()
	ctx := context.Background()
	seeds.Trial = func(seed uint64) (search.Trial, error) { return trialOf(jobOf(seed)), nil }
	var fatal *outcome
	failed := map[uint64]*outcome{}
	s.driver.Step("running seeds")
	for tried := range s.search.Seeds(ctx, seeds) {
		if tried.Err != nil {
			return all, tried.Err
		}
		o := outcomeOf(tried.Outcome)
		s.logTrace(o)
		if tried.Mismatch != nil {
			return all, nondeterministic(tried.Mismatch)
		}
		all.tally.Add(tried.Seed, tried.Outcome, o.Reached)
		all.cpu += o.cpu
		all.hasFaults = all.hasFaults || o.HasFaults
		all.faultActed = all.faultActed || o.FaultActed
		if o.Restarted && !o.SharesMemory && o.Failure == nil && o.Seed > 0 {
			all.restarted = append(all.restarted, o.Seed)
		}
		fresh, err := s.driver.Triage.Add(ctx, triage.RunOf(tried.Run))
		if err != nil {
			return all, err
		}
		if len(fresh) == 0 {
			continue
		}
		o.Trace = nil // these are large, and have been used
		o.Facts = nil
		failed[o.Seed] = o
		if *surveyFlag {
			s.announce(o)
		} else {
			s.driver.Announce(fresh...)
		}
		if o.Failure.Fatal {
			fatal = o
			break
		}
	}
	if len(failed) == 0 {
		return all, nil
	}
	s.showKnown()
	ctx, cancel := harness.WithinTimeout(ctx, s.t, harness.ReportShare)
	defer cancel()
	return all, harness.Failure(s.explain(ctx, s.driving(usualEffort(), false), all.tally.Runs, func(bugs []*search.Bug) (chosen []*driver.Finding) {
		for _, b := range s.toExplain(bugs, fatal) {
			o := cmp.Or(fatal, failed[b.Simplest().Seed])
			chosen = append(chosen, findingOf(&driver.Finding{Bug: b}, jobOf(o.Seed), o, b.Identity).Finding)
		}
		return chosen
	}))
}

// toExplain returns the groups that get a summary and a repro outside a hunt. Usually that is only the earliest, and the report
// gives the seed of each of the others. The replay of that seed must then explain all its failures.
func (s *suite) toExplain(bugs []*search.Bug, fatal *outcome) []*search.Bug {
	if fatal != nil { // it has ended the search
		return slices.DeleteFunc(slices.Clone(bugs), func(b *search.Bug) bool { return !slices.Contains(b.Seeds(), fatal.Seed) })[:1]
	}
	if s.request.OneSeed || s.request.Keep {
		return bugs
	}
	return []*search.Bug{search.Earliest(bugs)}
}

// announce prints the failures of a run at once.
func (s *suite) announce(o *outcome) {
	for _, f := range o.failures() {
		s.progress("seed %d failed: %s", o.Seed, f.Error())
	}
}

// showKnown prints the counts of the known failures, and the entries that matched nothing.
func (s *suite) showKnown() {
	for line := range strings.Lines(s.driver.Triage.KnownText()) {
		s.progress("%s", line)
	}
}

func (s *suite) logTrace(o *outcome) {
	if len(o.Trace) > 0 {
		s.t.Logf("seed %d:\n%s", o.Seed, strings.Join(o.Trace, "\n"))
	}
}

// debugCommand returns the instructions for replaying a run under a debugger. They are an error, because the test has
// not run.
func (s *suite) debugCommand(j job) error {
	s.buildPrograms(j.Seed)
	j.Manual = true
	return fmt.Errorf("not run because of -sim.debug; to replay seed %d under Delve, run:\n    cd %s && env %s dlv exec %s -- %s",
		j.Seed, shellWords(harness.SourceDir), shellWords(environment(string(s.encode(j)))...), shellWords(s.binary), shellWords(s.arguments()...))
}

// shellWords quotes words for a POSIX shell.
func shellWords(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = harness.ShellWord(w)
	}
	return strings.Join(quoted, " ")
}
