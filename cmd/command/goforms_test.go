package command

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/models/clock"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/protocols/detector"
	"lightcone/sim"
)

// goForms pairs flags with the settings that they stand for in Go.
var goForms = map[string]sim.Config{
	"--network sync":           {Network: network.Sync(10 * time.Millisecond)},
	"--network async":          {Network: network.Async()},
	"--network partial":        {Network: network.Partial(20*time.Second, 10*time.Millisecond)},
	"--network 5ms --loss 20%": {Network: network.Loss{Inner: sim.ConstantDelay(5 * time.Millisecond), P: 0.2}},
	"--drift -50ppm..50ppm":    {Clock: clock.Spec{Drift: dist.Uniform{Lo: -50, Hi: 50}}.Clock},
	"--drift 0,-30%":           {Clock: clock.Spec{Drifts: []clock.PPB{0, -300_000 * clock.PPM}}.Clock},
	"--crash 1@10s+5s":         {Faults: fault.Inject(fault.CrashAt(10*time.Second, 5*time.Second, 1))},
	"--pause 1@10s+5s":         {Faults: fault.Inject(fault.PauseAt(10*time.Second, 5*time.Second, 1))},
	"--partition 0/1@10s+5s":   {Faults: fault.Inject(fault.PartitionAt(10*time.Second, 5*time.Second, fault.Side{0}, fault.Side{1}))},
	"--failures server=2s/20s": {Faults: fault.Inject(fault.RandomCrashes(20*time.Second, 2*time.Second))},

	"--network partial(gst=5s,delta=80ms)": {Network: network.Partial(5*time.Second, 80*time.Millisecond)},
	"--crash 0,1@10s":                      {Faults: fault.Inject(fault.CrashAt(10*time.Second, 0, 0, 1))},
	"--partition 0/1@10s+5s --partition 0/1@12s+9s": {Faults: fault.Inject(
		fault.PartitionAt(10*time.Second, 5*time.Second, fault.Side{0}, fault.Side{1}),
		fault.PartitionAt(12*time.Second, 9*time.Second, fault.Side{0}, fault.Side{1}),
	)},
	"--crash 1@10s+30s --failures server=1s/3s": {Faults: fault.Inject(
		fault.CrashAt(10*time.Second, 30*time.Second, 1),
		fault.RandomCrashes(3*time.Second, time.Second),
	)},
}

func TestGoFormsGiveTheDigestsOfTheirFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	// In Go, the heartbeats of all nodes are aligned.
	const watch = "{protocol: detector, params: {pairs: star, interval: 100ms, timeout: 150ms, phase: aligned}, nodes: 2, duration: 1m, network: sync}"
	require.NoError(t, os.WriteFile("watch.yaml", []byte(watch), 0o644))
	params := detector.Config{Pairs: detector.Star, Interval: 100 * time.Millisecond, Timeout: 150 * time.Millisecond}

	digests := map[uint64]bool{}
	for flags, cfg := range goForms {
		cfg.Seed = 1
		cfg.Nodes = 2
		cfg.Until = sim.Minute
		cfg.New = func(sim.NodeID) sim.Process { return detector.New(params) }
		if cfg.Network == nil {
			cfg.Network = network.Sync(0)
		}
		world, err := sim.New(cfg)
		require.NoError(t, err)
		digest := world.Run().Digest
		digests[digest] = true

		_, out, errs := lightcone(t, append([]string{"run", "watch.yaml"}, strings.Fields(flags)...)...)
		assert.Contains(t, out+errs, fmt.Sprintf("digest %016x", digest), flags)
	}
	require.Len(t, digests, len(goForms), "each form changes the run")
}

// A scenario's times have units, and a swarm may scale them down.
func TestScenarioMayHaveMeanTimesBelowAMicrosecond(t *testing.T) {
	t.Chdir(t.TempDir())
	code, _, errs := lightcone(t, "run", "idle", "--duration", "5s", "--set", "faults=[{kind: pause, up: 1s, down: exponential(mean=800ns)}]")
	require.Equal(t, exitPass, code, errs)
}
