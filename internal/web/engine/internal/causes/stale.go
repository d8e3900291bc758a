package causes

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/runlog"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Kind is a reason why a read missed a write.
type Kind int

// The kinds.
const (
	Unknown         Kind = iota
	LostInFailover       // the new leader never had the write
	DeposedLeader        // the server that responded had been replaced as the leader
	LaggingReplica       // the server that responded was no leader, and did not have the write yet
	LaterTimestamp       // an older write won by its timestamp
	DisjointQuorums      // no replica that the read asked had the write yet
	TwoLeaders           // the server that acknowledged the write had been replaced as the leader
)

// Cause is why a read missed a write.
type Cause struct {
	Kind   Kind
	Clause string // "" if the kind is unknown
}

// OfStaleRead explains why one operation of a run's history, a read, missed another. name names a write in a sentence.
func (w *Watch) OfStaleRead(o *scenario.Outcome, read, write int, name func(check.Op) string) Cause {
	// A planted bug, a liar or a damaged disk can imitate any of the causes.
	if w.losesData || w.liars != nil || HasPlantedBug(o.Plan.Scenario) || len(w.responses) != len(o.History) {
		return Cause{}
	}
	s := staleRead{Watch: w, run: o, read: &o.History[read], write: &o.History[write], name: name}
	s.reader = w.responses[read]
	s.writer = w.responses[write]
	if params, ok := o.Plan.Scenario.Params.(*quorum.Params); ok {
		return s.inQuorumStore(params)
	}
	return s.inStoreWithLeader()
}

// staleRead is a read with the write that it missed, and the servers that responded to them.
type staleRead struct {
	*Watch
	run            *scenario.Outcome
	read, write    *check.Operation
	reader, writer response
	name           func(check.Op) string
}

func (s staleRead) inQuorumStore(p *quorum.Params) Cause {
	missed, isStamped := s.stamps[written{s.write.Op.Key, s.write.Op.Value}]
	seen, isSeenStamped := s.stamps[written{s.read.Op.Key, s.read.Result.Value}]
	if !isStamped {
		return Cause{}
	}
	if isSeenStamped && seen.first > missed.last {
		older := check.Op{Kind: check.Put, Key: s.read.Op.Key, Value: s.read.Result.Value}
		return Cause{LaterTimestamp, fmt.Sprintf("the older %s has the later timestamp, since the clocks differ, so last-write-wins discards the %s",
			s.name(older), s.name(s.write.Op))}
	}
	wouldWin := !s.read.Result.Found || isSeenStamped && seen.last < missed.first
	replicas := cmp.Or(p.Replicas, s.servers)
	hasCounts := p.Votes == nil && p.ReadLevel == "" && p.WriteLevel == "" && p.Read > 0 && p.Write > 0
	if wouldWin && hasCounts && p.Read+p.Write <= replicas {
		return Cause{DisjointQuorums, fmt.Sprintf("the read at %s heard only from replicas that did not have the %s yet, since the quorums need not overlap: R + W = %d ≤ N = %d",
			overview.Roughly(s.read.Invoke), s.name(s.write.Op), p.Read+p.Write, replicas)}
	}
	return Cause{}
}

func (s staleRead) inStoreWithLeader() Cause {
	takeovers := slices.DeleteFunc(s.log.Takeovers(), func(t runlog.Takeover) bool { return t.At > s.read.Return })
	if len(takeovers) == 0 || s.reader.server == sim.Nobody || s.writer.server == sim.Nobody {
		return Cause{}
	}
	latest := takeovers[len(takeovers)-1]
	write := s.name(s.write.Op)
	reader := s.reader.server
	leadsNow := reader == latest.Node && s.reader.role == s.leadingRole
	hasLed := slices.ContainsFunc(takeovers, func(t runlog.Takeover) bool { return t.Node == reader && t.At < latest.At })
	switch {
	case leadsNow && reader != s.writer.server && s.writer.role == s.leadingRole && latest.At <= s.write.Invoke:
		return Cause{TwoLeaders, fmt.Sprintf("two servers were %s at once: %v acknowledged the %s although %v had replaced it",
			s.leadingRole, s.writer.server, write, reader)}
	// In a store whose replicas all answer reads, a new leader may answer before it has applied its log.
	case leadsNow && reader != s.writer.server && LostWrites(s.run) > 0 && !s.run.Plan.Instance.Stale:
		return Cause{LostInFailover, fmt.Sprintf("the failover lost the %s: %v acknowledged it, but %v took over without it, so waiting would not help",
			write, s.writer.server, reader)}
	case !leadsNow && hasLed && s.reader.role == s.leadingRole && s.writer.server == latest.Node:
		return Cause{DeposedLeader, fmt.Sprintf("%v answered a read although %v had replaced it as %s, so it missed the %s",
			reader, latest.Node, s.leadingRole, write)}
	case s.reader.role != s.leadingRole && s.reader.role != "" && s.writer.server == latest.Node && latest.At < s.write.Invoke:
		return Cause{LaggingReplica, fmt.Sprintf("%v answered a read from its own copy, which the %s had not reached yet", reader, write)}
	}
	return Cause{}
}

// LostWrites returns the number of acknowledged writes that a store with a primary has lost in a run.
func LostWrites(o *scenario.Outcome) int {
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == declare.WritesLost && m.Value > 0 })
	if i < 0 || !o.Plan.Instance.MeasuresDamage {
		return 0
	}
	return int(o.Measures[i].Value)
}

// OfLostWrites returns a sentence if a failover has lost writes, and otherwise "".
func (w *Watch) OfLostWrites(o *scenario.Outcome) string {
	lost := LostWrites(o)
	failovers := len(w.log.Takeovers()) - 1
	if lost == 0 || failovers < 1 || w.losesData {
		return ""
	}
	subject := "The failover"
	if failovers > 1 {
		subject = "The failovers"
	}
	return subject + " lost " + document.Counting(lost, "acknowledged write") + "."
}

// HasPlantedBug reports whether a scenario turns on a bug of its protocol.
func HasPlantedBug(s *scenario.Scenario) bool {
	v := s.Document().Given("params.bug")
	return v != nil && slices.ContainsFunc(s.Declaration().Bugs, func(b declare.Bug) bool { return b.Name == v.Raw })
}
