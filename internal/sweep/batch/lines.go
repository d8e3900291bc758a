package batch

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
)

// Journals and shard files are text. Each line has eight hexadecimal digits (the CRC-32C of the rest), a space, and one
// of:
//
//	begin {"format": ..., "key": ...}   the first line
//	run POINT REPLICATION RECORD        one run
//	end N                               the last line of a shard with N runs

const format = "lightcone runs 1"

// header is the first line.
type header struct {
	Format string   `json:"format"`
	Key    string   `json:"key"`
	About  []string `json:"about"`
	Shard  Shard    `json:"shard"`

	// Only a journal has these. A finished shard has the same bytes on every machine.
	Version string `json:"version,omitempty"`
	Build   string `json:"build,omitempty"`
	RunsKey string `json:"runs_key,omitempty"`
}

func (t Task) header(s Shard) header {
	return header{Format: format, Key: t.Key, About: t.About, Shard: s}
}

// check returns an error unless the header belongs to shard s of the task.
func (h header) check(name string, t Task, s Shard) error {
	if h.Key == t.Key && h.Shard == s {
		return nil
	}
	d := Differences(h.About, t.About)
	if h.Shard != s {
		d = append(d, Difference{"part " + h.Shard.String(), "part " + s.String()})
	}
	if len(d) == 0 {
		d = []Difference{{"key " + h.Key, "key " + t.Key}}
	}
	return &MismatchError{name, d}
}

// entry is one run.
type entry struct {
	Job
	record []byte
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// room is a placeholder for a line's checksum.
const room = "........ "

// sealed fills in the checksum of the line that begins at start, and appends a newline.
func sealed(b []byte, start int) []byte {
	sum := checksum(b[start+len(room):])
	copy(b[start:], sum[:])
	return append(b, '\n')
}

func checksum(text []byte) (digits [8]byte) {
	sum := crc32.Checksum(text, castagnoli)
	for i := range digits {
		digits[i] = "0123456789abcdef"[sum>>(28-4*i)&15]
	}
	return digits
}

func appendRun(b []byte, e entry) []byte {
	start := len(b)
	b = append(b, room+"run "...)
	b = strconv.AppendInt(b, int64(e.Point), 10)
	b = append(b, ' ')
	b = strconv.AppendInt(b, int64(e.Replication), 10)
	b = append(b, ' ')
	b = append(b, e.record...)
	return sealed(b, start)
}

func appendHeader(b []byte, h header) []byte {
	start := len(b)
	data, err := json.Marshal(h)
	if err != nil {
		panic("batch: " + err.Error()) // a header has only strings and numbers
	}
	return sealed(append(append(b, room+"begin "...), data...), start)
}

func appendEnd(b []byte, n int) []byte {
	start := len(b)
	return sealed(strconv.AppendInt(append(b, room+"end "...), int64(n), 10), start)
}

// runs is the content of a journal or a shard file.
type runs struct {
	header     header
	entries    []entry
	unreadable int   // the number of unreadable lines, except at the end of the file
	good       int64 // the offset after the last readable line
	torn       bool  // the file continues after that offset
	ended      bool  // the last line is a correct "end" line
}

var errNoHeader = errors.New("its first line cannot be read")

// readRuns reads a journal or a shard file. It returns errNoHeader if the header is unreadable.
func readRuns(name string) (r runs, err error) {
	f, err := os.Open(name)
	if err != nil {
		return r, err
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 1<<16)
	first, size, err := readLine(in)
	if err != nil {
		return r, err
	}
	if text, ok := bytes.CutPrefix(first, []byte("begin ")); !ok || json.Unmarshal(text, &r.header) != nil || r.header.Format != format {
		return r, errNoHeader
	}
	r.good = size
	bad := 0
	for at := size; ; {
		line, size, err := readLine(in)
		if err != nil {
			return r, err
		}
		if size == 0 {
			r.torn = bad > 0
			return r, nil
		}
		at += size
		if !r.add(line) {
			bad++
			r.ended = false
			continue
		}
		r.unreadable += bad
		r.good, bad = at, 0
	}
}

// add parses a line, and reports whether it succeeded.
func (r *runs) add(line []byte) bool {
	if text, ok := bytes.CutPrefix(line, []byte("end ")); ok {
		n, err := strconv.Atoi(string(text))
		r.ended = n == len(r.entries)
		return err == nil
	}
	e, ok := parseRun(line)
	if ok {
		r.entries = append(r.entries, e)
		r.ended = false
	}
	return ok
}

func parseRun(line []byte) (entry, bool) {
	text, ok := bytes.CutPrefix(line, []byte("run "))
	if !ok {
		return entry{}, false
	}
	point, text, ok1 := bytes.Cut(text, []byte(" "))
	replication, record, ok2 := bytes.Cut(text, []byte(" "))
	p, err1 := strconv.Atoi(string(point))
	r, err2 := strconv.Atoi(string(replication))
	if !ok1 || !ok2 || err1 != nil || err2 != nil || p < 0 || r < 0 {
		return entry{}, false
	}
	return entry{Job{p, r}, record}, true
}

// readLine returns the text of a line and its size in bytes. The text is nil if the checksum is wrong or the newline is
// missing. The size is 0 at the end of the file.
func readLine(in *bufio.Reader) (text []byte, size int64, err error) {
	line, err := in.ReadBytes('\n')
	size = int64(len(line))
	switch {
	case err == io.EOF:
		return nil, size, nil
	case err != nil:
		return nil, 0, err
	case len(line) <= len(room) || line[len(room)-1] != ' ':
		return nil, size, nil
	}
	text = line[len(room) : len(line)-1]
	if checksum(text) != [8]byte(line) {
		return nil, size, nil
	}
	return text, size, nil
}

// ordered sorts the entries by point and replication, and removes duplicates. Duplicates with different records are an
// error.
func ordered(name string, entries []entry) ([]entry, error) {
	slices.SortStableFunc(entries, func(a, b entry) int { return a.compare(b.Job) })
	for i := 1; i < len(entries); i++ {
		if a, b := entries[i-1], entries[i]; a.Job == b.Job && !bytes.Equal(a.record, b.record) {
			return nil, &ChangedError{Name: name, Job: a.Job, Recorded: string(a.record), Got: string(b.record)}
		}
	}
	return slices.CompactFunc(entries, func(a, b entry) bool { return a.Job == b.Job }), nil
}

// fileError describes a failed operation on a file.
func fileError(name, what string, err error) error {
	var e *fs.PathError
	if errors.As(err, &e) {
		err = e.Err // the message already has the name
	}
	return fmt.Errorf("%s cannot be %s: %w", name, what, err)
}
