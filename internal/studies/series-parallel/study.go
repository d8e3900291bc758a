// Package seriesparallel is a study of the availability of systems built from unreliable components.
package seriesparallel

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability/renewal"
	"lightcone/internal/draw/figure"
	"lightcone/internal/studies"
	"lightcone/internal/text/readable"
	"lightcone/models/dist"
	"lightcone/models/reliability"
)

// New returns the study. It combines components that are each up 95% of the time: in series, in parallel, two
// out of three, mixed, and with common-cause failures. Each system is evaluated exactly, by renewal simulation and by a
// full simulation.
//
// Not modeled: failure detection and failover time (a component that is up always serves), limited repair crews, and
// load that shifts to the remaining components.
func New(d studies.Declared) scenario.Study {
	return studies.OfDiagrams(d, "systems.csv", outages, studies.Each(course, func(_ int, s system) studies.DiagramWays {
		return studies.DiagramWays{Name: s.name, Text: s.text}
	}), report)
}

// system is a block diagram with the availability given by the textbook formula.
type system struct {
	name, text string
	formula    float64
}

// up is the availability of every component, so that the systems differ only in their arrangement.
const up = 0.95

// The availabilities of two and of three components in parallel, and of two out of three.
const (
	oneOfTwo   = 1 - (1-up)*(1-up)
	oneOfThree = 1 - (1-up)*(1-up)*(1-up)
	twoOfThree = up*up*up + 3*up*up*(1-up)
)

var course = []system{
	{"4 in series", "series(4 * 0.95)", math.Pow(up, 4)},
	{"5 in series", "series(5 * 0.95)", math.Pow(up, 5)},
	{"2 in parallel", "parallel(2 * 0.95)", oneOfTwo},
	{"3 in parallel", "parallel(3 * 0.95)", oneOfThree},
	{"2 of 3", "kofn(2, 3 * 0.95)", twoOfThree},
	{"mixed", "series(parallel(3 * 0.95), parallel(2 * 0.95), kofn(2, 3 * 0.95))", oneOfThree * oneOfTwo * twoOfThree},
	{"shared front", "series(front=0.95, parallel(2 * 0.95))", up * oneOfTwo},
	{"3 dependent", "parallel(common(beta=0.1, 3 * 0.95))", (1 - .1*(1-up)) * (1 - math.Pow(.9*(1-up), 3))},
}

// drawn holds the indices in course of the systems whose block diagrams open the report.
var drawn = []int{0, 2, 3, 4}

// labels names the components behind each metric.
func labels() map[string]string {
	return map[string]string{
		"4 in series":                       "4 in series, each 95 % up",
		"5 in series":                       "5 in series, each 95 % up",
		"2 in parallel":                     "2 in parallel, each 95 % up",
		"3 in parallel":                     "3 in parallel, each 95 % up",
		"2 of 3":                            "2 of 3, each 95 % up",
		"mixed":                             "1 of 3, 1 of 2 and 2 of 3 in series, each 95 % up",
		"shared front":                      "1, then 2 in parallel, each 95 % up",
		"3 dependent":                       "3 in parallel at 95 %, with a common cause",
		"3 tries, a minute apart":           "3 tries a minute apart, on 1 at 99 %",
		"3 tries, if they were independent": "3 independent tries, on 1 at 99 %",
	}
}

const (
	inSeries               = 0    // the index in course of the shortest series
	independent, dependent = 3, 7 // the indices in course of the systems with three replicas

	outages         = 10_000
	retries         = 2
	retryAfter      = time.Minute
	retryMTTF, mttr = 99., 1. // hours, for the component that is retried
)

func report(outages int, r *studies.Report, all []studies.DiagramWays) {
	r.Labels = labels()
	r.Own.Account.Findings = []string{answer(all)}
	same := 0
	for i, w := range all {
		if math.Abs(w.Exact.Availability-course[i].formula) < 1e-12 {
			same++
		}
	}
	r.CheckAll("the exact values are the formulas'", same, len(all), "to 1e-12")
	apart, common := all[independent].Exact.Unavailability, all[dependent].Exact.Unavailability
	r.Check("independence is the assumption that matters", common > 10*apart,
		"three replicas, each 95%% available: unavailability %.4g if a tenth of their failures are common, %.4g if none are", common, apart)

	again, err := asked(r.Plan.Seed, outages)
	r.Fail(err)
	once := mttr / (retryMTTF + mttr)
	naive := math.Pow(once, retries+1)
	r.Measure(again, result.PlainMeasure(fmt.Sprintf("%d tries, if they were independent", retries+1), "of requests", naive, 1))
	r.Check("retries inside an outage are worthless", again.Value > .9*once,
		"%.3g of requests fail with %d tries a minute apart, %.3g with one, %.1g if tries were independent", again.Value, retries+1, once, naive)

	if !r.MetricsOnly {
		r.Add(drawing(r, all))
	}
	r.Figure("ladder", studies.NinesFigure("Systems of components that are each up 95 % of the time",
		fmt.Sprintf("%d outages by renewal simulation, about %d by full simulation; error bars: ±4 standard errors", outages, studies.WorldOutages), figure.Axis{}, 0, 4, all))
	narrowing, err := convergence(r.Plan.Seed)
	r.Fail(err)
	r.Figure("convergence", narrowing)
}

// answer compares the exact availability of components in series and in parallel, which is what a student computes.
func answer(all []studies.DiagramWays) string {
	series := all[inSeries]
	parallel := all[independent]
	seriesUp, seriesDown := percentages(series.Exact.Unavailability, exactDigits)
	parallelUp, _ := percentages(parallel.Exact.Unavailability, exactDigits)
	dependentUp, _ := percentages(all[dependent].Exact.Unavailability, 2)
	text := fmt.Sprintf("If each component is up %v %% of the time, %s are up only %s (%v⁴) and down %s, since all are needed, and %s are up %s, since one is enough.",
		100*up, series.Name, seriesUp, up, seriesDown, parallel.Name, parallelUp)
	return text + fmt.Sprintf(" A common cause of failure brings the %s down to %s. The table has simulated values too.", parallel.Name, dependentUp)
}

// exactDigits is the number of significant digits of an exact unavailability, as in the table's column of expected values.
const exactDigits = 4

// percentages rounds an unavailability to some significant digits, and returns it with the availability that adds up to 100 %.
func percentages(unavailability float64, digits int) (available, unavailable string) {
	down := readable.Round(100*unavailability, digits)
	return fmt.Sprintf("%.10g %%", 100-down), fmt.Sprintf("%v %%", down)
}

// asked estimates the fraction of requests to one component that fail despite retries, because every attempt falls
// within an outage. In the closed form, the component is down at the first attempt, and is down again after each wait t
// with probability q + (1-q) e^-(l+m)t, where l and m are the failure and repair rates.
func asked(seed uint64, outages int) (result.Measure, error) {
	s := renewal.System{Parts: []renewal.Part{{Up: dist.Exponential{Mean: retryMTTF}, Down: dist.Exponential{Mean: mttr}}}, Works: func(up []bool) bool { return up[0] }}
	found, err := s.Run(renewal.Run{Seed: seed, Outages: outages, Keep: true})
	if err != nil {
		return result.Measure{}, err
	}
	var cycles reliability.CycleTally
	from := found.From
	for _, o := range found.Outages {
		lost := math.Max(0, o.To-o.From-retries*retryAfter.Hours())
		cycles.Add(o.To-from-lost, lost)
		from = o.To
	}
	e := cycles.Unavailability(result.FourErrors)
	q := mttr / (retryMTTF + mttr)
	again := q + (1-q)*math.Exp(-(1/retryMTTF+1/mttr)*retryAfter.Hours())
	return result.Measure{Name: fmt.Sprintf("%d tries, a minute apart", retries+1), Unit: "of requests", Value: e.Value, Low: e.Low, High: e.High, N: e.N,
		Expected: q * math.Pow(again, retries)}, nil
}

// convergence plots how the confidence interval for one system narrows with the number of outages observed in one long
// run.
func convergence(seed uint64) (*figure.Figure, error) {
	text := course[independent].text
	d, err := reliability.Parse(text)
	if err != nil {
		return nil, err
	}
	exact, err1 := d.Evaluate()
	system, err2 := renewal.Of(d)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	var points []figure.Estimate
	var above, below []figure.XY
	for _, n := range []int{10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000} {
		found, err := system.Run(renewal.Run{Seed: seed, Outages: n})
		if err != nil {
			return nil, err
		}
		e := found.Unavailability(.95)
		points = append(points, figure.Estimate{X: float64(n), Y: e.Value / exact.Unavailability, Low: e.Low / exact.Unavailability, High: e.High / exact.Unavailability})
		half := 1.96 * math.Sqrt(2/float64(n)) // up and down times are nearly exponential
		above = append(above, figure.XY{X: float64(n), Y: math.Exp(half)})
		below = append(below, figure.XY{X: float64(n), Y: math.Exp(-half)})
	}
	const form = "expected: a factor e to ±1.96 √(2/outages)"
	return &figure.Figure{
		Title:   "Precision depends on the number of outages, not on the unavailability",
		Caption: fmt.Sprintf("%s, unavailability %.3g; one run; error bars: 95%% confidence intervals from outage cycles", text, exact.Unavailability),
		X:       figure.Axis{Label: "outages seen", Log: true},
		Y:       figure.Axis{Label: "estimate over exact value", Log: true},
		Layers:  []figure.Layer{figure.Points{Name: "renewal simulation", Data: points}, figure.Curve{Form: form, Data: above}, figure.Curve{Form: form, Data: below}},
	}, nil
}
