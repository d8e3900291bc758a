package tests

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

func notedPlan(t *testing.T, text string, sets ...string) *scenario.Plan {
	t.Helper()
	s, err := experiments.Catalog().Read("noted.yaml", []byte(text), sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return p
}

// notedRun runs a scenario, and checks that watching for notes does not change the run.
func notedRun(t *testing.T, text string, sets ...string) *scenario.Outcome {
	t.Helper()
	o, err := notedPlan(t, text, sets...).Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	quick, err := notedPlan(t, text, sets...).Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.Equal(t, quick.Result.Digest, o.Result.Digest)
	return o
}

func TestLostWritesAndTwoPrimariesAreNoted(t *testing.T) {
	o := notedRun(t, `
protocol: primary-backup
params: {replication: async, phase: aligned}
nodes: 3
duration: 5s
clients: {count: 1, timeout: 100ms, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 8ms, mix: {put: 1}}}
faults: [{kind: partition, nodes: [1, 3], at: 1s, for: 2s}]`)
	require.Equal(t, []string{"acknowledged writes were lost", "there were two primaries at once"}, slices.Sorted(slices.Values(o.ReservationKinds())))
	// For 2s, the client writes to the old primary every 8ms plus a round trip of 2ms.
	const lost = "lacks 200 writes"
	require.Regexp(t, lost, o.Summary(nil).Notes)
	require.Contains(t, string(o.Report(nil).Markdown()), lost)
}

const writeThenRead = `
nodes: 4
duration: 3s
clients:
  count: 1
  timeout: 100ms
  retry: {policy: fixed, base: 10ms}
  workload: {loop: none}
  requests:
    - {at: 500ms, to: 1, operation: put, key: x, value: A}
    - {at: 2s, to: 1, operation: get, key: x}
`

func TestDiskLossIsNotedWithItsDamage(t *testing.T) {
	const allDisks = "[{kind: disk-lost, nodes: [0, 1, 2, 3], at: 1s, for: 20ms}]"
	for protocol, faults := range map[string]string{
		"primary-backup": "[{kind: disk-lost, node: 1, at: 1s, for: 20ms}, {kind: disturb, from: [0], to: [2, 3], delay: 30ms, at: 100ms}]",
		"raft":           allDisks,
		"quorum":         allDisks,
		"abd":            allDisks,
	} {
		t.Run(protocol, func(t *testing.T) {
			sets := []string{"protocol=" + protocol, "checks=[linearizable]"}
			o := notedRun(t, writeThenRead+"faults: "+faults, sets...)
			require.Contains(t, o.ReservationKinds(), "the run is outside the assumptions of "+protocol+" (disks keep durable data)")
			require.Contains(t, o.ReservationKinds(), "acknowledged writes were lost")
			require.Regexp(t, "stale data: 1 of 1 read ", o.Notes())

			o = notedRun(t, writeThenRead+"faults: "+faults, append(sets, "faults[0].kind=crash")...)
			require.NotRegexp(t, "outside|lost|stale", o.Notes())
		})
	}
}

// Each case has a scenario that deserves a note, and an override that removes the reason for it.
func TestNotesAppearOnlyWithTheirCause(t *testing.T) {
	const (
		leases  = "raft, params: {reads: lease, check-quorum: true, drift-bound: 100}, "
		sync    = "clocks, clocks: {offset: 'uniform(-2s, 2s)', sync: {method: ntp, every: 1s}}, "
		bounded = "pingpong, network: {timing: {model: synchronous, delta: 10ms}, "
	)
	for _, c := range []struct{ note, scenario, remedy string }{
		{"two nodes claimed to be leader", "raft, faults: [{kind: isolate, node: leader, at: 1s}]", "faults[0].kind=pause"},
		{"no node is Byzantine", "raft, faults: [{kind: lie, how: silent, node: leader, at: 1s}]", "faults=[]"},
		{"at most 100 ppm", leases + "faults: [{kind: drift, node: 0, ppm: -101, at: 1s}]", "faults[0].ppm=-100"},
		{"at most 100 ppm", leases + "clocks: {drift: 101ppm}", "clocks.drift=100ppm"},
		{"outside", leases + "faults: [{kind: clock-step, node: 0, by: 1s, at: 1s}]", "params.reads=log"},
		{"at 1.5s, n1 restarted", "reliable-broadcast, faults: [{kind: crash, node: 1, at: 1s, for: 500ms}]", "faults[0].for=5s"},
		{"n0 stays up", "total-order-broadcast, faults: [{kind: stop, node: 0, at: 1s}]", "faults[0].node=1"},
		{"no node crashes", "lamport-mutex, faults: [{kind: stop, node: 0, at: 10ms}]", "protocol=gossip"},
		{"links are FIFO", "lamport-mutex, network: {latency: 'uniform(1ms, 90ms)'}", "network.fifo=true"},
		{"no message is lost", "lamport-mutex, network: {loss: 0.5}", "network.loss=0"},
		{"no message is duplicated", "contention, network: {duplicate: 1}", "network.duplicate=0"},
		{"can take effect twice", "kv, clients: {count: 1, timeout: 1s, workload: {}}, network: {duplicate: 0.1}", "clients.tokens=true"},
		{"at most 99ms", "generals, network: {latency: 150ms}", "network.latency=90ms"},
		{"at most 1 faulty node", "generals, faults: [{kind: lie, how: silent, nodes: [1, 2], at: 0s}]", "faults[0].nodes=[1]"},
		{"faulty for at most 500ms", "quorum, params: {grace: 1s}, faults: [{kind: crash, node: 1, at: 1s, for: 600ms}]", "params.grace=2s"},

		// The round trips are 1020ms and 980ms, and the next poll comes after 1s.
		{"after the timeout of 1s", sync + "network: {latency: 510ms}", "network.latency=490ms"},
		{"clock of n2: no reply", sync + "faults: [{kind: isolate, node: 2, at: 0s}]", "faults[0].at=1s"},
		{"params.timeout has no effect", "detector, params: {algorithm: phi, timeout: 1s}", "params.algorithm=ping"},
		{"number of backups, which is 2", "primary-backup, params: {replication: semi-sync, acks: 3}", "params.acks=2"},
		// Ten rounds take a Ping and a Pong each.
		{"20 of 20 messages would have taken up to 100ms", bounded + "latency: 100ms}", "network.latency=10ms"},
		{"20 of 20 messages would have been lost", bounded + "loss: 1, fifo: true}", "network.loss=0"},
		{"timing had no effect", bounded + "latency: 8ms}", "network.latency=10ms"},
		{"timing had no effect", "pingpong, network: {timing: {model: asynchronous}}", "network.timing.held=0.5"},
		{"faults at 0s: 1 message had", "pingpong, faults: [{kind: omit-send, node: 0, p: 1, at: 0s}]", "faults[0].node=1"},
	} {
		t.Run(c.note, func(t *testing.T) {
			text := "{nodes: 4, duration: 2s, protocol: " + c.scenario + "}"
			require.Regexp(t, c.note, notedRun(t, text).Notes())
			require.NotRegexp(t, c.note, notedRun(t, text, c.remedy).Notes())
		})
	}
}

func TestPartitionBeforeGSTNamesTheRemedy(t *testing.T) {
	const text = `
protocol: raft
nodes: 3
duration: 5s
network: {timing: {model: partially-synchronous, gst: 3s, delta: 50ms}}
faults: [{kind: partition, nodes: [0], at: 1s, for: 1s}]`
	require.Regexp(t, "network.timing.early-loss", notedRun(t, text).Notes())
	require.NotRegexp(t, "timing model promises", notedRun(t, text, "network.timing.early-loss=true").Notes())

	failure := func(sets ...string) string {
		return scenario.FirstFailed(notedRun(t, text+"\nchecks: [timing]", sets...).Verdicts, sim.Violation).Detail
	}
	require.Contains(t, failure(), "network.timing.early-loss")
	require.Empty(t, failure("network.timing.early-loss=true"))
	require.Contains(t, failure("faults[0].at=3.5s"), "list the checks without timing")
}

func TestEveryProtocolDeclaresItsAssumptions(t *testing.T) {
	for _, p := range experiments.Catalog().Protocols() {
		if _, isSystem := p.Params().(scenario.System); isSystem || p.Name == "idle" { // these guarantee nothing
			continue
		}
		in, err := p.Build(p.Params(), 8)
		require.NoError(t, err)
		require.NotZero(t, in.Assumes.Excludes, p.Name)
		for _, w := range in.Warnings {
			_, exists := document.Reflector().Reflect(p.Params()).Properties.Get(w.Param)
			require.True(t, exists, "%s has no parameter %s", p.Name, w.Param)
		}
	}
}

func TestWriteLostToATimestampTieIsNoted(t *testing.T) {
	// Both writes get the timestamp 0s, and the tie goes to the higher coordinator, which has the earlier write.
	const text = writeThenRead + "    - {at: 600ms, to: 0, operation: put, key: x, value: B}\nprotocol: quorum"
	require.Regexp(t, "writes were lost: the store lacks 1 write", notedRun(t, text, "params.resolution=1s").Notes())
	require.Empty(t, notedRun(t, text).Notes())
}
