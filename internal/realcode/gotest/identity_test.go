package gotest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
)

func TestIdentityHasNoValuesOrLineNumbers(t *testing.T) {
	for message, want := range map[string]string{
		"shop_test.go:25: the stock is -1, want 0":                                          "shop_test.go: the stock is N, want N",
		`log_test.go:7: key "a\"b" has [x [y z]]`:                                           "log_test.go: key _ has _",
		"a_test.go:9: \n  \tError Trace:\t/src/a_test.go:9\n  \tError:  \tShould be true\n": "a_test.go: Should be true",
	} {
		require.Equal(t, want, messageIdentity(message))
	}
}

func TestIdentityOfARaceDoesNotDependOnTheOrder(t *testing.T) {
	const read = "Read at 0x00c0 by goroutine 8:\n  shop.count()\n      /src/shop.go:4 +0x1\n\n"
	const write = "Previous write at 0x00c0 by main goroutine:\n  shop.buy()\n      /src/shop.go:9 +0x2\n\n"
	require.Equal(t, "data race in shop.buy and shop.count", raceIdentity(read+write))
	require.Equal(t, raceIdentity(read+write), raceIdentity(write+read))
}

func TestDiffsWithOneFirstLineDiffer(t *testing.T) {
	const first = "a_test.go:9: mismatch (-want +got):\n      shop.Item{\n"
	for rest, want := range map[string]string{
		"    - \tName: \"a\",\n    + \tName: \"b\",\n":  "differs in Name",
		"    -\u00a0\tCount: 1,\n    +\u00a0\tCount: 2": "differs in Count",
		"    - \t\"lost\",\n":                           "- _,",
		"    + \t\"extra\",\n":                          "+ _,",
	} {
		require.Equal(t, want, messageDetail(first+rest))
	}
	const testify = "a_test.go:9: \n  \tError Trace:\t/src/a_test.go:9\n  \tError:  \tReceived unexpected error:\n  \t  \tport 80 is taken\n  \tTest: \tTestA"
	require.Equal(t, "port N is taken", messageDetail(testify))
	require.Empty(t, messageDetail("a_test.go:9: got 1,\n    want 2"))
}

const assertions = `package x
func TestA(t *testing.T) {
	check(t, 1, get(1))
	check(t, 2,
		get(2)) // the same, once its numbers are masked
	v, err := load()
	if err != nil {
		t.Fatal(err)
	}
	if v < 0 { t.Error("negative") }
	if v > 9 {
		t.Error("large")
		return
	}
	t.Log("harmless")
	require.Zero(t, v)
}
func check(t *testing.T, want, got int) {
	if want != got { t.Error("wrong") }
}`

func TestAssertionsHaveNamesThatOutlastEdits(t *testing.T) {
	for shift, source := range []string{assertions, "// A new line.\n" + assertions} {
		statements := statementsOf([]byte(source))
		for line, want := range map[int]struct {
			name   string
			goesOn bool
		}{
			3:  {"check(t, N, get(N))", true},
			4:  {"check(t, N, get(N)) (second)", true},
			8:  {"v, err := load(); if err != nil", false},
			10: {"if v < N", true},
			12: {"if v > N", false},
			19: {"if want != got in check", true},
		} {
			require.Equal(t, want.name, statements[line+shift].name)
			require.Equal(t, want.goesOn, statements[line+shift].goesOn, want.name)
		}
	}
}

// messagesOf returns the first line of each failure in a log of the source in assertions.
func messagesOf(ending host.Kind, lines ...string) (messages []string) {
	e := &execution{Result: guest.Result{Ending: host.Failure{Kind: ending}, Code: 1}, log: parseLog(framed(lines...)), sources: newSources()}
	e.sources.texts["a_test.go"] = []byte(assertions)
	for _, f := range e.outcomes()[0].failures() {
		messages = append(messages, f.title())
	}
	return messages
}

func TestRunHasEachFailureInItsLog(t *testing.T) {
	const start, mark, end = "=== RUN   TestA", "=== FAIL  TestA", "--- FAIL: TestA (0.00s)"
	const negative, large, harmless = "a_test.go:10: negative", "a_test.go:12: large", "a_test.go:15: harmless"
	const margin = "    "
	race := func(function string) string {
		return "WARNING: DATA RACE\nWrite at 0x10 by goroutine 7:\n  " + function + "()\n=================="
	}
	require.Equal(t, []string{negative, large},
		messagesOf(host.Exit, start, margin+negative, mark, margin+negative, mark, margin+large, mark, end))
	require.Equal(t, []string{negative, large},
		messagesOf(host.Exit, start, margin+negative, margin+large, mark, margin+harmless, mark, end), "goroutines log at once")
	require.Equal(t, []string{"a_test.go:16: not zero"},
		messagesOf(host.Exit, start, margin+"a_test.go:16: not zero", mark, margin+"logger.go:5: tick", mark, end), "require marks twice")
	require.Equal(t, []string{negative, "data race in x.put", "data race in x.get"},
		messagesOf(host.Exit, start, race("x.put"), margin+negative, mark, race("x.get"),
			margin+"testing.go:1: race detected during execution of test", mark, end))
	require.Equal(t, []string{negative, "data race in x.put"}, messagesOf(host.Deadlock, start, race("x.put"), margin+negative, mark)[:2])
}

func TestRaceIsNoPartOfTheLog(t *testing.T) {
	lines := strings.Split("before\n==================\n"+raceWarning+"Write at 0x10\n==================", "\n")
	require.Equal(t, []string{"before"}, withoutRaces(lines))
}
