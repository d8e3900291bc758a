package simtest

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim/trace"
)

// Tolerance is the result of [Tolerates].
type Tolerance struct {
	// Rows begins with "no faults", and ends with "all that passed". All tables have the same rows.
	Rows []ToleranceRow `json:"rows"`
	// Bounds states the limits on the faults, in sentences.
	Bounds string `json:"bounds"`

	// Options allows the faults that the protocol tolerates together, and Hunt passes with it. It is nil if no options pass.
	Options *HuntOptions `json:"-"`
	// Source is Options as a Go expression, or "". It calls the function of HuntOptions.Recovering "recovering".
	Source string `json:"options,omitempty"`
	// Runs is the number of runs in which Options has passed. A longer hunt may still fail.
	Runs uint64 `json:"options_runs,omitempty"`
	// Notes qualifies the cells, and says which faults Options leaves out although their rows have passed.
	Notes []string `json:"notes,omitempty"`
}

// ToleranceRow is the result for one kind of fault.
type ToleranceRow struct {
	Fault    string        `json:"fault"`    // such as "crash-stop"
	Safety   ToleranceCell `json:"safety"`   // the invariants; a panic counts as a violation
	Liveness ToleranceCell `json:"liveness"` // the liveness properties; see below

	// Without LastingFaults, Liveness says whether the protocol recovers once the faults have ended, and these cells are
	// zero. With it, Liveness is the worse of the two, as in Hunt.
	Recovery ToleranceCell `json:"recovery,omitzero"` // once the faults have ended; only the crashes of crash-stop last
	Lasting  ToleranceCell `json:"lasting,omitzero"`  // even if a minority stays faulty; zero if the fault cannot last
}

// ToleranceCell is the result for safety or for liveness.
type ToleranceCell struct {
	Verdict  string `json:"verdict"`            // "ok", "fails", "undecided" or "n/a"
	Runs     uint64 `json:"runs"`               // the number of seeds that were tried
	Reason   string `json:"reason,omitempty"`   // why the verdict is "undecided" or "n/a"
	Property string `json:"property,omitempty"` // the property that fails, or "panic"
	Summary  string `json:"summary,omitempty"`  // the failure, with the timeline of a minimized run

	run     search.Run // the minimized failure
	trace   *trace.Trace
	diagram trace.Options
}

// The values of ToleranceCell.Verdict.
const (
	cellOK            = "ok"
	cellFails         = "fails"
	cellUndecided     = "undecided"
	cellNotApplicable = "n/a"
)

// WriteDiagram writes the space-time diagram of a cell that fails, in a format of trace.Write such as "svg" or "html".
func (c ToleranceCell) WriteDiagram(w io.Writer, format string) error {
	if c.trace == nil {
		return errors.New("simtest: the cell has no failing run to draw")
	}
	return trace.Write(w, c.trace, format, c.diagram)
}

// String returns the verdict, with the runs that passed, the property that fails, or the reason.
func (c ToleranceCell) String() string {
	switch c.Verdict {
	case "":
		return "-"
	case cellOK:
		return "ok in " + prose.Count(c.Runs, "run")
	case cellFails:
		return "FAILS: " + c.Property
	}
	return c.Verdict + ": " + c.Reason
}

// String returns the table, its bounds and the options.
func (t *Tolerance) String() string {
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	heading := "fault\tsafety\tliveness after the faults"
	hasLasting := len(t.Rows) > 0 && !t.Rows[0].Recovery.isOpen()
	if hasLasting {
		heading += "\twhile a minority stays faulty"
	}
	fmt.Fprintln(table, heading)
	for _, row := range t.Rows {
		if hasLasting {
			fmt.Fprintf(table, "%s\t%v\t%v\t%v\n", row.Fault, row.Safety, row.Recovery, row.Lasting)
		} else {
			fmt.Fprintf(table, "%s\t%v\t%v\n", row.Fault, row.Safety, row.Liveness)
		}
	}
	_ = table.Flush() // a Builder does not fail
	fmt.Fprintln(&b, t.Bounds)
	for _, note := range t.Notes {
		fmt.Fprintln(&b, note)
	}
	if t.Source != "" {
		fmt.Fprintf(&b, "These options passed %s:\n", prose.Count(t.Runs, "run"))
	}
	return b.String() + t.Source
}

// passed reports whether something was checked in a row, and all of it has passed. It ignores lasting faults.
func (r *ToleranceRow) passed() bool {
	return r.has(cellOK) && !r.has(cellFails) && !r.has(cellUndecided)
}

func (r *ToleranceRow) has(verdict string) bool {
	return r.Safety.Verdict == verdict || r.Liveness.Verdict == verdict
}

// isOpen reports whether a cell has yet to get a verdict.
func (c *ToleranceCell) isOpen() bool { return c.Verdict == "" }

func (c *ToleranceCell) fails() bool { return c.Verdict == cellFails }

// fill sets the cells that are open.
func (r *ToleranceRow) fill(c ToleranceCell) {
	if r.Safety.isOpen() {
		r.Safety = c
	}
	if r.Liveness.isOpen() {
		r.Liveness = c
	}
}
