package gotest

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
)

// framed returns a test binary's output. Lines that start with "===" or "---" are frames.
func framed(lines ...string) string {
	var b strings.Builder
	for _, line := range lines {
		if strings.HasPrefix(line, "===") || strings.HasPrefix(line, "---") {
			b.WriteString(guest.Marker)
		}
		b.WriteString(line + "\n")
	}
	return b.String()
}

func TestFailureDueToTheSimulationIsNoFailure(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the cases name files of Linux")
	}
	const notYetValid = "x509: certificate has expired or is not yet valid: current time 2020-01-01T10:00:00Z is before "
	for _, c := range []struct {
		message, collector string
		want               status
		reason             string
	}{
		{"got 1, want 2", "", failed, "got 1"},
		{"not finalized", "finalizers", unsimulated, "finalizers cannot be simulated"},
		{"open /proc/self/stat: no such file or directory", "", unsimulated, "needs the file /proc/self/stat,"},
		{"open /proc/1001/stat: no such file or directory", "", unsimulated, "needs the file /proc/self/stat,"},
		{"open /etc/no-machine-has-this: no such file or directory", "", failed, "open"},
		{"open testdata/etc/passwd: no such file or directory", "", failed, "open"},
		{notYetValid + "2021-03-04T00:00:00Z", "", unsimulated, "a certificate of 2021-03-04"},
		{notYetValid + "2020-01-01T10:00:01Z", "", failed, "x509"},
		{notYetValid + "2999-01-01T00:00:00Z", "", failed, "x509"},
	} {
		output := framed("=== RUN   TestA", "    a_test.go:1: "+c.message, "=== FAIL  TestA", "--- FAIL: TestA (0.00s)")
		e := &execution{Result: guest.Result{Ending: host.Failure{Kind: host.Exit}, Code: 1, Collector: c.collector}, log: parseLog(output)}
		got := e.outcomes()
		require.Len(t, got, 1)
		require.Equal(t, c.want, got[0].status, c.message)
		require.Contains(t, got[0].message, c.reason)
	}
}

func TestDataRaceAfterAnotherFailureIsNotExcused(t *testing.T) {
	output := framed(
		"=== RUN   TestA",
		"    a_test.go:1: got 1, want 2",
		"=== FAIL  TestA",
		"WARNING: DATA RACE\nWrite\n==================",
		"--- FAIL: TestA (0.00s)",
	)
	e := &execution{Result: guest.Result{Ending: host.Failure{Kind: host.Exit}, Code: 1}, log: parseLog(output)}
	e.leftOut = []string{"TestA/child"}
	failures := e.outcomes()[0].failures()
	require.NotEmpty(t, failures)
	require.Equal(t, raceSymptom, failures[len(failures)-1].symptom)
}

func TestTestsOfOneNameCountAsOne(t *testing.T) {
	require.Equal(t, []string{"Test"}, parseLog(framed("=== LIST  Test", "=== LIST  Test")).listed)

	for results, want := range map[[2]string]status{
		{"FAIL", "PASS"}: failed,
		{"PASS", "FAIL"}: failed,
		{"PASS", "SKIP"}: passed,
		{"SKIP", "PASS"}: passed,
		{"SKIP", "SKIP"}: skipped,
	} {
		first := "--- " + results[0] + ": Test (0.00s)"
		second := "--- " + results[1] + ": Test (0.00s)"
		l := parseLog(framed("=== RUN   Test", first, "=== RUN   Test", second))
		require.Equal(t, want, l.tests["Test"].status, results)
	}
}
