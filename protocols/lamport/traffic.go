package lamport

import (
	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// NewTraffic returns a process that generates random traffic and stamps every event with a logical clock.
func NewTraffic(params traffic.Params) *traffic.Process[Stamp] {
	return &traffic.Process[Stamp]{Params: params, Clock: new(stamper), Before: clockCondition}
}

// TrafficProperties returns the properties of NewTraffic: the Clock Condition holds, and some message arrives.
func TrafficProperties() []sim.Property { return traffic.Properties[Stamp]() }

// clockCondition is what C1 and C2 require of two events: the time itself increases, regardless of process IDs.
func clockCondition(a, b Stamp) bool { return a.Time < b.Time }

// stamper is a Clock that knows its process.
type stamper struct{ clock Clock }

func (s *stamper) Local(env *sim.Env) Stamp { return Stamp{s.clock.Tick(), env.ID()} }
func (s *stamper) Send(env *sim.Env) Stamp  { return Stamp{s.clock.Send(), env.ID()} }
func (s *stamper) Receive(env *sim.Env, m Stamp) Stamp {
	return Stamp{s.clock.Receive(m.Time), env.ID()}
}

func (s *stamper) Restore(last Stamp) { s.clock.Restore(last.Time) }

// StartAt sets the clock before the first event of a given execution.
func (s *stamper) StartAt(value int) { s.clock.Restore(Time(value)) }

func (s *stamper) Clone() traffic.Clock[Stamp] {
	c := *s
	return &c
}
