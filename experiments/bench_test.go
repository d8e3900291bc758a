package experiments

import (
	"runtime/debug"
	"testing"
	"time"

	"lightcone/experiments/scenario"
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
			s, _, err := Catalog().Open(c.study, c.set...)
			if err != nil {
				b.Fatal(err)
			}
			benchmarkHunt(b, s)
		})
	}
}

func benchmarkHunt(b *testing.B, s *scenario.Scenario) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // as the command does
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
