// Package lock implements a lease-based lock. Node 0 grants it to the first node that requests it, for a limited time.
package lock

import (
	"time"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// A node sends a Request for the lock, and node 0 responds with a Grant if the lock is free.
type (
	Request struct{ At sim.Local } // on the requester's clock
	Grant   struct{ Requested sim.Local }
)

// Process is the server on node 0, and a client on every other node.
type Process struct {
	Params
	Holds  bool       // whether this client was ever granted the lock
	Until  sim.Local  // when the lease expires, on this node's clock
	Grants int        // how many leases the server has granted
	holder sim.NodeID // the client that was granted the latest lease
}

func (p *Process) Init(env *sim.Env) {
	p.Until = after(env.Now(), p.Lease) // The server may have granted a lease just before it crashed.
	p.Timeout(env, nil)
}

func (p *Process) Timeout(env *sim.Env, _ any) {
	if env.ID() != 0 {
		env.Send(0, Request{env.Now()})
		env.After(p.Every, nil)
	}
}

func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Request:
		if env.Now() >= p.Until || p.holder == from {
			p.holder, p.Until, p.Grants = from, after(env.Now(), p.Lease), p.Grants+1
			env.Send(from, Grant{m.At})
		}
	case Grant:
		p.Holds, p.Until = true, after(m.Requested, p.Lease) // The server starts counting later, so its lease expires later.
		if p.Bug == "late" {
			p.Until = after(env.Now(), p.Lease)
		}
	}
}

// Inspect is optional. It gives the web page the fields to show on this node's card.
func (p *Process) Inspect() sim.State {
	fields := brief.Fields("lease", "none")
	if p.Holds || p.Grants > 0 {
		fields = brief.Fields("lease ends", brief.Time(p.Until))
	}
	return sim.State{Fields: fields}
}

func after(t sim.Local, d time.Duration) sim.Local { return t + sim.Local(d) }
