package fault

import (
	"cmp"
	"iter"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Lying makes nodes Byzantine from time to time. Each node independently alternates between honest periods (Up) and
// lying periods (Down). A lying node counts against a [Budget].
type Lying struct {
	Name  string       // default: lie
	Nodes []sim.NodeID // nil means all nodes
	How   string       // the name of a liar in sim.Config.Liars
	Up    dist.Dist    // time from the end of the last lie, or the start of the window, to the next lie, in ns
	Down  dist.Dist    // the length of a lie, in ns
}

// Validate reports every problem with the generator.
func (l Lying) Validate(nodes int) error {
	p := problems{subject: "Lying"}
	p.name(l.Name)
	p.nodes("Nodes", l.Nodes, nodes)
	p.plainWord("How", l.How, "a liar's")
	p.time("Up", l.Up)
	p.time("Down", l.Down)
	return p.err()
}

// Outages yields each node's lies.
func (l Lying) Outages(w Window) iter.Seq[Outage] {
	return Renewal{Kind: Lie, Nodes: l.Nodes, Up: l.Up, Down: l.Down, Degree: Degree{How: l.How}}.Outages(w)
}

// label returns the generator's name, which keys its random streams.
func (l Lying) label() string { return cmp.Or(l.Name, "lie") }
