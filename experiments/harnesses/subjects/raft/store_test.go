package raft

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// store is a raft.LogStore and raft.StableStore in one append-only file. Each change is one record with a length and a
// checksum, and becomes visible once it is synced.
type store struct {
	writing sync.Mutex // held until a record is synced and applied
	file    *os.File

	mu      sync.Mutex
	logs    map[uint64]*raft.Log
	values  map[string][]byte
	onWrite func(record) // called with each record once it is durable
}

// record is an atomic change to a store.
type record struct {
	Append []*raft.Log `json:",omitempty"`
	Delete *[2]uint64  `json:",omitempty"` // the first and last index
	Key    string      `json:",omitempty"`
	Value  []byte      `json:",omitempty"`
}

const headerSize = 8

// openStore replays the file and cuts off a torn last record.
func openStore(name string, onWrite func(record)) (*store, error) {
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	s := &store{file: file, logs: map[uint64]*raft.Log{}, values: map[string][]byte{}, onWrite: onWrite}
	end := 0
	for rest := data; len(rest) >= headerSize; rest = data[end:] {
		size, sum, body := int(binary.BigEndian.Uint32(rest)), binary.BigEndian.Uint32(rest[4:]), rest[headerSize:]
		if size == 0 || size > len(body) || crc32.ChecksumIEEE(body[:size]) != sum {
			break
		}
		var r record
		if err := json.Unmarshal(body[:size], &r); err != nil {
			return nil, err
		}
		s.apply(r)
		end += headerSize + size
	}
	return s, errors.Join(file.Truncate(int64(end)), file.Sync(), syncDir())
}

// syncDir makes the entries of the working directory durable.
func syncDir() error {
	dir, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func (s *store) write(r record) error {
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	header := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(len(body))), crc32.ChecksumIEEE(body))
	s.writing.Lock()
	defer s.writing.Unlock()
	if _, err := s.file.Write(append(header, body...)); err != nil {
		return err
	}
	if err := s.file.Sync(); err != nil {
		return err
	}
	s.apply(r)
	s.onWrite(r)
	return nil
}

func (s *store) apply(r record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range r.Append {
		s.logs[l.Index] = new(*l)
	}
	if r.Delete != nil {
		maps.DeleteFunc(s.logs, func(i uint64, _ *raft.Log) bool { return r.Delete[0] <= i && i <= r.Delete[1] })
	}
	if r.Key != "" {
		s.values[r.Key] = r.Value
	}
}

// bounds returns the first and last index, or zeros if the log is empty.
func (s *store) bounds() (first, last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if all := slices.Collect(maps.Keys(s.logs)); len(all) > 0 {
		return slices.Min(all), slices.Max(all)
	}
	return 0, 0
}

func (s *store) FirstIndex() (uint64, error) {
	first, _ := s.bounds()
	return first, nil
}

func (s *store) LastIndex() (uint64, error) {
	_, last := s.bounds()
	return last, nil
}

func (s *store) GetLog(index uint64, out *raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	l, ok := s.logs[index]
	if !ok {
		return raft.ErrLogNotFound
	}
	*out = *l
	return nil
}

// lastConfiguration returns the last configuration entry, or nil.
func (s *store) lastConfiguration() (last *raft.Log) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.logs {
		if l.Type == raft.LogConfiguration && (last == nil || l.Index > last.Index) {
			last = l
		}
	}
	return last
}

func (s *store) StoreLog(l *raft.Log) error       { return s.StoreLogs([]*raft.Log{l}) }
func (s *store) StoreLogs(logs []*raft.Log) error { return s.write(record{Append: logs}) }

func (s *store) DeleteRange(first, last uint64) error {
	return s.write(record{Delete: &[2]uint64{first, last}})
}

func (s *store) Set(key, value []byte) error { return s.write(record{Key: string(key), Value: value}) }

func (s *store) Get(key []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[string(key)], nil
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, value))
}

func (s *store) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if value == nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), err
}

// termKey is where the library stores its term. Old versions have no method that returns the term without blocking.
const termKey = "CurrentTerm"

func (s *store) term() uint64 {
	term, _ := s.GetUint64([]byte(termKey))
	return term
}

// snapshotStore is the library's file snapshot store, and notes how far a server's snapshots may reach.
type snapshotStore struct {
	raft.SnapshotStore
	node *node
}

func (s snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, cIndex uint64, t raft.Transport) (raft.SnapshotSink, error) {
	for highest := &s.node.snapshotIndex[s.node.id]; ; {
		if old := highest.Load(); highest.CompareAndSwap(old, max(old, index)) {
			return s.SnapshotStore.Create(version, index, term, c, cIndex, t)
		}
	}
}
