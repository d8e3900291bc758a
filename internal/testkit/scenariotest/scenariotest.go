package scenariotest

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	"lightcone/protocols"
)

// Scenarios that several tests run.
const (
	// Chatter is four nodes that exchange timestamped messages.
	Chatter = "protocol: clocks\nnodes: 4\nduration: 2s\nparams: {interval: 10ms}\n"
	// Electing is a leader election. The caller adds the protocol.
	Electing = "nodes: 5\nduration: 1m\nnetwork: {latency: \"uniform(30ms, 40ms)\"}\nuntil: a leader is elected\n"
	// Served is a key-value store on one of three nodes, with four clients.
	Served = `protocol: kv
nodes: 3
duration: 2s
network: {latency: "uniform(1ms, 4ms)"}
clients: {count: 4, timeout: 50ms, workload: {think: 20ms}}
`
	// Lossy is a sweep whose expected value is known.
	Lossy = `about: How many attempts does an answer take?
protocol: pingpong
params: {rounds: 400, retry: 100ms}
nodes: 2
duration: 1h
network: {latency: "uniform(5ms, 15ms)"}
seeds: 20
measure: [pings per round]
full: {seeds: 50, params.rounds: 4000}
vary:
  network.loss: [0, 0.1, 0.3]
  policy: {cases: {few: {params.rounds: 200}, many: {params.rounds: 800}}}
`
)

// Catalog returns a catalog with all protocols and the given studies.
func Catalog(studies ...scenario.Study) *scenario.Catalog {
	c, err := scenario.NewCatalog(services.Beside(protocols.Catalog()), studies)
	if err != nil {
		panic(err)
	}
	return c
}

// Text returns the scenario.yaml in the test's directory.
func Text() []byte {
	text, err := os.ReadFile("scenario.yaml")
	if err != nil {
		panic(err)
	}
	return text
}

// Protocols is a catalog with all protocols and no studies.
var Protocols = Catalog()

// ScenarioOf reads a scenario.
func ScenarioOf(t testing.TB, yaml string, sets ...string) *scenario.Scenario {
	t.Helper()
	s, err := Protocols.Read("a.yaml", []byte(yaml), sets...)
	require.NoError(t, err)
	return s
}

// Planned reads a scenario and binds it to seed 1.
func Planned(t testing.TB, yaml string, sets ...string) *scenario.Plan {
	t.Helper()
	p, err := ScenarioOf(t, yaml, sets...).Plan(1)
	require.NoError(t, err)
	return p
}

// Executed runs a plan with its trace recorded.
func Executed(t testing.TB, p *scenario.Plan) *scenario.Outcome {
	t.Helper()
	o, err := p.Execute(scenario.Execution{Record: true})
	require.NoError(t, err)
	return o
}

// VerdictNamed returns the verdict of a check.
func VerdictNamed(t testing.TB, o *scenario.Outcome, name string) result.Verdict {
	t.Helper()
	for _, v := range o.Verdicts {
		if v.Name == name {
			return v
		}
	}
	t.Fatalf("no verdict named %s in %v", name, o.Verdicts)
	return result.Verdict{}
}

// MeasureNamed returns the metric with the given name.
func MeasureNamed(t testing.TB, o *scenario.Outcome, name string) result.Measure {
	t.Helper()
	for _, m := range o.Measures {
		if m.Name == name {
			return m
		}
	}
	t.Fatalf("no measure named %s in %v", name, o.Measures)
	return result.Measure{}
}
