package harness

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/verdict"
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

// Report formats a failure summary for a test's log.
func Report(s search.Summary) string { return strings.TrimSuffix(s.Indented("    "), "\n") }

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
func NotReached(name string, runs uint64) error {
	return errors.New(verdict.NotReachedText(name, int(runs)))
}
