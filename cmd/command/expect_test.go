package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestARunOfAFileShowsWhatItExpects(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("own.yaml", []byte(`services: {db: {time: 5ms}}
clients: {workload: {operations: 3}}
expect:
  - {measure: "latency, mean", value: 1 + 5 + 1}
  - {measure: "db: working", value: 5}
`), 0o644))
	for _, args := range [][]string{{"run", "own.yaml", "--out", "own"}, {"replay", "own/repro.json"}} {
		code, out, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
		require.Regexp(t, `(?s)latency, mean +7 +ms +7\n.*db: service time +5 +ms +5\n`, out)
	}
}
