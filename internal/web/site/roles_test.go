package site

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/web/engine"
)

func TestComparisonHitsTheSameRoles(t *testing.T) {
	const source = "{protocol: raft, nodes: 3, duration: 5s, network: 10ms, trace: {level: faults}}"
	e := engine.Engine{Catalog: builtIn()}
	run := func(q engine.Question) engine.Run {
		q.Verb = "run"
		q.Seed = 1
		return answerOf[engine.Run](t, e, q)
	}
	// Every server has been faulty before the partition.
	sets := []string{"faults=[{pause: [0, 1, 2], at: 100ms, for: 1ms}, {kind: partition, from: [0], to: [1], at: 4s}]"}
	leader := run(engine.Question{Source: source, Set: sets}).Cast.Actions[1].Leader
	sets = append(sets, fmt.Sprintf("faults[1].from=[%d, %d]", (leader+1)%3, (leader+2)%3), fmt.Sprintf("faults[1].to=[%d]", leader))
	first := run(engine.Question{Source: source, Set: sets})

	second := run(engine.Question{Source: first.Reading.Source, Cast: first.Cast, Set: []string{"protocol=primary-backup", "nodes=3 replicas"}})
	const viewService, primary = 0, 1
	sides := second.Cast.Actions[1].Targets
	require.ElementsMatch(t, []int{viewService, 2, 3}, sides[0].Nodes)
	require.Equal(t, []int{primary}, sides[1].Nodes)
}
