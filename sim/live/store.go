package live

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"lightcone/sim/live/internal/codec"
)

// store is a node's durable state, in one file. The file has a line with its format, a commit with all values, a commit for
// each batch of writes, and then zeros. A crash keeps or loses the writes of a commit together.
//
// Each commit begins a frame, and a large one takes several. So no buffer grows with the state, and the state has no limit.
//
// The zeros are written beforehand. A sync then has no new length to store, and a crash cannot expose garbage that would look
// like damage.
type store struct {
	path   string
	dir    *os.File // locked
	file   *stateWriter
	buffer *bufio.Writer  // collects the content of the file's next frame
	out    *codec.Encoder // writes to buffer

	owner       string
	incarnation int
	values      map[string]any
}

// commit is a unit of the file. Only the first has an owner and an incarnation.
type commit struct {
	Owner       string
	Incarnation int
	Writes      []write
}

type write struct {
	Key   string
	Value any // nil removes the key
}

const stateFile = "state"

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
	var file *os.File
	if s.dir, err = lockDir(cfg.Dir); err == nil {
		file, err = os.Open(s.path)
	}
	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case isMissing && cfg.FirstStart:
		return nil
	case isMissing:
		return fmt.Errorf("%s has no state; set Config.FirstStart only if %v has never run, since it would otherwise forget its promises", cfg.Dir, cfg.ID)
	case err != nil:
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	first, err := replay(io.NewSectionReader(file, 0, info.Size()), s.apply)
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

func (s *store) append(writes []write) error {
	err := s.encode(commit{Writes: writes})
	if errors.Is(err, errNoRoom) { // the file may now end in a part of the commit, as after a crash
		return s.compact()
	}
	return err
}

func (s *store) encode(c commit) error {
	if err := s.out.Encode(c); err != nil {
		return err
	}
	return s.buffer.Flush()
}

// compact replaces the file with one that has only the current values.
func (s *store) compact() error {
	temporary := s.path + ".new"
	if err := s.create(temporary); err != nil {
		os.Remove(temporary) // it may have filled the disk
		return err
	}
	if err := os.Rename(temporary, s.path); err != nil {
		return err
	}
	return s.dir.Sync()
}

// create continues the store in a new, durable file.
func (s *store) create(path string) (err error) {
	all := commit{Owner: s.owner, Incarnation: s.incarnation}
	all.Writes = make([]write, 0, len(s.values))
	for key, value := range s.values { // the keys are distinct, so their order does not matter
		all.Writes = append(all.Writes, write{key, value})
	}
	s.file.close()
	if s.file, err = createState(path); err != nil {
		return err
	}
	if s.buffer == nil {
		s.buffer = bufio.NewWriterSize(s.file, maxFileFrame)
	}
	s.buffer.Reset(s.file)
	s.out = codec.NewEncoder(s.buffer)
	if err := s.encode(all); err != nil {
		return err
	}
	return s.file.reserve()
}

// close accepts files that were never opened. Every write has been synced, so an error would mean nothing.
func (s *store) close() {
	s.file.close()
	s.dir.Close()
}
