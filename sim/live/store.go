package live

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// store is a node's durable state, in one file. The file has a line with its format, a frame with all values, a frame for
// each sync, and then zeros. A crash keeps or loses the writes of a frame together.
//
// The zeros are written beforehand. A sync then has no new length to store, and a crash cannot expose garbage that would look
// like damage.
type store struct {
	path   string
	dir    *os.File // locked
	file   *os.File
	out    *encoder
	buffer []byte
	room   int // the zeros that are left

	owner       string
	incarnation int
	values      map[string]any
}

// commit is the content of a frame. Only the first has an owner and an incarnation.
type commit struct {
	Owner       string
	Incarnation int
	Writes      []write
}

type write struct {
	Key   string
	Value any // nil removes the key
}

const (
	stateFile = "state"
	maxState  = 1 << 30 // bytes, for all values together
)

// fileSize returns the length of a file whose first frame ends at some offset. It is part of the format.
func fileSize(firstEnd int) int { return 2*firstEnd + 128<<10 }

// openStore reads a node's state, and durably begins its next incarnation.
func openStore(cfg Config) (*store, error) {
	s := &store{path: filepath.Join(cfg.Dir, stateFile), owner: fmt.Sprintf("%v of the cluster %q", cfg.ID, cfg.Cluster), values: map[string]any{}}
	err := s.load(cfg)
	if err == nil {
		err = s.compact() // it also replaces any data that an earlier process has left only in the page cache
	}
	if err != nil {
		s.close()
		return nil, fmt.Errorf("live: %w", err)
	}
	return s, nil
}

func (s *store) load(cfg Config) (err error) {
	if cfg.FirstStart {
		if err := makeDir(cfg.Dir); err != nil {
			return err
		}
	}
	var data []byte
	if s.dir, err = lockDir(cfg.Dir); err == nil {
		data, err = os.ReadFile(s.path)
	}
	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case isMissing && cfg.FirstStart:
		return nil
	case isMissing:
		return fmt.Errorf("%s has no state; set Config.FirstStart only if %v has never run, since it would otherwise forget its promises", cfg.Dir, cfg.ID)
	case err != nil:
		return err
	}
	first, err := replay(data, s.apply)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", s.path, err)
	case first.Owner != s.owner:
		return fmt.Errorf("%s belongs to %s, want the directory of %s", cfg.Dir, first.Owner, s.owner)
	case cfg.FirstStart:
		return fmt.Errorf("%s has the state of an earlier start; restart the node without Config.FirstStart", cfg.Dir)
	}
	s.incarnation = first.Incarnation + 1
	return nil
}

// makeDir durably creates a private directory, unless it exists.
func makeDir(path string) error {
	path, err := filepath.Abs(path)
	if _, missing := os.Stat(path); err != nil || !errors.Is(missing, fs.ErrNotExist) {
		return err
	}
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	if err := os.Mkdir(path, 0o700); err != nil && !errors.Is(err, fs.ErrExist) { // another node may share a parent
		return err
	}
	parent, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer parent.Close()
	return parent.Sync()
}

func (s *store) apply(writes []write) {
	for _, w := range writes {
		if w.Value == nil {
			delete(s.values, w.Key)
		} else {
			s.values[w.Key] = w.Value
		}
	}
}

// commit makes some writes durable. The store must not be used after an error.
func (s *store) commit(writes []write) error {
	s.apply(writes)
	if err := s.append(writes); err != nil {
		return fmt.Errorf("live: storing the state in %s: %w", s.path, err)
	}
	return nil
}

func (s *store) append(writes []write) (err error) {
	if s.buffer, err = s.out.append(s.buffer[:0], commit{Writes: writes}); err != nil {
		return err
	}
	if s.room -= len(s.buffer); s.room < 0 {
		return s.compact()
	}
	if _, err := s.file.Write(s.buffer); err != nil {
		return err
	}
	return syncData(s.file)
}

// compact replaces the file with one that has only the current values.
func (s *store) compact() error {
	all := commit{Owner: s.owner, Incarnation: s.incarnation}
	all.Writes = make([]write, 0, len(s.values))
	for key, value := range s.values { // the keys are distinct, so their order does not matter
		all.Writes = append(all.Writes, write{key, value})
	}
	s.out = newEncoder(maxState)
	first, err := s.out.append([]byte(formatLine), all)
	if err != nil {
		return err
	}
	s.room = fileSize(len(first)) - len(first)

	s.file.Close()
	temporary := s.path + ".new"
	if s.file, err = createFile(temporary, first, s.room); err != nil {
		os.Remove(temporary) // it may have filled the disk
		return err
	}
	if err := os.Rename(temporary, s.path); err != nil {
		return err
	}
	return s.dir.Sync()
}

// createFile returns a durable file with some data and then zeros, at which the next write begins.
func createFile(path string, data []byte, zeros int) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	if _, err := file.Write(data); err != nil {
		return file, err
	}
	if _, err := file.WriteAt(make([]byte, zeros), int64(len(data))); err != nil {
		return file, err
	}
	return file, file.Sync()
}

// close accepts files that were never opened. Every write has been synced, so an error would mean nothing.
func (s *store) close() {
	s.file.Close()
	s.dir.Close()
}
