package raft

import (
	"encoding/json"
	"io"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim/check"
)

// state is the replicated key-value map.
type state struct {
	Values map[string]string
	Count  int // the number of commands applied
}

// fsm is the state machine. Its commands are values of check.Op in JSON.
type fsm struct {
	node     *node
	restores atomic.Int32 // counts calls to Restore
	closed   atomic.Bool  // Shutdown has returned

	mu    sync.Mutex
	state state
}

// response is the result of a command.
type response struct {
	check.Result
	position int // among all commands, from 0
}

// work sometimes takes time, as a real state machine does. Every method that the library calls does some.
func (f *fsm) work(p float64) {
	if rand.Float64() < p {
		time.Sleep(rand.N(f.node.fsmDelay + 1))
	}
	if f.closed.Load() {
		f.node.fail(shutdownStops, "a call is still running")
	}
}

func (f *fsm) Apply(l *raft.Log) any {
	var op check.Op
	if err := json.Unmarshal(l.Data, &op); err != nil {
		panic(err)
	}
	f.work(0.1)
	f.mu.Lock()
	r := response{position: f.state.Count}
	f.state.Count++
	if op.Kind == check.Put {
		f.state.Values[op.Key] = op.Value
	} else {
		r.Value, r.Found = f.state.Values[op.Key]
	}
	f.mu.Unlock()
	f.node.applied(r.position, l)
	return r
}

// read returns a copy of the state.
func (f *fsm) read() state {
	f.mu.Lock()
	defer f.mu.Unlock()
	return state{maps.Clone(f.state.Values), f.state.Count}
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.work(1)
	return f.read(), nil
}

func (f *fsm) Restore(r io.ReadCloser) error {
	var s state
	if err := json.NewDecoder(r).Decode(&s); err != nil {
		return err
	}
	f.work(1)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = s
	f.restores.Add(1)
	return nil
}

func (s state) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }
func (s state) Release()                             {}

// batchingFSM implements raft.BatchingFSM in the versions that have it.
type batchingFSM struct{ *fsm }

func (f batchingFSM) ApplyBatch(logs []*raft.Log) []any {
	responses := make([]any, len(logs))
	for i, l := range logs {
		if l.Type == raft.LogCommand {
			responses[i] = f.Apply(l)
		}
	}
	return responses
}
