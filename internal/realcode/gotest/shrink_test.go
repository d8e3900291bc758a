//go:build linux

package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/guest"
)

// The watchdog reports only the ending, so such a run has no decisions and no trace.
func TestFailureBeforeTheWatchdogEndsTheRunIsNotShrunk(t *testing.T) {
	log := guest.Marker + "=== RUN   TestA\n    a_test.go:3: wrong\n" + guest.Marker + guest.FailFrame + "TestA\n"
	script := fmt.Sprintf("#!/bin/sh\ncat >/dev/null\nprintf '%s'\necho '{\"Ending\": {\"Kind\": %q}}' >&3\n", log, host.Spinning)
	p := &pkg{dir: t.TempDir()}
	p.binary = filepath.Join(p.dir, "spins")
	require.NoError(t, os.WriteFile(p.binary, []byte(script), 0o755))
	p.record(p, "TestA")
	s := &session{Options: Options{Shrink: 10}, tools: &build.Toolchain{}}
	e, err := s.execute(t.Context(), p, s.job(p, 1, []string{"TestA"}))
	require.NoError(t, err)
	failure := e.ownFailures()[0]

	d := &diagnosis{group: &group{target: target{test: "TestA", identity: failure.identity}}, failure: failure}
	s.shrink(t.Context(), p, d)
	require.NotPanics(t, func() {
		if d.shrunk != nil {
			d.shrunk.diagram("TestA", &cast{}, "")
		}
	})
	require.ErrorIs(t, d.err, errNotRecorded)
}
