package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
)

// summaryOfLine runs a command with --json.
func summaryOfLine(t *testing.T, line string) (sum sweep.Summary) {
	t.Helper()
	_, out, stderr := lightcone(t, append(strings.Fields(line), "--json")...)
	require.NoError(t, json.Unmarshal([]byte(out), &sum), stderr)
	return sum
}

// A client of the crashed server waits for its timeout, and then tries another, even if the store has no outage.
func TestComparisonUnderAFaultHasTheLongestWait(t *testing.T) {
	inEmptyDir(t)
	const timeout = 400 // ms
	waitsOf := func(sum sweep.Summary) []string {
		for _, row := range sum.Comparison.Table {
			if row[0] == "longest wait of a client" {
				return row[1:]
			}
		}
		return nil
	}
	const line = "compare quorum raft --duration 4s --seeds 2 "
	sum := summaryOfLine(t, line+fmt.Sprintf("--crash leader --set clients.rate=30/s --set clients.timeout=%dms --out crash", timeout))
	require.Len(t, waitsOf(sum), 2)
	var wait float64
	_, err := fmt.Sscanf(waitsOf(sum)[0], "%f ms", &wait)
	require.NoError(t, err)
	require.Greater(t, wait, float64(timeout))
	require.Less(t, wait, 1.5*timeout)
	require.Contains(t, sum.Brief.Answer, fmt.Sprintf("none with quorum, but its clients' longest wait averages %v ms", wait))
	require.Contains(t, sum.Files, "crash/latency-over-time.svg")

	calm := summaryOfLine(t, line+"--metric latency_p50 --out calm")
	require.Nil(t, waitsOf(calm))
	require.NotContains(t, calm.Files, "calm/latency-over-time.svg")
}

// The clients of an isolated leader wait for their timeout, which ends after the run. Their next attempt succeeds if a majority is left.
func TestPlotOfLatencyHasFailuresOnlyIfTheTableHas(t *testing.T) {
	inEmptyDir(t)
	const line = "compare raft quorum --duration 4s --seeds 2 --set clients.timeout=1s --metric error_rate "
	for fault, fails := range map[string]bool{"--isolate leader@2500ms": false, "--crash 0@2s --crash 1@2s": true} {
		summaryOfLine(t, line+fault+" --fresh --out plotted")
		plot, err := os.ReadFile("plotted/latency-over-time.svg")
		require.NoError(t, err)
		require.Equal(t, fails, strings.Contains(string(plot), "failed or unanswered"), fault)
	}
}

// With few requests, the crash meets one in only some of the runs.
func TestWaitInSomeRunsQualifiesTheLackOfAnOutage(t *testing.T) {
	inEmptyDir(t)
	const timeout = 250 // ms
	sum := summaryOfLine(t, fmt.Sprintf("compare quorum raft --duration 4s --seeds 6 --crash 0@3s --set clients.rate=2/s --set clients.timeout=%dms", timeout))
	_, mean, isSaid := strings.Cut(sum.Brief.Answer, "longest wait averages ")
	require.True(t, isSaid, sum.Brief.Answer)
	var wait float64
	_, err := fmt.Sscanf(mean, "%f ms", &wait)
	require.NoError(t, err)
	require.Less(t, wait, float64(timeout))
}

// A write from the far site takes one round trip to the others if that site leads, and so does a write from a near site, plus
// one for the leader's quorum. Otherwise a near site commits within the short round trip.
func TestRunsWithLeadersInDifferentSitesShowTheirSpread(t *testing.T) {
	inEmptyDir(t)
	const line = "sweep raft --sites a=1,b=1,c=1 --rtt a-b=10ms,a-c=100ms,b-c=100ms --duration 8s --seeds 10 --metric a.write_latency_p50"
	_, out, _ := lightcone(t, strings.Fields(line)...)
	spread := regexp.MustCompile(`runs ([\d.]+)\.\.([\d.]+)`).FindStringSubmatch(out)
	require.NotNil(t, spread, out)
	low, _ := strconv.ParseFloat(spread[1], 64)
	high, _ := strconv.ParseFloat(spread[2], 64)
	require.InDelta(t, 10, low, 2)
	require.InDelta(t, 200, high, 2)
	require.Contains(t, out, "set the key leader")

	_, out, _ = lightcone(t, strings.Fields(line+" --set leader=a")...)
	require.Contains(t, out, "10 runs: 10 pass")
	require.NotRegexp(t, `runs [\d.]+\.\.|key leader`, out)
}

func TestRunSaysWhenItReplacesOtherSettings(t *testing.T) {
	inEmptyDir(t)
	for _, step := range []struct {
		flags    string
		replaces bool
	}{{"", false}, {"", false}, {"--set network.loss=0.1", true}, {"--set network.loss=0.1", false}, {"--seed 2", false}, {"--out out/small-2", true}} {
		_, _, stderr := lightcone(t, strings.Fields("run small.yaml --data-only "+step.flags)...)
		require.Equal(t, step.replaces, strings.Contains(stderr, "has replaced the results of other settings"), step.flags)
	}
}

func TestFilesWithNamesInAnyScriptGetTheirOwnFolders(t *testing.T) {
	inEmptyDir(t)
	for _, name := range []string{"東京", "大阪", "zürich"} {
		require.NoError(t, os.WriteFile(name+".yaml", []byte("protocol: pingpong\nnodes: 2\nduration: 1s\n"), 0o644))
		lightcone(t, "run", name+".yaml", "--data-only")
		code, _, stderr := lightcone(t, "replay", filepath.Join("out", name+"-1", "repro.json"))
		require.Equal(t, exitPass, code, stderr)
	}
}

func TestSweepOfAFileKeepsTheResultsOfOtherSettings(t *testing.T) {
	inEmptyDir(t)
	folderOf := func(flags string) string {
		return filepath.Dir(summaryOfLine(t, "sweep small.yaml --metric rounds "+flags).Files[0])
	}
	usual := folderOf("--seeds 2")
	other := folderOf("--seeds 3")
	require.NotEqual(t, usual, other)
	require.Equal(t, other, folderOf("--seeds 3"))
	require.Equal(t, usual, folderOf("--seeds 2"))
	require.Equal(t, usual, folderOf("--seeds 4 --fresh"))
	code, _, _ := lightcone(t, "sweep", "small.yaml", "--seeds", "5", "--out", usual)
	require.Equal(t, exitUsage, code, "a folder that the user has named is not avoided")
}

func TestNameOfAnExampleAndAProtocolSaysWhichRan(t *testing.T) {
	inEmptyDir(t)
	const example, starter = "the staged example, with faults (--protocol paxos has none)", "the starter, in place of the staged example"
	for line, want := range map[string]string{
		"run paxos": example, "trace paxos": example, "sweep paxos --seeds 1 --metric rounds": example, "plan paxos --out plan": example,
		"run paxos --crash 1": starter, "hunt paxos --seeds 1": starter, "compare paxos floodset --seeds 1 --metric messages": starter,
		"run --protocol paxos": "", "run pingpong": "",
	} {
		_, out, stderr := lightcone(t, strings.Fields(line)...)
		text := strings.Join(strings.Fields(out+stderr), " ")
		require.Contains(t, text, want, line)
		require.Equal(t, want != "", strings.Contains(text, "staged example"), line)
	}

	c := experiments.Catalog()
	for _, study := range c.Unlisted() {
		if s, _, err := c.Open(study.Name()); err == nil && strings.Contains(s.MeaningOfName(), "has none") {
			starter, _, err := c.StartersFirst().Open(study.Name())
			require.NoError(t, err)
			require.Empty(t, starter.Faults, study.Name())
		}
	}
}

func TestGoalNamesWithOneMeaning(t *testing.T) {
	inEmptyDir(t)
	// The clients' retries hide the failover from the operations, but it takes over 1 % of these short runs.
	const line = "sweep primary-backup --crash leader --duration 4s --seeds 5 --metric messages_per_operation --goal "
	for goal, want := range map[string]string{
		"availability_by_operations>90%": "availability_by_operations>90% is met",
		"availability>98%":               "availability_by_time>98% is missed",
		"downtime_per_failure<1s":        "downtime_per_failure<1s is met",
		"downtime<10ms":                  "downtime_per_failure<10ms is missed",
	} {
		require.Contains(t, summaryOfLine(t, line+goal).Goal.Line, want)
	}
}

const sweepOfTwoProtocols = `protocol: raft
nodes: 3
duration: 1s
clients: 1
seeds: 2
vary: {protocol: [raft, quorum], network.loss: [0%, 1%]}
`

func TestMistakeInAPlotIsFoundBeforeTheRuns(t *testing.T) {
	inEmptyDir(t)
	write := func(metric string) {
		text := sweepOfTwoProtocols + "plot: [{x: loss, by: protocol, y: " + metric + "}]\n"
		require.NoError(t, os.WriteFile("two.yaml", []byte(text), 0o644))
	}
	write("latency_p500")
	code, _, stderr := lightcone(t, "sweep", "two.yaml", "--yes", "--out", "two")
	require.Equal(t, exitUsage, code)
	require.Contains(t, stderr, "which no run measures")
	journal, _ := os.ReadFile("two.partial/journal")
	require.NotContains(t, string(journal), " run ")

	write("hints_kept") // only the second protocol has it
	code, _, stderr = lightcone(t, "sweep", "two.yaml", "--out", "two")
	require.Equal(t, exitPass, code, stderr)
}

func TestRefusedSweepLeavesItsFolderFree(t *testing.T) {
	inEmptyDir(t)
	code, _, _ := lightcone(t, "sweep", "small.yaml", "--yes", "--seeds", "2", "--metric", "ronds")
	require.Equal(t, exitUsage, code)
	sum := summaryOfLine(t, "sweep small.yaml --yes --seeds 2 --metric rounds")
	require.Equal(t, filepath.Join("out", "small"), filepath.Dir(sum.Files[0]))
}

func TestInterruptedSweepResumesAfterAnEditOfItsPlot(t *testing.T) {
	inEmptyDir(t)
	write := func(plot string) {
		text := sweepOfTwoProtocols + "metrics: [latency_p50]\nplot: [{x: loss, by: protocol, " + plot + "}]\n"
		require.NoError(t, os.WriteFile("two.yaml", []byte(text), 0o644))
	}
	write("y: latency_p50")
	s, err := sweep.New(experiments.Catalog(), "two.yaml", sweep.Options{})
	require.NoError(t, err)
	folder := "out/two-" + s.Key()[:6]

	// The saved runs of the last point have a mark, which only a resumed sweep can report.
	const mark = 1e9
	task := s.Task()
	run := task.Run
	task.Run = func(j batch.Job) ([]byte, error) {
		record, err := run(j)
		if j.Point == task.Points-1 {
			record = regexp.MustCompile(`"events":\d+`).ReplaceAll(record, fmt.Appendf(nil, `"events":%d`, int(mark)))
		}
		return record, err
	}
	_, err = batch.Run(t.Context(), folder+".partial", task, batch.Options{})
	require.NoError(t, err)

	write("y: latency_p500")
	_, _, stderr := lightcone(t, "sweep", "two.yaml", "--out", folder)
	require.Contains(t, stderr, "which no run measures")

	// Only the second protocol has this metric, so the first run is the same as before, but the others have not kept it.
	write("y: hints_kept")
	_, _, stderr = lightcone(t, "sweep", "two.yaml", "--out", folder)
	require.Contains(t, stderr, "holds the runs of a different sweep")
	require.Less(t, float64(summaryOfLine(t, "sweep two.yaml").Events), mark)

	write("y: latency_p50, log: y")
	require.Greater(t, float64(summaryOfLine(t, "sweep two.yaml").Events), mark)
	require.NoDirExists(t, folder+".partial")
}

// Without local events, every action is a send, even if the run ends before the disk lets its message leave.
func TestSendThatWaitsForTheDiskIsNoLocalEvent(t *testing.T) {
	inEmptyDir(t)
	const line = "run lamport --set params.durable=true --set disk.latency=15ms --set params.local-share="
	for _, flags := range []string{"0", "0 --crash n2"} {
		_, out, _ := lightcone(t, strings.Fields(line+flags)...)
		require.Contains(t, out, "a send that waits for the disk")
		require.NotRegexp(t, `local +\d`, out)
	}
	_, out, _ := lightcone(t, strings.Fields(line+"1")...)
	require.Regexp(t, `local +1`, out)
}

// The rules of Lamport's clocks and of vector clocks give the timestamps from the actions alone.
func TestShortRunListsItsTimestamps(t *testing.T) {
	inEmptyDir(t)
	row := regexp.MustCompile(`(?m)^  [\d.]+ms +n(\d) +(local|send to|receive from) (?:n(\d))? +(.+)$`)
	for _, line := range []string{"lamport", "lamport --seed 2", "vector", "vector --seed 3 --set params.durable=true --set disk.latency=3ms"} {
		_, out, _ := lightcone(t, strings.Fields("run "+line+" --set network=5ms")...)
		events := row.FindAllStringSubmatch(out, -1)
		require.Greater(t, len(events), 5, out)
		var clocks [3][3]int
		inFlight := map[[2]int][][3]int{} // a constant delay keeps the order
		for _, e := range events {
			node, _ := strconv.Atoi(e[1])
			peer, _ := strconv.Atoi(e[3])
			own := node
			if strings.HasPrefix(line, "lamport") {
				own = 0 // one counter
			}
			clock := &clocks[node]
			if link := [2]int{peer, node}; e[2] == "receive from" {
				for i, sent := range inFlight[link][0] {
					clock[i] = max(clock[i], sent)
				}
				inFlight[link] = inFlight[link][1:]
			}
			clock[own]++
			if link := [2]int{node, peer}; e[2] == "send to" {
				inFlight[link] = append(inFlight[link], *clock)
			}
			got := regexp.MustCompile(`\d+`).FindAllString(e[4], -1)
			require.Equal(t, strings.Fields(strings.Trim(fmt.Sprint(clock[:len(got)]), "[]")), got, out)
			require.True(t, slices.Contains([]int{1, 3}, len(got)), out)
		}
	}
	_, out, _ := lightcone(t, "run", "lamport", "--duration", "1s")
	require.NotRegexp(t, row, out)
}
