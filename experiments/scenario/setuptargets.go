package scenario

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// targetsText says which node a fault hits if it names a role that several nodes share. A reader could otherwise take the
// result for that of losing all of them.
func (s setup) targetsText() string {
	var targets []string
	for i := range s.Faults {
		for _, role := range s.Faults[i].roles {
			text := s.oneHolder(role)
			if text == "" {
				continue
			}
			text += s.whichHit(&s.Faults[i], role)
			if !slices.Contains(targets, text) {
				targets = append(targets, text)
			}
		}
	}
	return strings.Join(targets, "; ")
}

// nameIn returns a function that names a target of a fault. After a run, a role is followed by the node that it stood for, unless
// targetsText names that node.
func (s setup) nameIn(f *Fault) func(document.NodeRef) string {
	return func(n document.NodeRef) string {
		if i := int(-1 - n); 0 <= i && i < len(f.roles) { // see Fault.Role
			role := f.roles[i]
			if s.oneHolder(role) != "" {
				return "the " + role
			}
			return "the " + role + s.whichHit(f, role)
		}
		helpers := s.instance.Helpers
		if i := slices.IndexFunc(helpers, func(h declare.Helper) bool { return h.Node == int(n) }); i >= 0 {
			return fmt.Sprintf("%v (%s)", n.ID(), helpers[i].Name)
		}
		return n.ID().String()
	}
}

// whichHit returns the nodes that a role stood for, as in " (n2)", or "" if they are unknown.
func (s setup) whichHit(f *Fault, role string) string {
	nodes := s.plan.nodesHit(f, role)
	if nodes == nil {
		return ""
	}
	return " (" + strings.Join(prose.Strings(nodes, sim.NodeID.String), ", then ") + ")"
}

// oneHolder describes the node that a role stands for, or returns "" unless there are several to choose from.
func (s setup) oneHolder(role string) string {
	helpers := s.instance.Helpers
	replicas := s.NodeCount() - len(helpers)
	switch {
	case role == "views" && len(helpers) > 1:
		return "one of the " + helpersText(helpers) + ", the leading one"
	case slices.Contains([]string{"follower", "backup", "spare", "lieutenant"}, role) && replicas > 2,
		slices.Contains([]string{"replica", "acceptor"}, role) && replicas > 1:
		return "one of the " + role + "s"
	}
	return ""
}

// nodesHit returns the nodes that a role stood for in the faults that are due at the fixed time of f. p may be nil.
func (p *Plan) nodesHit(f *Fault, role string) (nodes []sim.NodeID) {
	if p == nil || p.hits == nil || f.At == nil {
		return nil
	}
	hitOf := p.hits.Of()
	for _, e := range p.Faults {
		a, isByRole := e.Action.(fault.ByRole)
		if !isByRole {
			continue
		}
		hit, ok := hitOf(e) // it must see every entry, in order
		template, roles := actions.Parse(a.Text)
		if !ok || e.Time != sim.Time(*f.At) || !slices.Contains(roles, role) {
			continue
		}
		named := nodesOf(template)
		actual := nodesOf(hit.Action)
		placeholder := fault.RoleNode(slices.Index(roles, role))
		if cut, isCut := template.(sim.Cut); isCut && slices.Contains(cut.To, placeholder) {
			named = cut.To
			actual = hit.Action.(sim.Cut).To
		}
		place := slices.Index(named, placeholder)
		// A cut drops a node that would be on both of its sides, which shifts the later nodes.
		if place == 0 || place > 0 && len(actual) == len(named) {
			nodes = append(nodes, actual[place])
		}
	}
	return nodes
}

// nodesOf returns the nodes that an action names, in order.
func nodesOf(a sim.Action) (nodes []sim.NodeID) {
	actions.Renumbered(a, func(id sim.NodeID) sim.NodeID {
		nodes = append(nodes, id)
		return id
	})
	return nodes
}
