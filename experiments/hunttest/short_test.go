package hunttest_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/hunttest"
	"lightcone/protocols/pingpong"
)

func TestRunReadsShortForms(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = "{protocol: pingpong, nodes: 2, duration: 10s, network: wan, timers: auto, faults: [{pause: 1, for: 1s}]}"
	require.NoError(t, os.WriteFile("scenario.yaml", []byte(text), 0o644))
	hunttest.Run(t, "scenario.yaml", pingpong.Protocol())
}
