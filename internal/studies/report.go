package studies

import (
	"fmt"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/sim"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// Report collects the results of a study. Files are written in the order in which they are added. The first error
// becomes the study's error.
type Report struct {
	scenario.Report
	Plan *scenario.Plan    // the plan of the scenario's own run
	Own  *scenario.Outcome // the outcome of that run

	// MetricsOnly indicates a run of a sweep, which discards files. Figure then draws nothing.
	MetricsOnly bool

	err error
}

// Fail records err as the study's error, unless it is nil or an error is already recorded.
func (r *Report) Fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Done returns the study's results or its error.
func (r *Report) Done() (*scenario.Report, error) { return &r.Report, r.err }

// Measure adds metrics.
func (r *Report) Measure(list ...result.Measure) { r.Measures = append(r.Measures, list...) }

// Check adds a verdict that passes if ok is true. The detail is shown either way.
func (r *Report) Check(name string, ok bool, format string, args ...any) {
	r.Verdicts = append(r.Verdicts, result.VerdictBy(name, ok, format, args...))
}

// CheckAll adds a verdict that passes if good equals all. Its detail starts with "good of all".
func (r *Report) CheckAll(name string, good, all int, format string, args ...any) {
	r.Check(name, good == all, "%d of %d %s", good, all, fmt.Sprintf(format, args...))
}

// Show selects the time range of the scenario's own run that is drawn.
func (r *Report) Show(from, to sim.Time) { r.Picture = trace.Options{From: max(0, from), To: to} }

// ShowOutage selects the time around the run's first outage or, if there was none, the start of the run up to the time
// passed as otherwise.
func (r *Report) ShowOutage(run *measure.Report, around, otherwise time.Duration) {
	if run == nil || len(run.Outages) == 0 {
		r.Show(0, min(sim.Time(otherwise), r.Plan.Config.Until))
		return
	}
	first := run.Outages[0]
	r.Show(first.From-sim.Time(around), min(first.To+sim.Time(around), r.Plan.Config.Until))
}

// Add adds files, or records the error that prevented them.
func (r *Report) Add(files []result.File, err error) {
	r.Files = append(r.Files, files...)
	r.Fail(err)
}

// Figure renders a figure and adds its files. A figure that cannot be drawn does not fail the study: a file says why.
func (r *Report) Figure(name string, f *figure.Figure) {
	if !r.MetricsOnly {
		r.Add(fallback.Or(name, func() ([]result.File, error) { return runreport.FigureFiles(f, name) }), nil)
	}
}

// Table is a CSV table in a report.
type Table struct {
	r    *Report
	file int
}

// Table adds a table with the given header.
func (r *Report) Table(name string, head ...any) Table {
	r.Files = append(r.Files, result.File{Name: name})
	t := Table{r, len(r.Files) - 1}
	t.Row(head...)
	return t
}

// Row adds a row. Numbers have six digits, and NaN is left empty. A metric takes six columns: the number of
// observations, the value, low, high, the expected value, and whether they agree.
func (t Table) Row(cells ...any) {
	var texts []string
	for _, c := range cells {
		switch c := c.(type) {
		case float64:
			texts = append(texts, result.Decimals(c))
		case result.Measure:
			texts = append(texts, strconv.Itoa(c.N), result.Decimals(c.Value), result.Decimals(c.Low), result.Decimals(c.High), result.Decimals(c.Expected),
				strconv.FormatBool(Agrees(c)))
		default:
			texts = append(texts, fmt.Sprint(c))
		}
	}
	f := &t.r.Files[t.file]
	f.Data = append(f.Data, result.CSV(texts)...)
}

// Agrees reports whether a metric agrees with its expected value.
func Agrees(m result.Measure) bool { return result.Agree(m) == result.Agrees }

// Agreeing counts the metrics that agree with their expected values.
func Agreeing(list ...result.Measure) (n int) {
	for _, m := range list {
		if Agrees(m) {
			n++
		}
	}
	return n
}

// WholeRun marks metrics that do not exclude the scenario's warm-up, if it has one, and returns them.
func WholeRun(p *scenario.Plan, list ...result.Measure) []result.Measure {
	for i := range list {
		list[i].WholeRun = p.Scenario.WarmUp > 0
	}
	return list
}
