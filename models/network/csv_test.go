package network_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
)

func TestAsymmetricMatrixCanBeWrittenAndRead(t *testing.T) {
	const want = "region,paris,tokyo\nparis,0.5,223\ntokyo,231,0.5\n"
	csvOf := func(m *network.Matrix, err error) string {
		require.NoError(t, err)
		var b strings.Builder
		require.NoError(t, m.WriteCSV(&b))
		return b.String()
	}
	require.Equal(t, want, csvOf(network.ReadLatencies("from,to,ms\nparis,tokyo,223\ntokyo,paris,231\n")))
	require.Equal(t, want, csvOf(network.ReadMatrix(strings.NewReader(want))))
}
