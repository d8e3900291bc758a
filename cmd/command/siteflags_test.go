package command

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSitesAndRoundTripsCanBeVaried(t *testing.T) {
	for name, args := range map[string][]string{
		"sites": {"compare", "raft", "quorum", "--rtt", "30ms", "--vary", "sites={a: 2, b: 1},{a: 1, b: 2}"},
		"rtt":   {"sweep", "raft", "--sites", "a=2,b=1", "--vary", "rtt=10ms,20ms"},
	} {
		t.Run(name, func(t *testing.T) {
			inEmptyDir(t)
			code, _, errs := lightcone(t, append(args, "--seeds", "1", "--duration", "2s", "--metric", "operations")...)
			require.Equal(t, exitPass, code, errs)
		})
	}
}
