package programs_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

func notesOf(o *scenario.Outcome) string { return strings.Join(o.Notes(), "\n") }

func TestUnconfirmedPutIsUnknownAndHasALatency(t *testing.T) {
	for _, response := range []string{"202", `200 {"error":"busy"}`, "503"} {
		o := runIn(t, "replicas", "programs.db.env.DOUBT='"+response+"'")
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", response, failure(o))
		require.Positive(t, metric(t, o, meter.UnknownName))
		// A redirected request with two new connections takes eight packets of at most 1.5ms.
		require.Less(t, metric(t, o, meter.MaximumName), 20.0)
		for _, m := range o.Measures {
			require.False(t, m.Above, m.Name)
		}
	}
}

func TestPutThatTimesOutHasNoLatency(t *testing.T) {
	o := runIn(t, "replicas", pauseLeader)
	require.Positive(t, metric(t, o, meter.UnknownName))
	require.NotContains(t, fileOf(t, o, "load-0.log")+fileOf(t, o, "load-1.log")+fileOf(t, o, "load-2.log"), `"unknown"`)
}

// pauseLeader keeps most keys from being written.
const pauseLeader = "faults=[{kind: pause, node: a, at: 500ms, for: 3500ms}]"

// restartLeader loses all data.
const restartLeader = "faults=[{kind: kill, node: a, at: 3s, for: 100ms}]"

func TestKeyThatWasNeverWrittenRaisesNoAlarm(t *testing.T) {
	for response, lossFails := range map[string]string{"500": "servers-recover", "200 null": "linearizable", "200 0": "linearizable"} {
		missing := "programs.db.env.MISSING='" + response + "'"
		o := runIn(t, "replicas", missing, pauseLeader)
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", response, failure(o))
		if response == "500" {
			require.Contains(t, notesOf(o), "set workload.missing")
		}
		lost := failure(runIn(t, "replicas", missing, restartLeader))
		require.Equal(t, lossFails, lost.Name, response)
		require.GreaterOrEqual(t, lost.Verdict, sim.Liveness, response)
	}
	garbled := failure(runIn(t, "replicas", "programs.db.env={SELF: '{node}', MISSING: 200 null, GARBLE: yes}"))
	require.Equal(t, sim.Violation, garbled.Verdict)
	require.Contains(t, garbled.Detail, "garbage")
}

func TestUnwrittenKeyWithoutAResponseRaisesNoAlarm(t *testing.T) {
	for _, behavior := range []string{"close", "hang"} {
		missing := "programs.db.env.MISSING=" + behavior
		const patience = "programs.load.request-timeout=50ms"
		o := runIn(t, "replicas", missing, patience, pauseLeader)
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", behavior, failure(o))
		require.Contains(t, notesOf(o), "reads of keys that were never written count as failed")
		require.NotContains(t, notesOf(o), "workload.missing", "a pattern needs a response")

		lost := failure(runIn(t, "replicas", missing, patience, restartLeader))
		require.Equal(t, "servers-recover", lost.Name, behavior)
		require.Equal(t, sim.Liveness, lost.Verdict, behavior)
	}
	// The unwritten keys use up the time of the final reads.
	slow := runIn(t, "replicas", "programs.db.env.MISSING=hang", pauseLeader)
	require.Equal(t, sim.Undecided, slow.Overall(), failure(slow))

	garbled := failure(runIn(t, "replicas", "programs.db.env={SELF: '{node}', MISSING: close, GARBLE: yes}"))
	require.Equal(t, sim.Violation, garbled.Verdict)
	require.Contains(t, garbled.Detail, "garbage")
}

func TestFollowersThatStopRespondingFailRecovery(t *testing.T) {
	const pauseEarly = "faults=[{kind: pause, node: a, at: 50ms, for: 3900ms}]"
	for _, faults := range []string{"faults=[]", pauseLeader, pauseEarly} {
		v := failure(runIn(t, "replicas", "programs.db.env.STALL=yes", "programs.load.request-timeout=500ms", faults))
		require.Equal(t, "servers-recover", v.Name, faults)
		require.Equal(t, sim.Liveness, v.Verdict, "%s: %s", faults, v.Detail)
		require.Regexp(t, `get k\d+ through b:80: .*deadline exceeded`, v.Detail)
	}
}

func TestConvergenceAllowsStaleReadsOnly(t *testing.T) {
	const convergence = "checks=[convergence]"
	require.Equal(t, "linearizable", failure(runIn(t, "replicas", "programs.db.env.LAG=200ms")).Name)
	for _, lag := range []string{"200ms", "3s"} { // after the last write, the reads begin in 2s, and the run ends in 4s
		o := runIn(t, "replicas", convergence, "programs.db.env.LAG="+lag)
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", lag, failure(o))
	}
	for want, sets := range map[string][]string{
		`the servers differ in k\d: a:80 "\d+", b:80 "\d+", c:80 none`: {"programs.db.env.LAG=200ms", "faults=[{kind: kill, node: c, at: 3s, for: 100ms}]"},
		`k\d has no value, although .* acknowledged the put`:           {restartLeader},
	} {
		v := failure(runIn(t, "replicas", append(sets, convergence)...))
		require.Equal(t, "convergence", v.Name)
		require.Equal(t, sim.Violation, v.Verdict)
		require.Regexp(t, want, v.Detail)
	}
	hurried := runIn(t, "replicas", convergence, "programs.db.env.LAG=3s", "budget.healed=7600ms")
	require.Equal(t, sim.Undecided, hurried.Overall(), failure(hurried))
}

// All servers are stale in the first round of final reads, which the unwritten keys keep from succeeding.
func TestUnwrittenKeyDoesNotPreventTheLastRoundOfReads(t *testing.T) {
	sets := []string{
		"checks=[convergence]",
		"faults=[{kind: pause, node: a, at: 500ms, for: 2s}]",
		"programs.load.request-timeout=50ms",
		"programs.db.env.BACKLOG=3s",
	}
	for _, behavior := range []string{"500", "close", "hang"} {
		o := runIn(t, "replicas", append(sets, "programs.db.env.MISSING='"+behavior+"'")...)
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", behavior, failure(o))
		require.Contains(t, notesOf(o), "keys that were never written", behavior)
	}
}

// On a slow network, the run ends before the final reads do.
func TestStaleReadThatWasNotRepeatedRaisesNoAlarm(t *testing.T) {
	const convergence = "checks=[convergence]"
	lagging := runIn(t, "replicas", convergence, "network.latency=10ms", "programs.db.env.LAG=3500ms")
	require.Equal(t, sim.Pass, lagging.Overall(), failure(lagging))

	// All servers are stale in the first round, which ends too late for a second.
	backlogged := runIn(t, "replicas", convergence, "network.latency=20ms", "programs.db.env.BACKLOG=2900ms")
	require.Equal(t, sim.Undecided, backlogged.Overall(), failure(backlogged))
	require.Regexp(t, `after the last write, .*k\d.*; the run ended before a later read`, scenariotest.VerdictNamed(t, backlogged, "convergence").Detail)
}

func TestLossOfOldKeysFailsConvergenceWhenReadsAreSlow(t *testing.T) {
	const restartEarly = "faults=[{kind: kill, node: a, at: 1s, for: 100ms}]"
	for _, slowness := range []string{"network.latency=10ms", "programs.load.workload.keys=200"} {
		o := runIn(t, "replicas", "checks=[convergence]", restartEarly, slowness)
		v := scenariotest.VerdictNamed(t, o, "convergence")
		require.Equal(t, sim.Violation, v.Verdict, "%s: %s", slowness, v.Detail)
		require.Equal(t, "an acknowledged write is gone", v.Cause)
	}
}

// For some of these durations, the run ends while the client tests whether the server or the key has caused a timeout.
func TestUnwrittenKeyOfASingleServerRaisesNoAlarm(t *testing.T) {
	sets := []string{
		pauseLeader,
		"programs.db.nodes=[a]",
		"programs.db.env.MISSING=hang",
		"programs.load.request-timeout=200ms",
		"network.latency=20ms",
		"budget.healed=4s",
	}
	for end := 5000; end < 5300; end += 50 {
		o := runIn(t, "replicas", append(sets, fmt.Sprintf("duration=%dms", end))...)
		require.Equal(t, sim.Undecided, o.Overall(), "%dms: %v", end, failure(o))
	}
}

func TestClientUsesTLS(t *testing.T) {
	sets := []string{
		`programs.load.workload={https: 443, put: "PUT /keys/{key} {value}", get: "GET /keys/{key}"}`,
		"programs.db.ready={port: 443, https: /, status: 404}",
	}
	o := runIn(t, "replicas", sets...)
	require.Equal(t, sim.Pass, o.Overall(), failure(o))
	require.Equal(t, o.Result.Digest, runIn(t, "replicas", sets...).Result.Digest)
}

func TestWaitForANodeWithoutReadinessGetsANote(t *testing.T) {
	const note = "app waits only until db has started"
	app := func(address, dependsOn string) string {
		return "programs.app={package: ., env: {DIAL: '" + address + "'}, depends-on: " + dependsOn + "}"
	}
	notes := func(sets ...string) string {
		return notesOf(runIn(t, "replicas", append(sets, "programs.load=null")...))
	}
	require.Contains(t, notes(app("a:80", "{db: ready}")), note)
	require.Contains(t, notes(app("a:81", "[db]")), note)
	require.NotContains(t, notes(app("a:80", "[db]")), note)
	require.NotContains(t, notes(app("a:81", "{db: started}")), note)
	require.NotContains(t, notes(app("a:81", "{db: ready}"), "programs.db.ready.port=80"), note)
}
