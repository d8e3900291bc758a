package raftwan

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// The lower bound for raft-wan, worked by hand. A single server responds to a nearby client in one round trip. With
// three servers, reaching a majority adds a round trip to the nearest other server.
func TestFastestAnswers(t *testing.T) {
	s := scenariotest.ScenarioOf(t, `protocol: raft
regions: [us-east-1, us-east-2, eu-west-1]
duration: 1s
network: {matrix: aws}
clients: {count: 2, timeout: 1s, regions: [us-east-1, eu-west-1], workload: {}}
`)
	bounds, err := fastestAnswers(s)
	require.NoError(t, err)
	m := func(a, b string) time.Duration {
		p := scenariotest.Planned(t, "protocol: pingpong\nregions: ["+a+", "+b+"]\nparams: {rounds: 1, retry: 10s}\nnetwork: {matrix: aws}\n")
		o := scenariotest.Executed(t, p)
		for _, e := range o.Trace.Events {
			if e.Kind == sim.Deliver && e.Node == 0 {
				return time.Duration(e.Time)
			}
		}
		t.Fatal("no answer")
		return 0
	}
	inEast, east, atlantic1, atlantic2 := m("us-east-1", "us-east-1"), m("us-east-1", "us-east-2"), m("us-east-1", "eu-west-1"), m("us-east-2", "eu-west-1")
	require.Equal(t, min(inEast+east, east+east, atlantic1+min(atlantic1, atlantic2)), bounds[0])
	inEurope := m("eu-west-1", "eu-west-1")
	require.Equal(t, min(atlantic1+east, atlantic2+east, inEurope+min(atlantic1, atlantic2)), bounds[1])
}

func TestLeaderMetricsExcludeWarmUp(t *testing.T) {
	// From 100 to 200, nobody leads from 120 to 150, and two nodes lead from 170 to 180.
	reigns := []measure.Reign{{From: 10, To: 60}, {From: 50, To: 120}, {From: 150, To: 180}, {From: 170, To: 200}}
	metrics := leaderMetrics(reigns, 100, 200)
	require.Equal(t, 2.0, metrics[0].Value)
	require.Equal(t, 0.3, metrics[1].Value)
	require.Equal(t, 0.1, metrics[2].Value)
}
