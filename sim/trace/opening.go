package trace

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// earlier returns the visible events before the window that are still in effect when it begins.
func (s *selection) earlier() []Event {
	var before []Event
	if s.blind {
		return nil
	}
	for i := range s.trace.Events {
		e := &s.trace.Events[i]
		if e.Time >= s.from {
			break
		}
		if lasts(e.Kind, e.Impairment) && (s.past == nil || e.Node != sim.Nobody && s.order.index[i] < s.past[e.Node]) {
			before = append(before, *e)
		}
	}
	return inForce(before)
}

// opening describes the state at the start of the window, such as "leader {n2}, follower {n0 n1}, down {n3}". It
// returns "" if there is nothing to report.
func (s *selection) opening(hosts nodeNames) string {
	var names []string
	nodes := map[string][]sim.NodeID{}
	add := func(name string, id sim.NodeID) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		nodes[name] = append(nodes[name], id)
	}
	var network []string // partitions, and the impairments that are on no lane
	held := 0
	for _, e := range s.earlier() {
		switch {
		case e.Kind == sim.Crashed:
			add("down", e.Node)
		case e.Kind == sim.Paused:
			add("paused", e.Node)
		case e.Kind == sim.BadgeSet && e.Role != "":
			add(brief(e.Role), e.Node)
		case e.Kind == sim.CutMade:
			network = append(network, partition(e.Text)+" "+hosts.sides(e.Cut))
		case isFilter(e.Impairment), e.Impairment != nil && e.Node == sim.Nobody:
			network = append(network, faultLabel(&e, hosts))
		case e.Impairment != nil:
			add(faultLabel(&e, hosts), e.Node)
		case e.Kind == sim.Held:
			held++
		}
	}
	var parts []string
	for _, name := range names {
		slices.Sort(nodes[name])
		parts = append(parts, name+" "+hosts.set(nodes[name]))
	}
	parts = append(parts, network...)
	if held > 0 {
		parts = append(parts, prose.Count(held, "message")+" held")
	}
	if len(parts) == 0 {
		return ""
	}
	return fmt.Sprintf("At %v: %s", s.from, strings.Join(parts, ", "))
}
