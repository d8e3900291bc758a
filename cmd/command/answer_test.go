package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// sweepAnswer sweeps a file of testdata/answers into the folder "a" of an empty directory, and returns the output.
func sweepAnswer(t *testing.T, name string, flags ...string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", "answers", name+".yaml"))
	require.NoError(t, err)
	inEmptyDir(t)
	return printed(t, append([]string{"sweep", path, "--out", "a"}, flags...)...)
}

// printed returns the output of a command that must succeed.
func printed(t *testing.T, args ...string) string {
	t.Helper()
	code, out, errs := lightcone(t, args...)
	require.Equal(t, exitPass, code, out+errs)
	return out
}

func firstTwelveLines(out string) string {
	lines := strings.SplitAfter(out, "\n")
	return strings.Join(lines[:min(len(lines), 12)], "")
}

func TestTeachingCommandsFitOnAScreen(t *testing.T) {
	long.Only(t, "runs eight studies")
	readme, err := os.ReadFile("../../docs/howto/prepare-a-lecture.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(readme), "\n## First questions\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := regexp.MustCompile("(?m)^\\|.*\\| `lightcone (.*)` \\|$").FindAllStringSubmatch(section, -1)
	require.GreaterOrEqual(t, len(rows), 8)

	answers := map[string]string{
		"run clock-drift":          `time to skew limit +200 +s`, // 5 s at 25 ms per second
		"sweep timing-models":      `(?s)150ms .* 2s\n +synchronous( +[\d.]*[1-9][\d.]*){2}( +0){5}\n +partially synchronous( +[\d.]*[1-9][\d.]*){7}\n +partially synchronous after GST( +[\d.]*[1-9][\d.]*){2}( +0){5}\n +asynchronous( +[\d.]*[1-9][\d.]*){7}\n`,
		"run clocks-wan":           `(?s)wall clocks +[1-9].*by Lamport( clocks)? +0 `,
		"sweep last-write-wins":    `stale reads +mean clock skew`,
		"sweep failover-timeout":   `params.timeout +downtime `,
		"run raft-wan --seed 7":    `(?s)availability .*99th percentile +> 3000 +ms`, // the clients' deadline
		"sweep latency-throughput": `(?s)throughput.*\| +latency, mean.* 3 .* 5 .* 9 `,
		"run series-parallel":      `(?s)in series.*in parallel`,
	}
	firstWords := map[string]string{
		"run clock-drift":          "The clocks are 5s apart after 200s.",
		"sweep timing-models":      "A timeout of 200ms or more avoids false suspicions",
		"run clocks-wan":           "Synchronized wall clocks show",
		"sweep last-write-wins":    "Although R + W > N,",
		"sweep failover-timeout":   "When the primary fails, writes stop",
		"run raft-wan --seed 7":    "In this run, ",
		"sweep latency-throughput": "Latency climbs",
		"run series-parallel":      "If each component is up 95 %",
	}
	extraLines := map[string]int{"sweep latency-throughput": 4} // its table alone has 18
	inEmptyDir(t)
	for _, row := range rows {
		out := requireFits(t, row[1])
		require.Contains(t, firstTwelveLines(out), "\n"+firstWords[row[1]])
		// The setup may scroll off the screen.
		_, fromAnswer, _ := strings.Cut(out, firstWords[row[1]])
		require.LessOrEqual(t, lineCount(fromAnswer), screenLines+extraLines[row[1]], out)
		require.Contains(t, answers, row[1])
		require.Regexp(t, answers[row[1]], firstTwelveLines(out))
	}
}

func TestProcessorMakesThroughputLeadInAGrid(t *testing.T) {
	long.Only(t, "saturates a store at many points")
	out := sweepAnswer(t, "default-metrics-hide-throughput", "--seeds", "2", "--set", "duration=1500ms")
	// A write takes six messages of 200 µs at the primary, so it serves a little less than 833 per second.
	require.Regexp(t, `columns: clients.count +throughput, 1/s.*\n +params.replication +1 +4 +16\b.*\n +async .* 8[0-3]\d\b.*\n +semi-sync .*\n +sync `, firstTwelveLines(out))
	require.Regexp(t, `[Tt]hroughput\s+(is|rises)`, out)
	require.Regexp(t, `(?s)% of writes.* 100 +100 +100\n`, out)
	require.NotRegexp(t, `\d 1/s`, out)
	require.Regexp(t, `\nnote: .*saturated`, out)
	require.LessOrEqual(t, lineCount(out), screenLines)
	require.FileExists(t, "a/throughput-count-replication.svg")
}

func TestUntilStatesTheQuestion(t *testing.T) {
	out := sweepAnswer(t, "until-metric-hidden")
	require.Contains(t, out, "\nTime until an entry is committed ")
	require.Regexp(t, `\n  10s +10\.1\d* `, out, "an election and a commit follow GST")
	require.NotContains(t, out, "\ncommit latency", "no run has it")
	require.FileExists(t, "a/time-until-an-entry-is-committed-gst.svg")

	require.Regexp(t, `unit\n  time until an entry is committed `, printed(t, "run", "a/study.yaml"))
}

func TestVariedKeyChoosesTheLeadingMetric(t *testing.T) {
	long.Only(t, "four sweeps")
	inEmptyDir(t)
	const store = "{protocol: quorum, nodes: 3, duration: 1s, seeds: 3, disk: {latency: 1ms}, clients: {count: 1, timeout: 100ms, workload: {think: 20ms}}}"
	require.NoError(t, os.WriteFile("store.yaml", []byte(store), 0o644))
	for vary, want := range map[string]string{
		"network.latency=1ms,5ms": "Latency (median)",
		"network.loss=0,0.3":      "Read availability",
		"params.read=1,2":         "Stale reads",
		"disk.sync=serial,group":  "Throughput",
	} {
		require.Contains(t, printed(t, "sweep", "store.yaml", "--fresh", "--verbose", "--vary", vary), "\n\n"+want, vary)
	}
}

func TestShedRequestsDoNotMakeOverloadLookFast(t *testing.T) {
	long.Only(t, "two sweeps of an overloaded service")
	inEmptyDir(t)
	const service = `
services: {api: {time: 10ms, queue: {limit: 20}}}
clients: {count: 1, timeout: 1s, workload: {loop: open, rate: 25/s}}
duration: 4s
warm-up: 1s
seeds: 3
vary: {clients.workload.rate: [25/s, 300/s]}
`
	require.NoError(t, os.WriteFile("api.yaml", []byte(service), 0o644))
	// An accepted request waits for about 20 others, while two thirds of the requests are rejected at once.
	require.Regexp(t, `\nSuccess latency \(median\) rises from 12\S* ms to 2[01]\d\S* ms`, printed(t, "sweep", "api.yaml", "--verbose"))

	// With a long queue, requests time out instead, and the successes alone would hide that.
	out := printed(t, "sweep", "api.yaml", "--verbose", "--fresh", "--vary", "clients.workload.rate=300/s", "--vary", "services.api.queue.limit=20,10000")
	require.Contains(t, out, "\nLatency (median) rises")
}

func TestOnlySharesKeepTheirNines(t *testing.T) {
	for name, want := range map[string]string{
		"rounding":                `years\n.*\n  100 +20 `,
		"zones-are-chance":        `\n  \[3\] +100 +100 `,
		"no-mistakes-looks-worse": `\n  5% +\d+ of 30 +0\.05\n`, // the next heartbeat comes 50 ms after the timeout
	} {
		t.Run(name, func(t *testing.T) {
			if name != "rounding" {
				long.Only(t, "a sweep with many runs")
			}
			out := sweepAnswer(t, name, "--verbose")
			require.Regexp(t, want, out)
			require.NotRegexp(t, `9999\d* (years|s)\b`, out)
		})
	}
}

func TestPlotOfLatencyAgainstThroughput(t *testing.T) {
	sweepAnswer(t, "exact-value-gets-diamond", "--vary", "clients.count=1,4")
	svg := contents(t, "a")["latency-mean-throughput-reads.svg"]
	require.Contains(t, svg, "<title>Mean latency against throughput</title>")
	require.NotContains(t, svg, "no confidence interval")
	require.Equal(t, 2, strings.Count(svg, ">0</text>"), "both axes begin at 0")
}

func TestPlotSetsSizeAndRanges(t *testing.T) {
	sweepAnswer(t, "no-mistakes-looks-worse", "--seeds", "5", "--set", "duration=2m")
	plot := []string{"plot", "a", "--y", "mistake_recurrence", "--out", "p.svg"}
	draw := func(flags ...string) (out, svg string) {
		out = printed(t, append(plot, flags...)...)
		data, err := os.ReadFile("p.svg")
		require.NoError(t, err)
		return out, string(data)
	}
	out, svg := draw()
	require.Contains(t, svg, "5 runs per point")
	atOne := regexp.MustCompile(`(more than )?[\d.]+ at 1\b[^0]`).FindAllStringSubmatch(out, -1)
	require.Len(t, atOne, 1, out)
	require.Equal(t, "more than ", atOne[0][1], "no run at 1 % loss has a mistake")

	out, svg = draw("--width", "4in", "--height", "216pt", "--x-range", "0..20", "--y-range", "0..", "--no-caption")
	require.Contains(t, svg, `width="288pt" height="216pt"`)
	require.Contains(t, svg, ">20</text>")
	require.NotContains(t, svg, "runs per point")
	require.Contains(t, out, "5 runs per point")

	for flags, want := range map[string]string{
		"--width 8":                  `width is "8", want a length`,
		"--height 3cm":               "a height of 3 cm leaves no room for the data",
		"--y-range 5..1":             `y-range is "5..1", want LOW..HIGH`,
		"--y-range 0..9 --log y":     "y-range is 0..9 and log is y, want ends above 0",
		"--x-range 0..9 --kind bars": "the axis has categories",
	} {
		code, _, errs := lightcone(t, append(plot, strings.Fields(flags)...)...)
		require.NotEqual(t, exitPass, code, flags)
		require.Contains(t, errs, want)
	}
}

func TestPlotAndCompareNeedOnlyTheFilesThatTheyRead(t *testing.T) {
	long.Only(t, "draws several plots")
	sweepAnswer(t, "until-metric-hidden", "--seeds", "3")
	require.NoError(t, os.Rename("a/time-until-an-entry-is-committed-gst.pdf", "figure.pdf"))
	require.NoError(t, os.WriteFile("a/report.md", []byte("edited"), 0o644))
	printed(t, "plot", "a", "--y", "terms")
	printed(t, "compare", "a", "a")

	require.NoError(t, os.WriteFile("a/runs.csv", []byte("edited"), 0o644))
	_, _, errs := lightcone(t, "plot", "a", "--y", "terms")
	require.Contains(t, errs, "runs.csv is damaged")
}

func TestExpectTakesAnyPercentile(t *testing.T) {
	inSweptDir(t)
	expect := func(statistic string) []string {
		return []string{"sweep", "swept.yaml", "--fresh", "--set", "expect=[{metric: pings per round, statistic: " + statistic + ", at-least: 1}]"}
	}
	require.Contains(t, printed(t, expect("p25")...), "6 of 6 as expected")
	_, _, errs := lightcone(t, expect("p500")...)
	require.Contains(t, errs, `$.expect[0].statistic: got "p500", want a percentile between p0 and p100`)
}

func TestReportPutsUndecidedRunsAndNotesFirst(t *testing.T) {
	inEmptyDir(t)
	const deaf = "{protocol: kv, nodes: 1, duration: 1s, seeds: 3, clients: {count: 1, timeout: 100ms, workload: {}}, vary: {network.loss: [0, 1]}}"
	require.NoError(t, os.WriteFile("deaf.yaml", []byte(deaf), 0o644))
	_, out, _ := lightcone(t, "sweep", "deaf.yaml", "--out", "a")
	require.Contains(t, out, "3 undecided")
	require.Regexp(t, `\n\nnote: In 3 of 3 runs, at network.loss=1: no client`, out, "the first note")
	require.Regexp(t, `(?s)## Result\n.*In 3 runs, no client got a response \(undecided\).*## Notes\n.*In 3 of 3 runs.*## Plots\n`, contents(t, "a")["report.md"])
}

func TestRunPrintsThreeLinesOfCaveats(t *testing.T) {
	long.Only(t, "draws runs with many notes")
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("odd.yaml", []byte(`
protocol: kv
nodes: 1
duration: 1s
network: {latency: "exponential(mean=2ms)", duplicate: 0.1, timing: {model: synchronous, delta: 3ms}}
processor: {receive: 2ms, exceptions: [{message: Typo, receive: 1ms}]}
clients: {count: 20, timeout: 1s, workload: {mix: {get: 1}}}
faults: [{kind: pause, node: 0, at: 500ms, for: 1ms}]`), 0o644))
	notes := regexp.MustCompile(`(?m)^note: .*$`)
	all := notes.FindAllString(printed(t, "run", "odd.yaml", "--verbose"), -1)
	require.Greater(t, len(all), caveats.Lines)

	out := printed(t, "run", "odd.yaml")
	brief := notes.FindAllString(out, -1)
	screen := 0
	for _, note := range brief {
		screen += (cli.Width(note) + 99) / 100
	}
	require.LessOrEqual(t, screen, 3, out)
	require.Regexp(t, "no operation was started during a fault.* had no effect", brief[:2], "what was not tested comes first")
	require.Regexp(t, "bottleneck|saturated", brief)
	require.Contains(t, out, cli.ShownNotes{Hidden: len(all) - len(brief)}.Hint())
	for _, hidden := range []string{"shortened delays", "No confidence interval", "marks a lower bound"} {
		require.NotContains(t, out, hidden)
	}
}

func TestUsersCheckNamedRecordKeepsItsName(t *testing.T) {
	long.Only(t, "minimizes a failure")
	inEmptyDir(t)
	build := func(struct{}, int) (declare.Instance, error) {
		instance := carelessInstance(func(env *sim.Env) { env.Send(1, "news") })
		instance.Properties = []sim.Property{{Name: "record", Check: func(sim.View) error { return errors.New("broken") }}}
		return instance, nil
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "own"})}, nil)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("own.yaml", []byte("{protocol: own, nodes: 3, duration: 1s, seeds: 2}"), 0o644))
	for _, command := range []string{"run", "sweep"} {
		var out strings.Builder
		require.Equal(t, exitFailed, Run(catalog, []string{command, "own.yaml"}, &out, &out), out.String())
		require.Regexp(t, `record:? .*broken`, out.String())
		require.NotRegexp(t, `trace integrity:? .*broken`, out.String())
	}
	require.Regexp(t, `pass +trace integrity`, printed(t, "run", "small.yaml", "--verbose"))
}

func TestWideGridKeepsItsFirstAndLastColumns(t *testing.T) {
	t.Setenv("COLUMNS", "100")
	inEmptyDir(t)
	const text = "{protocol: kv, nodes: 1, duration: 1ms, clients: {count: 1, timeout: 1s, workload: {}}, metrics: [operations], seeds: 1}"
	require.NoError(t, os.WriteFile("wide.yaml", []byte(text), 0o644))
	var values []string
	for i := range 20 {
		values = append(values, fmt.Sprintf("%dns", 10001+i))
	}
	list := strings.Join(values, ",")
	out := printed(t, "sweep", "wide.yaml", "--vary", "network.latency="+list, "--vary", "disk.latency="+list)
	require.Regexp(t, `network.latency +10001ns .* 10020ns\n`, out)
	require.Regexp(t, `and \d+ more columns`, out)
}
