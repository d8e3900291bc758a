package etcdraft

import (
	"crypto/rand" //det:ok raft samples its election timeouts from crypto/rand.Reader, which this file replaces
	"io"
	"runtime" //det:ok to tell raft's reads from those of other callers
	"strings"
	"sync"        //det:ok worlds run in parallel, and share crypto/rand.Reader
	"sync/atomic" //det:ok other code may read from the source at any time

	"lightcone/sim"
)

// go.etcd.io/raft samples its election timeouts from crypto/rand.Reader, which is global and nondeterministic. draws
// replaces it with a source that gives raft the stream of the node whose handler is running, and gives other callers
// the original reader. If raft reads from it outside a handler, it panics.
var draws = install()

// source is the crypto/rand.Reader of any program that imports etcdraft.
type source struct {
	running sync.Mutex               // held by the running handler, since raft cannot say which node is asking
	stream  atomic.Pointer[sim.Rand] // the random stream of that handler's node
	system  io.Reader                // the original reader, for all other callers
}

func install() *source {
	s := &source{system: rand.Reader}
	rand.Reader = s //det:ok set once, before main; each world sees only its own nodes' streams
	return s
}

// lend makes r the source of raft's random numbers until back is called. Simulations on other goroutines block in lend
// until then.
func (s *source) lend(r *sim.Rand) {
	s.running.Lock()
	s.stream.Store(r)
}

func (s *source) back() {
	s.stream.Store(nil)
	s.running.Unlock()
}

// Read fills b with random bytes. Reads by raft come from the lent stream.
func (s *source) Read(b []byte) (int, error) {
	if !calledByRaft() {
		return s.system.Read(b)
	}
	r := s.stream.Load()
	if r == nil {
		panic("etcdraft: raft drew a random number outside a handler")
	}
	for i := range b {
		b[i] = byte(r.Uint64())
	}
	return len(b), nil
}

// calledByRaft reports whether the caller is raft's lockedRand, through rand.Int and io.ReadFull.
func calledByRaft() bool {
	var pcs [8]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for {
		f, more := frames.Next()
		if strings.HasPrefix(f.Function, "go.etcd.io/raft/v3.(*lockedRand)") {
			return true
		}
		if !more {
			return false
		}
	}
}
