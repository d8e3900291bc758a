package hunt

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/search/timeline"
	"lightcone/internal/sweep/runs"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Shrunk is a minimized failing run.
type Shrunk struct {
	Outcome *scenario.Outcome // the outcome of the minimized run
	Check   string            // the check that fails
	Of      int               // the number of faults in the original run
	Left    int               // the number of faults that remain
	Runs    int               // the number of runs that shrinking took
	Most    int               // the run budget

	Before, After Size // both zero if only faults were shrunk

	rest *rest // nil if the caller made the Shrunk
}

// ShrinkProgress follows the work of a Shrinker. It does not affect the result.
type ShrinkProgress interface {
	// Shrinking is called after each run, with the number of runs so far. If the search has just found a smaller failing run,
	// best is that run, executed without a trace; otherwise best is nil. Calls are never concurrent.
	Shrinking(runs int, best *Shrunk)
}

// rest holds the parts of a minimized run other than its faults.
type rest struct {
	seed          uint64 // the seed under which the hunt reported the run
	settings      []string
	edited        *search.Run // nil if only faults were shrunk
	isFinished    bool        // see search.Minimized
	verdict       result.Verdict
	messageFaults []messageFault
	evidence      []search.Clue

	choicesBefore, choicesAfter int           // of the scheduler of programs
	choiceLines                 []search.Line // describe the remaining ones, if they are few

	isRare       bool  // the failure has hardly recurred, even after the hunt was continued
	measuringErr error // why that continuation ended early; usually nil

	// These are set only if the run was recorded.
	recent      []messageFault // the last few message faults in the causal past of the failure
	overtakings []overtaking   // the reorderings that the failure depends on
	critical    string         // the line about a critical event that explains something; see Shrinker.Why

	told func() told // repeats the run at its first call
}

// Size measures the size of a run.
type Size struct {
	Faults     int     `json:"faults"`  // a fault and its repair count as one
	Mishaps    int     `json:"mishaps"` // message faults: messages that the network loses, corrupts, duplicates or delays
	Operations int     `json:"operations"`
	Nodes      int     `json:"nodes"`
	Settings   int     `json:"settings"`
	Seconds    float64 `json:"seconds"`
}

// newShrunk returns the result of minimizing a failure. o is the outcome of the smallest run.
func newShrunk(o *scenario.Outcome, m *search.Minimized, f Failure, faultsOnly bool) *Shrunk {
	r := m.Reduction()
	s := &Shrunk{Outcome: o, Check: f.First.Name, Of: r.Before.Faults, Left: r.After.Faults, Runs: m.Runs, Most: m.Budget}
	s.rest = &rest{seed: f.Seed, verdict: f.First, isFinished: m.IsFinished}
	s.rest.told = sync.OnceValue(s.tell)
	if faultsOnly {
		if m.Best.Trial.Settings != nil {
			s.rest.settings = settingsOf(m.Best.Trial).Set()
		}
		return s
	}
	s.Before = sizeOf(m.First)
	s.After = sizeOf(m.Best)
	s.rest.settings = settingsOf(m.Best.Trial).BesidePlan()
	s.rest.edited = &m.Best
	s.rest.choicesBefore = r.Before.Choices
	s.rest.choicesAfter = r.After.Choices
	s.rest.choiceLines = detailOf(m.Best.Outcome).Account.ChoiceLines
	s.rest.messageFaults = detailOf(m.Best.Outcome).messageFaults
	return s
}

func sizeOf(r search.Run) Size {
	s, d := settingsOf(r.Trial), detailOf(r.Outcome)
	size := search.SizeOf(r.Outcome)
	return Size{
		Faults:     size.Faults,
		Mishaps:    size.MessageFaults,
		Operations: d.Asked(),
		Nodes:      s.Scenario.NodeCount(),
		Settings:   len(s.BesidePlan()),
		Seconds:    float64(d.Result.Now) / 1e9,
	}
}

// line describes a message fault without the message's content, which only the trace of a protocol has.
func (m messageFault) line() search.Line {
	kind, fate := "message", "is lost"
	if m.kind != nil && m.kind.Name() != "" {
		kind = m.kind.Name()
	}
	var arrivals []string
	for _, c := range m.copies {
		switch delay := search.Briefly(sim.Time(c.Delay)).String(); {
		case c.Cause != sim.Delivered:
		case c.Altered != nil:
			arrivals = append(arrivals, "damaged after "+delay)
		default:
			arrivals = append(arrivals, "after "+delay)
		}
	}
	if len(arrivals) > 0 {
		fate = "arrives " + strings.Join(arrivals, ", and again ")
	}
	return search.Line{At: m.at, Text: fmt.Sprintf("%s %v %s", kind, m.name, fate)}
}

// A summary lists up to maxMessageFaults message faults. If there are more, it lists the last fewMessageFaults in the
// causal past of the failure.
const (
	maxMessageFaults = 8
	fewMessageFaults = 4
)

// Faults returns the remaining faults, one per line.
func (s *Shrunk) Faults() []string {
	lines := []string{}
	for _, e := range s.faults() {
		lines = append(lines, fault.Line(e))
	}
	return lines
}

func (s *Shrunk) faults() sim.Schedule {
	if s.After == (Size{}) {
		return s.Outcome.Plan.Faults.Schedule()
	}
	return happened(s.Outcome)
}

// Lengths returns the number of faults and message faults before and after shrinking.
func (s *Shrunk) Lengths() (before, after int) {
	return s.Of + s.Before.Mishaps, s.Left + s.After.Mishaps
}

// Settings returns the settings that differ from those of the hunted scenario, as key=value.
func (s *Shrunk) Settings() []string {
	if s.rest == nil {
		return nil
	}
	return s.rest.settings
}

// Lines tells the run in time order: a line for each fault with its repair, for each message fault, and for each reordering
// of messages that the failure depends on. If there are many message faults, it lists only the last few in the causal past.
//
// For a protocol, the faults are in English, under a heading. If its run was recorded, the steps that lead to the failure follow.
func (s *Shrunk) Lines() []string {
	switch {
	case s.rest == nil:
		return s.Faults()
	case s.Outcome.Plan.Scenario.System() != nil:
		return append(s.systemLines(), s.unlisted()...)
	}
	return append([]string{}, s.rest.told().lines...)
}

// systemLines tells a run of programs or services. Its faults are in the syntax of a plan.
func (s *Shrunk) systemLines() []string {
	var messages []search.Line
	for _, m := range s.listedMessageFaults() {
		messages = append(messages, m.line())
	}
	timed := search.FaultLines(s.faults())
	for _, l := range append(messages, s.overtakingLines()...) {
		l.Text = fmt.Sprintf("%v %s", search.Briefly(l.At), l.Text)
		timed = append(timed, l)
	}
	return search.InTimeOrder(append(timed, s.rest.choiceLines...))
}

func (s *Shrunk) listedMessageFaults() []messageFault {
	if len(s.rest.messageFaults) > maxMessageFaults {
		return s.rest.recent
	}
	return s.rest.messageFaults
}

func (s *Shrunk) overtakingLines() (lines []search.Line) {
	for _, o := range s.rest.overtakings {
		lines = append(lines, o.line())
	}
	return lines
}

// unlisted counts what the run needs, but has no line of its own.
func (s *Shrunk) unlisted() (lines []string) {
	if others := s.rest.choicesAfter - len(s.rest.choiceLines); others > 0 {
		lines = append(lines, fmt.Sprintf("not listed: %d scheduling choices that could not be removed (the minimized repro has them)", others))
	}
	if others := len(s.rest.messageFaults) - len(s.listedMessageFaults()); others > 0 {
		lines = append(lines, fmt.Sprintf("not listed: %d message faults that could not be removed (the minimized repro has them)", others))
	}
	return lines
}

// Evidence says what the failing runs have in common. It is "" if that is not known yet, or if they have nothing in common.
func (s *Shrunk) Evidence() string { return timeline.Wrap(search.EvidenceText(s.evidence())) }

func (s *Shrunk) evidence() []search.Clue {
	if s.rest == nil {
		return nil
	}
	return s.rest.evidence
}

// Story returns the failure summary: the check that failed, the settings and [Shrunk.Lines] of the minimized run, and the
// evidence. After [Shrinker.Why], it also names a critical event that explains the failure.
func (s *Shrunk) Story() string {
	p := s.Outcome.Plan
	seed := p.Seed
	if s.rest != nil {
		seed = s.rest.seed
	}
	claim := fmt.Sprintf("%s, seed %d: ", p.Scenario.Name, seed)
	if s.hasSteps() {
		claim = timeline.Wrap(claim + claimOf(verdictOf(s.Outcome, s.Check)))
		return claim + s.MinimizedBriefly() + s.Evidence()
	}
	for _, v := range s.Outcome.Verdicts {
		if scenario.Failed(v.Verdict) {
			claim += claimOf(v)
		}
	}
	return search.Summary{Failure: claim, Evidence: search.EvidenceText(s.evidence()), Minimized: s.MinimizedBriefly()}.String()
}

func claimOf(v result.Verdict) string {
	return fmt.Sprintf("%s: %s: %s\n", result.VerdictLabel(v.Verdict), runs.CheckLabel(v.Name), strings.TrimRight(v.Detail, "\n"))
}

// hasSteps reports whether the run is that of a protocol. Programs and services have no handlers to show.
func (s *Shrunk) hasSteps() bool { return s.rest != nil && s.Outcome.Plan.Scenario.System() == nil }

// Minimized returns the part of the failure summary that describes the minimized run: how much was removed, and the settings and
// faults that remain.
func (s *Shrunk) Minimized() string { return s.reduction().String() }

// MinimizedBriefly is like Minimized, but for a protocol it does not say how much was removed. After [Shrinker.Why], it also
// names a critical event that explains the failure.
func (s *Shrunk) MinimizedBriefly() string {
	switch {
	case s.rest == nil:
		return s.Minimized()
	case s.hasSteps():
		return s.reduction().Remainder() + s.rest.critical
	}
	return s.Minimized() + s.rest.critical
}

func (s *Shrunk) reduction() search.Reduction {
	p := s.Outcome.Plan
	r := search.Reduction{
		Before:   search.Size{Faults: s.Of, MessageFaults: s.Before.Mishaps, Operations: s.Before.Operations},
		After:    search.Size{Faults: s.Left, MessageFaults: s.After.Mishaps, Operations: s.After.Operations},
		Runs:     s.Runs,
		Budget:   s.Most,
		Settings: s.Settings(),
	}
	if s.rest != nil {
		r.Before.Choices = s.rest.choicesBefore
		r.After.Choices = s.rest.choicesAfter
	}
	for _, line := range s.Lines() {
		r.Lines = append(r.Lines, p.Named(line))
	}
	r.Lines = append(r.Lines, lossesThatMatter(lossesOf(s.Outcome), s.evidence())...)
	if lost := s.Outcome.Result.Stats.Dropped[sim.Loss]; lost > 0 && s.Before.Mishaps == 0 && p.Scenario.Network.LosesIndependently() {
		r.Lines = append(r.Lines, fmt.Sprint("messages lost at random throughout the run: ", lost))
	}
	return r
}

// tell tells the minimized run of a protocol.
func (s *Shrunk) tell() told {
	run := timelineOf(s.Outcome, s.Check)
	run.Minimized = s.rest.isFinished
	run.More = s.overtakingLines()
	run.Unlisted = len(s.rest.messageFaults) - len(s.listedMessageFaults())
	for _, m := range s.listedMessageFaults() {
		if events := run.Trace.Events; len(events) > 0 && m.at >= events[0].Time {
			run.MessageFaults = append(run.MessageFaults, m.name)
		} else { // the trace lacks the message's content
			run.More = append(run.More, m.line())
		}
	}
	return told{run, slices.Concat(stackLines(s.Outcome), run.Lines())}
}

// Rarity returns a line that says how seldom the failure has recurred, if that is too seldom to confirm a fix soon.
// Otherwise, or if the rate was not measured, it returns "".
func (s *Shrunk) Rarity() string {
	if s.rest == nil || !s.rest.isRare {
		return ""
	}
	var failed, runs int
	for _, rate := range s.Outcome.Hunt.Recurrence.Rates {
		failed += rate.Failed
		runs += rate.Runs
	}
	text := fmt.Sprintf("only %d of %d runs failed, so confirming a fix may take long", failed, runs)
	if err := s.rest.measuringErr; err != nil {
		text += fmt.Sprintf(" (measuring ended early: %v)", err)
	}
	return text
}
