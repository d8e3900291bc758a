package live

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

const (
	formatName = "lightcone live "
	formatLine = formatName + "1\n"
)

// replay passes the writes of a file to a function, and returns its first commit. It drops a torn tail, and refuses any
// other damage.
func replay(data []byte, apply func([]write)) (first commit, _ error) {
	if !bytes.HasPrefix(data, []byte(formatLine)) {
		line, _, _ := bytes.Cut(data, []byte("\n"))
		if version, ok := bytes.CutPrefix(line, []byte(formatName)); ok {
			return first, fmt.Errorf("at byte 0: the file has format %.10q, want 1; use the version of lightcone that wrote it", version)
		}
		return first, errors.New("at byte 0: the file is damaged, or not the state of a node")
	}
	in := newDecoder(bytes.NewReader(data[len(formatLine):]), maxState)
	for offset := len(formatLine); ; {
		var c commit
		size, err := in.decode(&c)
		isFirst := offset == len(formatLine) // that frame was synced before the file got its name
		switch {
		case !isFirst && (err == io.EOF || errors.Is(err, errDamaged) && isTorn(data, offset)):
			return first, nil
		case err != nil:
			return first, fmt.Errorf("at byte %d: %w", offset, err)
		case isFirst && len(data) != fileSize(offset+size):
			return first, fmt.Errorf("at byte %d: the file ends, want %d bytes", len(data), fileSize(offset+size))
		case isFirst:
			first = c
		}
		apply(c.Writes)
		offset += size
	}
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
