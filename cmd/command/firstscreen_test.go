package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// runAnswer runs a file of testdata/answers into the folder "a" of an empty directory, and returns the output.
func runAnswer(t *testing.T, name string, flags ...string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", "answers", name+".yaml"))
	require.NoError(t, err)
	inEmptyDir(t)
	return printed(t, append([]string{"run", path, "--out", "a"}, flags...)...)
}

// unwrapped joins the lines that the output has wrapped, and pads each cell of a table with two spaces.
func unwrapped(out string) string {
	out = regexp.MustCompile(`(?m)^((?:warning|damage|note): .*)\n  `).ReplaceAllString(out, "$1 ")
	return regexp.MustCompile(` {2,}`).ReplaceAllString(out, "  ")
}

// rowOf returns the first number in each cell of a table's row.
func rowOf(t *testing.T, out, heading string) (values []float64) {
	t.Helper()
	_, row, found := strings.Cut(unwrapped(out), "\n  "+heading+"  ")
	require.True(t, found, out)
	row, _, _ = strings.Cut(row, "\n")
	for cell := range strings.SplitSeq(row, "  ") {
		if value, err := strconv.ParseFloat(strings.Fields(cell)[0], 64); err == nil {
			values = append(values, value)
		}
	}
	return values
}

// requireInOrder requires the texts to appear one after the other.
func requireInOrder(t *testing.T, out string, texts ...string) {
	t.Helper()
	rest := unwrapped(out)
	for _, text := range texts {
		var found bool
		_, rest, found = strings.Cut(rest, text)
		require.True(t, found, "%q in\n%s", text, out)
	}
}

func TestARunLeadsWithItsAnswer(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	for name, want := range map[string][]string{
		"first-figure": {
			"1 server; 1 client in a closed loop; 1s timeout; no retries; 10 keys; delays of 1ms; 20s\nfaults: crash of n0 at 5s for 10s\n",
			"unit\n  availability by time  50  % of the time (1 outage of 10s, from 5s)", "read availability", "write availability",
			"(0 % during the faults)",
		},
		// Two round trips of 60 ms.
		"listed-scenario": {"availability by time", "warning: the clients' timeout is too short: an operation takes 120ms, and they wait for 100ms"},
		"same-drift":      {"unit\n  max clock skew  0", "warning: every clock has the same drift", "drift: -100ppm..100ppm"},
		"no-backup":       {"1 replica + view service", "availability by time", "nodes: 2 includes the view service"},
		"async-crash":     {"writes lost  0", "warning: the setup hides a risk: no write was lost", "params.lag"},
		"split-brain-comes-last": {
			"pass, with damage", "availability by time", "damage: there were two primaries at once", "damage: acknowledged writes were lost", " checks passed\n",
		},
		"two-downtimes": {"% of the time (1 outage of ", "ms, from 10s)"},
	} {
		t.Run(name, func(t *testing.T) {
			out := runAnswer(t, name)
			requireInOrder(t, out, want...)
			require.NotContains(t, strings.ToLower(out), "downtime ")
		})
	}
}

func TestASoundSetupGetsNoWarning(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	for _, c := range [][]string{
		{"listed-scenario", "--set", "clients.timeout=500ms"},
		{"same-drift", "--drift", "-100ppm..100ppm"},
		{"no-backup", "--nodes", "3"},
		{"async-crash", "--set", "params.replication=sync"},
		{"async-crash", "--set", "params.lag=500ms"},
		{"two-downtimes", "--network", "sync(delta=10ms)"},
	} {
		t.Run(strings.Join(c, " "), func(t *testing.T) {
			out := runAnswer(t, c[0], c[1:]...)
			require.NotContains(t, out, "warning")
			require.NotContains(t, out, "operations failed")
		})
	}
}

func TestLostWritesAreUnknownWithoutAFailover(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	out := runAnswer(t, "async-crash", "--nodes", "2", "--set", "faults=[{kind: crash, node: primary, at: 10s, for: 1h}]")
	require.NotContains(t, out, "writes lost")
	require.Contains(t, out, "the number of lost writes is unknown")
}

func TestWritesAreLostWithTheOnlyReplica(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	require.Positive(t, rowOf(t, runAnswer(t, "async-crash", "--nodes", "2", "--set", "faults[0].kind=stop"), "writes lost")[0])
}

// With W = N, one crash stops all writes and no read.
func TestReadsAndWritesAreSplit(t *testing.T) {
	inEmptyDir(t)
	out := passes(t, "run quorum --duration 21s --set params.read=1 --set params.write=3 --crash 1@11s")
	require.Equal(t, 50.0, rowOf(t, out, "availability by time")[0])
	require.Equal(t, 100.0, rowOf(t, out, "read availability")[0])
	require.InDelta(t, 50, rowOf(t, out, "write availability")[0], 8)
	require.Contains(t, out, "% of writes (0 % during the faults)")
}

func TestSmallQuorumsShowStaleReadsOrWhatWould(t *testing.T) {
	long.Only(t, "stale reads need long runs")
	inEmptyDir(t)
	const small = "run quorum --duration 20s --set params.read=1 --set params.write=1"
	requireInOrder(t, passes(t, small), "warning: the setup hides a risk", "try --network async")
	out := passes(t, small+" --network async")
	require.Contains(t, out, "damage: clients read stale data")
	require.NotContains(t, out, "warning")
	require.NotContains(t, passes(t, "run quorum --duration 2s"), "warning")
}

func TestListedRequestsShowTheirResults(t *testing.T) {
	inEmptyDir(t)
	const text = `{protocol: kv, nodes: 1, duration: 4s, faults: [{crash: 0, at: 2500ms}], clients: {count: 2, timeout: 1s, workload: {think: 300ms},
  requests: [{at: 1s, to: 0, operation: put, key: x, value: A}, {at: 2s, to: 0, operation: get, key: x}, {at: 3s, to: 0, operation: get, key: x}]}}`
	require.NoError(t, os.WriteFile("listed.yaml", []byte(text), 0o644))
	requireInOrder(t, passes(t, "run listed.yaml"), `1s  put x = "A"  succeeded after 2ms`, `2s  get x: "A"  succeeded after 2ms`, "3s  get x: ?  no response")
}

func TestLogicalClocksLeadWithConcurrentPairs(t *testing.T) {
	inEmptyDir(t)
	require.Contains(t, unwrapped(passes(t, "run lamport")), "unit\n  concurrent pairs  ")
	ordered := rowOf(t, passes(t, "compare lamport vector"), "concurrent pairs that the clock orders")
	require.Greater(t, ordered[0], 50.0)
	require.Zero(t, ordered[1])
}

func TestAComparisonIsOneTable(t *testing.T) {
	long.Only(t, "sweeps four stores")
	out := sweepAnswer(t, "three-stores-tuned")
	requireInOrder(t, out, "single  primary-backup  quorum  raft\n  consistency checked  linearizable  linearizable  none  linearizable", "lost writes", "stale reads")
	// The lone server is down for 5 s of the 28 that count, a failover takes about a timeout of 200 ms, and a quorum needs none.
	require.InDeltaSlice(t, []float64{5, 0.2, 0, 0.2}, rowOf(t, out, "longest outage"), 0.06)
	require.InDelta(t, 100*(1-5.0/28), rowOf(t, out, "availability by time")[0], 0.01)
	require.Regexp(t, `the longest outage averages 5\S* s with single, .* and there is none with quorum, but its clients. longest wait averages`, strings.Join(strings.Fields(out), " "))
	// The clients are written in full, so those that wait for a failover open their sessions inside operations.
	require.Equal(t, strings.Count(out, "includes opening sessions"), strings.Count(out, "warning"), out)
	require.FileExists(t, "a/timeline.svg")
}

func TestEqualCasesAreNotRanked(t *testing.T) {
	inEmptyDir(t)
	const text = "{protocol: raft, nodes: 3, duration: 3s, network: lan, clients: 1, seeds: 10, faults: [{crash: leader, at: 2s}], " +
		"vary: {when: {cases: {early: {}, late: {\"faults[0].at\": 2001ms}}}}}"
	require.NoError(t, os.WriteFile("equal.yaml", []byte(text), 0o644))
	require.NotRegexp(t, `Availability by time is|outage is`, passes(t, "sweep equal.yaml"))
}

func TestSweepsLeadWithTheirAnswer(t *testing.T) {
	long.Only(t, "six sweeps")
	t.Run("clients that never retry", func(t *testing.T) {
		out := sweepAnswer(t, "three-stores")
		requireInOrder(t, out, "availability by time", "warning: In 15 of 15 runs: clients never retry")
		require.InDeltaSlice(t, []float64{100, 100, 100}, rowOf(t, out, "availability by time"), 1)
	})
	t.Run("outages without clients", func(t *testing.T) {
		// The earlier of two timeouts from T to 2T ends after 4T/3 on average, and the last heartbeat was a little earlier.
		out := sweepAnswer(t, "raft-downtime-missing")
		require.InEpsilonSlice(t, []float64{0.133, 1.33, 13.3}, rowOf(t, out, "longest outage"), 0.1)
		require.InDelta(t, 100*(1-13.3/(60-12.5)), rowOf(t, out, "availability by time")[2], 3, "the first election is no outage")
	})
	t.Run("the first election", func(t *testing.T) {
		out := sweepAnswer(t, "first-election-counts")
		for _, metric := range []string{"availability by time", "read availability", "write availability"} {
			require.Greater(t, rowOf(t, out, metric)[1], 99.9)
		}
	})
	t.Run("lost writes", func(t *testing.T) {
		// 100 writes a second, for the length of the lag.
		require.InDeltaSlice(t, []float64{2, 10, 20}, rowOf(t, sweepAnswer(t, "no-failover-loses-nothing"), "async"), 3)
	})
	t.Run("saturation", func(t *testing.T) {
		require.Contains(t, sweepAnswer(t, "saturation-not-named"), "In 3 of 3 runs, at clients.workload.rate=6000/s: the backlog keeps growing")
	})
	t.Run("pauses", func(t *testing.T) {
		out := strings.Join(strings.Fields(sweepAnswer(t, "takeover-without-takeover")), " ")
		requireInOrder(t, out, "Availability by time falls", "from 1500ms on", "throughput", "500ms 95 % 0.5 s ")
	})
}

func TestAReportOpensWithTheAnswerAndAPicture(t *testing.T) {
	long.Only(t, "draws whole reports")
	for line, drawing := range map[string]string{
		"run raft --duration 3s --crash leader": "When the service was available",
		"run idle":                              "Clock skew and error",
		"run lamport":                           "space-time diagram",
		"compare kv raft --duration 3s --seeds 2 --crash leader": "When each could serve",
	} {
		inEmptyDir(t)
		passes(t, line+" --out a")
		page, err := os.ReadFile("a/report.html")
		require.NoError(t, err)
		opening, rest, _ := strings.Cut(string(page), "</figure>")
		require.Contains(t, opening, `<div class="beside">`, line)
		require.Contains(t, opening, "<table>", line)
		require.True(t, strings.Contains(opening, drawing), line)
		require.NotContains(t, opening, "<details>", line)
		require.True(t, strings.Contains(rest, "<details>"), line)
	}
}

func TestMisplacedFaultsAndSettingsGetAWarning(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	inEmptyDir(t)
	for line, want := range map[string]string{
		"raft --duration 3s --crash leader@500ms":                                                     "a fault begins before the clients start at 1s",
		"raft --duration 6s --crash leader@2s --set warm-up=4s":                                       "a fault begins before the warm-up ends at 4s",
		"raft --duration 3s --crash 3":                                                                "n3 is a client",
		"primary-backup --duration 3s --crash 0":                                                      "n0 is the view service",
		"--protocol paxos --crash leader@3s":                                                          "the faults come too late to matter",
		"raft --duration 3s --network sync --latency 200ms":                                           "network.timing shortened most delays",
		"raft --duration 4s --crash leader --set clients.timeout=2s --set clients.deadline=2s":        "clients.deadline is no longer than clients.timeout",
		"quorum --duration 20s --network async --set clients.repeat=true --set clients.timeout=100ms": "clients repeat writes",
	} {
		require.Regexp(t, "warning: .*"+want, unwrapped(passes(t, "run "+line)))
	}
	for _, line := range []string{"raft --network wan --duration 10s --crash leader", "primary-backup --duration 3s --partition leader",
		"raft --duration 6s --crash leader --set warm-up=3s"} {
		out := passes(t, "run "+line)
		require.Contains(t, out, "(1 outage of ")
		require.NotRegexp(t, "warning|damage", out)
	}
	require.NotContains(t, passes(t, "run raft --duration 100ms --set clients=null"), "outage")
}

// Quorums that overlap return the latest write, however late the messages are.
func TestOverlappingQuorumsReadNothingStaleOnAnAsynchronousNetwork(t *testing.T) {
	long.Only(t, "stale reads need long runs")
	inEmptyDir(t)
	out := passes(t, "sweep quorum --network async --duration 20s --seeds 5 --set params.read=1 --vary params.write=1,3")
	require.Regexp(t, `Stale reads fall from \S+ % to 0 %`, out)
}
