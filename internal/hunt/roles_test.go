package hunt

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// withRoles has three voters, of which one is a witness, and two learners. Its sites are close, so that a short run has many
// elections and transfers.
const withRoles = `
regions: [east, central, west, east, west]
leader: [east, central]
witnesses: [2]
params: {learners: [3, 4]}
duration: 15s
network:
  matrix: |
    from,to,ms
    east,east,1
    central,central,1
    west,west,1
    east,central,10
    central,west,14
    east,west,20
  jitter: uniform(0ms, 2ms)
  loss: 0.02
  duplicate: 0.02
  reorder: {share: 0.03, by: "uniform(20ms, 420ms)"}
disk: {latency: "uniform(200us, 3ms)", kept: 0.3, torn: 0.2}
clients:
  count: 3
  timeout: 150ms
  deadline: 5s
  retry: {policy: full-jitter, base: 5ms, cap: 500ms}
  tokens: true
  sticky: true
  workload: {think: exponential(mean=50ms), keys: {count: 3}, mix: {get: 4, put: 4, append: 1, cas: 1}}
faults:
  - {kind: crash, up: "exponential(mean=6s)", down: "exponential(mean=500ms)"}
  - {kind: partition, up: "exponential(mean=3s)", down: "exponential(mean=1s)", shapes: [halves, split, one, one-way, bridge]}
`

func TestRolesRaiseNoFalseAlarm(t *testing.T) {
	long.Only(t, "a hunt begins with pilot runs")
	runs := uint64(tier.Size(2, 50, 2000))
	first := uint64(tier.Offset()) + 1
	for protocol, sets := range map[string][]string{
		"raft":     nil,
		"etcdraft": {"params.durable-votes=true"}, // otherwise the library has a known bug
	} {
		t.Run(protocol, func(t *testing.T) {
			s := scenariotest.ScenarioOf(t, "protocol: "+protocol+withRoles, sets...)
			h := Hunt{Scenario: s, First: first, Last: first + runs - 1, Swarm: true, KeepGoing: true}
			found, err := h.Run()
			require.NoError(t, err)
			t.Logf("%v; %d events", found.Runs, found.Events)
			require.Empty(t, found.Failures)
			require.Greater(t, 2*found.Runs[sim.Pass]+2*found.Runs[sim.Unseen], int(runs))
		})
	}
}

// The invariant fails at any transfer, and only the placement asks for one.
func TestMinimizingKeepsThePlacement(t *testing.T) {
	long.Only(t, "it minimizes a run")
	p := raft.Protocol()
	build := p.Build
	p.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		in.Properties = append(in.Properties, sim.Property{Name: "nobody hands over", Check: func(v sim.View) error {
			for id := range sim.NodeID(nodes) {
				if server, ok := v.Process(id).(*raft.Process); ok && server.HandsOver() {
					return errors.New("a leader hands over")
				}
			}
			return nil
		}})
		return in, err
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	require.NoError(t, err)
	s, err := catalog.Read("a.yaml", []byte("protocol: raft"+withRoles))
	require.NoError(t, err)
	shrunk := shrunkOf(t, Hunt{Scenario: s, Last: 20})
	require.Equal(t, "nobody hands over", shrunk.Check)
	require.Zero(t, shrunk.Left)
}
