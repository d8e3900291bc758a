package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// appending is a healthy Raft cluster whose clients append until the run ends.
const appending = `
protocol: raft
nodes: 3
duration: 5s
network: {latency: 10ms}
clients: {count: 3, timeout: 1s, tokens: true, workload: {loop: open, rate: 20/s, keys: {count: 1}, mix: {append: 1}}}
checks: [effects-once, convergence]
`

// judgedAppending runs the scenario and returns its verdicts by name.
func judgedAppending(t *testing.T, seed uint64, change func(*Plan), sets ...string) map[string]result.Verdict {
	t.Helper()
	s, err := known.Read("appending.yaml", []byte(appending), sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	if change != nil {
		change(p)
	}
	o, err := p.Execute(Execution{Quick: true})
	require.NoError(t, err)
	verdicts := map[string]result.Verdict{}
	for _, v := range o.Verdicts {
		verdicts[v.Name] = v
	}
	return verdicts
}

// The run ends before a follower has received the last append. That is not a lost write, and convergence cannot be
// decided yet.
func TestAFollowerThatIsBehindHasLostNothing(t *testing.T) {
	behind := 0
	for seed := range uint64(20) {
		v := judgedAppending(t, seed, nil)
		require.Equal(t, sim.Pass, v["effects-once"].Verdict, "%v", v)
		require.LessOrEqual(t, v["convergence"].Verdict, sim.Undecided, "%v", v)
		if v["convergence"].Verdict == sim.Undecided {
			behind++
			require.Regexp(t, `n\d has applied \d+ commands and n\d \d+, and clients wrote until 4\.\d+s; to decide this, let the run continue`, v["convergence"].Detail)
		}
	}
	require.Positive(t, behind)

	v := judgedAppending(t, 2, nil, "clients.workload.operations=20", "duration=20s")
	require.Equal(t, sim.Pass, v["convergence"].Verdict, "%v", v)
	v = judgedAppending(t, 2, nil, "clients.workload.operations=20", "duration=20s", "faults=[{kind: isolate, node: 2, at: 500ms}]")
	require.Equal(t, sim.Undecided, v["convergence"].Verdict, "%v", v)
	require.Contains(t, v["convergence"].Detail, "n0 and n2 are cut off from each other")
}

func TestOneSurvivorHasNotConverged(t *testing.T) {
	v := judgedAppending(t, 2, nil, "faults=[{kind: crash, node: 1, at: 3s}, {kind: crash, node: 2, at: 3s}]")
	require.Equal(t, sim.Undecided, v["convergence"].Verdict, "%v", v)
	require.Contains(t, v["convergence"].Detail, "only n0 is up")
}

// deaf is a server that receives every message but applies nothing.
type deaf struct{ store *kv.Store }

func (*deaf) Init(*sim.Env)                             {}
func (*deaf) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (*deaf) Timeout(*sim.Env, any)                     {}
func (d *deaf) Store() *kv.Store                        { return d.store }

// A replica that fails to catch up is reported, but only after it has had enough time.
func TestAReplicaThatNeverCatchesUpIsFound(t *testing.T) {
	plant := func(p *Plan) {
		servers := p.Config.New
		p.Config.New = func(id sim.NodeID) sim.Process {
			if id == 2 {
				return &deaf{kv.NewStore(0)}
			}
			return servers(id)
		}
	}
	quiet := []string{"clients.workload.operations=10", "clients.sticky=true", "clients.retry={policy: fixed, base: 10ms}", "clients.timeout=100ms"}
	v := judgedAppending(t, 1, plant, append(quiet, "duration=60s")...)
	require.Equal(t, sim.Violation, v["convergence"].Verdict, "%v", v)
	require.Contains(t, v["convergence"].Detail, "n2 none")
	require.Equal(t, sim.Violation, v["effects-once"].Verdict, "%v", v)

	v = judgedAppending(t, 1, plant, append(quiet, "duration=1s")...)
	require.Equal(t, sim.Undecided, v["convergence"].Verdict, "%v", v)
	require.Equal(t, sim.Pass, v["effects-once"].Verdict, "%v", v)
}

// Replicas that applied the same operations but have different states are detected at any moment. So is an append that
// took effect twice.
func TestReplicasThatDivergeAreFoundAtOnce(t *testing.T) {
	violated := map[string]int{}
	for seed := range uint64(40) {
		for name, v := range judgedAppending(t, seed, nil, "params={snapshot-every: 3, bug: sessions-not-in-snapshot}", "clients.timeout=30ms",
			"clients.retry={policy: fixed, base: 5ms}", `network={latency: "uniform(1ms, 20ms)", reorder: {share: 0.3, by: 100ms}, duplicate: 0.2}`,
			`faults=[{kind: crash, up: "exponential(mean=1s)", down: "exponential(mean=100ms)"}]`) {
			if v.Verdict == sim.Violation {
				violated[name]++
			}
		}
	}
	require.Positive(t, violated["effects-once"], "%v", violated)
	require.Positive(t, violated["convergence"], "%v", violated)
}
