// Package quorumstaleness is a study of the trade-offs of each choice of R and W in a store with N replicas.
package quorumstaleness

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/stats"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// New returns the study. It measures the fraction of stale reads, the latency of reads and writes, and how often an
// operation reaches a quorum while servers crash.
//
// Staleness and latency are compared with quorum.WARS, an independent model of the same rules, and availability with
// the closed form servedShare. If R+W>N, no read may be stale.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[quorum.WARS, quorums]{
		Declared: d,
		Model:    modelOf, Points: choices, Try: (*quorums).try, Report: report,
	}
}

// modelOf returns the model for a scenario, or an error that names what the model does not cover.
func modelOf(p *scenario.Plan) (quorum.WARS, error) {
	s := p.Scenario
	params, ok := s.Params.(*quorum.Params)
	if !ok || s.Clients == nil {
		return quorum.WARS{}, fmt.Errorf("protocol is %q, want quorum, with clients", s.Protocol)
	}
	n, w := &s.Network, &s.Clients.Workload
	errs := scenario.Refuse(s, "the model knows only quorums and delays",
		"network.timing", "network.matrix", "network.loss", "network.bursts", "network.duplicate", "network.reorder",
		"network.corrupt", "network.fifo", "network.bandwidth", "disk.latency", "faults", "params.repair", "params.sloppy",
		"params.narrow", "params.votes", "params.hand-off", "params.sync-every", "params.bug", "clients.hedge", "clients.retry",
		"clients.sticky")
	switch {
	case n.Latency == nil:
		errs = append(errs, errors.New("network.latency is not set, want a distribution for the model to sample"))
	case s.Clients.Count != 1 || w.Keys.Number() != 1 || w.Loop == "open" || w.Think == nil || !w.Think.Constant():
		errs = append(errs, errors.New("the model needs exactly one closed-loop client, with a fixed think time and one key"))
	case w.Mix == nil || w.Mix.Get <= 0 || w.Mix.Put <= 0 || w.Mix.Append+w.Mix.CAS+w.Mix.Delete > 0:
		errs = append(errs, errors.New("clients.workload.mix must have both gets and puts, and nothing else"))
	case params.Replicas != s.NodeCount():
		errs = append(errs, fmt.Errorf("params.replicas is %d, want all %d nodes", params.Replicas, s.NodeCount()))
	}
	if err := errors.Join(errs...); err != nil {
		return quorum.WARS{}, err
	}
	// The model samples by inversion, whereas the network uses the distribution's own sampler.
	delay := func(r *sim.Rand) float64 { return max(0, n.Latency.Dist.Quantile(r.Float64())) / 1e6 }
	return quorum.WARS{N: params.Replicas, R: params.Read, W: params.Write, Delay: delay, Think: float64(scenario.Drawn(w.Think, 0, 0)) / 1e6,
		Writes: w.Mix.Put / (w.Mix.Get + w.Mix.Put)}, nil
}

// choices returns every combination of R and W.
func choices(m quorum.WARS, p *scenario.Plan) (list []quorums) {
	for r := 1; r <= m.N; r++ {
		for w := 1; w <= m.N; w++ {
			list = append(list, quorums{r: r, w: w, worlds: p.Times(staleWorlds)})
		}
	}
	return list
}

// try simulates one choice and evaluates the model for it.
func (q *quorums) try(p *scenario.Plan, m quorum.WARS) error {
	m.R, m.W = q.r, q.w
	seeds := sim.NewRand(p.Seed, sim.ForStudy, drawStale, uint64(q.r), uint64(q.w))
	var shares, reads, writes []float64
	err := q.each(p, &seeds, func(h check.History) {
		age := check.MeasureStaleness(h, nil)
		r, w := latencies(h)
		shares, reads, writes = append(shares, age.Share()), append(reads, r...), append(writes, w...)
	}, "duration="+staleTime.String())
	if err != nil {
		return err
	}
	if len(reads) == 0 || len(writes) == 0 {
		return fmt.Errorf("no read or no write succeeded with R=%d and W=%d, want shorter delays or a longer clients.timeout", q.r, q.w)
	}
	model := m.Run(p.Times(modelOps), &seeds)
	q.is[stale] = batchMean("of reads", shares, len(reads), float64(model.Stale)/float64(len(model.Reads)))
	q.is[readMean], q.is[readTail] = result.MeanBeside(reads, model.Reads), quantileBeside(reads, model.Reads, 0.99)
	q.is[writeMean], q.is[writeTail] = result.MeanBeside(writes, model.Writes), quantileBeside(writes, model.Writes, 0.99)
	return errors.Join(q.served(p, m, &seeds), q.contended(p, m, &seeds))
}

// each simulates the choice with additional settings in independent runs, and passes each history to see.
func (q *quorums) each(p *scenario.Plan, seeds *sim.Rand, see func(check.History), sets ...string) error {
	s, err := p.Scenario.With(append(sets, fmt.Sprintf("params.read=%d", q.r), fmt.Sprintf("params.write=%d", q.w))...)
	if err != nil {
		return err
	}
	for range q.worlds {
		plan, err := s.Plan(seeds.Uint64())
		if err != nil {
			return err
		}
		o, err := plan.Execute(scenario.Execution{Quick: true})
		if err == nil {
			err = o.Result.Err
		}
		if err != nil {
			return err
		}
		see(o.History)
	}
	return nil
}

// contended runs a choice that allows no stale reads with several clients, and counts the histories that are still not
// linearizable.
func (q *quorums) contended(p *scenario.Plan, m quorum.WARS, seeds *sim.Rand) error {
	if q.r+q.w <= m.N {
		return nil
	}
	linearizable, _ := check.Find("linearizable")
	late := 0
	err := q.each(p, seeds, func(h check.History) {
		late += check.MeasureStaleness(h, nil).Stale
		if r := linearizable.Run(h, check.Options{}); r.Verdict == check.Violated {
			q.unordered++
			if q.witness == nil {
				q.witness = r.Witness
			}
		}
	}, fmt.Sprintf("clients.count=%d", contendingClients), "duration="+contendedTime.String())
	if late > 0 {
		err = errors.Join(err, fmt.Errorf("%s has %d stale reads with %d clients, want none", q.name(), late, contendingClients))
	}
	return err
}

// served measures the fraction of operations that reach a quorum while servers crash and recover.
func (q *quorums) served(p *scenario.Plan, m quorum.WARS, seeds *sim.Rand) error {
	var shares [2][]float64 // for reads and for writes
	asked := 0
	err := q.each(p, seeds, func(h check.History) {
		var ok, all [2]int
		for _, o := range h {
			kind := 0
			if o.Op.Kind.Writes() {
				kind = 1
			}
			all[kind]++
			if o.Outcome == check.OK {
				ok[kind]++
			}
		}
		asked += len(h)
		for kind := range shares {
			shares[kind] = append(shares[kind], result.Ratio(ok[kind], all[kind]))
		}
	}, "duration="+servedTime.String(), fmt.Sprintf("clients.workload.think=%gs", servedThink.Seconds()),
		fmt.Sprintf(`faults=[{kind: crash, up: "exponential(mean=%gs)", down: "exponential(mean=%gs)"}]`, servedUp.Seconds(), servedDown.Seconds()))
	up := float64(servedUp) / float64(servedUp+servedDown)
	q.is[readable] = batchMean("of reads", shares[0], asked/2, servedShare(m.N, q.r, up))
	q.is[writable] = batchMean("of writes", shares[1], asked/2, servedShare(m.N, q.w, up))
	return err
}

// servedShare returns the probability that an operation succeeds on its first attempt. The operation goes to a random
// one of n replicas, each of which is up independently with probability up. It succeeds if that replica is up and at
// least k replicas are up in total.
func servedShare(n, k int, up float64) float64 {
	if k == 1 {
		return up
	}
	return up * (1 - reliability.UnavailabilityAlike(k-1, n-1, 1-up))
}

// latencies returns the latencies of the successful reads and writes, in milliseconds.
func latencies(h check.History) (reads, writes []float64) {
	for _, o := range h {
		switch ms := float64(o.Return.Sub(o.Invoke)) / 1e6; {
		case o.Outcome != check.OK:
		case o.Op.Kind.Writes():
			writes = append(writes, ms)
		default:
			reads = append(reads, ms)
		}
	}
	return reads, writes
}

// batchMean returns the mean of fractions from independent runs, with an interval of ±4 standard errors. If all runs
// give the same fraction, such as zero, the interval has no width.
func batchMean(unit string, shares []float64, n int, expected float64) result.Measure {
	m := result.SampleMean("", unit, shares)
	m.N, m.Low, m.High, m.Expected = n, math.Max(0, m.Low), math.Min(1, m.High), expected
	return m
}

// quantileBeside returns a sample quantile with an interval from order statistics, and the model's quantile as its
// expected value.
func quantileBeside(sample, model []float64, p float64) result.Measure {
	slices.Sort(sample)
	slices.Sort(model)
	n := float64(len(sample))
	spread := 4 * math.Sqrt(n*p*(1-p))
	m := result.PlainMeasure("", "ms", stats.UpperQuantile(sample, p), len(sample))
	m.Low, m.High = sample[max(0, int(n*p-spread))], sample[min(len(sample)-1, int(math.Ceil(n*p+spread)))]
	m.Expected = stats.UpperQuantile(model, p)
	return m
}

func report(m quorum.WARS, r *studies.Report, points []quorums) {
	t := r.Table("quorums.csv", "r", "w", "measure", "unit", "n", "value", "low", "high", "expected", "agrees")
	var latencies, served int
	strict, fresh, unordered, histories := 0, 0, 0, 0
	var witness *check.Witness
	for _, q := range points {
		for i, is := range q.is {
			t.Row(q.r, q.w, measureNames[i], is.Unit, is)
		}
		latencies, served = latencies+studies.Agreeing(q.is[readMean:readable]...), served+studies.Agreeing(q.is[readable:]...)
		if q.r+q.w > m.N {
			strict++
			if q.is[stale].Value == 0 {
				fresh++
			}
			unordered, histories = unordered+q.unordered, histories+q.worlds
		}
		if witness == nil {
			witness = q.witness
		}
		q.is[stale].Name = "stale reads, " + q.name()
		r.Measure(q.is[stale])
	}
	n := len(points)
	r.CheckAll("stale reads as in the model", studies.Agreeing(r.Measures...), n, "points (quorums.csv)")
	r.CheckAll("latencies as in the model", latencies, 4*n, "means and 99th percentiles (quorums.csv)")
	r.CheckAll("availability as in the closed form", served, 2*n, "shares (quorums.csv)")
	r.CheckAll("no stale read where R+W>N", fresh, strict, "points")
	r.Check("which is not linearizability", unordered > 0, "%d of %d histories with %d clients have no stale read but are not linearizable (inversion.txt)",
		unordered, histories, contendingClients)
	if witness != nil {
		r.Add(scenario.WitnessFiles("inversion", witness))
	}
	draw(m, r, points)
	r.Picture = staleReadDiagram(r.Own)
}

// staleReadDiagram selects the first stale read of the run and the write that it missed.
func staleReadDiagram(o *scenario.Outcome) trace.Options {
	const around = 3 * sim.Time(time.Millisecond)
	for _, a := range check.MeasureStaleness(o.History, nil).Ages {
		if a.Versions > 0 {
			read := o.History[a.Op]
			from := read.Invoke - sim.Time(a.Behind)
			for _, w := range o.History[:a.Op] {
				if w.Return == from {
					from = w.Invoke
				}
			}
			return trace.Options{From: max(0, from-around), To: read.Return + around}
		}
	}
	return trace.Options{To: sim.Time(200 * time.Millisecond)}
}
