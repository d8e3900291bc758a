package swarm

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

const crashing = `protocol: raft
nodes: 5
duration: 10s
network: {latency: "uniform(1ms, 5ms)", loss: 0.01}
faults:
- {kind: crash, up: exponential(mean=8s), down: exponential(mean=1s)}
`

func spaceOf(t *testing.T, text string, sets ...string) (*Space, error) {
	t.Helper()
	c, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	require.NoError(t, err)
	s, err := c.Read("s.yaml", []byte(text), sets...)
	require.NoError(t, err)
	return New(s)
}

// values returns the values at a path in 150 samples, with "" for a missing value.
func values(t *testing.T, path, text string, sets ...string) []string {
	t.Helper()
	x, err := spaceOf(t, text, sets...)
	require.NoError(t, err)
	seen := map[string]bool{}
	for seed := range uint64(150) {
		raw := ""
		if v := x.Draw(seed).Scenario.Document().Given(path); v != nil {
			raw = v.Raw
		}
		seen[raw] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

func TestWhatIsDrawn(t *testing.T) {
	require.Equal(t, []string{"3", "4", "5"}, values(t, "nodes", crashing))
	require.Equal(t, []string{"4"}, values(t, "nodes", crashing+"swarm: {nodes: [2, 7]}", "nodes=4"), "an override holds")
	require.Equal(t, []string{"2", "7"}, values(t, "nodes", crashing+"swarm: {nodes: [2, 7]}"))
	require.Equal(t, []string{"5"}, values(t, "nodes", crashing+"budget: {f: 2}"))
	require.Equal(t, []string{""}, values(t, "network.duplicate", crashing), "nobody has named duplicates")
	require.Equal(t, []string{"", "lease", "read-index"}, values(t, "params.reads", crashing))
	require.Equal(t, []string{"", "read-index"}, values(t, "params.reads", crashing+"- {kind: clock-step, node: 0, at: 1s, by: 1s}"))
}

func TestAStoreGrowsOnlyToSizesThatItClaims(t *testing.T) {
	for largest, claimed := range map[int][]int{1: nil, 3: {1, 3}} {
		store := raft.Protocol()
		store.Sizes = claimed
		store.Features = nil
		c, err := scenario.NewCatalog([]declare.Protocol{store}, nil)
		require.NoError(t, err)
		s, err := c.Read("s.yaml", []byte("{protocol: raft, nodes: 1, duration: 1s}"))
		require.NoError(t, err)
		x, err := New(s)
		require.NoError(t, err)
		most := 0
		for seed := range uint64(30) {
			most = max(most, x.Draw(seed).Scenario.NodeCount())
		}
		require.Equal(t, largest, most)
	}
}

// The overrides that a repro stores reproduce the sampled scenario, which has only the fault types that the original
// lists.
func TestSettingsAreOverrides(t *testing.T) {
	x, err := spaceOf(t, strings.Replace(crashing, "faults:", "faults:\n- {kind: pause, up: 1s, down: 1s}", 1), "faults[0]=null")
	require.NoError(t, err)
	kinds, without := map[string]bool{}, 0
	for seed := range uint64(60) {
		drawn := x.Draw(seed)
		again, err := x.scenario.Anew(drawn.Scenario.Set()...)
		require.NoError(t, err)
		require.Equal(t, again.Document().Plain(), drawn.Scenario.Document().Plain())
		require.LessOrEqual(t, drawn.Strain(), x.strainOf(seed))
		for _, f := range again.Faults {
			kinds[f.Kind] = true
		}
		if len(again.Faults) == 0 {
			without++
		}
	}
	require.Equal(t, map[string]bool{"crash": true, "ask": true}, kinds)
	require.Positive(t, without)
}

func TestWhatAProtocolMayRestOnStays(t *testing.T) {
	require.Equal(t, []string{"uniform(1ms, 5ms)"}, values(t, "network.latency", crashing, "network.loss=0"))
	for _, set := range []string{"faults[0].down=uniform(1s, 2s)", `swarm={"faults[crash].down": ["uniform(1s, 2s)"], nodes: [7]}`} {
		x, err := spaceOf(t, crashing, set)
		require.NoError(t, err)
		for seed := range uint64(20) {
			drawn := x.Draw(seed)
			require.True(t, drawn.Rigid())
			for _, f := range drawn.Scenario.Document().Get("faults").Items {
				require.True(t, f.Get("down") == nil || f.Get("down").Raw == "uniform(1s, 2s)", f.Flow())
			}
			require.True(t, x.scenario.Swarm == nil || len(drawn.Simpler(drawn.Choices()-1)) == 0, "seven nodes stay seven")
		}
	}
}

func TestMistakesOfTheSection(t *testing.T) {
	_, err := spaceOf(t, crashing+"swarm:\n  network.loss: [0, 7]\n  params.windw: [1, 2]\n")
	require.ErrorContains(t, err, "s.yaml:8:21")
	require.Equal(t, 1, strings.Count(err.Error(), "s.yaml:9:10: $.params.windw"), err)
}

func TestScaled(t *testing.T) {
	require.Equal(t, "quantiles(p50=1ms, p99=45s)", scaled("quantiles(p50=2ms, p99=1m30s)", 0.5))
	for _, minute := range []string{"60s", "6e1s", "1min", "1 minute", ".5m30s", "60_000ms"} {
		require.Equal(t, "exponential(mean=30s)", scaled("exponential(mean="+minute+")", 0.5), minute)
	}
	require.Equal(t, "uniform(12h0m0s, 24h0m0s)", scaled("uniform(1d, 2d)", 0.5))
	require.Equal(t, "weibull(shape=1.5, scale=3s)", scaled("weibull(shape=1.5, scale=1.5s)", 2))
}

func TestAimedCrashesKeepToTheTimesOfTheBudget(t *testing.T) {
	x, err := spaceOf(t, crashing+"budget: {from: 4s, healed: 6s}")
	require.NoError(t, err)
	var crashes int
	for seed := range uint64(30) {
		for _, crash := range x.Draw(seed).AimedCrashes(seed) {
			require.InDelta(t, 5e9, float64(crash.Time), 1e9)
			crashes++
		}
	}
	require.Positive(t, crashes)
}

func TestAimedCrashesHitOnlyTheSampledNodes(t *testing.T) {
	text := strings.Replace(crashing, "kind: crash,", "kind: crash, nodes: [0],", 1)
	x, err := spaceOf(t, text+`swarm: {who: {cases: {other: {"faults[0].nodes": [2]}}}}`)
	require.NoError(t, err)
	var crashes int
	for seed := range uint64(30) {
		for _, crash := range x.Draw(seed).AimedCrashes(seed) {
			require.Equal(t, []sim.NodeID{2}, crash.Action.(fault.AimedCrash).Nodes)
			crashes++
		}
	}
	require.Positive(t, crashes)
}

func TestFailoverRunsHaveOneFaultOnTheLeader(t *testing.T) {
	const partitions = "- {kind: partition, up: exponential(mean=3s), down: exponential(mean=1s)}\n"
	isolatedOnly := func(text string) (runs int) {
		x, err := spaceOf(t, text)
		require.NoError(t, err)
		for seed := range uint64(300) {
			s := x.Draw(seed).Scenario
			faults := slices.DeleteFunc(slices.Clone(s.Faults), func(f scenario.Fault) bool { return f.Kind == "ask" })
			if len(faults) == 1 && faults[0].Kind == "isolate" && s.Network.Loss == nil {
				runs++
			}
		}
		return runs
	}
	// Of 300 runs, about 114 are failover runs, and four in five of those isolate the leader.
	require.InDelta(t, 91, isolatedOnly(crashing+partitions+"clients: {count: 3, timeout: 150ms, workload: {}}"), 35)
	require.Less(t, isolatedOnly(crashing+partitions), 30, "without clients, nobody would see a stale read")
}
