package floodset

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	F      int           `yaml:"f" jsonschema:"minimum=0,description=number of crashes to tolerate; less than the number of nodes"`
	Rounds int           `yaml:"rounds" jsonschema:"minimum=0,description=number of rounds before the decision; 0 means f + 1"`
	Round  time.Duration `yaml:"round" jsonschema:"description=length of a round; a message may take up to nine tenths of it"`
	Inputs []int         `yaml:"inputs" jsonschema_description:"the initial values, from n0 on; further nodes repeat the last one. By default, each node starts with its own number"`
	Bug    string        `yaml:"bug" jsonschema:"enum=,enum=sends-only-input,enum=stops-early,enum=starts-with-zero,enum=waits-for-all,description=a bug to plant"`
}

func (p Params) lastRound() int { return cmp.Or(p.Rounds, p.F+1) }

func (p Params) input(id sim.NodeID) int {
	if len(p.Inputs) == 0 {
		return int(id)
	}
	return p.Inputs[min(int(id), len(p.Inputs)-1)]
}

const (
	agreement   = "all decisions agree"
	validity    = "the decision was an input"
	termination = "all correct processes decide"
)

// Protocol declares FloodSet.
func Protocol() declare.Protocol {
	return declare.Of(Params{F: 1, Round: 50 * time.Millisecond}, build, declare.Protocol{
		Name:     "floodset",
		About:    "Processes broadcast all values that they have seen for f + 1 synchronous rounds, and decide the smallest",
		MaxNodes: 256, // each round has n² messages of up to n values
		Terms:    declare.Terms{Source: "Lynch 1996", Guarantees: "one value, decided after f + 1 rounds", Timing: "synchronous", Failures: "crash-stop of f nodes, for any f < n"},
		Starter: declare.Starter{
			Set:    []string{"nodes=4", "duration=1s"},
			Timers: []string{"round"},
		},
		Roles: []string{"flooding", "waiting", "decided", "stopped"},
		Bugs: []declare.Bug{
			{Name: "sends-only-input", Property: agreement, About: "a process broadcasts its own input in every round, instead of all of W"},
			{Name: "stops-early", Property: agreement, About: "a process that hears from all others in a round decides and stops, although the others may lack some of its values"},
			{Name: "starts-with-zero", Property: validity, Set: []string{"params.inputs=[1]"}, About: "W starts with a default value of 0 as well as the input"},
			{Name: "waits-for-all", Property: termination, About: "a process ends a round only if it has heard from all others, so one crash blocks it"},
		},
		Features: []declare.Feature{declare.OneOf("params.inputs", "[]", "[0, 1]", "[1]")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	if err := p.validate(nodes); err != nil {
		return declare.Instance{}, err
	}
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &process{Params: p} },
		Properties: []sim.Property{
			sim.Remembering(agreement, func() sim.Memory { return &firstDecision{node: sim.Nobody} }),
			kit.OfEach(validity, decidedAnInput),
			correctDecide(),
		},
		Watch:   func() declare.Watcher { return &cost{} },
		Mode:    fmt.Sprintf("f=%d, rounds=%d", p.F, p.lastRound()),
		Assumes: p.assumptions(),
	}, nil
}

func (p Params) validate(nodes int) error {
	errs := []error{declare.AtLeast("floodset", 2, nodes), kit.Lasts("round", p.Round)}
	if p.F < 0 || p.F >= nodes {
		errs = append(errs, fmt.Errorf("protocols: f is %d, want 0 to %d, since one of the nodes must survive", p.F, nodes-1))
	}
	if p.Rounds < 0 {
		errs = append(errs, fmt.Errorf("protocols: rounds is %d, want at least 1, or 0 for f + 1", p.Rounds))
	}
	if len(p.Inputs) > nodes {
		errs = append(errs, fmt.Errorf("protocols: inputs has %d values, want at most %d, one for each node", len(p.Inputs), nodes))
	}
	return errors.Join(errs...)
}

// assumptions returns the failure model. It allows f crashes even if there are too few rounds for them, so that a hunt
// can show why.
func (p Params) assumptions() declare.Assumptions {
	// A message may take nine tenths of a round. The last tenth is for two clocks that drift in opposite directions, from
	// the start of the run to the end of the last round.
	const tenthInPPM = 100_000
	delay := p.Round - p.Round/10
	drift := tenthInPPM / 2 / (p.lastRound() + 1)
	a := declare.Benign().WithMaxDelay(delay).WithMaxDrift(drift).WithMaxFaulty(p.F)
	a.DelayParam = "round"
	return a
}

// cost counts the rounds and the messages. It watches the sends, because a process forgets its round in a crash.
type cost struct{ rounds, messages int }

func (c *cost) Observe(e *sim.Event) {
	if m, ok := e.Value.(flood); ok && e.Kind == sim.Send {
		c.rounds = max(c.rounds, m.Round)
		c.messages++
	}
}

func (c *cost) Measures(sim.View) []declare.Measure {
	return []declare.Measure{
		declare.Count("rounds", "rounds", c.rounds),
		declare.Count(kit.Messages, "messages", c.messages),
	}
}
