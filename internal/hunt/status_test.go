package hunt

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// firstSeedStuck blocks the run of seed 1 until the channel is closed.
type firstSeedStuck chan struct{}

func (release firstSeedStuck) Look(p *scenario.Plan, _ sim.Time, _ uint64) error {
	if p.Seed == 1 {
		<-release
	}
	return nil
}

func TestStopReturnsFailuresThatWaitForAStuckSeed(t *testing.T) {
	// The run is long enough to be watched, and too short for its rounds.
	s := scenariotest.ScenarioOf(t, `protocol: pingpong
nodes: 2
duration: 70s
params: {rounds: 1000000, retry: 50ms}
network: {latency: 1ms}
`)
	release := make(firstSeedStuck)
	h := &Hunt{Scenario: s, First: 1, Last: 2, KeepGoing: true, Workers: 2, Watch: release, Status: &Status{}}
	ended := make(chan error, 1)
	go func() {
		_, err := h.Run()
		ended <- err
	}()
	for len(h.Status.seeds.Waiting()) == 0 {
		runtime.Gosched()
	}
	found := h.Status.Stop()
	close(release)
	require.ErrorIs(t, <-ended, errStopped)
	require.Equal(t, 1, found.Total())
	require.Equal(t, uint64(2), found.Failures[0].Seed)
}
