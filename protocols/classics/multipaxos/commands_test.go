package multipaxos

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestCommandsAreNumberedInOrder(t *testing.T) {
	p := Params{Sources: 64, Commands: 12}
	all := commandSet{sources: p.Sources, each: p.Commands}
	next := 0
	for id := range sim.NodeID(p.Sources) {
		for _, command := range p.commands(id) {
			require.Equal(t, next, all.index(command), command)
			require.Equal(t, id, all.sourceOf(next))
			next++
		}
	}
	for _, other := range []string{"", NoOp, "A", "A0", "A13", "@1", "é1"} {
		require.Equal(t, -1, all.index(other), other)
	}
}
