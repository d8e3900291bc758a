package stress

import (
	"fmt"
	"slices"

	"lightcone/internal/draw/chart"
)

// Limits that keep the plot readable.
const (
	maxPlotted = 12 // services
	labelLine  = 24 // characters
)

const badLabel = "bad operations (%)"

func (e Estimate) at(x float64) chart.Estimate {
	return chart.Estimate{X: x, Y: 100 * e.Value, Low: 100 * e.Low, High: 100 * e.High}
}

// plot draws the services whose faults hurt most, and the load steps.
func (r *Results) plot() *chart.Figure {
	services := r.byHarm()
	f := &chart.Figure{
		Title:   "What breaks first in " + r.Scenario,
		Caption: fmt.Sprintf("%d runs each; error bars and band: 95 %% confidence intervals.", r.Seeds),
		Panels:  []chart.Panel{r.faultPanel(services[:min(len(services), maxPlotted)])},
	}
	if len(services) > maxPlotted {
		f.Caption += fmt.Sprintf(" The %d most harmful of %d services are shown; %s has all.", maxPlotted, len(services), tableFile)
	}
	if len(r.Questions) > 0 {
		f.Caption += " The results depend on assumptions, which " + ReportFile + " lists."
	}
	if len(r.Loads) > 0 {
		f.Panels = append(f.Panels, r.loadPanel())
	}
	return f
}

// byHarm returns the services in the order of their worst fault. The death of the only entry point does not count.
func (r *Results) byHarm() (services []string) {
	for _, row := range r.informativeFirst() {
		if !slices.Contains(services, row.Service) {
			services = append(services, row.Service)
		}
	}
	return services
}

func (r *Results) faultPanel(services []string) chart.Panel {
	p := chart.Panel{Title: "One fault at a time, for " + seconds(r.For), X: chart.Axis{Label: badLabel, Max: 100}}
	for _, name := range services {
		p.Y.Categories = append(p.Y.Categories, label(name))
	}
	for _, series := range []struct {
		kind Kind
		name string
	}{{Dead, "all instances dead"}, {Slow, digits(r.test.Slow, 6) + "x slower"}, {OneDead, "one of several dead"}} {
		bars := chart.Bars{Name: series.name}
		for i, name := range services {
			if row := r.find(name, series.kind); row != nil {
				bars.Data = append(bars.Data, row.Bad.at(float64(i)))
			}
		}
		if bars.Data != nil {
			p.Layers = append(p.Layers, bars)
		}
	}
	if bad := r.Baseline.Bad.Value; bad > 0 {
		p.Layers = append(p.Layers, chart.Rule{Form: "baseline, " + barePercent(bad) + " %", At: 100 * bad, Vertical: true})
	}
	return p
}

// label fits a name on two lines. It omits the middle, since long names tend to differ at their beginning or their end.
func label(name string) string {
	runes := []rune(oneLine(name))
	if len(runes) <= labelLine {
		return string(runes)
	}
	head := runes[:labelLine-1]
	return string(head) + "… " + string(runes[max(len(head), len(runes)-labelLine):])
}

func (r *Results) loadPanel() chart.Panel {
	line := chart.Line{Name: "rising load", Data: []chart.Estimate{r.Baseline.Bad.at(1)}}
	for _, row := range r.Loads {
		line.Data = append(line.Data, row.Bad.at(row.Factor))
	}
	p := chart.Panel{Title: "Rising load, without faults", Layers: []chart.Layer{line},
		X: chart.Axis{Label: "load (multiple of " + digits(r.Rate, 3) + "/s)"}, Y: chart.Axis{Label: badLabel, Max: 100}}
	if r.test.closed {
		p.X.Label = fmt.Sprintf("clients (multiple of %d)", r.test.Baseline.Clients.Count)
	}
	if c := r.Capacity; c != nil && c.Headroom <= r.Loads[len(r.Loads)-1].Factor {
		p.Layers = append(p.Layers, chart.Rule{Form: label(c.Bottleneck) + " saturates", At: c.Headroom, Vertical: true})
	}
	return p
}
