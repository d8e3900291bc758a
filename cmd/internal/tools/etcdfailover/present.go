package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/stat"

	"lightcone/internal/draw/figure"
	"lightcone/internal/stats"
)

// milliseconds returns the failover times in ascending order.
func (s sample) milliseconds() []float64 {
	var times []float64
	for _, f := range s.failovers {
		times = append(times, 1000*f.took.Seconds())
	}
	slices.Sort(times)
	return times
}

// retriedShare returns the share of the failovers that took more than one term.
func (s sample) retriedShare() float64 {
	retried := 0
	for _, f := range s.failovers {
		if f.terms > 1 {
			retried++
		}
	}
	return float64(retried) / float64(len(s.failovers))
}

// meanSync returns the mean of the failovers' sync times, in milliseconds.
func (s sample) meanSync() float64 {
	var total time.Duration
	for _, f := range s.failovers {
		total += f.sync
	}
	return 1000 * total.Seconds() / float64(len(s.failovers))
}

// table returns the statistics of all samples, in Markdown.
func table(cases []*comparison) string {
	var b strings.Builder
	b.WriteString("| case | source | failovers | median (ms) | mean (ms) ± standard error | p95 (ms) | several terms |\n")
	b.WriteString("|---|---|--:|--:|--:|--:|--:|\n")
	for _, c := range cases {
		for _, s := range append([]sample{c.measured}, c.simulated...) {
			times := s.milliseconds()
			mean, deviation := stat.MeanStdDev(times, nil)
			standardError := stat.StdErr(deviation, float64(len(times)))
			median := stats.InterpolatedQuantile(times, 0.5)
			p95 := stats.InterpolatedQuantile(times, 0.95)
			fmt.Fprintf(&b, "| %v | %s | %d | %.0f | %.0f ± %.0f | %.0f | %.0f%% |\n",
				c.settings, s.source, len(times), median, mean, standardError, p95, 100*s.retriedShare())
		}
	}
	b.WriteString("\n")
	for _, c := range cases {
		fmt.Fprintf(&b, "%v: a sync took %.2f ms on average\n", c.settings, c.measured.meanSync())
	}
	return b.String()
}

// plot draws the distributions, with one panel for each case.
func plot(cases []*comparison) *figure.Figure {
	f := &figure.Figure{
		Title:   "Time from the leader's crash until the next leader",
		Caption: fmt.Sprintf("%d seeds for each model; bands: 95 %% confidence for real etcd (Dvoretzky-Kiefer-Wolfowitz)", seeds),
	}
	for _, c := range cases {
		panel := figure.Panel{
			Title:  fmt.Sprintf("%v: %d kills", c.settings, len(c.measured.failovers)),
			X:      figure.Axis{Label: "failover time (ms)", Log: true},
			Y:      figure.Axis{Label: "share at or below"},
			Layers: []figure.Layer{figure.CDF{Name: c.measured.source, Values: c.measured.milliseconds(), Band: true}},
		}
		for _, s := range c.simulated {
			panel.Layers = append(panel.Layers, figure.CDF{Name: s.source, Values: s.milliseconds()})
		}
		f.Panels = append(f.Panels, panel)
	}
	return f
}
