package live

import (
	"errors"
	"os"
	"slices"
)

// maxFileFrame is the most content that a node puts into a frame of its file.
const maxFileFrame = 1 << 20

// fileSize returns the length of a file whose first commit ends at some offset. It is part of the format.
func fileSize(firstEnd int64) int64 { return 2*firstEnd + 128<<10 }

var (
	errNoRoom = errors.New("the file is full")
	zeros     [64 << 10]byte
)

// stateWriter writes the frames of a state file.
type stateWriter struct {
	file       *os.File
	frame      []byte
	end        int64 // of the last frame
	size       int64 // of the file with its zeros
	isReserved bool  // the first commit is complete, and the zeros follow it
}

// createState begins a file. The caller writes the first commit, and then calls reserve.
func createState(path string) (*stateWriter, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	_, err = file.WriteString(formatLine)
	return &stateWriter{file: file, end: int64(len(formatLine))}, err
}

// reserve writes the zeros for later commits, and makes the file durable.
func (w *stateWriter) reserve() error {
	w.size = fileSize(w.end)
	w.isReserved = true
	for at := w.end; at < w.size; at += int64(len(zeros)) {
		if _, err := w.file.WriteAt(zeros[:min(int64(len(zeros)), w.size-at)], at); err != nil {
			return err
		}
	}
	return w.file.Sync()
}

// Write appends frames with some content. After reserve, they are durable when it returns.
func (w *stateWriter) Write(content []byte) (written int, _ error) {
	for part := range slices.Chunk(content, maxFileFrame) {
		if err := w.writeFrame(part); err != nil {
			return written, err
		}
		written += len(part)
	}
	return written, nil
}

func (w *stateWriter) writeFrame(content []byte) error {
	w.end += int64(frameSize(len(content)))
	if w.isReserved && w.end > w.size {
		return errNoRoom
	}
	w.frame = appendFrame(w.frame[:0], content)
	if _, err := w.file.Write(w.frame); err != nil || !w.isReserved {
		return err
	}
	// Each frame is synced before the next is written, since replay takes damage before the last frame for a fault of the disk.
	return syncData(w.file)
}

// close accepts nil.
func (w *stateWriter) close() {
	if w != nil {
		w.file.Close()
	}
}
