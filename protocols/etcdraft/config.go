package etcdraft

import (
	"errors"
	"fmt"
	"time"

	etcd "go.etcd.io/raft/v3"

	"lightcone/internal/setup/voting"
	"lightcone/sim"
)

// Config configures a cluster and must be the same on all its servers. Zero fields take the stated defaults. Fields
// that package raft also has use the same names.
type Config struct {
	Servers int // nodes 0 to Servers-1 are servers

	// Learners receive the log but have no vote; nil means none. It is a pointer so that Config stays comparable.
	Learners *[]sim.NodeID

	// BlockingSync stops a server while it syncs its log, so that a leader whose disk hangs is replaced.
	BlockingSync bool

	ElectionMin time.Duration // each term samples an election timeout from [ElectionMin, 2 ElectionMin), in steps of Tick; default 150ms
	Heartbeat   time.Duration // the leader's heartbeat interval; default a third of ElectionMin
	Tick        time.Duration // raft's unit of time; timeouts are whole multiples of it; default a fiftieth of ElectionMin
	PreVote     bool          // check that an election could be won before starting it
	CheckQuorum bool          // a leader without a majority steps down, and voters that hear from a leader reject candidates

	MaxMessage int // maximum bytes of entries per MsgApp, which can always hold one entry; default 64 KiB; 1 disables batching
	Window     int // maximum non-empty MsgApps in flight per follower; default 16

	Reads         ReadMode // how a Get is served
	FollowerReads bool     // followers also serve Gets, at a read index obtained from the leader

	SnapshotEvery int           // applied entries between snapshots; 0 means no snapshots
	SessionExpiry time.Duration // idle time after which a session expires; 0 means never

	Bug Bug // a misuse of the library to plant; empty for none

	// DurableVotes holds back a candidate's vote requests until its term and log are durable. See "Bugs found" in the
	// package documentation.
	DurableVotes bool
}

// ReadMode says how a leader serves a Get.
type ReadMode string

// The ways to serve a Get.
const (
	ReadLog   ReadMode = ""           // as an entry of the log
	ReadIndex ReadMode = "read-index" // from the state machine, once a majority has confirmed the leadership (ReadOnlySafe)
	ReadLease ReadMode = "lease"      // from the state machine, as long as CheckQuorum has not deposed the leader (ReadOnlyLeaseBased); may be stale
	ReadStale ReadMode = "stale"      // from the state machine of any server at once, like etcd's serializable reads
)

// kept is the number of entries that a server keeps before its snapshot, for followers that are only slightly behind.
const kept = 16

func (c Config) withDefaults() Config {
	if c.ElectionMin == 0 {
		c.ElectionMin = 150 * time.Millisecond
	}
	if c.Heartbeat == 0 {
		c.Heartbeat = c.ElectionMin / 3
	}
	if c.Tick == 0 {
		c.Tick = c.ElectionMin / 50
	}
	if c.MaxMessage == 0 {
		c.MaxMessage = 64 << 10
	}
	if c.Window == 0 {
		c.Window = 16
	}
	return c
}

// Validate reports every problem with the configuration.
func (c Config) Validate() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf("etcdraft: Config."+format, args...)) }
	if c.Servers < 1 {
		wrong("Servers is %d, want at least 1", c.Servers)
	}
	d := c.withDefaults()
	if d.Tick <= 0 {
		wrong("Tick is %v, want more than 0", d.Tick)
	} else {
		if d.Heartbeat < d.Tick {
			wrong("Heartbeat is %v, want at least a Tick, %v", d.Heartbeat, d.Tick)
		}
		if d.ElectionMin/d.Tick <= d.Heartbeat/d.Tick {
			wrong("ElectionMin is %v, want at least one Tick (%v) more than Heartbeat (%v)", d.ElectionMin, d.Tick, d.Heartbeat)
		}
	}
	for _, n := range []struct {
		name  string
		value int64
	}{{"MaxMessage", int64(c.MaxMessage)}, {"Window", int64(c.Window)}, {"SnapshotEvery", int64(c.SnapshotEvery)}, {"SessionExpiry", int64(c.SessionExpiry)}} {
		if n.value < 0 {
			wrong("%s is %d, want 0 or more", n.name, n.value)
		}
	}
	switch c.Reads {
	case ReadLog, ReadStale, ReadIndex:
	case ReadLease:
		if !c.CheckQuorum {
			wrong("Reads is %q without CheckQuorum, want it on: a lease is safe only if voters reject candidates while they hear from the leader", c.Reads)
		}
	default:
		wrong("Reads is %q, want %q, %q, %q or %q", c.Reads, ReadLog, ReadIndex, ReadLease, ReadStale)
	}
	if c.FollowerReads && (c.Reads == ReadLog || c.Reads == ReadStale) {
		wrong("FollowerReads is on with Reads %q, want %q or %q", c.Reads, ReadIndex, ReadLease)
	}
	if c.Bug != "" && c.Bug != SendsBeforeStored {
		wrong("Bug is %q, want none or %q", c.Bug, SendsBeforeStored)
	}
	errs = append(errs, voting.CheckLearners("etcdraft", c.learners(), c.Servers))
	return errors.Join(errs...)
}

func (c Config) learners() []sim.NodeID {
	if c.Learners == nil {
		return nil
	}
	return *c.Learners
}

// raft converts the configuration to the library's form.
func (c Config) raft(id sim.NodeID, s *storage) *etcd.Config {
	r := &etcd.Config{
		ID:                        number(id),
		ElectionTick:              int(c.ElectionMin / c.Tick),
		HeartbeatTick:             int(c.Heartbeat / c.Tick),
		Storage:                   s,
		Applied:                   s.snapshot.Index,
		AsyncStorageWrites:        true,
		MaxSizePerMsg:             uint64(c.MaxMessage),
		MaxCommittedSizePerReady:  1 << 30,
		MaxInflightMsgs:           c.Window,
		CheckQuorum:               c.CheckQuorum,
		PreVote:                   c.PreVote,
		DisableProposalForwarding: true,
		Logger:                    logger{},
	}
	if c.Reads == ReadLease {
		r.ReadOnlyOption = etcd.ReadOnlyLeaseBased
	}
	return r
}

// number returns the library's ID for a node, which must not be 0.
func number(id sim.NodeID) uint64 { return uint64(id) + 1 }

// node returns the node with library ID n, or Nobody for none.
func node(n uint64) sim.NodeID { return sim.NodeID(n) - 1 }
