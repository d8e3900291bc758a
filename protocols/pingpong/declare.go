package pingpong

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "pingpong".
type Params struct {
	Rounds int           `yaml:"rounds" jsonschema:"minimum=1,description=number of ping-pong exchanges to complete"`
	Retry  time.Duration `yaml:"retry" jsonschema:"description=how long node 0 waits for a reply before it retries"`
}

func (p Params) validate() error {
	var errs []error
	if p.Rounds < 1 {
		errs = append(errs, fmt.Errorf("protocols: pingpong rounds is %d, want at least 1", p.Rounds))
	}
	if p.Retry <= 0 {
		errs = append(errs, fmt.Errorf("protocols: pingpong retry is %v, want more than 0", p.Retry))
	}
	return errors.Join(errs...)
}

// Protocol declares "pingpong" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Rounds: 10, Retry: 100 * time.Millisecond}, build, declare.Protocol{
		Name:     "pingpong",
		About:    "Node 0 pings node 1 and retries when a message is lost",
		MaxNodes: 1_000_000,
		Starter:  declare.Starter{Set: []string{"nodes=2", "network.loss=10%"}, Timers: []string{"retry"}},
		Roles:    []string{"asking"},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return counting().Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return &Process{Rounds: p.Rounds, Retry: p.Retry} },
		Properties: Properties(),
		Assumes:    declare.Benign(),
	}), errors.Join(p.validate(), declare.AtLeast("pingpong", 2, nodes))
}

// counted holds node 0's counters. In an unfinished game the last round is cut short, so only finished games count
// toward pings per round.
type counted struct {
	rounds         int
	finishedRounds int // rounds of finished games
	pings          int // Pings of finished games
}

func counting() declare.Counting[counted] {
	return declare.Counting[counted]{Measures: measures, Add: func(sum *counted, l declare.Life) {
		if p, ok := l.Process.(*Process); ok && l.Node == 0 {
			sum.rounds += p.Round
			if p.Round == p.Rounds {
				sum.finishedRounds += p.Round
				sum.pings += p.Asked
			}
		}
	}}
}

// measures estimates the mean number of pings per round. If messages are lost independently, rounds are independent and
// geometrically distributed, so with mean m their standard deviation is sqrt(m(m-1)).
func measures(p *declare.Period[counted]) []declare.Measure {
	finishedRounds := float64(p.End.finishedRounds - p.Start.finishedRounds)
	pings := declare.Ratio("pings per round", "messages", float64(p.End.pings-p.Start.pings), finishedRounds)
	se := math.Sqrt(float64(pings.Value*(pings.Value-1)) / finishedRounds)
	pings.N = int(finishedRounds)
	pings.Low = pings.Value - float64(4*se)
	pings.High = pings.Value + float64(4*se)
	return []declare.Measure{p.Count("rounds", "rounds", func(c *counted) int { return c.rounds }), pings}
}
