package vector

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/traffic"
)

// Protocol declares "vector" for use in scenarios.
func Protocol() declare.Protocol {
	p := traffic.Protocol("vector", "Random traffic, each event stamped by a vector clock", NewTraffic, TrafficProperties())
	p.MaxNodes = 50_000 // each vector clock has an entry for every node
	return p
}
