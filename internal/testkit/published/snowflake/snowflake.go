package snowflake

import (
	"math"
	"time"

	"lightcone/sim"
)

// The workers are the servers, and two clients follow them.
const (
	Nodes   = 4
	Servers = 2
)

// Params configures the protocol. The zero value has the bug.
type Params struct {
	Fix bool // a refused request leaves the sequence number alone
}

// New is the process factory.
func (p Params) New(id sim.NodeID) sim.Process {
	if id < Servers {
		return &worker{fix: p.Fix}
	}
	return &client{}
}

// Next requests an ID. The response is an ID or Refused.
type (
	Next    struct{ N int }
	Refused struct{}
	ID      struct {
		Milli    int64
		Worker   sim.NodeID
		Sequence int
	}
)

type worker struct {
	fix      bool
	last     int64 // the millisecond of the last ID
	sequence int
	issued   []ID // only for the property
}

func (w *worker) Init(*sim.Env) { w.last = math.MinInt64 } // a simulated wall clock can be negative

func (w *worker) Timeout(*sim.Env, any) {}

func (w *worker) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	now := time.Duration(env.Wall()).Milliseconds()
	switch {
	case now == w.last:
		w.sequence++
	case now < w.last && w.fix:
		// Fix: the sequence number still belongs to the last millisecond.
	default:
		// Bug: this also runs if the clock has gone back.
		w.sequence = 0
	}
	if now < w.last {
		env.Notef("refuses: the clock is %d ms behind", w.last-now)
		env.Send(from, Refused{})
		return
	}
	w.last = now
	id := ID{Milli: now, Worker: env.ID(), Sequence: w.sequence}
	w.issued = append(w.issued, id)
	env.Send(from, id)
}

// client sends a request to a random worker about once a millisecond.
type client struct{ requests int }

func (c *client) Init(env *sim.Env) { c.Timeout(env, nil) }

func (c *client) Timeout(env *sim.Env, _ any) {
	c.requests++
	env.Send(sim.NodeID(env.Rand().IntN(Servers)), Next{N: c.requests})
	env.After(time.Duration(100+env.Rand().IntN(1800))*time.Microsecond, nil)
}

func (c *client) Receive(*sim.Env, sim.NodeID, sim.Message) {}
