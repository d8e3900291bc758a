// Package raftelections is a study of how long Raft's first election takes.
package raftelections

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/stats"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/protocols/consensus"
	"lightcone/protocols/etcdraft"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// New returns the study. Each run is one election. The mean and the 90th percentile at each point are compared with
// consensus.FirstElection, an independent model of the same rules. When message delays are fixed, the fraction of
// elections that need more than one round is compared with the closed form consensus.SplitVote.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{Declared: d, Trial: watch, Form: expect}
}

const drawElections = 0x656c656374 // "elect"

// watch adds the election metrics that the runner does not measure.
func watch(p *scenario.Plan) (*scenario.Analysis, error) {
	m, err := fitsElections(p.Scenario)
	if err != nil {
		return nil, err
	}
	return &scenario.Analysis{Finish: func(v sim.View, _ *scenario.Outcome) (*scenario.Report, error) {
		return &scenario.Report{Measures: consensus.MeasureElection(v), Picture: trace.Options{From: max(0, v.Now()-sim.Time(4e6*m.Slow)), To: v.Now()}}, nil
	}}, nil
}

// fitsElections returns the model for a scenario's first election, or an error that names what the model does not
// cover.
func fitsElections(s *scenario.Scenario) (consensus.FirstElection, error) {
	m := consensus.FirstElection{Servers: s.NodeCount(), Up: s.NodeCount()}
	switch p := s.Params.(type) {
	case *raft.Params:
		m.Min, m.Max = meter.Milliseconds(p.ElectionMin), meter.Milliseconds(p.ElectionMax)
	case *etcdraft.Params: // between the minimum and twice the minimum
		m.Min, m.Max, m.Tick = meter.Milliseconds(p.ElectionMin), 2*meter.Milliseconds(p.ElectionMin), meter.Milliseconds(p.Tick)
	default:
		return m, fmt.Errorf("protocol is %q, want raft or etcdraft", s.Protocol)
	}
	n := &s.Network
	errs := scenario.Refuse(s, "the model covers only timeouts and delays",
		"network.timing", "network.matrix", "network.loss", "network.bursts", "network.duplicate", "network.reorder",
		"network.corrupt", "network.bandwidth", "clocks.walk", "clocks.sync", "disk.latency", "clients", "params.pre-vote",
		"params.bug")
	errs = append(errs, scenario.Refuse(s, "the model assumes majorities", "params.election-quorum", "params.commit-quorum")...)
	errs = append(errs, scenario.Refuse(s, "the model treats all servers alike", "params.learners", "leader", "witnesses")...)
	var ok bool
	m.Fast, m.Slow, ok = bounds(n.Latency)
	if !ok {
		errs = append(errs, errors.New("network.latency must be constant or uniform: the model supports no other distribution"))
	}
	if ok && m.Max-m.Min <= m.Slow {
		errs = append(errs, fmt.Errorf("the range of timeouts is %gms, want more than the longest message delay, %gms: otherwise the vote is always split", m.Max-m.Min, m.Slow))
	}
	m.Drift, ok = evenDrift(s.Clocks.Drift)
	if !ok {
		errs = append(errs, fmt.Errorf("clocks.drift is %s, want a uniform distribution centered on 0: the model supports no other", s.Clocks.Drift.Text))
	}
	for _, f := range s.Faults {
		if f.Kind != "crash" || f.Node == nil || *f.Node < 0 || f.At == nil || *f.At > 0 || f.For != nil {
			errs = append(errs, errors.New("the only faults that the model supports are permanent crashes of single nodes at 0s"))
			break
		}
		m.Up--
	}
	if 2*m.Up <= m.Servers {
		errs = append(errs, fmt.Errorf("%d of the %d servers are up, want a majority: otherwise nobody is elected", m.Up, m.Servers))
	}
	return m, errors.Join(errs...)
}

// bounds returns the minimum and maximum of a constant or uniform distribution, in milliseconds.
func bounds(l *document.Law) (least, most float64, ok bool) {
	if l == nil {
		return 1, 1, true
	}
	switch d := l.Dist.(type) {
	case dist.Constant:
		return d.Value / 1e6, d.Value / 1e6, true
	case dist.Uniform:
		return d.Lo / 1e6, d.Hi / 1e6, true
	}
	return 0, 0, false
}

// evenDrift returns the maximum clock drift as a fraction, and whether drift is uniform and centered on zero.
func evenDrift(l *document.DriftLaw) (most float64, ok bool) {
	if l == nil {
		return 0, true
	}
	d, ok := l.Dist.(dist.Uniform)
	return d.Hi / 1e6, ok && d.Lo == -d.Hi
}

// expect returns the model's values for one point, and the closed form for split votes where it applies.
func expect(s *sweep.Sweep, p sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	m, err := fitsElections(at)
	if err != nil {
		return nil, err
	}
	e := s.Extent()
	expected := expectedOf(m, p.Index, min(200_000, max(4000, 4*e.Most/e.Points)))

	// Runs that are likely to have no split vote at all cannot test how rare split votes are.
	const fewestEvents = 5
	tooRare := func(x sweepspec.Expectation) bool {
		return x.Statistic == "share" && x.Expected > 0 && x.Expected*float64(e.Least/e.Points) < fewestEvents
	}
	return slices.DeleteFunc(expected, tooRare), nil
}

// expectedOf samples the given number of elections from the model.
func expectedOf(m consensus.FirstElection, point, runs int) []sweepspec.Expectation {
	r := sim.NewRand(uint64(point), sim.ForStudy, drawElections)
	times := make([]float64, runs)
	split, fastest := 0, 0
	for i := range times {
		e := m.Run(&r)
		times[i] = e.At / 1000
		if e.Term > 1 {
			split++
		}
		if e.Fastest {
			fastest++
		}
	}
	expect := func(measure, statistic string, expected, err float64) sweepspec.Expectation {
		return sweepspec.Expectation{Measure: measure, Statistic: statistic, Expected: expected, Error: err, Source: "an independent model of the first election"}
	}
	share := func(measure string, k int) sweepspec.Expectation {
		p := float64(k) / float64(runs)
		return expect(measure, "share", p, math.Sqrt(p*(1-p)/float64(runs)))
	}
	first, won := share(consensus.Undecided, split), share(consensus.FastestClock, fastest)
	if m.Fast == m.Slow && m.Drift == 0 && m.Tick == 0 {
		first.Expected, first.Error, first.Source = consensus.SplitVote(m.Servers, m.Up, m.Fast/(m.Max-m.Min)), 0, "Σ C(s,k) l^k (1-l)^(s-k)"
	}
	if m.Drift == 0 { // without drift, every server has the same chance
		won.Expected, won.Error, won.Source = 1/float64(m.Up), 0, "1/s"
	}
	const elected = "time until a leader is elected"
	var tally reliability.Tally
	for _, t := range times {
		tally.Add(t)
	}
	mean := tally.Mean()
	off := math.Sqrt(tally.Variance() / float64(tally.N()))
	p90, spread := quantileError(times, 0.9)
	return []sweepspec.Expectation{expect(elected, "mean", mean, off), expect(elected, "p90", p90, spread), first, won}
}

// quantileError returns a sample quantile and its standard error, estimated as half the distance between the order
// statistics one standard deviation of the rank below and above it.
func quantileError(xs []float64, p float64) (q, err float64) {
	slices.Sort(xs)
	n := float64(len(xs))
	off := math.Sqrt(n * p * (1 - p))
	at := func(rank float64) float64 { return xs[int(math.Max(0, math.Min(n-1, rank)))] }
	return stats.UpperQuantile(xs, p), (at(n*p+off) - at(n*p-off)) / 2
}
