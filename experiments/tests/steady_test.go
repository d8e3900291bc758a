package tests

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// starterPlan plans the starter of a protocol.
func starterPlan(t *testing.T, protocol string, seed uint64, sets ...string) *scenario.Plan {
	t.Helper()
	text, err := experiments.Catalog().Starter(protocol)
	require.NoError(t, err)
	s, err := experiments.Catalog().Read(protocol+".yaml", []byte(text), sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	return p
}

func leanRun(t *testing.T, p *scenario.Plan) *scenario.Outcome {
	t.Helper()
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

func starterRun(t *testing.T, protocol string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	return leanRun(t, starterPlan(t, protocol, seed, sets...))
}

// firstContacts is an observer that records the server to which each client sends its first request.
type firstContacts map[sim.NodeID]sim.NodeID

func (f firstContacts) Observe(e *sim.Event) {
	_, isRequest := e.Value.(kv.Request)
	if _, seen := f[e.From]; e.Kind == sim.Send && isRequest && !seen {
		f[e.From] = e.To
	}
}

func TestSpreadClientsTakeServersInTurn(t *testing.T) {
	near := []string{"nodes=4", "regions=[eu-west-1, us-east-1]", "network={matrix: aws}", "clients.count=4", "clients.near=true"}
	for name, c := range map[string]struct {
		protocol string
		sets     []string
		want     firstContacts
	}{
		"more clients than servers": {"abd", []string{"clients.count=4"}, firstContacts{3: 0, 4: 1, 5: 2, 6: 0}},
		"not the view service":      {"primary-backup", []string{"nodes=4"}, firstContacts{4: 1, 5: 2, 6: 3}},
		"within each region":        {"abd", near, firstContacts{4: 0, 5: 1, 6: 2, 7: 3}},
	} {
		t.Run(name, func(t *testing.T) {
			p := starterPlan(t, c.protocol, 1, append(c.sets, "duration=4s")...)
			got := firstContacts{}
			p.Config.Observers = append(p.Config.Observers, got)
			leanRun(t, p)
			require.Equal(t, c.want, got)
		})
	}
}

const oneCoordinator = "one server coordinated every operation"

// Last write wins loses a write if a server whose clock is ahead has just written the key. Each key is written 1.5 times a
// second, and the clocks are some hundred milliseconds apart, so every seed has stale reads.
func TestSkewShowsInEverySeed(t *testing.T) {
	for seed := range uint64(long.Size(3, 30)) {
		o := starterRun(t, "quorum", seed+1, "clocks.offset=-500ms..500ms")
		require.Positive(t, metricValue(t, o, meter.StaleName), "seed %d", seed+1)
		require.NotContains(t, allNotes(o), oneCoordinator)
		require.NotContains(t, allNotes(o), "no effect")
	}
}

func TestOneCoordinatorGetsAWarning(t *testing.T) {
	o := starterRun(t, "quorum", 1, "clocks.offset=-500ms..500ms", "clients.count=1", "duration=10s")
	require.Zero(t, metricValue(t, o, meter.StaleName), "one clock stamps every write")
	require.Contains(t, allNotes(o), oneCoordinator)
	require.Contains(t, allNotes(o), "clients.sticky=false")

	o = starterRun(t, "quorum", 1, "clients.count=1", "duration=10s")
	require.NotContains(t, allNotes(o), oneCoordinator, "the servers are alike")
}

// A sticky client leaves the isolated replica as soon as a write times out there. Other clients keep reading from it.
func TestCutOffReplicaIsStaleOrExplained(t *testing.T) {
	sets := []string{"params.write=2", "params.read=1", "faults=[{partition: 2, at: 10s, for: 30s}]"}
	o := starterRun(t, "quorum", 1, sets...)
	if metricValue(t, o, meter.StaleName) == 0 {
		require.Contains(t, allNotes(o), "no client read from a replica that lagged")
	}
	o = starterRun(t, "quorum", 1, append(sets, "clients.sticky=false")...)
	require.InDelta(t, 1.0/3*1/2, metricValue(t, o, meter.StaleName), 0.08, "a third of the reads for half of the run")
}

// An operation takes four delays of at most 100 ms, so any longer latency includes a registration or a redirect.
func TestLatencyExcludesSessions(t *testing.T) {
	for _, protocol := range []string{"primary-backup", "quorum", "raft", "chain-replication"} {
		for _, load := range [][]string{{"duration=12s"}, {"duration=7s", "clients.rate=600/s"}} {
			t.Run(fmt.Sprint(protocol, load), func(t *testing.T) {
				sets := append(load, "network=wan")
				if protocol == "raft" {
					sets = append(sets, "params.window=1000") // a full window makes an entry wait for an acknowledgment
				}
				for seed := range uint64(long.Size(1, 10)) {
					o := starterRun(t, protocol, seed+1, sets...)
					require.LessOrEqual(t, metricValue(t, o, meter.TailName), 400.0, "seed %d", seed+1)
				}
			})
		}
	}
}

func TestSessionsInTheTailGetAWarning(t *testing.T) {
	const warning = "the 99th percentile includes opening sessions"
	sets := []string{"network=wan", "duration=30s", "clients.preregister=false"}
	o := starterRun(t, "raft", 1, sets...)
	require.Greater(t, metricValue(t, o, meter.TailName), 400.0)
	require.Contains(t, allNotes(o), warning)

	require.NotContains(t, allNotes(starterRun(t, "raft", 1, append(sets, "warm-up=20s", "duration=1m")...)), warning)
	failover := starterRun(t, "raft", 1, "duration=10s", "clients.preregister=false", "faults=[{crash: leader}]")
	require.NotContains(t, allNotes(failover), warning, "the outage decides the tail")
}

// Appends show an operation that takes effect twice or not at all.
func TestPreregisteredSessionsKeepEffectsOnce(t *testing.T) {
	const faults = `faults=[{kind: crash, nodes: [1, 2], up: 1s..3s, down: 300ms}, {kind: crash, node: 5, up: 500ms..2s, down: 50ms}]`
	for _, protocol := range []string{"raft", "etcdraft", "primary-backup"} {
		for seed := range uint64(long.Size(2, 30)) {
			o := starterRun(t, protocol, seed+1, "duration=8s", "network.loss=5%", "params.session-expiry=400ms",
				faults, "budget={healed: 6s}", "clients.workload.mix={get: 1, append: 1}", "checks=[linearizable, effects-once]")
			requireVerdict(t, o, "linearizable", sim.Pass)
			requireVerdict(t, o, "effects-once", sim.Pass)
		}
	}
}

func TestOlderReproKeepsItsShortClients(t *testing.T) {
	data, err := os.ReadFile("testdata/inputs/short-clients-0.8.0.json")
	require.NoError(t, err)
	for range 2 { // the second round reads the repro that the replay writes
		r, err := experiments.Catalog().ReadRepro("repro.json", data)
		require.NoError(t, err)
		p, err := r.Plan()
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{})
		require.NoError(t, err)
		require.Nil(t, r.Compare(o))
		data = o.Repro().JSON()
	}
}
