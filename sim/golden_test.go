package sim_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

var update = flag.Bool("update", false, "write testdata/golden.txt anew")

// TestGolden pins the run that a seed produces. If it fails, every seed now produces a different run, which changes
// every recorded failure, figure and replay. Note that in the changelog and rerun the test with -update.
func TestGolden(t *testing.T) {
	var b strings.Builder
	say := func(name string, cfg sim.Config) {
		for seed := range uint64(3) {
			cfg.Seed, cfg.Strict = seed, true
			r := run(t, cfg)
			require.NoError(t, r.Err)
			fmt.Fprintf(&b, "%-12s seed %d: digest %016x content %016x, %d records until %v\n", name, seed, r.Digest, r.Content, r.Records, r.Now)
		}
	}
	say("chatter", sim.Config{Nodes: 5, New: func(sim.NodeID) sim.Process { return &chatter{rounds: 100} }, Network: unreliable})
	say("shuffled", sim.Config{Nodes: 5, New: func(sim.NodeID) sim.Process { return &chatter{rounds: 100} }, Network: lossy{max: 3}, Shuffle: true})
	say("per sender", sim.Config{Nodes: 5, New: func(sim.NodeID) sim.Process { return &chatter{rounds: 100} }, Network: unreliable, Naming: sim.PerSender})
	say("words", sim.Config{Nodes: 5, New: func(sim.NodeID) sim.Process { return &steady{} }, Network: unreliable, Until: at(200)})
	trial := newTrial(1).config(nil)
	trial.Observers, trial.Disk = nil, sim.LatentDisk{Min: unit, Max: 5 * unit, Kept: .3, Torn: .3}
	say("faults", trial)

	const file = "testdata/golden.txt"
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(b.String()), 0o644))
	}
	want, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, string(want), b.String())
}
