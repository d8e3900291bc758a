package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBadTableOfRoundTripsCausesNoFurtherErrors(t *testing.T) {
	inEmptyDir(t)
	const source = "{protocol: raft, sites: {east: 1, west: 2}, clients: [east, west], network: {matrix: rtt.csv}}"
	require.NoError(t, os.WriteFile("sites.yaml", []byte(source), 0o644))
	for _, table := range []string{"from,to,ms\neast,west,n/a\n", ""} {
		require.NoError(t, os.WriteFile("rtt.csv", []byte(table), 0o644))
		for _, clients := range []string{"clients=[east]", "clients=3"} {
			code, _, errs := lightcone(t, "stress", "sites.yaml", "--set", clients)
			require.Equal(t, exitUsage, code)
			require.Contains(t, errs, "network.matrix")
			require.NotContains(t, errs, "clients.regions")
		}
	}
}

func TestErrorNamesTheLetterThatASiteCannotHave(t *testing.T) {
	inEmptyDir(t)
	for _, sites := range []string{"Zürich=2,Genf=1", "{Zürich: 2, Genf: 1}", "ch.süd=2,de=1"} {
		code, _, errs := lightcone(t, "stress", "raft", "--sites", sites, "--rtt", "5ms")
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, `(a-z, A-Z), digits, - and _, without "ü"`)
	}
}
