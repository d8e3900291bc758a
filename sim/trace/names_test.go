package trace

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var serviceNames = []string{"api", "db-primary", "Virginia", `<img src=x> & "$1"`, "queue"}

func TestSVGShowsNamesInPlaceOfIDs(t *testing.T) {
	tests := []struct {
		name    string
		run     *Trace
		options Options
		want    []string
	}{
		{"every fault", everyFault(), Options{}, []string{
			"api Frankfurt", "Virginia", "db-primary crashes", `<img src=x> & "$1" is leader (term 2)`,
			`partition atlantic begins: {api db-primary} | {Virginia <img src=x> & "$1" queue}`,
		}},
		{"one node's view", everyFault(), Options{View: AsNode, As: 1, Full: true}, nil},
		{"lasting faults", impaired().t, Options{}, []string{"api: slow api by 10 as a"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.options.Names = serviceNames[:test.run.Header.Nodes]
			var texts []string
			for _, e := range parseSVG(t, draw(t, test.run, "svg", test.options)) {
				require.NotEqual(t, "img", e.name)
				require.NotRegexp(t, `\bn\d`, e.text)
				texts = append(texts, strings.TrimSpace(e.text))
			}
			require.Subset(t, texts, test.want)
		})
	}
}

func TestNodeWithoutNameKeepsItsID(t *testing.T) {
	names := nodeNames{"n1", " "}
	require.Equal(t, "cut n1 from n1, n2 and an0", names.inText("cut n0 from n1, n2 and an0"))
}

func TestTextShowsNamesInPlaceOfIDs(t *testing.T) {
	for _, format := range []string{"text", "transcript"} {
		text := draw(t, everyFault(), format, Options{Names: serviceNames})
		require.Contains(t, text, "db-primary crashes", format)
		require.NotRegexp(t, `\bn\d`, text, format)
	}
}

func TestNamesDoNotChangeExports(t *testing.T) {
	run := everyFault()
	for _, format := range Formats() {
		same := draw(t, run, format, Options{}) == draw(t, run, format, Options{Names: serviceNames})
		require.Equal(t, format == "jsonl" || format == "shiviz" || format == "perfetto", same, format)
	}
}

func TestPageNamesTheNodesOfFaults(t *testing.T) {
	data := readPage(t, writePage(t, impaired().t, Options{Names: []string{"api", "</script>"}}))
	require.Equal(t, []string{"api", "</script>"}, data.Head.Names)
	require.Subset(t, data.Strings, []string{"slow api by 10 as a", "lie </script> by corrupt"})
}

func TestMoreNamesThanNodesIsAnError(t *testing.T) {
	err := Write(io.Discard, impaired().t, "svg", Options{Names: serviceNames})
	require.ErrorContains(t, err, "Names has 5 entries, want at most 3")
}
