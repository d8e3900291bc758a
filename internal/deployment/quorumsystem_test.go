package deployment_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
)

func TestGridHasExactLimits(t *testing.T) {
	for _, grid := range []struct{ rows, columns int }{{3, 3}, {2, 4}, {4, 3}, {5, 2}} {
		nodes := grid.rows * grid.columns
		r := askLine(t, experiments.Catalog(), fmt.Sprintf("abd; nodes=%d; params.columns=%d; vary params.quorums=majority,grid", nodes, grid.columns))
		for i, want := range []struct{ losses, readers, writers int }{
			{(nodes - 1) / 2, nodes/2 + 1, nodes/2 + 1},
			{min(grid.rows, grid.columns) - 1, grid.columns, grid.rows + grid.columns - 1},
		} {
			p := r.Points[i]
			require.Equal(t, want.losses, p.AtOnce, p.Label)
			require.Contains(t, textOf(r.Table()), fmt.Sprintf("| %d of %d |", want.losses, nodes))
			require.InDelta(t, float64(want.readers)/float64(nodes), p.Load.Read, 1e-9)
			require.InDelta(t, float64(want.writers)/float64(nodes), p.Load.Write, 1e-9)
		}
	}
}

func TestWeightedVotesLoseTheHeaviestServers(t *testing.T) {
	const params = "params={quorums: weighted, votes: [1, 1, 1, 2, 2], read: 4, write: 4}"
	p := ask(t, experiments.Catalog(), "abd", "nodes=5", params).Points[0]
	require.Equal(t, 1, p.AtOnce, "any other two servers leave four votes")
	require.Contains(t, p.Headline, "can lose 1 of 5 ")
	require.InDelta(t, 4.0/7, p.Load.Write, 1e-9)
}

func TestQuorumsAreNotAllThatAStoreNeeds(t *testing.T) {
	const grid = "abd; nodes=9; params={quorums: grid, columns: 3}; "
	require.Zero(t, askLine(t, experiments.Catalog(), grid+"params.writers=single").Points[0].AtOnce)

	readOnly := askLine(t, experiments.Catalog(), grid+"params.write-back=false; clients.workload.mix={get: 1}")
	require.Contains(t, readOnly.Headline, "at least 2 of 9", "reads survive the loss of a row")
}

func TestLossesFollowTheLargerQuorum(t *testing.T) {
	r := askLine(t, experiments.Catalog(), "raft; nodes=5; params.commit-quorum=3; vary params.election-quorum=3,4,5")
	for i, election := range []int{3, 4, 5} {
		require.Equal(t, 5-election, r.Points[i].AtOnce)
	}
	r = askLine(t, experiments.Catalog(), "raft; nodes=5; params.election-quorum=3; params.commit-quorum=4")
	require.Equal(t, 5-4, r.Points[0].AtOnce)
}

// Site b has no commit quorum that a leader in a needs, but it has too many voters for an election without it.
func TestSiteWithTheLeaderNeedsAnElectionQuorum(t *testing.T) {
	p := askLine(t, experiments.Catalog(), "raft; sites={a: 1, b: 2, c: 1}; rtt=10ms; params={election-quorum: 3, commit-quorum: 2}").Points[0]
	require.EqualValues(t, "yes", caseNamed(t, p, "b lost").Survives)
	require.EqualValues(t, "no", caseNamed(t, p, "b lost with the leader").Survives)
	require.EqualValues(t, "server", p.Survives)
}

// Of four servers, two are down for 6p^2(1-p)^2 of the time. With a commit quorum of two, the service then fails only if the
// second to fail was the leader of the other three.
func TestDowntimeFollowsBothQuorums(t *testing.T) {
	r := askLine(t, experiments.Catalog(), "raft; nodes=4; failures={server: 1h/10d}; params.election-quorum=3; vary params.commit-quorum=2,3,4")
	const down = 1.0 / (10*24 + 1)
	const up = 1 - down
	const pair = 6 * down * down * up * up
	for i, want := range []float64{pair / 3, pair, 1 - up*up*up*up} {
		require.InEpsilon(t, want*365*24*3600, r.Points[i].Downtime.Total.Mean, 0.05, r.Points[i].Label)
	}
}
