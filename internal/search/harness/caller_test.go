package harness

import (
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// callIn returns the call to Run on the line of a test's body that has the comment "here".
func callIn(t *testing.T, body string, nodes int) *Call {
	file := filepath.Join(t.TempDir(), "a_test.go")
	source := "package a\nfunc TestA() {\n" + body + "\n}\n"
	write(t, file, source)
	before, _, _ := strings.Cut(source, "// here")
	frames := []frame{{file: file, line: strings.Count(before, "\n") + 1, callee: "Run"}}
	return &Call{test: "TestA", nodes: nodes, site: sync.OnceValue(func() site { return siteOf(frames) })}
}

func TestCaseFindsItsCallAfterAnEdit(t *testing.T) {
	const (
		alone  = "Run(t, a) // here"
		first  = "Run(t, a) // here\nRun(t, b)"
		inLoop = "for range n {\nRun(t, a) // here\n}"

		firstCopy  = "Run(t, a) // here\nRun(t, a)"
		secondCopy = "Run(t, a)\nRun(t, a) // here"
		twoRows    = "rows := []int{1, 2}\nfor range rows {\nRun(t, a) // here\n}"
	)
	long := "Run(t, " + strings.Repeat("a+", 50)
	for _, c := range []struct {
		name, before, after string
		nodes               int
		want                bool
	}{
		{"a call is added", alone, "Run(t, b)\nRun(t, a) // here", 3, true},
		{"the added call", alone, "Run(t, b) // here\nRun(t, a)", 3, false},
		{"the only call is edited", alone, "Run(t, edited) // here", 5, true},
		{"another function", alone, "other.Run(t, b) // here", 3, false},
		{"the calls are reordered", first, "Run(t, b)\nRun(t, a) // here", 3, true},
		{"the other call is removed", first, alone, 3, true},
		{"the call is removed", first, "Run(t, b) // here", 3, false},
		{"the layout changes", first, "Run( // here\nt, /* why */\na,\n)\nRun(t, b)", 3, true},
		{"the end of a long call differs", long + "a) // here\nRun(t, b)", long + "b) // here\nRun(t, b)", 3, false},
		{"the same copy", secondCopy, "Run(t, b)\n" + secondCopy, 3, true},
		{"the other copy", secondCopy, firstCopy, 3, false},
		{"a copy is removed", firstCopy, alone, 3, false},
		{"a copy is added", firstCopy, firstCopy + "\nRun(t, a)", 3, false},
		{"a row is edited", twoRows, strings.Replace(twoRows, "1, 2", "1, 4", 1), 3, true},
		{"a row is removed", twoRows, strings.Replace(twoRows, "1, 2", "2", 1), 3, false},
		{"the same round", inLoop, inLoop, 3, true},
		{"another round", inLoop, inLoop, 5, false},
		{"a subtest in a loop", "for range n {\nt.Run(name, func() { Run(t, a) }) // here\n}", "Run(t, edited) // here", 5, true},
	} {
		k := Kept{Test: "TestA", Caller: callIn(t, c.before, 3).Caller()}
		require.Equal(t, c.want, callIn(t, c.after, c.nodes).Matches(k), c.name)
	}
}

func describe(t testing.TB, nodes int) Caller { return *NewCall(t, 0, nodes).Caller() }

func TestCallerIncludesTheHelpers(t *testing.T) {
	got := describe(t, 3)
	want := Caller{Code: "describe(t, 3) > NewCall(t, 0, nodes)", Only: "describe > NewCall", Nodes: 3}
	require.Equal(t, want, got)
}

func TestRoundsOverATableHavePositions(t *testing.T) {
	var got []string
	for _, nodes := range []int{3, 5, 3} {
		got = append(got, describe(t, nodes).Position)
	}
	require.Equal(t, []string{"round 1 of 3", "round 1 of 3", "round 2 of 3"}, got)
	for range map[int]int{1: 1, 2: 2} {
		require.Empty(t, describe(t, 3).Position)
	}
}

func TestWithoutSourceTheNodesDecide(t *testing.T) {
	missing := func() site { return siteOf([]frame{{file: "missing_test.go"}}) }
	k := Kept{Test: "TestA", Caller: &Caller{Code: "Run(t, a)", Nodes: 3}}
	require.True(t, (&Call{test: "TestA", nodes: 3, site: missing}).Matches(k))
	require.False(t, (&Call{test: "TestA", nodes: 5, site: missing}).Matches(k))
}
