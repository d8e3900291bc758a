package search

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// failsOnce is a system with cheap runs, of which one fails. If isStuck is set, no later run ends by itself.
type failsOnce struct {
	seed    uint64
	isStuck bool
}

func (failsOnce) Traits(Trial) Traits { return Traits{} }

func (s failsOnce) Run(ctx context.Context, t Trial) (*Outcome, error) {
	switch {
	case t.Seed == s.seed:
		return &Outcome{Events: 10, Symptom: "fails"}, nil
	case t.Seed > s.seed && s.isStuck:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return &Outcome{Events: 10}, nil
}

func TestBatchesYieldEverySeedInOrder(t *testing.T) {
	s := &Search{System: failsOnce{seed: 3001}, Workers: 4}
	var last uint64
	for r := range s.Seeds(t.Context(), Seeds{First: 1, Last: 5000}) {
		last++
		require.Equal(t, last, r.Seed)
		require.Equal(t, last != 3001, r.passed())
	}
	require.EqualValues(t, 5000, last)
}

func TestAFailureDoesNotWaitForTheRestOfItsBatch(t *testing.T) {
	for _, seed := range []uint64{3001, 3002} { // at most one of them ends a batch
		s := &Search{System: failsOnce{seed: seed, isStuck: true}, Workers: 4}
		for r := range s.Seeds(t.Context(), Seeds{First: 1, Last: 5000}) {
			if !r.passed() {
				require.Equal(t, seed, r.Seed)
				break
			}
		}
	}
}
