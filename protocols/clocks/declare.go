package clocks

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/traffic"
)

// Protocol declares "clocks" for use in scenarios.
func Protocol() declare.Protocol {
	p := traffic.Protocol("clocks", "Random traffic, each event stamped by wall, Lamport, vector and hybrid clocks", New, traffic.Properties[Stamp]())
	p.MaxNodes = 50_000 // each vector clock has an entry for every node
	// The four clocks differ only over many pairs of events.
	p.Starter.Set = []string{"duration=200ms", "network=1ms..20ms"}
	return p
}
