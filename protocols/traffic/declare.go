package traffic

import (
	"errors"
	"time"

	"lightcone/internal/exercise/given"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// ScenarioParams are the scenario parameters of random traffic, for any kind of clock.
type ScenarioParams struct {
	Interval   time.Duration `yaml:"interval" jsonschema_description:"mean time between a node's actions, each of which is a send or a local event"`
	LocalShare float64       `yaml:"local-share" jsonschema:"minimum=0,maximum=1,description=probability that a node performs a local event instead of sending a message"`
	Durable    bool          `yaml:"durable" jsonschema_description:"persist each event's timestamp before sending it, so that the timestamp survives a crash; on by default for the built-in clocks if a node can restart or the scenario has a disk"`

	// Only scenarios set these. They are pointers so that ScenarioParams stays comparable.
	Execution *given.Diagram `yaml:"execution" jsonschema_description:"named events and the messages between them, which replace the random traffic"`
	Load      *given.Script  `yaml:"load" jsonschema_description:"scripted sends and local events, which replace the random traffic; the network decides when messages arrive"`
}

// Protocol declares a scenario protocol for traffic stamped with values of type S. newProcess creates the processes,
// and claims are their properties.
func Protocol[S any](name, about string, newProcess func(sim.NodeID, int, Params) *Process[S], claims []sim.Property) declare.Protocol {
	build := func(p ScenarioParams, nodes int) (declare.Instance, error) {
		tp := Params{Interval: p.Interval, LocalShare: p.LocalShare, Durable: p.Durable}
		execution, err := given.Compile(given.KeysOf(p), nodes)
		hasStart := execution != nil && execution.Start != nil
		if hasStart {
			if _, ok := newProcess(0, nodes, tp).Clock.(starter); !ok {
				return declare.Instance{}, errors.Join(tp.Validate(), given.ErrStart)
			}
		}
		return measured[S](declare.Instance{
			New: func(id sim.NodeID) sim.Process {
				process := newProcess(id, nodes, tp)
				process.given = execution
				if hasStart {
					process.Clock.(starter).StartAt(execution.Start[id])
				}
				return process
			},
			Properties: claims,
			Assumes:    declare.Benign(),
			Warnings:   declare.IgnoredIf(execution != nil, "in a given execution", "interval", "local-share"),
		}), errors.Join(tp.Validate(), declare.AtLeast(name, 1, nodes), err)
	}
	return declare.Of(ScenarioParams{Interval: 20 * time.Millisecond, LocalShare: 0.2}, build, declare.Protocol{
		Name: name, About: about, Roles: []string{"traffic"},
		MaxNodes: 1_000_000,
		Leading: []string{
			concurrentPairs, oneClockOrders,
			clocksOrder("Lamport clocks"), clocksOrder("vector clocks"), clocksOrder("hybrid clocks"), clocksOrder("wall clocks"),
		},
		// About a dozen events fit in a textbook's diagram, and these delays make many of them concurrent.
		Starter: declare.Starter{Set: []string{"duration=60ms", "network=1ms..20ms"}},
	})
}

func counting[S any]() declare.Counting[Counts] {
	return declare.Counting[Counts]{
		Add: func(sum *Counts, l declare.Life) {
			if p, ok := l.Process.(*Process[S]); ok {
				c := p.Counts()
				if l.Found {
					c = Counts{Locals: p.Locals, Sends: p.Sends, Receives: p.Receives}
				}
				sum.Locals, sum.Sends, sum.Receives = sum.Locals+c.Locals, sum.Sends+c.Sends, sum.Receives+c.Receives
			}
		},
		Measures: func(p *declare.Period[Counts]) []declare.Measure {
			return []declare.Measure{
				p.Count("local events", "events", func(c *Counts) int { return c.Locals }),
				p.Count("messages sent", "events", func(c *Counts) int { return c.Sends }),
				p.Count("messages received", "events", func(c *Counts) int { return c.Receives }),
			}
		},
	}
}
