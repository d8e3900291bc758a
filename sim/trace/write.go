package trace

import (
	"errors"
	"fmt"
	"io"
	"strings"
)

// Formats returns the names of the formats that [Write] supports.
func Formats() []string {
	return []string{"text", "transcript", "svg", "html", "jsonl", "shiviz", "perfetto"}
}

// Write writes a trace in one of these formats:
//
//	text        a space-time diagram as text
//	transcript  a readable log, with one line per event
//	svg         a space-time diagram
//	html        a self-contained page with an interactive diagram
//	jsonl       the trace itself, as Read reads it
//	shiviz      a log with vector clocks, for ShiViz
//	perfetto    a timeline, for Perfetto and Chrome's trace viewer
//
// The jsonl, shiviz and perfetto formats ignore the options and contain the whole trace; use [Trace.Window] to export
// a part. The same trace and options always give the same bytes.
func Write(w io.Writer, t *Trace, format string, o Options) error {
	if err := errors.Join(t.Header.validate(), o.validate(t)); err != nil {
		return err
	}
	o.Brief = o.Brief && format == "text"
	switch format {
	case "text":
		return writeText(w, t.withLogs(o.Logs), o)
	case "transcript":
		return writeTranscript(w, t.withLogs(o.Logs), o)
	case "svg":
		return writeSVG(w, t.withLogs(o.Logs), o)
	case "html":
		return writeHTML(w, t.withLogs(o.Logs), o)
	case "jsonl":
		return writeJSONL(w, t)
	case "shiviz":
		return writeShiViz(w, t)
	case "perfetto":
		return writePerfetto(w, t)
	}
	return fmt.Errorf("trace: format is %q, want one of %s", format, strings.Join(Formats(), ", "))
}
