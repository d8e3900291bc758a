package command

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// resultsOf runs a command that passes, and returns a function that reads its files.
func resultsOf(t *testing.T, line string) func(name string) string {
	t.Helper()
	inEmptyDir(t)
	passes(t, line+" --out a")
	return func(name string) string {
		data, err := os.ReadFile("a/" + name)
		require.NoError(t, err)
		return string(data)
	}
}

// wordsIn returns the visible texts of a picture.
func wordsIn(svg string) string {
	var words []string
	for _, match := range regexp.MustCompile(`>([^<]*)</text>`).FindAllStringSubmatch(svg, -1) {
		words = append(words, match[1])
	}
	return strings.Join(words, " ")
}

// drawnWindow returns the times between which a space-time diagram is drawn.
func drawnWindow(t *testing.T, svg string) (from, to time.Duration) {
	t.Helper()
	match := regexp.MustCompile(`nodes from (\S+) to (\S+),`).FindStringSubmatch(svg)
	require.NotNil(t, match)
	from, err := time.ParseDuration(match[1])
	require.NoError(t, err)
	to, err = time.ParseDuration(match[2])
	require.NoError(t, err)
	return from, to
}

func TestAComparisonShowsTheSecondAroundAShortOutage(t *testing.T) {
	file := resultsOf(t, "compare primary-backup quorum raft --crash leader@4s --duration 8s --seeds 1")
	words := wordsIn(file("timeline.svg"))
	require.Regexp(t, `\b4\.0 .*4\.2 .*4\.4 `, words, "the ticks")
	require.Contains(t, words, "no outage; slowest response")
	require.Contains(t, words, "no other outage in 8s")
	require.Contains(t, words, "crash of the leader at 4s (raft)")
	require.Contains(t, file("report.html"), "Faults: crash of the primary at 4s (primary-backup); crash of n0 at 4s (quorum)")

	// With one seed, the table has the length of the drawn outage.
	longest := numbersIn(file("report.md"), `\| longest outage \| # s \| 0 s \| # s`)
	require.Len(t, longest, 1)
	labels := numbersIn(words, `# ms`)
	require.Len(t, labels, 3)
	require.InDelta(t, 1000*longest[0][0], labels[0][0], 1)
	require.InDelta(t, 1000*longest[0][1], labels[2][0], 1)
}

func TestAComparisonLabelsOtherKindsOfOutages(t *testing.T) {
	long.Only(t, "four sweeps")
	for flags, want := range map[string]string{
		"--crash leader@3s+1s --crash leader@9s": `\d+ ms crash .*\b3\.2 .* \d+ ms crash .*\b9\.2 `,
		"--crash 0,1@3s+4s":                      ` 4 s .*crash`,
		"--crash 0,1@3s":                         `at least 9 s at least 9 s crash`,
		"--crash 1@3s+2s":                        `no outage.* no outage.* restart crash`,
	} {
		file := resultsOf(t, "compare quorum raft --duration 12s --seeds 1 "+flags)
		require.Regexp(t, want, wordsIn(file("timeline.svg")), flags)
	}
}

func TestARunsDiagramShowsItsFirstFault(t *testing.T) {
	const run = "run raft --duration 8s --crash leader@6s"
	for name, flags := range map[string]string{"in the trace": "", "beyond the trace": " --set trace.events=2500"} {
		t.Run(name, func(t *testing.T) {
			file := resultsOf(t, run+flags)
			svg := file("trace.svg")
			from, to := drawnWindow(t, svg)
			require.Less(t, from, 6*time.Second)
			require.Less(t, to-from, 2*time.Second)
			for _, want := range []string{"crash", "RequestVote", "leader, term 2"} {
				require.Contains(t, wordsIn(svg), want)
			}
			require.LessOrEqual(t, numbersIn(svg, `<svg [^>]*? width="#"`)[0][0], 1262.0, "the frame in a report")
			require.Contains(t, file("report.html"), `<a href="./trace.html">`)
			require.Contains(t, file("report.md"), "[trace.html](./trace.html)")
			require.Regexp(t, `\b6\.0 .*6\.2 `, wordsIn(file("lanes.svg")), "the ticks")
			require.Contains(t, file("trace.jsonl"), `"t":0,`, "the saved trace still starts with the run")
		})
	}
	from, _ := drawnWindow(t, resultsOf(t, run+" --set trace.whole=true")("trace.svg"))
	require.Zero(t, from)
}

func TestAFailedRunsDiagramShowsTheFailureAtFullWidth(t *testing.T) {
	long.Only(t, "a long run")
	inEmptyDir(t)
	code, out, _ := lightcone(t, strings.Fields("run raft-hunt --set params.bug=vote-without-log-check --seed 2 --out a")...)
	require.Equal(t, exitFailed, code, out)
	page, err := os.ReadFile("a/report.html")
	require.NoError(t, err)
	opening, _, _ := strings.Cut(string(page), "</figure>")
	require.Contains(t, wordsIn(opening), "is violated")
	require.NotContains(t, opening, `<div class="beside">`)
}

func TestClockStartersAreDrawnWithEveryStamp(t *testing.T) {
	for protocol, stamp := range map[string]string{"lamport": `\d+`, "vector": `\[\d+ \d+ \d+\]`, "hlc": `[\d.]+ms\+\d+`} {
		for seed := range long.Size(1, 8) {
			file := resultsOf(t, fmt.Sprintf("run %s --seed %d", protocol, seed+1))
			svg := file("trace.svg")
			events := strings.Count(file("trace.jsonl"), `"kind":"note"`)
			require.Greater(t, events, 6)
			require.Len(t, regexp.MustCompile(`class="book"[^>]*>`+stamp+`<`).FindAllString(svg, -1), events, protocol)
			require.Equal(t, strings.Count(file("trace.jsonl"), `"kind":"send"`), strings.Count(svg, "<polygon"), "an arrow for each message")
			requireNoArrowThroughADot(t, svg)
			isWide := numbersIn(svg, `<svg [^>]*? width="#"`)[0][0] > 1100
			require.Equal(t, !isWide, strings.Contains(file("report.html"), `<div class="beside">`), "a wide diagram needs the whole page")
		}
	}
}

func requireNoArrowThroughADot(t *testing.T, svg string) {
	t.Helper()
	dots := numbersIn(svg, `cx="#" cy="#"`)
	require.NotEmpty(t, dots)
	for _, line := range numbersIn(svg, `class="bookline" d="M# #L# #"`) {
		for _, dot := range dots {
			if share := (dot[1] - line[1]) / (line[3] - line[1]); 0.1 < share && share < 0.9 {
				require.Greater(t, math.Abs(line[0]+share*(line[2]-line[0])-dot[0]), 6.0, "%v runs through %v", line, dot)
			}
		}
	}
}

// Each arrow ends at a vector that has the entries of the one at its start.
func TestTheVectorStartersArrowsJoinTheRightEvents(t *testing.T) {
	svg := resultsOf(t, "run vector")("trace.svg")
	vectorOf := func(event string) []float64 { return numbersIn(svg, ` `+event+`: \[# # #\]`)[0] }
	messages := regexp.MustCompile(`A message goes from (\w) to (\w)\.`).FindAllStringSubmatch(svg, -1)
	require.NotEmpty(t, messages)
	for _, message := range messages {
		send := vectorOf(message[1])
		receive := vectorOf(message[2])
		sender := regexp.MustCompile(`Events of n(\d):[^.]* ` + message[1] + `:`).FindStringSubmatch(svg)[1][0] - '0'
		require.Equal(t, send[sender], receive[sender], message[0])
	}
}

func TestARunWithoutMessagesHasNoDiagramInItsReport(t *testing.T) {
	page := resultsOf(t, "run clock-drift")("report.html")
	require.Equal(t, 1, strings.Count(page, "<figure>"))
	require.Contains(t, page, "Clock skew and error")
}

func TestSeriesParallelOpensWithItsBlockDiagram(t *testing.T) {
	long.Only(t, "a whole study")
	file := resultsOf(t, "run series-parallel")
	opening, _, _ := strings.Cut(file("report.html"), "</figure>")
	require.Contains(t, wordsIn(opening), fmt.Sprintf("4 in series up %.4g %%", 100*math.Pow(0.95, 4)))
	require.Contains(t, wordsIn(opening), "n5")
	require.NotContains(t, opening, ">% of the time<", "time up next to time down")
	require.NotRegexp(t, `\b(renewals|world)\b`, wordsIn(file("ladder.svg")))
	require.NotRegexp(t, `[*=] ?0\.99?\)`, file("systems.csv"), "every component is up 95 % of the time")
}

func TestMethodsAreInTheFoldedDetails(t *testing.T) {
	page := resultsOf(t, "compare kv raft --duration 3s --seeds 4")("report.html")
	visible, folded, _ := strings.Cut(page, "<details>")
	require.Contains(t, wordsIn(visible), "95 % confidence intervals")
	require.NotRegexp(t, "Woodruff|Student|jackknife", visible)
	require.Contains(t, folded, "Method of the confidence intervals: pooled samples, Woodruff")
}

func TestAReportWithoutADescriptionNamesItsProtocol(t *testing.T) {
	for _, line := range []string{"run mine.yaml", "sweep mine.yaml --vary nodes=2,3 --seeds 1"} {
		inEmptyDir(t)
		require.NoError(t, os.WriteFile("mine.yaml", []byte("{protocol: lamport, nodes: 2, duration: 50ms}"), 0o644))
		passes(t, line+" --out a")
		page, err := os.ReadFile("a/report.html")
		require.NoError(t, err)
		require.Contains(t, string(page), `<p class="lead">Protocol: lamport</p>`, line)
	}
}
