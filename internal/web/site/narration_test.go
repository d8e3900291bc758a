package site

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	"lightcone/internal/web/engine"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

func TestFaultsAreToldInSentences(t *testing.T) {
	const cluster = "protocol: raft\nnodes: 3\nduration: 2s\ndisk: {latency: 1ms}\nfaults: [{at: 1s, kind: %s}]"
	for fault, want := range map[string]string{
		"omit-send, node: leader, p: 0.5, for: 500ms": "began to lose 50 % of its messages",
		"omit-receive, node: 1, p: 1, for: 500ms":     "n1 stopped losing messages",
		"omit-send, node: leader, p: 1, max: 1":       "'s message to n",
		"slow, node: 1, factor: 3, work: 1ms":         "n1 began to run 3 times slower",
		"clock-step, node: 1, by: 1s":                 "n1's clock jumped forward by 1s",
		"disk-slow, node: 1, factor: 5":               "n1's disk began to run 5 times slower",
		"disk-lost, node: 1":                          "n1 lost everything on its disk",
		"disturb, delay: 5ms, for: 100ms":             "the network ceased to add a delay of 5ms to the messages",
		"slow, node: 1, factor: 3, for: 100ms":        "n1 returned to normal",

		"slow, node: 1, factor: 3, for: 100ms}, {at: 1s, kind: slow, node: 1, factor: 2":           "n1 ceased to run 3 times slower",
		"disk-slow, node: 1, factor: 2}, {at: 1s, kind: disk-slow, node: 1, factor: 5, for: 100ms": "n1's disk ceased to run 5 times slower",

		"crash, node: leader": "crashed",
	} {
		question, _ := json.Marshal(engine.Question{Verb: "run", Source: fmt.Sprintf(cluster, fault), Seed: 1})
		var run struct {
			shownRun
			Stage struct{ Strings []string }
		}
		require.NoError(t, json.Unmarshal(engine.Engine{Catalog: builtIn()}.Answer(question), &run))
		require.Empty(t, run.Error)
		require.Contains(t, run.wholeNarration(), want)
		require.NotRegexp(t, `“|omit |crash leader|slow n1|step clock|losing its disk`, fmt.Sprint(run.wholeNarration(), run.Stage.Strings), "in the narration or the diagram")
	}
}

func TestRolesKeepTheirColorsAcrossRuns(t *testing.T) {
	for _, protocol := range []string{"two-phase-commit", "three-phase-commit"} {
		roles := map[int]string{}
		for _, against := range []string{"[]", "[2]"} {
			source := fmt.Sprintf("protocol: %s\nnodes: 3\nparams: {against: %s}", protocol, against)
			run := answerOf[struct {
				Stage struct {
					Looks []struct {
						Role  string
						Shade int
					}
				}
			}](t, engine.Engine{Catalog: builtIn()}, engine.Question{Verb: "run", Source: source, Seed: 1})
			for _, look := range run.Stage.Looks {
				require.Contains(t, []string{"", look.Role}, roles[look.Shade])
				roles[look.Shade] = look.Role
			}
		}
		require.GreaterOrEqual(t, len(roles), 4)
	}
}

// Each simulation has its own instance of the protocol, and only a simulation creates processes.
func TestFirstRunOfRaftWANIsOneSimulation(t *testing.T) {
	simulations, counted := 0, raft.Protocol()
	build := counted.Build
	counted.Build = func(params any, nodes int) (declare.Instance, error) {
		instance, err := build(params, nodes)
		create, started := instance.New, false
		instance.New = func(id sim.NodeID) sim.Process {
			if !started {
				started = true
				simulations++
			}
			return create(id)
		}
		return instance, err
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{counted}, nil)
	require.NoError(t, err)
	for _, seed := range []uint64{1, 7} {
		simulations = 0
		run := answerOf[shownRun](t, engine.Engine{Catalog: catalog}, engine.Question{Verb: "run", Source: sourceOf(t, "raft-wan"), Seed: seed})
		require.Equal(t, 1, simulations, "seed %d", seed)
		require.Contains(t, run.narration(), "became leader")
	}
}

// Every simulation needs a plan, and every plan builds the protocol.
func TestFirstRunOfServicesIsOneSimulation(t *testing.T) {
	builds, counted := 0, services.Protocol()
	build := counted.Build
	counted.Build = func(params any, nodes int) (declare.Instance, error) {
		builds++
		return build(params, nodes)
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{counted}, nil)
	require.NoError(t, err)
	count := func(q engine.Question) int {
		builds = 0
		q.Source, q.Seed = sourceOf(t, "dead-or-slow"), 1
		answerOf[struct{}](t, engine.Engine{Catalog: catalog}, q)
		return builds
	}
	one := count(engine.Question{Verb: "try"})
	require.Equal(t, one, count(engine.Question{Verb: "run"}))
	require.Greater(t, count(engine.Question{Verb: "run", LoadTest: true}), one)
}
