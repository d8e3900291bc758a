package validation

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/studies/classics"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

func withQuorums(phase1, phase2 int) []string {
	return []string{fmt.Sprint("params.phase-1-quorum=", phase1), fmt.Sprint("params.phase-2-quorum=", phase2)}
}

// threeNodes returns a scenario without faults.
func threeNodes(t *testing.T, protocol string, sets ...string) (*scenario.Scenario, error) {
	t.Helper()
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	text := "protocol: " + protocol + "\nnodes: 3\nduration: 100ms\nnetwork: {latency: 'uniform(1ms, 10ms)'}\n"
	return catalog.Read("three.yaml", []byte(text), sets...)
}

// Both hunts have five nodes, so the quorums intersect if their sizes add up to six (Howard et al. 2016).
func TestHuntBreaksOnlyQuorumsThatNeedNotIntersect(t *testing.T) {
	for _, name := range []string{"paxos-hunt", "multi-paxos-hunt"} {
		for phase1 := 1; phase1 <= 5; phase1++ {
			t.Run(fmt.Sprintf("%s with %d promises", name, phase1), func(t *testing.T) {
				require.Empty(t, firstFall(t, name, long.Size(3, 300), withQuorums(phase1, 6-phase1)...))
				if phase1 == 2 || phase1 < 5 && !long.Brief() {
					require.Contains(t, firstFall(t, name, 3000, withQuorums(phase1, 5-phase1)...), "was already chosen")
				}
			})
		}
	}
}

// Proposers can outbid each other forever, so the search is bounded.
func TestExploreBreaksOnlyQuorumsThatNeedNotIntersect(t *testing.T) {
	for phase1 := 1; phase1 <= 3; phase1++ {
		for phase2 := 1; phase2 <= 3; phase2++ {
			t.Run(fmt.Sprint(phase1, " and ", phase2), func(t *testing.T) {
				s, err := threeNodes(t, "paxos", withQuorums(phase1, phase2)...)
				require.NoError(t, err)
				w, err := explore.New(s, explore.SettingsOf(s))
				require.NoError(t, err)
				found, err := w.Explore(explore.Bounds{States: long.Size(300, 3000)}, nil)
				require.NoError(t, err)

				if phase1+phase2 > 3 {
					require.LessOrEqual(t, found.Verdict, sim.LimitReached)
				} else {
					require.Equal(t, sim.Violation, found.Verdict)
				}
			})
		}
	}
}

func TestQuorumsThatNeedNotIntersectGetANote(t *testing.T) {
	for _, protocol := range []string{"paxos", "multi-paxos"} {
		notes := func(sets ...string) string {
			s, err := threeNodes(t, protocol, sets...)
			require.NoError(t, err)
			plan, err := s.Plan(1)
			require.NoError(t, err)
			outcome, err := plan.Execute(scenario.Execution{})
			require.NoError(t, err)
			return fmt.Sprint(outcome.Notes())
		}
		require.Contains(t, notes("params.phase-1-quorum=1"), "quorums of 1 in phase 1 and 2 in phase 2 need not intersect")
		require.Contains(t, notes("params.phase-2-quorum=1"), "make their sum at least 4")
		require.NotContains(t, notes(withQuorums(3, 1)...), "intersect")
	}
}

func TestQuorumLargerThanTheClusterIsRefused(t *testing.T) {
	for _, protocol := range []string{"paxos", "multi-paxos"} {
		_, err := threeNodes(t, protocol, withQuorums(4, 5)...)
		require.ErrorContains(t, err, "phase-1-quorum is 4, want at most the 3 nodes")
		require.ErrorContains(t, err, "phase-2-quorum is 5, want at most the 3 nodes")
	}
}
