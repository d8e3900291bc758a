package network

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// Certifier is a sim.Observer that checks that the network satisfied a [Claim] during a run, and otherwise identifies
// the first message that violated it.
//
//	model := network.Synchronous{Inner: network.LAN(), Delta: time.Second}
//	certifier := network.NewCertifier(model.Claim())
//	... run a world with Network: model, Observers: {certifier}, ending at end ...
//	err := certifier.Err(end) // nil, or a *Breach
//
// Each delivery must be within the bound, and every message that was due before the end must have arrived. No message
// may be lost unless the claim allows it. With FIFO, no message may be overtaken by a later one on its link.
//
// Process failures are not blamed on the network. A message is excused if its receiver was down or either end omitted
// it. Time spent waiting at a paused receiver does not count. Once a node has been slow, no late delivery to it counts,
// and once it has lied, no late or overtaken message from it does. Partitions are blamed on the network, so a message lost to one
// violates the claim, as does a message removed by an edit of the run. For a node with a processor, see [Certifier.HasProcessor].
//
// Use a new certifier for each run. It takes 40 bytes per message.
type Certifier struct {
	claim     Claim
	sent      []certified // in record order
	checked   int         // the number of messages in sent that have fallen due and been checked
	pauses    []pause     // by node
	delivered map[link]uint64
	breach    *Breach
}

// certified tracks one message.
type certified struct {
	record   uint64 // its Send record
	at       sim.Time
	k        uint64
	from, to sim.NodeID
	lost     sim.Cause // why the network lost a copy, if it did
	arrived  bool      // a copy arrived
	excused  bool      // a copy was lost in an allowed way
	byLiar   bool      // its sender had lied, and may have delayed it or an earlier message on its link
}

// pause is the latest pause of a node.
type pause struct {
	now   bool
	until sim.Time // when the previous pause ended
	slow  bool     // the node has been slow (sim.Slow)
	lied  bool     // the node has been Byzantine (sim.Lie)

	processor bool // see HasProcessor
}

// waits reports whether messages may wait at the node.
func (p *pause) waits() bool { return p.now || p.slow || p.processor }

// NewCertifier returns a certifier for one run.
func NewCertifier(c Claim) *Certifier {
	return &Certifier{claim: c, delivered: make(map[link]uint64)}
}

// HasProcessor says, before the run, that a node has a sim.Processor. A message to that node has arrived once it is in the
// processor's queue, and is excused if the queue is full. A message that the node has not handled by the end of the run
// may be in that queue, so it is not checked.
func (c *Certifier) HasProcessor(node sim.NodeID) { c.pause(node).processor = true }

// Property returns the claim as an invariant, so that a run ends at its first breach. Err must still be called after
// the run.
func (c *Certifier) Property() sim.Property {
	check := func(sim.View) error { return c.verdict() }
	return sim.Property{Name: c.claim.String(), Mode: sim.Always, Check: check}
}

// Observe records an event.
func (c *Certifier) Observe(e *sim.Event) {
	c.checkDue(e.Time)
	switch e.Kind {
	case sim.Send:
		c.sent = append(c.sent, certified{record: e.ID, at: e.Time, k: e.K, from: e.From, to: e.To, byLiar: c.pause(e.From).lied})
	case sim.Deliver:
		c.onDeliver(e)
	case sim.Drop:
		c.onDrop(e)
	case sim.Paused:
		c.pause(e.Node).now = true
	case sim.Crashed:
		c.pause(e.Node).now = false
	case sim.Resumed:
		p := c.pause(e.Node)
		p.now, p.until = false, e.Time
	case sim.Custom:
		if e.Impairment.Starts() && e.Impairment.Type == sim.Slowed {
			c.pause(e.Node).slow = true
		}
		if e.Impairment.Starts() && e.Impairment.Type == sim.Lying {
			c.pause(e.Node).lied = true
		}
	}
}

func (c *Certifier) onDeliver(e *sim.Event) {
	m := c.find(e.Link)
	if m == nil {
		return
	}
	m.arrived = true
	if m.byLiar {
		return
	}
	arrived := e.Time.Add(-e.Waited - e.Worked)
	if due, p := c.claim.Due(m.at), c.pause(m.to); arrived > due && p.until != arrived && !p.slow {
		c.breaks(m, arrived, 0)
		c.breach.arrived(m, arrived)
	}
	if c.claim.FIFO {
		c.inOrder(m, e.Time)
	}
}

// inOrder checks that no message sent later arrived earlier on the link.
func (c *Certifier) inOrder(m *certified, now sim.Time) {
	l := link{m.from, m.to}
	if last := c.delivered[l]; last > m.record {
		c.breaks(m, now, last)
		return
	}
	c.delivered[l] = m.record
}

func (c *Certifier) onDrop(e *sim.Event) {
	m := c.find(e.Link)
	switch {
	case m == nil:
	case e.Cause == sim.Dead, e.Cause == sim.Omission, e.Cause == sim.Overflow && c.pause(m.to).processor && e.Time > m.at: // a link overflows at the send
		m.excused = true
	case c.claim.EarlyLoss && m.at < c.claim.GST:
		m.excused = true
	default:
		m.lost = e.Cause
	}
}

// mayWait reports whether a process, and not the network, may be keeping a message.
func (c *Certifier) mayWait(m *certified) bool { return m.byLiar || c.pause(m.to).waits() }

// checkDue checks the messages that were due before now. It runs before each event is processed, so a message that was
// already overdue when a pause began is not excused by the pause.
func (c *Certifier) checkDue(now sim.Time) {
	for ; c.checked < len(c.sent); c.checked++ {
		m := &c.sent[c.checked]
		if c.claim.Due(m.at) >= now {
			return
		}
		waits := c.mayWait(m) && m.lost == sim.Delivered // decided at its delivery, or by Err
		if !m.arrived && !m.excused && !waits {
			c.breaks(m, sim.Never, 0)
		}
	}
}

// Err returns the first *[Breach] in a run that ended at the given time, or nil if there was none.
func (c *Certifier) Err(end sim.Time) error {
	c.checkDue(end)
	for i := range c.sent {
		m := &c.sent[i]
		overdue := i < c.checked && !c.mayWait(m)
		if !m.arrived && !m.excused && (overdue || m.lost != sim.Delivered) {
			c.breaks(m, sim.Never, 0)
		}
	}
	return c.verdict()
}

// verdict returns the breach as an error, avoiding a non-nil error that holds a nil *Breach.
func (c *Certifier) verdict() error {
	if c.breach == nil {
		return nil
	}
	return c.breach
}

// breaks records that m violated the timing model, unless an earlier violation was already recorded.
func (c *Certifier) breaks(m *certified, arrived sim.Time, overtaker uint64) {
	if c.breach != nil {
		return
	}
	c.breach = &Breach{
		Claim:   c.claim,
		Message: sim.MessageName{From: m.from, To: m.to, K: m.k},
		Sent:    m.at, Arrived: arrived, Due: c.claim.Due(m.at),
		Cause: m.lost, Overtaker: overtaker,
		record: m.record,
	}
}

func (c *Certifier) find(record uint64) *certified {
	i, ok := slices.BinarySearchFunc(c.sent, record, func(m certified, r uint64) int { return cmp.Compare(m.record, r) })
	if !ok {
		return nil
	}
	return &c.sent[i]
}

func (c *Certifier) pause(node sim.NodeID) *pause {
	for int(node) >= len(c.pauses) {
		c.pauses = append(c.pauses, pause{})
	}
	return &c.pauses[node]
}
