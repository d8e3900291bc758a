package clustertest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/huntshard"
	"lightcone/internal/host/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/rerun"
	"lightcone/internal/search/triage"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// saveEvery is the real time between two saves of a hunt's state.
const saveEvery = 10 * time.Second

// huntJob returns the job of a hunt's seed. One seed in eight runs the cluster as written. The others take a
// scheduling strategy from the portfolio here, and sample their mix of faults in the worker.
func huntJob(seed uint64) job {
	j := job{Seed: seed}
	r := sim.NewRand(seed, sim.ForStudy, forSwarm)
	if r.IntN(swarm.PlainShare) == 0 || !search.Variations.On() {
		return j
	}
	j.Swarm = true
	if !search.Schedulers.On() {
		return j
	}
	strategy, longest := swarm.Scheduler(seed)
	j.Strategy = &strategy
	j.Stall = longest
	return j
}

// hunted is the state of a hunt, or of one range of its seeds.
type hunted struct {
	Test string
	Call int
	search.Tally
	Stopped bool             // the last seed failed in a way that all others would repeat
	Spent   time.Duration    `json:",omitzero"` // real time, before the hunt was interrupted
	Differ  *rerun.Mismatch  `json:",omitzero"` // the first pair of runs that differed
	Code    []huntshard.Code // that has run
	Limits  []string         `json:",omitzero"` // the symptoms of the failures that depend on the machine

	slowest time.Duration // the real time of the slowest run that failed
	first   uint64        // seed
	triaged bool          // suite.triage gets each run, which it cannot if other processes have made some
}

// hunt searches for failures for some time, and reports one of each group.
func (s *suite) hunt(budget time.Duration) error {
	s.t.Helper()
	seeds := search.Seeds{First: s.request.Skipped + 1, Last: math.MaxUint64}
	if s.request.OneSeed || s.request.Runs > 0 {
		seeds = s.request.Seeds(0)
	}
	if err := fitsTimeout(budget); err != nil {
		if seeds.Last == math.MaxUint64 {
			return err
		}
		s.progress("%v", err) // the seeds may run out in time
	}
	ctx, stop, err := harness.Interruptible()
	if err != nil {
		return err
	}
	defer stop()

	folder, err := build.Folder(fmt.Sprintf("hunt-%016x", sim.Fingerprint(fmt.Sprint(harness.SourceDir, s.arguments(), s.call))), nil)
	if err != nil {
		return err
	}
	file := filepath.Join(folder, fmt.Sprintf("seeds-%d-%d.json", seeds.First, seeds.Last))
	h := s.resume(file)
	h.first = seeds.First
	h.triaged = h.Runs == 0
	began := time.Now().Add(-h.Spent)
	save := func() error {
		h.Spent = time.Since(began)
		h.Code = s.builtCode()
		return replaceFile(file, h)
	}
	seeds.Skip = h.Runs
	seeds.More = func() bool { return time.Since(began) < budget }
	saved := time.Now()
	limit := newTimeLimit(s.t)
	searching, stopSearching := context.WithCancel(ctx)
	defer stopSearching()
	cutoff := time.AfterFunc(limit.searchLeft(s.toReport(h), h.slowest), stopSearching)
	defer cutoff.Stop()
	err = s.tally(searching, seeds, h, func(fresh []search.Failure) {
		cutoff.Reset(limit.searchLeft(s.toReport(h), h.slowest))
		s.driver.Announce(fresh...)
		s.driver.Step("%v of %v: %d runs, %d failed", time.Since(began).Round(time.Second), budget, h.Runs, h.Failed())
		if time.Since(saved) >= saveEvery {
			saved = time.Now()
			_ = save() // only a hunt that is killed needs this
		}
	})
	if err := save(); err != nil { // a full disk must not cost the report
		s.progress("this hunt cannot be resumed: %v", err)
	}
	if err != nil && len(h.Failures) > 0 {
		_, report := s.conclude(ctx, h)
		return errors.Join(report, err)
	}
	if err != nil {
		return err
	}
	seedsLeft := !h.Stopped && h.Runs <= seeds.Last-seeds.First
	searchCut := searching.Err() != nil && seedsLeft && h.Spent < budget
	minimizing, stopMinimizing := limit.minimizing(ctx, s.toReport(h), h.slowest)
	defer stopMinimizing()
	var report error
	switch {
	case len(h.Failures) > 0:
		_, report = s.conclude(minimizing, h)
	case !searchCut && h.Runs > 0:
		_, report = s.conclude(ctx, h)
	}
	if ctx.Err() != nil {
		return errors.Join(report, fmt.Errorf("the hunt was interrupted after %d runs; run the same command to resume it", h.Runs))
	}
	if searchCut || h.Runs == 0 {
		return errors.Join(report, fmt.Errorf("the hunt stopped after %d runs, to report before the test times out; "+
			"add -timeout 0, or run the same command to resume it", h.Runs))
	}
	return errors.Join(report, os.RemoveAll(file)) // a hunt that ran at the same time may have removed the file
}

// toReport estimates the number of failures that a hunt will report.
func (s *suite) toReport(h *hunted) int {
	if h.triaged {
		return s.driver.Triage.Identities()
	}
	return len(search.Group(h.Failures))
}

// resume returns the state that an interrupted hunt of the same code has saved in a file, or else that of a new hunt.
func (s *suite) resume(file string) *hunted {
	h := &hunted{}
	if data, err := os.ReadFile(file); err != nil || json.Unmarshal(data, h) != nil || h.Stopped {
		return &hunted{}
	}
	if err := s.checkCode(h.Code); err != nil {
		s.progress("starting the interrupted hunt again: %v", err)
		return &hunted{}
	}
	s.progress("resuming after %d runs and %v", h.Runs, h.Spent.Round(time.Second))
	return h
}

// fitsTimeout returns an error if go test would time out before a hunt has used its budget.
func fitsTimeout(budget time.Duration) error {
	if timeout := harness.Timeout(); timeout > 0 && budget >= timeout {
		return fmt.Errorf("-sim.hunt is %v, but go test stops after %v; add -timeout 0", budget, timeout)
	}
	return nil
}

// replaceFile writes a value as JSON, completely or not at all.
func replaceFile(name string, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return atomicfile.Write(name, data, 0o644)
}

// tally runs seeds of a hunt and adds them to h. After each, it passes the run's failures that are not known to progress.
func (s *suite) tally(ctx context.Context, seeds search.Seeds, h *hunted, progress func(fresh []search.Failure)) error {
	seeds.Trial = func(seed uint64) (search.Trial, error) { return trialOf(huntJob(seed)), nil }
	for tried := range s.search.Seeds(ctx, seeds) {
		if tried.Err != nil {
			return tried.Err
		}
		o := outcomeOf(tried.Outcome)
		if o.Failure != nil && o.Failure.Kind == host.Lost { // the seed has no result, and must run again
			return fmt.Errorf("seed %d: %w", tried.Seed, o.Failure)
		}
		if tried.Mismatch != nil {
			tried.Outcome.SetSymptoms(search.Symptom{Verdict: sim.Nondeterminism, Text: sim.Nondeterminism.String()})
			if h.Differ == nil {
				h.Differ = tried.Mismatch
			}
			if s.shard != nil {
				s.progress("seed %d failed: %s", tried.Seed, tried.Outcome.Symptom)
			}
		}
		fresh := search.FailuresOf(tried.Seed, tried.Run)
		if h.triaged && tried.Mismatch == nil {
			var err error
			if fresh, err = s.driver.Triage.Add(ctx, triage.RunOf(tried.Run)); err != nil {
				return err
			}
		}
		h.Add(tried.Seed, tried.Outcome, o.Reached)
		if o.Failure != nil {
			h.slowest = max(h.slowest, o.elapsed)
			if s.shard != nil { // a shard reports nothing else until it is merged
				s.announce(o)
			}
		}
		if o.Failure.DependsOnMachine() && !slices.Contains(h.Limits, o.symptom()) {
			h.Limits = append(h.Limits, o.symptom())
		}
		h.Stopped = o.Failure != nil && (o.Failure.Kind == host.Invalid || o.Failure.Kind == host.Unsupported)
		progress(fresh)
		if h.Stopped {
			break
		}
	}
	return nil
}

// passedLater explains a failure that depends on the machine, and has not recurred.
const passedLater = "another run of the seed passed, so the machine was short of resources, or the run is close to Cluster.SpinLimit"

// conclude minimizes one failure of each group, and returns the worst verdict and the reports.
func (s *suite) conclude(ctx context.Context, h *hunted) (sim.Verdict, error) {
	s.t.Helper()
	if len(h.Failures) == 0 && ctx.Err() != nil {
		return sim.Undecided, nil
	}
	if len(h.Failures) > 0 && !h.triaged {
		trial := func(seed uint64) search.Trial { return trialOf(huntJob(seed)) }
		if err := s.driver.Triage.Rerun(ctx, &h.Tally, h.first, trial, h.Limits); err != nil {
			return sim.Undecided, err
		}
	}
	s.showKnown()
	verdict, report := s.reportBugs(ctx, h)
	if h.Differ != nil {
		return sim.Nondeterminism, errors.Join(nondeterministic(h.Differ), report)
	}
	if report != nil {
		return verdict, report
	}
	if err := s.passed(&h.Tally, ""); err != nil {
		return sim.Violation, err // in a Go test, a property that was not reached is a failure
	}
	return sim.Pass, nil
}

// reportBugs groups the failures of a hunt that are not known, and reports each group. It returns nil if there are none.
func (s *suite) reportBugs(ctx context.Context, h *hunted) (worst sim.Verdict, report error) {
	if s.driver.Triage.Failed() == 0 {
		return sim.Undecided, nil
	}
	e, err := s.explain(ctx, s.driving(thoroughly, true), h.Runs, func(bugs []*search.Bug) (chosen []*driver.Finding) {
		for _, b := range bugs {
			f := &driver.Finding{Bug: b}
			var verdict sim.Verdict
			verdict, f.Err = s.repeatBug(ctx, h, f)
			worst = max(worst, verdict)
			chosen = append(chosen, f)
		}
		return chosen
	})
	if err != nil {
		return sim.Undecided, err
	}
	if slices.ContainsFunc(e.Findings, func(f *driver.Finding) bool { return errors.Is(f.Err, errNondeterminism) }) {
		worst = sim.Nondeterminism
	}
	return worst, harness.Failure(e, nil)
}

// repeatBug gives a hunt's finding the run of its simplest failure.
func (s *suite) repeatBug(ctx context.Context, h *hunted, f *driver.Finding) (sim.Verdict, error) {
	identity := f.Bug.Identity
	j := huntJob(f.Bug.Simplest().Seed)
	j.Focus = identity
	o := s.launch(context.WithoutCancel(ctx), j)
	if o.has(identity) || o.Failure.DependsOnMachine() {
		findingOf(f, j, o, identity)
		return o.Failure.Verdict, nil
	}
	if slices.ContainsFunc(h.Limits, func(symptom string) bool { return search.Identity(symptom) == identity }) {
		return sim.Undecided, fmt.Errorf("seed %d: %v%s", o.Seed, sim.Undecided, indent(identity+"\n"+passedLater))
	}
	earlier := &outcome{Failure: &host.Failure{Symptom: identity}} // it may have run on another machine
	return sim.Nondeterminism, nondeterministic(s.locate(ctx, j, earlier, o))
}

// passed logs the totals of runs without a new failure. It returns an error for each Sometimes property that none reached.
func (s *suite) passed(t *search.Tally, cost string) error {
	s.t.Helper()
	seeds := prose.Count(t.Runs-uint64(t.Failed()), "seed") + " passed"
	if t.Failed() > 0 {
		seeds += fmt.Sprintf(", and %d had known failures", t.Failed())
	}
	virtual := time.Duration(t.Virtual).Round(time.Millisecond)
	totals := fmt.Sprintf("%s: %d events and %v of virtual time%s, digest %016x", seeds, t.Events, virtual, cost, t.Digest)
	s.t.Log(totals)
	var errs []error
	for _, name := range t.NotReached() {
		if !s.request.OneSeed {
			errs = append(errs, harness.NotReached(name, t.Runs))
		}
	}
	return errors.Join(errs...)
}

// progress prints a line at once. A test's log would appear only at its end.
func (s *suite) progress(format string, args ...any) {
	line, _, _ := strings.Cut(fmt.Sprintf(format, args...), "\n")
	fmt.Printf("%s: %s\n", s.name, line)
}
