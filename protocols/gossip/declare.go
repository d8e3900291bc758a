package gossip

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "gossip".
type Params struct {
	Mode    string        `yaml:"mode" jsonschema:"enum=push,enum=pull,enum=push-pull,description=who gives the rumour to whom in a call: the caller tells; or asks and is told; or both"`
	Round   time.Duration `yaml:"round" jsonschema:"description=length of a round on each node's own clock"`
	Fanout  int           `yaml:"fanout" jsonschema:"minimum=1,maximum=64,description=how many different nodes a node calls in a round"`
	Timing  string        `yaml:"timing" jsonschema:"enum=aligned,enum=staggered,enum=poisson,description=when rounds begin: when the node's clock shows a multiple of round; or each node at times of its own; or after exponential times"`
	Stop    string        `yaml:"stop" jsonschema:"enum=never,enum=blind-counter,enum=blind-coin,enum=feedback-counter,enum=feedback-coin,description=when a node loses interest: after k rounds; or after each round with probability 1/k; or after k rounds in a row in which all whom it told knew already; or with probability 1/k whenever somebody did"`
	K       int           `yaml:"k" jsonschema:"minimum=1,maximum=1000,description=k of the stop rule"`
	Sources int           `yaml:"sources" jsonschema:"minimum=1,description=how many nodes know the rumour from the start: the first ones"`
	Durable bool          `yaml:"durable" jsonschema:"description=whether what a node has heard survives a crash"`
	Bug     string        `yaml:"bug" jsonschema:"description=a fault of implementation to plant; empty is none"`
}

// Config returns the parameters as those of the package.
func (p Params) Config() Config {
	return Config{
		Mode: Mode(p.Mode), Round: p.Round, Fanout: p.Fanout, Timing: Timing(p.Timing), Stop: Stop(p.Stop), K: p.K,
		Sources: p.Sources, Durable: p.Durable, Bug: Bug(p.Bug),
	}
}

// Protocol is what a scenario may say about "gossip".
func Protocol() declare.Protocol {
	return declare.Of(Params{Mode: string(Push), Round: 100 * time.Millisecond, Fanout: 1, Timing: string(Aligned),
		Stop: string(Never), K: 1, Sources: 1}, build, declare.Protocol{
		Name:     "gossip",
		About:    "A rumour spreads by calls to nodes at random: push, pull, or both",
		Features: []declare.Feature{declare.OneOf("params.mode", "push-pull", "push", "pull"), declare.OneOf("params.fanout", "1", "3")},
		Roles:    []string{"spreads", "knows"},
		Bugs:     bugs(),
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	c := p.Config()
	if err := c.Validate(nodes); err != nil {
		return declare.Instance{}, errors.Join(fmt.Errorf("protocols: %w", err), declare.AtLeast("gossip", 2, nodes))
	}
	return counting(c).Of(declare.Instance{
		New:        New(c),
		Properties: c.Properties(),
		Moments:    []sim.Property{HalfKnow()},
	}), declare.AtLeast("gossip", 2, nodes)
}

// counting reads off the nodes when they first heard.
func counting(c Config) declare.Counting[Known] {
	return declare.Counting[Known]{
		Add: func(sum *Known, l declare.Life) {
			if p, ok := l.Process.(*Process); ok {
				sum.Add(l.View, l.Node, p)
			}
		},
		Measures: func(p *declare.Period[Known]) []declare.Measure { return measures(c, p) },
	}
}

// measures says how the rumour spread, and at what price. It spreads once: only messages are counted by the period.
func measures(c Config, p *declare.Period[Known]) []declare.Measure {
	s := &p.End
	if p.Partial { // nobody knows when those first heard that have crashed
		s = Survey(p.View)
	}
	nodes, know := float64(p.Nodes()), float64(s.Know)
	hops := mean(one("hops", "hops", s.Hops()), know)
	hops.N = max(s.Know, 1)
	measures := []declare.Measure{
		p.Whole(one("rounds until all know", "rounds", s.Until(1))),
		p.Whole(one("rounds until half know", "rounds", s.Until(0.5))),
		declare.Count("messages", "messages", p.Sent()),
		declare.Ratio("messages per node", "messages", float64(p.Sent()), nodes),
		p.Whole(mean(one("rumour told per node", "messages", s.Told()), nodes)),
		p.Whole(hops),
	}
	if c.Stop != Never {
		measures = append(measures, p.Whole(mean(one("residue", "share of nodes", 1-know/nodes), nodes)))
	}
	return measures
}

// mean says of a Measure that it is the mean of so many.
func mean(m declare.Measure, of float64) declare.Measure {
	if !math.IsNaN(m.Value) {
		m.Part, m.Whole = float64(m.Value*of), of
	}
	return m
}

// one is a Measure of a single observation without a closed form.
func one(name, unit string, value float64) declare.Measure {
	return declare.Measure{Name: name, Unit: unit, Value: value, N: 1, Low: math.NaN(), High: math.NaN(), Expected: math.NaN()}
}

// bugs says for each bug of gossip what should catch it, and how to bring it out in the scenario gossip-hunt.
func bugs() []declare.Bug {
	bug := func(b Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(b), About: about, Property: property, Scenario: "gossip-hunt", Set: set}
	}
	return []declare.Bug{
		bug(CallsItself, "Partners are drawn from all nodes, the caller among them", "messages go to others only"),
		bug(AskTaken, "Who is asked for the rumour believes to have heard it", "nobody learns what was not told"),
		bug(TellsOnce, "Interest is lost after one round, whatever the stop rule: what is lost then is not told again", "every node that is up hears", "params.mode=push", "faults=null"),
		bug(SamePartner, "The partners of the first round are those of all rounds", "every node that is up hears", "params.mode=push", "faults=null"),
		bug(ForgetsRepeated, "The rumour is dropped when it is heard again", "who knows goes on knowing"),
	}
}
