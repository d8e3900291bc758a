// Package detectors is a study of the trade-off between speed and accuracy in failure detectors.
package detectors

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/protocols/detector"
	"lightcone/sim"
)

// New returns the study. It measures detection time against the rate of false suspicions while each detector's
// parameter goes from aggressive to conservative. NFD-S and NFD-E are compared with the closed form of Chen, Toueg and
// Aguilera. A second table shows which guarantees hold in each timing model.
//
// Not modeled: delays that are correlated or depend on load, bursts of loss, clock drift, and processes that pause and
// resume.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[*Bench, point]{
		Declared: d,
		Model:    func(p *scenario.Plan) (*Bench, error) { return NewBench(p.Scenario) },
		Points:   (*Bench).points, Try: (*point).try, Report: (*Bench).report,
		TriesModes: true,
	}
}

// The amount of simulation per point, and the number of mistakes that a comparison with the closed form needs.
const (
	beats     = 80_000 // heartbeats, with random loss and delay
	crashes   = 1000
	mistakes  = 50 // enough to estimate their variance
	drawPoint = 0x6465746563746f72
)

// Bench is the link and the parameters with which the detectors are tested.
type Bench struct {
	params *detector.Params
	delay  dist.Dist
	Link   detector.Link
	text   string // a description of the link
}

// NewBench returns the bench for a scenario. It returns an error that names any part of the scenario that the closed
// form does not cover.
func NewBench(s *scenario.Scenario) (*Bench, error) {
	params, ok := s.Params.(*detector.Params)
	if !ok {
		return nil, fmt.Errorf("protocol is %q, want detector", s.Protocol)
	}
	n := &s.Network
	errs := scenario.Refuse(s, "the closed form assumes independent losses and delays, and perfect clocks",
		"network.timing", "network.matrix", "network.bursts", "network.duplicate", "network.reorder", "network.corrupt",
		"network.fifo", "network.bandwidth", "clocks.drift", "clocks.walk", "clocks.sync", "clocks.offset")
	if n.Latency == nil {
		return nil, errors.Join(append(errs, errors.New("network.latency is not set, want a distribution: the closed form needs one"))...)
	}
	if lossOf(s) >= 1 {
		errs = append(errs, errors.New("network.loss is 1, want less: no heartbeat would ever arrive"))
	}
	delay := n.Latency.Dist
	return &Bench{
		params: params,
		delay:  delay,
		Link: detector.Link{Loss: lossOf(s), Late: func(d time.Duration) float64 {
			if d < 0 {
				return 1
			}
			return 1 - delay.CDF(float64(d))
		}},
		text: fmt.Sprintf("a heartbeat every %v, loss %s, delay %s", params.Interval, result.Decimals(lossOf(s)), n.Latency.Text),
	}, errors.Join(errs...)
}

// The metrics of each point.
const (
	detection = iota
	recurrence
	mistake
	accuracy
	measured
)

var measureNames = [measured]string{"detection time", "mistake recurrence", "mistake duration", "query accuracy"}

// point is an algorithm with one value of its parameter, and its results.
type point struct {
	algorithm          string // its label in figures
	parameter, setting string
	place              [2]uint64
	config             detector.Config
	is                 [measured]result.Measure
	rate               result.Measure // mistakes per hour
}

// points returns the configurations to compare, from aggressive to conservative. NFD-S and NFD-E get the same freshness
// points, set by delta and by mean + alpha respectively.
func (b *Bench) points(*scenario.Plan) (list []point) {
	mean, _ := b.delay.Moments()
	intervals := func(v float64) time.Duration { return time.Duration(v * float64(b.params.Interval)) }
	fresh := []float64{0.1, 0.25, 0.5, 0.8, 1.1, 1.5, 1.8, 2.1}
	for i, sweep := range []struct {
		name, parameter string
		algorithm       detector.Algorithm
		values          []float64
		set             func(c *detector.Config, value float64) (setting any)
	}{
		{"NFD-S", "delta", detector.NFDS, fresh, func(c *detector.Config, v float64) any { c.Delta = intervals(v); return c.Delta }},
		{"NFD-E", "alpha", detector.NFDE, fresh, func(c *detector.Config, v float64) any {
			c.Alpha = time.Duration(v*float64(b.params.Interval) - mean)
			return c.Alpha
		}},
		{"plain timeout", "timeout", detector.Timeout, fresh, func(c *detector.Config, v float64) any { c.Timeout = intervals(1 + v); return c.Timeout }},
		{"phi, normal", "threshold", detector.Phi, []float64{0.5, 0.8, 1.2, 2, 3, 5, 8, 12}, threshold},
		{"phi, exponential", "threshold", detector.PhiExponential, []float64{0.48, 0.55, 0.65, 0.8, 0.92, 1.1, 1.25, 1.4}, threshold},
	} {
		for k, value := range sweep.values {
			pt := point{algorithm: sweep.name, parameter: sweep.parameter, place: [2]uint64{uint64(i), uint64(k)}, config: detector.Config{
				Algorithm: sweep.algorithm, Pairs: detector.Star, Interval: b.params.Interval, Window: b.params.Window, MinSD: b.params.MinSD}}
			pt.setting = fmt.Sprint(sweep.set(&pt.config, value))
			list = append(list, pt)
		}
	}
	return list
}

func threshold(c *detector.Config, v float64) any {
	c.Threshold = v
	return v
}

// try runs the detector twice: without crashes to count its mistakes, and with crashes to measure its detection time.
func (pt *point) try(p *scenario.Plan, b *Bench) error {
	if err := pt.config.Validate(); err != nil {
		return err
	}
	seeds := sim.NewRand(p.Seed, sim.ForStudy, drawPoint, pt.place[0], pt.place[1])
	alive, err := observeDetector(pt.config, sim.Config{Seed: seeds.Uint64(), Network: p.Config.Network, Until: sim.Time(p.Times(beats)) * sim.Time(pt.config.Interval)})
	if err != nil {
		return err
	}
	schedule, end := crashesAtRandom(p.Times(crashes), pt.config.Interval, &seeds)
	crashing, err := observeDetector(pt.config, sim.Config{Seed: seeds.Uint64(), Network: p.Config.Network, Until: end, Faults: []sim.Fault{schedule}})
	if err != nil {
		return err
	}
	pt.is = [measured]result.Measure{byErrors("s", crashing.Detection()), byErrors("s", alive.Recurrence()), byErrors("s", alive.Mistake()), byErrors("of time", alive.Accuracy())}
	if crashing.Undetected > 0 { // those crashes would have taken longer to detect than any that the mean includes
		pt.is[detection].Above = true
	}
	delta := pt.config.Delta
	switch pt.config.Algorithm {
	case detector.NFDE:
		mean, _ := b.delay.Moments()
		delta = pt.config.Alpha + time.Duration(mean)
		fallthrough
	case detector.NFDS:
		q := b.Link.NFDS(pt.config.Interval, delta)
		for i, expected := range [measured]float64{q.Detection, q.Recurrence, q.Mistake, q.Accuracy} {
			pt.is[i].Expected = expected
		}
	}
	pt.rate = perHour(pt.is[recurrence])
	return nil
}

// crashesAtRandom returns a schedule that crashes node 1 n times, each time at a random phase of its heartbeats and for
// long enough to be detected. It also returns the time at which the schedule ends.
func crashesAtRandom(n int, interval time.Duration, r *sim.Rand) (sim.Schedule, sim.Time) {
	var s sim.Schedule
	at := sim.Time(0)
	for range n {
		at = at.Add(10*interval + r.Duration(0, interval))
		s = append(s, sim.At{Time: at, Action: sim.Crash{Node: 1}})
		at = at.Add(10 * interval)
		s = append(s, sim.At{Time: at, Action: sim.Recover{Node: 1}})
	}
	return s, at
}

// byErrors returns a mean with an interval of ±4 standard errors.
func byErrors(unit string, m detector.Mean) result.Measure {
	b := result.PlainMeasure("", unit, m.Value, m.N)
	b.Low, b.High = m.Value-4*m.SE, m.Value+4*m.SE
	return b
}

// perHour converts a mean recurrence time into an hourly rate.
func perHour(recurrence result.Measure) result.Measure {
	m := result.PlainMeasure("", "per hour", 3600/recurrence.Value, recurrence.N)
	m.Low, m.High, m.Expected = 3600/recurrence.High, 3600/recurrence.Low, 3600/recurrence.Expected
	if recurrence.Low <= 0 {
		m.High = math.NaN()
	}
	return m
}

// known reports whether the point had enough mistakes for an estimate.
func (pt *point) known() bool { return pt.is[recurrence].N >= mistakes }

// report prints the results for NFD-S and checks the points against the closed form.
func (b *Bench) report(r *studies.Report, points []point) {
	t := r.Table("points.csv", "algorithm", "parameter", "setting", "measure", "unit", "n", "value", "low", "high", "expected", "agrees")
	agreeing, all := map[detector.Algorithm]int{}, map[detector.Algorithm]int{}
	for _, pt := range points {
		a := pt.config.Algorithm
		for i, m := range pt.is {
			agrees := any("")
			if m.N >= mistakes && result.Agree(m) != result.Unknown {
				agrees = studies.Agrees(m)
				all[a]++
				agreeing[a] += studies.Agreeing(m)
			}
			t.Row(a, pt.parameter, pt.setting, measureNames[i], m.Unit, m.N, m.Value, m.Low, m.High, m.Expected, agrees)
		}
		if a == detector.NFDS && pt.known() {
			of := fmt.Sprintf(", %s with %s %s", a, pt.parameter, pt.setting)
			pt.is[detection].Name, pt.rate.Name = measureNames[detection]+of, "mistakes"+of
			r.Measure(pt.is[detection], pt.rate)
		}
	}
	for _, a := range []detector.Algorithm{detector.NFDS, detector.NFDE} {
		r.CheckAll(string(a)+" as in the closed form", agreeing[a], all[a], "means (points.csv)")
	}
	models, err := timingModels(r.Plan.Seed)
	r.Fail(err)
	timingFindings(r, models)
	r.Figure("mistakes", b.figure(r.Plan, points))
	r.Figure("timing", timingFigure(models))
	r.Show(sim.Time(8800*time.Millisecond), sim.Time(14700*time.Millisecond))
}

// figure plots mistakes against detection time. It leaves out points with too few mistakes to estimate a variance.
func (b *Bench) figure(p *scenario.Plan, points []point) *figure.Figure {
	var curve []figure.XY
	for i := 0; i <= 220; i++ {
		q := b.Link.NFDS(b.params.Interval, time.Duration(float64(i)/100*float64(b.params.Interval)))
		if rate := 3600 / q.Recurrence; rate > 0 {
			curve = append(curve, figure.XY{X: q.Detection, Y: rate})
		}
	}
	f := &figure.Figure{
		Title:   "What a failure detector gives and takes",
		Caption: fmt.Sprintf("%s\n%d heartbeats and %d crashes per point; error bars: ±4 standard errors", b.text, p.Times(beats), p.Times(crashes)),
		X:       figure.Axis{Label: "mean time until a crash is detected (s)"},
		Y:       figure.Axis{Label: "mistakes per hour", Log: true},
		Layers:  []figure.Layer{figure.Curve{Form: "NFD-S, closed form", Data: curve}},
	}
	var series []figure.Points
	for _, pt := range points {
		if !pt.known() || !(pt.rate.High > 0) {
			continue
		}
		if n := len(series); n == 0 || series[n-1].Name != pt.algorithm {
			series = append(series, figure.Points{Name: pt.algorithm})
		}
		last := &series[len(series)-1]
		last.Data = append(last.Data, runreport.PointOf(pt.is[detection].Value, pt.rate))
	}
	for _, s := range series {
		f.Layers = append(f.Layers, s)
	}
	return f
}

// lossOf returns the probability that a message is lost.
func lossOf(s *scenario.Scenario) float64 {
	if s.Network.Loss == nil {
		return 0
	}
	return float64(*s.Network.Loss)
}
