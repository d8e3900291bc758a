package planted

import (
	"sync"
	"sync/atomic"
	"time"
)

// Replica appends entries to a log, and sends heartbeats until it has stopped.
type Replica struct {
	proposals     chan proposal
	loopDone      chan struct{}
	stopHeartbeat chan struct{}
	heartbeats    atomic.Int64

	mu      sync.Mutex
	applied []int
}

type proposal struct {
	entry    int
	accepted chan struct{}
}

// StartReplica starts a replica. The caller must stop it.
func StartReplica(heartbeatInterval time.Duration) *Replica {
	r := &Replica{
		proposals:     make(chan proposal),
		loopDone:      make(chan struct{}),
		stopHeartbeat: make(chan struct{}),
	}
	go r.applyLoop()
	go r.heartbeatLoop(heartbeatInterval)
	return r
}

// Propose returns when the replica has accepted the entry. The replica applies the entry later.
func (r *Replica) Propose(entry int) {
	p := proposal{entry: entry, accepted: make(chan struct{})}
	r.proposals <- p
	<-p.accepted
}

// Stop waits for the accepted entries to be applied, and returns them.
func (r *Replica) Stop() []int {
	defer close(r.stopHeartbeat)
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.proposals)
	// Bug: Stop waits for the loop while it holds the lock that the loop needs. If Stop takes the lock after the
	// last entry is accepted and before it is applied, both block. The heartbeat ticker keeps the process busy.
	<-r.loopDone
	return r.applied
}

func (r *Replica) applyLoop() {
	defer close(r.loopDone)
	for p := range r.proposals {
		close(p.accepted)
		r.mu.Lock()
		r.applied = append(r.applied, p.entry)
		r.mu.Unlock()
	}
}

func (r *Replica) heartbeatLoop(interval time.Duration) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			r.heartbeats.Add(1)
		case <-r.stopHeartbeat:
			return
		}
	}
}
