package availabilityraft

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// replicated returns the study's system, sized for a quick comparison.
func replicated(t testing.TB, nodes int, sets ...string) Replicated {
	t.Helper()
	s, err := scenariotest.Protocols.Read("availability-raft.yaml", studies.Text("availability-raft"), sets...)
	require.NoError(t, err)
	d, err := replicatedOf(s)
	require.NoError(t, err)
	require.Equal(t, 24*time.Hour, d.MTTF)
	require.Equal(t, time.Minute, d.MTTR)
	d.Nodes, d.Window, d.Cycles, d.Failovers, d.Force = nodes, 8*time.Second, 400*nodes, 60, 0.2
	return d
}

func TestCompareAvailability(t *testing.T) {
	for _, nodes := range long.Size([]int{3}, []int{3, 5}) {
		c, err := CompareAvailability(replicated(t, nodes), 2)
		require.NoError(t, err)
		require.True(t, c.Agrees(wayChain, wayProtocol))
		require.True(t, c.Agrees(wayFormula, wayRenewals))
		require.False(t, c.Agrees(wayFormula, wayProtocol))
		require.False(t, c.Agrees(wayFormula, wayChain))
		require.Contains(t, c.Verdict, "the formula leaves out failover")

		sum, gap := 0.0, 0.0
		for _, g := range c.Gap {
			sum, gap = sum+g.Unavailability, gap+g.Gap
		}
		protocol, formula := c.Way(wayProtocol).Unavailability, c.Way(wayFormula).Unavailability
		require.InEpsilon(t, protocol, sum, 1e-9, "every nanosecond is accounted to a term")
		require.InEpsilon(t, protocol-formula, gap, 1e-9)
		require.Len(t, c.Pairs, 6)

		data, err := json.Marshal(c)
		require.NoError(t, err)
		var back Comparison
		require.NoError(t, json.Unmarshal(data, &back))
		back.lengths = c.lengths
		require.Equal(t, *c, back)
	}
}

// Three nodes each fail once in 24 h and recover after 60 s. The majority formula gives the reference value F9n, and F9
// with a failover of 2 s.
func TestTheFormulasOfTheStudy(t *testing.T) {
	d := replicated(t, 3)
	exact, err := majorityFormula(d)
	require.NoError(t, err)
	require.InEpsilon(t, 1.444083560094194e-6, exact, 1e-12)
	if long.Brief() {
		return
	}
	c, err := CompareAvailability(d, 1)
	require.NoError(t, err)
	w := c.Way(wayChain)
	require.LessOrEqual(t, w.Low, 2.463926672695275e-5)
	require.GreaterOrEqual(t, w.High, 2.463926672695275e-5)
}

// If elections took no time, the formula would be right, and the comparison detects that.
func TestWithoutFailoversTheFormulaAgrees(t *testing.T) {
	if long.Brief() {
		t.Skip("thousands of failures")
	}
	d := replicated(t, 3, "params.election-min=20ms", "params.election-max=40ms", "params.heartbeat=8ms", "network.latency=200us")
	d.Window, d.MTTR = 500*time.Millisecond, 2*time.Hour
	c, err := CompareAvailability(d, 1)
	require.NoError(t, err)
	require.True(t, c.Agrees(wayFormula, wayProtocol), "%+v", c.Ways)
	require.Equal(t, "the formula agrees", c.Verdict)
}

// Neither the formula nor the chain models shocks, so correlation explains most of the difference.
func TestShocksMakeTheDifference(t *testing.T) {
	d := replicated(t, 3)
	d.ShockEvery, d.Hit = 240*time.Hour, 0.7
	c, err := CompareAvailability(d, 1)
	require.NoError(t, err)
	require.False(t, c.Agrees(wayFormula, wayRenewals))
	require.False(t, c.Agrees(wayChain, wayProtocol))
	require.Contains(t, c.Verdict, "the formula leaves out correlation")
	// a shock crashes two nodes (3*.49*.3) or three (.343); a majority is back after 1/2 min or 1/3 + 1/2 min on
	// average
	exact := (3*0.49*0.3*0.5 + 0.343*(1.0/3+0.5)) / 60 / 240
	for _, g := range c.Gap {
		if g.Term == "correlation" {
			require.InEpsilon(t, exact, g.Gap, 0.3)
		}
	}
	r := &studies.Report{}
	c.checkShocks(r)
	require.Equal(t, "with shocks, the chain does not agree either", r.Verdicts[0].Name)
	require.False(t, scenario.Failed(r.Verdicts[0].Verdict))
}

func TestCompareAvailabilityRefuses(t *testing.T) {
	for _, c := range []struct{ set, want string }{
		{"faults=[{kind: crash, node: 0, at: 1s}]", "faults[0] is another crash"},
		{`faults=[{kind: crash, up: "weibull(scale=24h, shape=0.7)", down: "exponential(mean=1m)"}]`, "faults[0] has up weibull"},
		{`faults=[{kind: pause, up: "exponential(mean=24h)", down: "exponential(mean=1m)"}]`, "faults[0] is another pause"},
		{`faults=[{kind: crash, up: "exponential(mean=24h)", down: "exponential(mean=1m)"}, {kind: heal, at: 1s}]`, "faults has 2 entries"},
	} {
		s, err := scenariotest.Protocols.Read("a.yaml", studies.Text("availability-raft"), c.set)
		require.NoError(t, err)
		_, err = replicatedOf(s)
		require.ErrorContains(t, err, c.want)
	}
	d := replicated(t, 3)
	d.Window = 100 * time.Millisecond
	_, err := CompareAvailability(d, 1)
	require.Error(t, err, "no leader within the window")

	s, err := scenariotest.Protocols.Read("a.yaml", studies.Text("availability-raft"), "protocol=abd", "params=null")
	require.NoError(t, err)
	d.Scenario = s
	_, err = CompareAvailability(d, 1)
	require.ErrorContains(t, err, `protocol is "abd", want one that decides by a majority under a leader`)
}

func TestShortWindowsOfRaftAreAViolation(t *testing.T) {
	s, err := scenariotest.Protocols.Read("a.yaml", studies.Text("availability-raft"), "availability.window=1s", "duration=240h")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	require.Equal(t, sim.Violation, o.Verdict())
	require.Contains(t, fmt.Sprint(o.Verdicts), "end before a connected majority serves")
}
