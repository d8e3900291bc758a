package generals

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "generals".
type Params struct {
	M          int           `yaml:"m" jsonschema:"minimum=0" jsonschema_description:"number of traitors to tolerate, the parameter m of OM(m) and SM(m); at most the number of generals minus two"`
	Signatures bool          `yaml:"signatures" jsonschema:"description=use signed messages (SM(m)) instead of oral messages (OM(m))"`
	Order      string        `yaml:"order" jsonschema:"enum=retreat,enum=attack,description=the commander's order"`
	Start      time.Duration `yaml:"start" jsonschema:"description=time at which the commander gives the order; Byzantine faults at time 0 take effect before it"`
	Round      time.Duration `yaml:"round" jsonschema:"description=length of a round; must be longer than any message delay"`
}

func (p Params) config(nodes int) (Config, error) {
	order, ok := ParseOrder(p.Order)
	c := Config{Generals: nodes, M: p.M, Signed: p.Signatures, Order: order, Start: p.Start, Round: p.Round}
	err := c.Validate()
	if !ok {
		err = errors.Join(err, fmt.Errorf("protocols: generals order is %q, want retreat or attack", p.Order))
	}
	return c, err
}

// Protocol declares "generals" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{M: 1, Order: Attack.String(), Start: time.Millisecond, Round: 100 * time.Millisecond}, build, declare.Protocol{
		Name:     "generals",
		About:    "Byzantine generals: OM(m) with oral messages, SM(m) with signed messages; n0 is the commander",
		MaxNodes: maxGenerals,
		Starter: declare.Starter{
			Set:    []string{"nodes=4", "faults=[{kind: lie, node: 3, how: twofaced, at: 0s}]"},
			Timers: []string{"round"},
		},
		Roles:  []string{"commander", "lieutenant"},
		Leader: "commander",
		Lies:   true,
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	c, err := p.config(nodes)
	return counting(c).Of(declare.Instance{
		New:        New(c),
		Properties: c.Properties(),
		Assumes:    p.assumptions(nodes),
	}), err
}

// counted holds the generals' decisions.
type counted struct {
	obeyed  int
	loyal   int    // lieutenants that decided, and neither lied nor omitted a message
	obeying [2]int // those lieutenants, by the order that they obey
}

func counting(c Config) declare.Counting[counted] {
	return declare.Counting[counted]{
		Add: func(sum *counted, l declare.Life) {
			p, ok := l.Process.(*Process)
			if !ok || !p.Obeyed {
				return
			}
			sum.obeyed++
			if l.Node > 0 && !l.Lied(l.Node) && !l.Omitted(l.Node) {
				sum.loyal++
				sum.obeying[p.Obeys]++
			}
		},
		Measures: func(p *declare.Period[counted]) []declare.Measure { return measures(c, p) },
	}
}

// measures counts the messages, and the largest group of loyal lieutenants that obey the same order at the end. With
// oral messages, the message count does not depend on what traitors say. A run has a single campaign, so all metrics
// cover the whole run.
func measures(c Config, p *declare.Period[counted]) []declare.Measure {
	messages := declare.Count("messages", "messages", int(p.Stats().Sent))
	messages.Low, messages.High = messages.Value, messages.Value
	hasTraitor := false
	for id := range sim.NodeID(c.Generals) {
		hasTraitor = hasTraitor || p.Lied(id) || p.Omitted(id)
	}
	switch {
	case p.End.obeyed < c.Generals || p.Stats().Crashes > 0: // the run was cut short, or a general crashed
		messages.Expected = math.NaN()
	case !c.Signed:
		messages.Expected = float64(OralMessages(c.Generals, c.M))
	case !hasTraitor:
		messages.Expected = float64(SignedMessages(c.Generals, c.M))
	}
	return []declare.Measure{
		p.Whole(messages),
		p.Total("loyal lieutenants", "generals", func(c *counted) int { return c.loyal }),
		p.Total("of one mind", "generals", func(c *counted) int { return max(c.obeying[0], c.obeying[1]) }),
	}
}
