package benor

import (
	"errors"
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Inputs    string `yaml:"inputs" jsonschema:"enum=split,enum=zeros,enum=ones,description=the initial values; split gives 0 to even-numbered nodes and 1 to the others"`
	Coin      string `yaml:"coin" jsonschema:"enum=random,enum=one,enum=parity" jsonschema_description:"how a coin toss is decided: at random, always 1 (one), or by the parity of the round number"`
	Adversary int    `yaml:"adversary" jsonschema:"minimum=0,description=number of rounds during which an adversary controls the message order"`
	Bug       string `yaml:"bug" jsonschema:"enum=,enum=stops-silently,enum=majority-of-heard,enum=decides-on-one,enum=always-tosses,description=a bug to plant"`
}

func (p Params) input(id sim.NodeID) int {
	if p.Inputs == "ones" || p.Inputs == "split" && id%2 == 1 {
		return 1
	}
	return 0
}

// rule returns the coin's value in a round, if it is predictable.
func (p Params) rule(round int) (bit int, known bool) {
	if p.Coin == "parity" {
		return round % 2, true
	}
	return 1, p.Coin == "one"
}

const (
	agreement   = "all decide the same"
	termination = "all decide"
)

// Protocol declares Ben-Or's agreement protocol.
func Protocol() declare.Protocol {
	return declare.Of(Params{Inputs: "split", Coin: "random"}, build, declare.Protocol{
		Name:     "ben-or",
		About:    "Processes that see no majority toss coins, and agree with probability one under any message order",
		MaxNodes: 64, // the size of kit.Voters
		Terms:    declare.Terms{Source: "Ben-Or 1983", Guarantees: "one bit, decided with probability one", Timing: "asynchronous", Failures: "crashes of a minority"},
		Roles:    []string{"holds", "tossed", "decided"},
		Bugs: []declare.Bug{
			{Name: "stops-silently", Property: termination, About: "a process that has decided just stops, and the others wait for its votes"},
			{Name: "majority-of-heard", Property: agreement, Set: []string{"nodes=4"}, About: "a process proposes a value that has a majority of the votes received, instead of a majority of all processes"},
			{Name: "decides-on-one", Property: agreement, About: "a process decides after a single proposal of a value"},
			{Name: "always-tosses", Property: agreement, About: "a process that cannot decide tosses its coin even if it has heard a proposal"},
		},
		Features: []declare.Feature{
			declare.OneOf("params.inputs", "split", "zeros", "ones"),
			// Only an even number can split evenly. A scenario's crashes may be too many for it, which harms only liveness.
			{Name: "size", Cases: []declare.Case{{}, declare.Stalling("nodes=4")}},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	err := kit.Seats("ben-or", 3, nodes)
	if p.Adversary > 0 && nodes%2 == 0 {
		err = errors.Join(err, fmt.Errorf("protocols: ben-or has %d nodes, want an odd number for the adversary", nodes))
	}
	return declare.Instance{
		New: func(sim.NodeID) sim.Process {
			if p.Adversary > 0 {
				return &adversary{Process: &Process{Params: p}}
			}
			return &Process{Params: p}
		},
		Properties: []sim.Property{
			kit.Agreement(agreement, func(p *Process) []int { return p.Decision }),
			kit.OfEach("the decision was an input", validity),
			allDecide(),
			kit.Somebody("a coin is tossed", func(p *Process) bool { return p.tossed }),
		},
		Measures: rounds,
		Watch:    kit.CostOf("votes", func(m sim.Message) bool { _, ok := m.(Vote); return ok }),
		Assumes:  declare.Benign(declare.Restarts, declare.Loss).WithMaxFaulty((nodes - 1) / 2),
	}, err
}

// allDecide returns the property that every running process decides. A restarted process no longer votes, so a run that
// ends with the decision does not wait for that process. The property passes only if it has decided too.
func allDecide() sim.Property {
	undecided := kit.Lacks(func(p *Process) bool { return p.Decision != nil })
	all := declare.Liveness{Unmet: "never decided", Blocked: undecided, Enough: func(sim.View) bool { return true }}
	voters := all
	voters.Blocked = func(v sim.View, id sim.NodeID) bool { return v.Incarnation(id) == 0 && undecided(v, id) }

	property := all.Property(termination)
	property.Check = voters.Property(termination).Check
	return property
}

func validity(_ sim.View, p *Process) error {
	if p.Decision != nil && p.Decision[0] != p.input(0) && p.Decision[0] != p.input(1) {
		return fmt.Errorf("decided %d", p.Decision[0])
	}
	return nil
}

// rounds measures the last round that any running process has started.
func rounds(v sim.View) []declare.Measure {
	m := declare.Count("rounds", "rounds", 0)
	for _, p := range kit.Up[*Process](v) {
		m.Value, m.Above = max(m.Value, float64(p.Round)), m.Above || p.Decision == nil
	}
	return []declare.Measure{m}
}
