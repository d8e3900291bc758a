package live

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"

	"lightcone/sim/live/internal/codec"
)

const (
	formatName = "lightcone live "
	formatLine = formatName + "2\n"
	gobLine    = formatName + "1\n" // that format has a frame of encoding/gob for each commit
)

// replay passes the writes of a file to a function, and returns its first commit without the writes. It drops a torn tail, and
// refuses any other damage.
func replay(file *io.SectionReader, apply func([]write)) (first commit, _ error) {
	frames := &stateReader{file: file, in: bufio.NewReader(file)}
	decode, err := frames.readFormat()
	if err != nil {
		return first, fmt.Errorf("at byte 0: %w", err)
	}
	for isFirst := true; ; isFirst = false {
		var c commit
		switch err := decode(&c); {
		case errors.Is(err, errTail) && !isFirst: // the first commit was synced before the file got its name
			return first, nil
		case err != nil:
			return first, fmt.Errorf("at byte %d: %w", frames.start, err)
		case isFirst && file.Size() != fileSize(frames.end):
			return first, fmt.Errorf("at byte %d: the file ends, want %d bytes", file.Size(), fileSize(frames.end))
		case isFirst:
			first = commit{Owner: c.Owner, Incarnation: c.Incarnation}
		}
		apply(c.Writes)
	}
}

// stateReader reads the contents of a file's frames as one stream.
type stateReader struct {
	file       *io.SectionReader
	in         *bufio.Reader // reads file
	content    bytes.Buffer  // the rest of the current frame
	start, end int64         // of that frame in the file
}

// errTail says that only zeros are left, or a write that a crash has torn.
var errTail = errors.New("the data ends")

// readFormat reads the first line, and returns the function that decodes a commit of that format.
func (r *stateReader) readFormat() (decode func(*commit) error, _ error) {
	line, err := r.in.ReadSlice('\n')
	if err != nil && err != io.EOF && err != bufio.ErrBufferFull {
		return nil, err
	}
	r.end = int64(len(line))
	switch string(line) {
	case formatLine:
		stream := codec.NewDecoder(r)
		return func(c *commit) error { return stream.Decode(c, r.file.Size()) }, nil
	case gobLine:
		stream := codec.NewGobDecoder()
		return func(c *commit) error {
			if err := r.nextFrame(); err != nil {
				return err
			}
			return stream.Decode(r.content.Bytes(), c)
		}, nil
	}
	if version, ok := bytes.CutPrefix(bytes.TrimSpace(line), []byte(formatName)); ok {
		return nil, fmt.Errorf("the file has format %.10q, want 1 or 2; use the version of lightcone that wrote it", version)
	}
	return nil, errors.New("the file is damaged, or not the state of a node")
}

func (r *stateReader) Read(b []byte) (int, error) {
	if err := r.fill(); err != nil {
		return 0, err
	}
	return r.content.Read(b)
}

func (r *stateReader) ReadByte() (byte, error) {
	if err := r.fill(); err != nil {
		return 0, err
	}
	return r.content.ReadByte()
}

func (r *stateReader) fill() error {
	for r.content.Len() == 0 {
		if err := r.nextFrame(); err != nil {
			return err
		}
	}
	return nil
}

func (r *stateReader) nextFrame() error {
	r.start = r.end
	err := readFrame(r.in, &r.content, math.MaxInt32)
	r.end += int64(frameSize(r.content.Len()))
	if err == io.EOF {
		return errTail
	}
	if !errors.Is(err, errDamaged) {
		return err
	}
	tail, failed := readTail(r.file, r.start-r.start%sectorSize)
	if failed != nil {
		return failed
	}
	if isTorn(tail, int(r.start%sectorSize)) {
		return errTail
	}
	return err
}

// readTail returns a file from the start of some sector on. Of the zeros at the end, which may be half of the file, it keeps
// only enough to show that they are there.
func readTail(file *io.SectionReader, from int64) ([]byte, error) {
	block := make([]byte, len(zeros))
	end := from
	for at := from; at < file.Size(); at += int64(len(block)) {
		n, err := file.ReadAt(block, at)
		if err != nil && err != io.EOF {
			return nil, err
		}
		if !bytes.Equal(block[:n], zeros[:n]) {
			end = at + int64(n)
		}
	}
	tail := make([]byte, min(end+2*sectorSize, file.Size())-from)
	_, err := io.ReadFull(io.NewSectionReader(file, from, int64(len(tail))), tail)
	return tail, err
}

// sectorSize is the least that a disk writes at once.
const sectorSize = 512

// isTorn reports whether a crash during a write explains the damaged frame at some offset. No frame may follow it, and it must
// have a sector that was never written. Any other frame may have been acknowledged.
func isTorn(data []byte, offset int) bool {
	size, hasHeader := contentSize(data[offset:])
	end := offset + headerSize
	if hasHeader {
		end = int(min(int64(end)+size+1, int64(len(data))))
	}
	for i := end; i < len(data); i++ {
		if _, isFrame := contentSize(data[i:]); isFrame || hasHeader && data[i] != 0 {
			return false
		}
	}
	for start := offset; start < min(end, len(data)); {
		next := min(start-start%sectorSize+sectorSize, len(data))
		if len(bytes.TrimLeft(data[start:next], "\x00")) == 0 {
			return true
		}
		start = next
	}
	return false
}
