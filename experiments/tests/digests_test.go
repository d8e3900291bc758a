package tests

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

const digestsFile = "testdata/digests.txt"

// TestDigests compares the digests of the built-in scenarios with those of testdata/digests.txt. It runs on every
// platform against the same file.
func TestDigests(t *testing.T) {
	long.Only(t, "every study, with up to twenty seeds")
	var b bytes.Buffer
	for _, study := range experiments.Catalog().Studies() {
		for seed := uint64(1); seed <= seedsOf(study); seed++ {
			digest := digestOf(t, study, seed)
			if seed <= 2 {
				require.Equal(t, digest, digestOf(t, study, seed), "%s, seed %d, run twice", study.Name(), seed)
			}
			fmt.Fprintf(&b, "%s %d %016x\n", study.Name(), seed, digest)
		}
	}
	if *update {
		require.NoError(t, os.WriteFile(digestsFile, b.Bytes(), 0o644))
	}
	want, err := os.ReadFile(digestsFile)
	require.NoError(t, err)
	require.Equal(t, string(want), b.String())
}

// Every study has a digest, and the first study of each protocol reproduces its digest for seed 1.
func TestOneDigestOfEachProtocol(t *testing.T) {
	data, err := os.ReadFile(digestsFile)
	require.NoError(t, err)
	pinned, ran := "\n"+string(data), map[string]bool{}
	for _, study := range experiments.Catalog().Studies() {
		s, err := openStudy(study)
		require.NoError(t, err)
		line := study.Name() + " 1 "
		if !ran[s.Protocol] {
			ran[s.Protocol] = true
			line += fmt.Sprintf("%016x", digestOf(t, study, 1))
		}
		require.True(t, strings.Contains(pinned, "\n"+line), "%s has no line %q: run TestDigests with -update and look at the difference", digestsFile, line)
	}
}

// seedsOf returns the number of pinned seeds for a study. Studies with long runs have fewer.
func seedsOf(s scenario.Study) uint64 {
	if isSystem(s.Name()) {
		return 1
	}
	if p, err := openStudy(s); err == nil && (p.Clients != nil || p.Availability != nil) {
		return 5
	}
	return 20
}

func digestOf(t *testing.T, study scenario.Study, seed uint64) uint64 {
	t.Helper()
	s, err := openStudy(study)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.NoError(t, o.Result.Err)
	require.False(t, scenario.Failed(o.Verdict()), "%s, seed %d: %v", study.Name(), seed, o.Verdicts)
	return o.Result.Digest
}
