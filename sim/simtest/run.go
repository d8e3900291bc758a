package simtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"lightcone/internal/harness"
	"lightcone/internal/harness/supervise"
	"lightcone/internal/search"
	"lightcone/sim"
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
	if o.Runs < 0 {
		t.Errorf("simtest: Options.Runs is %d, want 0 or more", o.Runs)
		return
	}
	o.Parallel = o.Parallel && !keepsState(cfg.Properties)
	seeds := r.Seeds(o.Runs)
	s := newSwarm(t, &seeded{t, cfg, o}, r, settings{lenient: o.Lenient, parallel: o.Parallel, observed: len(cfg.Observers) > 0, actions: o.Actions})
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	s.supervise(supervisor, cfg.Properties)
	seeds.Trial = s.seedTrial
	if !r.OneSeed {
		if err := s.again(); err != nil {
			t.Errorf("%v", err)
			return
		}
	}
	var tally search.Tally
	for tried := range s.search().Seeds(context.Background(), seeds) {
		switch {
		case tried.Err != nil:
			t.Errorf("%v", tried.Err)
			return
		case tried.Mismatch != nil:
			t.Errorf("%v", nondeterministic(tried.Seed, tried.Mismatch)) // other failures may not replay, so they are not reported
			return
		}
		a := attemptOf(tried.Outcome)
		if a.endless { // the other seeds would take just as long
			if err := s.reportBugs(&tally); err != nil {
				t.Errorf("%v", err)
			}
			tally.Add(tried.Seed, tried.Outcome, nil)
			const advice = "this run has no end: set Config.Until, or set Config.Limits.Events if the run does end by itself"
			t.Errorf("%s", harness.Report(search.Summary{Failure: a.failure(), Details: advice, Next: []string{search.FailedSeeds(tally.Failures, tally.Runs)}}))
			return
		}
		tally.Add(tried.Seed, tried.Outcome, a.reached())
	}
	err := s.reportBugs(&tally)
	if text := s.triage.KnownText(); text != "" {
		t.Logf("%s", text)
	}
	if err != nil {
		t.Errorf("%v", err)
		return
	}
	for _, name := range tally.NotReached() {
		if !r.OneSeed {
			t.Errorf("%v", harness.NotReached(name, tally.Runs))
		}
	}
}

// reportBugs groups the failures that are not known, and minimizes one of the earliest group. It returns nil if there are none.
func (s *swarm) reportBugs(tally *search.Tally) error {
	bugs, err := s.group(context.Background(), tally)
	if err != nil || len(bugs) == 0 {
		return err
	}
	earliest := harness.Earliest(bugs)
	f := &finding{seed: earliest.Example().Seed, recurrence: s.triage.Recurrence(earliest, bugs, tally.Runs)}
	if err := s.minimize(s.triage.Watch(context.Background()), f); err != nil {
		return nondeterministic(f.seed, err)
	}
	summary := search.Summary{Evidence: search.EvidenceText(earliest.Evidence)}
	summary.Next = []string{"replay: " + harness.ReplayLine(s.t, f.seed), s.picture(f.Best), s.keepSeed(f)}
	around := s.triage.AddedLines(bugs, tally.Runs, seedFlag)
	return errors.New(s.triage.Conclude(bugs, tally.Runs, seedFlag, s.explain(f, summary, around)))
}

// keepSeed is like keep, and first measures how often the failure recurs.
func (s *swarm) keepSeed(f *finding) string {
	if s.request.Keep {
		_, err := s.describedSearch().Measure(context.Background(), f.recurrence, f.Best.Outcome.Facts, s.freshSteps(f.Best.Trial), search.DefaultReruns)
		if err != nil {
			return fmt.Sprint("kept: no: ", err)
		}
	}
	return s.keep(f)
}

func (s *swarm) logger(seed uint64) sim.Observer {
	return sim.ObserverFunc(func(e *sim.Event) {
		s.t.Logf("seed %d  %6d  %12v  %s", seed, e.ID, e.Time, Describe(e))
	})
}

// report describes how a run failed.
func report(r *sim.Result) string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d: %v", r.Seed, r.Verdict)
	for _, p := range r.Properties {
		if p.Verdict == r.Verdict && r.Failed() {
			fmt.Fprintf(&b, "\n%s: %v", harness.PropertyFailure(p), p.Detail)
		}
	}
	if e, ok := r.Err.(*sim.Error); ok && r.Verdict != sim.Violation && r.Verdict != sim.Liveness {
		fmt.Fprintf(&b, "\n%s", e.What)
		if e.Node != sim.Nobody {
			fmt.Fprintf(&b, " on %v", e.Node)
		}
		if e.Stack != "" {
			fmt.Fprintf(&b, "\n%s", e.Stack)
		}
	}
	fmt.Fprintf(&b, "\n%s", where(r))
	return b.String()
}

// where describes the point at which a run ended.
func where(r *sim.Result) string {
	return fmt.Sprintf("event %d, virtual time %v, digest %016x", r.Records, r.Now, r.Digest)
}
