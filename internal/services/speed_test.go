//go:build linux

package services_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// BenchmarkBesideSimPy runs two systems alternately with the command and with SimPy. It counts all of the command's CPU
// time, but only the simulation time for SimPy, which gets a twentieth of the requests. PYTHON names an interpreter
// that has SimPy.
func BenchmarkBesideSimPy(b *testing.B) {
	python, command := cmp.Or(os.Getenv("PYTHON"), "python3"), filepath.Join(b.TempDir(), "lightcone")
	if exec.Command(python, "-c", "import simpy").Run() != nil {
		b.Skip(python, "has no SimPy")
	}
	require.NoError(b, exec.Command("go", "build", "-o", command, "lightcone/cmd/lightcone").Run())
	for _, c := range []struct {
		system   string
		requests int
	}{{"mm1", 10_000_000}, {"tree", 500_000}} {
		b.Run(c.system, func(b *testing.B) {
			var ours, theirs, most float64
			for b.Loop() {
				out, err := exec.Command(python, "testdata/speed/peer.py", c.system, strconv.Itoa(c.requests/20)).Output()
				require.NoError(b, err)
				var want, took float64
				_, err = fmt.Sscan(string(out), &want, &took)
				require.NoError(b, err)
				latency, seconds, mb := swept(b, command, c.system, c.requests)
				require.InEpsilon(b, want, latency, 0.06, "the models are the same")
				ours, theirs, most = ours+seconds, theirs+20*took, max(most, mb)
			}
			_, _, few := swept(b, command, c.system, c.requests/10)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(b.N*c.requests)/ours, "requests/s")
			b.ReportMetric(theirs/ours, "x-SimPy")
			b.ReportMetric(most, "MB")
			b.ReportMetric(few, "MB-of-a-tenth")
		})
	}
}

// swept returns the mean latency of one run, its CPU seconds, and its peak memory use.
func swept(b *testing.B, command, system string, requests int) (latency, seconds, mb float64) {
	dir := filepath.Join(b.TempDir(), "out")
	cmd := exec.Command(command, "sweep", "testdata/speed/"+system+".yaml", "--seeds", "1", "--out", dir,
		"--set", `measure=["latency, mean"]`, "--set", "clients.workload.operations="+strconv.Itoa(requests))
	out, err := cmd.CombinedOutput()
	require.NoError(b, err, "%s", out)
	file, err := os.Open(filepath.Join(dir, "summary.csv"))
	require.NoError(b, err)
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	require.NoError(b, err)
	latency, err = strconv.ParseFloat(rows[len(rows)-1][slices.Index(rows[0], "mean")], 64)
	require.NoError(b, err)
	state := cmd.ProcessState
	return latency, (state.UserTime() + state.SystemTime()).Seconds(), float64(state.SysUsage().(*syscall.Rusage).Maxrss) / 1e3
}
