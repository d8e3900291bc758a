package vector

import (
	"slices"

	"lightcone/sim"
)

// Clock is the vector clock of one process. The stamps that it returns are copies.
type Clock struct {
	id   sim.NodeID
	time Vector
}

// NewClock returns a new clock for process id in a system of nodes processes.
func NewClock(id sim.NodeID, nodes int) *Clock { return &Clock{id: id, time: make(Vector, nodes)} }

// Tick stamps a local event by advancing the process's own component.
func (c *Clock) Tick() Vector {
	c.time[c.id]++
	return slices.Clone(c.time)
}

// Send stamps the sending of a message, which carries the stamp.
func (c *Clock) Send() Vector { return c.Tick() }

// Receive stamps the receipt of a message that carries m. It merges m and then advances the process's own component.
func (c *Clock) Receive(m Vector) Vector {
	c.time = c.time.Merge(m)
	return c.Tick()
}

// Restore sets the clock to the stored time of the last event before a crash. Components past the end of last count as 0.
func (c *Clock) Restore(last Vector) {
	c.time = make(Vector, max(len(c.time), len(last)))
	copy(c.time, last)
}

// Clone returns an independent copy.
func (c *Clock) Clone() *Clock { return &Clock{c.id, slices.Clone(c.time)} }
