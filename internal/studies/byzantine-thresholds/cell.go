package byzantinethresholds

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/protocols/generals"
	"lightcone/sim"
)

// The ranges of the study.
const (
	minGenerals, maxGenerals = 3, 10
	maxLiars                 = 3
	exhaustedGenerals        = 4      // up to this many generals, all behaviors are run
	exhaustedBehaviours      = 15_000 // with more generals, all are run if there are at most this many
	drawnBehaviours          = 200
	drawnMessages            = 200_000    // limits the sampled behaviors if a run has many messages
	drawLiars                = 0x6c696172 // "liar"
)

// cell is the result for n generals with a given number of liars.
type cell struct {
	n, liars, m int
	signed      bool

	generals.Tally      // counts behaviors, under both orders and over all sets of liars
	all            bool // every behavior was run, not a sample
	worst          bool // the known attack was tried, and violates a condition
	messages       int  // the expected number of messages in a run
	miscounted     int  // runs with a different number of messages
}

// vacuous reports whether fewer than two generals are loyal, so that IC1 and IC2 hold trivially.
func (c *cell) vacuous() bool { return c.n-c.liars < 2 }

// guaranteed reports whether theorem 1 or theorem 2 guarantees agreement.
func (c *cell) guaranteed() bool {
	if c.signed {
		return c.m >= c.liars
	}
	return c.n > 3*c.liars && c.m == c.liars
}

// breakable reports whether some run violated a condition.
func (c *cell) breakable() bool { return c.Broken > 0 || c.worst }

// try tests OM(m) or SM(m) with the cell's numbers of generals and liars.
func (c *cell) try(p *scenario.Plan, _ any) error {
	if c.vacuous() {
		return nil
	}
	g := c.config()
	c.messages = generals.OralMessages(c.n, c.m)
	if c.signed {
		c.messages = generals.SignedMessages(c.n, c.m)
	}
	c.all = c.n <= exhaustedGenerals || behaviours(g, c.liars) <= exhaustedBehaviours
	if !c.all {
		return c.draw(g, p.Seed)
	}
	for b := range g.Every(c.liars, generals.Retreat, generals.Attack) {
		if err := c.run(b); err != nil {
			return err
		}
	}
	return nil
}

// draw runs random liars, orders and behaviors, and then the known attack.
func (c *cell) draw(g generals.Config, seed uint64) error {
	r := sim.NewRand(seed, sim.ForStudy, drawLiars, uint64(c.n), uint64(c.liars), uint64(c.m))
	for range min(drawnBehaviours, drawnMessages/c.messages) {
		var who []sim.NodeID
		for _, id := range r.Perm(c.n)[:c.liars] {
			who = append(who, sim.NodeID(id))
		}
		slices.Sort(who)
		g.Order = generals.Order(r.IntN(2))
		if err := c.run(g.Drawn(&r, who...)); err != nil {
			return err
		}
	}
	o, err := g.Contrary(c.liars).Run()
	c.worst = o.Broken()
	return err
}

// run runs one behavior, and counts its outcome.
func (c *cell) run(b *generals.Behaviour) error {
	o, err := b.Run()
	c.Add(o)
	if exact := !c.signed || c.liars == 0; exact && o.Sent != c.messages {
		c.miscounted++
	}
	return err
}

// behaviours computes the number of behaviors over all sets of liars and both orders.
func behaviours(g generals.Config, liars int) (sum float64) {
	for _, who := range g.Sets(liars) {
		sum += 2 * g.Behaviours(who...)
	}
	return sum
}

func (c *cell) config() generals.Config {
	return generals.Config{Generals: c.n, M: c.m, Signed: c.signed}
}

// title names the algorithm and its liars.
func (c *cell) title() string {
	name := "OM"
	if c.signed {
		name = "SM"
	}
	return fmt.Sprintf("%s(%d), n=%d, liars=%d", name, c.m, c.n, c.liars)
}
