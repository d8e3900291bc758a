package replstore

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"time"
)

// snapshot is the state of the store after an entry.
type snapshot struct {
	position
	Values   map[string]string
	Sessions map[string]session
}

// loadSnapshot reads the snapshot file. Without one, it returns the state before the first entry.
func loadSnapshot(path string) (*snapshot, error) {
	s := &snapshot{Values: map[string]string{}, Sessions: map[string]session{}}
	data, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return s, nil
	case err != nil:
		return nil, err
	case !decode(data, s):
		return nil, fmt.Errorf("%w: %s has a wrong checksum", ErrCorrupt, path)
	}
	// The last process may have been killed before it synced the name.
	return s, syncParent(path)
}

func (r *Replica) saveSnapshot(s *snapshot) {
	must(replaceFile(r.snapshotPath, encode(s)))
	must(syncParent(r.snapshotPath))
}

// restore replaces the replica's state with a snapshot.
func (r *Replica) restore(s *snapshot) {
	r.snapshot = s
	r.commit = s.Index
	r.applied = s.Index
	r.values = maps.Clone(s.Values)
	if r.sessions == nil || r.config.Bug != StaleSessions {
		r.sessions = maps.Clone(s.Sessions)
	}
	r.reportValues()
}

// maintain takes snapshots and checks the snapshot file, in the background.
func (r *Replica) maintain() {
	scrub := time.Tick(r.config.Scrub)
	for {
		select {
		case <-r.snapshotDue:
			r.takeSnapshot()
		case <-scrub:
			r.scrub()
		}
	}
}

func (r *Replica) needsSnapshot() bool { return r.applied-r.snapshot.Index >= r.config.SnapshotEvery }

// takeSnapshot saves the state and compacts the log. The replica keeps serving while the snapshot is written.
func (r *Replica) takeSnapshot() {
	r.snapshotMu.Lock()
	defer r.snapshotMu.Unlock()
	s := r.capture()
	if s == nil {
		return
	}
	if r.config.Bug == EarlyCompaction {
		r.compact(s)
	}
	r.config.at("saving snapshot")
	r.saveSnapshot(s)
	r.compact(s)
	log.Printf("took snapshot %d", s.Index)
}

// capture copies the state. It returns nil if a recent snapshot has made a new one unnecessary.
func (r *Replica) capture() *snapshot {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.needsSnapshot() {
		return nil
	}
	s := &snapshot{position: r.log.position(r.applied), Values: maps.Clone(r.values)}
	if r.config.Bug == SplitSnapshot {
		// The mistaken idea is to let requests in between two long copies.
		r.mu.Unlock()
		r.config.at("copying")
		r.mu.Lock()
	}
	s.Sessions = maps.Clone(r.sessions)
	return s
}

// compact removes the entries that a snapshot covers, except for a few that a slow follower may still need.
func (r *Replica) compact(s *snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.snapshot = s
	if index := s.Index - r.config.Trailing; index > r.log.base.Index {
		r.log.compact(r.log.position(index))
	}
}

// scrub rewrites the snapshot file if it has decayed, while the replica still has a copy in memory.
func (r *Replica) scrub() {
	r.snapshotMu.Lock()
	defer r.snapshotMu.Unlock()
	data, err := os.ReadFile(r.snapshotPath)
	_, intact := unframe(data)
	r.config.at("scrubbing")
	r.mu.Lock()
	s := r.snapshot
	r.mu.Unlock()
	if s.Index > 0 && (err != nil || !intact) {
		log.Printf("repairing snapshot %d", s.Index)
		r.saveSnapshot(s)
	}
}

// onInstall catches up from the leader's snapshot.
func (r *Replica) onInstall(req request) response {
	first, second := &r.snapshotMu, &r.mu
	if r.config.Bug == LockOrder {
		first, second = second, first
	}
	first.Lock()
	defer first.Unlock()
	second.Lock()
	defer second.Unlock()
	if !r.follow(req) {
		return response{Term: r.term()}
	}
	if s := req.Snapshot; s.Index > r.commit {
		// The snapshot must be durable before the log gives up the entries that it replaces.
		must(replaceFile(r.snapshotPath, encode(s)))
		if r.config.Bug != UnsyncedInstall {
			must(syncParent(r.snapshotPath))
		}
		r.log.compact(s.position)
		r.restore(s)
		log.Printf("installed snapshot %d", s.Index)
		r.config.at("installed")
	}
	return response{OK: true, Term: r.term(), Match: req.Snapshot.Index}
}
