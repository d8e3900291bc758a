package raftcost

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/raft"
)

var (
	study   = New(studies.Declare("raft-cost", "", studies.Text("raft-cost")))
	catalog = scenariotest.Catalog(study)
)

// A leader whose quorum is too small commits sooner than the closed form predicts. The bug is planted without the
// study's knowledge, because the study would reject it.
func TestRaftCostNoticesAQuorumTooSmall(t *testing.T) {
	for bug, want := range map[string]result.Agreement{"": result.Agrees, "quorum-off-by-one": result.Differs} {
		s, _, err := catalog.Open("raft-cost", "clients.workload.operations=150", "params.bug="+document.Quoted(bug))
		require.NoError(t, err)
		fair, _, err := catalog.Open("raft-cost")
		require.NoError(t, err)
		form, err := costOf(fair)
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		w := raft.NewCost(costLeader, 5e9)
		p.Config.Observers = append(p.Config.Observers, w)
		_, err = p.Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)
		commit := form.report(w).Measures[2]
		require.Equal(t, commitName, commit.Name)
		require.Equal(t, want, result.Agree(commit), "%q: %+v", bug, commit)
	}
}
