package tests

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/sweep"
	"lightcone/sim"
)

// These scenarios download and build their servers, so only make programs and make etcd-availability run them.
const releasedSystems = "../harnesses/systems/"

func TestScenariosOfReleasedSystemsAreValidAndShort(t *testing.T) {
	paths, err := filepath.Glob(releasedSystems + "*-programs/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		_, _, err := experiments.Catalog().Open(path)
		require.NoError(t, err)
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		text, _, _ = bytes.Cut(text, []byte("\nswarm:"))
		require.LessOrEqual(t, bytes.Count(text, []byte("\n")), 30, path)
	}
}

func TestEtcdHuntSamplesValidFaultsForEveryClusterSize(t *testing.T) {
	s, _, err := experiments.Catalog().Open(releasedSystems + "etcd-programs/hunt.yaml")
	require.NoError(t, err)
	space, err := swarm.New(s)
	require.NoError(t, err)
	sizes := map[int]bool{}
	for seed := range uint64(30) {
		sampled := space.Draw(seed).Scenario
		sizes[sampled.NodeCount()] = true
		plan, err := sampled.DrawFaults(seed)
		require.NoError(t, err)
		for _, fault := range plan {
			require.LessOrEqual(t, fault.Time, sim.Time(*s.Budget.Healed))
		}
	}
	require.Equal(t, map[int]bool{1: true, 3: true, 5: true}, sizes)
}

func TestSweepsOfTheEtcdStudyAreValid(t *testing.T) {
	for _, name := range []string{"etcd.yaml", "model.yaml"} {
		_, err := sweep.New(experiments.Catalog(), releasedSystems+"etcd-availability/"+name, sweep.Options{})
		require.NoError(t, err)
	}
}
