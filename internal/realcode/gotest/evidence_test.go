package gotest

import (
	"go/format"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/realcode/gotest/sleeps"
)

func TestSleepsGoNextToTheirStatements(t *testing.T) {
	const source = `package x
func f() int {
	go func() { c <- 1 }()
	select {
	case <-c:
	default:
	}
	if done.Load() {
	}
	return <-c
}
func g() {
	defer wg.Done()
}
func h() { go g() }`
	for _, c := range []struct {
		line     int
		position sleeps.Position
		want     string
	}{
		{3, sleeps.Before, "{ SLEEP; c <- 1 }"},
		{3, sleeps.After, "{ c <- 1; SLEEP }"},
		{2, sleeps.Inside, "int { SLEEP;"},
		{5, sleeps.Before, "SLEEP; select"},
		{4, sleeps.After, "case <-c: SLEEP;\n\tdefault: SLEEP;"},
		{8, sleeps.After, "{ SLEEP; return holds }(done.Load())"},
		{10, sleeps.After, "int { defer SLEEP;"},
		{15, sleeps.InGo, "go func() { SLEEP; g() }()"},
		{14, sleeps.Before, "Done()\nSLEEP }"},
		{14, sleeps.After, "g() { defer SLEEP;"},
	} {
		got, err := sleeps.Insert(source, []sleeps.Sleep{{Line: c.line, Position: c.position, Length: time.Second}})
		require.NoError(t, err)
		require.Contains(t, strings.ReplaceAll(got, "flakytime.Sleep(1000 * flakytime.Millisecond)", "SLEEP"), c.want)
		require.Equal(t, strings.Count(source, "\n"), strings.Count(got, "\n"))
		_, err = format.Source([]byte(got))
		require.NoError(t, err, got)
	}
}

func TestOnlyTheSameFailureRecurs(t *testing.T) {
	recurs := func(o *outcome, output string) bool {
		l := parseLog("\x16=== RUN   TestA\n" + output + "\n\x16--- FAIL: TestA (0.00s)\n")
		return o.recursIn(l, nil, nil)
	}
	assertion := &outcome{test: "TestA", symptom: failureAt + "a_test.go:12"}
	require.True(t, recurs(assertion, "    a_test.go:12: wrong"))
	require.False(t, recurs(assertion, "    a_test.go:120: wrong"))
	require.False(t, recurs(assertion, "    data_test.go:12: wrong"))

	raceIn := func(function string) string {
		return "WARNING: DATA RACE\nWrite at 0x10 by goroutine 7:\n  " + function + "()\n"
	}
	race := &outcome{test: "TestA", symptom: raceSymptom, message: raceIn("x.put")}
	require.True(t, recurs(race, raceIn("x.get")+raceIn("x.put")))
	require.False(t, recurs(race, raceIn("x.get")))
}

func TestFailureRecursAlthoughALaterSubtestExits(t *testing.T) {
	o := &outcome{test: "TestA/one", status: failed, symptom: failureAt + "a_test.go:9"}
	const start = "=== RUN   TestA\n=== RUN   TestA/one\n"
	const next = "=== RUN   TestA/two\n"
	require.True(t, o.recursIn(parsePlainLog(start+"    a_test.go:9: wrong\n"+next), nil, nil))
	require.False(t, o.recursIn(parsePlainLog(start+next), nil, nil))
}
