package tests

import (
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// BenchmarkHunt runs five-server Raft clusters with ten clients under crashes, loss and partitions. Like a hunt, it
// checks all invariants and linearizability. It reports virtual seconds per second on one core. raft-wan is a realistic
// load. raft-hunt is as dense as possible, with clients that hardly pause, bursts of crashes and a partition half of
// the time. "compacting" is raft-hunt with snapshots.
func BenchmarkHunt(b *testing.B) {
	for _, c := range []struct {
		name, study string
		set         []string
	}{
		{"raft-wan", "raft-wan", nil},
		{"raft-hunt", "raft-hunt", []string{"clients.count=10"}},
		{"compacting", "raft-hunt", []string{"clients.count=10", "params.snapshot-every=100"}},
	} {
		b.Run(c.name, func(b *testing.B) {
			s, _, err := experiments.Catalog().Open(c.study, c.set...)
			if err != nil {
				b.Fatal(err)
			}
			benchmarkHunt(b, s)
		})
	}
}

func benchmarkHunt(b *testing.B, s *scenario.Scenario) {
	defer debug.SetGCPercent(debug.SetGCPercent(500)) // as the command does
	b.ReportAllocs()
	virtual, events, seed := time.Duration(0), uint64(0), uint64(0)
	for b.Loop() {
		seed++
		p, err := s.Plan(seed)
		if err != nil {
			b.Fatal(err)
		}
		o, err := p.Execute(scenario.Execution{Quick: true})
		if err != nil {
			b.Fatal(err)
		}
		if scenario.Failed(o.Verdict()) {
			b.Fatalf("seed %d: %v", seed, o.Verdicts)
		}
		virtual += time.Duration(o.Result.Now)
		events += o.Result.Events
	}
	b.ReportMetric(virtual.Seconds()/b.Elapsed().Seconds(), "virtual-s/s")
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(events), "ns/event")
}

// BenchmarkSweep compares the runs of a sweep with the floor: the same protocol, clients and crash without any observer or
// property. The two alternate, so that the ratio holds on a busy machine. It leaves out the sweep's tables and plots.
func BenchmarkSweep(b *testing.B) {
	for _, store := range []string{"raft", "primary-backup", "quorum"} {
		b.Run(store, func(b *testing.B) {
			s, _, err := experiments.Catalog().Open(store, "faults[]={crash: leader}")
			require.NoError(b, err)
			benchmarkSweep(b, s)
		})
	}
}

func benchmarkSweep(b *testing.B, s *scenario.Scenario) {
	defer debug.SetGCPercent(debug.SetGCPercent(500)) // as the command does
	var floor, measured time.Duration
	var events, seed uint64
	for b.Loop() {
		seed++
		began := b.Elapsed()
		bare := runBare(b, s, seed)
		floor += b.Elapsed() - began

		began = b.Elapsed()
		p, err := s.Plan(seed)
		require.NoError(b, err)
		o, err := p.Execute(scenario.Execution{Lean: true, Sweep: s})
		require.NoError(b, err)
		measured += b.Elapsed() - began

		require.Equal(b, o.Result.Digest, bare.Digest, "the floor must be the same run")
		events += bare.Events
	}
	b.ReportMetric(float64(floor)/float64(events), "floor-ns/event")
	b.ReportMetric(float64(measured)/float64(events), "ns/event")
	b.ReportMetric(float64(measured)/float64(floor), "x-floor")
}

// runBare runs a seed without observers and properties.
func runBare(b *testing.B, s *scenario.Scenario, seed uint64) *sim.Result {
	p, err := s.Plan(seed)
	require.NoError(b, err)
	config := p.Config
	config.Observers = nil
	config.Properties = nil
	w, err := sim.New(config)
	require.NoError(b, err)
	return w.Run()
}
