package raft

import (
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Stats holds a server's counters for the current incarnation.
type Stats struct {
	Campaigns   int // elections started
	Elections   int // elections won
	Messages    int // messages sent to other servers
	Replication int // messages that carried entries or acknowledged them
	Proposals   int // entries appended as leader
	Rejections  int // messages of the leader that did not fit a follower's log

	Commits        int           // commands committed as leader
	Latency        time.Duration // total time from proposal to commit over all Commits, on the server's clock
	LatencySquared float64       // sum of the squared latencies, in ns^2
}

// Add returns the sum of two incarnations' counters.
func (s Stats) Add(t Stats) Stats {
	s.Campaigns += t.Campaigns
	s.Elections += t.Elections
	s.Messages += t.Messages
	s.Replication += t.Replication
	s.Proposals += t.Proposals
	s.Rejections += t.Rejections
	s.Commits += t.Commits
	s.Latency += t.Latency
	s.LatencySquared += t.LatencySquared
	return s
}

// recordCommit records a command that was committed the given time after its proposal.
func (s *Stats) recordCommit(after time.Duration) {
	s.Commits++
	s.Latency += after
	s.LatencySquared += float64(float64(after) * float64(after)) // the outer conversion prevents a fused multiply-add
}

// counters holds the servers' counters.
type counters struct {
	Stats
	term            Term  // the highest term
	committed       Index // the highest commit index
	withUncommitted int   // servers that do not know their whole log to be committed
	unacknowledged  int   // messages with entries that await a reply
	reconfigured    int   // servers that have seen a change of membership
}

// counting declares how the metrics are computed: the counters of all incarnations are summed, and measures derives the
// metrics from those sums.
func counting(p Params, servers int) declare.Counting[counters] {
	return declare.Counting[counters]{
		Means:    true,
		Add:      func(sum *counters, incarnation declare.Life) { addIncarnation(sum, incarnation, servers) },
		Measures: func(c *declare.Period[counters]) []declare.Measure { return measures(c, p, servers) },
	}
}

// addIncarnation adds the counters of one incarnation of a server, from its start until its crash or until now, to sum.
func addIncarnation(sum *counters, incarnation declare.Life, servers int) {
	server, ok := incarnation.Process.(*Process)
	if !ok {
		return // not a Raft server
	}
	sum.Stats = sum.Add(server.Stats())
	sum.term = max(sum.term, server.Term())
	sum.committed = max(sum.committed, server.Committed())
	if server.members().index > 0 {
		sum.reconfigured++
	}
	if server.Last() != server.Committed() {
		sum.withUncommitted++
	}
	// Only a leader that has not crashed awaits replies.
	hasCrashed := incarnation.Over()
	if !server.Leader() || hasCrashed {
		return
	}
	for id := range sim.NodeID(servers) {
		if to, ok := incarnation.View.Process(id).(*Process); ok {
			sum.unacknowledged += server.UnderWay(to)
		}
	}
}

// measures returns Raft's metrics for a period of a run, from the servers' summed counters at its start and its end.
func measures(c *declare.Period[counters], p Params, servers int) []declare.Measure {
	// Replication counts the messages with entries, and their replies. Messages that were in flight at the start are
	// answered within the period. Those replies belong to earlier entries, so they are counted as sent before the start.
	c.Start.Replication += c.Start.unacknowledged
	proposals := func(s *counters) int { return s.Proposals }
	perEntry := c.Mean("messages per entry", "messages", proposals, func(s *counters) (part, whole float64) {
		return float64(s.Replication), float64(s.Proposals)
	})
	stats := c.Stats()
	// Theory predicts one AppendEntries and one reply per follower for each entry. That holds only without batching,
	// with fixed members, and if nothing is resent: no lost, duplicated or rejected messages, no crashes and a single term.
	noCrashes := true
	for id := range sim.NodeID(servers) {
		noCrashes = noCrashes && c.Up(id) && c.Incarnation(id) == 0
	}
	nothingResent := stats.Lost() == 0 && stats.Duplicated == 0 && c.End.Rejections == 0 && noCrashes && c.End.term == 1
	allCommitted := c.End.withUncommitted == 0 // otherwise some of the messages may be still to come
	if nothingResent && allCommitted && c.End.reconfigured == 0 && p.MaxBatch == 1 {
		perEntry.Expected = float64(2 * (servers - 1))
	}
	return []declare.Measure{
		c.Total("terms", "terms", func(s *counters) int { return int(s.term) }),
		c.Count("elections stood for", "elections", func(s *counters) int { return s.Campaigns }),
		c.Count("elections won", "elections", func(s *counters) int { return s.Elections }),
		c.Count("committed entries", "entries", func(s *counters) int { return int(s.committed) }),
		perEntry,
		// The time from the proposal of a command to its commit, on the leader's clock. In a run with observers,
		// commitWatch replaces this metric.
		c.Mean("commit latency", "ms", func(s *counters) int { return s.Commits }, func(s *counters) (part, whole float64) {
			return float64(s.Latency) / float64(time.Millisecond), float64(s.Commits)
		}).As(measure.KindLatency),
	}
}

// Failover returns the mean time, in seconds, from a leader crash at a random moment between two heartbeats until the
// next leader is elected. The shortest of the followers' timeouts, each uniform between ElectionMin and ElectionMax,
// starts when the last heartbeat arrives. On average that heartbeat was sent half an interval before the crash, and it
// took one delay. The votes then take a round trip, or two with Pre-Vote. Split votes are ignored. servers includes the learners,
// which start no election.
func (p Params) Failover(servers int, delay time.Duration) float64 {
	voters := servers
	if p.Learners != nil {
		voters -= len(*p.Learners)
	}
	timers := p.config(servers).withDefaults()
	low, high := timers.ElectionMin.Seconds(), timers.ElectionMax.Seconds()
	// The least of n uniform samples is on average 1/(n+1) of the way through the range, and n is voters-1.
	firstTimeout := low + (high-low)/float64(voters)
	messages := 3.0 // the heartbeat, the RequestVote and its reply
	if p.PreVote {
		messages += 2
	}
	return firstTimeout - timers.Heartbeat.Seconds()/2 + float64(messages*delay.Seconds())
}
