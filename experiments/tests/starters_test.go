package tests

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

func runStarter(t *testing.T, protocol string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	s, _, err := experiments.Catalog().StartersFirst().Open(protocol, sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

// storesWithStarters returns the names of the protocols that serve clients.
func storesWithStarters() (names []string) {
	for _, p := range experiments.Catalog().Protocols() {
		if _, hasSection := p.Params().(scenario.System); p.Serves && !hasSection {
			names = append(names, p.Name)
		}
	}
	return names
}

func TestEveryStarterPasses(t *testing.T) {
	for _, p := range experiments.Catalog().Protocols() {
		t.Run(p.Name, func(t *testing.T) {
			if p.Starter.Needs != "" {
				_, _, err := experiments.Catalog().Open(p.Name)
				require.ErrorContains(t, err, p.Name+" needs "+p.Starter.Needs)
				return
			}
			o := runStarter(t, p.Name, 1)
			require.Equal(t, sim.Pass, o.Overall())
			require.Empty(t, warningsOf(o))
		})
	}
}

func TestABuiltInScenarioKeepsItsName(t *testing.T) {
	study, ok := experiments.Catalog().Study("paxos")
	require.True(t, ok)
	s, _, err := experiments.Catalog().Open("paxos")
	require.NoError(t, err)
	require.Equal(t, string(study.Scenario()), s.Source())

	s, _, err = experiments.Catalog().StartersFirst().Open("paxos")
	require.NoError(t, err)
	require.Contains(t, s.Source(), "network: lan")
}

func TestStoresCompleteAllOperationsOnAnyNetwork(t *testing.T) {
	long.Only(t, "every store on ten networks")
	networks := [][]string{{"network=wan"}, {"network=sync(delta=100ms)"}, {"network=1ms..200ms"}, {"network.latency=exponential(mean=20ms)"}}
	for _, latency := range []string{"1ms", "20ms", "21ms", "60ms", "200ms"} {
		networks = append(networks, []string{"network.latency=" + latency})
	}
	for _, store := range storesWithStarters() {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			regions := []string{"us-east-1", "eu-west-1", "ap-southeast-2", "sa-east-1"}[:runStarter(t, store, 1, "duration=1s").Plan.Scenario.NodeCount()]
			aws := []string{"network.matrix=aws", "regions=" + yamlList(regions)}
			for _, sets := range append(slices.Clone(networks), aws) {
				if store == "chain-replication" && sets[0][:8] == "network=" {
					sets = append(slices.Clone(sets), "network.fifo=true") // it assumes that
				}
				o := runStarter(t, store, 1, sets...)
				require.Equal(t, sim.Pass, o.Overall(), sets)
				require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName), sets)
			}
		})
	}
}

func yamlList(words []string) string {
	text := ""
	for _, word := range words {
		text += word + ", "
	}
	return "[" + text + "]"
}

// successRate returns the share of the operations that started in a period, and succeeded.
func successRate(o *scenario.Outcome, from, to time.Duration) float64 {
	var all, ok float64
	for _, op := range o.History {
		if sim.Time(from) <= op.Invoke && op.Invoke < sim.Time(to) {
			all++
			if op.Outcome == check.OK {
				ok++
			}
		}
	}
	return ok / all
}

// A lone server is unavailable during the fault. A replicated store carries on after a failover.
func TestStoresSurviveOneFaultAsTheTextbookSays(t *testing.T) {
	long.Only(t, "every store with two faults and ten seeds")
	for _, store := range storesWithStarters() {
		for _, kind := range []string{"crash", "partition"} {
			t.Run(store+"/"+kind, func(t *testing.T) {
				t.Parallel()
				for seed := uint64(1); seed <= 10; seed++ {
					o := runStarter(t, store, seed, "duration=15s", fmt.Sprintf("faults[]={%s: leader, at: 4s, for: 6s}", kind))
					if store == "chain-replication" && kind == "partition" {
						require.Contains(t, allNotes(o), "outside the assumptions")
						continue
					}
					require.Equal(t, sim.Pass, o.Overall(), seed)
					during := successRate(o, 5*time.Second, 8*time.Second)
					if o.Plan.Scenario.NodeCount() == 1 {
						require.Zero(t, during, seed)
					} else {
						require.Equal(t, 1.0, during, seed)
					}
					if store != "overload" { // its retries can outlast the fault
						require.Equal(t, 1.0, successRate(o, 11*time.Second, 14*time.Second), seed)
					}
				}
			})
		}
	}
}

// With 15 writes a second and a lag of 500 ms, a crash loses 7.5 writes on average.
func TestAsynchronousReplicationLosesWritesInACrash(t *testing.T) {
	const seeds = 10
	lost := 0.0
	for seed := uint64(1); seed <= seeds; seed++ {
		sets := []string{"duration=6s", "faults[]={crash: leader, at: 3s}"}
		require.Zero(t, metricValue(t, runStarter(t, "primary-backup", seed, sets...), declare.WritesLost))
		lost += metricValue(t, runStarter(t, "primary-backup", seed, append(sets, "params.replication=async")...), declare.WritesLost)
	}
	require.InDelta(t, 7.5, lost/seeds, 3)
}
