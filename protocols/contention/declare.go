package contention

import (
	"errors"
	"math"
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "contention".
type Params struct {
	Policy string        `yaml:"policy" jsonschema:"enum=none,enum=fixed,enum=exponential,enum=equal-jitter,enum=full-jitter,enum=decorrelated,description=how long a client that was refused waits before it begins again"`
	Base   time.Duration `yaml:"base" jsonschema:"description=the unit of the wait"`
	Cap    time.Duration `yaml:"cap" jsonschema:"description=the longest wait"`
	Bug    Bug           `yaml:"bug" jsonschema:"description=a fault of implementation; empty is none"`
}

// Protocol is what a scenario may say about "contention".
func Protocol() declare.Protocol {
	return declare.Of(Params{Policy: string(FullJitter), Base: 5 * time.Millisecond, Cap: 2 * time.Second}, build, declare.Protocol{
		Name:  "contention",
		About: "Clients that all want to write one row, under optimistic concurrency control with back-off; node 0 is the row",
		Features: []declare.Feature{
			declare.OneOf("params.policy", "full-jitter", "none", "equal-jitter", "decorrelated"),
			{Name: "an end", Cases: []declare.Case{{Set: []string{"duration=10m"}, Unless: []string{"duration"}}}}, // for a run in which a client never succeeds
		},
		Roles: []string{"row", "reads", "writes", "done"},
		Bugs: []declare.Bug{
			{Name: string(NoCheck), Property: "no update is lost", Scenario: "backoff-contention",
				About: "every write is accepted, whatever version it was made from: a lost update"},
			{Name: string(CheckThenAct), Property: "the version increases by one", Scenario: "backoff-contention",
				About: "the version is compared when a write arrives and set a millisecond later: two writes pass"},
			{Name: string(StaleRetry), Property: "every client has written", Scenario: "backoff-contention", Set: []string{"duration=20s"},
				About: "a client that was refused writes again without a new read: it is refused for ever"},
			{Name: string(Impatient), Property: "each client writes once", Scenario: "backoff-contention",
				About: "a client begins again before it knows that its write was accepted, and writes twice"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	cfg := Config{Policy: Policy(p.Policy), Base: p.Base, Cap: p.Cap, Bug: p.Bug}
	return counting().Of(declare.Instance{
		New:        New(cfg),
		Properties: Properties(),
	}), errors.Join(cfg.Validate(), declare.AtLeast("contention", 2, nodes))
}

// counted is what the clients count.
type counted struct {
	calls, written int
	ended          []sim.Time // by node: when it first knew that it had written
	done           int        // how many nodes have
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
			sum.ended = make([]sim.Time, l.Nodes())
		}
		sum.written++
		if sum.ended[l.Node] == 0 {
			sum.ended[l.Node] = l.Now() - sim.Time(l.Local(l.Node)-c.Ended) // but for what its clock drifted since
			sum.done++
		}
	}}
}

// measures has the blog's two, time and calls, once every client has written. Those that are known only then are of
// the whole run.
func measures(p *declare.Period[counted]) []declare.Measure {
	clients := p.Nodes() - 1
	calls := p.Count("calls", "calls", func(c *counted) int { return c.calls })
	each := declare.Ratio("calls per client", "calls", calls.Value, float64(clients))
	each.N = clients
	done, wasted := declare.Count("completion time", "ms", 0), declare.Ratio("calls in vain", "of calls", 0, 0)
	done.Value = math.NaN()
	if p.End.done == clients {
		done.Value = float64(time.Duration(slices.Max(p.End.ended)).Seconds() * 1000)
		wasted = declare.Ratio(wasted.Name, wasted.Unit, float64(p.End.calls-p.End.written), float64(p.End.calls))
	}
	wasted.N = max(p.End.calls, 1)
	return []declare.Measure{p.Whole(done), calls, each, p.Whole(wasted)}
}
