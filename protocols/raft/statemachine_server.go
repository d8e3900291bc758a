package raft

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"lightcone/sim"
)

// Server is a Raft server that replicates a [StateMachine] in place of the key-value store. Embed it in the process that is the
// state machine, and pass it the messages and timers that the process does not know:
//
//	type counter struct {
//		*raft.Server
//		Count int
//	}
//
//	func (c *counter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
//		switch m := m.(type) {
//		case Add:
//			c.Propose(env, m)
//		default:
//			c.Server.Receive(env, from, m)
//		}
//	}
//
// Embedding makes the process a sim.StatusReporter, a sim.GroupMember and a sim.Layered. A Server has none of the methods that
// would have to know the state machine too, such as Clone, Version, Observed and Request.
//
// A node runs one Server. It owns the disk keys that begin with "log " and "checkpoint ".
type Server struct {
	process   *Process
	isStarted bool
}

// NewServer returns a server that replicates m. The servers with the same Config.Voters form a group. Config.Servers may be 0,
// which stands for just enough nodes to include the voters and learners.
//
// All commands go through the log, so NewServer refuses the settings of the key-value store's reads and sessions.
func NewServer(cfg Config, m StateMachine) (*Server, error) {
	cfg.Servers = cfg.serverCount()
	errs := cfg.ignoredSettings()
	if m == nil {
		errs = append(errs, errors.New("raft: NewServer got no state machine, want the process that embeds the server"))
	}
	if err := errors.Join(cfg.Validate(), errors.Join(errs...)); err != nil {
		return nil, err
	}
	return &Server{process: &Process{cfg: cfg.withDefaults(), leader: sim.Nobody, machine: m}}, nil
}

// serverCount returns Servers or, if that is 0, the number of nodes up to the last voter or learner.
func (c Config) serverCount() int {
	if c.Servers != 0 || len(c.Voters) == 0 {
		return c.Servers
	}
	members := slices.Concat(c.Voters, c.Learners)
	return int(slices.Max(members)) + 1
}

// storeBugs are the planted bugs that lie in the reads or the sessions of the key-value store.
var storeBugs = []Bug{LocalReads, ReadBeforeCommit, ReadWithoutConfirmation, LeaseWithoutMargin, VoteDuringLease,
	IndexLeasedEarly, LeaseAfterTransfer, SessionsNotInSnapshot}

// ignoredSettings returns an error for each setting that a Server would ignore.
func (c Config) ignoredSettings() (errs []error) {
	const (
		forReads     = "only the key-value store reads without the log; propose reads as commands"
		forSessions  = "only the key-value store has sessions; keep your own in the state machine"
		forSnapshots = "without SnapshotEvery or SnapshotBytes, there are no snapshots"
	)
	for _, setting := range []struct {
		name  string
		isSet bool
		why   string
	}{
		{"Reads", c.Reads != ReadLog, forReads},
		{"FollowerReads", c.FollowerReads, forReads},
		{"DriftBound", c.DriftBound != 0, forReads},
		{"LeaseMargin", c.LeaseMargin != 0, forReads},
		{"SessionExpiry", c.SessionExpiry != 0, forSessions},
		{"SnapshotKeep", c.SnapshotKeep != 0 && !c.takesSnapshots(), forSnapshots},
		{"SnapshotChunk", c.SnapshotChunk != 0 && !c.takesSnapshots(), forSnapshots},
		{"Bug", slices.Contains(storeBugs, c.Bug), "that bug lies in the key-value store"},
	} {
		if setting.isSet {
			errs = append(errs, fmt.Errorf("raft: Config.%s has no effect on a Server, want it unset: %s", setting.name, setting.why))
		}
	}
	return errs
}

// Init recovers the durable state, which may call Restore, and starts as a follower. A process with an Init of its own must give
// the state machine its initial state first, and then call this method.
func (s *Server) Init(env *sim.Env) {
	if s.isStarted {
		panic("raft: Server.Init was called twice, want a new Server for each process that sim.Config.New returns")
	}
	s.isStarted = true
	s.process.Init(env)
}

// started returns the Raft process inside the Server. It panics if Init has not been called.
func (s *Server) started() *Process {
	if !s.isStarted {
		panic("raft: the Server has not started; call its Init from the Init of the process that embeds it")
	}
	return s.process
}

// Receive handles a message of Raft, and panics on any other.
func (s *Server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if _, isOwn := m.(Message); !isOwn {
		panic(fmt.Sprintf("raft: the Server got a %T, want a message of Raft; handle it in the Receive of the process that embeds the Server", m))
	}
	s.started().Receive(env, from, m)
}

// Timeout handles a timer of Raft, and panics on any other.
func (s *Server) Timeout(env *sim.Env, tag any) {
	switch tag.(type) {
	case timer, transferTimeout, changeTimeout:
		s.started().Timeout(env, tag)
	default:
		panic(fmt.Sprintf("raft: the Server got the timer %v (%[1]T), want one of its own; handle it in the Timeout of the process that embeds the Server", tag))
	}
}

// Propose appends a command to the log, and reports whether it did. Only a leader does, unless it is handing over. A new leader
// may still overwrite the command, so the proposer must retry until Apply has seen it. The log may then have the command twice.
//
// The command must not be modified afterward. Messages that the handler sends after Propose may wait for the leader's own disk,
// but never for the commit. The command itself does not wait for the handler's earlier writes.
func (s *Server) Propose(env *sim.Env, command any) bool {
	p := s.started()
	if p.role != Leader || p.HandsOver() {
		return false
	}
	env.Note(proposalMade{p.log.last() + 1, proposal{command}})
	p.appendAsLeader(proposal{command})
	// After a write, such as that of an earlier proposal, this handler's messages wait for the disk. Those of a timer do
	// not, so the followers still write in parallel with the leader (§10.2.1).
	if env.Syncing() {
		env.After(0, replicationTimeout)
	} else {
		p.replicateToAll(env)
	}
	// A flush may take a snapshot, which must not hold half of a command. The handler that applies the command flushes later.
	if !p.isApplying {
		p.flush(env)
	}
	return true
}

// Leader reports whether the server believes that it leads its group. A deposed leader may believe so for any time.
func (s *Server) Leader() bool { return s.process.Leader() }

// KnownLeader returns the leader of the current term as far as this server knows, or sim.Nobody.
func (s *Server) KnownLeader() sim.NodeID { return s.process.KnownLeader() }

// Applied returns the index of the last entry that was applied. During Apply, that is the index of its command. Raft's own entries
// have indexes too, so the indexes of the commands have gaps.
func (s *Server) Applied() Index { return s.process.Applied() }

// Badge returns the status that diagrams show: the role and the term.
func (s *Server) Badge() (role, text string) { return s.process.Badge() }

// ReplicaGroup implements sim.GroupMember.
func (s *Server) ReplicaGroup() int { return s.process.ReplicaGroup() }

// LowerLayer implements sim.Layered. It returns a *Process, whose methods show the log and the rest of Raft's state.
func (s *Server) LowerLayer() sim.Process { return s.process }

// CloneFor returns an independent copy of the server, which replicates m. Call it from the Clone of the process that embeds the
// server, with the copy of the state machine:
//
//	func (c *counter) Clone() sim.Process {
//		clone := *c
//		clone.Server = c.CloneFor(&clone)
//		return &clone
//	}
func (s *Server) CloneFor(m StateMachine) *Server {
	isOriginal := m != nil && reflect.ValueOf(m).Comparable() && m == s.process.machine // == panics unless Comparable
	if m == nil || isOriginal {
		panic("raft: CloneFor got no new state machine, want the copy; a fork must not change the state of its original")
	}
	clone := &Server{process: s.process.Clone().(*Process), isStarted: s.isStarted}
	clone.process.machine = m
	return clone
}
