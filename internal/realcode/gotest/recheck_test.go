//go:build linux

package gotest

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// confirmEdit finds the failure in a test file whose identity contains a text. It then edits the file, and replays the repro.
func confirmEdit(t *testing.T, o Options, source, failure string, edit *strings.Replacer) (sim.Verdict, string, error) {
	long.Only(t, "builds the standard library with the patch")
	var out strings.Builder
	o.Dir = t.TempDir()
	o.Out = t.TempDir()
	o.Packages = []string{"."}
	o.FirstSeed = 1
	o.Runs = 20
	o.Shrink = 100
	o.Timeout = DefaultTimeout
	o.Verbose = true
	o.Stdout = &out
	o.Stderr = io.Discard
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(o.Dir, name), []byte(text), 0o644))
	}
	write("go.mod", manifest)
	write("m_test.go", source)
	verdict, err := Run(t.Context(), o)
	require.NoError(t, err)
	require.Equal(t, sim.Violation, verdict, out.String())
	for _, m := range regexp.MustCompile(`--repro (\S+)`).FindAllStringSubmatch(out.String(), -1) {
		saved, err := readRepro(m[1])
		require.NoError(t, err)
		if strings.Contains(saved.Recurrence.Failure, failure) {
			o.Repro = m[1]
		}
	}
	require.NotEmpty(t, o.Repro, out.String())

	write("m_test.go", edit.Replace(source))
	out.Reset()
	o.Runs = 25
	verdict, err = Run(t.Context(), o)
	return verdict, out.String(), err
}

func TestRunThatIsCutOffConfirmsNoFix(t *testing.T) {
	const source = `package m
import ("os/exec"; "testing")
func startChild() { exec.Command("true").Run() }
func TestA(t *testing.T) {
	t.Error("early")
	// edit
	t.Error("late")
}`
	verdict, out, err := confirmEdit(t, Options{NoOrders: true}, source, "late", strings.NewReplacer("// edit", "startChild()"))
	require.NoError(t, err)
	require.Equal(t, sim.Undecided, verdict, out)
}

func TestFixOfSetupIsConfirmed(t *testing.T) {
	const source = `package m
import ("math/rand/v2"; "os"; "testing")
func TestMain(m *testing.M) {
	os.Exit(max(rand.N(2), m.Run()))
}`
	verdict, out, err := confirmEdit(t, Options{}, source, "", strings.NewReplacer("N(2)", "N(1)"))
	require.NoError(t, err)
	require.Equal(t, sim.Pass, verdict, out)
}

func TestRenamedPolluterConfirmsNoFix(t *testing.T) {
	const source = `package m
import "testing"
var dirty bool
func TestPolluter(t *testing.T) { dirty = true }
func TestVictim(t *testing.T) {
	if dirty {
		t.Error("dirty")
	}
}`
	verdict, out, err := confirmEdit(t, Options{}, source, "dirty", strings.NewReplacer("TestPolluter", "TestRenamed"))
	require.Equal(t, sim.Undecided, verdict, out)
	require.ErrorContains(t, err, "has no test TestPolluter")
}
