package command

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// repeated joins n lines that a function returns.
func repeated(n int, line func(i int) string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(line(i) + "\n")
	}
	return text.String()
}

// growingInputs holds commands on a scenario of any size, each with its large size.
var growingInputs = []struct {
	name, command string
	size          int
	scenario      func(n int) string
}{
	{"listed values", "sweep", 1000, func(n int) string {
		return "protocol: idle\nnodes: 2\nduration: 20ms\nseeds: 2\nvary:\n  network.latency:\n" +
			repeated(n, func(i int) string { return fmt.Sprintf("    - %dus", i+1) })
	}},
	{"cases", "sweep", 500, func(n int) string {
		return "protocol: pingpong\nnodes: 2\nduration: 20ms\nseeds: 3\nvary:\n  c:\n    cases:\n" +
			repeated(n, func(i int) string { return fmt.Sprintf("      case%d: {network.loss: %.4f}", i, 0.0002*float64(i)) })
	}},
	{"faults", "hunt", 300, func(n int) string {
		return "protocol: quorum\nnodes: 3\nparams: {read: 1, write: 1}\nchecks: [linearizable]\nduration: 3s\nnetwork: 1ms..20ms\n" +
			"clients: {count: 3, timeout: 200ms, workload: {think: 20ms, keys: {count: 2}}}\nfaults:\n" +
			repeated(n, func(i int) string {
				return fmt.Sprintf("  - {kind: pause, node: %d, at: %dms, for: 3ms}", i%3, 10+i*2900/n)
			})
	}},
}

// BenchmarkGrowth reports how many times longer a command takes for a large scenario than for a tenth of it.
func BenchmarkGrowth(b *testing.B) {
	for _, in := range growingInputs {
		b.Run(in.name, func(b *testing.B) {
			var elapsed [2]time.Duration
			for b.Loop() {
				for i, n := range []int{in.size / 10, in.size} {
					b.Chdir(b.TempDir())
					require.NoError(b, os.WriteFile("a.yaml", []byte(in.scenario(n)), 0o644))
					start := time.Now()
					code, _, errs := lightcone(b, in.command, "a.yaml", "--workers", "1")
					elapsed[i] += time.Since(start)
					require.Contains(b, []int{exitPass, exitFailed}, code, errs)
				}
			}
			b.ReportMetric(elapsed[1].Seconds()/float64(b.N), "s/large")
			b.ReportMetric(float64(elapsed[1])/float64(elapsed[0]), "large/tenth")
		})
	}
}
