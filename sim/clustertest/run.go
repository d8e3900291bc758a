package clustertest

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"lightcone/sim/internal/harness"
	"lightcone/sim/internal/kernel"
	"lightcone/sim/rerun"
)

var (
	faultsFlag = flag.String("sim.faults", "", "with -sim.seed, inject only the faults with these numbers, or none (clustertest)")
	surveyFlag = flag.Bool("sim.survey", false, "print each failing seed as soon as it is found, and do not minimize (clustertest)")
	debugFlag  = flag.Bool("sim.debug", false, "with -sim.seed, print the command that replays the run under a debugger (clustertest)")
)

// Run runs a cluster with seeds 1 to 20, on all cores, and fails the test if any run fails. For each run it calls setup,
// which describes the cluster.
//
// Each run has a process of its own, which executes the test from its start up to this call. Variables that setup or the
// nodes change are therefore fresh in every run, and the code after Run does not see the changes: put assertions in the
// nodes or in [Cluster.Finally].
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
	request harness.Request
	only    []int                                      // from -sim.faults
	survey  bool                                       // from -sim.survey
	run     func(j job, stop <-chan struct{}) *outcome // launcher.launch, except in tests of the suite itself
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
		var j job
		if err := json.Unmarshal([]byte(os.Getenv(jobVariable)), &j); err != nil {
			return nil, fmt.Errorf("%s: %w; run the test with go test", jobVariable, err)
		}
		if j.Call == call && j.Test == t.Name() {
			work(t, j, setup)
		}
		return nil, nil
	}
	s := &suite{t: t, survey: *surveyFlag, launcher: launcher{name: t.Name(), call: call}}
	var flagErr, faultsErr, err error
	s.request, flagErr = harness.ReadFlags()
	s.only, faultsErr = parseFaults(*faultsFlag)
	if (*debugFlag || *faultsFlag != "") && !s.request.OneSeed {
		err = errors.New("-sim.faults and -sim.debug need -sim.seed")
	}
	if err := errors.Join(flagErr, faultsErr, err); err != nil {
		return nil, err
	}
	if *debugFlag {
		s.binary, err = debugBinary()
	} else {
		s.binary, err = workerBinary()
	}
	s.run = s.launch
	return s, err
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

// test runs the saved regression cases and then the seeds, and returns a report of what failed.
func (s *suite) test(runs int) error {
	s.t.Helper()
	if *debugFlag {
		return s.debugCommand()
	}
	if !s.request.OneSeed {
		if err := s.replayKept(); err != nil {
			return err
		}
	}
	var failed []*outcome
	var total totals
	reached := map[string]bool{}
	for o := range s.outcomes(s.request.Seeds(runs)) {
		if len(o.Trace) > 0 {
			s.t.Logf("seed %d:\n%s", o.Seed, strings.Join(o.Trace, "\n"))
		}
		if o.rerun != nil {
			return s.nondeterministic(s.job(o.Seed), o, o.rerun)
		}
		for name, held := range o.Reached {
			reached[name] = reached[name] || held
		}
		total.add(o)
		if o.Failure == nil {
			continue
		}
		if o.Failure.Fatal {
			return s.report(s.job(o.Seed), o)
		}
		if s.survey {
			headline, _, _ := strings.Cut(o.Failure.headline(), "\n")
			fmt.Printf("%s: seed %d failed: %s\n", s.name, o.Seed, headline)
		}
		failed = append(failed, o)
	}
	if len(failed) > 0 {
		o := simplest(failed)
		return fmt.Errorf("%w%s", s.report(s.job(o.Seed), o), tally(failed, total.runs))
	}
	s.t.Log(total)
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(reached)) {
		if !reached[name] && !s.request.OneSeed {
			errs = append(errs, harness.NotReached(name, total.runs))
		}
	}
	return errors.Join(errs...)
}

func (s *suite) job(seed uint64) job { return job{Seed: seed, Only: s.only} }

// outcomes runs seeds on all cores and yields their outcomes in order. It reruns a sample of them.
func (s *suite) outcomes(seeds []uint64) iter.Seq[*outcome] {
	return func(yield func(*outcome) bool) {
		workers := runtime.GOMAXPROCS(0)
		pending, slots, stop := make(chan chan *outcome, 16*workers), make(chan struct{}, workers), make(chan struct{})
		defer close(stop)
		go func() {
			defer close(pending)
			for i, seed := range seeds {
				result := make(chan *outcome, 1)
				slots <- struct{}{}
				select {
				case <-stop:
					return
				case pending <- result:
				}
				go func() {
					result <- s.sampled(i, seed, stop)
					<-slots
				}()
			}
		}()
		for result := range pending {
			if !yield(<-result) {
				return
			}
		}
	}
}

// sampled runs the test's n-th seed, and reruns it if it is in the sample for the determinism check.
func (s *suite) sampled(n int, seed uint64, stop <-chan struct{}) *outcome {
	j := s.job(seed)
	j.Verbose = s.request.Verbose
	o := s.run(j, stop)
	if o.Failure == nil && rerun.Sample(uint64(n), max(o.Events, processCost)) > 0 {
		if again := s.run(s.job(seed), stop); !o.same(again) {
			o.rerun = again
		}
	}
	return o
}

// processCost is roughly the cost of starting a worker process, measured in events of an ordinary sim run.
const processCost = 1000

// replayKept runs the test's saved regression cases and returns their failures.
func (s *suite) replayKept() error {
	files, err := harness.KeptFiles(s.name)
	errs := []error{err}
	for _, file := range files {
		k, err := harness.ReadKeptHeader(file)
		if err == nil && k.Test == s.name {
			j := job{Seed: k.Seed}
			if j.Kept, err = filepath.Abs(file); err == nil {
				if o := s.run(j, nil); o.Failure != nil {
					err = s.report(j, o)
				}
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("kept case %s: %w", file, err))
		}
	}
	return errors.Join(errs...)
}

// debugCommand returns the instructions for replaying a run under a debugger. They are an error, because the test has
// not run.
func (s *suite) debugCommand() error {
	j := s.job(s.request.Seed)
	j.Manual, j.Verbose = true, s.request.Verbose
	return fmt.Errorf("not run because of -sim.debug; to replay seed %d under Delve, run:\n    cd %s && env %s dlv exec %s -- %s",
		j.Seed, shellWords(packageDir), shellWords(s.environment(j)...), shellWords(s.binary), shellWords(s.arguments()...))
}

// shellWords quotes words for a POSIX shell.
func shellWords(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
	}
	return strings.Join(quoted, " ")
}
