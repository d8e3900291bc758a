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
	Mode    string        `yaml:"mode" jsonschema:"enum=push,enum=pull,enum=push-pull" jsonschema_description:"how the rumor spreads: the caller sends it (push), requests it (pull), or does both"`
	Round   time.Duration `yaml:"round" jsonschema:"description=length of a round on each node's own clock"`
	Fanout  int           `yaml:"fanout" jsonschema:"minimum=1,maximum=64,description=number of distinct nodes that a node calls per round"`
	Timing  string        `yaml:"timing" jsonschema:"enum=aligned,enum=staggered,enum=poisson,description=when rounds start. aligned: at each multiple of the round length on the node's clock; staggered: at a different offset on each node; poisson: after exponentially distributed waits"`
	Stop    string        `yaml:"stop" jsonschema:"enum=never,enum=blind-counter,enum=blind-coin,enum=feedback-counter,enum=feedback-coin,description=when a node stops spreading the rumor. blind-counter: after k rounds; blind-coin: with probability 1/k after each round; feedback-counter: after k consecutive rounds in which it told only informed nodes; feedback-coin: with probability 1/k each time it tells an informed node"`
	K       int           `yaml:"k" jsonschema:"minimum=1,maximum=1000,description=the parameter k of the stop rule"`
	Sources int           `yaml:"sources" jsonschema:"minimum=1" jsonschema_description:"number of nodes that know the rumor at the start, counted from node 0"`
	Durable bool          `yaml:"durable" jsonschema:"description=whether a node remembers the rumor across a crash"`
	Bug     string        `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`
}

// Config converts the parameters to a Config.
func (p Params) Config() Config {
	return Config{
		Mode: Mode(p.Mode), Round: p.Round, Fanout: p.Fanout, Timing: Timing(p.Timing), Stop: Stop(p.Stop), K: p.K,
		Sources: p.Sources, Durable: p.Durable, Bug: Bug(p.Bug),
	}
}

// Protocol declares "gossip" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Mode: string(Push), Round: 100 * time.Millisecond, Fanout: 1, Timing: string(Aligned),
		Stop: string(Never), K: 1, Sources: 1}, build, declare.Protocol{
		Name:     "gossip",
		About:    "A rumor spreads through calls to random nodes: push, pull, or both",
		MaxNodes: 1_000_000,
		Starter:  declare.Starter{Set: []string{"nodes=30"}, Timers: []string{"round"}},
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
		Moments:    []sim.Property{halfKnow()},
		Assumes:    declare.Benign(),
		Warnings:   declare.IgnoredIf(p.Stop == string(Never), "with stop: never", "k"),
		Watch:      func() declare.Watcher { return newRoundWatch(c) },
	}), declare.AtLeast("gossip", 2, nodes)
}

// counting collects when each node first heard the rumor.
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

// measures reports how the rumor spread and how many messages that took. The rumor spreads only once, so all metrics
// except the message counts cover the whole run.
func measures(c Config, p *declare.Period[Known]) []declare.Measure {
	s := &p.End
	if p.Partial { // it is unknown when the crashed nodes first heard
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

// mean marks m as the mean of the given number of observations.
func mean(m declare.Measure, of float64) declare.Measure {
	if !math.IsNaN(m.Value) {
		m.Part, m.Whole = float64(m.Value*of), of
	}
	return m
}

// one returns a Measure of a single observation with no analytic value.
func one(name, unit string, value float64) declare.Measure {
	return declare.Measure{Name: name, Unit: unit, Value: value, N: 1, Low: math.NaN(), High: math.NaN(), Expected: math.NaN()}
}

// bugs lists, for each planted bug, the property that should catch it and the settings that expose it in the scenario
// gossip-hunt.
func bugs() []declare.Bug {
	bug := func(b Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(b), About: about, Property: property, Scenario: "gossip-hunt", Set: set}
	}
	return []declare.Bug{
		bug(CallsItself, "Partners are picked from all nodes, including the caller", "messages go to others only"),
		bug(AskTaken, "A node that receives a pull request behaves as if it had received the rumor", "nobody learns what was not told"),
		bug(TellsOnce, "A node stops spreading after one round, regardless of the stop rule, so lost messages are never repaired", "every node that is up hears", "params.mode=push", "faults=null"),
		bug(SamePartner, "A node calls the same partners in every round", "every node that is up hears", "params.mode=push", "faults=null"),
		bug(ForgetsRepeated, "A node forgets the rumor when it hears it again", "who knows goes on knowing"),
	}
}
