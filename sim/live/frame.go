package live

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// A connection and a file each carry one stream of package codec, in frames:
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

// readFrame replaces the content of a buffer with that of the next frame. It returns io.EOF only between frames.
func readFrame(r io.Reader, content *bytes.Buffer, limit int) error {
	var header [headerSize]byte
	if n, err := io.ReadFull(r, header[:]); err != nil {
		return incomplete(n, err)
	}
	size, ok := contentSize(header[:])
	switch {
	case !ok:
		return fmt.Errorf("%w: it has no valid header", errDamaged)
	case size > int64(limit):
		return fmt.Errorf("frame %w: %d bytes, want at most %d", errTooLarge, size, limit)
	}
	content.Reset()
	if n, err := io.CopyN(content, r, size+1); err != nil { // the buffer grows only with what really arrives
		return incomplete(headerSize+int(n), err)
	}
	last := content.Bytes()[size]
	content.Truncate(int(size))
	if last != mark || checksum(content.Bytes()) != binary.BigEndian.Uint32(header[5:]) {
		return fmt.Errorf("%w: wrong checksum", errDamaged)
	}
	return nil
}

// frameSize returns the length of a frame with that many bytes of content.
func frameSize(content int) int { return headerSize + content + 1 }

func incomplete(have int, err error) error {
	if have == 0 {
		return err
	}
	return fmt.Errorf("%w: it ends after %d bytes: %v", errDamaged, have, err)
}
