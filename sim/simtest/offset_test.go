package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/commitwait"
	"lightcone/sim"
)

const uncertainty = 7 * time.Millisecond

func commitWait(t *testing.T, bug string) sim.Config {
	in, err := commitwait.Protocol().Build(&commitwait.Params{Uncertainty: uncertainty, Retry: 50 * time.Millisecond, Transactions: 10, Bug: bug}, 3)
	require.NoError(t, err)
	return sim.Config{Nodes: 3, New: in.New, Properties: in.Properties}
}

func TestWallClocksStayWithinMaxOffset(t *testing.T) {
	cfg := commitWait(t, "")
	cfg.Properties = append(cfg.Properties, sim.Property{Name: "within the bound", Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if offset := v.Wall(id).Sub(sim.Local(v.Now())); offset.Abs() > uncertainty {
				return fmt.Errorf("%v is off by %v", id, offset)
			}
		}
		return nil
	}})
	for _, o := range []HuntOptions{{}, {MaxDrift: 100_000}, {NoWallSteps: true}} {
		o.MaxOffset = uncertainty
		o.Events = uint64(long.Size(30_000, 0))
		report, _ := huntWith(cfg, o, harness.Request{})
		require.Empty(t, report)
	}
}

func TestHuntTriesTheEndsOfMaxOffset(t *testing.T) {
	for bug, bound := range map[string]time.Duration{"no-wait": uncertainty, "half-wait": uncertainty, "": 2 * uncertainty} {
		for seeds := range uint64(long.Size(1, 10)) {
			o := HuntOptions{MaxOffset: bound, NoWallSteps: seeds%2 == 1}
			report, _ := huntWith(commitWait(t, bug), o, harness.Request{Skipped: seeds * 1_000_000, Runs: 200})
			require.Contains(t, report, "timestamps follow real time", "%q in range %d", bug, seeds)
			require.Contains(t, report, "wall clock")
		}
	}
}
