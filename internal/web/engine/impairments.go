package engine

import (
	"slices"

	"lightcone/internal/text/faultwords"
	"lightcone/sim"
)

// impairments holds the active impairments in the order of their starts. The event that ends one has only its type and its name.
type impairments []activeImpairment

type activeImpairment struct {
	node   sim.NodeID
	kind   sim.ImpairmentType
	name   string
	action sim.Action
}

// follow takes the next fault or repair. If that ends an impairment, and "returns to normal" could be false, follow returns a clause
// that names the impairment. Otherwise it returns "".
func (active *impairments) follow(teller faultwords.Teller, node sim.NodeID, m *sim.Impairment, action func() sim.Action) string {
	if m.Starts() {
		*active = append(*active, activeImpairment{node, m.Type, m.Name, action()})
	}
	if !m.Ends() {
		return ""
	}
	i := slices.IndexFunc(*active, func(a activeImpairment) bool { return a.node == node && a.kind == m.Type && a.name == m.Name })
	if i < 0 {
		return ""
	}
	ended := (*active)[i]
	*active = slices.Delete(*active, i, i+1)
	anotherGoesOn := slices.ContainsFunc(*active, func(a activeImpairment) bool { return a.node == node })
	if anotherGoesOn || m.Type == sim.Disturbed { // the network may also have a partition, which is no impairment
		return teller.End(ended.action)
	}
	return ""
}
