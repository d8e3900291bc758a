package main

import (
	"fmt"
	"strings"

	"lightcone/internal/draw/figure"
	"lightcone/models/reliability"
)

// plot compares etcd with the model on the shared seeds, and both with the formula on all seeds.
func (s *study) plot() *figure.Figure {
	servers := figure.Axis{Label: "servers"}
	formula := figure.Curve{Form: "majority formula"}
	sharedModel := figure.Points{Name: "Raft model"}
	wholeModel := figure.Points{Name: "Raft model"}
	measured := figure.Points{Name: "etcd"}
	adjusted := figure.Points{Name: "etcd"}
	for i, p := range s.pairs() {
		servers.Categories = append(servers.Categories, fmt.Sprint(p.model.servers))
		formula.Data = append(formula.Data, figure.XY{X: float64(i), Y: 100 * s.formula(p.model.servers)})
		add := func(points *figure.Points, e reliability.Estimate) {
			points.Data = append(points.Data, figure.Estimate{X: float64(i), Y: 100 * e.Value, Low: 100 * e.Low, High: 100 * e.High})
		}
		add(&sharedModel, mean(p.onSharedSeeds(byTime)))
		add(&wholeModel, mean(p.model.metrics[byTime]))
		add(&measured, mean(p.etcd.metrics[byTime]))
		add(&adjusted, p.adjusted())
	}
	availability := figure.Axis{Label: "availability (% of the time)"}
	return &figure.Figure{
		Title:   "Availability of etcd under random power failures",
		Caption: fmt.Sprintf("MTTF %v, MTTR %v; error bars: 95 %% confidence intervals", s.mttf, s.mttr),
		Shared:  true,
		Columns: 2,
		Panels: []figure.Panel{
			{
				Title:  fmt.Sprintf("measured on the same %d seeds", len(s.etcd[0].metrics[byTime])),
				X:      servers,
				Y:      availability,
				Layers: []figure.Layer{sharedModel, measured, formula},
			},
			{
				Title:  fmt.Sprintf("adjusted to the model's %d seeds", len(s.model[0].metrics[byTime])),
				X:      servers,
				Y:      availability,
				Layers: []figure.Layer{wholeModel, adjusted, formula},
			},
		},
	}
}

// tables returns the results on the shared seeds and on all seeds, and the effect of each change to etcd's first setup.
func (s *study) tables() string {
	var b strings.Builder
	row := func(cells ...string) { fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | ")) }
	header := func(title string, cells ...string) {
		fmt.Fprintf(&b, "%s:\n\n", title)
		row(cells...)
		b.WriteString("|---" + strings.Repeat("|--:", len(cells)-1) + "|\n")
	}
	baseline := s.etcd[0]

	header(fmt.Sprintf("Measured on the same %d seeds", len(baseline.metrics[byTime])),
		"servers", "majority up", "Raft model", "etcd", "etcd minus model", "etcd's requests")
	for _, p := range s.pairs() {
		row(fmt.Sprint(p.model.servers),
			percentWithMargin(mean(complements(p.onSharedSeeds(byQuorum)))),
			percentWithMargin(mean(p.onSharedSeeds(byTime))),
			percentWithMargin(mean(p.etcd.metrics[byTime])),
			effect(p.etcd, p.model, byTime),
			percentWithMargin(mean(p.etcd.metrics[byRequests])))
	}

	header(fmt.Sprintf("\nOver the model's %d seeds", len(s.model[0].metrics[byTime])),
		"servers", "formula", "majority up", "lost in failovers", "lost after repairs", "Raft model", "etcd, adjusted")
	for _, p := range s.pairs() {
		row(fmt.Sprint(p.model.servers),
			fmt.Sprintf("%.1f", 100*s.formula(p.model.servers)),
			percentWithMargin(mean(complements(p.model.metrics[byQuorum]))),
			percentWithMargin(mean(p.model.metrics[byFailover])),
			percentWithMargin(mean(p.model.metrics[byRestart])),
			percentWithMargin(mean(p.model.metrics[byTime])),
			percentWithMargin(p.adjusted()))
	}

	header("\nChanges to etcd with "+baseline.name, "change", "effect on availability", "effect on requests")
	for _, c := range s.etcd {
		if _, change, changed := strings.Cut(c.name, ", "); changed {
			row(change, effect(c, baseline, byTime), effect(c, baseline, byRequests))
		}
	}
	return b.String()
}

// effect returns the mean difference between two setups, in percentage points.
func effect(c, baseline *setup, column string) string {
	return percentWithMargin(mean(differences(c.metrics[column], baseline.metrics[column])))
}

func percentWithMargin(e reliability.Estimate) string {
	return fmt.Sprintf("%.1f ± %.1f", 100*e.Value, 100*(e.High-e.Value))
}
