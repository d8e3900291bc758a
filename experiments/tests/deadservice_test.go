package tests

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// healthyStore has a round trip of 10 ms. It enables neither progress nor availability.
const healthyStore = `protocol: raft
nodes: 3
duration: 8s
network: {latency: 5ms}
clients: {count: 2, timeout: 500ms, sticky: true, workload: {think: 50ms}}
checks: [linearizable]
`

const (
	stopTwo  = "faults=[{kind: stop, nodes: [0, 1], at: 3s}]"
	openLoop = "clients.workload={loop: open, rate: 50/s}"
)

func warningsOf(o *scenario.Outcome) string {
	warnings := slices.DeleteFunc(o.Summary(nil).ClassifiedNotes, func(n caveats.Note) bool { return n.Class != caveats.Dead })
	return strings.Join(caveats.Texts(warnings), "\n")
}

func progressOf(t *testing.T, o *scenario.Outcome) sim.Verdict {
	t.Helper()
	for _, v := range o.Verdicts {
		if v.Name == scenario.CheckProgress {
			return v.Verdict
		}
	}
	require.Fail(t, "progress was not checked")
	return 0
}

func TestIdleClientsAreNoStall(t *testing.T) {
	require.Equal(t, sim.Pass, input(t, "idle-counts-as-stall", 1).Overall())

	// The latency is the longest that the guarantee covers, so many requests are in flight before the first response.
	const text = "protocol: kv\nnodes: 1\nduration: 100s\nnetwork: {latency: 625ms}\nclients: {count: 70, timeout: 2s, workload: {}}\nchecks: [progress]\n"
	for name, sets := range map[string][]string{
		"late start":        {"clients.start=95s", "clients.workload={loop: open, rate: 10/s}"},
		"long think times":  {"clients.workload.think=30s"},
		"finished workload": {"network.latency=1ms", "clients.workload={think: 15s, operations: 1}"},
		"bursts":            {"clients.count=1", "clients.workload={loop: open, arrivals: bursts, rate: 300/s, bursts: {on: 1s, off: 20s}}"},
		// The burst comes long after the client of the lost request has given up.
		"burst after a lost request": {"clients.workload.think=45s", "clients.requests=[{at: 1s, to: 0, operation: get}]", "network.drop=['n1->n0#1']"},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, text, sets...)
			require.Equal(t, sim.Pass, progressOf(t, o))
			require.Empty(t, warningsOf(o))
		})
	}
}

// From 5 s on, the leader hears almost nothing but stays leader, so only the clients can show the stall.
func TestStallIsCaughtDespiteIdleTime(t *testing.T) {
	const text = `protocol: raft
nodes: 3
duration: 60s
clients: {count: 1, timeout: 100ms, workload: {}}
faults: [{kind: omit-receive, node: leader, p: 0.9999999, at: 5s}]
`
	for name, sets := range map[string][]string{
		"gaps":       {"clients.workload.think=5s"},
		"deadline":   {"clients.workload.think=5s", "clients.deadline=300ms", "clients.retry={policy: fixed, base: 10ms}"},
		"late start": {"clients.workload.think=100ms", "clients.start=40s"},
		"bursts":     {"clients.workload={loop: open, arrivals: bursts, rate: 100/s, bursts: {on: 200ms, off: 4s}}"},
	} {
		t.Run(name, func(t *testing.T) {
			o := notedRun(t, text, sets...)
			require.Equal(t, sim.Liveness, progressOf(t, o))
			require.Contains(t, warningsOf(o), "almost nothing")
		})
	}
}

func TestTimeoutBelowRoundTripIsNamed(t *testing.T) {
	o := input(t, "timeout-below-round-trip", 1)
	require.Equal(t, sim.Undecided, o.Overall())
	require.Regexp(t, `\(a timeout below the round trip\).* takes 300ms, .* allow 150ms`, warningsOf(o))
	require.Contains(t, o.Summary(nil).Notes, warningsOf(o))
	first := o.Report(nil).Sections[0]
	require.Regexp(t, "^Warning: .* takes 300ms", first.Text[0])
}

func TestDeadServiceIsNamedWithItsCause(t *testing.T) {
	const down, nothing = "^the service is down at the end", "^clients got almost nothing"
	for _, c := range []struct {
		name, want string
		sets       []string
	}{
		{"majority stopped", down + ` \(no quorum\): no operation succeeded after (2\.9|3).*only n2 is running`, []string{stopTwo}},
		{"majority stopped in a short run", down + ` \(no quorum\)`, []string{stopTwo, "duration=3.5s"}},
		{"clients finished before", down + ` \(no quorum\): no client was waiting`, []string{stopTwo, "clients.workload.operations=20"}},
		{"no clients", down + ` \(no quorum\)`, []string{stopTwo, "clients=null", "checks=null"}},
		{"servers apart", down + ` \(no quorum\).*more than 1,`,
			[]string{"faults=[{kind: partition, name: a, from: [0], to: [1, 2], at: 3s}, {kind: partition, name: b, from: [1], to: [2], at: 3s}]"}},
		{"quorum store", down + ` \(no quorum\)`, []string{"protocol=quorum", "checks=null", stopTwo}},
		{"abd", down + ` \(no quorum\)`, []string{"protocol=abd", stopTwo}},
		{"no write quorum", `^the service is down for writes at the end \(no quorum\)`,
			[]string{"protocol=quorum", "checks=null", "params={read: 1, write: 3}", "faults=[{kind: stop, node: 0, at: 3s}]"}},
		{"backup, then primary", down + ` \(no backup\)`, []string{"protocol=primary-backup", "faults=[{kind: stop, node: 2, at: 1s}, {kind: stop, node: 1, at: 3s}]"}},
		{"strict", down + ` \(no backup\).*strict`, []string{"protocol=primary-backup", "params.strict=true", "faults=[{kind: stop, node: 2, at: 1s}]"}},
		{"view service", down + ` \(no view service\)`, []string{"protocol=primary-backup", stopTwo}},
		{"only server", down + ` \(no server is running\)`, []string{"protocol=kv", "nodes=1", "faults=[{kind: stop, node: 0, at: 3s}]"}},
		{"clients cut off", down + ` \(clients are cut off\)`, []string{"faults=[{kind: partition, from: [0, 1, 2], to: [3, 4], at: 3s}]"}},
		{"narrow link", `\(a full link\)`, []string{openLoop, "network.bandwidth=5kbit/s"}},
		{"narrow link with a short queue", `\(a full link\)`, []string{openLoop, "protocol=kv", "nodes=1", "network.bandwidth=1kbit/s", "network.queue=200B"}},
		{"slow processor", `\(an overloaded processor\)`, []string{openLoop, "protocol=kv", "nodes=1", "processor={receive: 100ms}"}},
		{"client timeout", nothing + ` \(a timeout below the round trip\).*clients.timeout is 8ms.* 10ms`, []string{"clients.timeout=8ms"}},
		{"client deadline", nothing + ` \(a timeout below the round trip\).*clients.deadline is 8ms`, []string{"clients.deadline=8ms"}},
		{"deadline below two round trips", nothing + ` \(responses come too late\)`, []string{"clients.deadline=15ms"}},
		{"loss", `\(message loss\)`, []string{"network.loss=0.9"}},
		{"outage that ended", nothing + ": no operation succeeded from", []string{"duration=20s", "faults=[{kind: crash, nodes: [0, 1], at: 600ms, for: 18.5s}]"}},
		{"slow disks, with an ample link", down + ` \(a slow disk\): `, []string{"disk.latency=2s", "network.bandwidth=1Gbit/s"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := notedRun(t, healthyStore, c.sets...)
			require.Regexp(t, c.want, warningsOf(o))
			require.False(t, scenario.Failed(o.Verdict()))
		})
	}
}

func TestWorkingServiceGetsNoWarning(t *testing.T) {
	for name, sets := range map[string][]string{
		"healthy":                  nil,
		"first election":           {"duration=140ms", "clients.workload.think=0s"},
		"first election, far away": {"duration=500ms", "network.latency=80ms"},
		"failover at the end":      {"clients.workload.think=0s", "faults=[{kind: crash, node: leader, at: 7.9s}]"},
		"takeover at the end":      {"protocol=primary-backup", "faults=[{kind: stop, node: 1, at: 7.85s}]"},
		"outage that ended":        {"faults=[{kind: crash, nodes: [0, 1], at: 2s, for: 3s}]"},
		"finished in an outage":    {"clients.workload.operations=35", "duration=30s", "faults=[{kind: crash, nodes: [0, 1, 2], at: 1s, for: 15s}]"},
		"clients finished":         {"clients.workload.operations=20"},
		"one rejected operation":   {"clients.count=1", "clients.workload.operations=1"},
		"no operations":            {"clients.workload.think=1h"},
		"a minority is down":       {"nodes=5", "clients.count=1", "clients.sticky=false", "clients.timeout=2s", stopTwo},
		"slow responses":           {"protocol=kv", "nodes=1", "duration=30s", "network.latency=2s", "clients.timeout=10s"},
		"retries outlast a trip":   {"clients.timeout=8ms", "clients.tokens=true", "clients.retry={policy: fixed, base: 50ms}"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, warningsOf(notedRun(t, healthyStore, sets...)))
		})
	}
}

// lossyStore loses 64 % of the attempts, and 26 % of the operations.
const lossyStore = `protocol: kv
nodes: 1
duration: 30s
network: {latency: 5ms, loss: 0.4}
clients: {count: 1, timeout: 200ms, retry: {policy: fixed, base: 10ms, attempts: 3}, workload: {think: 10ms, mix: {get: 1}}}
`

func lossyRun(t *testing.T, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	s, err := experiments.Catalog().Read("lossy.yaml", []byte(lossyStore), sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Lean: true, Study: studies.OrExpecting(nil, s)})
	require.NoError(t, err)
	return o
}

// One run in 23 ends with seven failed attempts, by chance.
func TestUnluckyRetriesAreNoDeadService(t *testing.T) {
	for seed := range uint64(100) {
		require.Empty(t, warningsOf(lossyRun(t, seed)), "seed %d", seed)
	}
	require.Contains(t, warningsOf(lossyRun(t, 1, "faults=[{kind: stop, node: 0, at: 28s}]")), "down at the end")
	deafServer := "faults=[{kind: omit-receive, node: 0, p: 0.9999999, at: 24s}]"
	require.Contains(t, warningsOf(lossyRun(t, 1, deafServer)), "almost nothing at the end")
}

func TestAnEarlierOutageHidesNoDeadService(t *testing.T) {
	o := lossyRun(t, 1, "network.loss=0", "clients.retry.attempts=1000", "clients.workload.think=500ms",
		"faults=[{kind: pause, node: 0, at: 2s, for: 15s}, {kind: omit-receive, node: 0, p: 0.9999999, at: 25s}]")
	require.Contains(t, warningsOf(o), "almost nothing at the end")
	require.NotContains(t, warningsOf(o), "responses come too late", "only the responses after the pause were late")
}

// deaf is a server that ignores every request.
type deaf struct{}

func (deaf) Init(*sim.Env)                             {}
func (deaf) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (deaf) Timeout(*sim.Env, any)                     {}

func TestOwnProtocolNeedsNoDeclarationToGetAWarning(t *testing.T) {
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return deaf{} }}, nil
	}
	c, err := experiments.With(declare.Of(struct{}{}, build, declare.Protocol{Name: "deaf", About: "Ignores requests", Serves: true}))
	require.NoError(t, err)
	o := runProtocol(t, c, strings.Replace(healthyStore, "raft", "deaf", 1))
	require.Regexp(t, `^clients got almost nothing: 0 of \d+ operations succeeded$`, warningsOf(o))
}

func TestDeadSystemOfServicesGetsAWarning(t *testing.T) {
	const text = `duration: 20s
services: {web: {time: 1ms}}
clients: {count: 1, timeout: 100ms, workload: {loop: open, rate: 50/s}}
`
	require.Empty(t, warningsOf(notedRun(t, text)))
	require.Empty(t, warningsOf(notedRun(t, text, "faults=[{kind: stop, service: web, at: 19.5s}]")))
	require.Contains(t, warningsOf(notedRun(t, text, "faults=[{kind: stop, service: web, at: 10s}]")), "clients get almost nothing at the end: 0 of")
	require.Contains(t, warningsOf(notedRun(t, text, "services.web.time=1s")), "clients got almost nothing: 0 of")
}

func TestSweepNamesThePointsWithADeadService(t *testing.T) {
	s, err := experiments.Catalog().Read("dead.yaml", []byte(healthyStore+"vary: {nodes: [3, 4, 5]}\nseeds: 2\nmetrics: [availability]\n"), stopTwo)
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	files, err := swept(t, w).ResultFiles()
	require.NoError(t, err)

	// Two stopped servers leave a majority only of five.
	const want = "The service is down at the end (no quorum) in 2 of 2 runs at nodes=3; at nodes=4."
	saved := map[string][]byte{}
	for _, f := range files {
		saved[f.Name] = f.Data
	}
	var summary sweep.Summary
	require.NoError(t, json.Unmarshal(saved["summary.json"], &summary))
	require.Equal(t, want, summary.Notes[0])
	require.NotContains(t, strings.Join(summary.Notes[1:], "\n"), "down at the end")
	top, _, _ := strings.Cut(string(saved["report.html"]), "<figure>")
	require.Contains(t, top, want)
}
