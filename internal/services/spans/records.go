package spans

import (
	"bufio"
	"bytes"
	"io"
	"strings"
)

// headSize is the number of bytes by which the beginnings of two lines are compared.
const headSize = 10

// records splits a stream at the lines that begin a top-level JSON value, such as the lines of JSON Lines, so that a
// damaged record does not affect the next. It holds no record in memory. Read returns io.EOF at the end of each.
type records struct {
	in        *bufio.Reader
	head      string // the first bytes of the current record; empty before its first Read
	last      byte   // its last byte so far that is not white space
	lineStart bool   // the next byte begins a line
	zeros     int64  // the number of zero bytes that were skipped
	err       error  // what ended the stream
}

// next moves on after Read has returned io.EOF, and reports whether there is another record.
func (r *records) next() bool {
	r.head = ""
	return r.err == nil
}

func (r *records) Read(p []byte) (int, error) {
	if r.head == "" {
		r.skipZeros()
	}
	if r.err != nil {
		return 0, r.err
	}
	head, err := r.in.Peek(headSize)
	switch {
	case len(head) == 0:
		r.err = err
		return 0, err
	case r.head == "":
		r.head = string(head)
	case head[0] == 0, r.lineStart && r.begins(head):
		return 0, io.EOF
	}
	text, _ := r.in.Peek(min(r.in.Buffered(), len(p)))
	text = text[:untilOpeningLine(text)]
	text, _, _ = bytes.Cut(text, []byte{0})
	if trimmed := bytes.TrimRight(text, " \t\r\n"); len(trimmed) > 0 {
		r.last = trimmed[len(trimmed)-1]
	}
	r.lineStart = bytes.HasSuffix(text, []byte("\n"))
	return r.in.Discard(copy(p, text))
}

// skipZeros discards the zero bytes before a record. A file has such a hole if it was truncated while its writer kept
// the offset, as in a log rotation, or if its host crashed. JSON has no zero bytes, so a hole always ends a record.
func (r *records) skipZeros() {
	for r.err == nil {
		if _, r.err = r.in.Peek(1); r.err != nil {
			return
		}
		text, _ := r.in.Peek(r.in.Buffered())
		n := len(text) - len(bytes.TrimLeft(text, "\x00"))
		if n == 0 {
			return
		}
		_, r.err = r.in.Discard(n)
		r.zeros += int64(n)
		if r.zeros > MaxBytes {
			r.err = tooLarge()
		}
	}
}

func opens(c byte) bool { return c == '{' || c == '[' }

// untilOpeningLine returns the length of the text before the next line that begins with a brace or a bracket.
func untilOpeningLine(text []byte) int {
	for n := 0; ; {
		i := bytes.IndexByte(text[n:], '\n')
		if i < 0 {
			return len(text)
		}
		if n += i + 1; n == len(text) || opens(text[n]) {
			return n
		}
	}
}

// begins reports whether a line with the given first bytes begins a new record.
func (r *records) begins(head []byte) bool {
	if !opens(head[0]) {
		return false
	}
	if !strings.ContainsRune("[,:", rune(r.last)) {
		return true
	}
	// A value may follow here, as in a list with one item per line. If the line begins as the record did, the record
	// was cut off instead. Jaeger's traces are the exception, since they begin as their spans do.
	first := string(head)
	return first == r.head && !strings.ContainsRune(first, '\n') && !strings.HasPrefix(first, `{"traceID`)
}
