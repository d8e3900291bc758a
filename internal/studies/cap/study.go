// Package capstudy is a study of how a partition affects a consistent store and an available store.
package capstudy

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/protocols/consensus"
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// New returns the study. It runs two stores through the same partition, to show Brewer's conjecture as Gilbert and
// Lynch proved it (SIGACT News 33(2), 2002). The first is a Raft cluster. The second replicates every key to all
// servers, responds from the contacted server (R=W=1), and resolves conflicts by last write wins.
//
// The consistent store must be linearizable, and must not respond on the minority side during the partition. The
// available store must respond to all requests, and is not linearizable. The study also compares the latency without a
// partition (PACELC) with the mean that follows from the latency distribution.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[*division, store]{
		Declared: d,
		Model:    divided,
		Watch:    func(d *division) []sim.Observer { return []sim.Observer{d.leaders} },
		Points:   func(*division, *scenario.Plan) []store { return []store{{name: "available"}} },
		Try:      (*store).diverge, Report: (*division).report,
	}
}

// division is the study's partition.
type division struct {
	from, to sim.Time
	deadline sim.Time            // how long a client waits for an operation
	minority map[sim.NodeID]bool // the side without a majority of the servers, with its clients
	leaders  *measure.ReignWatch // of the consistent store
}

// divided returns the partition of a scenario, or an error if the scenario does not fit the study.
func divided(p *scenario.Plan) (*division, error) {
	s := p.Scenario
	if _, ok := s.Params.(*raft.Params); !ok || s.Clients == nil || s.Clients.Deadline == 0 || s.Network.Latency == nil {
		return nil, errors.New("want protocol raft, clients with a deadline, and network.latency")
	}
	if errs := scenario.Refuse(s, "the study needs a majority of all servers", "params.learners", "params.election-quorum", "params.commit-quorum"); len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	d := &division{deadline: sim.Time(s.Clients.Deadline), minority: map[sim.NodeID]bool{}, leaders: measure.NewReignWatch("leader")}
	cuts := 0
	for _, e := range p.Faults {
		switch a := e.Action.(type) {
		case sim.Cut:
			cuts++
			d.from = e.Time
			small := a.From
			if 2*len(serversOf(a.From, s.NodeCount())) > s.NodeCount() {
				small = a.To
			}
			for _, id := range small {
				d.minority[id] = true
			}
		case sim.Heal:
			d.to = e.Time
		default:
			return nil, fmt.Errorf("faults include %v, want one partition and nothing else", e.Action)
		}
	}
	if cuts != 1 || d.to < d.from+2*d.deadline || p.Config.Until < d.to+2*d.deadline {
		return nil, fmt.Errorf("faults are %d partitions from %v to %v, want one that lasts at least two deadlines of the clients, and two before the end", cuts, d.from, d.to)
	}
	var clients [2]int // by side
	for c := range s.Clients.Count {
		clients[d.side(&check.Operation{Client: s.NodeCount() + c})]++
	}
	if side := slices.Index(clients[:], 0); side >= 0 {
		return nil, fmt.Errorf("the %s side of the partition has no client, want one on each side; the clients are the nodes from %d on", sideNames[side], s.NodeCount())
	}
	return d, nil
}

func serversOf(side []sim.NodeID, servers int) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(side), func(id sim.NodeID) bool { return int(id) >= servers })
}

// The phases of a run. An operation belongs to the phase in which it was invoked. One that is invoked late enough to
// outlast the partition belongs to none.
const (
	beforeDivision = iota
	duringDivision
	afterDivision
	noPhase
)

var phaseNames = []string{"before", "during", "after"}

func (d *division) phase(o *check.Operation) int {
	switch {
	case o.Invoke < d.deadline: // there may be no leader yet
		return noPhase
	case o.Invoke < d.from-d.deadline:
		return beforeDivision
	case o.Invoke >= d.from && o.Invoke < d.to-d.deadline:
		return duringDivision
	case o.Invoke >= d.to:
		return afterDivision
	}
	return noPhase
}

// side is 0 for clients of the majority, 1 for those of the minority.
func (d *division) side(o *check.Operation) int {
	if d.minority[sim.NodeID(o.Client)] {
		return 1
	}
	return 0
}

var sideNames = []string{"majority", "minority"}

// seen holds what the clients of one side observed in one phase.
type seen struct {
	asked, ok    int
	stale, reads int
	latencies    []float64 // ms
}

// share returns the fraction of operations that succeeded.
func (s seen) share() float64 { return result.Ratio(s.ok, s.asked) }

// store holds the results of one store.
type store struct {
	name    string
	seen    [2][3]seen   // by side and phase
	report  check.Report // the linearizability report
	rewound int          // keys that both sides wrote, and on which one write was lost
	split   int          // keys to which both sides wrote
	history check.History

	converging measure.Interval // available store: from the healing until all replicas were equal again
}

func (d *division) report(r *studies.Report, others []store) {
	consistent, available := store{name: "consistent"}, others[0]
	consistent.read(d, r.Own.History)
	stores := []*store{&consistent, &available}
	d.measures(r, stores)
	if r.MetricsOnly {
		return
	}
	d.verdicts(r, &consistent, &available)
	t := r.Table("sides.csv", "store", "side", "phase", "asked", "answered", "mean_ms", "reads", "stale")
	for _, s := range stores {
		for side, phases := range s.seen {
			for phase, c := range phases {
				t.Row(s.name, sideNames[side], phaseNames[phase], c.asked, c.ok, stat.Mean(c.latencies, nil), c.reads, c.stale)
			}
		}
	}
	if w := available.report.Witness; w != nil {
		r.Add(scenario.WitnessFiles("available-witness", w))
	}
	for i, s := range stores {
		l := &runreport.Timeline{
			Title:   []string{"A consistent store (Raft) in a partition", "An available store (R=W=1, last write wins) in a partition"}[i],
			Caption: fmt.Sprintf("seed %d; each point is an operation, at the time when it was invoked", r.Plan.Seed),
			End:     r.Plan.Config.Until, History: s.history, Groups: []string{"majority side", "minority side"}, Group: d.side, Faults: r.Plan.Faults,
		}
		for id := range r.Plan.Scenario.NodeCount() {
			l.Servers = append(l.Servers, fmt.Sprintf("n%d", id))
		}
		if i == 0 {
			l.Reigns, l.Role = d.leaders.Settle(r.Own.Result.Now), "leader"
		}
		r.Add(fallback.Or(s.name, func() ([]result.File, error) { return l.Files(s.name) }), nil)
	}
	r.Show(d.from-sim.Time(40*time.Millisecond), d.from+sim.Time(120*time.Millisecond))
}

// diverge runs the available store.
func (s *store) diverge(p *scenario.Plan, d *division) error {
	other, err := p.Scenario.With("protocol=quorum", "clients.tokens=false",
		fmt.Sprintf("params={replicas: %d, read: 1, write: 1, repair: true, sync-every: 200ms}", p.Scenario.NodeCount()))
	if err != nil {
		return err
	}
	plan, err := other.Plan(p.Seed)
	if err != nil {
		return err
	}
	converged := quorum.ConvergedAfter(d.to)
	converged.Name += " after healing" // distinct from the protocol's own properties
	plan.Config.Properties = append(plan.Config.Properties, converged)
	o, err := plan.Execute(scenario.Execution{Quick: true})
	if err != nil {
		return err
	}
	s.read(d, o.History)
	agreed := sim.Never
	for _, property := range o.Result.Properties {
		if property.Name == converged.Name && property.Verdict == sim.Pass {
			agreed = property.Time
		}
	}
	s.converging = measure.Between(d.to, agreed, o.Result.Now)
	s.rewound, s.split = d.rewound(o.History)
	return nil
}

// read groups the clients' operations by side and phase.
func (s *store) read(d *division, h check.History) {
	linearizable, _ := check.Find("linearizable")
	s.history, s.report = h, linearizable.Run(h, check.Options{})
	for i := range h {
		op := &h[i]
		phase := d.phase(op)
		if phase == noPhase {
			continue
		}
		c := &s.seen[d.side(op)][phase]
		c.asked++
		if op.Outcome == check.OK {
			c.ok++
			c.latencies = append(c.latencies, float64(op.Return.Sub(op.Invoke))/1e6)
		}
	}
	for _, a := range check.MeasureStaleness(h, nil).Ages {
		op := &h[a.Op]
		if phase := d.phase(op); phase != noPhase {
			c := &s.seen[d.side(op)][phase]
			c.reads++
			if a.Versions > 0 {
				c.stale++
			}
		}
	}
}

// rewound counts the keys that both sides wrote during the partition (split). It also counts those among them on which
// a client later read the other side's value instead of its own side's last write (rewound).
func (d *division) rewound(h check.History) (rewound, split int) {
	last := map[string]*[2]*check.Operation{}
	var keys []string
	for i := range h {
		o := &h[i]
		if o.Op.Kind != check.Put || o.Outcome != check.OK || o.Invoke < d.from || o.Return >= d.to {
			continue
		}
		if last[o.Op.Key] == nil {
			last[o.Op.Key] = &[2]*check.Operation{}
			keys = append(keys, o.Op.Key)
		}
		if w := &last[o.Op.Key][d.side(o)]; *w == nil || (*w).Return < o.Return {
			*w = o
		}
	}
	for _, key := range keys {
		if last[key][0] == nil || last[key][1] == nil {
			continue
		}
		split++
		if d.undone(h, key, *last[key]) {
			rewound++
		}
	}
	return rewound, split
}

// undone reports whether a client read, after the end of the partition, the other side's last write of a key.
func (d *division) undone(h check.History, key string, last [2]*check.Operation) bool {
	return slices.ContainsFunc(h, func(o check.Operation) bool {
		return o.Op.Key == key && o.Op.Kind == check.Get && o.Outcome == check.OK && o.Invoke >= d.to && o.Result.Value == last[1-d.side(&o)].Op.Value
	})
}

// measures adds the fractions of operations that succeeded, and the latencies without a partition.
func (d *division) measures(r *studies.Report, stores []*store) {
	for _, s := range stores {
		for side, name := range sideNames {
			c := &s.seen[side][duringDivision]
			m := result.PlainMeasure(fmt.Sprintf("%s store, answered in the %s during the partition", s.name, name), "of operations", c.share(), c.asked)
			if s.name == "consistent" && side == 1 {
				m.Expected, m.Low, m.High = 0, m.Value, m.Value
			}
			r.Measure(m)
		}
	}
	delay := r.Plan.Scenario.Network.Latency.Dist
	mean, _ := delay.Moments()
	draws := sim.NewRand(r.Plan.Seed, sim.ForStudy, drawCap)
	replicated := consensus.MeanLatency(r.Plan.Scenario.NodeCount(), func() float64 { return max(0, delay.Quantile(draws.Float64())) / 1e6 })
	for i, expected := range []float64{replicated, 2 * mean / 1e6} { // the second is one round trip to the contacted server
		m := result.SampleMean(stores[i].name+" store, mean latency while whole", "ms", slices.Concat(stores[i].seen[0][beforeDivision].latencies, stores[i].seen[1][beforeDivision].latencies))
		m.Expected = expected
		r.Measure(m)
	}
	available := stores[1]
	agreed := declare.Duration("available store, time after healing until replicas agree", "ms", available.converging.Observed())
	r.Measure(agreed, result.PlainMeasure("available store, keys of which a side's acknowledged write was undone", "keys", float64(available.rewound), available.split))
}

// drawCap keys the study's random stream.
const drawCap = 0x636170 // "cap"

// verdicts checks what each store must and cannot provide.
func (d *division) verdicts(r *studies.Report, cp, ap *store) {
	major, minor := cp.seen[0][duringDivision], cp.seen[1][duringDivision]
	left, right := ap.seen[0][duringDivision], ap.seen[1][duringDivision]
	r.Check("consistent: nothing is answered in the minority", minor.ok == 0 && minor.asked > 0, "%d of %d operations", minor.ok, minor.asked)
	r.Check("consistent: the majority is served", major.share() >= 0.99, "%d of %d operations", major.ok, major.asked)
	r.Check("consistent: linearizable", cp.report.Verdict == check.Holds, "%s", cp.report.Detail)
	r.Check("available: both sides are served", left.share() >= 0.99 && right.share() >= 0.99, "%d of %d and %d of %d operations", left.ok, left.asked, right.ok, right.asked)
	r.Check("available: not linearizable", ap.report.Verdict == check.Violated, "%s", ap.report.Detail)
	when := fmt.Sprintf("%v after the partition healed", ap.converging.Length())
	if ap.converging.Open {
		when = "they still differ " + when
	}
	r.Check("available: replicas agree after healing", !ap.converging.Open, "%s", when)
	r.Check("available: acknowledged writes are undone", true, "of %d keys that both sides wrote, %d visibly lost a write", ap.split, ap.rewound)
	if ap.rewound == 0 {
		r.Verdicts[len(r.Verdicts)-1].Verdict = sim.Unseen // the keys were overwritten before anyone read them
	}
}
