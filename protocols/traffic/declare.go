package traffic

import (
	"errors"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// ScenarioParams are the scenario parameters of random traffic, for any kind of clock.
type ScenarioParams struct {
	Interval   time.Duration `yaml:"interval" jsonschema_description:"mean time between a node's actions, each of which is a send or a local event"`
	LocalShare float64       `yaml:"local-share" jsonschema:"minimum=0,maximum=1,description=probability that a node performs a local event instead of sending a message"`
	Durable    bool          `yaml:"durable" jsonschema:"description=persist each event's timestamp before sending it, so that the timestamp survives a crash"`
}

// Protocol declares a scenario protocol for traffic stamped with values of type S. newProcess creates the processes,
// and claims are their properties.
func Protocol[S any](name, about string, newProcess func(sim.NodeID, int, Params) *Process[S], claims []sim.Property) declare.Protocol {
	build := func(p ScenarioParams, nodes int) (declare.Instance, error) {
		tp := Params(p)
		return counting[S]().Of(declare.Instance{
			New:        func(id sim.NodeID) sim.Process { return newProcess(id, nodes, tp) },
			Properties: claims,
			Assumes:    declare.Benign(),
		}), errors.Join(tp.Validate(), declare.AtLeast(name, 1, nodes))
	}
	return declare.Of(ScenarioParams{Interval: 20 * time.Millisecond, LocalShare: 0.2}, build, declare.Protocol{
		Name: name, About: about, Roles: []string{"traffic"},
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
