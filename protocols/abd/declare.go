package abd

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// defaultTimeout is also what quorum.ABDConfig takes a Timeout of 0 for.
const defaultTimeout = time.Second

// Params are the parameters of "abd".
type Params struct {
	Quorums   string        `yaml:"quorums" jsonschema:"enum=majority,enum=weighted,enum=read-one-write-all,enum=grid,description=the quorum system"`
	Votes     []int         `yaml:"votes" jsonschema:"description=with weighted quorums: the number of votes that each server has"`
	Read      int           `yaml:"read" jsonschema:"description=with weighted quorums: the number of votes that a read needs"`
	Write     int           `yaml:"write" jsonschema:"description=with weighted quorums: the number of votes that a write needs"`
	Columns   int           `yaml:"columns" jsonschema:"description=with grid quorums: the number of columns in the grid of servers"`
	Writers   string        `yaml:"writers" jsonschema:"enum=multi,enum=single" jsonschema_description:"multi: any server may coordinate a write; single: only server 0 does, so it can skip the timestamp query"`
	Home      bool          `yaml:"home" jsonschema_description:"route all of a client's writes through one server, so that the client can retry them safely"`
	WriteBack bool          `yaml:"write-back" jsonschema:"description=whether a read writes its result back to a write quorum before it returns"`
	Resend    time.Duration `yaml:"resend" jsonschema:"description=interval between resends to servers that have not responded; 0s means never"`
	Timeout   time.Duration `yaml:"timeout" jsonschema:"description=how long a server waits for a quorum; 0s means 1s"`
	Bug       string        `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`
}

func (p Params) config(servers int) (quorum.ABDConfig, error) {
	c := quorum.ABDConfig{
		Servers: servers, SingleWriter: p.Writers == "single", Home: p.Home, WriteBack: p.WriteBack, Resend: p.Resend,
		Timeout: p.Timeout, Bug: quorum.Bug(p.Bug),
	}
	var errs []error
	if p.Writers != "single" && p.Writers != "multi" {
		errs = append(errs, fmt.Errorf("protocols: abd writers is %q, want single or multi", p.Writers))
	}
	switch p.Quorums {
	case "majority":
	case "weighted":
		c.Quorums = quorum.Weighted{Votes: p.Votes, R: p.Read, W: p.Write}
	case "read-one-write-all":
		c.Quorums = quorum.ReadOneWriteAll(servers)
	case "grid":
		if p.Columns < 1 || servers%p.Columns != 0 {
			errs = append(errs, fmt.Errorf("protocols: abd columns is %d, want a divisor of the number of servers, %d", p.Columns, servers))
			break
		}
		c.Quorums = quorum.Grid{Rows: servers / p.Columns, Columns: p.Columns}
	default:
		errs = append(errs, fmt.Errorf("protocols: abd quorums is %q, want majority, weighted, read-one-write-all or grid", p.Quorums))
	}
	return c, errors.Join(append(errs, c.Validate())...)
}

// Protocol declares "abd" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{
		Quorums: "majority", Columns: 1, Writers: "multi", WriteBack: true, Resend: 100 * time.Millisecond, Timeout: defaultTimeout,
	}, build, declare.Protocol{
		Name:     "abd",
		Leading:  []string{},
		About:    "Atomic registers over quorums, without consensus (Attiya, Bar-Noy and Dolev; multiple writers after Lynch and Shvartsman)",
		MaxNodes: 63, // the limit of package quorum
		Starter:  declare.Starter{Timers: []string{"resend", "timeout"}},
		Features: []declare.Feature{declare.OneOf("params.writers", "multi", "single"), declare.OneOf("params.quorums", "majority", "read-one-write-all")},
		Roles:    []string{"replica", "reader", "writer"},
		Serves:   true,
		Sizes:    []int{3, 5, 4},
		Refuses:  []string{"tokens", "append", "cas", "delete", "propagate"},
		Lies:     true,
		Bugs:     bugs(),
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	c, err := p.config(nodes)
	if err := errors.Join(declare.AtLeast("abd", 1, nodes), err); err != nil {
		return declare.Instance{}, err
	}
	return quorum.Counting(measures).Of(declare.Instance{
		New:         func(sim.NodeID) sim.Process { return quorum.NewABD(c) },
		Properties:  c.Properties(),
		Serving:     c.Serving,
		Lacks:       lacks(c),
		Progress:    declare.EverybodySteady(nodes, declare.Leaderless, cmp.Or(p.Timeout, defaultTimeout)/4),
		Replication: c.Replication(),
		Promises:    c.Promises(),
		RulesOut:    []string{declare.WritesLost, declare.StaleReads}, // its quorums intersect, even without the write-back
		Assumes:     declare.Benign(),
		Warnings:    p.warnings(),
		ServesAt:    c.ServesAt,
		Covers:      c.Covers,
		Quorum:      p.quorum(nodes),

		QuorumSystem: c.QuorumSystem(),
	}), nil
}

// quorum returns declare.Instance.Quorum.
func (p Params) quorum(servers int) int {
	switch {
	case p.Home || p.Quorums == "read-one-write-all":
		return servers
	case p.Quorums == "majority" && p.Writers == "multi":
		return servers/2 + 1
	}
	return 0
}

func measures(p *declare.Period[quorum.Counts]) []declare.Measure {
	return []declare.Measure{
		p.Count("reads answered", "reads", func(c *quorum.Counts) int { return c.Gets }),
		p.Count("writes answered", "writes", func(c *quorum.Counts) int { return c.Puts }),
		quorum.Divergence(p.View),
	}
}
