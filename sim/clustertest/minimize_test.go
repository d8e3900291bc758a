package clustertest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// fakeSuite returns a suite whose runs have faults 0 to n-1, and fail if they include the needed ones. It counts the
// runs of each subset.
func fakeSuite(t *testing.T, n int, needed ...int) (*suite, map[string]int) {
	runs := map[string]int{}
	return &suite{t: t, run: func(j job, _ <-chan struct{}) *outcome {
		o := &outcome{}
		for i := range n {
			if j.Only == nil || slices.Contains(j.Only, i) {
				o.Faults = append(o.Faults, injected{Number: i})
			}
		}
		runs[fmt.Sprint(o.faults())]++
		if !slices.ContainsFunc(needed, func(i int) bool { return !slices.Contains(o.faults(), i) }) {
			o.Failure = &failure{Symptom: "broken"}
		}
		return o
	}}, runs
}

func TestMinimizeTriesEachSubsetOnce(t *testing.T) {
	s, runs := fakeSuite(t, 8, 1, 4, 6)
	best, _ := s.minimize(job{}, s.run(job{}, nil))
	require.Equal(t, []int{1, 4, 6}, best.Only)
	for subset, n := range runs {
		require.Equal(t, 1, n, "runs of %s", subset)
	}
}

func TestFailureWithoutFaultsIsRerunOnce(t *testing.T) {
	s, runs := fakeSuite(t, 0)
	require.ErrorContains(t, s.report(job{}, s.run(job{}, nil)), "broken")
	require.Equal(t, map[string]int{"[]": 2}, runs)
}
