package detectors

import (
	"fmt"
	"math"
	"time"

	"lightcone/internal/draw/figure"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/detector"
	"lightcone/sim"
)

// The timing models in the table use a heartbeat every 100 ms and, where delays are bounded, a bound of 300 ms.
const (
	timingInterval = 100 * time.Millisecond
	timingBound    = 300 * time.Millisecond
	timingGST      = sim.Time(2 * time.Second)
	timingEnd      = sim.Time(30 * time.Minute)
)

// timingRow is one detector in one timing model.
type timingRow struct {
	model, claim string
	config       detector.Config
	network      sim.Network
	holds        func(timingRow) bool

	suspicions []sim.Time // the times at which a live node was suspected
	settled    sim.Time   // the claim covers mistakes from this time on
}

// late counts the mistakes made after r.settled.
func (r timingRow) late() (n int) {
	for _, t := range r.suspicions {
		if t > r.settled {
			n++
		}
	}
	return n
}

// until counts the mistakes made up to time t.
func (r timingRow) until(t sim.Time) (n int) {
	for _, s := range r.suspicions {
		if s <= t {
			n++
		}
	}
	return n
}

// timingModels runs the detector for each claim in the table.
func timingModels(seed uint64) ([]timingRow, error) {
	least := detector.LeastTimeout(timingInterval, timingBound, 0)
	constant := func(timeout time.Duration) detector.Config {
		return detector.Config{Algorithm: detector.Timeout, Pairs: detector.Star, Interval: timingInterval, Timeout: timeout}
	}
	growing := detector.Config{Algorithm: detector.Growing, Pairs: detector.Star, Interval: timingInterval, Timeout: timingInterval, Step: 20 * time.Millisecond}
	synchronous := network.Synchronous{Inner: spread{}, Delta: timingBound}
	partially := network.PartiallySynchronous{
		Before: network.Loss{P: 0.3, Inner: network.Latency{Law: dist.Pareto{Min: float64(time.Millisecond), Alpha: 0.7}}},
		Inner:  spread{}, Delta: timingBound, GST: timingGST, EarlyLoss: true,
	}
	settled := timingGST.Add(least)
	most := int((least - growing.Timeout + growing.Step - 1) / growing.Step)
	none := func(r timingRow) bool { return r.late() == 0 }
	recurring := func(r timingRow) bool {
		n := r.until(timingEnd)
		return n > r.until(timingEnd/2) && r.until(timingEnd/2) > r.until(timingEnd/4)
	}
	rows := []timingRow{
		{model: "synchronous", claim: "never wrong", config: constant(least), network: synchronous, holds: none},
		{model: "synchronous", claim: "wrong, with a nanosecond less", config: constant(least - 1), network: synchronous, holds: recurring},
		{model: "partially synchronous", claim: "wrong for ever", config: constant(least - 1), network: partially, holds: recurring},
		{model: "partially synchronous", claim: fmt.Sprintf("at most %d mistakes after GST", most), config: growing, network: partially, settled: settled,
			holds: func(r timingRow) bool { return r.late() <= most && r.until(timingEnd) == r.until(timingEnd/2) }},
	}
	for _, a := range detector.Algorithms() {
		c := detector.Config{Algorithm: a, Pairs: detector.Star, Interval: timingInterval, Timeout: least, Step: 100 * time.Millisecond, Delta: timingBound,
			Alpha: timingBound, Threshold: 3, Window: 20}
		rows = append(rows, timingRow{model: "asynchronous", claim: "wrong for ever", config: c, network: &detector.Adversary{Config: c}, holds: recurring})
	}
	for i := range rows {
		r := &rows[i]
		_, err := observeDetector(r.config, sim.Config{Seed: seed, Network: r.network, Until: timingEnd, Observers: []sim.Observer{
			sim.ObserverFunc(func(e *sim.Event) {
				if _, ok := e.Value.(detector.Suspected); ok && e.Kind == sim.Note {
					r.suspicions = append(r.suspicions, e.Time)
				}
			}),
		}})
		if err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// spread delays each message by either zero or the bound, at random. That is the worst case for bounded delays.
type spread struct{}

func (spread) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	if r.Bool(0.5) {
		return append(dst, sim.Copy{Delay: timingBound})
	}
	return append(dst, sim.Copy{})
}

// timingFindings adds the rows to the report and checks each timing model's claims.
func timingFindings(r *studies.Report, rows []timingRow) {
	t := r.Table("timing.csv", "model", "algorithm", "timeout", "claim", "mistakes in a quarter", "in half", "in all", "after it settled", "holds")
	holding, all := map[string]int{}, map[string]int{}
	for _, row := range rows {
		timeout := any("")
		switch row.config.Algorithm {
		case detector.Timeout, detector.Growing, detector.Ping:
			timeout = row.config.Timeout
		}
		holds := row.holds(row)
		t.Row(row.model, row.config.Algorithm, timeout, row.claim, row.until(timingEnd/4), row.until(timingEnd/2), row.until(timingEnd), row.late(), holds)
		all[row.model]++
		if holds {
			holding[row.model]++
		}
	}
	for _, model := range []string{"synchronous", "partially synchronous", "asynchronous"} {
		r.CheckAll("detectors in the "+model+" model", holding[model], all[model], "claims hold (timing.csv)")
	}
}

// timingFigure plots the cumulative number of mistakes over time.
func timingFigure(rows []timingRow) *figure.Figure {
	f := &figure.Figure{
		Title:   "Mistakes in the three timing models",
		Caption: fmt.Sprintf("a heartbeat every %v; bounded delays are at most %v; GST at %v", timingInterval, timingBound, timingGST),
		X:       figure.Axis{Label: "time (s)", Log: true},
		Y:       figure.Axis{Label: "mistakes so far", Log: true},
	}
	for _, line := range []struct {
		name, model string
		algorithm   detector.Algorithm
	}{
		{"synchronous, timeout 1 ns below the bound", "synchronous", detector.Timeout},
		{"partially synchronous, growing timeout", "partially synchronous", detector.Growing},
		{"asynchronous, growing timeout", "asynchronous", detector.Growing},
		{"asynchronous, phi", "asynchronous", detector.Phi},
	} {
		for _, r := range rows {
			if r.model == line.model && r.config.Algorithm == line.algorithm && len(r.suspicions) > 0 {
				f.Layers = append(f.Layers, figure.Steps{Name: line.name, Data: staircase(r)})
			}
		}
	}
	return f
}

// staircase returns the cumulative number of mistakes at 200 times that are evenly spaced on a logarithmic scale.
func staircase(r timingRow) []figure.XY {
	var xy []figure.XY
	const steps = 200
	end := float64(timingEnd) / 1e9
	for i := range steps + 1 {
		x := 0.1 * math.Pow(end/0.1, float64(i)/steps)
		if n := r.until(sim.Time(x * 1e9)); n > 0 {
			xy = append(xy, figure.XY{X: x, Y: float64(n)})
		}
	}
	return xy
}

// observeDetector runs a detector in which node 0 monitors node 1.
func observeDetector(c detector.Config, cfg sim.Config) (detector.Report, error) {
	w := detector.NewWatch(c, 2)
	cfg.Nodes, cfg.New = 2, func(sim.NodeID) sim.Process { return detector.New(c) }
	cfg.Observers = append(cfg.Observers, w)
	_, err := studies.Run(cfg, nil)
	return w.Report(), err
}
