package availabilityraft

import (
	"fmt"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
)

// unavailabilityFigure draws unavailability against the number of nodes.
func unavailabilityFigure(all []*Comparison) *figure.Figure {
	c := all[0]
	f := &figure.Figure{
		Title: "Failover time sets a floor that more servers cannot lower",
		Caption: fmt.Sprintf("Raft; a server fails every %s and is repaired in %s; bars: ±4 standard errors",
			runreport.Brief(time.Duration(c.MTTF*3600e9)), runreport.Brief(time.Duration(c.MTTR*3600e9))),
		X: figure.Axis{Label: "servers", Min: 2.5, Max: 7.5, Ticks: []figure.Tick{{At: 3, Label: "3"}, {At: 5, Label: "5"}, {At: 7, Label: "7"}}},
		Y: figure.Axis{Label: "unavailability", Log: true},
	}
	for _, way := range []struct {
		name string
		of   func(*Comparison) float64
	}{
		{"majority formula", func(c *Comparison) float64 { return c.Way(wayFormula).Unavailability }},
		{"chain with failovers", func(c *Comparison) float64 { return c.Way(wayChain).Unavailability }},
		{"floor: failover / MTTF", func(c *Comparison) float64 { return c.Floor }},
	} {
		f.Layers = append(f.Layers, figure.Curve{Form: way.name, Data: studies.Each(all, func(_ int, c *Comparison) figure.XY {
			return figure.XY{X: float64(c.Nodes), Y: way.of(c)}
		})})
	}
	for i, way := range []string{wayRenewals, wayProtocol} {
		f.Layers = append(f.Layers, figure.Points{Name: way, Data: studies.Each(all, func(_ int, c *Comparison) figure.Estimate {
			w := c.Way(way)
			return figure.Estimate{X: float64(c.Nodes) + 0.06*float64(i), Y: w.Unavailability, Low: w.Low, High: w.High}
		})})
	}
	return f
}

// failoverFigure plots the fraction of failovers that take longer than each time.
func failoverFigure(all []*Comparison) *figure.Figure {
	f := &figure.Figure{
		Title:   "How long a failover takes",
		Caption: fmt.Sprintf("from the crash of the leader to the next election; %d for each number of servers", len(all[0].lengths)),
		X:       figure.Axis{Label: "time (s)"},
		Y:       figure.Axis{Label: "fraction that take longer", Log: true},
	}
	for _, c := range all {
		f.Layers = append(f.Layers, figure.CDF{Name: fmt.Sprintf("%d servers", c.Nodes), Values: result.InSeconds(c.lengths), Complement: true})
	}
	return f
}
