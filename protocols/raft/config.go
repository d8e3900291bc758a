package raft

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/internal/exercise/given/raftlogs"
	"lightcone/internal/setup/voting"
	"lightcone/sim"
)

// Config configures a cluster and must be the same on all its servers. Zero fields take the stated defaults.
type Config struct {
	Servers int          // nodes 0 to Servers-1 are servers, whether or not they are members; at most 64
	Voters  []sim.NodeID // the initial configuration; nil means all servers except the Learners

	// Learners start as members that receive the log but have no vote (§4.2.1).
	Learners []sim.NodeID

	// ElectionQuorum and CommitQuorum are the numbers of voters that elect a leader and that commit an entry, including
	// the leader. The default is a majority. ElectionQuorum must exceed half of the voters, and the sum must exceed their
	// number. If either is set, the leader refuses changes of membership.
	ElectionQuorum int
	CommitQuorum   int

	ElectionMin time.Duration // each reset samples an election timeout from [ElectionMin, ElectionMax]; default 150ms
	ElectionMax time.Duration // default twice ElectionMin
	Heartbeat   time.Duration // heartbeat interval of an idle leader; default a third of ElectionMin
	PreVote     bool          // check that an election could be won before starting it (§9.6)
	CheckQuorum bool          // a leader without a commit quorum steps down (§6.2), and voters that hear from a leader reject candidates (§4.2.3)

	MaxBatch           int  // maximum entries per AppendEntries; default 64; 1 disables batching
	Window             int  // maximum non-empty AppendEntries, or snapshot chunks, in flight per follower, and the leader's log writes in flight; default 16; 1 disables pipelining (§10.2.2)
	NoEntryAtTermStart bool // omit a new leader's empty entry (§6.4), which would mask §3.6.2; reads then wait for the term's first command

	Reads         ReadMode      // how a Get is served (§6.4)
	FollowerReads bool          // followers also serve Gets, at a read index obtained from the leader
	DriftBound    int           // for ReadLease: every clock's rate is within DriftBound parts per million of true time
	LeaseMargin   time.Duration // for ReadLease: the lease ends this much sooner than the drift bound requires

	SnapshotEvery int           // applied entries between snapshots (§5.1.2); 0 means none by count
	SnapshotBytes int           // bytes of applied entries between snapshots, by sim.SizeOf for a proposal, or half the latest snapshot's size if that is more (§5.1.2); 0 means none by size
	SnapshotKeep  int           // entries before a snapshot that stay in the log, for followers that are only slightly behind
	SnapshotChunk int           // bytes per InstallSnapshot; default 4096
	CatchUpRounds int           // rounds that a new server gets to catch up, or it is not added (§4.2.1); default 10
	SessionExpiry time.Duration // idle time after which a session expires; 0 means never

	Bug Bug // the bug to plant, if any

	given *raftlogs.Cluster // the state to start from; nil for empty logs
}

// ReadMode says how a leader serves a Get.
type ReadMode string

// The ways to serve a Get.
const (
	ReadLog   ReadMode = ""           // as an entry of the log
	ReadIndex ReadMode = "read-index" // from the state machine, once a commit quorum has confirmed the leadership
	ReadLease ReadMode = "lease"      // from the state machine, while a clock-based lease holds
	ReadLocal ReadMode = "local"      // from the state machine immediately; unsafe, because the result may be stale
	ReadStale ReadMode = "stale"      // like ReadLocal, but on any server, also one without a leader, as in ZooKeeper
)

// withDefaults fills in the defaults.
func (c Config) withDefaults() Config {
	if c.ElectionMin == 0 {
		c.ElectionMin = 150 * time.Millisecond
	}
	if c.ElectionMax == 0 {
		c.ElectionMax = 2 * c.ElectionMin
	}
	if c.Heartbeat == 0 {
		c.Heartbeat = c.ElectionMin / 3
	}
	if c.Voters == nil {
		c.Voters = voting.Voters(c.Servers, c.Learners)
	}
	if c.Bug == DisjointQuorums && c.CommitQuorum == 0 {
		c.CommitQuorum = c.largestDisjointCommitQuorum()
	}
	c.MaxBatch = cmp.Or(c.MaxBatch, 64)
	c.Window = cmp.Or(c.Window, 16)
	c.SnapshotChunk = cmp.Or(c.SnapshotChunk, 4096)
	c.CatchUpRounds = cmp.Or(c.CatchUpRounds, 10)
	return c
}

// takesSnapshots reports whether a server ever compacts its log.
func (c Config) takesSnapshots() bool { return c.SnapshotEvery != 0 || c.SnapshotBytes != 0 }

// Validate reports every problem with the configuration.
func (c Config) Validate() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf("raft: Config."+format, args...)) }
	if c.Servers < 1 || c.Servers > maxServers {
		wrong("Servers is %d, want 1 to %d", c.Servers, maxServers)
	}
	c.validateTimeouts(wrong)
	c.validateQuorums(wrong)
	for _, field := range []struct {
		name  string
		value int
	}{
		{"MaxBatch", c.MaxBatch},
		{"Window", c.Window},
		{"SnapshotEvery", c.SnapshotEvery},
		{"SnapshotBytes", c.SnapshotBytes},
		{"SnapshotKeep", c.SnapshotKeep},
		{"SnapshotChunk", c.SnapshotChunk},
		{"CatchUpRounds", c.CatchUpRounds},
	} {
		if field.value < 0 {
			wrong("%s is %d, want 0 or more", field.name, field.value)
		}
	}
	if c.LeaseMargin < 0 {
		wrong("LeaseMargin is %v, want 0 or more", c.LeaseMargin)
	}
	if c.SessionExpiry < 0 {
		wrong("SessionExpiry is %v, want 0 or more", c.SessionExpiry)
	}
	if c.DriftBound < 0 || c.DriftBound >= million {
		wrong("DriftBound is %d ppm, want 0 to %d", c.DriftBound, million-1)
	}
	switch c.Reads {
	case ReadLog, ReadIndex, ReadLocal, ReadStale:
	case ReadLease:
		if !c.CheckQuorum {
			wrong("Reads is %q without CheckQuorum, want it on: a lease is safe only if voters reject candidates while they hear from the leader", c.Reads)
		}
	default:
		wrong("Reads is %q, want %q, %q, %q, %q or %q", c.Reads, ReadLog, ReadIndex, ReadLease, ReadLocal, ReadStale)
	}
	if c.FollowerReads && (c.Reads == ReadLog || c.Reads == ReadLocal || c.Reads == ReadStale) {
		wrong("FollowerReads is on with Reads %q, want %q or %q; followers serve %q reads without it", c.Reads, ReadIndex, ReadLease, ReadStale)
	}
	errs = append(errs, c.validateVoters(), voting.CheckLearners("raft", c.Learners, c.Servers), c.Bug.validate())
	return errors.Join(errs...)
}

// validateTimeouts calls wrong for each problem with the election timeouts and the heartbeat interval. It compares the
// values that are in effect, so a zero field counts as its default.
func (c Config) validateTimeouts(wrong func(format string, args ...any)) {
	effective := Config{ElectionMin: c.ElectionMin, ElectionMax: c.ElectionMax, Heartbeat: c.Heartbeat}.withDefaults()
	isMinValid := effective.ElectionMin > 0
	if !isMinValid {
		wrong("ElectionMin is %v, want more than 0", c.ElectionMin)
	}
	if effective.ElectionMax < effective.ElectionMin {
		wrong("ElectionMax is %v, want at least ElectionMin, %v", effective.ElectionMax, effective.ElectionMin)
	}
	isTooSlow := isMinValid && effective.Heartbeat >= effective.ElectionMin
	if effective.Heartbeat <= 0 || isTooSlow {
		wrong("Heartbeat is %v, want more than 0 and less than ElectionMin, %v", effective.Heartbeat, effective.ElectionMin)
	}
}

// validateVoters checks that the initial voters are distinct servers, that none is also a learner, and that the list is
// not empty.
func (c Config) validateVoters() error {
	var errs []error
	var seen set
	for _, id := range c.Voters {
		if id < 0 || int(id) >= c.Servers || seen.has(id) {
			errs = append(errs, fmt.Errorf("raft: Config.Voters has %v, want each of n0 to n%d at most once", id, c.Servers-1))
			continue
		}
		seen = seen.with(id)
	}
	for _, id := range c.Learners {
		if seen.has(id) {
			errs = append(errs, fmt.Errorf("raft: Config.Learners has the voter %v, want only servers that are not in Voters", id))
		}
	}
	if c.Voters != nil && len(c.Voters) == 0 {
		errs = append(errs, errors.New("raft: Config.Voters is empty, want at least one server, or nil for all"))
	}
	return errors.Join(errs...)
}
