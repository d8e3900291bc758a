package contention

import (
	"errors"
	"math"
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Params are the parameters of "contention".
type Params struct {
	Policy string        `yaml:"policy" jsonschema:"enum=none,enum=fixed,enum=exponential,enum=equal-jitter,enum=full-jitter,enum=decorrelated,description=backoff policy of a client whose write was rejected"`
	Base   time.Duration `yaml:"base" jsonschema:"description=base delay of the backoff"`
	Cap    time.Duration `yaml:"cap" jsonschema:"description=maximum backoff"`
	Bug    Bug           `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`
}

// Protocol declares "contention" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Policy: string(FullJitter), Base: 5 * time.Millisecond, Cap: 2 * time.Second}, build, declare.Protocol{
		Name:     "contention",
		About:    "Clients contend to write one row, under optimistic concurrency control with backoff; node 0 is the row",
		MaxNodes: 1_000_000,
		Starter:  declare.Starter{Set: []string{"nodes=10"}},
		Features: []declare.Feature{
			declare.OneOf("params.policy", "full-jitter", "none", "equal-jitter", "decorrelated"),
			{Name: "an end", Cases: []declare.Case{{Set: []string{"duration=10m"}, Unless: []string{"duration"}}}}, // for a run in which a client never succeeds
		},
		Roles: []string{"row", "reads", "writes", "done"},
		Bugs: []declare.Bug{
			{Name: string(NoCheck), Property: "no update is lost", Scenario: "backoff-contention",
				About: "every write is accepted regardless of the version that it was based on, so updates are lost"},
			{Name: string(CheckThenAct), Property: "the version increases by one", Scenario: "backoff-contention",
				About: "the version is checked when a write arrives and set a millisecond later, so two writes can pass"},
			{Name: string(StaleRetry), Property: "every client has written", Scenario: "backoff-contention", Set: []string{"duration=20s"},
				About: "a rejected client retries its write without reading again, so it is rejected forever"},
			{Name: string(Impatient), Property: "each client writes once", Scenario: "backoff-contention",
				About: "a client retries before it learns that its write was accepted, and so writes twice"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	cfg := Config{Policy: Policy(p.Policy), Base: p.Base, Cap: p.Cap, Bug: p.Bug}
	return counting().Of(declare.Instance{
		New:        New(cfg),
		Properties: Properties(),
		Assumes:    declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates),
		Warnings:   p.warnings(),
		Watch:      func() declare.Watcher { return &completion{measure.Goal{Reached: hasWritten}} },
	}), errors.Join(cfg.Validate(), declare.AtLeast("contention", 2, nodes))
}

// counted holds the clients' counters.
type counted struct {
	calls, written int
	ended          []bool // by node: whether it has learned that its write was accepted
	done           int    // number of nodes that have written
}

// Clone returns an independent copy.
func (c counted) Clone() counted {
	c.ended = slices.Clone(c.ended)
	return c
}

func counting() declare.Counting[counted] {
	return declare.Counting[counted]{Measures: measures, Add: func(sum *counted, l declare.Life) {
		c, ok := l.Process.(*Client)
		if !ok {
			return
		}
		sum.calls += c.Calls
		if c.State != Done {
			return
		}
		if sum.ended == nil {
			sum.ended = make([]bool, l.Nodes())
		}
		sum.written++
		if !sum.ended[l.Node] {
			sum.ended[l.Node] = true
			sum.done++
		}
	}}
}

// measures includes the article's two metrics, completion time and calls. Metrics that are known only once every client
// has written cover the whole run.
func measures(p *declare.Period[counted]) []declare.Measure {
	clients := p.Nodes() - 1
	calls := p.Count("calls", "calls", func(c *counted) int { return c.calls })
	each := declare.Ratio("calls per client", "calls", calls.Value, float64(clients))
	each.N = clients
	done := declare.Plain("completion time", "ms", math.NaN(), 1).As(measure.KindDuration)
	wasted := declare.Ratio("calls in vain", "of calls", 0, 0)
	if p.End.done == clients {
		// The clients know only their own clocks. In an observed run, completion replaces this value.
		done.Value = float64(Sum(p.View).Ended) / float64(time.Millisecond)
		wasted = declare.Ratio(wasted.Name, wasted.Unit, float64(p.End.calls-p.End.written), float64(p.End.calls))
	}
	wasted.N = max(p.End.calls, 1)
	return []declare.Measure{p.Whole(done), calls, each, p.Whole(wasted)}
}

// completion measures the time until every client has written.
type completion struct{ measure.Goal }

func hasWritten(p sim.Process) bool {
	c, ok := p.(*Client)
	return ok && c.State == Done
}

func (c *completion) Measures(end sim.View) []declare.Measure {
	clients := end.Nodes() - 1
	return []declare.Measure{declare.Duration("completion time", "ms", c.Until(clients, end.Now()).Observed())}
}
