package site

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHeadlineCountsOnlyNeedlessElections(t *testing.T) {
	const source = "protocol: raft\nnodes: 3\nduration: 3s\nnetwork: 8ms..12ms\n"
	lossy := ownRun(t, source, "network.loss=60%")
	require.Regexp(t, `^\d+ more elections, and nobody crashed.*Safety holds, but progress suffers`, lossy.Headline)
	require.NotContains(t, ownRun(t, source, "faults=[{crash: leader, at: 1s}]").Headline, "more election")
}

func TestHeadlineSaysBlockedOnlyIfARestartHelps(t *testing.T) {
	const source = "protocol: two-phase-commit\nnodes: 3\nduration: 1s\nnetwork: 10ms\n"
	const crash = "{kind: crash, node: 0, at: 15ms}"
	blocked := ownRun(t, source, "faults=["+crash+"]")
	require.Contains(t, blocked.Headline, "n1 and n2 are blocked until the coordinator n0 returns")
	require.True(t, blocked.Fails)

	// The coordinator's return would not reach a participant that is cut off.
	cutOff := ownRun(t, source, "faults=["+crash+", {kind: isolate, node: 1, at: 15ms}]")
	require.NotContains(t, cutOff.Headline, "blocked until")
	require.Contains(t, cutOff.Headline, "The check")
}

func TestFaultWithoutEffectIsNoComplaint(t *testing.T) {
	run := ownRun(t, "protocol: quorum\nnodes: 3\nduration: 1s\nfaults: [{kind: isolate, node: 0, at: 500ms}]\n",
		"clients={count: 1, timeout: 1s, workload: {loop: none}}")
	require.Equal(t, "undecided", run.Verdict)
	require.False(t, run.Fails)
	require.NotContains(t, run.Headline, "did not finish")
}

func TestHeadlineBlamesTheRoundsOnlyWithinTheAssumptions(t *testing.T) {
	const source = `protocol: floodset
params: {f: 2, rounds: 2}
nodes: 4
duration: 1s
network: 20ms
faults:
  - {kind: crash, node: 0, at: 45ms, effect: 1}
  - {kind: crash, node: 1, at: 95ms, effect: 1}
`
	const cause = "Agreement despite 2 crashes takes 3 rounds, not 2."
	require.Contains(t, ownRun(t, source).Headline, cause)
	require.Contains(t, ownRun(t, source, "params.rounds=3").Headline, "No check fails")
	require.NotContains(t, ownRun(t, source, "params.bug=sends-only-input").Headline, cause)

	late := ownRun(t, source, "network=70ms").Headline
	require.NotContains(t, late, cause)
	require.Contains(t, late, "outside the assumptions")
}

func TestHeadlineNamesOnlyTheServersThatAreNeeded(t *testing.T) {
	for source, want := range map[string]string{
		"{protocol: two-phase-commit, nodes: 4, faults: [{kind: crash, node: 0, at: 15ms}, {kind: crash, node: 3, at: 1s}]}": "until the coordinator n0 returns",
		"{protocol: paxos, nodes: 3, faults: [{kind: crash, nodes: [1, 2], at: 5ms}]}":                                       "until one of n1 and n2 returns",
		"{protocol: paxos, nodes: 5, faults: [{kind: crash, nodes: [1, 2, 3, 4], at: 5ms}]}":                                 "until enough of n1, n2, n3 and n4 return",
	} {
		require.Contains(t, ownRun(t, source, "duration=2s", "network.latency=10ms").Headline, want)
	}
}

func TestHeadlineBlamesSplitBrainAndNotTheFailover(t *testing.T) {
	const source = `
protocol: primary-backup
params: {failover: naive}
nodes: 2
duration: 4s
network: 10ms
faults: [{partition: [[0], [1]], at: 1s, for: 1500ms}]
clients:
  count: 1
  timeout: 1s
  workload: {loop: none}
  requests:
    - {at: 2s, to: 0, operation: put, key: x, value: A}
    - {at: 2200ms, to: 1, operation: get, key: x}
`
	run := ownRun(t, source)
	require.Contains(t, run.Headline, "Two servers were primary at once: n0 acknowledged the write x=A although n1 had replaced it")
	require.Equal(t, "true", run.Reading.Defaults["params.steady-streaming"])
}

func TestAdviceOnGeneralsWorks(t *testing.T) {
	const source = `{protocol: generals, nodes: 4, duration: 1s, network: 10ms, faults: [
  {kind: lie, node: 0, how: twofaced, at: 0s}, {kind: lie, node: 3, how: twofaced, at: 0s}]}`
	require.Contains(t, ownRun(t, source).Headline, "which takes 7 generals and m = 2")
	require.Equal(t, "pass", ownRun(t, source, "nodes=7", "params.m=2").Verdict)
}
