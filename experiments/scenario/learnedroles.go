package scenario

import (
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// learnRoles returns the roles that the servers of a store report in a short run without faults. It returns nil unless one of
// them leads, since the others are then only labels.
func learnRoles(p declare.Protocol) (roles []string) {
	const usualNodes = 3
	nodes := usualNodes
	if given := p.Starter.Nodes(); given > 0 {
		nodes = given
	} else if len(p.Sizes) > 0 {
		nodes = p.Sizes[0]
	}
	in, err := p.Build(p.Params(), nodes)
	if err != nil || in.New == nil { // a scenario reports that
		return nil
	}
	collect := func(e *sim.Event) {
		if e.Kind == sim.BadgeSet && named.MatchString(e.Role) && !slices.Contains(roles, e.Role) {
			roles = append(roles, e.Role)
		}
	}
	w, err := sim.New(sim.Config{
		Nodes: nodes, Servers: nodes, New: in.New,
		Until: sim.Time(time.Minute), Limits: sim.Limits{Events: 10_000},
		Observers: []sim.Observer{sim.ObserverFunc(collect)},
	})
	if err != nil {
		return nil
	}
	w.Run()
	p.Roles = roles
	if p.LeadingRole() == "" {
		return nil
	}
	return roles
}
