// Package backoffcontention is a study of backoff policies for clients that contend for one row.
package backoffcontention

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/figure"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/protocols/contention"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// New returns the study. It compares calls and completion time with a separate implementation of Brooker's model.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{
		Declared: d,
		Alone:    firstCollisions, Form: expect, Draw: draw,
	}
}

// firstCollisions limits the diagram of a run to its start.
func firstCollisions(p *scenario.Plan) (*scenario.Analysis, error) {
	if p.Scenario.Protocol != "contention" {
		return nil, fmt.Errorf("protocol is %q, want contention, whose calls the study counts", p.Scenario.Protocol)
	}
	return &scenario.Analysis{Finish: func(sim.View, *scenario.Outcome) (*scenario.Report, error) {
		return &scenario.Report{Picture: trace.Options{To: sim.Time(70 * time.Millisecond)}}, nil
	}}, nil
}

// The names of the protocol's metrics.
const (
	completionName = "completion time"
	callsName      = "calls"
)

// expect returns the means of contention.Race, if that model covers the scenario. It uses the reference means where
// they exist, with a tolerance of 1 % for calls and 2 % for time, and otherwise runs the model.
func expect(_ *sweep.Sweep, _ sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	race, ok := raceOf(at)
	if !ok {
		return nil, nil
	}
	ended, calls := sweepspec.Expectation{Measure: completionName}, sweepspec.Expectation{Measure: callsName}
	ended.Source = "Brooker's model, 1000 runs of another program"
	for _, k := range contention.Brooker() {
		if k.Policy == race.Policy && k.Clients == race.Clients && race.Base == 5 && race.Cap == 2000 && at.Network.Latency.Dist == (dist.Normal{Mean: 10e6, SD: 2e6}) {
			ended.Expected, ended.Within = k.MS, 0.02
			calls.Expected, calls.Within = k.Calls, 0.01
		}
	}
	if ended.Within == 0 {
		runs := min(200, 10_000/race.Clients)
		ended.Source = fmt.Sprintf("Brooker's model, %d runs", runs)
		var ends, made reliability.Tally
		for i := range runs {
			r := sim.NewRand(uint64(i), sim.ForStudy, uint64(race.Clients))
			e, c := race.Run(&r)
			ends.Add(e)
			made.Add(float64(c))
		}
		ended.Expected, ended.Error = meanError(&ends)
		calls.Expected, calls.Error = meanError(&made)
	}
	calls.Source = ended.Source
	return []sweepspec.Expectation{ended, calls}, nil
}

// meanError returns the mean of a sample and its standard error.
func meanError(t *reliability.Tally) (mean, err float64) {
	return t.Mean(), math.Sqrt(t.Variance() / float64(t.N()))
}

// raceOf returns the model of a scenario. ok is false if the scenario has settings that the model does not cover.
func raceOf(s *scenario.Scenario) (race contention.Race, ok bool) {
	params, is := s.Params.(*contention.Params)
	if !is || s.Network.Latency == nil || !studies.Without(s, "params.bug", "network.timing", "network.matrix", "network.jitter", "network.loss", "network.bursts", "network.duplicate",
		"network.reorder", "network.fifo", "network.corrupt", "network.bandwidth", "faults", "domains", "duration", "until", "clocks.drift", "clocks.walk", "clocks.sync") {
		return race, false
	}
	hop := s.Network.Latency.Dist
	return contention.Race{Clients: s.NodeCount() - 1, Policy: contention.Policy(params.Policy), Base: meter.Milliseconds(params.Base), Cap: meter.Milliseconds(params.Cap),
		Hop: func(r *sim.Rand) float64 { return max(0, hop.Sample(r)) / 1e6 }}, true // negative samples count as 0
}

// draw plots the calls over time.
func draw(r *sweep.Swept) ([]sweep.Figure, error) {
	points, err := contended(r)
	if len(points) == 0 {
		return nil, err
	}
	f := &figure.Figure{Title: "When clients call", Columns: 2, Shared: true}
	for _, p := range points {
		c, err := callTimes(r, p)
		if err != nil {
			return nil, err
		}
		f.Caption = fmt.Sprintf("%d clients, the first %d s; means of %d runs", c.clients, callsUntil/time.Second, c.runs)
		f.Panels = append(f.Panels, figure.Panel{
			Title: c.policy,
			X:     figure.Axis{Label: "time (s)", Max: callsUntil.Seconds()},
			Y:     figure.Axis{Label: "calls per 50 ms"},
			Layers: []figure.Layer{
				figure.Steps{Name: "calls", Data: c.steps},
			},
		})
	}
	return []sweep.Figure{{Name: "instants", Figure: f}}, nil
}

// The plot of calls has one panel per policy. It shows 100 clients, or the largest number in the sweep.
const (
	callsUntil  = 5 * time.Second
	callsEach   = 50 * time.Millisecond
	callRuns    = 10 // the maximum per point
	callPanels  = 6
	callClients = 100
)

// contended returns the points to plot: for each policy, the first point with 100 clients, or else the one with the
// most.
func contended(r *sweep.Swept) (points []int, err error) {
	policy, err := r.Table.Factor("params.policy")
	if err != nil {
		return nil, nil // the sweep does not vary the policy
	}
	best, most := map[int]int{}, map[int]int{} // for each policy, the point and its number of clients
	for i, levels := range r.Table.Points {
		at, err := r.Sweep.At(r.Sweep.Point(i))
		if err != nil {
			return nil, err
		}
		p, n := levels[policy], at.NodeCount()-1
		if n > most[p] && most[p] != callClients || n == callClients && most[p] != n {
			best[p], most[p] = i, n
		}
	}
	for level := range r.Table.Factors[policy].Levels {
		if p, ok := best[level]; ok && len(points) < callPanels {
			points = append(points, p)
		}
	}
	return points, nil
}

// called holds the call rate over time at one point.
type called struct {
	policy  string
	clients int
	runs    int
	steps   []figure.XY // means, by time
}

// callTimes reruns the first seeds of a point, and counts the calls.
func callTimes(r *sweep.Swept, point int) (c called, err error) {
	at, err := r.Sweep.At(r.Sweep.Point(point))
	if err != nil {
		return c, err
	}
	c.policy, c.clients = at.Params.(*contention.Params).Policy, at.NodeCount()-1
	counts := make([]float64, callsUntil/callsEach)
	watch := sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(contention.Write); ok && e.Kind == sim.Send && e.Time < sim.Time(callsUntil) {
			counts[e.Time/sim.Time(callsEach)]++
		}
	})
	c.runs, err = studies.Again(r, point, callRuns, func() (sim.Observer, func(sim.Time)) { return watch, func(sim.Time) {} })
	for i, n := range counts {
		c.steps = append(c.steps, figure.XY{X: float64(i) * callsEach.Seconds(), Y: n / float64(c.runs)})
	}
	return c, err
}
