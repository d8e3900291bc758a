package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"lightcone/internal/host/build"
	"lightcone/internal/host/schedule"
	"lightcone/internal/search/known"
	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// Options describes what [Run] does.
type Options struct {
	Dir      string   // in which the go command runs; empty means the current directory
	Packages []string // as go test takes them

	// These mean what they do for go test. Timeout is in virtual time, for each run; 0 means a day.
	Run, Skip     string
	Race, Short   bool
	Tags, LDFlags string
	Mod           string
	Parallel      int // 0 means the default
	Timeout       time.Duration
	FailFast      bool
	Verbose, JSON bool
	Args          []string // for the test binary

	FirstSeed uint64
	Runs      uint64        // the number of seeds; 0 means no limit, and needs Hunt
	Hunt      time.Duration // if not 0, no seed but the first starts after this much real time
	Scheduler string        // one of Schedulers; empty means the portfolio
	Leaks     bool
	Workers   int  // 0 means one for each core
	Shrink    int  // the most runs to spend on shrinking one failure; 0 turns it off
	Plain     bool // run a test that always fails under plain go test too
	Debug     bool // prepare each failure for Delve
	Out       string

	Order  []string      // if not empty, only these top-level tests run, in this order and in one process
	Budget time.Duration // if not 0, the real time for everything, builds included
	Since  string        // if not empty, a git revision; only the packages that the changes since then can affect run
	FailOn []string      // the [Classes] that count for the verdict; empty means all
	Sleeps bool          // try each failure under plain go test, with sleeps for its switches
	JUnit  string        // the file for a JUnit report; may be empty
	GitHub bool          // print annotations for GitHub Actions

	NoOrders bool // no seed runs all of a package's tests in one process; a single seed never does

	NoRaceSeeds bool // without Race, no seed runs with the race detector

	Known, WriteKnown string // files with known failures; may be empty
	// Repro, if not empty, is the file to replay instead of a survey. It sets the packages and the flags of go test. Hunt
	// then limits the time after the build, and Runs limits each step of confirming a fix.
	Repro string

	Command        string // that starts this program, for the commands that replay a failure
	Stdout, Stderr io.Writer
	Terminal       bool // Stderr is a terminal, which can show a status line
}

// Schedulers returns the valid values of Options.Scheduler.
func Schedulers() []string {
	var names []string
	for _, k := range schedule.Kinds {
		names = append(names, string(k))
	}
	return names
}

// ErrBuild means that the tests of some packages could not be built. The others have run, and the report names them all.
var ErrBuild = errors.New("some packages could not be built")

// session is one call of Run.
type session struct {
	Options
	tools      *build.Toolchain
	packages   []*pkg
	candidates int // the packages with tests, before Since has selected some
	progress   *progress.Line
	toRunner   io.Writer // for annotations; nil without GitHub
	sources    *sources
	remarks    string       // under JSON, the text that waits for the end
	claimed    []string     // see claimFiles
	probes     sync.Map     // from probeKey to probeResult
	cpuTime    atomic.Int64 // of the test processes that have ended, in nanoseconds

	known   *known.List   // may be nil
	matched known.Matches // runs

	// These are set for the seeds with the race detector; see checkRaces.
	only          testsByPackage
	earlierSuites []junitSuite
}

// Run tests the packages, writes the report, and returns the worst verdict. If the context is canceled, it reports what it
// has found so far.
//
// While it replays a repro, Run gives the variable TZ the value that the repro was saved with.
func Run(ctx context.Context, o Options) (sim.Verdict, error) {
	if o.Repro != "" {
		defer setTZ(currentTZ())
	}
	stdout := &checkedWriter{w: o.Stdout}
	o.Stdout = stdout
	verdict, err := run(ctx, o)
	if err == nil && stdout.err != nil { // a reader must not take a part of the report for the whole
		return sim.Undecided, fmt.Errorf("cannot print the report: %w", stdout.err)
	}
	if err != nil && o.GitHub && workflowCommand.MatchString(err.Error()) {
		err = errors.New(defused(err.Error()))
	}
	return verdict, err
}

// checkedWriter keeps the first error of its writes.
type checkedWriter struct {
	w   io.Writer
	err error
}

func (c *checkedWriter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	c.err = cmp.Or(c.err, err)
	return n, err
}

func run(ctx context.Context, o Options) (sim.Verdict, error) {
	if runtime.GOOS != "linux" {
		return sim.Undecided, errors.New("this command needs Linux; docs/howto/find-flaky-tests.md shows how to run it in a container")
	}
	if err := errors.Join(o.CheckFailOn(), o.checkJUnit()); err != nil {
		return sim.Undecided, err
	}
	outer := ctx
	if o.Budget > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, o.Budget-o.Budget/50) // the rest is for the report
		defer cancel()
	}
	saved, err := o.loadRepro()
	if err != nil {
		return sim.Undecided, fmt.Errorf("%s: %w", o.Repro, err)
	}
	tools, err := build.FindToolchain(build.Test, o.Dir, nil)
	if err != nil {
		return sim.Undecided, err
	}
	s := &session{Options: o, tools: tools, sources: newSources()}
	if s.GitHub {
		s.toRunner = s.guardOutput()
	}
	s.progress = &progress.Line{Out: s.Stderr, Terminal: s.Terminal}
	if s.JSON && !s.Terminal { // gotestsum takes anything on standard error for a failure
		s.progress.Out = io.Discard
	}
	defer s.progress.Start()()
	if s.known, err = known.Open(s.Known, s.WriteKnown); err != nil {
		return sim.Undecided, err
	}
	err = s.prepare(ctx)
	if outer.Err() != nil {
		s.note("interrupted before there was a result")
		return s.concludeEarly("")
	}
	if ctx.Err() != nil {
		return s.concludeEarly("No test has run, since the builds took all of --budget. The next command continues them.\n")
	}
	if err != nil {
		return sim.Undecided, err
	}
	if saved != nil {
		return s.replay(ctx, saved)
	}
	seeds, cancel := s.beforeRaceSeeds(ctx)
	defer cancel()
	verdict, err := s.runSeeds(seeds, outer)
	if err != nil && !errors.Is(err, ErrBuild) || s.FailFast && verdict != sim.Pass {
		return verdict, err
	}
	ofRaces, raceErr := s.checkRaces(ctx)
	return max(verdict, ofRaces), cmp.Or(raceErr, err)
}

// runSeeds runs the seeds and reports them. Unlike ctx, outer does not end with the budget.
func (s *session) runSeeds(ctx, outer context.Context) (sim.Verdict, error) {
	if err := s.survey(ctx); err != nil {
		return sim.Undecided, fmt.Errorf("cannot run a test: %w", err)
	}
	s.examine(ctx)
	return s.conclude(ctx, outer.Err() == nil)
}
