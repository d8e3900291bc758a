package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// shortLogs is a LAN that drops all entries sent to n3 and higher, so those servers hear the leader but can never be
// elected. The response to a vote request is delayed by the voter's disk write.
type shortLogs struct{ latency, spread, write time.Duration }

func (s shortLogs) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if p.From == p.To {
		return append(dst, sim.Copy{})
	}
	delay := r.Duration(s.latency-s.spread, s.latency+s.spread)
	if m, ok := p.Message.(raft.AppendEntries); ok && p.To >= 3 && len(m.Entries) > 0 {
		return append(dst, sim.Copy{Cause: sim.Loss})
	}
	if _, ok := p.Message.(raft.RequestVoteReply); ok {
		return append(dst, sim.Copy{Delay: delay + s.write})
	}
	return append(dst, sim.Copy{Delay: delay})
}

// replace returns how long five servers on a LAN have no leader after their leader crashes. Two of the four survivors
// have logs that are too short.
func replace(t *testing.T, seed uint64, shortest, longest time.Duration, lan shortLogs) time.Duration {
	servers, err := raft.Factory(raft.Config{Servers: 5, ElectionMin: shortest, ElectionMax: longest, Heartbeat: shortest / 2})
	require.NoError(t, err)
	r := sim.NewRand(seed, 16)
	crash := sim.Time(2*time.Second) + sim.Time(r.Float64()*float64(shortest/2))
	// n1 and n2 start slightly later, or equal timeouts would split votes forever; n3 and n4 start after the election
	start := [5]sim.Time{0, sim.Time(100 * ms), sim.Time(110 * ms), sim.Time(1500 * ms), sim.Time(1500 * ms)}
	var faults sim.Schedule
	for id := sim.NodeID(1); id < 5; id++ {
		faults = append(faults, sim.At{Time: 0, Action: sim.Crash{Node: id}})
	}
	for id := sim.NodeID(1); id < 5; id++ {
		faults = append(faults, sim.At{Time: start[id], Action: sim.Recover{Node: id}})
	}
	w, err := sim.New(sim.Config{Seed: seed, Nodes: 5, New: servers, Network: lan, Faults: []sim.Fault{faults}})
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.RunUntil(crash))
	leader := sim.NodeID(0)
	for !w.View().Process(leader).(*raft.Process).Leader() {
		leader++
	}
	require.Less(t, leader, sim.NodeID(3))
	require.Zero(t, w.View().Process(3).(*raft.Process).Last(), "n3 has nothing in its log")
	require.NoError(t, w.Act(sim.Crash{Node: leader}))
	var next won
	w.Observe(&next)
	limit := crash.Add(20 * time.Second)
	for next.term == 0 && w.Now() < limit {
		require.NoError(t, w.RunUntil(w.Now().Add(50*ms)))
	}
	if next.term == 0 {
		next.at = limit
	}
	return next.at.Sub(crash)
}

// The medians match figure 16 of the Raft paper, which was measured on an unpublished network. Two parameters are
// calibrated. The 150-155 ms curve sets how the broadcast time of about 15 ms divides into latency (2.5 ms) and writing
// a vote (10 ms). The 150-151 ms curve sets the spread of the latency, which does not affect the other curves (±1.3 ms;
// with no spread, the median is 3.4 s). The 150-300 and 150-150 ms curves then match the published ones. A candidate's
// own write must be modeled as concurrent with its requests, not before them as in package raft; otherwise a range of 5
// ms could never elect a leader.
func TestElectionTimeOnALAN(t *testing.T) {
	lan := shortLogs{2500 * time.Microsecond, 1300 * time.Microsecond, 10 * ms}
	tests := []struct {
		shortest, longest time.Duration
		want              time.Duration // 0: more than 10 s
	}{
		{150 * ms, 155 * ms, 287 * ms},
		{150 * ms, 150 * ms, 0},
		{150 * ms, 151 * ms, 1200 * ms},
		{150 * ms, 300 * ms, 171 * ms},
	}
	n := 200
	switch {
	case tier.IsFull():
		n = 2000
	case long.Brief():
		n = 10
	}
	for _, tt := range tests {
		var times []float64
		for seed := range uint64(n) {
			times = append(times, replace(t, seed, tt.shortest, tt.longest, lan).Seconds()*1000)
		}
		s := summarize(times)
		lo, hi := s.band(.5)
		t.Logf("%v-%v: %v", tt.shortest, tt.longest, s)
		if tt.want == 0 {
			require.Greater(t, s.p50, 10_000.0)
			continue
		}
		want := float64(tt.want / ms)
		require.True(t, lo*.9 <= want && want <= hi*1.1, "%v-%v: the median is %.0f ms, between %.0f and %.0f; want %v", tt.shortest, tt.longest, s.p50, lo, hi, tt.want)
	}
}
