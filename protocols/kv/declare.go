package kv

import (
	"errors"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Params are the parameters of "kv".
type Params struct {
	Expiry   time.Duration `yaml:"expiry" jsonschema_description:"idle time, on the server's clock, after which a session expires; 0s means never"`
	Snapshot int           `yaml:"snapshot" jsonschema:"minimum=0,description=number of log records between snapshots; 0 means no snapshots"`
	Bug      Bug           `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`
}

// Protocol declares "kv" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Snapshot: 100}, build, declare.Protocol{
		Name:     "kv",
		Leading:  []string{},
		About:    "A single-server key-value store with a durable log and sessions; other nodes redirect clients to the server",
		MaxNodes: 50_000, // the progress check keeps a time for each pair of servers
		Starter: declare.Starter{
			Set:      []string{"nodes=1"},
			Replicas: func(int) []string { return nil }, // it has one server
		},
		Features: []declare.Feature{declare.OneOf("params.snapshot", "0", "20", "3")},
		Roles:    []string{"server", "referrer"},
		Serves:   true,
		Sizes:    []int{1},
		Refuses:  []string{"propagate"}, // a server drops no expired request
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: string(VolatileSessions), Property: "linearizable", Scenario: "kv-hunt",
				About: "the session table is kept only in memory, so a retry after a restart takes effect again (Birrell and Nelson 1984)"},
			{Name: string(NoDedup), Property: "linearizable", Scenario: "kv-hunt",
				About: "tokens are ignored: every copy of a request is executed"},
			{Name: string(ReplyBeforeDurable), Property: "linearizable", Scenario: "kv-hunt", NeedsSlowDisk: true,
				About: "the reply is sent before the log record is on disk, so a crash loses an acknowledged write"},
			{Name: string(DirtyRead), Property: "linearizable", Scenario: "kv-hunt", NeedsSlowDisk: true,
				About: "a get is served from memory, so it can return a write that a crash then loses"},
			{Name: string(TrimEarly), Property: "linearizable", Scenario: "kv-hunt", Set: []string{"params.snapshot=5"}, NeedsSlowDisk: true,
				About: "log records are deleted before the snapshot that replaces them is on disk, so a crash in between loses both"},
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
		Serving:    func(v sim.View) bool { return v.CanWrite(0) },
		ServesAt:   ServesAtFirst,
		Helpers:    Referrers(nodes),
		Progress:   firstSteady(),
		Promises:   append(check.WithImplied("linearizable"), "effects-once"),
		Assumes:    declare.Benign(),
	}), errors.Join(cfg.Validate(), declare.AtLeast("kv", 1, nodes))
}

// Referrers is declare.Instance.Helpers for a store that node 0 holds alone.
func Referrers(nodes int) []declare.Helper {
	var others []declare.Helper
	for id := 1; id < nodes; id++ {
		others = append(others, declare.Helper{Node: id, Name: "referrer"})
	}
	return others
}

// ServesAtFirst is declare.Instance.ServesAt for a store that node 0 holds alone.
func ServesAtFirst(v sim.View, server sim.NodeID) bool { return server == 0 && v.CanWrite(server) }

// counting counts the commands that the server executed for clients, excluding log replay after a crash.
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

// firstSteady returns the liveness condition of a service that can make progress whenever node 0 is healthy.
func firstSteady() *declare.Progress {
	return &declare.Progress{Settles: declare.Leaderless, Enough: func(_ sim.View, steady func(a, b sim.NodeID) bool) bool { return steady(0, 0) }}
}
