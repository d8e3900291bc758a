//go:build unix

package lockstep

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestNodeThatNeverBecomesIdleFails(t *testing.T) {
	long.Only(t, "waits for the watchdog")
	const stuck = "without waiting for input or a timer"
	moreThanAPipeHolds := [][]byte{make([]byte, 1<<20)}
	for name, c := range map[string]struct {
		script  string
		runtime Runtime
		input   [][]byte
		want    string
	}{
		"its child spins":            {"#!/bin/sh\n(while :; do :; done) & wait", Lockstep, nil, stuck},
		"blocks":                     {"#!/bin/sh\nsleep 600", Lockstep, nil, stuck},
		"keeps writing":              {"#!/bin/sh\nwhile sleep 0.05; do echo; done", Lockstep, nil, stuck},
		"does not read":              {"#!/bin/sh\nsleep 600", Lockstep, moreThanAPipeHolds, stuck},
		"does not read in real time": {"#!/bin/sh\nsleep 600", RealTime, moreThanAPipeHolds, "has not read its standard input"},
	} {
		t.Run(name, func(t *testing.T) {
			n := startScript(t, c.script, c.runtime, 100*time.Millisecond)
			_, err := n.Step(Input{Lines: c.input})
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestMissingInterpreterIsNamedAsTheCause(t *testing.T) {
	n := startScript(t, "#!/no/such/interpreter\n", Lockstep, StepTimeout)
	_, err := n.Step(Input{})
	require.ErrorContains(t, err, "#! line")
}

func startScript(t *testing.T, script string, runtime Runtime, timeout time.Duration) Node {
	p, _, err := Open(writeScript(t, "node", script), nil, runtime)
	require.NoError(t, err)
	n, err := p.Start(Options{Dir: t.TempDir(), Timeout: timeout})
	require.NoError(t, err)
	t.Cleanup(func() { n.Close() })
	return n
}
