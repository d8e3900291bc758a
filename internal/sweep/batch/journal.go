package batch

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/release"
)

// journal is a file to which runs are appended as they finish.
type journal struct {
	name string
	f    *os.File
	size int64 // the total size of the complete lines
	buf  []byte

	unsaved atomic.Bool   // whether some appended data is not yet synced
	stop    chan struct{} // closed to stop the goroutine that syncs
	stopped sync.WaitGroup
	lost    chan error // receives the error of a failed sync
}

// thisBuild is a variable for the tests.
var thisBuild = release.Build

// openJournal opens or creates the journal of a work directory, and returns its runs. It truncates a torn last line. If
// earlier lines are unreadable, it rewrites the journal without them.
func openJournal(dir string, t Task, s Shard) (*journal, runs, error) {
	name := filepath.Join(dir, journalFile)
	info, err := os.Stat(name)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		h := t.header(s)
		h.Version = release.Version
		h.Build = thisBuild()
		h.RunsKey = t.RunsKey
		if err := writeRuns(name, filepath.Join(dir, freshFile), h, nil, false); err != nil {
			return nil, runs{}, err
		}
	}
	kept, err := readRuns(name)
	if err != nil {
		return nil, runs{}, fmt.Errorf("%s cannot be read: %w; remove %s to begin anew", name, err, dir)
	}
	if kept.serve(t) {
		kept.header.Key = t.Key
	}
	if err := kept.header.check(name, t, s); err != nil {
		return nil, runs{}, err
	}
	// A protocol is compiled into the program, so the key misses an edit of its code. The runs of an earlier version must still
	// open, and their results say that they are older.
	if h := kept.header; h.Version == release.Version && h.Build != thisBuild() {
		return nil, runs{}, &MismatchError{name, []Difference{{"the program's build " + h.Build, "the program's build " + thisBuild()}}}
	}
	if kept.unreadable > 0 {
		if kept, err = cleaned(name, filepath.Join(dir, freshFile), kept); err != nil {
			return nil, runs{}, err
		}
	}
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err == nil && kept.torn {
		err = f.Truncate(kept.good)
	}
	if err == nil {
		_, err = f.Seek(kept.good, 0)
	}
	if err != nil {
		return nil, runs{}, fileError(name, "written", err)
	}
	j := &journal{name: name, f: f, size: kept.good, stop: make(chan struct{}), lost: make(chan error, 1)}
	j.stopped.Go(j.saveNowAndThen)
	return j, kept, nil
}

// serve reports whether the runs of a journal are those of a task.
func (r *runs) serve(t Task) bool {
	if r.header.Key == t.Key {
		return true
	}
	hasSameRunsKey := t.RunsKey != "" && r.header.RunsKey == t.RunsKey
	return hasSameRunsKey && (len(r.entries) == 0 || again(journalFile, t, r.entries[0]) == nil)
}

// HoldsOtherTask reports whether a work directory has a journal that [Run] would not resume because it belongs to another task.
func HoldsOtherTask(dir string, t Task) bool {
	kept, err := readRuns(filepath.Join(dir, journalFile))
	return err == nil && !kept.serve(t)
}

// HoldsTask reports whether a work directory has a journal that [Run] would resume.
func HoldsTask(dir string, t Task) bool {
	kept, err := readRuns(filepath.Join(dir, journalFile))
	return err == nil && kept.serve(t)
}

// cleaned rewrites a journal without its unreadable lines.
func cleaned(name, fresh string, kept runs) (runs, error) {
	if err := writeRuns(name, fresh, kept.header, kept.entries, false); err != nil {
		return runs{}, err
	}
	again, err := readRuns(name)
	if err != nil {
		return runs{}, fileError(name, "read", err)
	}
	again.unreadable = kept.unreadable
	return again, nil
}

// append adds runs. After an error the file has its previous content, and no more runs may be appended.
func (j *journal) append(list []entry) error {
	select {
	case err := <-j.lost:
		return fileError(j.name, "brought to the disk", err)
	default:
	}
	j.buf = j.buf[:0]
	for _, e := range list {
		j.buf = appendRun(j.buf, e)
	}
	if _, err := j.f.Write(j.buf); err != nil {
		_ = j.f.Truncate(j.size) // if this fails too, the torn line is removed when the file is next opened
		return fileError(j.name, "written", err)
	}
	j.size += int64(len(j.buf))
	j.unsaved.Store(true)
	return nil
}

// saveEvery is how often the journal is synced.
const saveEvery = time.Second

// saveNowAndThen syncs the journal periodically, so that a power failure loses few runs.
func (j *journal) saveNowAndThen() {
	tick := time.NewTicker(saveEvery)
	defer tick.Stop()
	for {
		select {
		case <-j.stop:
			return
		case <-tick.C:
		}
		if err := j.save(); err != nil {
			j.lost <- err
			return
		}
	}
}

// save syncs the journal if it has changed.
func (j *journal) save() error {
	if !j.unsaved.Swap(false) {
		return nil
	}
	return j.f.Sync()
}

func (j *journal) close() error {
	close(j.stop)
	j.stopped.Wait()
	var lost error
	select {
	case lost = <-j.lost: // data from a failed sync is lost, even if the next sync succeeds
	default:
	}
	if err := errors.Join(lost, j.save(), j.f.Close()); err != nil {
		return fileError(j.name, "brought to the disk", err)
	}
	return nil
}

// writeRuns atomically writes a journal or a shard file. It writes to temp, which must be in the same directory, and
// renames it.
func writeRuns(name, temp string, h header, entries []entry, ended bool) error {
	f, err := os.Create(temp)
	if err != nil {
		return fileError(name, "written", err)
	}
	err = writeLines(f, h, entries, ended)
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(temp, name)
	}
	if err != nil {
		_ = os.Remove(temp)
		return fileError(name, "written", err)
	}
	_ = atomicfile.SyncDir(filepath.Dir(name)) // the file is in place, even if its folder cannot be opened
	return nil
}

func writeLines(f *os.File, h header, entries []entry, ended bool) error {
	b := appendHeader(nil, h)
	for _, e := range entries {
		b = appendRun(b, e)
		if len(b) >= 1<<16 {
			if _, err := f.Write(b); err != nil {
				return err
			}
			b = b[:0]
		}
	}
	if ended {
		b = appendEnd(b, len(entries))
	}
	_, err := f.Write(b)
	return err
}
