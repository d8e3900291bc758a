package planted

import (
	"os"
	"strconv"
	"sync/atomic"
	"time"
)

// Checkpoint keeps a consumer's offset in a file, and saves it at a fixed interval.
type Checkpoint struct {
	path    string
	offset  atomic.Int64
	stop    chan struct{}
	stopped chan struct{}
}

// OpenCheckpoint starts the periodic saves. The caller must close the checkpoint.
func OpenCheckpoint(path string, interval time.Duration) *Checkpoint {
	c := &Checkpoint{
		path:    path,
		stop:    make(chan struct{}),
		stopped: make(chan struct{}),
	}
	go c.autosave(interval)
	return c
}

// Advance records that one more message was consumed.
func (c *Checkpoint) Advance() {
	c.offset.Add(1)
}

// Save replaces the file atomically.
func (c *Checkpoint) Save() error {
	temporary := c.path + ".tmp"
	offset := strconv.FormatInt(c.offset.Load(), 10)
	if err := os.WriteFile(temporary, []byte(offset), 0o600); err != nil {
		return err
	}
	// Bug: two goroutines write one file. If a periodic save runs while the caller's Save is here, it renames the
	// shared temporary file, and this rename fails.
	return os.Rename(temporary, c.path)
}

// Close stops the periodic saves.
func (c *Checkpoint) Close() {
	close(c.stop)
	<-c.stopped
}

func (c *Checkpoint) autosave(interval time.Duration) {
	defer close(c.stopped)
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			_ = c.Save() // The next tick tries again.
		case <-c.stop:
			return
		}
	}
}
