package trace

import (
	"errors"
	"fmt"
	"io"

	"lightcone/sim"
)

// maxNodes is the maximum number of nodes in a recorded run.
const maxNodes = 1 << 22

// validate checks the header fields that are set before the run.
func (h *Header) validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("trace: Header."+format, args...)) }
	if h.Nodes < 1 || h.Nodes > maxNodes {
		bad("Nodes is %d, want 1 to %d", h.Nodes, maxNodes)
	}
	if len(h.Lanes) != 0 && len(h.Lanes) != h.Nodes {
		bad("Lanes has %d names, want none, or one for each of %d nodes", len(h.Lanes), h.Nodes)
	}
	if h.Level > Faults {
		bad("Level is %d, want Full, Messages or Faults", h.Level)
	}
	return errors.Join(errs...)
}

const bufferSize = 64 << 10

// Writer is a sim.Observer that streams a run to a file, with one JSON document per line: the header, the events, and a
// closing line that Close writes. It does not allocate per event, unless formatting the event's value does.
type Writer struct {
	w       io.Writer
	header  Header
	keep    Keep
	buf     []byte
	text    []byte
	written int64
	events  uint64
	last    uint64 // the ID of the last event before the limit
	seen    bool
	after   aftermath
	err     error
}

// NewWriter returns a [Writer] that starts with the given header. The caller must close it.
func NewWriter(w io.Writer, h Header, k Keep) (*Writer, error) {
	err := h.validate()
	if k.Last != 0 {
		err = errors.Join(err, fmt.Errorf("trace: Keep.Last is %d, want 0: a Writer keeps the first events; use a Recorder to keep the last", k.Last))
	}
	if k.From != 0 {
		err = errors.Join(err, fmt.Errorf("trace: Keep.From is %v, want 0: a Writer starts with the run; use a Recorder to start later", k.From))
	}
	if err != nil {
		return nil, err
	}
	x := &Writer{w: w, header: h, keep: k, buf: appendHeader(make([]byte, 0, 2*bufferSize), &h)}
	if k.Landmarks > 0 {
		x.after = newAftermath(k.Landmarks)
	}
	return x, nil
}

// Observe writes an event. Close returns any write error.
func (w *Writer) Observe(e *sim.Event) {
	w.header.End = max(w.header.End, e.Time)
	if !w.seen {
		w.seen, w.header.LeftBefore = true, e.ID-1
	}
	switch {
	case w.err != nil || !w.header.Level.Records(e.Kind):
	case w.header.Limit != "":
		w.follow(e)
	case w.events == w.keep.events():
		w.stop("events", e)
	default:
		start := len(w.buf)
		w.put(e)
		if w.written+int64(len(w.buf)) > w.keep.bytes() {
			w.buf = w.buf[:start]
			w.stop("bytes", e)
			return
		}
		w.count()
		w.last = e.ID
		if w.keep.Landmarks > 0 {
			w.after.follows(e.Time, e.Kind, e.Node, e.Role, e.Text)
		}
	}
}

// stop ends the fully recorded span just before e.
func (w *Writer) stop(limit string, e *sim.Event) {
	w.header.Limit = limit
	if w.keep.Landmarks > 0 {
		w.header.Last = w.last
	}
	w.follow(e)
}

// follow handles an event after the limit, and writes it only if it is a landmark.
func (w *Writer) follow(e *sim.Event) {
	if !w.after.wants(e) {
		w.header.LeftAfter++
		return
	}
	if e.Kind == sim.BadgeSet {
		bare := *e
		bare.Text = ""
		e = &bare
	}
	w.put(e)
	w.count()
}

// put appends an event's line to the buffer.
func (w *Writer) put(e *sim.Event) {
	r := recordOf(e)
	w.text = w.text[:0]
	if e.Value != nil {
		w.text = appendText(w.text, e.Value)
		r.Value.Type = typeOf(e.Value)
		if w.keep.JSON {
			r.Value.JSON = jsonOf(e.Value)
		}
	}
	w.buf = appendEvent(w.buf, &r, w.text)
}

// count counts a buffered event, and flushes the buffer when it is full.
func (w *Writer) count() {
	w.events++
	if len(w.buf) >= bufferSize {
		w.flush()
	}
}

func (w *Writer) flush() {
	if w.err == nil {
		_, w.err = w.w.Write(w.buf)
		w.written += int64(len(w.buf))
	}
	w.buf = w.buf[:0]
}

// Close writes the closing line with the run's digest and end time. An end earlier than the last event is ignored.
// Close returns the first write error, and does not close the underlying writer.
func (w *Writer) Close(end sim.Time, digest string) error {
	w.header.End = max(w.header.End, end)
	w.header.Digest = digest
	if w.header.Last > 0 {
		w.header.Until = w.after.until
	}
	w.buf = appendFooter(w.buf, &w.header, w.events, nil)
	w.flush()
	if w.err != nil {
		return fmt.Errorf("trace: writing events: %w", w.err)
	}
	return nil
}

// writeJSONL writes a trace in the same format as a Writer.
func writeJSONL(w io.Writer, t *Trace) error {
	buf := appendHeader(make([]byte, 0, 2*bufferSize), &t.Header)
	before, events := t.Events[:t.extent().first], t.Events[t.extent().first:]
	for i := range events {
		buf = appendEvent(buf, &events[i], events[i].Value.Text)
		if len(buf) >= bufferSize {
			if _, err := w.Write(buf); err != nil {
				return err
			}
			buf = buf[:0]
		}
	}
	_, err := w.Write(appendFooter(buf, &t.Header, uint64(len(events)), before))
	return err
}
