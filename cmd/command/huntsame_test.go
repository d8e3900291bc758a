package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/hunttest"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
)

// failingTest records the errors of a test that is expected to fail.
type failingTest struct {
	testing.TB
	errors string
}

func (f *failingTest) Errorf(format string, args ...any) { f.errors += fmt.Sprintf(format, args...) }

func TestGoTestAndHuntShrinkToTheSameResult(t *testing.T) {
	long.Only(t, "minimizes a failure twice")
	inEmptyDir(t)
	t.Setenv("TMPDIR", t.TempDir())
	require.NoError(t, os.WriteFile("store.yaml", []byte(`name: store
protocol: kv
nodes: 1
duration: 5s
params: {bug: no-dedup}
network: {latency: "uniform(1ms, 20ms)", duplicate: 0.02}
clients: {count: 2, timeout: 50ms, tokens: true, workload: {think: 5ms, mix: {get: 1, append: 1}}}
faults:
- {kind: pause, node: 0, up: exponential(mean=500ms), down: exponential(mean=60ms)}
`), 0o644))

	test := &failingTest{TB: t}
	hunttest.Run(test, "store.yaml", kv.Protocol())
	code, out, errs := lightcone(t, "hunt", "store.yaml", "--runs", "20", "--keep-going", "--strict", "--out", "hunted")
	require.Equal(t, exitFailed, code, errs)

	summary := regexp.MustCompile(`(?s)store, seed .*\n  needs:\n.*\n  > [^\n]*\n(Critical event[^\n]*)?`)
	require.Regexp(t, summary, out)
	require.Equal(t, summary.FindString(out), summary.FindString(test.errors))

	diagram := regexp.MustCompile(`\nopen: (\S+)`).FindStringSubmatch(test.errors)[1]
	ofTest, err := os.ReadFile(filepath.Join(filepath.Dir(diagram), "repro.json"))
	require.NoError(t, err)
	ofCommand, err := os.ReadFile("hunted/repro.json")
	require.NoError(t, err)
	require.JSONEq(t, string(ofCommand), string(ofTest))
}
