//go:build linux

package conformance

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim/clustertest"
)

// sequences is the number of random sequences of each kind.
const sequences = 100

var (
	only     = flag.String("probes", "", "run only the probes whose names match this regular expression")
	realFile = flag.String("real", "", "the file with the real kernel's results; the test sets this for its workers")
)

// probe is one comparison.
type probe struct {
	name string
	// run gets an empty folder of its own, which is also the working directory. Its name is removed from the result.
	run func(dir string) string
	// differs quotes the manual's words for a known difference. The probe then only has to return.
	differs string
}

// skip is the result of a probe that this machine cannot run.
const skip = "skipped"

func fixedProbes() []probe {
	return slices.Concat(fileProbes, inotifyProbes, memoryProbes, systemProbes, socketProbes)
}

func TestProbes(t *testing.T) { compare(t, fixedProbes()) }

func TestThereAreEnoughProbesWithDistinctNames(t *testing.T) {
	names := map[string]bool{}
	for _, p := range fixedProbes() {
		require.False(t, names[p.name], p.name)
		names[p.name] = true
	}
	require.GreaterOrEqual(t, len(names), 150)
}

func TestKnownDifferencesAreInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/simulated-linux.md")
	require.NoError(t, err)
	for _, p := range fixedProbes() {
		require.True(t, strings.Contains(string(manual), p.differs), "%s: the manual does not say %q", p.name, p.differs)
	}
}

func TestADifferenceIsReported(t *testing.T) {
	r := &recorder{TB: t}
	compare(r, []probe{{name: "planted", run: func(string) string { return show(os.Hostname()) }}})
	require.Contains(t, r.report, "planted, line 1")
}

// recorder captures the report of a comparison that is expected to fail.
type recorder struct {
	testing.TB
	report string
}

func (r *recorder) Error(args ...any) { r.report += fmt.Sprint(args...) }

// compare runs probes on the real kernel, and then in a node with a few seeds.
func compare(t testing.TB, probes []probe) {
	long.Only(t, "builds the simulated runtime")
	chosen := regexp.MustCompile(*only)
	probes = slices.DeleteFunc(probes, func(p probe) bool { return !chosen.MatchString(p.name) })
	// A worker must not touch the real kernel, since packages such as net remember what they found.
	if *realFile == "" {
		saveRealResults(t, probes)
	}
	clustertest.RunN(t, 3, func(c *clustertest.Cluster) {
		var want []string
		must0(json.Unmarshal(must(os.ReadFile(*realFile)), &want))
		c.Client("simulated", func() error {
			var differences []string
			for i, p := range probes {
				if want[i] == skip {
					continue
				}
				if got := p.runIn(fmt.Sprint("/tmp/probe-", i)); got != want[i] && p.differs == "" {
					differences = append(differences, p.name+", "+firstDifference(want[i], got))
				}
			}
			if len(differences) > 0 {
				clustertest.Fail("the kernels agree", "%d differences\n%s", len(differences), strings.Join(differences, "\n"))
			}
			return nil
		})
	})
}

func saveRealResults(t testing.TB, probes []probe) {
	root := must(os.MkdirTemp("", "probes")) // shorter than t.TempDir, for the names of Unix sockets
	t.Cleanup(func() { os.RemoveAll(root) })
	defer os.Chdir(must(os.Getwd()))
	defer syscall.Umask(syscall.Umask(0o022))
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a finalizer would close a file whose descriptor is in use
	var results []string
	for i, p := range probes {
		results = append(results, p.runIn(filepath.Join(root, fmt.Sprint(i))))
		if *only != "" {
			t.Logf("%s: %s", p.name, results[i])
		}
	}
	file := filepath.Join(root, "results.json")
	require.NoError(t, os.WriteFile(file, must(json.Marshal(results)), 0o644))
	require.NoError(t, flag.Set("real", file))
	t.Cleanup(func() { *realFile = "" })
}

func (p probe) runIn(dir string) (result string) {
	must0(os.Mkdir(dir, 0o755))
	must0(os.Chdir(dir))
	dir = must(os.Getwd())
	return strings.ReplaceAll(p.run(dir), dir, "DIR")
}

// firstDifference shows the first line in which two results differ, after the lines that lead to it.
func firstDifference(real, simulated string) string {
	a := append(strings.Split(real, "\n"), "(the end)")
	b := append(strings.Split(simulated, "\n"), "(the end)")
	i := 0
	for a[i] == b[i] {
		i++
	}
	text := fmt.Sprintf("line %d:", i+1)
	for _, line := range a[max(0, i-8):i] {
		text += "\n    both:      " + line
	}
	return text + "\n    real:      " + a[i] + "\n    simulated: " + b[i]
}

// show formats values for a result. An error is reduced to its errno, if it has one.
func show(values ...any) string {
	words := make([]string, len(values))
	for i, v := range values {
		err, _ := v.(error)
		if errno, ok := errors.AsType[syscall.Errno](err); ok {
			v = errno
		}
		if b, ok := v.([]byte); ok {
			v = fmt.Sprintf("%q", b)
		}
		words[i] = fmt.Sprint(v)
	}
	return strings.Join(words, " ")
}

func must[T any](v T, err error) T {
	must0(err)
	return v
}

func must0(err error) {
	if err != nil {
		panic(err)
	}
}

// errOf returns only the error of a call.
func errOf[T any](_ T, err error) error { return err }
