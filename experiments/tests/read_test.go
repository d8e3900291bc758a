package tests

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
)

var update = flag.Bool("update", false, "write the expected files of testdata anew")

// TestErrorsGolden pins the full text of errors: position, path, got, want, source line and caret. Review the diff
// after updating it.
func TestErrorsGolden(t *testing.T) {
	for _, file := range faulty(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			require.NoError(t, err)
			_, err = experiments.Catalog().Read(filepath.Base(file), data)
			require.Error(t, err)
			golden := file + ".want"
			if *update {
				require.NoError(t, os.WriteFile(golden, []byte(err.Error()+"\n"), 0o644))
			}
			want, err2 := os.ReadFile(golden)
			require.NoError(t, err2)
			require.Equal(t, string(want), err.Error()+"\n")
		})
	}
}

// faulty returns the invalid scenarios in testdata.
func faulty(t testing.TB) []string {
	inYAML, err1 := filepath.Glob("testdata/errors/*.yaml")
	inJSON, err2 := filepath.Glob("testdata/errors/*.json")
	files := append(inYAML, inJSON...)
	if len(files) == 0 || err1 != nil || err2 != nil {
		t.Fatal("no testdata")
	}
	return files
}

// A byte order mark is not part of the text.
func TestByteOrderMark(t *testing.T) {
	s, err := experiments.Catalog().Read("a.yaml", []byte("\ufeffprotocol: pingpong\nnodes: 2\n"))
	require.NoError(t, err)
	require.Equal(t, "pingpong", s.Protocol)
}

// TestErrorPlaces has one mistake per case. The caret must point at the first occurrence of the faulty text or, if at
// is set, at that text.
func TestErrorPlaces(t *testing.T) {
	const head = "protocol: pingpong\n"
	for _, c := range []struct {
		name, yaml    string
		at            string // the text that the caret points at
		path          string
		got, want     string // substrings
		otherProblems bool
	}{
		{name: "unknown key", yaml: head + "nodes: 2\ndurations: 5s\n", at: "durations", path: "$.durations", got: "unknown key durations", want: "nearest is duration"},
		{name: "unknown key deep", yaml: head + "nodes: 2\nnetwork:\n  lattency: 5ms\n", at: "lattency", path: "$.network.lattency", want: "nearest is latency"},
		{name: "unknown key of params", yaml: head + "nodes: 2\nparams: {rouns: 5}\n", at: "rouns", path: "$.params.rouns", want: "nearest is rounds"},
		{name: "kind as a key", yaml: head + "nodes: 2\nduration: 5s\nfaults: [{kind: stop, node: 0, at: 1s, crash: {}}]\n", at: "crash", path: "$.faults[0].crash", want: "kind: crash, followed by"},
		{name: "nobody to be isolated from", yaml: head + "nodes: 1\nduration: 5s\nfaults: [{kind: isolate, node: 0, at: 1s}]\n", at: "isolate", path: "$.faults[0].kind", got: "isolate with one node", want: "other nodes to cut it off from", otherProblems: true},
		{name: "duration without unit", yaml: head + "nodes: 2\nduration: 5\n", at: "5", path: "$.duration", got: "5, a number without a unit", want: "150ms"},
		{name: "duration with wrong unit", yaml: head + "nodes: 2\nduration: 5parsecs\n", at: "parsecs", path: "$.duration", got: `"5parsecs"`, want: "a duration with a unit"},
		{name: "negative duration", yaml: head + "nodes: 2\nduration: -5s\n", at: "-5s", path: "$.duration", got: `"-5s"`, want: "at least 0s"},
		{name: "negative latency", yaml: head + "nodes: 2\nnetwork: {latency: -5ms}\n", at: "-5ms", path: "$.network.latency", got: `"-5ms"`, want: "at least 0s"},
		{name: "negative duration of params", yaml: head + "nodes: 2\nparams: {retry: -1ms}\n", at: "-1ms", path: "$.params.retry", want: "at least 0s"},
		{name: "probability above 1", yaml: head + "nodes: 2\nnetwork: {loss: 1.01}\n", at: "1.01", path: "$.network.loss", got: "1.01", want: "from 0 to 1"},
		{name: "probability below 0", yaml: head + "nodes: 2\nnetwork: {loss: -0.1}\n", at: "-0.1", path: "$.network.loss", got: "-0.1", want: "from 0 to 1"},
		{name: "percent", yaml: head + "nodes: 2\nnetwork: {loss: 105%}\n", at: "105%", path: "$.network.loss", want: "from 0 to 1"},
		{name: "unknown protocol", yaml: "nodes: 2\nprotocol: pingpon\n", at: "pingpon", path: "$.protocol", got: `"pingpon"`, want: "did you mean pingpong?"},
		{name: "no protocol", yaml: "nodes: 2\n", at: "nodes", path: "$.protocol", got: "nothing", want: "as in protocol: raft"},
		{name: "region not in the matrix", yaml: "protocol: clocks\nregions: [us-east-1, us-east-9]\nnetwork: {matrix: aws}\n", at: "us-east-9", path: "$.regions[1]", want: "nearest is us-east-1"},
		{name: "zero nodes", yaml: head + "nodes: 0\n", at: "0", path: "$.nodes", got: "0", want: "at least 1"},
		{name: "no nodes", yaml: head + "about: x\n", at: "protocol", path: "$.nodes", got: "nothing", want: "the number of nodes"},
		{name: "fraction of a node", yaml: head + "nodes: 1.5\n", at: "1.5", path: "$.nodes", got: "1.5", want: "integer"},
		{name: "too few nodes for the protocol", yaml: head + "nodes: 1\n", at: "1", path: "$.nodes", got: "pingpong has 1 nodes", want: "at least 2"},
		{name: "number as text", yaml: head + "nodes: 2\nname: 1.10\n", at: "1.10", path: "$.name", got: "1.10, which is a number", want: `write "1.10", in quotes`},
		{name: "text as number", yaml: head + "nodes: \"two\"\n", at: "\"two\"", path: "$.nodes", got: `"two"`, want: "an integer"},
		{name: "node out of range", yaml: head + "nodes: 2\nfaults: [{kind: crash, node: 2, at: 1s}]\n", at: "2, at", path: "$.faults[0].node", got: "node 2", want: "from 0 to 1"},
		{name: "unknown fault", yaml: head + "nodes: 2\nfaults:\n- kind: crah\n  node: 0\n  at: 1s\n", at: "crah", path: "$.faults[0].kind", want: "nearest is crash"},
		{name: "unknown law", yaml: head + "nodes: 2\nnetwork: {latency: exponental(mean=3ms)}\n", at: "exponental", path: "$.network.latency", want: "exponential"},
		{name: "wrong unit in a law", yaml: head + "nodes: 2\nnetwork:\n  latency: uniform(5ms, 15ppm)\n", at: "15ppm", path: "$.network.latency", got: "15ppm", want: "a unit (ns, us, ms, s"},
		{name: "wrong unit in a quoted law", yaml: head + "nodes: 2\nnetwork:\n  latency: \"uniform(5ms, 15ppm)\"\n", at: "15ppm", path: "$.network.latency", got: "15ppm", want: "a unit (ns, us, ms, s"},
		{name: "drift in ms", yaml: head + "nodes: 2\nclocks: {drift: 5ms}\n", at: "5ms", path: "$.clocks.drift", want: "ppm"},
		{name: "unknown unit of bandwidth", yaml: head + "nodes: 2\nnetwork: {bandwidth: 5Mbyte}\n", at: "5Mbyte", path: "$.network.bandwidth", want: "Mbit/s"},
		{name: "duplicate key", yaml: head + "nodes: 2\nduration: 1s\nduration: 2s\n", at: "duration: 2s", path: "$.duration", got: "a second time", want: "line 3"},
		{name: "second document", yaml: head + "nodes: 2\n---\na: 1\n", at: "---", got: "a second document", want: "one"},
		{name: "anchor", yaml: head + "nodes: &n 2\n", at: "&n", got: "an anchor", want: "plain values"},
		{name: "tag", yaml: head + "nodes: !!int 2\n", at: "!!int", got: "a tag", want: "plain values"},
		{name: "empty", yaml: "# nothing\n", at: "#", path: "$", got: "an empty document", want: "a mapping"},
		{name: "a list", yaml: "- a\n", at: "- a", path: "$", got: "a list", want: "a mapping"},
		{name: "a text", yaml: "hello\n", at: "hello", path: "$", got: `"hello"`, want: "a mapping"},
		{name: "null value", yaml: head + "nodes:\n", at: "nodes", path: "$.nodes", otherProblems: true},
		{name: "not a number", yaml: head + "nodes: 2\nnetwork: {loss: .nan}\n", at: ".nan", path: "$.network.loss", got: ".nan", want: "a finite number"},
		{name: "fault after the end", yaml: head + "nodes: 2\nduration: 1s\nfaults: [{kind: heal, at: 2s}]\n", at: "2s", path: "$.faults[0].at", want: "1s"},
		{name: "asynchronous with a bound", yaml: head + "nodes: 2\nnetwork: {timing: {model: asynchronous, delta: 1s}}\n", at: "1s", path: "$.network.timing.delta", got: "asynchronous", want: "only with"},
		{name: "synchronous without a bound", yaml: head + "nodes: 2\nnetwork: {timing: {model: synchronous}}\n", at: "{model", path: "$.network.timing.delta", got: "nothing", want: "100ms"},
		{name: "unknown check", yaml: head + "nodes: 2\nchecks: [timng]\n", at: "timng", path: "$.checks[0]", want: "nearest is timing"},
		{name: "no time at all", yaml: head + "nodes: 2\nduration: 0s\n", at: "0s", path: "$.duration", got: `"0s"`, want: "more than 0s"},
		{name: "synchronisation without end", yaml: head + "nodes: 2\nclocks: {sync: {method: ntp, every: 1s}}\n", at: "protocol", path: "$.duration", got: "nothing", want: "the length of the run"},
		{name: "lines that end in CR LF", yaml: "protocol: pingpong\r\nnodes: 2\r\nduration: 5\r\n", at: "5", path: "$.duration", got: "5, a number", want: "150ms"},
		{name: "after a list item", yaml: head + "nodes: 2\nfaults:\n  - kind: heal\n    at: 5\n", at: "5", path: "$.faults[0].at", got: "5, a number", want: "150ms"},
		{name: "letters of many bytes", yaml: "{protocol: pingpong, about: \"äöü€𝄞\", nodes: 0}", at: "0", path: "$.nodes", got: "0", want: "at least 1"},
		{name: "after a comment", yaml: head + "nodes: 2 # two\n# more\nduration: 5 # no unit\n", at: "5 #", path: "$.duration", got: "5, a number", want: "150ms"},
		{name: "tabs before the mistake", yaml: "{\"protocol\": \"pingpong\",\n\t\t\"nodes\": 0}", at: "0", path: "$.nodes", got: "0", want: "at least 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := experiments.Catalog().Read("a.yaml", []byte(c.yaml))
			var ps document.Problems
			require.ErrorAs(t, err, &ps)
			if c.otherProblems {
				return
			}
			require.Len(t, ps, 1, "%v", err)
			p := ps[0]
			before := c.yaml[:strings.Index(c.yaml, c.at)]
			require.Equal(t, 1+strings.Count(before, "\n"), p.Line, "line: %v", err)
			require.Equal(t, utf8.RuneCountInString(before[strings.LastIndex(before, "\n")+1:])+1, p.Column, "column: %v", err)
			require.Equal(t, c.path, p.Path)
			require.Contains(t, p.Got, c.got)
			require.Contains(t, p.Want, c.want)
			lines := strings.Split(err.Error(), "\n")
			require.Len(t, lines, 3)
			caret := strings.Index(lines[2], "^")
			require.True(t, strings.HasPrefix(string([]rune(lines[1])[caret:]), c.at[:1]), "the caret is not under %q:\n%v", c.at, err)
		})
	}
}

// TestPointErrorsGolden pins the errors for invalid sweep points and their expectations.
func TestPointErrorsGolden(t *testing.T) {
	files, err := filepath.Glob("testdata/sweeps/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		_, err := sweep.New(experiments.Catalog(), file, sweep.Options{})
		require.Error(t, err)
		text := strings.ReplaceAll(err.Error(), filepath.Dir(file)+string(filepath.Separator), "")
		if *update {
			require.NoError(t, os.WriteFile(file+".want", []byte(text+"\n"), 0o644))
		}
		want, err := os.ReadFile(file + ".want")
		require.NoError(t, err)
		require.Equal(t, string(want), text+"\n")
	}
}

// The committed schema matches the one generated from the structs, so editors complete exactly what the parser accepts.
func TestSchemaIsCurrent(t *testing.T) {
	const file = "../scenario.schema.json"
	if *update {
		require.NoError(t, os.WriteFile(file, experiments.Catalog().Schema(), 0o644))
	}
	have, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, string(experiments.Catalog().Schema()), string(have), "run: lightcone schema > experiments/%s", file)
}
