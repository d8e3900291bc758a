package kv

import (
	"errors"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "kv".
type Params struct {
	Expiry   time.Duration `yaml:"expiry" jsonschema:"description=how long a session lasts unused by the server's clock; 0s is for ever"`
	Snapshot int           `yaml:"snapshot" jsonschema:"minimum=0,description=how many records the server logs before a snapshot takes their place; 0 is no snapshots"`
	Bug      Bug           `yaml:"bug" jsonschema:"description=a fault of implementation; empty is none"`
}

// Protocol is what a scenario may say about "kv".
func Protocol() declare.Protocol {
	return declare.Of(Params{Expiry: time.Hour, Snapshot: 100}, build, declare.Protocol{
		Name:     "kv",
		About:    "A key-value store on one server, with a durable log and sessions; other nodes refer to it",
		Features: []declare.Feature{declare.OneOf("params.snapshot", "0", "20", "3")},
		Roles:    []string{"server", "referrer"},
		Serves:   true,
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: string(VolatileSessions), Property: "linearizable", Scenario: "kv-hunt",
				About: "the table of sessions is in memory only: a retry after a restart takes effect again (Birrell and Nelson 1984)"},
			{Name: string(NoDedup), Property: "linearizable", Scenario: "kv-hunt",
				About: "tokens are ignored: every copy of a request is executed"},
			{Name: string(ReplyBeforeDurable), Property: "linearizable", Scenario: "kv-hunt",
				About: "the answer leaves before its record is on the disk: a crash loses an acknowledged write"},
			{Name: string(DirtyRead), Property: "linearizable", Scenario: "kv-hunt",
				About: "a get is answered from memory: it shows a write that a crash then takes back"},
			{Name: string(TrimEarly), Property: "linearizable", Scenario: "kv-hunt", Set: []string{"params.snapshot=5"},
				About: "records are removed before the snapshot in their stead is on the disk: a crash in between loses both"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	cfg := ServerConfig(p)
	return counting().Of(declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return NewServer(cfg)
			}
			return Referrer{To: 0}
		},
		Properties: Properties(),
		Serving:    func(v sim.View) bool { return v.Works(0) },
		Progress:   firstSteady(),
		Promises:   []string{"linearizable", "sequential", "causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads", "effects-once"},
	}), errors.Join(cfg.Validate(), declare.AtLeast("kv", 1, nodes))
}

// counting counts what the server executed for its clients: not what it executes again after a crash, to know what it knew.
func counting() declare.Counting[int] {
	return declare.Counting[int]{
		Add: func(sum *int, l declare.Life) {
			s, ok := l.Process.(*Server)
			if !ok || l.Node != 0 {
				return
			}
			*sum += int(s.Executed)
			if !l.Found {
				*sum -= int(s.Replayed)
			}
		},
		Measures: func(p *declare.Period[int]) []declare.Measure {
			return []declare.Measure{p.Count("commands", "commands", func(n *int) int { return *n })}
		},
	}
}

// firstSteady is the progress of a service of node 0 alone.
func firstSteady() *declare.Progress {
	return &declare.Progress{Settles: declare.Leaderless, Enough: func(_ sim.View, steady func(a, b sim.NodeID) bool) bool { return steady(0, 0) }}
}
