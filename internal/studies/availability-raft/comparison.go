package availabilityraft

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability/rare"
	"lightcone/internal/availability/renewal"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// Replicated describes a replicated service that can be evaluated in four ways. Its servers decide by majority under a
// leader. They crash and are repaired independently, after exponentially distributed times.
type Replicated struct {
	Scenario   *scenario.Scenario // supplies the protocol, parameters, network and clocks; its faults are replaced
	Nodes      int
	MTTF, MTTR time.Duration // mean times of one server
	Window     time.Duration // how long the protocol is simulated around each fault; see internal/availability/rare
	Cycles     int           // the number of failure cycles that the protocol runs through
	Failovers  int           // the number of failovers that are measured separately for the Markov chain
	Force      float64       // see rare.Markov

	// ShockEvery, if positive, is the mean time between shocks. A shock crashes each server with probability Hit, all
	// at the same instant. The formula and the chain include shocks in a server's failure rate, but assume that servers
	// fail independently.
	ShockEvery time.Duration
	Hit        float64
}

// meanUp returns a server's mean time to failure from any cause, in hours.
func (d Replicated) meanUp() float64 {
	if d.ShockEvery == 0 {
		return d.MTTF.Hours()
	}
	return 1 / (1/d.MTTF.Hours() + d.Hit/d.ShockEvery.Hours())
}

// system returns the servers and their shocks as a renewal system, with times in hours.
func (d Replicated) system() renewal.System {
	s := renewal.System{Works: studies.Majority}
	var all []int
	for i := range d.Nodes {
		s.Parts = append(s.Parts, renewal.Part{Up: dist.Exponential{Mean: d.MTTF.Hours()}, Down: dist.Exponential{Mean: d.MTTR.Hours()}})
		all = append(all, i)
	}
	if d.ShockEvery > 0 {
		s.Shocks = []renewal.Shock{{Name: "shock", Every: dist.Exponential{Mean: d.ShockEvery.Hours()}, Parts: all, Hit: d.Hit}}
	}
	return s
}

// cycles returns the failure cycles of the servers. Without shocks, a Markov chain generates them.
func (d Replicated) cycles(seed uint64) (iter.Seq[rare.Cycle], error) {
	if d.ShockEvery > 0 {
		return rare.Laws(d.system(), renewal.Forcing{}, seed, time.Hour)
	}
	return rare.Markov{Nodes: d.Nodes, Need: d.Nodes/2 + 1, MTTF: d.MTTF, MTTR: d.MTTR, Force: d.Force}.Cycles(seed)
}

// replicatedOf derives the description from a scenario. The scenario's only fault must be a crash of any server, with
// exponential up and down times.
func replicatedOf(s *scenario.Scenario) (Replicated, error) {
	const want = "want exactly one fault for the Markov chain: a crash of all nodes, with exponential up and down times"
	if len(s.Faults) != 1 {
		return Replicated{}, fmt.Errorf("faults has %d entries, %s", len(s.Faults), want)
	}
	f := &s.Faults[0]
	if f.Kind != "crash" || f.Up == nil || f.Down == nil || f.Effect != nil || f.Node != nil || f.Nodes != nil {
		return Replicated{}, fmt.Errorf("faults[0] is another %s, %s", f.Kind, want)
	}
	up, ok1 := f.Up.Dist.(dist.Exponential)
	down, ok2 := f.Down.Dist.(dist.Exponential)
	if !ok1 || !ok2 {
		return Replicated{}, fmt.Errorf("faults[0] has up %s and down %s, %s", f.Up.Text, f.Down.Text, want)
	}
	return Replicated{Scenario: s, Nodes: s.NodeCount(), MTTF: time.Duration(up.Mean), MTTR: time.Duration(down.Mean)}, nil
}

// The evaluation methods.
const (
	wayFormula  = "majority formula"
	wayChain    = "chain"
	wayRenewals = "renewals"
	wayProtocol = "protocol"
)

// Way is the result of one evaluation method.
type Way struct {
	Name           string  `json:"name"`
	Unavailability float64 `json:"unavailability"`
	Low            float64 `json:"low"` // four standard errors below the value, or the value itself if it is exact
	High           float64 `json:"high"`
}

func (w Way) standardError() float64 { return (w.High - w.Low) / 8 }

// Pair compares two evaluation methods.
type Pair struct {
	A      string  `json:"a"`
	B      string  `json:"b"`
	Z      float64 `json:"z"` // their difference in standard errors; infinite if both are exact and differ
	Agrees bool    `json:"agrees"`
}

// GapTerm is one cause of the difference between the protocol's unavailability and the formula's.
type GapTerm struct {
	Term           string  `json:"term"`
	Unavailability float64 `json:"unavailability"` // the unavailability due to this term
	Gap            float64 `json:"gap"`            // the part of it that the formula does not predict
}

// Forced describes the quality of the importance sampling weights. Poor weights are refused earlier.
type Forced struct {
	Cycles  int     `json:"cycles"`
	Mean    float64 `json:"mean"`                  // expected to be 1
	ESS     float64 `json:"effective_sample_size"` // effective sample size of the cycles with downtime
	Largest float64 `json:"largest_share"`         // the largest share of one cycle in the total downtime
}

// Comparison holds the four evaluations of one system: an exact block diagram, a Markov chain with a leader, a renewal
// simulation of servers that are only up or down, and a simulation of the protocol.
type Comparison struct {
	Nodes     int       `json:"nodes"`
	MTTF      float64   `json:"mttf_hours"`
	MTTR      float64   `json:"mttr_hours"`
	Failover  Way       `json:"failover_seconds"` // measured in separate runs, for the Markov chain
	Ways      []Way     `json:"ways"`
	Pairs     []Pair    `json:"pairs"`
	Gap       []GapTerm `json:"gap"`
	Verdict   string    `json:"verdict"`
	Floor     float64   `json:"failover_floor"` // failover time / MTTF: no number of nodes gives a lower unavailability
	Events    uint64    `json:"events"`         // in the protocol's runs
	Simulated float64   `json:"hours"`          // the time that the cycles would take without forced failures
	Weights   Forced    `json:"weights"`        // the weights of the protocol's cycles

	lengths []time.Duration // the duration of each failover
}

// Way returns the result of the named method. Its values are NaN if there is no such method.
func (c *Comparison) Way(name string) Way {
	for _, w := range c.Ways {
		if w.Name == name {
			return w
		}
	}
	return Way{Name: name, Unavailability: math.NaN(), Low: math.NaN(), High: math.NaN()}
}

// run returns the protocol's simulation, without faults.
func (d Replicated) run(seed uint64) (rare.Run, error) {
	s, err := d.Scenario.With(fmt.Sprintf("nodes=%d", d.Nodes), "faults=[]", "availability=null", "clients=null")
	if err != nil {
		return rare.Run{}, err
	}
	p, err := s.Plan(seed)
	if err != nil {
		return rare.Run{}, err
	}
	if p.Instance.Serving == nil || p.Instance.Majority == 0 {
		return rare.Run{}, fmt.Errorf("protocol is %q, want one that decides by a majority under a leader, raft or etcdraft", s.Protocol)
	}
	p.Config.Properties, p.Config.Observers = nil, nil
	return rare.Run{Config: p.Config, Serving: p.Instance.Serving, Servers: d.Nodes, Majority: d.Nodes/2 + 1, Window: d.Window}, nil
}

// evaluate runs the four methods, and splits the protocol's unavailability into terms.
func (c *Comparison) evaluate(d Replicated, run rare.Run, seed uint64) error {
	exact, err := majorityFormula(d)
	if err != nil {
		return err
	}
	c.add(wayFormula, exact, exact, exact)
	chain := func(failover float64) float64 {
		return reliability.Leader{Nodes: d.Nodes, MTTF: c.MTTF, MTTR: c.MTTR, Failover: failover / 3600}.Unavailability()
	}
	c.add(wayChain, chain(c.Failover.Unavailability), chain(c.Failover.Low), chain(c.Failover.High))
	c.Floor = c.Failover.Unavailability / 3600 / c.MTTF

	cycles, err := d.cycles(seed)
	if err != nil {
		return err
	}
	protocol, err := run.Sample(cycles, d.Cycles)
	if err != nil {
		return err
	}
	renewals, err := d.system().Rare(renewal.Rare{Seed: seed, Stop: &reliability.RelativeStop{Width: renewalWidth}})
	if err != nil {
		return err
	}
	if err := errors.Join(c.sampled(wayRenewals, renewals), c.sampled(wayProtocol, protocol)); err != nil {
		return err
	}
	mean, _ := protocol.Down.All.Mean()
	c.Weights = Forced{protocol.Cycles, mean, protocol.Down.Hits.ESS(), protocol.Down.Hits.Largest()}
	c.Events, c.Simulated = protocol.Events, float64(d.Cycles)*protocol.Length.Mean()
	for _, t := range measure.Terms() {
		if t == measure.Impaired { // a leader that crashes is always replaced
			continue
		}
		e, _ := protocol.Term(t, result.FourErrors) // the value is valid even without a confidence interval
		part := GapTerm{Term: t.String(), Unavailability: e.Value, Gap: e.Value}
		if t == measure.Quorum {
			part.Gap -= exact
		}
		c.Gap = append(c.Gap, part)
	}
	return nil
}

// renewalWidth is the relative width of the renewal simulation's 95 % confidence interval. Renewals are cheap.
const renewalWidth = 0.08

// majorityFormula returns the probability that a majority of the nodes is down, assuming independent failures.
func majorityFormula(d Replicated) (float64, error) {
	diagram, err := reliability.Parse(fmt.Sprintf("majority(%d * part(mttf=%vh, mttr=%vh))", d.Nodes, d.meanUp(), d.MTTR.Hours()))
	if err != nil {
		return 0, err
	}
	r, err := diagram.Evaluate()
	return r.Unavailability, err
}

func (c *Comparison) add(name string, value, low, high float64) {
	c.Ways = append(c.Ways, Way{name, value, low, high})
}

// sampled adds the estimate from forced failure cycles.
func (c *Comparison) sampled(name string, s interface {
	Unavailability(level float64) (reliability.Estimate, error)
}) error {
	e, err := s.Unavailability(result.FourErrors)
	if err != nil {
		return fmt.Errorf("%d nodes, %s: %w", c.Nodes, name, err)
	}
	c.add(name, e.Value, e.Low, e.High)
	return nil
}

// compare compares every pair of methods, and names the term that the formula misses.
func (c *Comparison) compare() {
	for i, a := range c.Ways {
		for _, b := range c.Ways[i+1:] {
			z := (b.Unavailability - a.Unavailability) / math.Hypot(a.standardError(), b.standardError())
			c.Pairs = append(c.Pairs, Pair{a.Name, b.Name, z, !(math.Abs(z) > 4)})
		}
	}
	formula, protocol := c.Way(wayFormula), c.Way(wayProtocol)
	most := c.Gap[0]
	for _, g := range c.Gap {
		if g.Gap > most.Gap {
			most = g
		}
	}
	gap := protocol.Unavailability - formula.Unavailability
	switch {
	case c.Agrees(wayFormula, wayProtocol):
		c.Verdict = "the formula agrees"
	case gap > 0:
		c.Verdict = fmt.Sprintf("the formula leaves out %s, which explains %.3g of the missing %.3g", most.Term, most.Gap, gap)
	default:
		c.Verdict = fmt.Sprintf("the formula is too high by %.3g", -gap)
	}
}

// Agrees reports whether two methods agree.
func (c *Comparison) Agrees(a, b string) bool {
	for _, p := range c.Pairs {
		if p.A == a && p.B == b || p.A == b && p.B == a {
			return p.Agrees
		}
	}
	return false
}

// measure returns the protocol's unavailability as a metric, with the chain's as its expected value.
func (c *Comparison) measure() result.Measure {
	w := c.Way(wayProtocol)
	return declare.Measure{Name: fmt.Sprintf("unavailability, %d nodes", c.Nodes), Unit: "of the time", Value: w.Unavailability, N: 1, Low: w.Low, High: w.High,
		Expected: c.Way(wayChain).Unavailability}
}
