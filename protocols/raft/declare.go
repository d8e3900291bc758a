package raft

import (
	"errors"
	"time"

	"lightcone/internal/setup/voting"
	"lightcone/protocols/consensus"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Params are the parameters of "raft".
type Params struct {
	ElectionMin        time.Duration `yaml:"election-min" jsonschema:"description=shortest election timeout"`
	ElectionMax        time.Duration `yaml:"election-max" jsonschema:"description=longest election timeout"`
	Heartbeat          time.Duration `yaml:"heartbeat" jsonschema:"description=how often an idle leader sends a heartbeat"`
	PreVote            bool          `yaml:"pre-vote" jsonschema:"description=check that an election could be won before starting it (section 9.6)"`
	CheckQuorum        bool          `yaml:"check-quorum" jsonschema_description:"make a leader step down when it loses its majority, and make voters reject candidates while they hear from a leader (sections 6.2 and 4.2.3)"`
	MaxBatch           int           `yaml:"max-batch" jsonschema:"minimum=1,description=maximum entries per AppendEntries"`
	Window             int           `yaml:"window" jsonschema:"minimum=1,description=maximum non-empty AppendEntries or snapshot chunks in flight per follower and log writes in flight at the leader; 1 disables pipelining"`
	NoEntryAtTermStart bool          `yaml:"no-entry-at-term-start" jsonschema:"description=skip the empty entry that a new leader normally appends"`
	Reads              string        `yaml:"reads" jsonschema:"enum=log,enum=read-index,enum=lease,enum=local,enum=stale" jsonschema_description:"how a get is served; local (by the leader at once) and stale (by any server at once) may return old values"`
	FollowerReads      bool          `yaml:"follower-reads" jsonschema:"description=followers serve gets at a read index obtained from the leader"`
	DriftBound         int           `yaml:"drift-bound" jsonschema:"minimum=0,maximum=999999" jsonschema_description:"for leases: maximum drift of any clock from true time, in parts per million"`
	LeaseMargin        time.Duration `yaml:"lease-margin" jsonschema:"description=for leases: the lease ends this much sooner than the drift bound requires"`
	SnapshotEvery      int           `yaml:"snapshot-every" jsonschema:"minimum=0,description=applied entries between snapshots; 0 means no snapshots"`
	SnapshotKeep       int           `yaml:"snapshot-keep" jsonschema:"minimum=0,description=number of entries that stay in the log after a snapshot covers them; a leader also keeps those that a follower lacks which it has sent a snapshot"`
	SnapshotChunk      int           `yaml:"snapshot-chunk" jsonschema:"minimum=1,description=bytes per InstallSnapshot"`
	CatchUpRounds      int           `yaml:"catch-up-rounds" jsonschema:"minimum=1,description=number of rounds that a new server gets to catch up"`
	SessionExpiry      time.Duration `yaml:"session-expiry" jsonschema:"description=idle time after which a session expires; 0s means never"`
	Bug                string        `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`

	// The lists are pointers so that Params stays comparable.
	Learners *[]int    `yaml:"learners" jsonschema_description:"servers that start as learners, by node number: they receive the log, but do not vote and never lead"`
	Logs     *[]string `yaml:"logs" jsonschema_description:"the log that each server starts with, as the terms of its entries, such as [1 1 2, 1 1, 1 1 1]"`
	Terms    *[]int    `yaml:"terms" jsonschema_description:"with logs: the current term of each server; default: the earliest in which the logs can occur"`
}

func defaults() Params {
	return Params{ElectionMin: 150 * time.Millisecond, ElectionMax: 300 * time.Millisecond, Heartbeat: 50 * time.Millisecond,
		MaxBatch: 64, Window: 16, Reads: "log", SnapshotKeep: 16, SnapshotChunk: 4096, CatchUpRounds: 10}
}

func (p Params) config(servers int) Config {
	reads := ReadMode(p.Reads)
	if reads == "log" {
		reads = ReadLog
	}
	return Config{
		Servers: servers, ElectionMin: p.ElectionMin, ElectionMax: p.ElectionMax, Heartbeat: p.Heartbeat,
		PreVote: p.PreVote, CheckQuorum: p.CheckQuorum,
		MaxBatch: p.MaxBatch, Window: p.Window, NoEntryAtTermStart: p.NoEntryAtTermStart,
		Reads: reads, FollowerReads: p.FollowerReads, DriftBound: p.DriftBound, LeaseMargin: p.LeaseMargin,
		SnapshotEvery: p.SnapshotEvery, SnapshotKeep: p.SnapshotKeep, SnapshotChunk: p.SnapshotChunk,
		CatchUpRounds: p.CatchUpRounds, SessionExpiry: p.SessionExpiry, Bug: Bug(p.Bug),
	}
}

// Protocol declares "raft" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(defaults(), build, declare.Protocol{
		Name:       "raft",
		Leading:    []string{"terms", "commit latency", "committed entries", "messages per entry", "elections stood for", "elections won"},
		About:      "A leader-based replicated log with a key-value store on top (Ongaro and Ousterhout, 2014)",
		MaxNodes:   maxServers,
		Starter:    declare.Starter{Timers: []string{"election-min", "election-max", "heartbeat"}},
		Features:   features(),
		Operations: []string{AddServer, RemoveServer, AddLearner, ReplaceServer, Transfer},
		Roles:      []string{"leader", "follower", "candidate", "precandidate"},
		Serves:     true,
		Lies:       true,
		Bugs:       bugs(),
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	learners, errLearners := voting.Learners(p.Learners, nodes)
	cfg := p.config(nodes)
	cfg.Learners = learners
	given, errLogs := p.givenCluster(nodes)
	cfg.given = given
	servers, err := Factory(cfg)
	if err := errors.Join(declare.AtLeast("raft", 1, nodes), errLearners, errLogs, err); err != nil {
		return declare.Instance{}, err
	}
	return counting(p, nodes).Of(declare.Instance{
		New:        servers,
		Properties: consensus.Properties(nodes),
		Moments:    consensus.Moments(nodes),
		Serving:    func(v sim.View) bool { return consensus.Serving(v, nodes) },
		ServesAt:   consensus.ServesAt,
		State:      func(v sim.View) uint64 { return consensus.State(v, nodes) },
		Watch:      func() declare.Watcher { return &commitWatch{leaders: make([]proposals, nodes)} },
		Majority:   voting.Majority(nodes - len(learners)),
		Learners:   learners,
		Voters:     func(v sim.View) [][]sim.NodeID { return consensus.Voters(v, nodes) },
		Successor:  consensus.Successor,
		Leadership: func(v sim.View) (uint64, bool) { return consensus.Leadership(v, nodes) },
		Progress:   consensus.Progress(nodes, p.ElectionMin, p.ElectionMax),
		Promises:   promises(p),
		Stale:      p.Reads == string(ReadStale),
		Assumes:    p.assumptions(),
		Warnings:   p.warnings(),
	}), nil
}

// promises returns the consistency guarantees for clients. A planted bug violates guarantees but does not remove them
// from the list.
func promises(p Params) []string {
	if p.Reads == string(ReadLocal) || p.Reads == string(ReadStale) {
		return nil
	}
	return []string{"linearizable", "sequential", "causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}
}

// counted holds the servers' counters.
type counted struct {
	Stats
	term           Term  // the highest term
	committed      Index // the highest commit index
	behind         int   // servers that do not know their whole log to be committed
	unacknowledged int   // messages with entries that await a reply
}

func counting(p Params, servers int) declare.Counting[counted] {
	return declare.Counting[counted]{
		Means:    true,
		Add:      func(sum *counted, l declare.Life) { add(sum, l, servers) },
		Measures: func(c *declare.Period[counted]) []declare.Measure { return measures(c, p, servers) },
	}
}

func add(sum *counted, l declare.Life, servers int) {
	q, ok := l.Process.(*Process)
	if !ok {
		return
	}
	sum.Stats = sum.Add(q.Stats())
	sum.term, sum.committed = max(sum.term, q.Term()), max(sum.committed, q.Committed())
	if q.Last() != q.Committed() {
		sum.behind++
	}
	if !q.Leader() || l.Over() {
		return
	}
	for id := range sim.NodeID(servers) {
		if to, ok := l.View.Process(id).(*Process); ok {
			sum.unacknowledged += q.UnderWay(to)
		}
	}
}

func measures(c *declare.Period[counted], p Params, servers int) []declare.Measure {
	c.Start.Replication += c.Start.unacknowledged // their replies belong to entries from before the period
	proposals := func(s *counted) int { return s.Proposals }
	each := c.Mean("messages per entry", "messages", proposals, func(s *counted) (part, whole float64) {
		return float64(s.Replication), float64(s.Proposals)
	})
	stats := c.Stats()
	steady := stats.Lost() == 0 && c.End.behind == 0
	for id := range sim.NodeID(servers) {
		steady = steady && c.Up(id) && c.Incarnation(id) == 0
	}
	if steady && c.End.term == 1 && p.MaxBatch == 1 { // otherwise entries share messages or are resent
		each.Expected = float64(2 * (servers - 1))
	}
	return []declare.Measure{
		c.Total("terms", "terms", func(s *counted) int { return int(s.term) }),
		c.Count("elections stood for", "elections", func(s *counted) int { return s.Campaigns }),
		c.Count("elections won", "elections", func(s *counted) int { return s.Elections }),
		c.Count("committed entries", "entries", func(s *counted) int { return int(s.committed) }),
		each,
		// from the proposal of a command to its commit, on the leader's clock; in an observed run, commitWatch replaces it
		c.Mean("commit latency", "ms", func(s *counted) int { return s.Commits }, func(s *counted) (part, whole float64) {
			return float64(s.Latency) / float64(time.Millisecond), float64(s.Commits)
		}).As(measure.KindLatency),
	}
}
