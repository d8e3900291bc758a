package live

import (
	"bytes"
	"fmt"
	"io"

	"lightcone/sim/live/internal/codec"
)

// maxIdleBuffer is the largest buffer that a connection keeps for its next messages.
const maxIdleBuffer = 1 << 20

// An encoder makes a frame of each value for a connection. It must not be used after an error.
type encoder struct {
	content boundedBuffer
	stream  *codec.Encoder
}

// newEncoder takes the limit for the content of a frame.
func newEncoder(limit int) *encoder {
	e := &encoder{content: boundedBuffer{limit: limit}}
	e.stream = codec.NewEncoder(&e.content)
	return e
}

// append adds the frame of a value to some bytes.
func (e *encoder) append(frames []byte, v any) ([]byte, error) {
	defer recycle(&e.content.buffer)
	if err := e.stream.Encode(v); err != nil {
		return frames, err
	}
	if e.content.size > e.content.limit {
		return frames, fmt.Errorf("%w: %d bytes, want at most %d", errTooLarge, e.content.size, e.content.limit)
	}
	e.content.size = 0
	return appendFrame(frames, e.content.buffer.Bytes()), nil
}

// boundedBuffer only counts what exceeds its limit.
type boundedBuffer struct {
	buffer      bytes.Buffer
	size, limit int
}

func (b *boundedBuffer) Write(data []byte) (int, error) {
	if b.size += len(data); b.size <= b.limit {
		b.buffer.Write(data)
	}
	return len(data), nil
}

func (b *boundedBuffer) WriteString(s string) (int, error) {
	if b.size += len(s); b.size <= b.limit {
		b.buffer.WriteString(s)
	}
	return len(s), nil
}

// recycle empties a buffer, and frees it if it is large.
func recycle(b *bytes.Buffer) {
	b.Reset()
	if b.Cap() > maxIdleBuffer {
		*b = bytes.Buffer{}
	}
}

// A decoder reads the values of a connection. It must not be used after an error.
type decoder struct {
	r       io.Reader
	limit   int
	content bytes.Buffer
	stream  *codec.Decoder
}

func newDecoder(r io.Reader, limit int) *decoder {
	d := &decoder{r: r, limit: limit}
	d.stream = codec.NewDecoder(&d.content)
	return d
}

// decode reads a value, and returns the size of its frame. It returns io.EOF only between frames.
func (d *decoder) decode(v any) (int, error) {
	defer recycle(&d.content)
	if err := readFrame(d.r, &d.content, d.limit); err != nil {
		return 0, err
	}
	size := d.content.Len()
	if err := d.stream.Decode(v, int64(size)); err != nil {
		return 0, fmt.Errorf("cannot decode a frame: %v", err)
	}
	return frameSize(size), nil
}
