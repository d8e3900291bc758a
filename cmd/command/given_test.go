package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// onScenario runs a command on a scenario with the given text, in an empty directory.
func onScenario(t *testing.T, verb, source string, flags ...string) (code int, stdout, stderr string) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("s.yaml", []byte(source), 0o644))
	return lightcone(t, append([]string{verb, "s.yaml"}, flags...)...)
}

// answerOf returns what run prints: each node's timestamps in order, the events that are concurrent with each event, and the whole text.
func answerOf(t *testing.T, source string, flags ...string) (stamps []string, concurrent map[string]string, out string) {
	code, out, errs := onScenario(t, "run", source, flags...)
	require.Equal(t, exitPass, code, errs)
	concurrent = map[string]string{}
	node := ""
	for line := range strings.Lines(out) {
		cells := append(regexp.MustCompile(`\s{2,}`).Split(strings.TrimSpace(line), -1), "")
		if len(cells) < 5 || !regexp.MustCompile(`^n\d$`).MatchString(cells[1]) {
			continue
		}
		if cells[1] != node {
			node = cells[1]
			stamps = append(stamps, node+":")
		}
		stamps[len(stamps)-1] += " " + cells[3]
		concurrent[cells[0]] = cells[4]
	}
	return stamps, concurrent, out
}

func givenInput(t *testing.T, name string) string {
	data, err := os.ReadFile(filepath.Join("testdata", "given", name))
	require.NoError(t, err)
	return string(data)
}

// Each file names the source of its question and of the answer below.
func TestPublishedExercisesGiveTheirAnswers(t *testing.T) {
	for name, want := range map[string][]string{
		"lamport-class.yaml": {"n0: 1 2 8 9", "n1: 1 6 7", "n2: 3 4 5 6"},
		"vector-lab.yaml": {
			"n0: [1 0 0] [2 0 0] [3 0 0] [4 3 0] [5 3 0] [6 3 0] [7 6 1]",
			"n1: [1 1 0] [2 2 0] [2 3 0] [2 4 1] [2 5 1] [2 6 1] [2 7 1] [2 8 1]",
			"n2: [0 0 1] [2 7 2] [2 7 3] [2 8 4]",
		},
		"vector-four.yaml": {
			"n0: [1 0 0 0] [2 2 0 0] [3 5 2 0] [4 5 2 0] [5 5 2 0]",
			"n1: [0 1 0 0] [0 2 0 0] [1 3 2 0] [1 4 2 0] [1 5 2 0] [1 6 2 0] [1 7 2 0] [5 8 6 5]",
			"n2: [1 0 1 0] [1 0 2 0] [1 0 3 0] [1 0 4 0] [5 5 5 0] [5 5 6 0] [5 5 7 0]",
			"n3: [0 0 0 1] [1 7 2 2] [1 7 3 3] [5 7 6 4] [5 7 6 5]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			source := givenInput(t, name)
			require.LessOrEqual(t, strings.Count(source, "\n"), 15)
			stamps, concurrent, out := answerOf(t, source)
			require.Equal(t, want, stamps)
			require.NotContains(t, out, "differs")
			if name == "vector-four.yaml" { // the source lists [2 2 0 0], [1 0 3 0], [1 0 4 0] and [0 0 0 1] for [1 4 2 0]
				require.Equal(t, "r3 s6 d e", concurrent["s4"])
			}
		})
	}
}

const scripted = `
protocol: vector
nodes: 3
duration: 60ms
network: {latency: 10ms}
params: {load: {script: [{node: 0, at: 5ms, to: 1}, {node: 1, at: 20ms, to: 2}, {node: 0, at: 25ms}]}}`

func TestScriptIsStamped(t *testing.T) {
	stamps, _, out := answerOf(t, scripted)
	require.Equal(t, []string{"n0: [1 0 0] [2 0 0]", "n1: [1 1 0] [1 2 0]", "n2: [1 2 1]"}, stamps)
	require.Contains(t, out, "3 concurrent pairs: c||a', c||b, c||b'.")
	report, err := os.ReadFile("out/s-1/report.html")
	require.NoError(t, err)
	require.Contains(t, string(report), "The given execution")

	stamps, _, _ = answerOf(t, scripted, "--set", "network.latency=20ms")
	require.Equal(t, "n1: [0 1 0] [1 2 0]", stamps[1], "the message now arrives after n1's send")
}

// The timestamps follow from figure 5 of Kulkarni et al. 2014: l stays at the sender's 11 ms until the receiver's clock passes it.
func TestHybridClocksReadGivenTimes(t *testing.T) {
	stamps, _, out := answerOf(t, `
protocol: hlc
nodes: 2
clocks: {steps: [{at: 0s, by: 10ms, nodes: [0]}]}
params: {execution: {events: [a@1ms, b@2ms c@3ms d@20ms], messages: [a -> b]}}`)
	require.Equal(t, []string{"n0: 11ms+0", "n1: 11ms+1 11ms+2 20ms+0"}, stamps)
	require.Contains(t, out, "c (wall 3ms)")
}

const relay = `
protocol: lamport
nodes: 3
params: {execution: {events: [a, b, c d], messages: [a -> b, b -> c, a -> d]}}
`

func TestGivenExecutionUnderFaults(t *testing.T) {
	stamps, _, out := answerOf(t, relay)
	require.Equal(t, []string{"n0: 1", "n1: 2", "n2: 3 4"}, stamps, "a broadcast and a relay are one event each")
	require.Contains(t, out, "No two events are concurrent.")

	stamps, _, out = answerOf(t, relay+`network: {drop: ["n0->n1#1"]}`)
	require.Equal(t, []string{"n0: 1", "n2: 2"}, stamps)
	require.Contains(t, out, "differs from the given execution: b, c did not happen.")

	_, concurrent, out := answerOf(t, relay+`faults: [{kind: disturb, from: [1], to: [2], delay: 50ms, at: 0s}]`)
	require.Contains(t, out, "d happened before c.")
	require.Equal(t, "d", concurrent["b"])

	_, _, out = answerOf(t, relay+`trace: {level: faults}`)
	require.Contains(t, out, "The trace lacks some events")
}

func TestExamHasNoTimestamps(t *testing.T) {
	source := givenInput(t, "vector-four.yaml")
	vector := regexp.MustCompile(`\[\d \d \d \d\]`)
	for _, format := range []string{"svg", "html", "text", "transcript", "jsonl", "perfetto"} {
		t.Run(format, func(t *testing.T) {
			flags := []string{"--format", format, "--set", "params.durable=true"}
			_, out, _ := onScenario(t, "trace", source, flags...)
			require.Regexp(t, vector, out)
			code, out, errs := onScenario(t, "trace", source, append(flags, "--no-stamps")...)
			require.Equal(t, exitPass, code, errs)
			require.Empty(t, vector.FindString(out))
			require.Contains(t, out, "r10")
		})
	}
	_, _, errs := onScenario(t, "trace", "{protocol: vector, nodes: 2, duration: 1s}", "--no-stamps")
	require.Contains(t, errs, "--no-stamps does not apply")
}

func TestTextbookDiagramStampsEveryEvent(t *testing.T) {
	_, svg, _ := onScenario(t, "trace", givenInput(t, "vector-four.yaml"), "--format", "svg", "--set", "about=<b>")
	require.Equal(t, 25, strings.Count(svg, "<circle"))
	require.Equal(t, 10, strings.Count(svg, "<polygon"))
	require.Len(t, regexp.MustCompile(`>\[\d \d \d \d\]</text>`).FindAllString(svg, -1), 25)
	require.Contains(t, svg, "A message goes from s4 to r4.")
	require.NotContains(t, svg, "<b>")

	_, svg, _ = onScenario(t, "trace", relay+"faults: [{kind: crash, node: 1, at: 25ms}]", "--format", "svg")
	require.Contains(t, svg, "1 crashed", "a crash needs the ordinary diagram")
}

func TestGivenTransfersAreRecorded(t *testing.T) {
	const source = `
protocol: chandy-lamport
params: {at: 8ms, load: {script: [{node: 0, at: 3ms, do: "send 7 to n2"}]}}
nodes: 3
duration: 50ms
network: {latency: 10ms, fifo: true}`
	_, _, out := answerOf(t, source)
	require.Contains(t, out, "n0 recorded $93, with nothing in flight.\nn1 recorded $100, with nothing in flight.\nn2 recorded $107,")

	// n1 pays before the marker reaches it at 18 ms, and the money reaches n0 after n0 has recorded.
	_, _, out = answerOf(t, source, "--set", "params.load.script[]={node: 1, at: 12ms, do: send 20 to n0}")
	require.Contains(t, out, "n0 recorded $93, with $20 from n1 in flight.\nn1 recorded $80,")
}

func TestBadExecutionsAreRefused(t *testing.T) {
	for name, test := range map[string]struct {
		protocol, params string
		want             []string
	}{
		"names": {"lamport", "execution: {events: [a b a, c <x>, d], messages: [a -> z, a - b, a -> b, a -> c, b -> c]}", []string{
			"events: got 3 items, want one for each of the 2 nodes", "events[0]: got a second event named a", `events[1]: got the name "<x>"`,
			`s.yaml:3:60: $.params.execution.messages[0]: got the unknown event "z"`, `messages[1]: got "a - b"`,
			"messages[2]: got a and b, which are both on n0", "messages[4]: got a second message to c"}},
		"lanes": {"vector", "execution: {events: [a, b], lanes: [P, P, <b>]}", []string{
			"lanes: got 3 names, want one for each of the 2 nodes", "lanes[1]: got a second lane named P", `lanes[2]: got the name "<b>"`}},
		"cut": {"vector", "execution: {events: [a b, c], lanes: [P, Q], cut: [a, b, z, a c]}", []string{
			"s.yaml:3:64: $.params.execution.cut[1]: got a and b, which are both on P", `cut[2]: got the unknown event "z"`, `cut[3]: got "a c"`}},
		"empty cut": {"vector", "execution: {events: [a, b], cut: []}", []string{"cut: got no events"}},
		"cycle":     {"vector", "execution: {events: [a b, c d], messages: [b -> c, d -> a]}", []string{"the cycle a -> b -> c -> d -> a"}},
		"times": {"hlc", "execution: {events: [a@5ms b@5ms, c@4ms d], messages: [a -> c]}", []string{
			"events[0]: got b@5ms, want a time after that of a", `events[1]: got "d", want a name and a time`, "want a time after the send, 5ms"}},
		"script": {"vector", "load: {script: [{node: 2}, {node: 0, to: 0}, {node: 0, to: 5}]}", []string{
			"script[0].node: got node 2", "script[1].to: got the sender", "script[2].to: got node 5"}},
		"both": {"vector", "load: {script: [{node: 0}]}, execution: {events: [a, b]}", []string{"both execution and load"}},
		"transfers": {"chandy-lamport", "load: {script: [{do: pay}, {do: send 7 to n2}, {do: send 7 to n0}]}", []string{
			`script[0].do: got "pay", want a transfer`, "script[1].do", "script[2].do"}},
		"one action": {"ricart-agrawala", "load: {script: [{do: enter}]}", []string{`script[0].do: got "enter", want no such key`}},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, errs := onScenario(t, "run", "protocol: "+test.protocol+"\nnodes: 2\nparams: {"+test.params+"}\nduration: 1s")
			require.NotEqual(t, exitPass, code)
			for _, want := range test.want {
				require.Contains(t, errs, want)
			}
		})
	}
	_, _, errs := onScenario(t, "run", relay+"network: {latency: 5ms}")
	require.Contains(t, errs, "latency with params.execution")
}
