package meter

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Names of the metrics that count attempts and messages per operation.
const (
	AttemptsPerName = "attempts per operation"
	RetriedName     = "operations retried"
	MessagesName    = "messages per operation"
	BetweenName     = "messages between servers per operation"
)

// ManyRetried is the share of retried operations above which the retries shape a result.
const ManyRetried = 0.01

// Retried returns the share of the operations that went on after a failed attempt.
func Retried(c kv.Counts) declare.Measure {
	retried := min(c.Retried, c.Asked) // an operation of the warm-up may be retried after it
	return declare.Share(RetriedName, "of operations", float64(retried), float64(c.Asked)).As(measure.KindShare)
}

// Traffic is an observer that counts, from a given time on, the messages between distinct nodes and the attempts of
// newly issued operations. It leaves out the requests and replies that open sessions.
type Traffic struct {
	servers      sim.NodeID
	from         sim.Time
	all, between int // all messages, and those between servers

	attempts int
	asked    int
	first    []uint64 // by client: the ID of its first operation since from; 0 if none yet
}

// NewTraffic returns an observer for the given numbers of servers and clients. Clients are numbered after the servers.
func NewTraffic(servers, clients int, from sim.Time) *Traffic {
	return &Traffic{servers: sim.NodeID(servers), from: from, first: make([]uint64, clients)}
}

// Wants selects sends and notes.
func (c *Traffic) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Note }

// Observe counts a message, or an operation.
func (c *Traffic) Observe(e *sim.Event) {
	if e.Time < c.from {
		return
	}
	if e.Kind == sim.Note {
		if v, ok := e.Value.(kv.Invoked); ok {
			c.invoked(e.Node, v.ID)
		}
		return
	}
	if e.From == e.To || kv.OpensSession(e.Value) {
		return
	}
	c.all++
	if e.From < c.servers {
		if e.To < c.servers {
			c.between++
		}
		return
	}
	if q, ok := e.Value.(kv.Request); ok && c.first[e.From-c.servers] != 0 && q.ID >= c.first[e.From-c.servers] {
		c.attempts++
	}
}

func (c *Traffic) invoked(client sim.NodeID, id uint64) {
	if client < c.servers {
		return
	}
	c.asked++
	if f := &c.first[client-c.servers]; *f == 0 {
		*f = id
	}
}

// Measures returns the attempts and messages per client operation.
func (c *Traffic) Measures() []declare.Measure {
	return []declare.Measure{
		declare.Share(AttemptsPerName, "attempts", float64(c.attempts), float64(c.asked)).As(measure.KindAmount),
		declare.Share(MessagesName, "messages", float64(c.all), float64(c.asked)).As(measure.KindAmount),
		declare.Share(BetweenName, "messages", float64(c.between), float64(c.asked)).As(measure.KindAmount),
	}
}
