package studies

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability/rare"
	"lightcone/internal/availability/renewal"
	"lightcone/internal/draw/figure"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/protocols/idle"
	"lightcone/sim"
)

// DiagramWays is a block diagram evaluated in three ways: exactly, by renewal simulation of its components, and by a
// full simulation in which nodes crash and recover.
type DiagramWays struct {
	Name, Text string
	Nodes      *Nodes // the nodes of the full simulation; if nil, each component is one node

	Exact    reliability.Result
	Renewals reliability.Estimate // of the unavailability
	World    reliability.Estimate
}

// Nodes describes the nodes of a full simulation: their number, their fault processes, and which of them must be up.
type Nodes struct {
	N     int
	Laws  []fault.Law
	Works func(up []bool) bool
}

// WorldOutages is the number of outages that the full simulation of a diagram aims to observe.
const (
	WorldOutages = 1000
	worldCrashes = 200_000 // limits the simulation when outages are rarer
)

// WorldHour is the simulated duration of one hour of a diagram. Time is compressed because centuries would overflow
// sim.Time.
const WorldHour = time.Second

// HoursAYear is the number of hours in a year.
const HoursAYear = 8760 // 365 days

// OfDiagrams returns a study of block diagrams, each simulated by renewals for the given number of outages. It adds
// their table and metrics to the report and then calls report. It rejects a scenario that is not a diagram of idle
// nodes.
func OfDiagrams(d Declared, table string, outages int, diagrams []DiagramWays, report func(outages int, r *Report, all []DiagramWays)) scenario.Study {
	return Trials[int, DiagramWays]{
		Declared: d,
		Model: func(p *scenario.Plan) (int, error) {
			if a := p.Scenario.Availability; p.Scenario.Protocol != "idle" || a == nil || a.Works == "" {
				return 0, fmt.Errorf("protocol is %q, want idle with availability.works: the study needs a block diagram of nodes that are simply up or down", p.Scenario.Protocol)
			}
			return p.Times(outages), nil
		},
		Points: func(int, *scenario.Plan) []DiagramWays { return append([]DiagramWays(nil), diagrams...) },
		Try:    func(w *DiagramWays, p *scenario.Plan, outages int) error { return w.Evaluate(p.Seed, outages) },
		Report: func(outages int, r *Report, all []DiagramWays) {
			r.Diagrams(table, all)
			report(outages, r, all)
			r.ShowOutage(r.Own.Served, 6*time.Hour, 12*time.Hour)
		},
	}
}

// Evaluate parses the diagram and evaluates it.
func (w *DiagramWays) Evaluate(seed uint64, outages int) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", w.Name, err)
		}
	}()
	d, err := reliability.Parse(w.Text)
	if err != nil {
		return err
	}
	exact, err1 := d.Evaluate()
	system, err2 := renewal.Of(d)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	found, err := system.Run(renewal.Run{Seed: seed, Outages: outages})
	if err != nil {
		return err
	}
	w.Exact, w.Renewals = exact, found.Unavailability(result.FourErrors)
	nodes := w.Nodes
	if nodes == nil {
		nodes = &Nodes{len(system.Parts), partsCrash(system), d.Works}
	}
	hours := float64(WorldOutages) * (found.MUT(result.FourErrors).Value + found.MDT(result.FourErrors).Value)
	hours = math.Min(hours, worldCrashes/crashRate(system))
	w.World, err = nodes.unavailability(sim.Time(hours*float64(WorldHour)), seed)
	return err
}

// partsCrash returns fault processes that model each component as a node.
func partsCrash(system renewal.System) (models []fault.Law) {
	inWorld := func(hours dist.Dist) dist.Dist { return dist.Exponential{Mean: dist.Mean(hours) * float64(WorldHour)} }
	for i, p := range system.Parts {
		if p.Up != nil {
			models = append(models, fault.Renewal{Name: p.Name, Nodes: []sim.NodeID{sim.NodeID(i)}, Up: inWorld(p.Up), Down: inWorld(p.Down)})
		}
	}
	return models
}

// crashRate returns the number of component failures per hour.
func crashRate(s renewal.System) float64 {
	rate := 0.0
	for _, p := range s.Parts {
		if p.Up != nil {
			rate += 1 / (dist.Mean(p.Up) + dist.Mean(p.Down))
		}
	}
	return rate
}

// unavailability simulates the nodes and measures the fraction of time in which too few are up.
func (n *Nodes) unavailability(until sim.Time, seed uint64) (e reliability.Estimate, err error) {
	plan, err := fault.Model{Laws: n.Laws, Until: until}.Draw(seed, n.N)
	if err != nil {
		return e, err
	}
	up := make([]bool, n.N)
	run := rare.Run{Config: sim.Config{Seed: seed, Nodes: n.N, New: idle.New}, Plan: plan, Until: until, Serving: func(v sim.View) bool {
		for i := range up {
			up[i] = v.Works(sim.NodeID(i))
		}
		return n.Works(up)
	}}
	res, err := run.Do()
	if err != nil {
		return e, err
	}
	ups, downs, open := res.Report.Cycles()
	return reliability.Cycles{Up: result.InSeconds(ups), Down: result.InSeconds(downs), Open: open}.Unavailability(result.FourErrors), nil
}

// Diagrams adds a table with one row per diagram and method, a metric that compares the renewal estimate with the exact
// unavailability, and checks that both simulations agree with it.
func (r *Report) Diagrams(table string, all []DiagramWays) {
	t := r.Table(table, "system", "way", "outages", "unavailability", "low", "high", "nines", "hours_a_year", "exact", "agrees", "diagram")
	renewals, worlds := 0, 0
	for _, d := range all {
		exact := d.Exact.Unavailability
		row := func(way string, e reliability.Estimate) (agrees int) {
			t.Row(d.Name, way, e.N, e.Value, e.Low, e.High, -math.Log10(e.Value), e.Value*HoursAYear, exact, e.Covers(exact), d.Text)
			if e.Covers(exact) {
				return 1
			}
			return 0
		}
		row("exact", reliability.Estimate{Value: exact, Low: exact, High: exact})
		renewals += row("renewals", d.Renewals)
		worlds += row("world", d.World)
		r.Measure(result.Measure{Name: d.Name, Unit: "of the time down", Value: d.Renewals.Value, Low: d.Renewals.Low, High: d.Renewals.High, N: d.Renewals.N, Expected: exact})
	}
	r.CheckAll("renewals agree with the exact values", renewals, len(all), "within four standard errors")
	r.CheckAll("worlds agree with the exact values", worlds, len(all), "within four standard errors")
}

// NinesFigure plots the availability of the diagrams in nines, with exact values as strokes and simulated values with
// error bars. The parameters least and most set the range of the axis, which also shows the downtime per year.
func NinesFigure(title, caption string, x figure.Axis, least, most int, all []DiagramWays) *figure.Figure {
	x.Categories = Each(all, func(_ int, w DiagramWays) string { return w.Name })
	simulated := func(of func(DiagramWays) reliability.Estimate) []figure.Estimate {
		return Each(all, func(i int, w DiagramWays) figure.Estimate {
			n := of(w).Nines()
			return figure.Estimate{X: float64(i), Y: n.Value, Low: n.Low, High: n.High}
		})
	}
	return &figure.Figure{Title: title, Caption: caption, X: x, Y: figure.Axis{Label: "nines", Ticks: rungs(most), Min: float64(least) - 0.1, Max: float64(most) + 0.4}, Layers: []figure.Layer{
		figure.Curve{Form: "exact", Data: Each(all, func(i int, w DiagramWays) figure.XY {
			return figure.XY{X: float64(i), Y: -math.Log10(w.Exact.Unavailability)}
		})},
		figure.Points{Name: "renewal simulation", Data: simulated(func(w DiagramWays) reliability.Estimate { return w.Renewals })},
		figure.Points{Name: "full simulation", Data: simulated(func(w DiagramWays) reliability.Estimate { return w.World })},
	}}
}

// rungs returns the ticks of an axis of nines.
func rungs(most int) (ticks []figure.Tick) {
	for n := 1; n <= most; n++ {
		down := time.Duration(math.Pow10(-n) * HoursAYear * float64(time.Hour))
		ticks = append(ticks, figure.Tick{At: float64(n), Label: fmt.Sprintf("%d: %s a year", n, aYear(down))})
	}
	return ticks
}

func aYear(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%.3g days", d.Hours()/24)
	case d >= time.Hour:
		return fmt.Sprintf("%.3g h", d.Hours())
	}
	return fmt.Sprintf("%.3g min", d.Minutes())
}
