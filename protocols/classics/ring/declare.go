package ring

import (
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Order string `yaml:"order" jsonschema:"enum=rising,enum=falling,enum=random,description=order of the identifiers around the ring"`
	Bug   string `yaml:"bug" jsonschema:"enum=,enum=nothing-extinguished,enum=seen-is-own,description=a bug to plant"`
}

func (p Params) number(env *sim.Env) int {
	switch n, place := env.Nodes(), int(env.ID()); p.Order {
	case "rising":
		return place + 1
	case "falling":
		return n - place
	default:
		return env.Rand().IntN(1<<20)*n + place + 1
	}
}

const onlyTheHighest = "only the highest is elected"

// Protocol declares the election.
func Protocol() declare.Protocol {
	return declare.Of(Params{Order: "random"}, build, declare.Protocol{
		Name:     "ring-election",
		About:    "The highest ID travels around the ring and wins; all other IDs are dropped on the way",
		MaxNodes: 1_000_000,
		Terms:    declare.Terms{Source: "Chang and Roberts 1979", Guarantees: "one leader, known to all", Timing: "asynchronous", Failures: "none; messages may be duplicated"},
		Roles:    []string{"candidate", "beaten", "leader", "follower"},
		Bugs: []declare.Bug{
			{Name: "nothing-extinguished", Property: onlyTheHighest, About: "lower IDs are forwarded too, and the first ID to return wins"},
			{Name: "seen-is-own", Property: onlyTheHighest, About: "a process that sees the highest ID twice mistakes it for its own"},
		},
		Features: []declare.Feature{declare.OneOf("params.order", "rising", "falling", "random")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{
			{Name: onlyTheHighest, Check: highest},
			kit.Eventually("all know the leader", "never learned the leader", func(p *Process) bool { return p.Leader != 0 }),
			kit.Somebody("a process is beaten", func(p *Process) bool { return p.Highest > p.Number }),
		},
		Watch:   kit.CostOf("election messages", func(m sim.Message) bool { _, ok := m.(Election); return ok }),
		Assumes: declare.Benign(declare.Crashes, declare.Loss),
	}, declare.AtLeast("ring-election", 2, nodes)
}

func highest(v sim.View) error {
	most, up := 0, 0
	for _, p := range kit.Up[*Process](v) {
		most, up = max(most, p.Number), up+1
	}
	for id, p := range kit.Up[*Process](v) {
		if p.Leader != 0 && p.Leader < most || p.Leader > most && up == v.Nodes() {
			return fmt.Errorf("%v believes that %d is the leader, but the highest number is %d", id, p.Leader, most)
		}
	}
	return nil
}
