package quorum

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// operation is a register read or write in progress.
type operation struct {
	id      uint64
	client  sim.NodeID
	request uint64
	window  uint64 // the request's Window
	op      kv.Op
	timer   sim.Timer
	again   sim.Timer

	asked  sim.Local // with a backlog: when its requests were last sent
	resent bool      // with a backlog: they were copies

	storing bool // in the second phase
	got     Set  // the servers that have responded in this phase
	best    []Version
}

func (o *operation) number() uint64    { return o.id }
func (o *operation) about() string     { return o.op.Key }
func (o *operation) writes() bool      { return o.op.Kind == kv.Put }
func (o *operation) clone() *operation { c := *o; return &c }
