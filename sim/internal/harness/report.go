package harness

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// DiagramEvents is the number of events before a failure that its diagram includes.
const DiagramEvents = 2000

// WriteDiagram draws a trace to name.html and name.svg.
func WriteDiagram(name string, t *trace.Trace, o trace.Options) error {
	for _, format := range []string{"html", "svg"} {
		file, err := os.Create(name + "." + format)
		if err != nil {
			return err
		}
		if err := errors.Join(trace.Write(file, t, format, o), file.Close()); err != nil {
			return err
		}
	}
	return nil
}

// List formats the first few numbers of ns.
func List(ns []uint64) string {
	const most = 12
	parts := make([]string, 0, most+1)
	for i, n := range ns {
		if i == most {
			parts = append(parts, "...")
			break
		}
		parts = append(parts, fmt.Sprint(n))
	}
	return strings.Join(parts, " ")
}

// Minimized reports that a number of faults were reduced to left, and lists the actions of those, one per line.
func Minimized(of, left int, actions []string) string {
	var b strings.Builder
	switch {
	case of == 0:
		return ""
	case left == 0:
		return fmt.Sprintf("\n    Minimized: %s → 0 (the seed fails without them)", faultCount(of))
	case left == of:
		fmt.Fprintf(&b, "\n    Minimized: %s", faultCount(of))
	default:
		fmt.Fprintf(&b, "\n    Minimized: %s → %d", faultCount(of), left)
	}
	for i, a := range actions {
		if i == maxListed {
			fmt.Fprintf(&b, "\n        and %d more", len(actions)-i)
			break
		}
		fmt.Fprintf(&b, "\n        %s", a)
	}
	return b.String()
}

// faultCount formats a number of faults.
func faultCount(n int) string {
	if n == 1 {
		return "1 fault"
	}
	return fmt.Sprintf("%d faults", n)
}

// maxListed is the maximum number of actions in a failure summary.
const maxListed = 20

// PropertyFailure says which property failed, and how.
func PropertyFailure(p sim.PropertyResult) string {
	switch p.Verdict {
	case sim.Violation:
		return fmt.Sprintf("invariant %q violated", p.Name)
	case sim.Liveness:
		return fmt.Sprintf("liveness property %q violated", p.Name)
	}
	return fmt.Sprintf("property %q %v", p.Name, p.Verdict)
}

// NotReached returns the error for a Sometimes property that held in no run.
func NotReached(name string, runs int) error {
	return fmt.Errorf("sometimes property %q was not reached in any of %d runs, so the test does not cover it", name, runs)
}
