package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// weaker lists further checks that each check implies, besides those that Strongest relies on.
var weaker = map[string][]string{
	"linearizable":       {"quorum-rule"},
	"sequential":         {"causal-convergence", "causal-memory"},
	"causal-convergence": {"causal", "monotonic-reads", "monotonic-writes", "writes-follow-reads"},
	"causal-memory":      {"causal", "monotonic-reads"}, // each reader may see the writes in another order
}

func TestStrongestKeepsWhatCausalConsistencyAllowsToFail(t *testing.T) {
	promised := []string{"causal", "read-your-writes", "monotonic-reads"}
	require.Equal(t, []string{"causal", "monotonic-reads"}, Strongest(promised))
	require.Equal(t, []string{"sequential"}, Strongest(append(promised, "sequential")))
}

// If a check holds, so do the weaker checks. The checks share little code, so this tests them against each other.
func TestStrongerImpliesWeaker(t *testing.T) {
	held, violated := map[string]int{}, map[string]int{}
	for n := range trials(1500) {
		r := rand.New(rand.NewPCG(uint64(n), 6))
		h := shape{ops: 2 + r.IntN(16), clients: 1 + r.IntN(4), keys: 1 + r.IntN(2), kinds: mixes[n%2], unknown: 8, mutations: r.IntN(5), atOnce: n%4 == 0}.random(r)
		verdict := map[string]Report{}
		for _, c := range All() {
			verdict[c.Name] = c.Run(h, Options{})
			switch verdict[c.Name].Verdict {
			case Holds:
				held[c.Name]++
			case Violated:
				violated[c.Name]++
			}
		}
		for _, c := range All() {
			if verdict[c.Name].Verdict != Holds {
				continue
			}
			for _, w := range slices.Concat(implied[c.Name], weaker[c.Name]) {
				require.NotEqual(t, Violated, verdict[w].Verdict, "history %d: %v, but %v\n%s", n, verdict[c.Name], verdict[w], show(h))
			}
		}
	}
	t.Logf("held: %v\nfell: %v", held, violated)
	for _, name := range []string{"linearizable", "sequential", "causal", "causal-convergence", "causal-memory", "read-your-writes", "monotonic-reads", "quorum-rule"} {
		require.Positive(t, held[name], name)
		require.Positive(t, violated[name], name)
	}
}
