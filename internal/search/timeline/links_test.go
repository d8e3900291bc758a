package timeline

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

func TestLinksOfMessages(t *testing.T) {
	for want, taken := range map[string][][2]sim.NodeID{
		"from n0 to n1 and n2":                              {{0, 1}, {0, 2}},
		"between n0 and n1":                                 {{0, 1}, {1, 0}},
		"among n0, n1 and n2":                               {{0, 1}, {1, 2}, {2, 0}},
		"between n2 on one side and n0 and n1 on the other": {{2, 0}, {2, 1}, {1, 2}},
		"from n0 to n1 and n2, and from n1 to n0 and n2":    {{0, 1}, {0, 2}, {1, 0}, {1, 2}},
	} {
		var messages []*trace.Event
		for _, link := range taken {
			messages = append(messages, &trace.Event{From: link[0], To: link[1]})
		}
		require.Equal(t, want, linksOf(messages))
	}
}

func TestBlockWithoutMessagesNamesItsLinks(t *testing.T) {
	all := []sim.NodeID{0, 1, 2}
	for want, block := range map[string]sim.Block{
		"among n0, n1 and n2":                    {From: all, To: all},
		"between any nodes":                      {},
		"to or from n2":                          {From: all[2:]},
		"from n0 to n1 and n2":                   {From: all[:1], To: all, OneWay: true},
		"from n0 and n1 to each other and to n2": {From: all[:2], To: all, OneWay: true},
	} {
		block.Type = "Commit"
		text := told(t, sim.Config{Until: ms(5)}, sim.Schedule{{Time: ms(1), Action: block}})
		require.Contains(t, text, "Commit messages "+want+" are lost")
	}
}

func TestFaultsAtOneInstantLinkToTheirOwnEvents(t *testing.T) {
	actions := []sim.Action{
		sim.Slow{Node: 1, Factor: 3},
		sim.Cut{Name: "a", From: []sim.NodeID{0}, To: []sim.NodeID{2}},
		sim.Cut{Name: "b", From: []sim.NodeID{1}, To: []sim.NodeID{2}},
		sim.Block{Name: "c", Type: "Pong"},
		sim.Pause{Node: 1},
		sim.Crash{Node: 0},
		sim.Crash{Node: 2},
	}
	var faults sim.Schedule
	for _, a := range actions {
		faults = append(faults, sim.At{Time: ms(1), Action: a})
	}
	r := runOf(t, ms(5), faults)
	r.Lines()
	events := r.events(func(e *trace.Event) bool { return e.Kind.Fault() })
	require.Len(t, events, len(actions))
	for i, e := range events {
		require.Equal(t, e.ID, r.Links()[i].Event, actions[i])
	}
}
