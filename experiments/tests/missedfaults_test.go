package tests

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// missesOf returns the warnings about faults that miss.
func missesOf(t *testing.T, text string, sets ...string) (misses []string) {
	t.Helper()
	for _, note := range notedRun(t, text, sets...).Notes() {
		if strings.HasPrefix(note, "a fault ") {
			misses = append(misses, note)
		}
	}
	return misses
}

func TestFaultThatMissesIsNamed(t *testing.T) {
	for _, c := range []struct{ faults, set, want string }{
		{"{crash: 3}", "", "n3 is a client"},
		{"{kind: pause, node: 3, at: 2s}", "", "n3 is a client"},
		{"{crash: 3}", "protocol=kv", "n3 is a client"},
		{"{crash: 1}", "protocol=kv", "n1 is the referrer"},
		{"{crash: 0, at: 1500ms}, {crash: 0, at: 2s}", "", "the crash of n0 at 2s changes nothing"},
		{"{crash: 0, at: 1500ms}, {partition: 0, at: 2s}", "", "the isolate of n0 at 2s changes nothing"},
		{"{crash: leader}, {crash: leader}", "protocol=kv", "already down"},
		{"{crash: leader, at: 1500ms}", "warm-up=2s", "begins before the warm-up ends at 2s"},
		{"{crash: 0, at: 0s, for: 500ms}", "", "is over before the clients start at 1s"},
		{"{crash: 0, at: 0s}, {kind: recover, node: 0, at: 500ms}", "", "give faults[1] a later time"},
	} {
		misses := missesOf(t, shortQuorum+"faults: ["+c.faults+"]", strings.Fields(c.set)...)
		require.Len(t, misses, 1, c.faults)
		require.Contains(t, misses[0], c.want)
	}
}

func TestFixedFaultThatNeverActsLeavesARunUndecided(t *testing.T) {
	const commit = "protocol: two-phase-commit\nnodes: 3\nduration: 2s\nnetwork: {latency: 10ms}\n"
	for text, want := range map[string]sim.Verdict{
		shortRaft + "until: a leader is elected\nfaults: [{crash: 0, at: 2s}]":        sim.Undecided,
		commit + "faults: [{kind: crash, node: 0, at: 500ms, for: 100ms, effect: 1}]": sim.Undecided,
		commit + "faults: [{kind: crash, node: 0, at: 5ms, for: 100ms, effect: 1}]":   sim.Pass,
	} {
		verdict := sim.Pass
		for _, v := range notedRun(t, text).Verdicts {
			if v.Name == scenario.CheckFaults {
				verdict = v.Verdict
			}
		}
		require.Equal(t, want, verdict, text)
	}
}

func TestFaultThatIsMeantIsNotNamed(t *testing.T) {
	for faults, set := range map[string]string{
		"{crash: leader}":                                               "warm-up=2s",
		"{crash: 0, at: 0s}":                                            "",
		"{kind: crash, node: 0, at: 1s}":                                "warm-up=2s",
		"{partition: [[0, 3], [1, 2, 4]]}":                              "",
		"{kind: wall-step, node: 3, by: 1s, at: 2s}":                    "",
		"{kind: crash, mtbf: 1000h, mttr: 1s}":                          "",
		"{crash: 0, at: 1s, for: 1s}, {crash: 0, at: 2s}":               "",
		"{crash: 0, at: 1s, for: 1s}, {partition: 0, at: 1500ms}":       "",
		"{crash: 0, at: 1s}, {kind: disk-lost, node: 0, at: 2s}":        "",
		"{crash: leader}, {crash: leader}, {partition: leader, at: 2s}": "",
	} {
		require.Empty(t, missesOf(t, shortQuorum+"faults: ["+faults+"]", strings.Fields(set)...), faults)
	}
	require.Empty(t, missesOf(t, shortRaft+"network: lan\nclients: {count: 2, timeout: 1s, workload: {}}\nfaults: [{kind: crash, node: 3, at: 2s}]"))
	// The fault waits for the first election, which ends after the warm-up.
	require.Empty(t, missesOf(t, shortRaft+"warm-up: 100ms\nfaults: [{crash: leader, at: 50ms}]"))
}

func TestLeaderWithoutARoleIsAReplicaInService(t *testing.T) {
	for faults, want := range map[string][]int{
		"{crash: leader}, {crash: leader}":                                                  {0, 1},
		"{crash: leader, at: 1s, for: 1s}, {crash: leader, at: 2s}":                         {0, 0},
		"{crash: [0, 1], at: 1s}, {pause: leader, at: 2s}":                                  {2},
		"{partition: leader, at: 1s}, {crash: leader, at: 2s}":                              {0, 1},
		"{crash: leader, at: 1s}, {kind: recover, node: leader, at: 2s}":                    {0, 0},
		"{crash: 0, at: 1s}, {kind: recover, node: 0, at: 2s}, {crash: leader, at: 2500ms}": {0, 0, 0},
	} {
		var got []int
		for _, f := range notedPlan(t, shortQuorum+"faults: ["+faults+"]").Scenario.Faults {
			if f.Node != nil {
				got = append(got, int(*f.Node))
			}
		}
		require.Equal(t, want, got, faults)
	}
}

func TestTwoLeaderCrashesTakeTwoReplicasFromEveryStore(t *testing.T) {
	for _, p := range experiments.Catalog().Protocols() {
		if _, isSystem := p.Params().(scenario.System); isSystem || !p.Serves {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			text, err := experiments.Catalog().Starter(p.Name)
			require.NoError(t, err)
			o := notedRun(t, text, "nodes=5", "duration=6s", "faults=[{crash: leader, at: 2s}, {crash: leader, at: 4s}]")
			crashed := map[sim.NodeID]bool{}
			for _, e := range o.Plan.Happened() {
				if crash, ok := e.Action.(sim.Crash); ok {
					crashed[crash.Node] = true
				}
			}
			helpers := o.Plan.Instance.Helpers
			for _, h := range helpers {
				require.NotContains(t, crashed, sim.NodeID(h.Node))
			}
			require.Len(t, crashed, min(2, 5-len(helpers)))
		})
	}
}
