package tests

import (
	"encoding/csv"
	"math"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"
)

// The study's mean starts from the block diagram, so it cannot show that the simulation agrees with that diagram. The time
// that the runs measured themselves can.
func TestRunsOfWriteQuorumAgreeWithTheBinomialDistribution(t *testing.T) {
	file, err := os.Open("../studies/availability/write-quorum/summary.csv")
	require.NoError(t, err)
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	require.NoError(t, err)

	header := rows[0]
	compared := 0
	for _, row := range rows[1:] {
		if row[slices.Index(header, "measure")] != "availability by time" {
			continue
		}
		number := func(column string) float64 {
			x, err := strconv.ParseFloat(row[slices.Index(header, column)], 64)
			require.NoError(t, err, column)
			return x
		}
		want := distuv.Binomial{N: 5, P: 0.9}.Survival(number("params.write") - 1)
		standardError := number("sd") / math.Sqrt(number("n"))
		require.InDelta(t, want, number("part")/number("whole"), 3*standardError, row[0])
		compared++
	}
	require.Equal(t, 4, compared)
}
