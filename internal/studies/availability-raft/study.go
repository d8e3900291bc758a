// Package availabilityraft is a study of the availability of Raft clusters with 3, 5 and 7 servers. CompareAvailability
// evaluates any replicated service in the same four ways, and explains their differences.
package availabilityraft

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability/rare"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// New returns the study. It evaluates each cluster size in four ways: exactly, by the majority formula; by a Markov
// chain with failovers; by a renewal simulation; and by running the protocol around forced failures.
//
// The chain's failover time is measured in separate runs, and compared with the prediction of raft.Params.Failover. No
// parameter is fitted.
//
// The study does not model slow or failing disks, snapshots for servers that were down for long, load, message loss,
// partitions or operator mistakes. A crashed server always comes back.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[Replicated, trial]{
		Declared: d,
		Model:    describe, Points: Replicated.sizes, Report: Replicated.report,
		Try: func(t *trial, p *scenario.Plan, _ Replicated) (err error) {
			t.Comparison, err = CompareAvailability(t.of, p.Seed)
			return err
		},
	}
}

// The sizes of the experiments.
const (
	raftCycles        = 1000 // per server; gives about as many leader crashes
	raftFailovers     = 300
	raftForce         = 0.2
	compositeCycles   = 16_000
	compositeWindow   = 32 * time.Second
	compositeFailover = 5.0 // seconds
	shockEvery        = 240 * time.Hour
	shockHit          = 0.7
)

// describe returns the system that a scenario describes. It refuses settings that the failover formula does not cover.
func describe(p *scenario.Plan) (Replicated, error) {
	params, ok := p.Scenario.Params.(*raft.Params)
	n := &p.Scenario.Network
	errs := scenario.Refuse(p.Scenario, "the failover formula covers only crashes and constant latencies",
		"clients", "network.timing", "network.matrix", "network.loss", "network.bursts", "network.reorder", "network.duplicate",
		"network.corrupt", "network.bandwidth", "disk.latency", "clocks")
	errs = append(errs, scenario.Refuse(p.Scenario, "the formulas assume majorities", "params.election-quorum", "params.commit-quorum")...)
	errs = append(errs, scenario.Refuse(p.Scenario, "the failover formula treats all servers alike", "params.learners", "leader", "witnesses")...)
	if !ok {
		return Replicated{}, fmt.Errorf("protocol is %q, want raft, which has a failover formula", p.Scenario.Protocol)
	}
	if n.Latency != nil && !n.Latency.Constant() {
		errs = append(errs, errors.New("network.latency varies, want a constant one"))
	}
	if params.PreVote || params.CheckQuorum || params.Bug != "" {
		errs = append(errs, errors.New("params.pre-vote, params.check-quorum or params.bug is set; remove it, since the failover formula does not cover it"))
	}
	a := p.Scenario.Availability
	if a == nil || a.Window == 0 || a.Works != "" {
		errs = append(errs, errors.New("set availability.window and remove availability.works: the study measures the protocol's own service"))
	}
	d, err := replicatedOf(p.Scenario)
	if err := errors.Join(append(errs, err)...); err != nil {
		return Replicated{}, err
	}
	d.Window, d.Failovers, d.Force = time.Duration(a.Window), p.Times(raftFailovers), raftForce
	return d, nil
}

// trial is one system with its comparison.
type trial struct {
	of Replicated
	*Comparison
}

// sizes returns the trials: 3, 5 and 7 servers, and 3 servers with shocks.
func (d Replicated) sizes(p *scenario.Plan) (list []trial) {
	for _, n := range []int{3, 5, 7, 3} {
		d.Nodes, d.Cycles = n, p.Times(raftCycles)*n
		list = append(list, trial{of: d})
	}
	shaken := &list[3].of
	shaken.ShockEvery, shaken.Hit = shockEvery, shockHit
	return list
}

func (d Replicated) report(r *studies.Report, trials []trial) {
	both := studies.Each(trials, func(_ int, t trial) *Comparison { return t.Comparison })
	all, shocked := both[:3], both[3]
	for _, c := range all {
		r.Measure(c.measure(), result.PlainMeasure(fmt.Sprintf("majority formula, %d nodes", c.Nodes), "of the time", c.Way(wayFormula).Unavailability, 1))
	}
	for _, c := range all {
		f := result.PlainMeasure(fmt.Sprintf("failover, %d nodes", c.Nodes), "s", c.Failover.Unavailability, d.Failovers)
		f.Low, f.High = c.Failover.Low, c.Failover.High
		f.Expected = r.Plan.Scenario.Params.(*raft.Params).Failover(c.Nodes, studies.ConstantOf(r.Plan.Scenario.Network.Latency, time.Millisecond))
		r.Measure(f)
	}
	var composite result.Measure
	var doubled result.Verdict
	r.Fail(studies.SideBySide(2, func(i int) (err error) {
		if i == 0 {
			composite, err = compositeMeasure(r.Plan)
		} else {
			doubled, err = doubledWindows(r.Plan, d)
		}
		return err
	}))
	batches := shocked.measure()
	batches.Name, batches.Expected = "unavailability, 3 nodes with shocks", math.NaN()
	r.Measure(batches, composite)
	compareAll(r, all)
	shocked.checkShocks(r)
	r.Check("the composite of validation within 1 %", math.Abs(composite.Value/composite.Expected-1) < 0.01,
		"%.4g by the protocol, %.4g by formula with a failover of %v s", composite.Value, composite.Expected, compositeFailover)
	r.Verdicts = append(r.Verdicts, doubled)
	tables(r, both)
	r.Add([]result.File{{Name: "comparison.json", Data: result.Indented(both)}}, nil)
	r.Figure("unavailability", unavailabilityFigure(all))
	r.Figure("failovers", failoverFigure(all))
	r.ShowOutage(r.Own.Simulated, 300*time.Millisecond, 5*time.Second)
}

// compareAll checks which methods agree, and reports the term that the formula misses.
func compareAll(r *studies.Report, all []*Comparison) {
	chain, renewals, formula := 0, 0, 0
	var z, gaps string
	for i, c := range all {
		if c.Agrees(wayChain, wayProtocol) {
			chain++
		}
		if c.Agrees(wayFormula, wayRenewals) {
			renewals++
		}
		if c.Agrees(wayFormula, wayProtocol) {
			formula++
		}
		if i > 0 {
			z, gaps = z+", ", gaps+"; "
		}
		z += fmt.Sprintf("%.2g", c.z(wayChain, wayProtocol))
		gaps += fmt.Sprintf("%d nodes: %s", c.Nodes, c.Verdict)
	}
	r.Check("chain and protocol agree", chain == len(all), "for %d of %d sizes, z = %s", chain, len(all), z)
	r.Check("renewals agree with the formula", renewals == len(all), "for %d of %d sizes; neither models a leader", renewals, len(all))
	r.Check("the formula does not agree with the protocol", formula == 0, "%s", gaps)
}

// checkShocks checks that correlated failures explain the difference in the trial with shocks.
func (c *Comparison) checkShocks(r *studies.Report) {
	correlation := 0.0
	for _, g := range c.Gap {
		if g.Term == measure.Correlation.String() {
			correlation = g.Gap
		}
	}
	gap := c.Way(wayProtocol).Unavailability - c.Way(wayChain).Unavailability
	r.Check("with shocks, the chain does not agree either", !c.Agrees(wayChain, wayProtocol) && correlation > gap/2,
		"correlation explains %.3g of the %.3g that the chain misses, with %.0f %% of the failures in shocks", correlation, gap, 100*shockHit/shockEvery.Hours()*c.MTTF)
}

// z returns the difference between two methods, in standard errors.
func (c *Comparison) z(a, b string) float64 {
	for _, p := range c.Pairs {
		if p.A == a && p.B == b {
			return p.Z
		}
	}
	return math.NaN()
}

// compositeMeasure compares the protocol's unavailability with the composite formula, for three servers that fail every
// 1000 s, are repaired in 100 s, and have failovers of 5 s. The time without a majority follows from the fault
// schedule, so its exact value is used. The rest is measured.
//
// With pre-vote, check-quorum and no entry at the start of a term, a failover after a crash takes E1 = a + (b-a)/3 -
// h/2 + 5l. That is raft.Params.Failover with one more round. After a repair restores the majority, the old leader has
// stepped down and the restarted server refuses votes for a, so a failover takes about E2 = a + (b-a)/2 + 4l. The
// timeouts are chosen so that the mean of both is about 5 s.
func compositeMeasure(p *scenario.Plan) (result.Measure, error) {
	s, err := p.Scenario.Catalog().Read("composite.yaml", []byte(`
protocol: raft
nodes: 3
params: {election-min: 5050ms, election-max: 5250ms, heartbeat: 500ms, pre-vote: true, check-quorum: true, no-entry-at-term-start: true}
network: {latency: 100us}
faults: [{kind: crash, up: "exponential(mean=1000s)", down: "exponential(mean=100s)"}]
duration: 1h
`))
	if err != nil {
		return result.Measure{}, err
	}
	d, err := replicatedOf(s)
	if err != nil {
		return result.Measure{}, err
	}
	d.Window = compositeWindow
	run, err := d.run(p.Seed)
	if err != nil {
		return result.Measure{}, err
	}
	cycles, err := rare.Markov{Nodes: d.Nodes, Need: 2, MTTF: d.MTTF, MTTR: d.MTTR}.Cycles(p.Seed)
	if err != nil {
		return result.Measure{}, err
	}
	sampled, err := run.Sample(cycles, p.Times(compositeCycles))
	if err != nil {
		return result.Measure{}, err
	}
	if err := sampled.Quiet.Err(); err != nil {
		return result.Measure{}, err
	}
	quorum, err := majorityFormula(d)
	if err != nil {
		return result.Measure{}, err
	}
	m := result.PlainMeasure("composite, 3 nodes", "of the time", quorum, p.Times(compositeCycles))
	m.Low, m.High = quorum, quorum
	for _, t := range []measure.Term{measure.Failover, measure.CatchUp} {
		e, err := sampled.Term(t, result.FourErrors)
		if err != nil {
			return result.Measure{}, err
		}
		m.Value += e.Value
		m.Low, m.High = m.Low+e.Low, m.High+e.High
	}
	m.Expected = reliability.Leader{Nodes: d.Nodes, MTTF: d.MTTF.Hours(), MTTR: d.MTTR.Hours(), Failover: compositeFailover / 3600}.Composite()
	return m, nil
}

// doubledWindows reruns the scenario's fault schedule with windows twice as long, and compares the results.
func doubledWindows(p *scenario.Plan, d Replicated) (result.Verdict, error) {
	d.Nodes = p.Scenario.NodeCount()
	run, err := d.run(p.Seed)
	if err != nil {
		return result.Verdict{}, err
	}
	run.Plan, run.Until = p.RealFaults(), sim.Time(p.Scenario.Duration)
	c, err := run.Check()
	if c == nil {
		return result.Verdict{}, err
	}
	v := result.VerdictOf("windows twice as long say the same", err)
	if err == nil {
		v.Detail = fmt.Sprintf("the downtime differs by %.3g s in each of 40 time slices, with a standard error of %.3g s", math.Abs(c.Difference), c.Error)
	}
	return v, nil
}

// tables writes ways.csv, with a row for each method and size, and gap.csv, which splits the protocol's unavailability
// into terms.
func tables(r *studies.Report, all []*Comparison) {
	ways := r.Table("ways.csv", "nodes", "mttf_h", "way", "unavailability", "low", "high", "nines", "seconds_a_year", "z_to_protocol")
	gap := r.Table("gap.csv", "nodes", "mttf_h", "term", "unavailability", "beyond_the_formula")
	for _, c := range all {
		for _, way := range c.Ways {
			ways.Row(c.Nodes, c.MTTF, way.Name, way.Unavailability, way.Low, way.High, -math.Log10(way.Unavailability),
				way.Unavailability*365*86400, c.z(way.Name, wayProtocol))
		}
		for _, g := range c.Gap {
			gap.Row(c.Nodes, c.MTTF, g.Term, g.Unavailability, g.Gap)
		}
	}
}

// CompareAvailability evaluates a system in four ways, and explains their differences.
func CompareAvailability(d Replicated, seed uint64) (*Comparison, error) {
	run, err := d.run(seed)
	if err != nil {
		return nil, err
	}
	c := &Comparison{Nodes: d.Nodes, MTTF: d.meanUp(), MTTR: d.MTTR.Hours()}
	if err := c.measureFailover(d, run, seed); err != nil {
		return nil, err
	}
	if err := c.evaluate(d, run, seed); err != nil {
		return nil, err
	}
	c.compare()
	return c, nil
}
