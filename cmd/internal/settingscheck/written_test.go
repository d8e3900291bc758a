package settingscheck

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

// writtenFiles holds the scenarios and the data files of the tests in this file.
var writtenFiles = map[string]string{
	"quoted.yaml":  `{protocol: quorum, nodes: "5", params: {replicas: all, write: quorum}, duration: 1s, clients: {count: "4", rate: 100/s}}`,
	"sites.yaml":   `{protocol: raft, sites: {east: 1, west: 1, north: 1}, rtt: 10ms, duration: 5s}`,
	"regions.yaml": `{protocol: quorum, regions: [a, b, c], duration: 6s, clients: 3}`,
	"partial.yaml": `{protocol: raft, nodes: 3, network: partial, clients: 3, duration: 12s}`,
	"aws.yaml":     `{protocol: raft, regions: [us-east-1, eu-west-1, us-west-2], network: {matrix: aws}, clients: 3, duration: 8s}`,
	"drift.yaml":   `{protocol: idle, nodes: 2, duration: 1s, clocks: {drift: -1%..1%}}`,
	"paxos.yaml":   `{protocol: paxos, nodes: 5, duration: 10s, network: lan, faults: [{kind: crash, node: 4, at: 1s}]}`,
	"disk.yaml":    `{protocol: raft, nodes: 3, duration: 3s, disk: 0s}`,
	"gst.yaml": `{protocol: raft, nodes: 3, network: partial, params: {election-timeout: 10s}, duration: 2m,
  clients: {count: 1, timeout: 1s, workload: {think: 1s}}}`,
	"mesh.yaml":        `{protocol: quorum, regions: [a, b], nodes: 3, network: {matrix: partial-mesh.csv}, clients: 3}`,
	"partial-mesh.csv": "from,to,ms\na,b,10\na,a,1\n",
	"log.yaml":         `{protocol: raft, nodes: 3, duration: 1s, clients: {count: 1, timeout: 1s, trace: requests.csv, workload: {}}}`,
	"requests.csv":     "time,operation,key\n0.5,put,a\n",
	"_req.csv":         "time,operation,key\n0.5,put,a\n",
	"fast.yaml":        `{protocol: raft, nodes: 3, duration: 12s, network: lan, timers: auto, clients: 3}`,
	"slow.yaml":        `{protocol: raft, nodes: 3, duration: 12s, network: 100ms, timers: auto, clients: 3}`,
	"until.yaml":       `{protocol: raft, nodes: 3, network: lan, until: a leader is elected}`,
	"brief.yaml":       `{protocol: raft, nodes: 5, network: lan, duration: 100ms, warm-up: 0s}`,
	"varied.yaml": `{protocol: raft, nodes: 3, network: lan, timers: auto, clients: 3, duration: 30s, faults: [{crash: leader}],
  vary: {duration: [3s, 30s], network: [lan, wan], disk.latency: [1ms, 2ms]}}`,

	"clock-drift/scenario.yaml": `{protocol: idle, nodes: 2, duration: 7s}`,
}

func amongWrittenFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range writtenFiles {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(text+"\n"), 0o644))
	}
}

// expansionOf returns what show --expand makes of some arguments.
func expansionOf(t *testing.T, args string) *scenario.Scenario {
	return readShown(t, args+" --expand")
}

func readShown(t *testing.T, args string) *scenario.Scenario {
	o := invoke(argsOf("show " + args)...)
	require.Zero(t, o.code, o.stderr)
	s, err := experiments.Catalog().ReadIn(os.DirFS("."), "shown.yaml", []byte(o.stdout))
	require.NoError(t, err, o.stdout)
	return s
}

// assertValues compares the values at some paths of a scenario. "" stands for an absent key.
func assertValues(t *testing.T, s *scenario.Scenario, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	for _, set := range leavesOf(s.Document(), "") {
		for path := range want {
			if value, ok := strings.CutPrefix(set, path+"="); ok {
				got[path] = value
			}
		}
	}
	for path, value := range want {
		assert.Equal(t, value, got[path], path)
	}
}

func TestDefaultsFollowWhatWasWritten(t *testing.T) {
	type values = map[string]string
	const reorder = ` --set 'network.reorder={share: 50%, by: 50ms}'`
	amongWrittenFiles(t)
	for _, c := range []struct {
		name, args string
		want       values
	}{
		// 150ms one way is 8 times the usual 20ms, rounded up.
		{"a site with only clients", "abd --sites dc=3,far=0 --rtt 300ms --clients far", values{"clients.timeout": "2s"}},
		{"reorder on lan", "fast.yaml" + reorder, values{"network.fifo": ""}},
		{"reorder between sites", "sites.yaml" + reorder, values{"network.fifo": ""}},
		{"reorder with fifo", "fast.yaml --set network.fifo=true" + reorder, values{"network.fifo": "true"}},
		{"the master as a witness", "--protocol chain-replication --partition witnesses", values{"faults[0].nodes": "[3]"}},
		{"fewer copies than servers", "quorum --nodes '5 replicas' --set params.replicas=3", values{"params.read": "2", "params.write": "2"}},
		{"the faults of PBFT among sites", "--protocol pbft --sites a=4,b=4 --rtt 10ms --set params.replicas=7", values{"params.f": "2"}},
		{"a sweep has the timeout of its slowest point", "fast.yaml --set 'vary={network: [lan, wan]}'", values{"clients.timeout": "1.25s"}},
		{"numbers in quotes", "quoted.yaml", values{"params.replicas": "5", "params.write": "3", "clients.workload.rate": "25/s"}},
		{"the rate of clients in one site", "sites.yaml --set clients.regions=[east] --set clients.rate=30/s",
			values{"clients.count": "3", "clients.workload.rate": "10/s"}},
		{"the clients of a cut site", "sites.yaml --set clients.regions=[east] --partition east@2s", values{"faults[0].from": "[0, 3, 4, 5]"}},
		{"no retries", "raft --set clients.retry.policy=none", values{"clients.retry.policy": "none", "clients.retry.base": ""}},
		{"a think time", "raft --set clients.workload.think=20ms", values{"clients.workload.think": "20ms", "clients.workload.rate": ""}},
		{"nested distributions", "raft --latency 'truncated(normal(5ms, 2ms), lo=0ms, hi=10ms)'",
			values{"network.latency": `"truncated(normal(5ms, 2ms), lo=0ms, hi=10ms)"`}},
		{"an instant disk", "disk.yaml", values{"disk.latency": `"0s"`}},
		{"GST with clients in full", "gst.yaml", values{"network.timing.gst": "20s"}},
		{"two leaders among regions", "regions.yaml --crash leader@2s --crash leader@4s", values{"faults[0].node": "0", "faults[1].node": "1"}},
		{"a lone server in a region", "kv --set nodes=null --set regions=[a] --partition 0", values{"faults[0].to": "[1, 2, 3]"}},
		{"a file named like a timing model", "mesh.yaml", values{"clients.timeout": "250ms", "clients.repeat": "true"}},
		{"a folder named like a study", "clock-drift", values{"duration": "7s"}},
	} {
		t.Run(c.name, func(t *testing.T) { assertValues(t, expansionOf(t, c.args), c.want) })
	}
}

func TestRingOfRegionsGetsTheTimersOfItsSize(t *testing.T) {
	const ring = "{protocol: token-ring, duration: 1s, network: 15ms, timers: auto, %s}"
	var params []any
	for _, size := range []string{"nodes: 12", "regions: [a, a, a, a, a, a, a, a, a, a, a, a]", "nodes: 3"} {
		s, err := experiments.Catalog().Read("ring.yaml", fmt.Appendf(nil, ring, size))
		require.NoError(t, err)
		params = append(params, s.Params)
	}
	assert.Equal(t, params[0], params[1])
	assert.NotEqual(t, params[0], params[2])
}

func TestSlipsAreRefused(t *testing.T) {
	amongWrittenFiles(t)
	const layouts = "show raft --set 'vary.sites=[{east: 2, west: 1}, {east: 2, north: 1}]' --rtt "
	for line, isRefused := range map[string]bool{
		"show idle --nodes 2 --drift -50ppm...50ppm": true,
		"show raft --latency 0ms...50ms":             true,
		"show raft --latency 0ms..0.5ms":             false,
		layouts + "esat-west=200ms,default=10ms":     true,
		layouts + "east-north=200ms,default=10ms":    false,
	} {
		o := invoke(argsOf(line)...)
		assert.Equal(t, isRefused, o.refused(), "%s\n%s", line, o.stderr)
	}
}

func TestSavedRangeWithThreeDotsKeepsItsMeaning(t *testing.T) {
	s, err := experiments.Catalog().ReadSaved("old", "{protocol: raft, nodes: 3, duration: 1s, network: 0ms...50ms}", nil, nil)
	require.NoError(t, err)
	assert.EqualValues(t, 500*time.Microsecond, s.Network.Latency.Dist.Quantile(1))
}

func TestShownFileKeepsItsShortFormsAndItsRun(t *testing.T) {
	amongWrittenFiles(t)
	s := readShown(t, "partial.yaml --sites a=2,b=1 --rtt 10ms")
	assertValues(t, s, map[string]string{"network.timing.gst": "4s"}) // a third of the run
	assert.Contains(t, s.Source(), "sites:")

	s = readShown(t, "aws.yaml --clients us-east-1,eu-west-1 --set clients.rate=20/s")
	assertValues(t, s, map[string]string{"clients.closest": "true"})

	s = readShown(t, "drift.yaml")
	assert.Equal(t, 10_000.0, s.Clocks.Drift.Dist.Quantile(1))
}

func TestShowPrintsAScenarioOfPrograms(t *testing.T) {
	o := invoke("show", "../../../internal/realcode/programs/testdata/assertions", "--duration", "2s")
	require.Zero(t, o.code, o.stderr)
	assert.Contains(t, o.stdout, "duration: 2s")
}

func TestSingleRunIgnoresVary(t *testing.T) {
	amongWrittenFiles(t)
	// The last overrides are those of a point, and still make a single run.
	for _, sets := range [][]string{nil, {"network.latency=200ms", "disk.latency=2ms"}, {"duration=30s", "network=lan", "disk.latency=1ms"}} {
		got, _, err := experiments.Catalog().Open("varied.yaml", sets...)
		require.NoError(t, err)
		want, err := got.With("vary=null")
		require.NoError(t, err)
		assert.Equal(t, want.Names(), got.Names(), sets)
	}
}

func TestReproOfAPointKeepsTheDefaultsOfItsSweep(t *testing.T) {
	amongWrittenFiles(t)
	s, _, err := experiments.Catalog().Open("varied.yaml")
	require.NoError(t, err)
	for i := range s.Vary.Size() {
		at, err := s.At(s.Vary.Point(i))
		require.NoError(t, err)
		// The slowest point has 100ms of delay and 2ms for the disk, which is 6 times the usual 20ms, rounded up.
		assert.EqualValues(t, 6*250*time.Millisecond, at.Clients.Timeout)
		saved, err := experiments.Catalog().ReadResolved(at.Name, at.Source(), nil, at.SavedSet(), at.Resolved(at.SavedSet()))
		require.NoError(t, err)
		assert.Equal(t, at.Names(), saved.Names())
		changed, err := at.With("warm-up=0s")
		require.NoError(t, err)
		assert.Equal(t, at.Clients.Timeout, changed.Clients.Timeout)
	}
}

func TestReproOfAFastPointKeepsAConsistencyLevel(t *testing.T) {
	s, _, err := experiments.Catalog().Open("quorum", "sites={a: 3, b: 3}", "rtt=100ms", "params.read=local-one", "vary={rtt: [100ms, 200ms]}")
	require.NoError(t, err)
	at, err := s.At(s.Vary.Point(0))
	require.NoError(t, err)
	saved, err := experiments.Catalog().ReadResolved(at.Name, at.Source(), nil, at.SavedSet(), at.Resolved(at.SavedSet()))
	require.NoError(t, err)
	assert.Equal(t, at.Params, saved.Params)
}

func TestFailureOfASweepReplays(t *testing.T) {
	amongWrittenFiles(t)
	// The run on the LAN has the timers for the WAN, and its stopped coordinator blocks the others.
	o := invoke(argsOf("sweep --protocol two-phase-commit --set 'faults=[{stop: 0}]' --vary network=lan,wan --seeds 1 --workers 1 -o swept")...)
	require.Equal(t, 1, o.code, o.stdout+o.stderr)
	again := invoke("replay", "swept/repro-0-1.json")
	require.NotEmpty(t, again.plans, again.stderr)
	assert.Equal(t, digests(t, o.plans[:1]), digests(t, again.plans[:1]))
}

func TestReproIsReadBack(t *testing.T) {
	amongWrittenFiles(t)
	for i, args := range []string{
		"drift.yaml",
		"paxos.yaml --set faults[0]=null --crash 0",
		"log.yaml --set clients.trace=_req.csv",
		"log.yaml",
	} {
		out := fmt.Sprint("out-", i)
		want, refusal := digestOfRun(out, argsOf(args)...)
		require.Empty(t, refusal, args)
		again := invoke("replay", filepath.Join(out, "repro.json"))
		require.NotEmpty(t, again.plans, again.stderr)
		assert.Equal(t, []string{"seed 1: " + want}, digests(t, again.plans[:1]), args)
	}
	input, err := os.ReadFile("out-3/requests.csv")
	require.NoError(t, err)
	assert.Equal(t, writtenFiles["requests.csv"]+"\n", string(input))
	assert.FileExists(t, "out-3/result-requests.csv")
}

// columnsOf runs a comparison with one seed, and returns the run of each column.
func columnsOf(t *testing.T, args string) []*scenario.Plan {
	o := invoke(argsOf("compare " + args + " --seeds 1 --workers 1 --yes")...)
	require.False(t, o.refused(), o.stderr)
	return o.plans
}

func TestEachColumnIsTheRunThatItNames(t *testing.T) {
	amongWrittenFiles(t)
	const flags = " --crash leader --duration 6s"
	var want []*scenario.Plan
	for _, file := range []string{"fast.yaml", "slow.yaml"} {
		want = append(want, invoke(argsOf("run " + file + flags + " --data-only")...).plans[0])
	}
	assert.Equal(t, digests(t, want), digests(t, columnsOf(t, "slow.yaml fast.yaml"+flags)))

	assert.Regexp(t, `scaled\s+\d+\s+times\s+for\s+slow`, invoke(argsOf("compare slow.yaml fast.yaml --seeds 1 --duration 1s")...).stdout)

	plans := columnsOf(t, "multi-paxos pbft --nodes 7 --duration 1s")
	assertValues(t, plans[0].Scenario, map[string]string{"nodes": "7"})
	assertValues(t, plans[len(plans)-1].Scenario, map[string]string{"nodes": "8", "params.replicas": "7", "params.f": "2"})

	plans = columnsOf(t, "until.yaml brief.yaml")
	assert.Zero(t, plans[0].Scenario.Duration)
	assert.EqualValues(t, 100*time.Millisecond, plans[len(plans)-1].Scenario.Duration)
}

func TestFactorOfAComparisonHasOneSetOfTimersInEachColumn(t *testing.T) {
	long.Only(t, "a rare case")
	amongWrittenFiles(t)
	// The slowest levels take almost 1s and 1.1s, which is 50 and 55 times the usual 20ms.
	var timeouts []time.Duration
	for _, p := range columnsOf(t, "fast.yaml slow.yaml --vary disk.latency=1ms,998ms --duration 1s") {
		timeouts = append(timeouts, time.Duration(p.Scenario.Clients.Timeout))
	}
	assert.Equal(t, []time.Duration{50 * 250 * time.Millisecond, 55 * 250 * time.Millisecond}, slices.Compact(timeouts))
}
