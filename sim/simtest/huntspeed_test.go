//go:build unix

package simtest

import (
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/published"
	"lightcone/sim"
)

// BenchmarkHuntSpeed compares the runs of a hunt with plain runs of the same protocol, which have the same properties and as
// many handlers, but no faults and no strict mode. It counts only handlers, since the adversary's own events test nothing.
func BenchmarkHuntSpeed(b *testing.B) {
	const runs = 1000
	defer runtime.KeepAlive(ballast()) // as in Hunt
	for _, bug := range published.Bugs() {
		if bug.Name != "paxos" && bug.Name != "vr-transfer" && bug.Name != "kip-279" { // one for each protocol
			continue
		}
		h, err := newHunt(&fakeT{name: "TestHunt"}, bug.Fixed, HuntOptions{Serial: true}, harness.Request{Runs: runs})
		require.NoError(b, err)
		hunt := func() (handlers []uint64) {
			for tried := range h.search().Seeds(b.Context(), h.seeds()) {
				require.NoError(b, tried.Err)
				handlers = append(handlers, handlersOf(attemptOf(tried.Outcome).res))
			}
			return handlers
		}
		b.Run(bug.Name+"/hunt", func(b *testing.B) { reportSpeed(b, hunt) })
		b.Run(bug.Name+"/plain", func(b *testing.B) {
			lengths := hunt()
			reportSpeed(b, func() []uint64 { return plainRuns(b, bug.Fixed, lengths) })
		})
	}
}

func handlersOf(r *sim.Result) uint64 { return r.Stats.Delivered + r.Stats.Timeouts }

// plainRuns makes a run of each length, and returns the number of handlers in each.
func plainRuns(b *testing.B, cfg sim.Config, lengths []uint64) (handlers []uint64) {
	for _, length := range lengths {
		cfg.Seed++
		w, err := sim.New(cfg)
		require.NoError(b, err)
		w.Steps(uint64(cfg.Nodes) + length)
		w.Close()
		handlers = append(handlers, handlersOf(w.Result()))
	}
	return handlers
}

// reportSpeed measures a function that makes some runs, and returns the number of handlers in each.
func reportSpeed(b *testing.B, run func() []uint64) {
	b.ReportAllocs()
	var total uint64
	var used time.Duration
	for b.Loop() {
		start := cpuTime(b)
		for _, handlers := range run() {
			total += handlers
		}
		used += cpuTime(b) - start
	}
	b.ReportMetric(float64(total)/float64(b.N), "handlers/op")
	b.ReportMetric(float64(total)/used.Seconds(), "handlers/cpu-s")
}
