package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
	"lightcone/sim/check"
)

func requireVerdict(t *testing.T, o *scenario.Outcome, name string, want sim.Verdict) {
	t.Helper()
	got := scenariotest.VerdictNamed(t, o, name)
	require.Equal(t, want.String(), got.Verdict.String(), "%s: %s", name, got.Detail)
}

func TestRestartDoesNotExcuseANode(t *testing.T) {
	for protocol, property := range map[string]string{
		"paxos":         "all learn the value",
		"multi-paxos":   "all learn all commands",
		"ben-or":        "all decide",
		"crdt-counter":  "all learn of all updates",
		"crdt-set":      "all learn of all updates",
		"crdt-sequence": "all learn of all updates",
		"lease-lock":    "all updates are made",
		"gossip":        "every node that is up hears",
	} {
		t.Run(protocol, func(t *testing.T) {
			run := func(sets ...string) *scenario.Outcome {
				return runProtocol(t, experiments.Catalog(), "restart-passes-liveness.yaml", append(sets, "protocol="+protocol)...)
			}
			require.Contains(t, []sim.Verdict{sim.Liveness, sim.Undecided}, scenariotest.VerdictNamed(t, run(), property).Verdict)
			requireVerdict(t, run("duration=7s"), property, sim.Liveness)

			stillDown := run("duration=4.05s")
			requireVerdict(t, stillDown, property, sim.Pass)
			require.Contains(t, strings.Join(stillDown.Notes(), "\n"), "requires nothing of nodes that are down")

			if protocol == "ben-or" {
				return // it has no recovery
			}
			const healed = "faults[0].for=4.05s"
			requireVerdict(t, run(healed, "duration=4100001us"), property, sim.Undecided)
			requireVerdict(t, run(healed, "duration=7s"), property, sim.Pass)
		})
	}
}

// In every protocol, a liveness property that an isolated node violates does not pass if that node also restarts.
func TestRestartNeverRepairsALivenessFailure(t *testing.T) {
	for _, e := range allProtocols() {
		for _, node := range []int{0, 4} {
			text := fmt.Sprintf("protocol: %s\nnodes: 5\nduration: 1s\nfaults:\n- {kind: isolate, node: %d, at: 0s}\n", e.Name, node)
			restart := fmt.Sprintf("- {kind: crash, node: %d, at: 700ms, for: 10ms}\n", node)
			for _, p := range runProtocol(t, experiments.Catalog(), text).Result.Properties {
				if p.Verdict == sim.Liveness {
					v := scenariotest.VerdictNamed(t, runProtocol(t, experiments.Catalog(), text+restart), p.Name)
					require.NotEqual(t, sim.Pass, v.Verdict, "%s with n%d isolated: %s", e.Name, node, p.Name)
				}
			}
		}
	}
}

func TestRestartedReplicaMustPassOnItsUpdates(t *testing.T) {
	o := runProtocol(t, experiments.Catalog(), "restart-passes-liveness.yaml", "protocol=crdt-counter", "faults[0].kind=mute", "duration=7s")
	requireVerdict(t, o, "all learn of all updates", sim.Liveness)
}

func TestLabelsStateWhatACheckLeavesOut(t *testing.T) {
	const stamps, formerStamps = "stamps follow happened-before", "timestamps respect happened-before"
	for _, c := range []struct{ file, protocol, name, formerLabel, limit string }{
		{"stale-but-passes", "quorum", "no read is stale", "no read is stale", "lower version"},
		{"stamps-go-back", "hlc", stamps, formerStamps, "between restarts"},
		{"stamps-go-back", "lamport", stamps, formerStamps, "between restarts"},
		{"stamps-go-back", "vector", stamps, formerStamps, "between restarts"},
		{"stamps-go-back", "clocks", stamps, formerStamps, "between restarts"},
		{"rumor-forgotten-passes", "gossip", "who knows goes on knowing", "no node forgets the rumor", "except in a crash"},
		{"rumor-forgotten-passes", "gossip", "every node that is up hears", "every live node is informed", "at some time"},
	} {
		label := runs.CheckLabel(c.name)
		require.Contains(t, label, c.limit)
		for _, ref := range []string{label, c.formerLabel} {
			o := runProtocol(t, experiments.Catalog(), c.file+".yaml", "protocol="+c.protocol, "checks=["+ref+"]")
			requireVerdict(t, o, c.name, sim.Pass)
			require.True(t, runs.RefersTo("time until "+ref, "time until "+c.name))
		}
	}
}

func TestBroadcastSaysWhenAgreementWasNotChecked(t *testing.T) {
	const text = "protocol: reliable-broadcast\nnodes: 3\nduration: 1s\n"
	const note = `"agreement" is checked only while no message is in flight`
	require.NotContains(t, strings.Join(runProtocol(t, experiments.Catalog(), text).Notes(), "\n"), note)
	paused := runProtocol(t, experiments.Catalog(), text+"faults: [{kind: pause, node: 2, at: 1us, for: 1h}]")
	require.Contains(t, strings.Join(paused.Notes(), "\n"), note)
}

func TestDivergentKeyCountsOnce(t *testing.T) {
	o := runProtocol(t, experiments.Catalog(), "one-key-four-entries.yaml")
	require.Equal(t, 1.0, scenariotest.MeasureNamed(t, o, "entries that differ").Value)
}

// With one client, a read is stale exactly if it differs from that client's last write.
func TestStaleReadsOfOneClient(t *testing.T) {
	for _, file := range []string{"delete-hides-stale-reads.yaml", "stale-but-passes.yaml"} {
		o := runProtocol(t, experiments.Catalog(), file)
		var last check.Result
		var reads, stale float64
		for _, op := range o.History {
			switch {
			case op.Outcome != check.OK:
			case op.Op.Kind == check.Get:
				reads++
				if op.Result != last {
					stale++
				}
			default:
				last = check.Result{Value: op.Op.Value, Found: op.Op.Kind == check.Put}
			}
		}
		require.Positive(t, stale)
		require.InDelta(t, stale/reads, scenariotest.MeasureNamed(t, o, meter.StaleName).Value, 1e-12, file)
	}
}

func TestConvergenceOfStoresWithoutALog(t *testing.T) {
	// The second write is in flight from 1.1s on, and each message takes 10ms.
	const text = `
nodes: 3
duration: 8s
network: {latency: 10ms}
checks: [convergence]
clients:
  count: 1
  timeout: 500ms
  workload: {loop: none}
  requests:
    - {at: 1000ms, to: 0, operation: put, key: x, value: A}
    - {at: 1100ms, to: 0, operation: put, key: x, value: B}
`
	const (
		missesWrite = "faults=[{kind: isolate, node: 2, at: 1090ms, for: 1s}]"
		middleStops = "faults=[{kind: stop, node: 1, at: 1115ms}]"
	)
	for _, c := range []struct {
		name, protocol string
		sets           []string
		want           sim.Verdict
	}{
		{"no fault", "quorum", nil, sim.Pass},
		{"sharded", "quorum", []string{"nodes=5"}, sim.Pass},
		{"nothing repairs", "quorum", []string{missesWrite}, sim.Violation},
		{"anti-entropy", "quorum", []string{missesWrite, "params.sync-every=100ms"}, sim.Pass},
		{"anti-entropy not yet due", "quorum", []string{missesWrite, "params.sync-every=10h"}, sim.Undecided},
		{"still cut off", "quorum", []string{missesWrite, "faults[0].for=1h"}, sim.Undecided},
		{"no fault", "abd", nil, sim.Pass},
		{"on a quorum only", "abd", []string{missesWrite}, sim.Undecided},
		{"no fault", "chain-replication", nil, sim.Pass},
		{"update in flight", "chain-replication", []string{"duration=1115ms"}, sim.Undecided},
		{"repaired", "chain-replication", []string{"nodes=4", middleStops}, sim.Pass},
		{"no resend", "chain-replication", []string{"nodes=4", middleStops, "params.bug=no-resend"}, sim.Violation},
	} {
		t.Run(c.protocol+"/"+c.name, func(t *testing.T) {
			requireVerdict(t, runProtocol(t, experiments.Catalog(), "protocol: "+c.protocol+text, c.sets...), "convergence", c.want)
		})
	}
}

// Concurrent writes reach the replicas in different orders, so replicas that keep the last arrival stay different.
func TestConvergenceCatchesBlindStores(t *testing.T) {
	const text = `
nodes: 3
duration: 10s
network: {latency: "uniform(1ms, 50ms)"}
checks: [convergence]
clients: {count: 40, timeout: 1s, workload: {operations: 1, think: 1ms, keys: {count: 10}, mix: {put: 1}}}
`
	for _, protocol := range []string{"protocol: quorum", "protocol: abd"} {
		requireVerdict(t, runProtocol(t, experiments.Catalog(), protocol+text), "convergence", sim.Pass)
		requireVerdict(t, runProtocol(t, experiments.Catalog(), protocol+text, "params.bug=blind-store"), "convergence", sim.Violation)
	}
}
