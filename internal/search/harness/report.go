package harness

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/search"
	"lightcone/internal/search/verdict"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// DiagramEvents is the number of events before a failure that its diagram includes.
const DiagramEvents = 2000

// WriteDiagram draws a trace to name.html and name.svg.
func WriteDiagram(name string, t *trace.Trace, o trace.Options) error {
	if err := WriteTrace(name, "html", t, o); err != nil {
		return err
	}
	return WriteTrace(name, "svg", t, o)
}

// WriteTrace writes a trace to name.format, whole or not at all.
func WriteTrace(name, format string, t *trace.Trace, o trace.Options) error {
	var b bytes.Buffer
	if err := trace.Write(&b, t, format, o); err != nil {
		return err
	}
	return atomicfile.Write(name+"."+format, b.Bytes(), 0o644)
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
