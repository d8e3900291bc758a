// Package thousandmachines is a study of the number of failures per day in a large cluster whose machines each fail
// once a year.
package thousandmachines

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// New returns the study. It counts failures under three models. With the scenario's constant failure rate, daily and
// hourly counts are Poisson. With Weibull lifetimes whose shape comes from the Los Alamos records (0.47 to 0.69;
// Schroeder and Gibson, DSN 2006), a new cluster is worse, but an old one hardly differs, because its machines are many
// and independent. With a fifth of the failures in batches, some days are much worse than others.
//
// Not modeled: repairs (a machine is back after a minute, since the study counts failures and not outages), daily and
// weekly patterns, and differences between machines.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[machinePark, machineDays]{
		Declared: d,
		Model:    parkOf, Points: machinePark.failureModels, Try: (*machineDays).count, Report: machinePark.report,
	}
}

const (
	machineShape  = .6
	machineWarmup = 3 // years: until the effect of a new cluster has faded
	machineYears  = 12
	machineWorlds = 3
	batchShare    = .2
	largestBatch  = 20
	maxPerDay     = 30 // the last bin of the histogram
	drawMachines  = 0x6d616368696e65
	month         = 30 // days
	machineYear   = 365
	renewalSteps  = 2000
)

func parkOf(p *scenario.Plan) (machinePark, error) {
	mttf, ok := studies.Crashes(p.Scenario)
	if !ok || p.Scenario.Protocol != "idle" || p.Scenario.NodeCount() < 2*largestBatch {
		return machinePark{}, fmt.Errorf("protocol is %q with %d nodes, want idle with at least %d, and a single fault: crashes of all nodes with an exponential up time",
			p.Scenario.Protocol, p.Scenario.NodeCount(), 2*largestBatch)
	}
	return machinePark{p.Scenario.NodeCount(), mttf / 24, float64(scenario.Drawn(p.Scenario.Faults[0].Down, 0, 0)) / float64(24*time.Hour)}, nil
}

// machinePark is the number of machines and their mean up and down times, in days.
type machinePark struct {
	machines int
	up, down float64
}

// perDay returns the long-run number of failures per day.
func (c machinePark) perDay() float64 { return float64(c.machines) / (c.up + c.down) }

// weibull returns the lifetime distribution of aging machines.
func (c machinePark) weibull() reliability.Weibull {
	return reliability.Weibull{Shape: machineShape, Scale: c.up / dist.Exp(dist.Lgamma(1+1/machineShape))}
}

// failureModels returns the three failure models.
func (c machinePark) failureModels(*scenario.Plan) []machineDays {
	ns := func(days float64) float64 { return days * float64(24*time.Hour) }
	down := dist.Constant{Value: ns(c.down)}
	size, squares := batches(batchShare, largestBatch)
	return []machineDays{
		{number: constant, name: "constant rate", model: fault.Renewal{Up: dist.Exponential{Mean: ns(c.up)}, Down: down}, events: c.perDay(), dispersion: 1},
		{number: aged, name: fmt.Sprintf("Weibull, shape %g", machineShape), model: fault.Renewal{Up: dist.Weibull{Shape: machineShape, Scale: ns(c.weibull().Scale)}, Down: down},
			events: math.NaN(), dispersion: reliability.Dispersion(c.weibull(), 1, c.up+c.down)},
		{number: batched, name: fmt.Sprintf("%g%% in batches to %d", 100*batchShare, largestBatch), model: fault.Batches{Share: batchShare, Size: largestBatch,
			Every: dist.Exponential{Mean: ns(size / c.perDay())}, Down: down}, events: c.perDay() / size, dispersion: squares / size},
	}
}

// The indices of the failure models.
const (
	constant = iota
	aged
	batched
)

// batches returns the mean and the mean square of the number of failures per event, where an event is a batch or a
// single failure.
func batches(share float64, most int) (mean, square float64) {
	sizes, squares := 0., 0.
	for n := 2; n <= most; n++ {
		sizes += float64(n)
		squares += float64(n * n)
	}
	sizes, squares = sizes/float64(most-1), squares/float64(most-1)
	often := share / (share + sizes*(1-share))
	return often*sizes + 1 - often, often*squares + 1 - often
}

// machineDays is one failure model, with its expected values and its simulated results.
type machineDays struct {
	number     uint64
	name       string
	model      fault.Law
	events     float64 // per day; a batch counts as one
	dispersion float64 // the variance of the daily failure count divided by its mean

	days     []float64 // the number of failures on each day
	quiet    int       // hours without a failure
	allHours int
	first    []float64 // the failures in the first month of each run
}

// count simulates the machines for some years, in several independent runs.
func (d *machineDays) count(p *scenario.Plan, c machinePark) error {
	seeds := sim.NewRand(p.Seed, sim.ForStudy, drawMachines, d.number)
	for range p.Times(machineWorlds) {
		const days = (machineWarmup + machineYears) * machineYear
		world, err := studies.Felled(d.model, c.machines, sim.Time(days*24*time.Hour), seeds.Uint64())
		if err != nil {
			return err
		}
		hours := make([]int, 24*days)
		world.Seed = seeds.Uint64()
		world.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Crashed {
				hours[min(int(e.Time/sim.Time(time.Hour)), len(hours)-1)]++
			}
		})}
		if _, err := studies.Run(world, nil); err != nil {
			return err
		}
		d.add(hours)
	}
	return nil
}

// add adds the hourly failure counts of one run.
func (d *machineDays) add(hours []int) {
	d.first = append(d.first, float64(sum(hours[:24*month])))
	for day := range slices.Chunk(hours[24*machineYear*machineWarmup:], 24) {
		d.days = append(d.days, float64(sum(day)))
		d.allHours += len(day)
		for _, n := range day {
			if n == 0 {
				d.quiet++
			}
		}
	}
}

func sum(list []int) (sum int) {
	for _, n := range list {
		sum += n
	}
	return sum
}

// measures returns the mean number of failures per day and their variation over days and hours.
func (d *machineDays) measures(c machinePark) []result.Measure {
	mean := result.SampleMean("failures a day, "+d.name, "failures", d.days)
	mean.Expected = c.perDay()
	if d.number == aged {
		c.age(&mean, c.weibull())
	}
	quiet := result.ShareBeside(histogram(d.days, 2)[0], len(d.days), math.Exp(-d.events))
	quiet.Name, quiet.Unit = "days without a failure, "+d.name, "of days"
	busy := result.ShareBeside(d.allHours-d.quiet, d.allHours, -math.Expm1(-d.events/24))
	busy.Name, busy.Unit = "hours with a failure, "+d.name, "of hours"
	return []result.Measure{mean, quiet, busy, d.spread()}
}

// spread returns the variance of the daily failure count divided by its mean, with a standard error from the fourth
// moment.
func (d *machineDays) spread() result.Measure {
	m := result.PlainMeasure("variance over mean of a day, "+d.name, "failures", 0, len(d.days))
	mean, variance := stat.MeanVariance(d.days, nil)
	n := float64(len(d.days))
	fourth := stat.Moment(4, d.days, nil)
	se := math.Sqrt((fourth-variance*variance)/n) / mean
	m.Value, m.Low, m.High, m.Expected = variance/mean, variance/mean-4*se, variance/mean+4*se, d.dispersion
	return m
}

func (c machinePark) report(r *studies.Report, all []machineDays) {
	for i := range all {
		r.Measure(all[i].measures(c)...)
	}
	young := result.PlainMeasure("failures of a new cluster's first month, "+all[aged].name, "failures", stat.Mean(all[aged].first, nil), len(all[aged].first))
	if renewed, err := reliability.Renewals(c.weibull(), month, renewalSteps); err == nil {
		young.Expected = float64(c.machines) * renewed
		se := math.Sqrt(young.Expected / float64(young.N))
		young.Low, young.High = young.Value-4*se, young.Value+4*se
	}
	r.Measure(young)
	compared, off := 0, []string(nil)
	for _, m := range r.Measures {
		if a := result.Agree(m); a != result.Unknown {
			compared++
			if a == result.Differs {
				off = append(off, m.Name)
			}
		}
	}
	r.CheckAll("counts as in the closed forms", compared-len(off), compared, "metrics%s", result.OffList(off))
	chi, p := poissonFit(all[constant].days, c.perDay())
	r.Check("at a constant rate days are Poisson's", p > .001, "chi-square %.3g, p = %.2g", chi, p)
	r.Check("a new cluster is worse than an old one", young.Value > 2*c.perDay()*month, "%.0f failures in its first month, %.0f in a later one, with times to failure of shape %g",
		young.Value, c.perDay()*month, machineShape)
	bad, usual := worst(all[batched].days), worst(all[constant].days)
	r.Check("batches make the bad days", bad > usual, "one day in a thousand has %.0f failures or more with batches, %.0f without", bad, usual)
	c.table(r, all)
	r.Figure("days", c.figure(all))
	r.Picture = trace.Options{From: sim.Time(time.Second)}
}

// age sets the expected mean for machines that are new at the start, and widens the interval to the long-run variance
// of their counts. Daily counts are slightly correlated, and vary with the square of the distribution's coefficient of
// variation (Cox, Renewal Theory, 1962, section 4.2).
func (c machinePark) age(mean *result.Measure, l reliability.Law) {
	const from, to = machineWarmup * machineYear, (machineWarmup + machineYears) * machineYear
	before, err1 := reliability.Renewals(l, from, renewalSteps)
	after, err2 := reliability.Renewals(l, to, renewalSteps)
	if errors.Join(err1, err2) != nil {
		return // there is nothing to compare with
	}
	mean.Expected = float64(c.machines) * (after - before) / (to - from)
	m, v := l.Moments()
	half := 4 * math.Sqrt(v/(m*m)*mean.Value/float64(mean.N))
	mean.Low, mean.High = mean.Value-half, mean.Value+half
}

// worst returns the number of failures that is reached on one day in a thousand.
func worst(days []float64) float64 {
	counts := histogram(days, 1<<10)
	left := len(days) / 1000
	for n := len(counts) - 1; n > 0; n-- {
		left -= counts[n]
		if left < 0 {
			return float64(n)
		}
	}
	return 0
}

func histogram(days []float64, bins int) []int {
	counts := make([]int, bins)
	for _, n := range days {
		counts[min(int(n), bins-1)]++
	}
	return counts
}

// poissonFit runs a chi-square test of the counts against the Poisson distribution, using the bins that expect at least
// 5 days.
func poissonFit(days []float64, mean float64) (chi, p float64) {
	model := distuv.Poisson{Lambda: mean}
	counts, n := histogram(days, int(slices.Max(days))+int(mean)+2), float64(len(days)) // no bin stands for "or more"
	bins, rest, restExpected := 0, n, n
	for k := range counts {
		if want := n * model.Prob(float64(k)); want >= 5 {
			got := float64(counts[k])
			chi += (got - want) * (got - want) / want
			rest, restExpected = rest-got, restExpected-want
			bins++
		}
	}
	if restExpected > 0 {
		chi += (rest - restExpected) * (rest - restExpected) / restExpected
		bins++
	}
	return chi, distuv.ChiSquared{K: float64(bins - 1)}.Survival(chi)
}

// table writes the fraction of days with each number of failures.
func (c machinePark) table(r *studies.Report, all []machineDays) {
	head := []any{"failures", "poisson"}
	for _, d := range all {
		head = append(head, d.name)
	}
	t := r.Table("days.csv", head...)
	for k := range maxPerDay {
		row := []any{k, distuv.Poisson{Lambda: c.perDay()}.Prob(float64(k))}
		for _, d := range all {
			row = append(row, float64(histogram(d.days, maxPerDay)[k])/float64(len(d.days)))
		}
		t.Row(row...)
	}
}

// figure plots the fraction of days with each number of failures.
func (c machinePark) figure(all []machineDays) *figure.Figure {
	least := .5 / float64(len(all[0].days))
	curve := studies.Curve(0, maxPerDay-1, maxPerDay-1, distuv.Poisson{Lambda: c.perDay()}.Prob)
	f := &figure.Figure{
		Title:   fmt.Sprintf("Failures per day among %d machines with a mean time to failure of %.4g days", c.machines, c.up),
		Caption: fmt.Sprintf("%d days per model, after %d years; the last point is %d or more; error bars: ±4 standard errors", len(all[0].days), machineWarmup, maxPerDay-1),
		X:       figure.Axis{Label: "failures in a day"},
		Y:       figure.Axis{Label: "share of days", Log: true, Min: least, Max: 1},
		Layers:  []figure.Layer{figure.Curve{Form: "Poisson", Data: slices.DeleteFunc(curve, func(at figure.XY) bool { return at.Y <= least })}},
	}
	for i, d := range all {
		var points []figure.Estimate
		n := float64(len(d.days))
		for k, count := range histogram(d.days, maxPerDay) {
			if count > 0 {
				q := float64(count) / n
				half := 4 * math.Sqrt(q*(1-q)/n)
				points = append(points, studies.AtLeast(least, figure.Estimate{X: float64(k) + .15*float64(i-1), Y: q, Low: q - half, High: q + half}))
			}
		}
		f.Layers = append(f.Layers, figure.Points{Name: d.name, Data: points})
	}
	return f
}
