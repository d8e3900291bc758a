package idle

import (
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "idle": there are none.
type Params struct{}

// Protocol declares "idle" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{}, build, declare.Protocol{
		Name:     "idle",
		Leading:  []string{},
		About:    "Nodes that only crash and recover, for studies of availability or of clocks alone",
		MaxNodes: 1_000_000,
		Starter:  declare.Starter{Set: []string{"duration=1h", "clocks.drift=-50ppm..50ppm"}},
	})
}

func build(_ Params, nodes int) (declare.Instance, error) {
	return counting().Of(declare.Instance{New: New, Properties: Properties(nodes)}), declare.AtLeast("idle", 1, nodes)
}

// nodesUp records, by node, whether it has been up. nil means that none has.
type nodesUp []bool

// Clone returns an independent copy.
func (n nodesUp) Clone() nodesUp { return slices.Clone(n) }

// counting counts the nodes that were ever up. A node that crashes at time 0 does not count.
func counting() declare.Counting[nodesUp] {
	return declare.Counting[nodesUp]{
		Add: func(sum *nodesUp, l declare.Life) {
			if *sum == nil {
				*sum = make(nodesUp, l.Nodes())
			}
			(*sum)[l.Node] = (*sum)[l.Node] || !l.Over() || l.Now() > 0
		},
		Measures: func(p *declare.Period[nodesUp]) []declare.Measure {
			return []declare.Measure{p.Total("nodes that were up", "nodes", func(up *nodesUp) int {
				n := 0
				for id := range p.Nodes() {
					if p.Incarnation(sim.NodeID(id)) > 0 || id < len(*up) && (*up)[id] {
						n++
					}
				}
				return n
			})}
		},
	}
}
