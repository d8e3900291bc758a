package commitwait

import (
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Uncertainty  time.Duration `yaml:"uncertainty" jsonschema:"description=the most that a wall clock differs from true time"`
	Retry        time.Duration `yaml:"retry" jsonschema:"description=time beyond the commit wait after which the client tries another server"`
	Transactions int           `yaml:"transactions" jsonschema:"minimum=1,description=number of transactions that the client makes after each start or restart"`
	Bug          string        `yaml:"bug" jsonschema:"enum=,enum=no-wait,enum=half-wait,description=a bug to plant"`
}

const inOrder = "timestamps follow real time"

// Protocol declares the client and the servers.
func Protocol() declare.Protocol {
	return declare.Of(Params{Uncertainty: 7 * time.Millisecond, Retry: 50 * time.Millisecond, Transactions: 10}, build, declare.Protocol{
		Name:     "commit-wait",
		About:    "Servers stamp transactions with their own clocks, and wait out the clocks' uncertainty before they reply",
		MaxNodes: 1_000_000,
		Terms: declare.Terms{
			Source:     "Corbett et al. 2012",
			Guarantees: "a transaction that starts after another has ended gets a later timestamp",
			Timing:     "asynchronous; wall clocks need a bounded offset",
			Failures:   "crash-recovery, pauses, lost messages",
		},
		Starter: declare.Starter{Timers: []string{"retry"}},
		Roles:   []string{"server", "client"},
		Bugs: []declare.Bug{
			{Name: "no-wait", Property: inOrder, About: "a server replies at once, although its timestamp may lie in the future"},
			{Name: "half-wait", Property: inOrder, About: "a server waits only until its own clock shows the timestamp, although that clock may be fast"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	finished := kit.Eventually("all transactions commit", "never finished its transactions", func(c *Client) bool { return c.Done == p.Transactions })
	finished.CatchUp = time.Duration(nodes+kit.Retries+p.Transactions) * (2*p.Uncertainty + p.Retry)
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if id == client {
				return &Client{Params: p}
			}
			return &Server{Params: p}
		},
		Properties: []sim.Property{kit.OfEach(inOrder, followsRealTime), finished},
		Watch:      func() declare.Watcher { return &latency{Watcher: kit.Cost(nil)()} },
		Assumes:    declare.Benign().WithMaxOffset(p.Uncertainty),
	}, errors.Join(declare.AtLeast("commit-wait", 3, nodes), kit.Lasts("uncertainty", p.Uncertainty), kit.Lasts("retry", p.Retry))
}

func followsRealTime(_ sim.View, c *Client) error {
	if c.Done >= 2 && c.Last <= c.Previous {
		return fmt.Errorf("started T%d after T%d had ended, but their timestamps are %v and %v", c.Done, c.Done-1, c.Last, c.Previous)
	}
	return nil
}

// latency adds the mean time from a transaction's first request to its first reply to the counts of messages.
type latency struct {
	declare.Watcher
	open  ID // the zero value between two transactions
	began sim.Time
	total time.Duration
	ended int
}

func (l *latency) Observe(e *sim.Event) {
	l.Watcher.Observe(e)
	switch m := e.Value.(type) {
	case Commit:
		if e.Kind == sim.Send && m.ID != l.open {
			l.open = m.ID
			l.began = e.Time
		}
	case Committed:
		if e.Kind == sim.Deliver && m.ID == l.open {
			l.open = ID{}
			l.total += e.Time.Sub(l.began)
			l.ended++
		}
	}
}

func (l *latency) Measures(end sim.View) []declare.Measure {
	milliseconds := float64(l.total) / float64(time.Millisecond)
	return append(l.Watcher.Measures(end), declare.Ratio("commit latency", "ms", milliseconds, float64(l.ended)))
}
