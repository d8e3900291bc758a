package raft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// serialDisk performs the writes of each node one after another. A crash loses every write in flight.
type serialDisk struct {
	latency [3]time.Duration
	idle    [3]sim.Time // when the last write of each node completes
}

func (d *serialDisk) Latency(now sim.Time, id sim.NodeID, _ string, _ any, _ *sim.Rand) time.Duration {
	d.idle[id] = max(d.idle[id], now).Add(d.latency[id])
	return d.idle[id].Sub(now)
}

func (*serialDisk) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return sim.WriteGone }

// windowStage is a stage of three servers whose script crashes one of them at a chosen moment.
type windowStage struct {
	*stage
	disk      *serialDisk
	late      time.Duration // how long after that moment the crash comes
	staleRead bool          // a get missed a put that had been acknowledged before the get began
}

const write = 2 * ms // the latency of a disk, unless a script changes it

// until runs until a condition holds or a property is violated.
func (s *stage) until(cond func() bool) {
	s.t.Helper()
	for end := s.w.Now().Add(5 * time.Second); s.w.Err() == nil && !cond(); s.run(ms / 2) {
		require.Less(s.t, s.w.Now(), end, "the script waits for something that does not happen")
	}
}

func (s *windowStage) crashAfter(d time.Duration, id sim.NodeID) {
	s.run(d + s.late)
	s.crash(id)
}

// campaign makes a server start one election, with only one voter reachable.
func (s *windowStage) campaign(id, voter sim.NodeID) {
	s.together(id, voter)
	s.stand(id)
}

// lead elects a server and waits until the voter has the leader's first entry.
func (s *windowStage) lead(id, voter sim.NodeID) {
	s.campaign(id, voter)
	s.until(func() bool { return s.server(id).Leader() && s.server(id).Committed() == s.server(id).Last() })
}

var crashWindows = []struct {
	bug           raft.Bug
	snapshotEvery int
	violates      string
	script        func(s *windowStage)
}{
	{raft.VoteBeforeDurable, 0, "election safety", func(s *windowStage) {
		s.campaign(0, 1)
		s.until(func() bool { return s.server(1).Term() == 1 })
		s.crashAfter(0, 1) // n1 is writing its vote for n0
		s.run(3 * hop)
		s.recover(1)
		s.campaign(2, 1)
	}},
	{raft.LeaderSkipsSync, 0, "every quorum holds the committed prefix", func(s *windowStage) {
		s.lead(0, 1)
		s.disk.latency[0] = 3 * hop // slower than a round trip to n1
		s.put(0, "1")
		s.until(func() bool { return s.server(0).Committed() == 2 })
		s.crashAfter(0, 0)
		s.recover(0)
	}},
	{raft.OwnVoteWrittenLate, 0, "one vote per term", func(s *windowStage) {
		s.campaign(0, 1)
		s.until(s.server(0).Leader)
		s.crashAfter(0, 0) // n0 has just won term 1
		s.recover(0)
		s.campaign(2, 0)
	}},
	{raft.SuffixCutLate, 0, "log matching", func(s *windowStage) {
		s.lead(0, 1)
		s.together(0)
		for range 3 {
			s.put(0, "never replicated")
		}
		s.lead(1, 2)
		s.together()
		s.until(func() bool { return s.server(0).Entry(2).Term == 2 })
		s.crashAfter(write, 0) // entry 2 is overwritten on disk; entries 3 and 4 are still there
		s.recover(0)
	}},
	{raft.SnapshotDataWrittenLate, 3, "linearizable", func(s *windowStage) {
		s.lead(0, 1)
		s.put(0, "1")
		put := s.put(0, "2")
		s.until(func() bool { r, ok := s.answer(put); return ok && r.Status == kv.OK })
		s.together()
		s.until(func() bool { return s.server(2).First() > 1 })
		s.crashAfter(2*write, 2) // the new term and the snapshot's index are durable; its data is not
		s.recover(2)
		s.lead(2, 1)
		get := s.get(2)
		s.run(5 * hop)
		r, ok := s.answer(get)
		require.True(s.t, ok && r.Status == kv.OK)
		s.staleRead = r.Result.Value != "2"
	}},
	{raft.TailCopiedLate, 3, "every quorum holds the committed prefix", func(s *windowStage) {
		s.lead(0, 1)
		for range 5 {
			s.put(0, "1")
		}
		s.until(func() bool { return s.server(1).First() > 1 })
		s.crashAfter(2*write, 1) // n1 has acknowledged entries 4 and 5, and its compacted log ends at 3
		s.recover(1)
	}},
}

// Each bug violates a property if the crash falls within its window. The same script is safe without the bug, and it is
// safe with the bug if the crash comes 10 ms later.
func TestCrashWindows(t *testing.T) {
	for _, w := range crashWindows {
		t.Run(string(w.bug), func(t *testing.T) {
			violated := func(bug raft.Bug, late time.Duration) string {
				disk := &serialDisk{latency: [3]time.Duration{write, write, write}}
				cfg := raft.Config{Servers: 3, SnapshotEvery: w.snapshotEvery, Bug: bug}
				s := &windowStage{stage: play(t, cfg, func(c *sim.Config) { c.Disk = disk }), disk: disk, late: late}
				w.script(s)
				s.run(3 * time.Second)
				if s.staleRead {
					return "linearizable"
				}
				return s.violated()
			}
			require.Equal(t, w.violates, violated(w.bug, 0))
			require.Empty(t, violated("", 0), "without the bug")
			require.Empty(t, violated(w.bug, 10*ms), "with a crash after the window")
		})
	}
}
