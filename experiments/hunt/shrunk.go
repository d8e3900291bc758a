package hunt

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/spell"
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

	rest *rest // nil for a result of the function Shrink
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
	trial         *trial // nil if only faults were shrunk
	verdict       result.Verdict
	messageFaults []messageFault

	// These are set only if the run was recorded.
	recent      []messageFault // the last few message faults in the causal past of the failure
	overtakings []overtaking   // the reorderings that the failure depends on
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

// Lines returns the length of the failure summary: one line for each fault and each message fault.
func (s Size) Lines() int { return s.Faults + s.Mishaps }

// messageFault is a fault that the network applied to one message.
type messageFault struct {
	name   sim.MessageName
	at     sim.Time
	kind   reflect.Type // nil for sim.Words
	copies []sim.Copy
}

func (m messageFault) String() string {
	kind, fate := "message", "is lost"
	if m.kind != nil && m.kind.Name() != "" {
		kind = m.kind.Name()
	}
	var arrivals []string
	for _, c := range m.copies {
		switch delay := briefly(sim.Time(c.Delay)).String(); {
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
	return fmt.Sprintf("%v %s %v %s", briefly(m.at), kind, m.name, fate)
}

// A summary lists up to mostMessageFaults message faults. If there are more, it lists the last fewMessageFaults in the
// causal past of the failure.
const (
	mostMessageFaults = 8
	fewMessageFaults  = 4
)

// Faults returns the remaining faults, one per line.
func (s *Shrunk) Faults() []string {
	lines := []string{}
	for _, e := range s.faults() {
		lines = append(lines, fault.Line(e))
	}
	return lines
}

func (s *Shrunk) faults() fault.Plan {
	if s.After == (Size{}) {
		return s.Outcome.Plan.Faults
	}
	return happened(s.Outcome)
}

// happened returns the faults that were injected before a run ended.
func happened(o *scenario.Outcome) fault.Plan { return before(o.Plan.Happened(), o.Result.Now+1) }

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

// Lines returns the faults of the run in time order: a line for each fault with its repair, for each message fault, and
// for each reordering of messages that the failure depends on. If there are many message faults, it lists only the last
// few in the causal past.
func (s *Shrunk) Lines() []string {
	if s.rest == nil {
		return s.Faults()
	}
	type line struct {
		at   sim.Time
		text string
	}
	var timed []line
	if s.After == (Size{}) {
		for _, e := range s.faults() {
			timed = append(timed, line{e.Time, fault.Line(e)})
		}
	} else {
		for _, o := range outages(s.faults()) {
			timed = append(timed, line{o[0].Time, strings.ReplaceAll(strings.TrimSpace(o.String()), "\n", "; ")})
		}
	}
	messageFaults := s.rest.messageFaults
	if len(messageFaults) > mostMessageFaults {
		messageFaults = s.rest.recent
	}
	for _, m := range messageFaults {
		timed = append(timed, line{m.at, m.String()})
	}
	for _, o := range s.rest.overtakings {
		timed = append(timed, line{o.early.Time, o.String()})
	}
	slices.SortStableFunc(timed, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	lines := []string{}
	for _, l := range timed {
		lines = append(lines, l.text)
	}
	if others := len(s.rest.messageFaults) - len(messageFaults); others > 0 {
		lines = append(lines, fmt.Sprintf("not listed: %d message faults that could not be removed (the minimized repro has them)", others))
	}
	return lines
}

// Story returns the failure summary: the checks that failed, then the settings and faults of the minimized run.
func (s *Shrunk) Story() string {
	var b strings.Builder
	p := s.Outcome.Plan
	seed := p.Seed
	if s.rest != nil {
		seed = s.rest.seed
	}
	fmt.Fprintf(&b, "%s, seed %d: ", p.Scenario.Name, seed)
	for _, v := range s.Outcome.Verdicts {
		if scenario.Failed(v.Verdict) {
			fmt.Fprintf(&b, "%v: %s: %s\n", v.Verdict, runs.CheckLabel(v.Name), v.Detail)
		}
	}
	return b.String() + s.Minimized()
}

// Minimized returns the part of the failure summary that describes the minimized run: how much was removed, and the settings and
// faults that remain.
func (s *Shrunk) Minimized() string {
	var b strings.Builder
	p := s.Outcome.Plan
	b.WriteString("Minimized: " + reduction(s.Of, s.Left, "fault"))
	if s.Before.Mishaps > 0 {
		b.WriteString(", " + reduction(s.Before.Mishaps, s.After.Mishaps, "message fault"))
	}
	if s.Before.Operations > 0 {
		b.WriteString(", " + reduction(s.Before.Operations, s.After.Operations, "operation"))
	}
	fmt.Fprintf(&b, ", in %s of at most %s runs\n", thousands(s.Runs), thousands(s.Most))
	if sets := s.Settings(); len(sets) > 0 {
		b.WriteString(spell.Filled("  with ", sets))
	}
	for _, line := range s.Lines() {
		fmt.Fprintf(&b, "  %s\n", p.Named(line))
	}
	if lost := s.Outcome.Result.Stats.Dropped[sim.Loss]; lost > 0 && s.Before.Mishaps == 0 && p.Scenario.Network.Loss != nil {
		fmt.Fprintf(&b, "  messages lost at random throughout the run: %d\n", lost)
	}
	return b.String()
}

// reduction formats a count before and after shrinking: "24 faults → 1", "1 fault (none removed)" or "no faults".
func reduction(before, after int, noun string) string {
	if before != 1 {
		noun += "s"
	}
	switch {
	case before == 0 && after == 0:
		return "no " + noun
	case before == after:
		return thousands(before) + " " + noun + " (none removed)"
	}
	return thousands(before) + " " + noun + " → " + thousands(after)
}

// thousands formats a count with thousands separators.
func thousands(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}

// ResultFiles returns the files of the minimized run, including the failure summary in story.txt.
func (s *Shrunk) ResultFiles() ([]result.File, error) {
	s.Outcome.Files = append(s.Outcome.Files, result.File{Name: "story.txt", Data: []byte(s.Story())})
	return s.Outcome.ResultFiles()
}
