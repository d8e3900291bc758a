package cmd_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/simtest/long"
)

const mixedTests = `package mixed

import (
	"testing"

	"mixed/long"
)

func TestPasses(t *testing.T)   { t.Log("noise") }
func TestFails(t *testing.T)    { t.Parallel(); t.Error("the reason") }
func TestLong(t *testing.T)     { long.Only(t, "noise") }
func TestAlsoLong(t *testing.T) { t.Parallel(); long.Only(t, "noise") }
func TestNoTool(t *testing.T)   { t.Skip("noise") }

func TestPartlyLong(t *testing.T) {
	t.Run("small", func(t *testing.T) {})
	t.Run("large", func(t *testing.T) { long.Only(t, "noise") })
}
`

// The script behind make test counts the tests, shows only failures, and keeps the exit code and the cache of go test.
func TestMakeTestSaysWhatItRan(t *testing.T) {
	long.Only(t, "runs the go command")
	tiers, err := os.ReadFile("../sim/simtest/long/long.go")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "long"), 0o755))
	write(t, filepath.Join(dir, "long", "long.go"), string(tiers))
	write(t, filepath.Join(dir, "go.mod"), "module mixed\n\ngo 1.26\n")
	write(t, filepath.Join(dir, "mixed_test.go"), mixedTests)
	_, err = os.Stat("../.ci/test") // tells the test cache that this test depends on the script
	require.NoError(t, err)
	script := func(args ...string) (string, error) {
		command := exec.Command(absolute(t, "../.ci/test"), args...)
		command.Dir = dir
		command.Env = append(os.Environ(), "LIGHTCONE_LONG=")
		out, err := command.CombinedOutput()
		return string(out), err
	}

	out, err := script("./...")
	require.Error(t, err, out)
	require.Contains(t, out, "the reason\n--- FAIL: TestFails")
	require.NotContains(t, out, "noise")
	const last = "\n2 tests passed, 1 failed, 3 skipped. Left to make long: 2 of the skipped tests (2 in mixed), 1 subtests, and the full sample sizes.\n"
	require.True(t, strings.HasSuffix(out, last), out)

	out, err = script("-run=Passes", ".")
	require.NoError(t, err, out)
	out, err = script("-run=Passes", ".")
	require.NoError(t, err, out)
	require.Contains(t, out, "(cached)\n1 tests passed, 0 failed")

	write(t, filepath.Join(dir, "mixed_test.go"), mixedTests+`func TestDies(t *testing.T) { go panic("the panic"); select {} }`)
	out, err = script(".")
	require.Error(t, err, out)
	require.Contains(t, out, "panic: the panic")
}
