package etcdraft

import (
	"errors"
	"time"

	"lightcone/internal/search/abstract"
	"lightcone/internal/setup/voting"
	"lightcone/protocols/consensus"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Params are the parameters of "etcdraft". Those that "raft" also has mean the same.
type Params struct {
	ElectionMin   time.Duration `yaml:"election-min" jsonschema:"description=shortest election timeout; the longest is twice that; 0s means 150ms"`
	Heartbeat     time.Duration `yaml:"heartbeat" jsonschema:"description=the leader's heartbeat interval; 0s means a third of election-min"`
	Tick          time.Duration `yaml:"tick" jsonschema:"description=length of a tick; timeouts are whole numbers of ticks; 0s means a fiftieth of election-min"`
	PreVote       bool          `yaml:"pre-vote" jsonschema:"description=check that an election could be won before starting it"`
	CheckQuorum   bool          `yaml:"check-quorum" jsonschema_description:"make a leader step down when it loses its majority, and make voters reject candidates while they hear from a leader"`
	MaxMessage    int           `yaml:"max-message" jsonschema:"minimum=1,description=maximum bytes of entries per message; a message can always hold one entry"`
	Window        int           `yaml:"window" jsonschema:"minimum=1,description=maximum messages with entries in flight per follower"`
	Reads         string        `yaml:"reads" jsonschema:"enum=log,enum=read-index,enum=lease,enum=stale" jsonschema_description:"how a get is served; lease and stale (by any server at once) may return old values"`
	FollowerReads bool          `yaml:"follower-reads" jsonschema:"description=followers serve gets at a read index obtained from the leader"`
	SnapshotEvery int           `yaml:"snapshot-every" jsonschema:"minimum=0,description=applied entries between snapshots; 0 means no snapshots"`
	SessionExpiry time.Duration `yaml:"session-expiry" jsonschema:"description=idle time after which a session expires; 0s means never"`
	DurableVotes  bool          `yaml:"durable-votes" jsonschema:"description=a candidate requests votes only once its term is durable; the library itself does not wait"`
	Bug           string        `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`

	// Learners is a pointer so that Params stays comparable.
	Learners *[]int `yaml:"learners" jsonschema_description:"servers that start as learners, by node number: they receive the log, but do not vote and never lead"`

	BlockingSync bool `yaml:"blocking-sync" jsonschema_description:"a server does nothing else while it syncs its log, as in etcd, so a leader whose disk hangs is replaced"`
}

func (p Params) config(servers int) Config {
	reads := ReadMode(p.Reads)
	if reads == "log" {
		reads = ReadLog
	}
	return Config{
		Servers: servers, ElectionMin: p.ElectionMin, Heartbeat: p.Heartbeat, Tick: p.Tick, PreVote: p.PreVote, CheckQuorum: p.CheckQuorum,
		MaxMessage: p.MaxMessage, Window: p.Window, Reads: reads, FollowerReads: p.FollowerReads,
		SnapshotEvery: p.SnapshotEvery, SessionExpiry: p.SessionExpiry, DurableVotes: p.DurableVotes, Bug: Bug(p.Bug),
		BlockingSync: p.BlockingSync,
	}
}

// Protocol declares "etcdraft" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{ElectionMin: 150 * time.Millisecond, Heartbeat: 50 * time.Millisecond, Tick: 5 * time.Millisecond,
		MaxMessage: 64 << 10, Window: 16, Reads: "log"}, build, declare.Protocol{
		Name:     "etcdraft",
		Leading:  []string{"terms", "commit latency", "committed entries", "messages per entry", "elections stood for", "elections won"},
		About:    "etcd's Raft library, go.etcd.io/raft, unmodified, with a key-value store on top",
		MaxNodes: 10_000, // each server tracks the progress of every other
		Starter:  declare.Starter{Timers: []string{"election-min", "heartbeat", "tick"}},
		Features: features(),
		Roles:    []string{"leader", "follower", "candidate", "precandidate"},
		Serves:   true,
		Sizes:    []int{3, 5, 4},
		Refuses:  []string{"propagate"}, // a server drops no expired request
		Bugs:     bugs(),

		Operations:          []string{Transfer},
		OperationsOnRequest: true, // another choice would change the run that each seed of a swarm hunt stands for
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	learners, errLearners := voting.Learners(p.Learners, nodes)
	c := p.config(nodes)
	c.Learners = &learners
	if err := errors.Join(declare.AtLeast("etcdraft", 1, nodes), errLearners, c.Validate()); err != nil {
		return declare.Instance{}, err
	}
	electionMin := c.withDefaults().ElectionMin
	return counting().Of(declare.Instance{
		New:        func(id sim.NodeID) sim.Process { return New(id, c) },
		Properties: consensus.Properties(nodes),
		Moments:    consensus.Moments(nodes),
		Serving:    func(v sim.View) bool { return serving(v, nodes) },
		ServesAt:   servesAt,
		State:      func(v sim.View) uint64 { return consensus.State(v, nodes) },
		Majority:   voting.Majority(nodes - len(learners)),
		Learners:   learners,

		ServingVersion: servingVersion,
		Voters:         func(v sim.View) [][]sim.NodeID { return consensus.Voters(v, nodes) },
		Successor:      consensus.Successor,
		Leadership:     func(v sim.View) (uint64, bool) { return consensus.Leadership(v, nodes) },
		Progress:       consensus.Progress(nodes, electionMin, 2*electionMin),
		Promises:       promises(p),
		Stale:          p.Reads == string(ReadStale),
		Assumes:        p.assumptions(),

		ReadsFromBackups: p.Reads == string(ReadStale),
	}), nil
}

// promises returns the consistency guarantees for clients. The library's lease can outlast the election of the next
// leader even with perfect clocks, so lease reads have none.
func promises(p Params) []string {
	if p.Reads == string(ReadStale) || p.Reads == string(ReadLease) {
		return nil
	}
	return check.WithImplied("linearizable")
}

// counted holds the servers' counters.
type counted struct {
	campaigns, elections int
	term                 consensus.Term  // the highest term
	committed            consensus.Index // the highest commit index
}

func counting() declare.Counting[counted] {
	return declare.Counting[counted]{Measures: measures, Add: func(sum *counted, l declare.Life) {
		if p, ok := l.Process.(*Process); ok {
			sum.campaigns, sum.elections = sum.campaigns+p.Campaigns, sum.elections+p.Elections
			sum.term, sum.committed = max(sum.term, p.Term()), max(sum.committed, p.Committed())
		}
	}}
}

func measures(p *declare.Period[counted]) []declare.Measure {
	committed := p.Count("committed entries", "entries", func(c *counted) int { return int(c.committed) })
	return []declare.Measure{
		p.Total("terms", "terms", func(c *counted) int { return int(c.term) }),
		p.Count("elections stood for", "elections", func(c *counted) int { return c.campaigns }),
		p.Count("elections won", "elections", func(c *counted) int { return c.elections }),
		committed,
		declare.Ratio("entries committed per second", "1/s", committed.Value, p.Length()).As(measure.KindThroughput),
	}
}

// servingVersion covers what servesAt reads of a server: its term, and whether it leads or hands over. The configuration
// never changes.
func servingVersion(process sim.Process) (version uint64, ok bool) {
	p, ok := process.(*Process)
	if !ok {
		return 0, false
	}
	return p.term<<2 + abstract.Bits(p.Leader(), p.HandsOver()), true
}

// serving is consensus.Serving, unless the leader fails the further condition of servesAt.
func serving(v sim.View, servers int) bool {
	for id := range sim.NodeID(servers) {
		if v.DiskFull(id) && consensus.ServesAt(v, id) {
			return false
		}
	}
	return consensus.Serving(v, servers)
}

// servesAt also requires the leader's own disk, because the library applies only entries that are durable locally.
func servesAt(v sim.View, id sim.NodeID) bool { return v.CanWrite(id) && consensus.ServesAt(v, id) }
