package scenario_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
)

const onAWAN = "protocol: raft\nnodes: 3\nduration: 5s\nnetwork: wan\ntimers: auto\nclients: 3\nfaults: [{crash: leader}]\n"

func runOf(t *testing.T, plan func() (*scenario.Plan, error)) *scenario.Outcome {
	t.Helper()
	p, err := plan()
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	return o
}

func seeded(s *scenario.Scenario, seed uint64) func() (*scenario.Plan, error) {
	return func() (*scenario.Plan, error) { return s.Plan(seed) }
}

func TestReproKeepsItsRunWhenADefaultChanges(t *testing.T) {
	saved := runOf(t, seeded(scenariotest.ScenarioOf(t, onAWAN), 1)).Repro().JSON()

	// In this later version, timers: auto no longer scales the timers of Raft.
	changed := raft.Protocol()
	changed.Starter.Timers = nil
	later, err := scenario.NewCatalog([]declare.Protocol{changed}, nil)
	require.NoError(t, err)
	r, err := later.ReadRepro("repro.json", saved)
	require.NoError(t, err)
	require.Nil(t, r.Compare(runOf(t, r.Plan)))

	r.Resolved = nil
	require.NotNil(t, r.Compare(runOf(t, r.Plan)), "the change alters the scenario")
}

func TestReproOfAPointKeepsTheDefaultsOfItsSweepUnderAnOverride(t *testing.T) {
	s := scenariotest.ScenarioOf(t, onAWAN+"vary: {network.latency: [1ms, 100ms]}\n")
	at, err := s.At(s.Vary.Point(0))
	require.NoError(t, err)
	r, err := scenariotest.Protocols.ReadRepro("repro.json", runOf(t, seeded(at, 1)).Repro().JSON())
	require.NoError(t, err)
	require.Nil(t, r.Compare(runOf(t, r.Plan)))

	r.Set = append(r.Set, "nodes=5")
	changed, err := r.Settings()
	require.NoError(t, err)
	require.Equal(t, 5, changed.NodeCount())
	// The slowest point has five times the delay that the usual timers suit.
	usual := raft.Protocol().Params().(*raft.Params).ElectionMin
	require.Equal(t, 5*usual, time.Duration(changed.Params.(*raft.Params).ElectionMin))
}

func TestSavedScenarioGivesTheRunByItself(t *testing.T) {
	o := runOf(t, seeded(scenariotest.ScenarioOf(t, "# mine\n"+onAWAN, "faults[]={crash: 0, at: 4s}", "network.loss=5%"), 3))
	files, err := o.DataFiles()
	require.NoError(t, err)
	require.Equal(t, scenario.Declared, files[0].Name)
	text := string(files[0].Data)
	require.True(t, strings.HasPrefix(text, "# lightcone run scenario.yaml --seed 3\n# mine\n"), text)

	again := scenariotest.ScenarioOf(t, text)
	require.Equal(t, o.Result.Digest, runOf(t, seeded(again, 3)).Result.Digest)

	p, err := again.Plan(1)
	require.NoError(t, err)
	text, err = p.TextOfRun()
	require.NoError(t, err)
	require.NotContains(t, text, "--seed")
}

func TestCommandReadsItsFileOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.yaml")
	require.NoError(t, os.WriteFile(file, []byte(onAWAN), 0o644))
	c := scenariotest.Protocols.OpeningOnce()
	_, _, err := c.Open(file, "nodes=5")
	require.NoError(t, err)

	require.NoError(t, os.Remove(file))
	s, _, err := c.Open(file)
	require.NoError(t, err)
	require.Equal(t, 3, s.NodeCount())
}

func TestReplayKeepsTheWarningsOfItsRun(t *testing.T) {
	notesOf := func(plan func() (*scenario.Plan, error)) ([]string, *scenario.Outcome) {
		p, err := plan()
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)
		return o.Summary(nil).Notes, o
	}
	notes, o := notesOf(seeded(scenariotest.ScenarioOf(t, onAWAN, "faults=[{crash: 3}]"), 1))
	require.Contains(t, strings.Join(notes, "\n"), "hits a client")

	r, err := scenariotest.Protocols.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	again, _ := notesOf(r.Plan)
	require.Equal(t, notes, again)
}

func TestReplayWithAnotherSettingKeepsTheTimeThatATrialRunChose(t *testing.T) {
	o := runOf(t, seeded(scenariotest.ScenarioOf(t, "protocol: pingpong\nnodes: 2\nduration: 1m\nnetwork: lan\nfaults: [{crash: 0}]\n"), 1))
	r := o.Repro()
	require.NotEmpty(t, r.Set, "no trial run has chosen the time")
	r.Set = append(r.Set, "network.latency=10ms")
	p, err := r.Plan()
	require.NoError(t, err)
	require.Equal(t, o.Plan.Faults[0].Time, p.Faults[0].Time)
}

func TestSavedScenarioOfARunHasNoSweep(t *testing.T) {
	const layouts = "protocol: raft\nrtt: 10ms\nvary: {sites: [{east: 2, west: 1}, {a: 1, b: 1, c: 1}]}\n"
	o := runOf(t, seeded(scenariotest.ScenarioOf(t, layouts, "duration=1s"), 1))
	text, err := o.Plan.TextOfRun()
	require.NoError(t, err)
	again := scenariotest.ScenarioOf(t, text)
	require.Empty(t, again.Vary)
	require.Equal(t, o.Result.Digest, runOf(t, seeded(again, 1)).Result.Digest)
}
