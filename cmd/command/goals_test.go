package command

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
)

// goalSweep runs a command with --json, and returns its exit code and its summary.
func goalSweep(t *testing.T, args ...string) (int, sweep.Summary) {
	t.Helper()
	code, out, errs := lightcone(t, slices.Concat(args, []string{"--json"})...)
	var s sweep.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s), errs)
	require.NotNil(t, s.Goal)
	return code, s
}

func goalFile(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(data)
}

// A write needs two round trips: one from the client, and one to a majority. The delays are constant.
var goalOfLatency = []string{"raft", "--duration", "2s", "--seeds", "6", "--vary", "network.latency=20ms,5ms,1ms",
	"--metric", "operations", "--goal", "write_latency_p50<50ms"}

func TestGoalLeadsASweepAndSurvivesShards(t *testing.T) {
	inEmptyDir(t)
	const answer = "The goal write_latency_p50<50ms is met from network.latency=1ms to 5ms. At network.latency=5ms,"
	whole := slices.Concat([]string{"sweep"}, goalOfLatency, []string{"-o", "whole"})
	code, out, errs := lightcone(t, whole...)
	require.Equal(t, exitPass, code, errs)
	require.True(t, strings.HasPrefix(strings.Split(out, "\n")[2], answer), out)
	require.Contains(t, goalFile(t, "whole", "goal-write-latency-p50.svg"), "goal: &lt; 50ms")
	require.Regexp(t, `## Result\n+The goal write`, goalFile(t, "whole", "report.md"))
	require.Contains(t, goalFile(t, "whole", "report.md"), `--set 'goals=["write_latency_p50<50ms"]'`)

	code, saved := goalSweep(t, whole...) // from the saved results
	require.Equal(t, exitPass, code)
	require.Equal(t, "write latency, median", saved.Leading[0])
	require.Equal(t, goal.Missed, saved.Goal.Points[0].Findings[0].Judgment)

	for _, args := range [][]string{
		slices.Concat([]string{"plan"}, goalOfLatency, []string{"-o", "plan"}),
		{"run", "plan", "--shard", "0/2"},
		{"run", "plan", "--shard", "1/2"},
		{"merge", "plan", "-o", "merged"},
	} {
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
	}
	require.Equal(t, goalFile(t, "whole", "summary.json"), goalFile(t, "merged", "summary.json"))
}

func TestGoalsOfSweeps(t *testing.T) {
	long.Only(t, "each sweep draws its plots")
	for _, c := range []struct {
		name, command string
		code          int
		want          string
	}{
		{"missed", "sweep raft --duration 2s --seeds 6 --vary network.latency=20ms,5ms --goal latency_p50<1ms",
			exitFailed, "The closest is network.latency=5ms"},
		{"one seed is an anecdote", "sweep raft --duration 2s --seeds 1 --goal latency_mean<1s", exitUndecided, "is undecided"},
		{"no event", "sweep raft --duration 2s --seeds 6 --goal operations_failed<=0", exitPass, "is met"},
		{"at a site", "sweep raft --sites east=2,west=1 --rtt 40ms --duration 3s --seeds 6 --vary rtt=80ms,10ms --goal west.write_latency_p50<60ms",
			exitPass, "is met at rtt=10ms"},
		{"by operations", "sweep raft --duration 3s --seeds 6 --goal availability>90%", exitPass, "availability_by_operations>90% is met"},
		{"by time", "compare raft primary-backup --crash leader --duration 6s --seeds 6 --goal availability>80%",
			exitPass, "availability_by_time>80% is met at protocol=raft"},
		{"faults that never came", "sweep raft --duration 2s --seeds 6 --goal availability>99.99% " +
			`--set faults=[{"kind":"crash","up":"exponential(mean=1000h)","down":"1h"}]`, exitPass, "is 99.9997"},
		{"violation", "sweep contention --seeds 6 --vary params.bug=no-check,null --goal calls<1e6",
			exitFailed, "A check is violated at params.bug=no-check"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEmptyDir(t)
			code, s := goalSweep(t, strings.Fields(c.command)...)
			require.Contains(t, s.Goal.Line, c.want)
			require.Equal(t, c.code, code, s.Goal.Line)
		})
	}
}

func TestWrongGoalsOfASweepAreRefused(t *testing.T) {
	inEmptyDir(t)
	for text, want := range map[string]string{
		"availability":    "put it in quotes",
		"latancy_p50<3ms": "nearest is latency_p50",
		"latency_p50<3%":  "want a duration",
	} {
		code, _, errs := lightcone(t, "sweep", "raft", "--duration", "1s", "--goal", text)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
}

// With two members in New York and one in London, the earlier of two timeouts in [a, 2a] comes at 4a/3. So 1s is the
// longest timeout with which a failover takes under 2s (github.com/etcd-io/etcd, issue 1255).
func TestGoalFindsTheLongestElectionTimeout(t *testing.T) {
	long.Only(t, "it makes 240 runs")
	inEmptyDir(t)
	code, s := goalSweep(t, strings.Fields("sweep etcdraft --sites ny=2,london=1 --rtt 100ms --crash leader "+
		"--set params.heartbeat=100ms --vary params.election-min=4s,2s,1s,500ms --seeds 60 --duration 40s --goal longest_outage<2s")...)
	require.Equal(t, exitPass, code)
	require.Equal(t, "params.election-min=1s", s.Goal.Points[s.Goal.Point].Label)
}

// A timeout of 7.6s takes seven lost heartbeats in a row, which each node sees 0.23 times a month. Ten hours cannot show
// that. Without an event, it takes ln(40) months, since the interval leaves 2.5 % on each side.
func TestGoalOnARareEventSaysHowLongToRun(t *testing.T) {
	long.Only(t, "it simulates 60 hours")
	file, err := filepath.Abs("testdata/goals/rare-false-takeover.yaml")
	require.NoError(t, err)
	for text, pairs := range map[string]float64{"mistakes<1/month": 1, "mistake_recurrence>1month": 2} {
		inEmptyDir(t)
		code, s := goalSweep(t, "sweep", file, "--goal", text)
		require.Equal(t, exitUndecided, code)
		require.Equal(t, goal.Missed, s.Goal.Points[0].Findings[0].Judgment)
		require.Contains(t, s.Goal.Line, "The closest is params.timeout=7.6s")
		advice := regexp.MustCompile(`at least (\d+)h`).FindStringSubmatch(s.Goal.Line)
		require.NotNil(t, advice, s.Goal.Line)
		hours, err := strconv.ParseFloat(advice[1], 64)
		require.NoError(t, err)
		const month, seeds = 730, 10
		require.InEpsilon(t, math.Log(40)*month/seeds/pairs, hours, 0.1)
	}
}

// The first component alone has the unavailability that four nines allow, and three regions add 0.0006^3.
func TestNoNumberOfRegionsReachesFourNines(t *testing.T) {
	const regions = "series(99.99%, parallel(3 * series(99.95%, 99.99%)))"
	code, out, _ := lightcone(t, "availability", "--verbose", regions)
	require.Equal(t, exitPass, code)
	require.Regexp(t, `availability +99\.98999998 %\n.* 3\.999999 nines`, out)

	code, out, _ = lightcone(t, "availability", "--verbose", regions, "--target", "99.99%")
	require.Equal(t, exitFailed, code)
	require.True(t, strings.HasPrefix(out, "The goal availability_by_time>=99.99% is missed: availability by time is 99.98999998 %; part1 alone"), out)

	code, out, _ = lightcone(t, "availability", "--verbose", regions, "--target", "99.99%", "--vary", "count=1,3,20")
	require.Equal(t, exitFailed, code)
	require.Regexp(t, `\n  20 +just short of 99\.99 % .* missed\n`, out)
}

func TestAvailabilityVariesADiagram(t *testing.T) {
	inEmptyDir(t)
	code, out, errs := lightcone(t, "availability", shop, "--vary", "web.count=2,3", "--vary", "db.mttr=2h,10min",
		"--goal", "downtime<5h", "--json", "--out", "res")
	require.Equal(t, exitPass, code, errs)
	var got struct {
		Goal   goal.Answer
		Points []struct{ Unavailability float64 }
	}
	require.NoError(t, json.Unmarshal([]byte(out), &got))
	for i, c := range [][2]float64{{2, 2}, {2, 1. / 6}, {3, 2}, {3, 1. / 6}} {
		web := math.Pow(5./105, c[0])
		db := c[1] / (500 + c[1])
		require.InEpsilon(t, web+db-web*db, got.Points[i].Unavailability, 1e-9)
	}
	require.Equal(t, 3, got.Goal.Point)
	require.Contains(t, goalFile(t, "res", "points.svg"), "goal: downtime&lt;5h")
	require.Contains(t, goalFile(t, "res", "report.html"), "db (weakest)")
	require.Contains(t, goalFile(t, "res", "manifest.json"), "diagram.svg")
}

func TestGoalsOfADiagram(t *testing.T) {
	const pair = "parallel(2 * node(mttf=99h, mttr=1h))" // down with probability 1e-4, for 0.5h at a time
	for _, c := range []struct {
		diagram, flags string
		code           int
		want           string
	}{
		{"99.99%", "--goal availability>=99.99%", exitPass, "is met"},
		{"99.99%", "--goal availability>99.99%", exitFailed, "is missed"},
		{"99.94999999%", "--goal availability>99.95%", exitFailed, "is 99.94999999 %"},
		{"99.99%", "--goal failures<1/y", exitUndecided, "mttf="},
		{pair, "--goal downtime<53m --goal nines>3.9 --goal mean_down_time<31m --goal failures<2/y", exitPass, "are met"},
		{pair, "--goal downtime<52.57m", exitPass, "52.56 min"},
		{pair, "--goal downtime<53m --crews 1", exitFailed, "is missed"},
		{"series(a=0.9, b(u=0.1)) # 2 * a", "--vary a.u=0.1,0 --vary b=0.9,1 --goal availability>95%", exitPass, "a.u=0, b=1"},
		{"r=0.9; parallel(2 * r)", "--vary r.count=2,4 --goal nines>3", exitPass, "r.count=4"},
	} {
		code, out, errs := lightcone(t, append([]string{"availability", c.diagram}, strings.Fields(c.flags)...)...)
		require.Contains(t, strings.Join(strings.Fields(out), " "), c.want, errs)
		require.Equal(t, c.code, code, out)
	}
}

// About a quarter of the round trips take longer than 100 ms, and hardly any takes 2 s.
func TestGoalOnErrorsSaysThatRetriesHideTimeouts(t *testing.T) {
	inEmptyDir(t)
	for timeout, isRetried := range map[string]bool{"100ms": true, "2s": false} {
		args := strings.Fields("sweep kv --latency quantiles(p50=20ms,p99=200ms) --duration 20s --seeds 3 " +
			"--metric latency_p50 --goal error_rate<10% --set clients.timeout=" + timeout)
		_, s := goalSweep(t, args...)
		require.Equal(t, isRetried, strings.Contains(s.Goal.Line, "only if it failed after all retries"), s.Goal.Line)
		_, out, _ := lightcone(t, args...)
		require.Equal(t, isRetried, strings.Contains(out, "operations retried"), out)
	}
}
