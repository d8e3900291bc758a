package quorum_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// The explanation is about the best-placed coordinator. If that has no gap, the gap of another is not the cause.
func TestOutageHasOneCauseWhicheverServerIsCutOff(t *testing.T) {
	in := declaretest.Build(t, quorum.Protocol(), 3, func(p *quorum.Params) {
		p.ReadLevel = "local-quorum"
		p.WriteLevel = "local-quorum"
		p.Sites = []string{"east"}
	})
	for cutOff := range sim.NodeID(3) {
		w, err := sim.New(sim.Config{Nodes: 3, New: in.New})
		require.NoError(t, err)
		require.NoError(t, w.RunUntil(1))
		others := []sim.NodeID{(cutOff + 1) % 3, (cutOff + 2) % 3}
		require.NoError(t, w.Act(sim.Cut{Name: "cut", From: []sim.NodeID{cutOff}, To: others}))
		cause, _ := in.Lacks(w.View())
		require.Equal(t, "no quorum", cause, "with %v cut off", cutOff)
	}
}
