package spans

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
)

// The limits of a Set.
const (
	MaxSpans   = 5_000_000
	MaxBytes   = 8 << 30  // of all files together, after decompression
	MaxValue   = 16 << 20 // bytes in one JSON string, number or run of white space
	MaxNesting = 100      // levels of JSON objects and arrays
)

// limitError reports input beyond a limit. It ends the reading of all files.
type limitError struct{ error }

func tooLarge() error {
	return limitError{fmt.Errorf("the input is larger than %d GiB, want less: export a shorter period", MaxBytes>>30)}
}

// scanner walks a stream of JSON values. After the first error, its methods do nothing until nextRecord.
type scanner struct {
	in    *records
	dec   *jsontext.Decoder
	err   error
	total *int64 // bytes read from all files
	read  int64  // bytes read from this file
	lines int    // line breaks in those bytes
	mark  int64  // the value of read when the last token began
}

var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

func newScanner(in *bufio.Reader, total *int64) *scanner {
	s := &scanner{in: &records{in: in}, total: total}
	s.dec = jsontext.NewDecoder(s, lenient...)
	return s
}

// nextRecord moves on after a record has been read to its end, and reports whether there is another.
func (s *scanner) nextRecord() bool {
	if !s.in.next() {
		return false
	}
	s.err = nil
	s.dec.Reset(s, lenient...)
	return true
}

// Read supplies the decoder with input, and enforces the limits on size.
func (s *scanner) Read(p []byte) (int, error) {
	switch {
	case *s.total > MaxBytes:
		return 0, tooLarge()
	case s.read-s.mark > MaxValue:
		return 0, limitError{fmt.Errorf("a JSON value is longer than %d MiB, want less: remove it", MaxValue>>20)}
	}
	n, err := s.in.Read(p[:min(len(p), 1<<16)])
	s.read += int64(n)
	*s.total += int64(n)
	s.lines += bytes.Count(p[:n], []byte("\n"))
	return n, err
}

// line returns the number of the line with the error, or else of the current line.
func (s *scanner) line() int {
	unread := s.dec.UnreadBuffer()
	if e, ok := errors.AsType[*jsontext.SyntacticError](s.err); ok {
		unread = unread[min(max(e.ByteOffset-s.dec.InputOffset(), 0), int64(len(unread))):]
	}
	return s.lines + 1 - bytes.Count(unread, []byte("\n"))
}

func (s *scanner) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

// peek returns the kind of the next token, or 0 after an error or at the end of the input.
func (s *scanner) peek() jsontext.Kind {
	if s.err != nil {
		return 0
	}
	s.mark = s.read
	kind := s.dec.PeekKind()
	if kind == 0 {
		_, s.err = s.dec.ReadToken()
	}
	return kind
}

// delimiter reads a bracket or a brace.
func (s *scanner) delimiter() {
	if s.err == nil {
		_, s.err = s.dec.ReadToken()
	}
	if s.dec.StackDepth() > MaxNesting {
		s.fail(limitError{fmt.Errorf("the JSON is nested more than %d levels deep, want an export of traces", MaxNesting)})
	}
}

// object calls member with each key of an object. member either reads the value and returns true, or returns false to
// skip it. The key is valid until the value is read. Any value other than an object is skipped.
func (s *scanner) object(member func(key []byte) bool) {
	if s.peek() != '{' {
		s.skip()
		return
	}
	for s.delimiter(); s.peek() == '"'; {
		if key := s.scalar(); s.err == nil && !member(key) {
			s.skip()
		}
	}
	s.delimiter()
}

// array calls element to read each element of an array. Any other value is skipped.
func (s *scanner) array(element func()) {
	if s.peek() != '[' {
		s.skip()
		return
	}
	for s.delimiter(); s.peek() != ']' && s.err == nil; {
		element()
	}
	s.delimiter()
}

// member calls read for the value of one key of an object, and skips the others.
func (s *scanner) member(name string, read func()) {
	s.object(func(key []byte) bool {
		if string(key) != name {
			return false
		}
		read()
		return true
	})
}

func (s *scanner) skip() {
	switch s.peek() {
	case 0:
	case '{':
		s.object(func([]byte) bool { return false })
	case '[':
		s.array(s.skip)
	default:
		_, s.err = s.dec.ReadToken()
	}
}

// scalar returns the content of a string, or a number or a Boolean as written. It returns nothing for other values.
// The result is valid until the next read.
func (s *scanner) scalar() []byte {
	kind := s.peek()
	if kind != '"' && kind != '0' && kind != 't' && kind != 'f' {
		s.skip()
		return nil
	}
	v, err := s.dec.ReadValue()
	if s.err = err; err != nil || kind != '"' {
		return v
	}
	if bytes.IndexByte(v, '\\') < 0 {
		return v[1 : len(v)-1]
	}
	text, _ := jsontext.AppendUnquote(nil, v) // invalid UTF-8 has been replaced
	return text
}

func (s *scanner) text() string { return string(s.scalar()) }

const microsecond = 1000

// maxTime bounds times and durations in nanoseconds, so that the sum of two cannot overflow. It is in the year 2116.
const maxTime = math.MaxInt64 / 2

// time reads a number of units, written as a number or a string, and returns nanoseconds. It returns -1 if the value
// is not a number from 0 to maxTime.
func (s *scanner) time(unit int64) int64 {
	text := strings.TrimSpace(s.text())
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n >= 0 && n < maxTime/unit {
		return n * unit
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil && f >= 0 && f*float64(unit) < maxTime {
		return int64(f)*unit + int64(math.Round((f-math.Floor(f))*float64(unit)))
	}
	return -1
}
