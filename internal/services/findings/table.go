package findings

import (
	"strconv"

	"lightcone/internal/draw/report"
)

// Table returns one row per service, with its statistics after the warm-up.
func (a Analysis) Table() *report.Grid {
	r := a.c.run
	g := &report.Grid{Caption: "Per service: the mean time that a request spends queued, being worked on, and in calls to other services"}
	for _, name := range []string{"service", "served/s", "utilization", "queue", "peak queue", "queued", "working", "in calls", "p99", "errors", "top error"} {
		g.Columns = append(g.Columns, report.Column{Name: name, Numeric: name != "service" && name != "mostly"})
	}
	for s := range r.System.Services {
		row := make([]report.Cell, len(g.Columns))
		for i, text := range r.row(s) {
			row[i].Text = text
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func (r *run) row(s int) []string {
	c := &r.total.Services[s]
	row := []string{r.name(s), number(rate(c.Ended.Good(), &r.total)), wholePercent(per(c.Busy, c.Capacity)), number(pile(&r.total, s)),
		strconv.Itoa(max(c.Longest, c.Deepest))}
	times := make([]string, 4)
	if n := float64(c.Served); n > 0 {
		times = []string{lasting(c.Waited / n), lasting(c.Worked / n), lasting(c.Called / n), lasting(r.Stays[s].Quantile(0.99))}
	}
	row = append(append(row, times...), adaptivePercent(per(errorsOf(&c.Ended), c.Ended.All())))
	// A service that is down or slow returns no errors itself, so report the errors that its callers saw.
	if tried := along(&r.total, r.in[s]).Tried; errorsOf(&tried) > 2*errorsOf(&c.Ended) {
		return append(row, "callers: "+adaptivePercent(per(tried[commonest(&tried)], tried.All()))+" "+commonest(&tried).String())
	}
	return append(row, when(errorsOf(&c.Ended) > 0, commonest(&c.Ended).String()))
}
