package spans

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/go-json-experiment/json/jsontext"
)

// damage counts the records of a file that are not valid JSON.
type damage struct {
	records   int
	multiline bool  // one of them has several lines
	line      int   // of the first error
	err       error // the first error
	cutOff    bool  // the last record ends early; it is not among the records
}

// documents reads all top-level values. It skips damaged records, such as the first line of a rotated file, unless
// they outnumber the sound ones. On failure, it also returns the line of the error.
func (r *reader) documents(name string) (line int, err error) {
	var d damage
	sound := 0
	for more := true; more; more = r.nextRecord() {
		first := r.lines
		sound += r.record()
		if r.err == io.EOF {
			continue
		}
		cut := errors.Is(r.err, io.ErrUnexpectedEOF)
		syntax, invalid := errors.AsType[*jsontext.SyntacticError](r.err)
		if limit, ok := errors.AsType[limitError](r.err); ok {
			return r.line(), limit
		} else if !cut && !invalid {
			return r.line(), cmp.Or(errors.Unwrap(r.err), r.err)
		}
		line := r.line()
		atEnd := cut && r.in.err != nil
		if d.err == nil {
			d.line = line
			switch {
			case atEnd:
				d.err = errors.New("the file ends in the middle of a JSON value, want a complete export: download it again")
			case cut:
				if r.in.lineStart {
					d.line = line - 1 // the line break has been read
				}
				d.err = fmt.Errorf("invalid JSON (the line ends in the middle of a value), %s", wantFormats)
			default:
				d.err = fmt.Errorf("invalid JSON (%v), %s", syntax.Err, wantFormats)
			}
		}
		if atEnd {
			d.cutOff = true
			break
		}
		if err := r.skipRecord(); err != nil {
			return r.line(), err
		}
		d.records++
		d.multiline = d.multiline || r.lines > first+1
	}
	if d.err != nil && sound < max(d.records, 1) {
		return d.line, d.err
	}
	unit := "line"
	if d.multiline {
		unit = "record"
	}
	if d.records > 1 {
		r.skipped.Add(d.records, unit, fmt.Sprintf("invalid JSON, first at %s:%d", name, d.line))
	} else {
		r.skipped.Add(d.records, unit, fmt.Sprintf("invalid JSON at %s:%d", name, d.line))
	}
	r.skipped.Add(int(r.in.zeros), "byte", "zeros, as after a log rotation")
	if d.cutOff {
		r.skipped.Add(1, "line", "cut off at the end of a file")
	}
	return 0, nil
}

// record reads values until the record ends or has an error, and returns the number of sound values with spans.
func (r *reader) record() (sound int) {
	for r.peek() != 0 {
		before := r.checkpoint()
		r.document()
		// The end of a line that has lost its beginning can start with a whole value, such as one span of a list.
		if r.err != nil || !opens(byte(r.peek())) && r.junkOnThisLine() {
			r.rollBack(before)
		} else if len(r.set.Spans) > before.spans {
			sound++
		}
	}
	return sound
}

// junkOnThisLine reports whether more text follows the last value on its line.
func (s *scanner) junkOnThisLine() bool {
	rest := bytes.TrimLeft(s.dec.UnreadBuffer(), " \t\r")
	return len(rest) > 0 && rest[0] != '\n'
}

// skipRecord discards the rest of the current record.
func (s *scanner) skipRecord() error {
	var buffer [4096]byte
	for {
		s.mark = s.read
		if _, err := s.Read(buffer[:]); err == io.EOF || err == io.ErrUnexpectedEOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}
