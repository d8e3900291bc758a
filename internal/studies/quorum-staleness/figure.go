package quorumstaleness

import (
	"fmt"

	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/protocols/quorum"
)

// draw plots staleness, latency and availability against the quorum sizes.
func draw(m quorum.WARS, r *studies.Report, points []quorums) {
	worlds := fmt.Sprintf("%d runs per point; error bars: ±4 standard errors", points[0].worlds)
	delays := fmt.Sprintf("N = %d, messages %s; %s", m.N, r.Plan.Scenario.Network.Latency.Text, worlds)
	crashes := fmt.Sprintf("N = %d, servers up for %v and down for %v on average; %s", m.N, servedUp, servedDown, worlds)
	names := studies.Each(points, func(_ int, q quorums) string { return q.name() })
	draw := func(name, title, caption, y string, of ...int) {
		f := &figure.Figure{Title: title, Caption: caption, X: figure.Axis{Categories: names}, Y: figure.Axis{Label: y}}
		for i, what := range of {
			kind := []string{"reads", "writes"}[i]
			f.Layers = append(f.Layers, figure.Curve{Name: kind, Form: "expected", Data: studies.Each(points, func(i int, q quorums) figure.XY {
				return figure.XY{X: float64(i), Y: q.is[what].Expected}
			})}, figure.Points{Name: kind, Data: studies.Each(points, func(i int, q quorums) figure.Estimate { return runreport.PointOf(float64(i), q.is[what]) })})
		}
		r.Figure(name, f)
	}
	draw("stale", "Reads that miss a write acknowledged before they started", delays, "share of reads", stale)
	draw("latency", "How long an operation takes", delays, "mean latency (ms)", readMean, writeMean)
	draw("served", "Operations that reach a quorum on the first attempt", crashes, "share of operations", readable, writable)
}
