package experiments_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/batch"
	"lightcone/sim"
)

// A program written against version 0.1.0 still builds and behaves the same.
func TestReleasedNames(t *testing.T) {
	text := []byte("protocol: pingpong\nnodes: 2\nparams: {rounds: 3, retry: 100ms}\nnetwork: {latency: 20ms}\n")
	var s *experiments.Scenario
	s, err := experiments.Read("hello.yaml", text, "network.loss=0.5")
	require.NoError(t, err)
	var p *experiments.Plan
	p, err = s.Plan(7)
	require.NoError(t, err)
	var o *experiments.Outcome
	o, err = p.Execute(experiments.Execution{Record: true})
	require.NoError(t, err)
	require.Equal(t, sim.Pass, o.Verdict())

	dir := filepath.Join(t.TempDir(), "hello-7")
	var files []experiments.File
	files, err = o.ResultFiles()
	require.NoError(t, err)
	require.NoError(t, experiments.Save(dir, files))
	var r *experiments.Results
	r, err = experiments.ReadResults(dir)
	require.NoError(t, err)
	compared, err := experiments.CompareResults(r, r, nil)
	require.NoError(t, err)
	require.False(t, compared.Differs())

	var again *experiments.Repro
	again, err = experiments.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	p, err = again.Plan()
	require.NoError(t, err)
	repeated, err := p.Execute(experiments.Execution{})
	require.NoError(t, err)
	require.Nil(t, again.Compare(repeated))
	require.Equal(t, experiments.Hex(o.Result.Digest), repeated.Summary(nil).Digest)

	own := &experiments.Repro{Format: again.Format, Version: again.Version, Scenario: "hello", Source: string(text), Seed: 7, Digest: again.Digest}
	p, err = own.Plan() // built in code, not parsed
	require.NoError(t, err)
	require.Equal(t, uint64(7), p.Seed)

	var found *experiments.Hunted
	found, err = (&experiments.Hunt{Scenario: s, First: 1, Last: 5, KeepGoing: true}).Run()
	require.NoError(t, err)
	require.Equal(t, 5, found.Total())

	grid := filepath.Join(t.TempDir(), "grid.yaml")
	require.NoError(t, os.WriteFile(grid, append(text, "vary: {network.loss: [0, 0.5]}\n"...), 0o644))
	var w *experiments.Sweep
	w, err = experiments.NewSweep(grid, experiments.SweepOptions{Seeds: "1..5"})
	require.NoError(t, err)
	records, err := batch.Run(context.Background(), filepath.Join(t.TempDir(), "grid.partial"), w.Task(), batch.Options{})
	require.NoError(t, err)
	var swept *experiments.Swept
	swept, err = w.Results(records)
	require.NoError(t, err)
	require.Len(t, swept.Summary(nil).Points, 2)
}
