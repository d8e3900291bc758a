// Package tso models PD's timestamp oracle. The leader holds a lease in etcd (node 0), saves the end of a window there,
// and hands out timestamps below it. A background update can write the timestamp into memory after the leader has
// resigned and cleared it.
package tso

import (
	"fmt"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

const (
	beat   = 50 * time.Millisecond
	lease  = 200 * time.Millisecond
	window = 5
	client = sim.NodeID(3)
)

type (
	Campaign struct{ At sim.Local }
	Granted  struct {
		At   sim.Local
		Term int
	}
	Sync   struct{ Term int }
	Synced struct{ Term, From, To int }
	Save   struct{ Term, Next, To int }
	Saved  struct{ Term, Next, To int }
	Get    struct{ ID int }
	Stamp  struct{ ID, Physical, Logical int }
)

type etcd struct {
	holder      sim.NodeID
	until       sim.Local
	term, saved int
}

func (e *etcd) Init(*sim.Env)         {}
func (e *etcd) Timeout(*sim.Env, any) {}
func (e *etcd) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case Campaign:
		if e.holder == 0 || env.Now() >= e.until {
			e.holder, e.term = from, e.term+1
		}
		if e.holder == from {
			e.until = env.Now() + sim.Local(lease)
			env.Send(from, Granted{m.At, e.term})
		}
	case Sync:
		if m.Term == e.term {
			e.saved += window
			env.Send(from, Synced{m.Term, e.saved - window + 1, e.saved})
		}
	case Save:
		if m.Term == e.term {
			e.saved = max(e.saved, m.To)
			env.Send(from, Saved(m))
		}
	}
}

type pd struct {
	fixed             bool
	started           sim.Local
	leader, synced    bool
	term              int
	until             sim.Local
	physical, logical int // a physical time of 0 means that there is none in memory
	limit             int
}

func (p *pd) Init(env *sim.Env) { p.started = env.Now(); p.Timeout(env, nil) }

func (p *pd) resign() { p.leader, p.synced, p.physical, p.logical = false, false, 0, 0 }

func (p *pd) Timeout(env *sim.Env, _ any) {
	if p.leader && env.Now() >= p.until {
		p.resign()
	}
	env.Send(0, Campaign{env.Now()})
	switch {
	case !p.leader:
	case !p.synced:
		env.Send(0, Sync{p.term})
	case p.physical < p.limit:
		p.physical, p.logical = p.physical+1, 0
	default:
		env.Send(0, Save{p.term, p.physical + 1, p.physical + window})
	}
	env.After(beat, nil)
}

func (p *pd) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case Granted:
		if m.Term < p.term || m.At < p.started || env.Now() >= m.At+sim.Local(lease) {
			return
		}
		if p.leader && m.Term > p.term {
			p.resign()
		}
		if !p.leader {
			env.Send(0, Sync{m.Term})
		}
		p.leader, p.term, p.until = true, m.Term, m.At+sim.Local(lease)
	case Synced:
		if p.leader && !p.synced && m.Term == p.term {
			p.synced, p.physical, p.logical, p.limit = true, m.From, 0, m.To
		}
	case Saved:
		if p.fixed && p.physical == 0 { // Fix: an update does not bring back a timestamp that was cleared.
			return
		}
		if m.Next > p.physical {
			p.physical, p.logical, p.limit = m.Next, 0, m.To
		}
	case Get:
		if p.leader && env.Now() < p.until && p.physical != 0 {
			p.logical++
			env.Send(from, Stamp{m.ID, p.physical, p.logical})
		}
	}
}

// tidb asks for one timestamp at a time, and panics if they go back, as the real client does.
type tidb struct {
	id   int
	last Stamp
}

func (c *tidb) Init(env *sim.Env) { c.Timeout(env, nil) }
func (c *tidb) Timeout(env *sim.Env, _ any) {
	c.id++
	env.Send(1, Get{c.id})
	env.Send(2, Get{c.id})
	env.After(20*time.Millisecond, nil)
}

func (c *tidb) Receive(_ *sim.Env, _ sim.NodeID, msg sim.Message) {
	if m := msg.(Stamp); m.ID == c.id && m.ID > c.last.ID {
		if m.Physical < c.last.Physical || m.Physical == c.last.Physical && m.Logical <= c.last.Logical {
			panic(fmt.Sprintf("timestamp fallback: %d.%d after %d.%d", m.Physical, m.Logical, c.last.Physical, c.last.Logical))
		}
		c.last = m
	}
}

// Hunt hunts the model, with its bug or with the fix.
func Hunt(t testing.TB, fixed bool) {
	simtest.Hunt(t, sim.Config{Nodes: 4, New: func(id sim.NodeID) sim.Process {
		switch id {
		case 0:
			return &etcd{}
		case client:
			return &tidb{}
		}
		return &pd{fixed: fixed}
	}, Properties: []sim.Property{property.NoPanics()}}, simtest.HuntOptions{Also: simtest.Everyday, BoundedClocks: true, NoDuplicates: true, FIFOLinks: true, NeverCrash: []sim.NodeID{0, client}})
}
