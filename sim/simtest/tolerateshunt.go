package simtest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/timeline"
	"lightcone/internal/search/verdict"
	"lightcone/internal/text/faultwords"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/trace"
)

// rowHunt fills in one row of Tolerates.
type rowHunt struct {
	ToleranceRow
	kind     kinds.Kind       // None in the last row too
	required adversary.Faults // if not 0, a pass needs a run with one of these

	failedHunt *hunt      // the latest hunt that has found a failure, or nil
	failure    search.Run // its minimized run
}

// A table may have dozens of failures, so each gets less work than in Hunt.
const (
	rowFailures      = 5 // the shortest of them is minimized
	fewestShrinkRuns = 60
	maxShrinkRuns    = 1000
)

// noTest takes the place of the test. Searching and minimizing use only its name.
type noTest struct {
	testing.TB
	name string
}

func (t noTest) Name() string { return t.name }

// run hunts until both cells have a verdict. A violation ends its run, and waiting for liveness uses up the budget, so after
// a failure in one cell the other gets a hunt of its own.
func (r *rowHunt) run(cfg sim.Config, o HuntOptions) error {
	for r.Safety.isOpen() || r.Liveness.isOpen() {
		if err := r.huntOnce(cfg, o); err != nil {
			return err
		}
	}
	return nil
}

// forOpenCells removes the properties whose cell has a verdict.
func (r *rowHunt) forOpenCells(cfg sim.Config) sim.Config {
	cfg.Properties = slices.DeleteFunc(slices.Clone(cfg.Properties), func(p sim.Property) bool {
		return p.Mode != sim.Sometimes && !r.cellOf(p).isOpen()
	})
	return cfg
}

func (r *rowHunt) cellOf(p sim.Property) *ToleranceCell {
	if countsAsLiveness(p) {
		return &r.Liveness
	}
	return &r.Safety
}

// huntOnce gives a verdict to at least one open cell.
func (r *rowHunt) huntOnce(cfg sim.Config, o HuntOptions) error {
	if err := r.search(r.forOpenCells(cfg), o); err != nil {
		return fmt.Errorf("%s: %w", r.Fault, err)
	}
	return nil
}

func (r *rowHunt) search(cfg sim.Config, o HuntOptions) error {
	h, err := newHunt(noTest{name: r.Fault}, cfg, o, harness.Request{})
	if err != nil {
		return err
	}
	failures := rowFailures
	if h.hunter.model.Minority > 0 { // a run that stalls costs as much as dozens of others, and a long one as thousands
		failures = 1
	}
	tally, storm, err := h.runSeeds(context.Background(), failures)
	switch {
	case err != nil:
		return err
	case storm != nil:
		doubts := overrunVerdict(verdict.Row, attemptOf(storm.Outcome).res)
		r.giveUp(&r.Liveness, tally.Runs+1, doubts[0].Text)
	case h.driver.Triage.Failed() > 0:
		return r.recordFailure(h, tally.Runs)
	default:
		if r.Safety.isOpen() && !slices.ContainsFunc(cfg.Properties, countsAsSafety) {
			r.Safety = ToleranceCell{Verdict: cellNotApplicable, Runs: tally.Runs, Reason: "no invariant"}
		}
		r.fill(r.cellWithoutFailure(h, tally))
	}
	return nil
}

// giveUp makes a cell undecided or, if that has a verdict, the other cell.
func (r *rowHunt) giveUp(cell *ToleranceCell, runs uint64, why string) {
	undecided := ToleranceCell{Verdict: cellUndecided, Runs: runs, Reason: why}
	if cell.isOpen() {
		*cell = undecided
	} else {
		r.fill(undecided)
	}
}

func (r *rowHunt) cellWithoutFailure(h *hunt, tally *search.Tally) ToleranceCell {
	facts := h.facts()
	facts.Search = verdict.Row
	facts.IsOneRun = facts.IsOneRun && r.kind != kinds.None // without faults, a protocol may have only one run
	if r.required != 0 && !h.coverage.seen.Has(r.required) {
		facts.MissedFaults = append(facts.MissedFaults, "no run had this fault")
	}
	if v := verdict.Decide(facts); !v.Passed() {
		return ToleranceCell{Verdict: cellUndecided, Runs: tally.Runs, Reason: v[0].Text}
	}
	return ToleranceCell{Verdict: cellOK, Runs: tally.Runs}
}

// isConclusive reports whether a run with some verdict makes an open cell fail. Only those cells have properties, but
// any run can panic.
func (r *rowHunt) isConclusive(v sim.Verdict) bool {
	return v == sim.Liveness || v == sim.Violation || v > sim.Violation && r.Safety.isOpen()
}

// shortestFailure returns the conclusive failure with the fewest events, or nil.
func (r *rowHunt) shortestFailure(h *hunt, runs uint64) (shortest *driver.Finding, events uint64) {
	bugs := h.driver.Triage.BugsWithoutRuns()
	for _, bug := range bugs {
		for _, f := range bug.Failures {
			if r.isConclusive(f.Verdict) && (shortest == nil || f.Events < events) {
				shortest = &driver.Finding{Bug: bug, Seed: f.Seed, Recurrence: h.driver.Triage.Recurrence(bug, bugs, runs)}
				events = f.Events
			}
		}
	}
	return shortest, events
}

// recordFailure gives a verdict to one cell, after a hunt in which some runs have not passed.
func (r *rowHunt) recordFailure(h *hunt, runs uint64) error {
	found, events := r.shortestFailure(h, runs)
	if found == nil {
		first := h.driver.Triage.Failures()[0]
		a, err := h.attempt(h.trialOf(first.Seed), watch{})
		if err != nil {
			return err
		}
		r.giveUp(r.cellOf(h.failedProperty(a.res)), runs, fmt.Sprintf("seed %d: %v: %s", first.Seed, first.Verdict, first.Message))
		return nil
	}
	h.maxShrinkRuns = int(min(max(h.budget/(events+setupEvents), fewestShrinkRuns), maxShrinkRuns))
	if err := step(h.minimize)(context.Background(), found); err != nil {
		return err
	}
	return r.recordFinding(h, found, runs)
}

// recordFinding makes a cell fail with a minimized run.
func (r *rowHunt) recordFinding(h *hunt, found *driver.Finding, runs uint64) error {
	f := findingOf(found)
	recorded, diagram, err := h.cellDiagram(f.Best, r.kind)
	if err != nil {
		return err
	}
	a := attemptOf(f.Best.Outcome)
	f.reordered = r.kind == kinds.Reordered
	run := h.timeline(f, timeline.NewPassiveWatcher) // a failing cell does not fail the test
	summary := search.Summary{Failure: a.failure() + settingsLine(a) + "\n" + strings.Join(run.Lines(), "\n")}
	property := h.failedProperty(a.res)
	*r.cellOf(property) = ToleranceCell{
		Verdict:  cellFails,
		Runs:     runs,
		Property: property.Name,
		Summary:  summary.String(),
		trace:    recorded,
		diagram:  diagram,
		run:      f.Best,
	}
	r.failedHunt = h
	r.failure = f.Best
	return nil
}

// cellDiagram returns the diagram of a failure. For liveness it shows the end of the faults, since the end of the run has
// only retries.
func (h *hunt) cellDiagram(failed search.Run, kind kinds.Kind) (*trace.Trace, trace.Options, error) {
	const recordsAfterFaults = 60
	a := attemptOf(failed.Outcome)
	isStalled := a.res.Verdict == sim.Liveness
	if isStalled { // a shorter wait keeps the faults within the trace
		style := *failed.Trial.Settings.(*styled)
		style.settle = 3 * h.hunter.profile.Long
		failed.Trial.Settings = &style
	}
	recorded, err := h.record(failed, harness.DiagramEvents, watch{})
	if err != nil {
		return nil, trace.Options{}, err
	}
	o := a.diagramOptions(recorded)
	o.Mapping = trace.Compressed // timely messages are far shorter than the timers
	if isStalled {
		focus := trace.During(0, a.end, func(*trace.Trace) []trace.Mark { return nil })
		focus.After = recordsAfterFaults
		focus.Show(recorded, &o)
	}
	pointOutFault(recorded, &o, kind)
	return recorded, o, nil
}

// pointOutFault marks the fault of a row in its diagram. The fault may be long before the failure, or lose its label among
// others, and a lost disk would then look like a plain crash.
func pointOutFault(t *trace.Trace, o *trace.Options, kind kinds.Kind) {
	const maxRecords = 300 // that fit on a page
	i := slices.IndexFunc(t.Events, func(e trace.Event) bool { return faultText(&e, kind) != "" })
	if i < 0 {
		return // the title names the row, and a faulty message has its own symbol
	}
	e := &t.Events[i]
	text := faultText(e, kind)
	if next := &t.Events[min(i+1, len(t.Events)-1)]; kind == kinds.LostDisks && next.Kind == sim.Crashed && next.Node == e.Node {
		e = next // its label already has the loss
	}
	isNear := i+maxRecords >= len(t.Events) || t.Events[i+maxRecords].Time >= o.To
	if isNear {
		o.From = min(o.From, t.Events[max(i-1, 0)].Time)
	}
	if e.Time < o.From {
		o.Title = fmt.Sprintf("%s (earlier, at %v, %s)", t.Header.Title, brief.Time(e.Time), text)
		return
	}
	o.Marks = slices.Insert(o.Marks, 0, trace.Mark{Events: []uint64{e.ID}, Caption: text})
}

// faultText describes an event if it begins a fault of some kind, and otherwise returns "". A row has only its own faults,
// except that those of disks come with crashes.
func faultText(e *trace.Event, kind kinds.Kind) string {
	var teller faultwords.Teller
	switch {
	case kind == kinds.None, e.Impairment.Ends():
	case kind == kinds.SlowWrites, kind == kinds.TornWrites:
		if e.Kind == sim.WriteLost {
			return fmt.Sprintf("the crash of %v hits a write in flight", e.Node)
		}
	case e.Kind == sim.Custom && e.Action() != nil:
		if _, class := sim.Classify(e.Action()); class != "" {
			return teller.Action(e.Action())
		}
	case e.Kind == sim.CutMade, e.Kind == sim.Paused, e.Kind == sim.WallStepped,
		e.Kind == sim.Crashed && !kind.Row().Also.Has(diskFaults):
		return teller.Event(&sim.Event{Kind: e.Kind, Node: e.Node, Cut: e.Cut, Step: e.Step})
	}
	return ""
}

// failedProperty returns the property that has given a run its verdict. A panic counts as an invariant, and a limit as a
// liveness property.
func (h *hunt) failedProperty(res *sim.Result) sim.Property {
	switch i := slices.IndexFunc(res.Properties, func(p sim.PropertyResult) bool { return p.Verdict == res.Verdict }); {
	case res.Verdict > sim.Violation:
		return sim.Property{Name: res.Verdict.String(), Mode: sim.Always}
	case i >= 0:
		return h.hunter.cfg.Properties[i] // the results are in the same order
	}
	return sim.Property{Name: res.Verdict.String(), Mode: sim.Eventually}
}
