package trace

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestEachRoleHasAWordAndALaneOfItsOwn(t *testing.T) {
	roles := strings.Fields("learner candidate checker follower precandidate acceptor looking leader")
	run := &Trace{Header: Header{Nodes: len(roles), End: 100}}
	for i, role := range roles {
		run.Events = append(run.Events, Event{ID: uint64(i + 1), Time: sim.Time(i), At: sim.Time(i), Kind: sim.BadgeSet, Node: sim.NodeID(i), Role: role})
	}
	svg := draw(t, run, "svg", Options{})
	letters, lanes := "", map[string]bool{}
	for _, role := range roles {
		l := looksOf(run).of(role)
		letters, lanes[l.class()] = letters+l.Letter, true
		require.Equal(t, 2, strings.Count(svg, ">"+role+"</text>"), "%s: on its lane, and in the legend", role)
	}
	require.Equal(t, "ECHFPAOL", letters, "in text diagrams")
	require.Len(t, lanes, len(roles))
}

func TestLeadingRoleIsDeclared(t *testing.T) {
	run := &Trace{Header: Header{Nodes: 2, End: 1}}
	for i, role := range []string{"leader", "coordinator"} {
		run.Events = append(run.Events, Event{ID: uint64(i + 1), Kind: sim.BadgeSet, Node: sim.NodeID(i), Role: role, From: sim.Nobody, To: sim.Nobody})
	}
	for declared, want := range map[string]string{"": "leader", "leader": "leader", "coordinator": "coordinator"} {
		run.Header.Leader = declared
		file := draw(t, run, "jsonl", Options{})
		require.Equal(t, want != "leader", strings.Contains(file, `"leader":`), "the key is written only where it matters")
		read, err := Read(strings.NewReader(file))
		require.NoError(t, err)
		for _, l := range looksOf(read) {
			require.Equal(t, l.Role == want, l.Leads, "%q is declared: %s", declared, l.Role)
		}
	}
}
