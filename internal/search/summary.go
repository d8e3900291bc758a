package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Summary is a failure summary. Its fields are printed in this order, and any of them may be empty.
type Summary struct {
	Failure   string   // what failed, and where; for a protocol, also its timeline
	Evidence  string   // from EvidenceText
	Minimized string   // from Reduction.String
	Critical  string   // from Curve.Says
	Details   string   // such as stack traces and the end of a log
	Next      []string // how to replay, open and keep the run
}

// String returns the summary. Each line ends with a newline.
func (s Summary) String() string { return s.Indented("") }

// Indented is like String, but starts each line after the first with a margin.
func (s Summary) Indented(margin string) string {
	var lines []string
	for _, part := range slices.Concat([]string{s.Failure, s.Evidence, s.Minimized, s.Critical, s.Details}, s.Next) {
		if part = strings.TrimRight(part, "\n"); part != "" {
			lines = append(lines, strings.Split(part, "\n")...)
		}
	}
	if lines == nil {
		return ""
	}
	return strings.Join(lines, "\n"+margin) + "\n"
}

// Reduction says how much minimizing removed from a run, and what remains.
type Reduction struct {
	Before, After Size
	Runs, Budget  int
	Settings      []string // those that differ from what the user wrote
	Lines         []string // see [InTimeOrder]
}

// Reduction returns the sizes and the runs. The caller adds the settings and the lines.
func (m *Minimized) Reduction() Reduction {
	return Reduction{Before: SizeOf(m.First.Outcome), After: SizeOf(m.Best.Outcome), Runs: m.Runs, Budget: m.Budget}
}

// String returns a line that starts with "Minimized:", and then the settings and the remaining faults, indented.
func (r Reduction) String() string {
	var b strings.Builder
	b.WriteString("Minimized: " + reduced(r.Before.Faults, r.After.Faults, "fault"))
	optional := func(before, after int, noun string) {
		if before > 0 && after <= before { // a program that chooses its own operations may make more
			b.WriteString(", " + reduced(before, after, noun))
		}
	}
	optional(r.Before.MessageFaults, r.After.MessageFaults, "message fault")
	optional(r.Before.Operations, r.After.Operations, "operation")
	optional(r.Before.Choices, r.After.Choices, "scheduling choice")
	fmt.Fprintf(&b, ", in %s of at most %s runs\n", thousands(r.Runs), thousands(r.Budget))
	return b.String() + r.Remainder()
}

// Remainder is like String, without the first line.
func (r Reduction) Remainder() string {
	var b strings.Builder
	if len(r.Settings) > 0 {
		b.WriteString(spell.Filled("  with ", r.Settings))
	}
	for _, line := range r.Lines {
		fmt.Fprintf(&b, "  %s\n", line)
	}
	return b.String()
}

// reduced formats a count before and after minimizing: "24 faults → 1", "1 fault (none removed)" or "no faults".
func reduced(before, after int, noun string) string {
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

// Line is a line of a failure summary, and the time that it is about.
type Line struct {
	At   sim.Time
	Text string
}

// FaultLines returns a line for each outage, such as "1s crash n2; 2s recover n2".
func FaultLines(faults sim.Schedule) []Line {
	var lines []Line
	for _, outage := range Outages(faults) {
		parts := make([]string, len(outage))
		for i, e := range outage {
			parts[i] = fmt.Sprintf("%v %v", e.Time, e.Action)
		}
		lines = append(lines, Line{outage[0].Time, strings.Join(parts, "; ")})
	}
	return lines
}

// InTimeOrder returns the texts of the lines, ordered by time. It is never nil.
func InTimeOrder(lines []Line) []string {
	lines = slices.Clone(lines)
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	texts := make([]string, len(lines))
	for i, l := range lines {
		texts[i] = l.Text
	}
	return texts
}

// Briefly rounds a time to four significant digits.
func Briefly(t sim.Time) sim.Time { return sim.Time(readable.Significant(float64(t), 4)) }
