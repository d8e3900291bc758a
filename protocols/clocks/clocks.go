package clocks

import (
	"fmt"
	"time"

	"lightcone/protocols/hlc"
	"lightcone/protocols/lamport"
	"lightcone/protocols/traffic"
	"lightcone/protocols/vector"
	"lightcone/sim"
)

// Stamp is an event's timestamp in "clocks": the readings of all four clocks.
type Stamp struct {
	Wall    sim.Local
	Lamport lamport.Stamp
	Vector  vector.Vector
	HLC     hlc.Timestamp
}

// String returns only the wall time, in seconds, and the Lamport time, which is all that fits in a diagram.
func (s Stamp) String() string {
	return fmt.Sprintf("wall %.4fs L%d", time.Duration(s.Wall).Seconds(), s.Lamport.Time)
}

// TraceType returns the type's name in traces, which predates this package.
func (Stamp) TraceType() string { return "protocols.Stamp" }

// followsHappenedBefore reports whether the logical clocks are consistent with s having happened before t. The wall
// clock gives no such guarantee.
func (s Stamp) followsHappenedBefore(t Stamp) bool {
	return s.Lamport.Time < t.Lamport.Time && s.Vector.Before(t.Vector) && s.HLC.Before(t.HLC)
}

// New returns the process for node id out of nodes. It generates random traffic and stamps every event with a wall
// clock, a Lamport clock, a vector clock and a hybrid clock.
func New(id sim.NodeID, nodes int, params traffic.Params) *traffic.Process[Stamp] {
	return &traffic.Process[Stamp]{
		Params: params,
		Clock:  &fourClocks{vector: vector.NewClock(id, nodes)},
		Before: Stamp.followsHappenedBefore,
	}
}

// fourClocks is a traffic.Clock.
type fourClocks struct {
	lamport lamport.Clock
	vector  *vector.Clock
	hybrid  hlc.Clock
}

func (c *fourClocks) Local(env *sim.Env) Stamp {
	pt := env.Wall()
	return Stamp{pt, lamport.Stamp{Time: c.lamport.Tick(), Node: env.ID()}, c.vector.Tick(), c.hybrid.Tick(pt)}
}

func (c *fourClocks) Send(env *sim.Env) Stamp {
	pt := env.Wall()
	return Stamp{pt, lamport.Stamp{Time: c.lamport.Send(), Node: env.ID()}, c.vector.Send(), c.hybrid.Tick(pt)}
}

func (c *fourClocks) Receive(env *sim.Env, m Stamp) Stamp {
	pt := env.Wall()
	return Stamp{
		Wall:    pt,
		Lamport: lamport.Stamp{Time: c.lamport.Receive(m.Lamport.Time), Node: env.ID()},
		Vector:  c.vector.Receive(m.Vector),
		HLC:     c.hybrid.Receive(pt, m.HLC),
	}
}

// Orders gives each of the clocks its own share of the concurrent pairs.
func (*fourClocks) Orders() (names []string, before []func(a, b Stamp) bool) {
	return []string{"Lamport clocks", "vector clocks", "hybrid clocks", "wall clocks"}, []func(a, b Stamp) bool{
		func(a, b Stamp) bool { return a.Lamport.Time < b.Lamport.Time },
		func(a, b Stamp) bool { return a.Vector.Before(b.Vector) },
		func(a, b Stamp) bool { return a.HLC.Before(b.HLC) },
		func(a, b Stamp) bool { return a.Wall < b.Wall },
	}
}

func (c *fourClocks) Restore(last Stamp) {
	c.lamport.Restore(last.Lamport.Time)
	c.vector.Restore(last.Vector)
	c.hybrid.Restore(last.HLC)
}

func (c *fourClocks) Clone() traffic.Clock[Stamp] {
	d := *c
	d.vector = c.vector.Clone()
	return &d
}
