package deployment

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSharesNearAHalfAreJudgedTogether(t *testing.T) {
	for want, percentages := range map[Verdict][]int{
		Yes:       {58, 47, 56},
		No:        {42, 53, 44},
		Sometimes: {100, 0, 100},
	} {
		var trials []*trial
		for _, succeeded := range percentages {
			trials = append(trials, &trial{Clients: []served{{Puts: operations{Started: 100, Succeeded: succeeded}}}})
		}
		var p point
		var verdicts []Verdict
		for _, run := range p.pooledIfAlike(Case{}, trials) {
			verdicts = append(verdicts, p.verdictOf(Case{}, run))
		}
		require.Equal(t, want, combined(verdicts), percentages)
	}
}
