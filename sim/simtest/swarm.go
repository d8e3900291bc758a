package simtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/rerun"
)

// Options configures [Run]. The zero value gives the defaults.
type Options struct {
	// Runs is the number of seeds, which are 1 to Runs. Zero means DefaultRuns. The flags override it.
	Runs int
	// Vary, if not nil, adjusts the configuration for each seed, for example to use different faults or a different
	// network.
	Vary func(seed uint64, cfg *sim.Config)
	// Check, if not nil, is an additional check of each finished run.
	Check func(v sim.View, r *sim.Result) error
	// Lenient turns off strict mode (sim.Config.Strict).
	Lenient bool
	// Parallel runs seeds on all cores, with the same outcome. New, Vary, Check, properties and observers must then
	// keep no state between runs.
	Parallel bool
	// Actions lists one value of each additional action type that a kept case may contain, such as fault.ByRole{}. The
	// types in package sim are always allowed. Actions are stored as JSON, so all of their fields must be exported.
	Actions []sim.Action
}

// Run runs cfg with many seeds. It fails the test if any run fails, or if a Sometimes property held in no run. It
// ignores cfg.Seed, and turns on cfg.Strict unless o.Lenient is set.
//
// Run repeats a sample of the seeds, and every seed that fails. If two runs of one seed differ, the test fails with the
// first differing event. Options.Vary and Config.New are therefore called more than once for some seeds.
func Run(t testing.TB, cfg sim.Config, o Options) {
	t.Helper()
	r, err := harness.ReadFlags()
	if err != nil {
		t.Fatal(err)
	}
	runSwarm(t, cfg, o, r)
}

func runSwarm(t testing.TB, cfg sim.Config, o Options, r harness.Request) {
	t.Helper()
	s := swarm{t: t, cfg: cfg, options: o, request: r}
	if !r.OneSeed {
		if err := s.again(); err != nil {
			t.Errorf("%v", err)
			return
		}
	}
	seeds := r.Seeds(o.Runs)
	tried := 0
	for seed, a := range s.attempts(seeds) {
		tried++
		err := s.judge(seed, a)
		if err == nil {
			continue
		}
		if _, ok := errors.AsType[*rerun.Mismatch](err); ok {
			t.Errorf("%v", err) // other failures may not replay, so they are not reported
			return
		}
		s.failed = append(s.failed, seed)
		if len(s.failed) == 1 {
			s.first = err
		}
		if errors.Is(err, errEndless) {
			break // the other seeds would take just as long
		}
	}
	switch {
	case len(s.failed) > 0:
		t.Errorf("%v%s", s.first, s.others(tried))
	case !r.OneSeed:
		s.checkSeen(tried)
	}
}

// swarm holds the runs of one test.
type swarm struct {
	t       testing.TB
	cfg     sim.Config
	options Options
	request harness.Request

	failed []uint64
	first  error
	seen   []sometimes
}

// sometimes counts the runs of a test in which a Sometimes property held.
type sometimes struct {
	name string
	runs int // the number of runs in which it held
}

// judge returns a run's failure, or nil. For the first failure of a test, it also minimizes the faults.
func (s *swarm) judge(seed uint64, a *attempt) error {
	if a.wrong != nil {
		return a.wrong
	}
	if a.rerun != nil {
		return nondeterministic(seed, a.rerun)
	}
	for _, p := range a.res.Properties {
		if p.Mode == sim.Sometimes {
			s.note(p.Name, p.Verdict == sim.Pass)
		}
	}
	failure := a.failure()
	if failure == nil {
		return nil
	}
	if a.res.Verdict == sim.LimitReached && endless(a.cfg) {
		return fmt.Errorf("%w%w", failure, errEndless)
	}
	if len(s.failed) > 0 {
		return failure
	}
	f, err := s.search(seed, a)
	if err != nil {
		return nondeterministic(seed, err)
	}
	return fmt.Errorf("%w%s", failure, s.summary(seed, a, f))
}

// mostEvents is the event limit for a run that has no other limit, since a protocol with heartbeats never ends by
// itself.
const mostEvents = 10_000_000

var errEndless = errors.New("\n    this run has no end: set Config.Until, or set Config.Limits.Events if the run does end by itself")

// endless reports whether cfg has no end time and no event limit other than the default, mostEvents.
func endless(cfg sim.Config) bool { return cfg.Until == 0 && cfg.Limits.Events == mostEvents }

// summary returns the failure summary: the minimized faults, the replay command, the path of the diagram, and the
// command that saves the run as a regression case.
func (s *swarm) summary(seed uint64, a *attempt, f *found) string {
	told := f.summary() + "\n    replay: " + harness.ReplayLine(s.t, seed) + s.picture(f)
	if f.last.res.Digest != a.res.Digest {
		told += fmt.Sprintf("\n        shows the minimized run, which fails at %v: %s", f.last.res.Now, f.last.headline())
	}
	if err := harness.Keepable(f.faults, s.options.Actions...); err != nil {
		return told + fmt.Sprintf("\n    kept: no: %v", err)
	}
	if !s.request.Keep {
		return told + "\n    keep: " + harness.ReplayLine(s.t, seed) + " -sim.keep"
	}
	name, err := harness.Keep(s.t.Name(), f.last.symptom(), seed, f.faults)
	if err != nil {
		return told + fmt.Sprintf("\n    kept: no: %v", err)
	}
	return told + "\n    kept: " + name
}

func (s *swarm) logger(seed uint64) sim.Observer {
	return sim.ObserverFunc(func(e *sim.Event) {
		s.t.Logf("seed %d  %6d  %12v  %s", seed, e.ID, e.Time, Describe(e))
	})
}

func (s *swarm) note(name string, held bool) {
	i := 0
	for i < len(s.seen) && s.seen[i].name != name {
		i++
	}
	if i == len(s.seen) {
		s.seen = append(s.seen, sometimes{name: name})
	}
	if held {
		s.seen[i].runs++
	}
}

// checkSeen fails the test for each Sometimes property that held in no run.
func (s *swarm) checkSeen(runs int) {
	s.t.Helper()
	for _, p := range s.seen {
		if p.runs == 0 {
			s.t.Errorf("%v", harness.NotReached(p.name, runs))
		}
	}
}

func (s *swarm) others(runs int) string {
	if runs == 1 {
		return ""
	}
	return fmt.Sprintf("\n    %d of %d seeds failed: %s", len(s.failed), runs, harness.List(s.failed))
}

// report describes how a run failed.
func report(r *sim.Result) error {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d: %v", r.Seed, r.Verdict)
	for _, p := range r.Properties {
		if p.Verdict == r.Verdict && r.Failed() {
			fmt.Fprintf(&b, "\n    %s: %v", harness.PropertyFailure(p), p.Detail)
		}
	}
	if e, ok := r.Err.(*sim.Error); ok && r.Verdict != sim.Violation && r.Verdict != sim.Liveness {
		fmt.Fprintf(&b, "\n    %s", e.What)
		if e.Node != sim.Nobody {
			fmt.Fprintf(&b, " on %v", e.Node)
		}
		if e.Stack != "" {
			fmt.Fprintf(&b, "\n%s", e.Stack)
		}
	}
	fmt.Fprintf(&b, "\n    %s", where(r))
	return errors.New(b.String())
}

// where describes the point at which a run ended.
func where(r *sim.Result) string {
	return fmt.Sprintf("event %d, virtual time %v, digest %016x", r.Records, r.Now, r.Digest)
}
