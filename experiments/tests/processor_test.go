package tests

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// busyRaft has enough clients to saturate its leader, and sends each entry in a message of its own.
const busyRaft = `
protocol: raft
params: {max-batch: 1, window: 1000}
nodes: 3
duration: 1s
warm-up: 500ms
network: {latency: 100us}
processor: {receive: 60us, send: 40us}
clients: {count: 16, timeout: 200ms, sticky: true, retry: {policy: fixed, base: 20ms}, workload: {mix: {put: 1}}}
checks: []
`

// For a write, the leader receives the request and a reply from each follower, and sends as many messages.
func TestRaftSaturatesAtOneOverTheLeadersCost(t *testing.T) {
	const receive, send = 60e-6, 40e-6
	for _, servers := range []int{3, 5, 9} {
		o := notedRun(t, busyRaft, fmt.Sprint("nodes=", servers))
		want := 1 / (float64(servers) * (receive + send))
		got := metricOf(o, "throughput").Value
		t.Logf("%d servers: %.0f writes a second, formula %.0f", servers, got, want)
		require.InEpsilon(t, want, got, 0.03)
		require.InDelta(t, 1, metricOf(o, "bottleneck utilization").Value, 0.001)
		require.Regexp(t, `n\d \(leader\) is the bottleneck: its processor was busy 100% of the time`, o.Notes())
	}
}

// One client of one server never waits, so its latency is the sum of the costs and the delays.
func TestProcessorCostsAddUp(t *testing.T) {
	const (
		store = `{protocol: kv, nodes: 1, duration: 1s, processor: {receive: 3ms, send: 2ms},
			clients: {count: 1, timeout: 1s, workload: {mix: {get: 1}, keys: {count: 1}}}}`
		network      = 2.0
		requestBytes = 64 + len("k0")
		replyBytes   = 64
	)
	for name, c := range map[string]struct {
		set  string
		want float64 // in ms
	}{
		"as given":    {"seeds=1", 3 + 2},
		"by byte":     {"processor.byte=62.5ns", 3 + 2 + 62.5e-6*float64(requestBytes+replyBytes)},
		"by type":     {"processor.exceptions=[{message: Request, receive: 7ms, send: 9ms}]", 7 + 2},
		"by node":     {"processor.exceptions=[{nodes: [0], send: 4ms}, {nodes: [0], send: 5ms}]", 3 + 5},
		"type first":  {"processor.exceptions=[{message: Reply, send: 1ms}, {nodes: [0], send: 5ms}]", 3 + 1},
		"of a client": {"processor.exceptions=[{nodes: [1], receive: 1ms}]", 3 + 2 + 1 + 2},
		"slow":        {"faults=[{kind: slow, node: 0, factor: 3, at: 0s}]", 3 * (3 + 2)},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, store, c.set)
			require.InDelta(t, network+c.want, metricOf(o, "latency, median").Value, 1e-5)
			require.NotEqual(t, sim.Undecided, o.Verdict())
			require.Empty(t, o.ReservationKinds())
		})
	}
}

func TestAnOpenLoopWaitsAsPollaczekKhinchinePredicts(t *testing.T) {
	const rate, mean, secondMoment = 0.5, 1.0, 4.0 / 3 // in ms
	o := notedRun(t, `{protocol: kv, nodes: 1, duration: 20s, warm-up: 1s, processor: {receive: "uniform(0ms, 2ms)"}, checks: [],
		clients: {count: 1, timeout: 1s, workload: {loop: open, rate: 500/s, mix: {get: 1}}}}`)
	require.InEpsilon(t, rate*mean, metricOf(o, "n0: utilization").Value, 0.05)
	require.InEpsilon(t, rate*secondMoment/(2*(1-rate*mean)), metricOf(o, "n0: waiting time").Value, 0.15)
}

func TestProcessorErrorsGivePlaceAndFix(t *testing.T) {
	_, err := experiments.Catalog().Read("busy.yaml", []byte(busyRaft), `processor={recieve: 1us, send: -1us, queue: 0, exceptions: [
		{receive: 1us}, {nodes: [99]}, {message: raft.AppendEntries, timer: 1us}, 7]}`)
	for _, want := range []string{
		"nearest is receive", "processor.send", "processor.queue", "nodes, message or operation, to say where it applies", "a node from 0 to 18",
		"an exception that changes nothing", "without its package", "timer together with message", "processor.exceptions[3]",
	} {
		require.ErrorContains(t, err, want)
	}
	_, _, err = experiments.Catalog().Open("three-tier", "processor.receive=1us")
	require.ErrorContains(t, err, "this key only with a protocol")
}

func TestAMisspelledMessageTypeIsNoted(t *testing.T) {
	o := notedRun(t, busyRaft, "duration=501ms", "processor.exceptions=[{message: Append, send: 1us}]")
	require.Regexp(t, `exceptions\[0\] had no effect, since no message has the type Append; the nodes sent .*AppendEntries`, o.Notes())
}

// Neither the network nor the protocol is to blame for a queue.
func TestOverloadViolatesNeitherTimingNorProgress(t *testing.T) {
	o := notedRun(t, busyRaft, "duration=30s", "processor={receive: 200ms, send: 200ms, queue: 5}", "checks=[timing, progress]",
		"network.timing={model: synchronous, delta: 1ms}")
	require.Positive(t, metricOf(o, "queue overflows").Value)
	require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, o, scenario.CheckTiming).Verdict)
	progress := scenariotest.VerdictNamed(t, o, scenario.CheckProgress)
	require.Equal(t, sim.Unseen, progress.Verdict)
	require.Contains(t, progress.Detail, "was overloaded")
}

func TestTheModelCheckerSaysThatItLeavesTheProcessorOut(t *testing.T) {
	s := notedPlan(t, "{protocol: pingpong, params: {rounds: 1}, nodes: 2, processor: {send: 1ms}}").Scenario
	w, err := explore.New(s, explore.SettingsOf(s))
	require.NoError(t, err)
	explored, err := w.Explore(explore.Bounds{}, nil)
	require.NoError(t, err)
	require.Equal(t, sim.Undecided, explored.Verdict)
	require.Contains(t, w.LeftOut, "processor")
	require.Regexp(t, "the search leaves out the processor", explored.Fixed)
}

func TestHealingSlowDropsItsRemainingWork(t *testing.T) {
	long.Only(t, "a store under load")
	o := notedRun(t, busyRaft, "duration=3s", "faults=[{kind: slow, node: leader, factor: 1, work: 10s, at: 1s, for: 20ms}]")
	require.Equal(t, 1.0, metricOf(o, "terms").Value, "the followers would have replaced a leader that stayed busy")
}
