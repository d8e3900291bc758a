package trace

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// A trace file may record one span of a run in full and keep only landmarks (node starts, faults and role changes)
// outside it. So that older readers can still parse the file, the header's "limit" string holds the extra data. These
// prefixes mark the ID of the span's last event, the time at which the landmarks end, and the events before the span,
// one per line: "events; whole to 100511; landmarks to 3600000000000; before:\n{...}".
const (
	wholeTo     = "whole to "
	landmarksTo = "landmarks to "
	beforeIt    = "before:\n"
)

// limitText encodes a header's limit and span, and the events before the span.
func limitText(h *Header, before []Event) string {
	var parts []string
	if h.Limit != "" {
		parts = append(parts, h.Limit)
	}
	if h.Last > 0 {
		parts = append(parts, wholeTo+strconv.FormatUint(h.Last, 10))
	}
	if h.Until > 0 {
		parts = append(parts, landmarksTo+strconv.FormatInt(int64(h.Until), 10))
	}
	if len(before) > 0 {
		lines := []byte(beforeIt)
		for i := range before {
			lines = appendEvent(lines, &before[i], before[i].Value.Text)
		}
		parts = append(parts, string(lines))
	}
	return strings.Join(parts, "; ")
}

// parseLimit parses the output of limitText into h, treating unrecognized parts as the name of a limit. It returns the
// lines of the events before the span.
func parseLimit(h *Header, text string) (before string) {
	if i := strings.Index(text, beforeIt); i >= 0 {
		text, before = strings.TrimSuffix(text[:i], "; "), text[i+len(beforeIt):]
	}
	var limit []string
	for part := range strings.SplitSeq(text, "; ") {
		switch last, until := numberAfter(wholeTo, part), numberAfter(landmarksTo, part); {
		case last > 0:
			h.Last = last
		case until > 0:
			h.Until = sim.Time(until)
		default:
			limit = append(limit, part)
		}
	}
	h.Limit = strings.Join(limit, "; ")
	return before
}

// numberAfter returns the number that follows the prefix words in text, or 0 if the prefix is missing.
func numberAfter(words, text string) uint64 {
	rest, ok := strings.CutPrefix(text, words)
	if !ok {
		return 0
	}
	n, _ := strconv.ParseUint(rest, 10, 63)
	return n
}

// prepend moves the events that the closing line carries to the start of the trace.
func (d *reader) prepend() error {
	if d.before == "" {
		return nil
	}
	b := &reader{limits: d.limits, number: d.number, trace: &Trace{Header: d.trace.Header}}
	first := Event{ID: math.MaxInt64, Time: sim.Never} // a quiet window has no events of its own
	if len(d.trace.Events) > 0 {
		first = d.trace.Events[0]
	}
	// The events before the span include held messages, but not the sends that they link to.
	b.inspector = inspector{trace: b.trace, report: b.reportField, first: first.ID}
	for line := range strings.Lines(d.before) {
		b.scanner = scanner{line: []byte(strings.TrimSuffix(line, "\n"))}
		if bad := b.event(); bad != nil {
			b.report(bad.column, "limit", bad.got, bad.want)
		}
	}
	if n := len(b.trace.Events); n > 0 && (b.trace.Events[n-1].ID > first.ID || b.trace.Events[n-1].Time > first.Time) {
		b.report(1, "limit", "a list with later events", "only events before the first event line")
	}
	d.trace.Header.First = first.ID
	d.trace.Events = slices.Concat(b.trace.Events, d.trace.Events)
	return errors.Join(b.errs...)
}
