package etcdraft

import (
	"errors"
	"time"

	"lightcone/protocols/consensus"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "etcdraft". Those that "raft" has too mean the same.
type Params struct {
	ElectionMin   time.Duration `yaml:"election-min" jsonschema:"description=shortest election timeout; the longest is twice that"`
	Heartbeat     time.Duration `yaml:"heartbeat" jsonschema:"description=how often a leader sends a heartbeat"`
	Tick          time.Duration `yaml:"tick" jsonschema:"description=the unit of time; timeouts are whole numbers of it"`
	PreVote       bool          `yaml:"pre-vote" jsonschema:"description=ask whether an election could be won before standing for it"`
	CheckQuorum   bool          `yaml:"check-quorum" jsonschema:"description=a leader without a majority steps down and voters who hear a leader refuse candidates"`
	MaxMessage    int           `yaml:"max-message" jsonschema:"minimum=1,description=bytes of entries in one message; at least one entry"`
	Window        int           `yaml:"window" jsonschema:"minimum=1,description=messages with entries under way to one follower"`
	Reads         string        `yaml:"reads" jsonschema:"enum=log,enum=read-index,enum=lease,description=how a get is served"`
	FollowerReads bool          `yaml:"follower-reads" jsonschema:"description=followers serve gets at a read index that they ask the leader for"`
	SnapshotEvery int           `yaml:"snapshot-every" jsonschema:"minimum=0,description=applied entries between snapshots; 0 is none"`
	SessionExpiry time.Duration `yaml:"session-expiry" jsonschema:"description=how long a session lasts that is not used; 0s is for ever"`
	DurableVotes  bool          `yaml:"durable-votes" jsonschema:"description=a candidate asks for votes only when its term is durable; the library does not wait"`
	Bug           string        `yaml:"bug" jsonschema:"description=a fault of implementation to plant; empty is none"`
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
	}
}

// Protocol is what a scenario may say about "etcdraft".
func Protocol() declare.Protocol {
	return declare.Of(Params{ElectionMin: 150 * time.Millisecond, Heartbeat: 50 * time.Millisecond, Tick: 5 * time.Millisecond,
		MaxMessage: 64 << 10, Window: 16, Reads: "log"}, build, declare.Protocol{
		Name:     "etcdraft",
		About:    "The Raft of etcd, go.etcd.io/raft, as it is, with a key-value store on top",
		Features: features(),
		Roles:    []string{"leader", "follower", "candidate", "precandidate"},
		Serves:   true,
		Bugs:     bugs(),
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	c := p.config(nodes)
	if err := errors.Join(declare.AtLeast("etcdraft", 1, nodes), c.Validate()); err != nil {
		return declare.Instance{}, err
	}
	return counting().Of(declare.Instance{
		New:        func(id sim.NodeID) sim.Process { return New(id, c) },
		Properties: consensus.Properties(nodes),
		Moments:    consensus.Moments(nodes),
		Serving:    func(v sim.View) bool { return consensus.Serving(v, nodes) },
		State:      func(v sim.View) uint64 { return consensus.State(v, nodes) },
		Majority:   nodes/2 + 1,
		Progress:   consensus.Progress(nodes, p.ElectionMin, 2*p.ElectionMin),
		Promises:   promises(),
	}), nil
}

// promises are what clients may rely on. (A lease does on clocks that do not drift too far apart; raft states no
// bound.)
func promises() []string {
	return []string{"linearizable", "sequential", "causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}
}

// counted is what the servers count.
type counted struct {
	campaigns, elections int
	term                 consensus.Term  // the highest
	committed            consensus.Index // likewise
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
		declare.Ratio("entries committed per second", "1/s", committed.Value, p.Length()),
	}
}
