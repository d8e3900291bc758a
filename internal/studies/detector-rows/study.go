// Package detectorrows is a study of failure detectors whose quality of service has a closed form.
package detectorrows

import (
	"errors"
	"math"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/setup/periodic"
	"lightcone/internal/studies"
	"lightcone/internal/studies/detectors"
	"lightcone/internal/sweep"
	"lightcone/protocols/detector"
	"lightcone/sim"
)

// New returns the study. It runs NFD-S (Chen, Toueg and Aguilera 2002, theorem 5), a plain timeout on a link with
// constant delay, phi-accrual with a constant interval (Hayashibara et al. 2004), and SWIM, for which it measures when
// the first member detects a crash (Das, Gupta and Motivala 2002, section 3.1).
//
// The detectors study covers other kinds of link.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{
		Declared: d,
		Trial:    watch, Form: expect,
	}
}

// The metrics of the study.
const (
	mistakeRateName    = "mistake rate"
	firstDetectionName = "first detection"
	detectionName      = "detection time"
)

// watch measures a detector's mistake rate and the time at which the first member detects a crash. The inverse of the
// rate estimates the time between mistakes without the bias from intervals that the end of the run cuts short.
func watch(p *scenario.Plan) (*scenario.Analysis, error) {
	params, ok := p.Scenario.Params.(*detector.Params)
	if !ok || p.Scenario.Duration == 0 {
		return nil, errors.New("want protocol detector, and a duration")
	}
	c := detector.Config{Algorithm: detector.Algorithm(params.Algorithm), Pairs: detector.Pairs(params.Pairs)}
	w := detector.NewWatch(c, p.Scenario.NodeCount())
	first := detector.NewFirst(params.Interval)
	return &scenario.Analysis{
		Observers: []sim.Observer{w, first},
		Finish: func(v sim.View, _ *scenario.Outcome) (*scenario.Report, error) {
			rate := result.PlainMeasure(mistakeRateName, "1/s", float64(w.Report().Mistakes)/time.Duration(v.Now()).Seconds(), 1)
			detection := result.PlainMeasure(firstDetectionName, "periods", 0, 1)
			detection.Value, detection.Above = first.Waited(v.Now())
			return &scenario.Report{Measures: studies.WholeRun(p, rate, detection)}, nil
		},
	}, nil
}

// expect returns the closed-form values for the detector at one point of the sweep.
func expect(_ *sweep.Sweep, _ sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	params, ok := at.Params.(*detector.Params)
	if !ok {
		return nil, errors.New("want protocol detector")
	}
	switch detector.Algorithm(params.Algorithm) {
	case detector.NFDS:
		return freshnessForm(at, params)
	case detector.Timeout, detector.Phi:
		return constantForms(at, params), nil
	}
	if params.Phase == periodic.Random { // the form counts periods that all members share
		return nil, nil
	}
	return []sweepspec.Expectation{{Measure: firstDetectionName, Expected: detector.FirstDetection(at.NodeCount()), Source: "1/(1-(1-1/m)^m), for m other members"}}, nil
}

// freshnessForm returns the closed-form values for NFD-S.
func freshnessForm(s *scenario.Scenario, p *detector.Params) ([]sweepspec.Expectation, error) {
	b, err := detectors.NewBench(s)
	if err != nil {
		return nil, err
	}
	q := b.Link.NFDS(p.Interval, p.Delta)
	const source = "Chen, Toueg and Aguilera, theorem 5"
	return []sweepspec.Expectation{
		{Measure: mistakeRateName, Expected: 1 / q.Recurrence, Source: source},
		{Measure: "mistake duration", Expected: q.Mistake, Source: source},
		{Measure: "query accuracy", Expected: q.Accuracy, Source: source},
	}, nil
}

// constantForms returns the mean detection times for constant delays. For a timeout, the crash happens at any moment
// between two heartbeats, so on average the last heartbeat was sent half an interval earlier. For phi-accrual with
// aligned timers, the crash happens as the last heartbeat arrives, and the detector assumes normally distributed intervals with the
// heartbeat interval as their mean and its minimum standard deviation. That result is exact to the nanosecond.
func constantForms(s *scenario.Scenario, p *detector.Params) []sweepspec.Expectation {
	if s.Network.Latency == nil || !s.Network.Latency.Constant() {
		return nil
	}
	if p.Algorithm == string(detector.Phi) {
		at := p.Interval.Seconds() + p.MinSD.Seconds()*distuv.UnitNormal.Quantile(1-math.Pow(10, -p.Threshold))
		if p.Phase == periodic.Random {
			at += (studies.ConstantOf(s.Network.Latency, 0) - p.Interval/2).Seconds()
			return []sweepspec.Expectation{{Measure: detectionName, Expected: at, Source: "mean + sd * z(1-10^-phi) + delay - interval/2"}}
		}
		return []sweepspec.Expectation{{Measure: detectionName, Expected: at, Within: 1e-6, Source: "mean + sd * z(1-10^-phi)"}}
	}
	at := p.Timeout + studies.ConstantOf(s.Network.Latency, 0) - p.Interval/2
	return []sweepspec.Expectation{{Measure: detectionName, Expected: at.Seconds(), Source: "timeout + delay - interval/2"}}
}
