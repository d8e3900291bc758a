package gotest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/host/launch"
	"lightcone/internal/testkit/mutants"
)

// marked returns test output in which ^ stands for the marker.
func marked(lines ...string) string {
	return strings.ReplaceAll(strings.Join(lines, "\n")+"\n", "^", guest.Marker)
}

var interleaved = marked(
	"^=== RUN   TestA",
	"^=== RUN   TestA/one",
	"^=== PAUSE TestA/one",
	"^=== RUN   TestA/two",
	"    a_test.go:5: harmless",
	"^=== CONT  TestA/one",
	"    a_test.go:9: got 1,",
	"        want 2",
	"^=== NAME  TestA/two",
	"no line break^--- PASS: TestA/two (0.25s)",
	"^=== FAIL  TestA/one",
	"^=== NAME  TestA/one",
	"    a_test.go:12: later",
	"^--- FAIL: TestA/one (0.00s)",
	"^--- FAIL: TestA (0.25s)",
	"^FAIL",
)

func TestFailureHasTheMessageThatCausedIt(t *testing.T) {
	l := parseLog(interleaved)
	entries := (&execution{log: l}).failingEntries(l.tests["TestA/one"])
	require.Len(t, entries, 1)
	require.Equal(t, "a_test.go:9: got 1,\n    want 2", entries[0].message)
	require.Equal(t, "a_test.go:9", entries[0].place)
	require.Equal(t, []string{"    a_test.go:5: harmless", "no line break"}, l.tests["TestA/two"].lines)
}

func TestParentInheritsFailure(t *testing.T) {
	e := &execution{Result: guest.Result{Ending: host.Failure{Kind: host.Exit}, Code: 1}, log: parseLog(interleaved)}
	own := map[string]bool{}
	for _, o := range e.outcomes() {
		own[o.test] = o.status == failed && !o.inherited
	}
	require.Equal(t, map[string]bool{"TestA": false, "TestA/one": true, "TestA/two": false}, own)
}

func TestNoPassWithoutCleanExit(t *testing.T) {
	passing := marked("^=== RUN   TestA", "^--- PASS: TestA (0.00s)", "^PASS")
	cutOff := marked("^=== RUN   TestA")
	for name, c := range map[string]struct {
		result guest.Result
		output string
		want   status
	}{
		"clean exit":            {guest.Result{Ending: host.Failure{Kind: host.Exit}}, passing, passed},
		"TestMain fails":        {guest.Result{Ending: host.Failure{Kind: host.Exit}, Code: 1}, passing, failed},
		"exit 0 within a test":  {guest.Result{Ending: host.Failure{Kind: host.Exit}}, cutOff, failed},
		"stack overflow":        {guest.Result{}, cutOff + "fatal error: stack overflow\n", failed},
		"killed":                {guest.Result{}, cutOff, unsimulated},
		"over a limit":          {guest.Result{Ending: host.Failure{Kind: host.OverLimit}}, cutOff, unsimulated},
		"init calls a server":   {guest.Result{Ending: host.Failure{Kind: host.Exit}, Outside: []guest.Contact{{Host: "example.com"}}}, passing, unsimulated},
		"race after the test":   {guest.Result{Ending: host.Failure{Kind: host.Exit}}, passing + "WARNING: DATA RACE\nWrite\n==================\n", failed},
		"unsupported in a init": {guest.Result{Ending: host.Failure{Kind: host.Unsupported}}, "", unsimulated},
	} {
		t.Run(name, func(t *testing.T) {
			e := &execution{Result: c.result, log: parseLog(c.output), job: guest.Job{Only: []string{"TestA"}}}
			if e.died = c.result.Ending.Kind == ""; e.died {
				e.Ending = *launch.Exit{Output: c.output}.Failure()
			}
			all := e.outcomes()
			require.Len(t, all, 1)
			require.Equal(t, c.want, all[0].status)
		})
	}
}

func TestOnlyHostsOnTheInternetAreOutside(t *testing.T) {
	for _, host := range []string{"example.com", "API.Example.ORG", "8.8.8.8", "2606:4700::1111"} {
		require.True(t, isPublic(host), host)
	}
	for _, host := range []string{"db", "no.such.invalid", "a.test", "10.1.2.3", "192.0.2.7", "169.254.0.1", "2001:db8::1", "224.0.0.1"} {
		require.False(t, isPublic(host), host)
	}
}

func FuzzParseLog(f *testing.F) {
	mutants.Add(f, interleaved)
	mutants.Add(f, marked("^=== FAIL  TestB", "^--- SKIP: TestB (1s)", "^=== PAUSE "))
	f.Fuzz(func(t *testing.T, output string) {
		e := &execution{Result: guest.Result{Ending: host.Failure{Kind: host.Exit}}, log: parseLog(output)}
		for _, o := range e.outcomes() {
			endOfLog(o)
			if o.status == passed && !strings.Contains(errorMarks.Replace(output), "--- PASS: "+o.test+" (") {
				t.Errorf("%s passes without saying so", o.test)
			}
		}
	})
}
