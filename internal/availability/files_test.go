package availability_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/availability"
	"lightcone/internal/testkit/long"
	"lightcone/models/reliability"
)

func TestFaultTreeFiles(t *testing.T) {
	const top, data = "testdata/include-top.xml", "./testdata/include-data.xml"
	for _, c := range []struct {
		files []string
		want  float64
	}{
		{[]string{"testdata/common-cause.xml"}, .02 + .98*.08*.08},
		{[]string{top}, 1 - .9*.8}, {[]string{top, data}, 1 - .9*.8}, {[]string{data, top}, 1 - .9*.8},
	} {
		text, _, err := availability.OpenTree(c.files, nil)
		require.NoError(t, err)
		tree, err := text.Parse(reliability.TreeOptions{})
		require.NoError(t, err)
		r, err := availability.Query{Target: math.NaN()}.EvaluateTree(text.Name, tree)
		require.NoError(t, err)
		require.InEpsilon(t, c.want, r.Unavailability, 1e-12, fmt.Sprint(c.files))
	}
}

// The system is down if any of 200 triples of parts is, each with probability 0.001. The triples share parts, so by the
// Harris inequality 1 - 0.999^200 is an upper bound. The lower bound is that of Chung and Erdős, from pairs of triples.
func TestSystemTooLargeToSolveIsSimulated(t *testing.T) {
	long.Only(t, "builds a decision diagram of a million nodes")
	text, err := availability.OpenDiagram("testdata/too-big-to-simulate.rbd", nil)
	require.NoError(t, err)
	d, err := text.Parse()
	require.NoError(t, err)
	r, err := availability.Query{Target: math.NaN(), Simulate: true, Seed: 1}.Evaluate(text.Name, d)
	require.NoError(t, err)
	require.True(t, r.Estimated && r.Agrees())

	triples := regexp.MustCompile(`parallel\([^)]*\)`).FindAllString(text.Text, -1)
	part, pairs := regexp.MustCompile(`p\d+`), 0.
	for _, a := range triples {
		for _, b := range triples {
			parts := part.FindAllString(a+b, -1)
			slices.Sort(parts)
			pairs += math.Pow(.1, float64(len(slices.Compact(parts))))
		}
	}
	m := r.Measures[0]
	require.Greater(t, *m.Low, .2*.2/pairs)
	require.Less(t, *m.High, 1-math.Pow(.999, 200))
	require.Less(t, *m.High-*m.Low, .005)
	_, err = r.ResultFiles(text)
	require.NoError(t, err)
}
