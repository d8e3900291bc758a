package deployment

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// drawnTrials returns runs in which each of fifty writes succeeds with some probability.
func drawnTrials(r *rand.Rand, runs int, success float64) (trials []*trial) {
	for range runs {
		puts := operations{Started: 50}
		for range puts.Started {
			if r.Float64() < success {
				puts.Succeeded++
			}
		}
		trials = append(trials, &trial{Clients: []served{{Puts: puts}}})
	}
	return trials
}

func lossyPoint() *point {
	p := &point{calm: &scenario.Scenario{}}
	p.calm.Network.Loss = new(document.Probability(0.1))
	return p
}

func TestSamplingErrorIsNoShortfall(t *testing.T) {
	p := lossyPoint()
	r := rand.New(rand.NewPCG(1, 2))
	for _, runs := range []int{2, 20} {
		for _, success := range []float64{0.6, 0.9, 0.99} {
			for range 100 {
				require.Empty(t, p.shortfall(Case{}, drawnTrials(r, runs, success), drawnTrials(r, runs, success)))
			}
		}
	}
}

// With 1,000 writes each, shares of 70 % and 90 % are 11 standard errors apart.
func TestLowerShareOfSuccessesIsAShortfall(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	require.NotEmpty(t, lossyPoint().shortfall(Case{}, drawnTrials(r, 20, 0.7), drawnTrials(r, 20, 0.9)))
}

func TestOneBadRunIsAShortfallOnlyWithoutMessageLoss(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	calm := drawnTrials(r, 20, 1)
	trials := append(drawnTrials(r, 19, 1), drawnTrials(r, 1, 0.3)...)
	require.Empty(t, lossyPoint().shortfall(Case{}, trials, calm))
	reliable := &point{calm: &scenario.Scenario{}}
	require.NotEmpty(t, reliable.shortfall(Case{}, trials, calm))
}
