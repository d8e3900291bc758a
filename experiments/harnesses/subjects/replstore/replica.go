package replstore

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// Replica is one server of the store.
type Replica struct {
	id           int
	config       Config
	snapshotPath string
	snapshotDue  chan struct{}

	// snapshotMu guards the snapshot file, so that an old snapshot cannot replace a newer one. It is taken before mu.
	snapshotMu sync.Mutex

	mu       sync.Mutex
	changed  *sync.Cond // signals a change of leading, commit, applied or a follower's round
	log      *wal
	snapshot *snapshot // the latest one, which is immutable; its index is at least the log's base
	commit   int
	applied  int
	values   map[string]string
	sessions map[string]session // by client
	campaign time.Time          // when to start an election, unless a leader is heard first

	leading   bool
	followers []*follower
	first     int                   // the index of the leader's first entry in its term
	round     int                   // counts reads, each of which needs a new confirmation of leadership
	waiters   map[int]chan response // the leader's pending writes, by log index
}

// Open recovers a replica from a directory, which must exist.
func Open(dir string, id int, config Config) (*Replica, error) {
	r := &Replica{
		id:           id,
		config:       config,
		snapshotPath: filepath.Join(dir, "snap", "snapshot"),
		snapshotDue:  make(chan struct{}, 1),
		waiters:      map[int]chan response{},
	}
	r.changed = sync.NewCond(&r.mu)
	for peer, address := range config.Replicas {
		if peer != id {
			r.followers = append(r.followers, &follower{address: address, wake: make(chan struct{}, 1)})
		}
	}
	if err := os.MkdirAll(filepath.Dir(r.snapshotPath), 0o755); err != nil {
		return nil, err
	}
	s, err := loadSnapshot(r.snapshotPath)
	if err != nil {
		return nil, err
	}
	if r.log, err = openWAL(filepath.Join(dir, "wal"), &r.config); err != nil {
		return nil, err
	}
	if r.log.base.Index > s.Index {
		r.log.file.Close()
		return nil, fmt.Errorf("%w: the log starts after entry %d, but the snapshot ends at %d", ErrCorrupt, r.log.base.Index, s.Index)
	}
	if !r.log.has(s.position) {
		// The last process stopped while it was installing this snapshot.
		r.log.compact(s.position)
	}
	log.Printf("recovered snapshot %d and the log up to %d in term %d", s.Index, r.log.last().Index, r.term())
	if config.OnRecover != nil {
		config.OnRecover(r.log.last().Index)
	}
	r.restore(s)
	return r, nil
}

// Serve runs the replica for the rest of the process's life. It returns only if the listener fails.
func (r *Replica) Serve(listener net.Listener) error {
	r.postponeCampaign()
	go r.watchLeader()
	go r.applyCommitted()
	go r.maintain()
	for _, f := range r.followers {
		go r.replicate(f)
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go r.serveConn(conn)
	}
}

func (r *Replica) serveConn(conn net.Conn) {
	defer conn.Close()
	decoder := json.NewDecoder(conn)
	encoder := json.NewEncoder(conn)
	for {
		var req request
		if decoder.Decode(&req) != nil {
			return
		}
		if encoder.Encode(r.handle(req)) != nil {
			return
		}
	}
}

func (r *Replica) handle(req request) response {
	switch {
	case req.Kind == "vote":
		return r.onVote(req)
	case req.Kind == "append":
		return r.onAppend(req)
	case req.Kind == "install":
		return r.onInstall(req)
	case req.Command.Op == "get":
		return r.read(req.Command.Key)
	default:
		return r.write(req.Command)
	}
}

func (r *Replica) term() int { return r.log.ballot.Term }

func (r *Replica) quorum() int { return len(r.config.Replicas)/2 + 1 }

// signal wakes the goroutine that waits on a channel with a buffer of one.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
