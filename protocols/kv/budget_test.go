package kv

import (
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"
)

// Refills add up exactly. For any ratio, n successful operations add n times the ratio in tokens.
func TestBudgetAddsUp(t *testing.T) {
	for _, c := range []struct {
		text  string
		ratio float64
	}{{"0.1", 0.1}, {"0.0015", 0.0015}, {"1.001", 1.001}, {"0.29", 0.29}, {"0.123456789", 0.123456789}} {
		b := Budget{Max: 1000, Ratio: c.ratio}
		ratio, ok := new(big.Rat).SetString(c.text)
		require.True(t, ok)
		tokens := int64(0)
		for n := int64(1); n <= 900; n++ {
			tokens = b.Success(tokens)
			want := new(big.Rat).Mul(ratio, big.NewRat(n, 1))
			if want.Cmp(big.NewRat(1000, 1)) > 0 {
				want = big.NewRat(1000, 1)
			}
			require.Zero(t, want.Cmp(big.NewRat(tokens, whole)), "%s: %d after %d operations, want %s", c.text, tokens, n, want)
		}
	}
	b := Budget{Max: 3, Ratio: 0.1} // half is 1.5, which is exactly the level after two failures and five successes
	tokens := b.Failure(b.Failure(b.Full()))
	for range 5 {
		require.False(t, b.Allows(tokens))
		tokens = b.Success(tokens)
	}
	require.False(t, b.Allows(tokens))
	require.True(t, b.Allows(b.Success(tokens)))
}
