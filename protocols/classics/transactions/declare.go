package transactions

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Each       int           `yaml:"each" jsonschema:"minimum=1,maximum=100,description=how many transactions each client commits"`
	Operations int           `yaml:"operations" jsonschema:"minimum=1,maximum=100,description=number of random reads and writes per transaction"`
	Programs   []string      `yaml:"programs" jsonschema_description:"fixed transactions to assign to the clients round-robin, instead of random ones; for example, rx wy reads x and writes y"`
	Stagger    time.Duration `yaml:"stagger" jsonschema:"description=delay between the starts of successive clients"`
	Bug        string        `yaml:"bug" jsonschema:"enum=,enum=short-read-locks,enum=locks-what-it-writes,enum=local-detection,description=a bug to plant"`
}

func words() []string { return []string{"rx", "ry", "rz", "wx", "wy", "wz"} }

func (p Params) draw(env *sim.Env) (program []string) {
	if len(p.Programs) > 0 {
		return strings.Fields(p.Programs[int(env.ID()-shards)%len(p.Programs)])
	}
	for range p.Operations {
		program = append(program, words()[env.Rand().IntN(len(words()))])
	}
	return program
}

const (
	serializable = "serializable"
	allCommit    = "all commit, on both shards"
)

// Protocol declares the transactions.
func Protocol() declare.Protocol {
	return declare.Of(Params{Each: 1, Operations: 3}, build, declare.Protocol{
		Name:     "transactions",
		About:    "Strict two-phase locking across two shards, with a deadlock detector",
		MaxNodes: 50_000, // the wait-for graph has an edge for each pair of conflicting clients
		Terms:    declare.Terms{Source: "Eswaran, Gray, Lorie and Traiger 1976", Guarantees: "serializable; every deadlock is broken", Timing: "asynchronous", Failures: "none; messages may be duplicated"},
		Starter:  declare.Starter{Set: []string{"nodes=5"}}, // three clients contend
		Roles:    []string{"running", "shard", "committed", "queue"},
		Bugs: []declare.Bug{
			{Name: "short-read-locks", Property: serializable, About: "a read releases its lock immediately (read committed), which allows lost updates"},
			{Name: "locks-what-it-writes", Property: serializable, About: "only keys that will be written stay locked (select for update), which allows write skew"},
			{Name: "local-detection", Property: allCommit, About: "each shard looks for cycles only in its local wait-for graph"},
		},
		Features: []declare.Feature{declare.OneOf("params.operations", "2", "3", "4")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	errs := []error{declare.AtLeast("transactions", shards+1, nodes)}
	if clients := nodes - shards; clients > 0 && len(p.Programs) > clients {
		errs = append(errs, fmt.Errorf("protocols: programs has %d programs for %d clients, want at most one for each client: set nodes to %d",
			len(p.Programs), clients, shards+len(p.Programs)))
	}
	for word := range strings.FieldsSeq(strings.Join(p.Programs, " ")) {
		if !slices.Contains(words(), word) {
			errs = append(errs, fmt.Errorf("protocols: a program has %q, want one of %v", word, words()))
		}
	}
	const deadlock = "a deadlock is broken"
	var unreachable []string
	if nodes == shards+1 { // a deadlock takes two clients
		unreachable = []string{deadlock}
	}
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if id < shards {
				return &Shard{Params: p}
			}
			return &Client{Params: p}
		},
		Properties: []sim.Property{
			{Name: serializable, Fresh: serializability},
			declare.Liveness{Unmet: "never finished committing", Blocked: unfinished}.Property(allCommit),
			kit.Somebody(deadlock, func(c *Client) bool { return c.Txn.Attempt > 0 }),
		},
		Unreachable: unreachable,
		Watch:       kit.Cost(nil),
		Assumes:     declare.Benign(declare.Crashes, declare.Loss),
		Warnings:    declare.IgnoredIf(len(p.Programs) > 0, "with params.programs", "operations"),
	}, errors.Join(errs...)
}
