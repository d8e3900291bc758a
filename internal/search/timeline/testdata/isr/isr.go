// Package isr models one Kafka partition. The leader asks the controller to add a follower that has caught up to the
// in-sync replicas (ISR). Meanwhile the follower may come back with an empty disk.
package isr

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

const (
	beat    = 50 * time.Millisecond
	session = 200 * time.Millisecond
	leader  = sim.NodeID(1)
)

type (
	Heartbeat struct{ Epoch int }
	State     struct {
		Version int
		ISR     []sim.NodeID
		Epoch   int // the receiver's registered epoch
	}
	Fetch   struct{ Epoch, Offset int }
	Records struct{ Epoch, From, To int }
	Expand  struct {
		Version int
		Node    sim.NodeID
		Epoch   int
	}
)

type controller struct {
	fixed   bool
	version int
	isr     []sim.NodeID
	epochs  map[sim.NodeID]int
	heard   map[sim.NodeID]sim.Local // only brokers that are not fenced
}

func (c *controller) Init(env *sim.Env) {
	c.isr, c.epochs, c.heard = []sim.NodeID{leader}, map[sim.NodeID]int{}, map[sim.NodeID]sim.Local{}
	env.After(beat, nil)
}

func (c *controller) fence(id sim.NodeID) {
	delete(c.heard, id)
	if i := slices.Index(c.isr, id); i >= 0 && id != leader {
		c.isr, c.version = slices.Delete(slices.Clone(c.isr), i, i+1), c.version+1
	}
}

func (c *controller) Timeout(env *sim.Env, _ any) {
	for _, id := range slices.Sorted(maps.Keys(c.heard)) {
		if env.Now().Sub(c.heard[id]) > session {
			c.fence(id)
		}
	}
	env.After(beat, nil)
}

func (c *controller) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case Heartbeat:
		if m.Epoch < c.epochs[from] {
			return
		}
		if m.Epoch > c.epochs[from] { // a new registration
			c.fence(from)
			c.epochs[from] = m.Epoch
		}
		c.heard[from] = env.Now()
	case Expand:
		_, unfenced := c.heard[m.Node]
		stale := c.fixed && m.Epoch != c.epochs[m.Node] // Fix: the request names the follower's epoch.
		if m.Version == c.version && unfenced && !stale && !slices.Contains(c.isr, m.Node) {
			c.isr, c.version = append(slices.Clone(c.isr), m.Node), c.version+1
		}
	}
	env.Send(from, State{c.version, c.isr, c.epochs[from]})
}

type broker struct {
	epoch      int
	registered bool
	end        int // the length of the log

	committed int
	state     State
	adding    *Expand
	offsets   map[sim.NodeID]int
}

func (b *broker) Init(env *sim.Env) {
	b.epoch, b.offsets = env.Incarnation()+1, map[sim.NodeID]int{}
	if end, ok := env.Recall("end"); ok {
		b.end = end.(int)
	}
	b.Timeout(env, nil)
}

func (b *broker) Timeout(env *sim.Env, _ any) {
	env.Send(0, Heartbeat{b.epoch})
	if b.registered && env.ID() != leader {
		env.Persist("end", b.end)
		env.Send(leader, Fetch{b.epoch, b.end})
	} else if b.registered {
		b.end++ // a producer
		if b.adding != nil {
			env.Send(0, *b.adding)
		}
		b.commit()
	}
	env.After(beat, nil)
}

func (b *broker) commit() {
	low := b.end
	for id := sim.NodeID(2); id < 4; id++ {
		if slices.Contains(b.state.ISR, id) || b.adding != nil && b.adding.Node == id {
			low = min(low, b.offsets[id])
		}
	}
	b.committed = max(b.committed, low)
}

func (b *broker) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case State:
		if m.Epoch == b.epoch && (!b.registered || m.Version > b.state.Version) {
			b.registered, b.state, b.adding = true, m, nil
		}
	case Fetch:
		b.offsets[from] = m.Offset
		if b.registered && b.adding == nil && m.Offset >= b.committed && !slices.Contains(b.state.ISR, from) {
			b.adding = &Expand{b.state.Version, from, m.Epoch}
			env.Send(0, *b.adding)
		}
		env.Send(from, Records{m.Epoch, m.Offset, b.end})
	case Records:
		if m.Epoch == b.epoch && m.From == b.end {
			b.end = m.To
		}
	}
}

// electable: a registered broker in the ISR may become the leader, so it must have all committed records.
func electable(v sim.View) error {
	if !v.Up(0) || !v.Up(leader) { // not started yet
		return nil
	}
	c, l := v.Process(0).(*controller), v.Process(leader).(*broker)
	for _, id := range c.isr {
		if b, up := v.Process(id).(*broker); up && c.epochs[id] == b.epoch && b.end < l.committed {
			return fmt.Errorf("%v is in the ISR with %d of %d committed records", id, b.end, l.committed)
		}
	}
	return nil
}

// Hunt hunts the model, with its bug or with the fix.
func Hunt(t testing.TB, fixed bool) {
	simtest.Hunt(t, sim.Config{
		Nodes: 4,
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return &controller{fixed: fixed}
			}
			return &broker{}
		},
		Properties: []sim.Property{{Name: "the ISR has all committed records", Check: electable}},
	}, simtest.HuntOptions{Also: simtest.Everyday | simtest.LostDisks, NeverCrash: []sim.NodeID{0, leader}})
}
