package hunttest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/protocols/kv"
)

// listening is a fake test that records its errors.
type listening struct {
	testing.TB
	errors string
}

func (l *listening) Errorf(format string, args ...any) { l.errors += fmt.Sprintf(format, args...) }

func TestSwarmTellsAndKeeps(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	swarm := func(bug string) string {
		text := "{protocol: kv, nodes: 1, duration: 5s, network: {latency: 'uniform(1ms, 20ms)', duplicate: 0.1}, params: {bug: '" + bug + "'}," +
			" clients: {count: 2, timeout: 50ms, tokens: true, workload: {think: 5ms, mix: {get: 1, append: 1}}}}"
		require.NoError(t, os.WriteFile("store.yaml", []byte(text), 0o644))
		l := &listening{TB: t}
		Swarm(l, "store.yaml", 7, kv.Protocol())
		return l.errors
	}
	require.Empty(t, swarm(""))
	told := swarm("no-dedup")
	says := regexp.MustCompile(`(?s)from client c\d to n0 is duplicated.*\nopen: (\S+)\nkeep: go test .* "?--sim.repro=([^\s"]+)"? .*--sim.keep`).FindStringSubmatch(told)
	require.NotNil(t, says, told)
	require.FileExists(t, says[1])
	require.NoError(t, os.MkdirAll(kept, 0o755))
	require.NoError(t, os.Rename(says[2], filepath.Join(kept, "twice.json")))
	require.Contains(t, swarm("no-dedup"), "twice.json: violation")
}

func TestKeptCaseOfVersion03(t *testing.T) {
	l := &listening{TB: t}
	Run(l, "testdata/forgetful.yaml", kv.Protocol())
	// That version reported this operation for the minimized run.
	require.Regexp(t, `^kept case testdata/kept/TestKeptCaseOfVersion03-seed-1.json: .*linearizable: key k7 .* without "c1.60"`, l.errors)
}
