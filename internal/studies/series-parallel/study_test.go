package seriesparallel

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
)

// One request in a hundred finds the component down. Retrying within the minute hardly helps, both by the formula and
// as measured.
func TestAskedAgain(t *testing.T) {
	m, err := asked(3, outages)
	require.NoError(t, err)
	require.Equal(t, result.Agrees, result.Agree(m), m)
	require.InDelta(t, .01*math.Exp(-2./60), m.Expected, 1e-5)
}

func TestRowsNameTheirComponents(t *testing.T) {
	availabilities := regexp.MustCompile(`0\.9\d*`)
	for _, s := range course {
		for _, text := range availabilities.FindAllString(s.text, -1) {
			up, err := strconv.ParseFloat(text, 64)
			require.NoError(t, err)
			require.Contains(t, labels()[s.name], fmt.Sprintf("%.4g %%", 100*up))
		}
	}
}
