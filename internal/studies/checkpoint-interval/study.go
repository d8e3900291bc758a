// Package checkpointinterval is a study of how often a long job should write checkpoints on machines that crash.
package checkpointinterval

import (
	"errors"
	"fmt"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
	"lightcone/protocols/checkpoint"
	"lightcone/sim"
)

// New returns the study. It runs the scenario's jobs with intervals around Young's rule. All intervals see the same
// crashes until their jobs diverge. The mean completion time is compared with the closed form for a constant crash
// rate. The best interval is compared with Young's rule, Daly's rule and the exact optimum.
//
// The study does not model background checkpoints or correlated failures. It refuses times to failure that are not
// exponential, which the closed form does not cover.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[model, interval]{
		Declared: d,
		Model:    modelOf, Points: model.intervals, Try: (*interval).try, Report: model.report,
	}
}

// model is the closed form of the scenario's jobs, in hours.
type model struct {
	reliability.Checkpoint
	work float64
}

func modelOf(p *scenario.Plan) (m model, err error) {
	params, ok := p.Scenario.Params.(*checkpoint.Params)
	if !ok {
		return m, fmt.Errorf("protocol is %q, want checkpoint", p.Scenario.Protocol)
	}
	errs := scenario.Refuse(p.Scenario, "the model has machines that crash, and whose clocks and disks are perfect",
		"clocks.drift", "clocks.walk", "disk.latency", "clients")
	mttf, ok := studies.Crashes(p.Scenario)
	if !ok {
		errs = append(errs, errors.New("the model covers only one fault, a crash of all nodes with an exponential up time; remove the others"))
	}
	return model{reliability.Checkpoint{Cost: params.Cost.Hours(), Restart: params.Restart.Hours(), MTTF: mttf}, params.Work.Hours()}, errors.Join(errs...)
}

const (
	worlds = 150          // for each interval
	draw   = 0x636865636b // "check"
)

// interval holds the results for one checkpoint interval.
type interval struct {
	every time.Duration
	times []float64      // the completion time of each job in hours, in the same order for all intervals
	mean  result.Measure // the mean of times
}

// intervals returns the intervals to try, as multiples of Young's.
func (m model) intervals(*scenario.Plan) []interval {
	return studies.Each([]float64{.2, .35, .5, .7, .85, 1, 1.15, 1.4, 2, 3, 4.5}, func(_ int, part float64) interval {
		return interval{every: time.Duration(part * m.Young() * float64(time.Hour)).Round(time.Second)}
	})
}

func (i *interval) hours() float64 { return i.every.Hours() }

func (i *interval) try(p *scenario.Plan, m model) error {
	s, err := p.Scenario.With(fmt.Sprintf("params.every=%v", i.every))
	if err != nil {
		return err
	}
	seeds := sim.NewRand(p.Seed, sim.ForStudy, draw)
	for range p.Times(worlds) {
		times, err := jobsDone(s, seeds.Uint64())
		if err != nil {
			return err
		}
		i.times = append(i.times, times...)
	}
	i.mean = result.SampleMean(fmt.Sprintf("completion, %s between checkpoints", runreport.Brief(i.every)), "h", i.times)
	i.mean.Expected = m.Completion(m.work, i.hours())
	return nil
}

// jobsDone runs one simulation, and returns each job's completion time in hours.
func jobsDone(s *scenario.Scenario, seed uint64) ([]float64, error) {
	p, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	times, left := make([]float64, s.NodeCount()), s.NodeCount()
	p.Config.Properties = nil
	p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(checkpoint.Finished); ok && e.Kind == sim.Note {
			times[e.Node] = time.Duration(e.Time).Hours()
			left--
		}
	}))
	end, err := studies.Run(p.Config, func() bool { return left == 0 })
	if err == nil && left > 0 {
		err = fmt.Errorf("%d of %d jobs are not done at %v with seed %d, want a longer duration", left, len(times), end, seed)
	}
	return times, err
}

func (m model) report(r *studies.Report, points []interval) {
	table := r.Table("intervals.csv", "interval_h", "n", "completion_h", "low", "high", "expected", "agrees")
	best := best(points)
	best.Expected = m.Optimum()
	r.Measure(best)
	for _, pt := range points {
		table.Row(pt.hours(), pt.mean)
		r.Measure(pt.mean)
	}
	r.CheckAll("completion as in the closed form", studies.Agreeing(r.Measures[1:]...), len(points), "intervals (intervals.csv)")
	r.Measure(result.PlainMeasure("interval, Young's", "h", m.Young(), 1), result.PlainMeasure("interval, Daly's", "h", m.Daly(), 1),
		result.PlainMeasure("interval, exact", "h", m.Optimum(), 1))
	r.Check("the best interval is the exact optimum", studies.Agrees(best), "the minimum is at %.3g h, and certainly between %.3g and %.3g h; exact %.3f, Daly %.3f, Young %.3f h",
		best.Value, best.Low, best.High, m.Optimum(), m.Daly(), m.Young())
	r.Check("Young's rule costs next to nothing", m.Slowdown(m.Young()) < 1.001*m.Slowdown(m.Optimum()),
		"%.5f times the optimal completion time", m.Slowdown(m.Young())/m.Slowdown(m.Optimum()))
	r.Figure("completion", m.completion(points))
	r.Show(0, sim.Time(12*time.Hour))
}

// best returns the interval with the shortest completion time. Its bounds are the nearest intervals on either side that
// are significantly worse.
func best(points []interval) result.Measure {
	best := 0
	for i, pt := range points {
		if pt.mean.Value < points[best].mean.Value {
			best = i
		}
	}
	low, high := max(best-1, 0), min(best+1, len(points)-1)
	for low > 0 && !points[low].worse(points[best]) {
		low--
	}
	for high < len(points)-1 && !points[high].worse(points[best]) {
		high++
	}
	m := result.PlainMeasure("best interval", "h", points[best].hours(), len(points[best].times))
	m.Low, m.High = points[low].hours(), points[high].hours()
	return m
}

// worse reports whether i is worse than another interval by more than four standard errors of the paired difference.
func (i *interval) worse(than interval) bool {
	return result.SampleMean("", "h", studies.Each(i.times, func(job int, t float64) float64 { return t - than.times[job] })).Low > 0
}

// completion plots the ratio of completion time to work against the interval.
func (m model) completion(points []interval) *figure.Figure {
	from, to := points[0].hours()*.9, points[len(points)-1].hours()*1.05
	return &figure.Figure{
		Title: "Completion time of a long job against the interval between checkpoints",
		Caption: fmt.Sprintf("checkpoint %.3g min, restart %.3g min, MTTF %.3g h; %d jobs of %g h a point; bars: ±4 standard errors",
			m.Cost*60, m.Restart*60, m.MTTF, points[0].mean.N, m.work),
		X: figure.Axis{Label: "work between checkpoints (h)"},
		Y: figure.Axis{Label: "completion time / work"},
		Layers: []figure.Layer{
			figure.Curve{Form: "closed form", Data: studies.Curve(from, to, 200, m.Slowdown)},
			figure.Points{Name: "simulated", Data: studies.Each(points, func(_ int, pt interval) figure.Estimate {
				return figure.Estimate{X: pt.hours(), Y: pt.mean.Value / m.work, Low: pt.mean.Low / m.work, High: pt.mean.High / m.work}
			})},
			figure.Rule{Form: fmt.Sprintf("Young, %.3f h", m.Young()), At: m.Young(), Vertical: true},
			figure.Rule{Form: fmt.Sprintf("exact optimum, %.3f h; Daly, %.3f h", m.Optimum(), m.Daly()), At: m.Optimum(), Vertical: true},
		},
	}
}
