package simtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/restage"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/kv/kvtest"
	"lightcone/protocols/raft"
	"lightcone/sim/simtest"
)

// Figure 8 of the Raft paper needs three leaders that are each cut off within a few round trips of their election. The leader must
// send the entry of an old term without a later one, which a small batch makes likely.
func TestFigure8ShrinksToAFewFaults(t *testing.T) {
	long.Only(t, "hunts and minimizes for seconds")
	store := raft.Protocol()
	params := store.Params().(*raft.Params)
	params.Bug = "commit-old-term"
	params.MaxBatch = 1
	store.Params = func() any { return params }
	for seedRange := range tier.Size(0, 1, 5) {
		cfg, options := kvtest.Setup(t, store, 3)
		cfg.Seed = uint64(seedRange + tier.Offset())
		m := simtest.MinimizedFailure(t, cfg, options)
		size := search.SizeOf(m.Best.Outcome)
		t.Logf("range %d: %+v, then %+v in %d events", seedRange, search.SizeOf(m.First.Outcome), size, m.Events)
		require.LessOrEqual(t, size.Faults+size.MessageFaults, restage.FewFaults)
	}
}
