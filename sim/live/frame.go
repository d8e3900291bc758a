package live

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// A connection and a file are each one gob stream, with a frame for each value:
//
//	mark, length of the content, checksum of the content, checksum of those three, content, mark
//
// The marks are not zero, so that no end of a frame looks like a sector that was never written.
const (
	mark       = 0xc5
	headerSize = 1 + 4 + 4 + 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

var (
	errTooLarge = errors.New("too large")
	errDamaged  = errors.New("damaged frame")
)

// An encoder makes frames. It must not be used after an error.
type encoder struct {
	limit   int // for the content of a frame
	content bytes.Buffer
	gob     *gob.Encoder
}

func newEncoder(limit int) *encoder {
	e := &encoder{limit: limit}
	e.gob = gob.NewEncoder(&e.content)
	return e
}

// append adds the frame of a value to some bytes.
func (e *encoder) append(frames []byte, v any) ([]byte, error) {
	e.content.Reset()
	if err := e.gob.Encode(v); err != nil {
		return frames, fmt.Errorf("%w; see live.Register", err)
	}
	content := e.content.Bytes()
	if len(content) > e.limit {
		return frames, fmt.Errorf("%w: %d bytes, want at most %d", errTooLarge, len(content), e.limit)
	}
	return appendFrame(frames, content), nil
}

func appendFrame(frames, content []byte) []byte {
	start := len(frames)
	frames = append(frames, mark)
	frames = binary.BigEndian.AppendUint32(frames, uint32(len(content)))
	frames = binary.BigEndian.AppendUint32(frames, checksum(content))
	frames = binary.BigEndian.AppendUint32(frames, checksum(frames[start:]))
	return append(append(frames, content...), mark)
}

// contentSize returns the length in the header at the start of b, or false if no header is there.
func contentSize(b []byte) (size int64, ok bool) {
	if len(b) < headerSize || b[0] != mark || checksum(b[:9]) != binary.BigEndian.Uint32(b[9:]) {
		return 0, false
	}
	return int64(binary.BigEndian.Uint32(b[1:])), true
}

// A decoder reads frames. It must not be used after an error.
type decoder struct {
	r       io.Reader
	limit   int
	content bytes.Buffer
	gob     *gob.Decoder
}

func newDecoder(r io.Reader, limit int) *decoder {
	d := &decoder{r: r, limit: limit}
	d.gob = gob.NewDecoder(&d.content)
	return d
}

// decode reads a value, and returns the size of its frame. It returns io.EOF only between frames.
func (d *decoder) decode(v any) (int, error) {
	var header [headerSize]byte
	if n, err := io.ReadFull(d.r, header[:]); err != nil {
		return 0, incomplete(n, err)
	}
	size, ok := contentSize(header[:])
	switch {
	case !ok:
		return 0, fmt.Errorf("%w: it has no valid header", errDamaged)
	case size > int64(d.limit):
		return 0, fmt.Errorf("frame %w: %d bytes, want at most %d", errTooLarge, size, d.limit)
	}
	d.content.Reset()
	if n, err := io.CopyN(&d.content, d.r, size+1); err != nil { // the buffer grows only with what really arrives
		return 0, incomplete(headerSize+int(n), err)
	}
	last := d.content.Bytes()[size]
	d.content.Truncate(int(size))
	if last != mark || checksum(d.content.Bytes()) != binary.BigEndian.Uint32(header[5:]) {
		return 0, fmt.Errorf("%w: wrong checksum", errDamaged)
	}
	if err := d.gob.Decode(v); err != nil {
		return 0, fmt.Errorf("cannot decode a frame: %v; see live.Register", err)
	}
	return headerSize + int(size) + 1, nil
}

func incomplete(have int, err error) error {
	if have == 0 {
		return err
	}
	return fmt.Errorf("%w: it ends after %d bytes: %v", errDamaged, have, err)
}
