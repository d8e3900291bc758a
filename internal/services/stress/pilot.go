package stress

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/services"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
	"lightcone/sim"
)

const (
	pilotSeed       = 0 // not among the default seeds, so that the objective does not depend on the runs that it rates
	pilotOperations = 4000
	pilotEvents     = 2_000_000
	longest         = 30 * 24 * time.Hour // of a pilot run or a fault
)

// pilot holds the measurements of one run of the baseline, from which the test is sized.
type pilot struct {
	*model.Record
	total  model.Period // after the warm-up
	length time.Duration
	rate   float64 // operations per second
	events float64 // per second of virtual time
}

// runPilot runs the baseline for longer and longer, until it has seen enough operations. Scaling groups start at their
// maximum, so that their start does not distort the latency.
func runPilot(s *scenario.Scenario, watch scenario.Watch) (*pilot, error) {
	sets := []string{fmt.Sprint("limits.events=", 2*pilotEvents)}
	for _, v := range services.SystemOf(s).Services {
		if v.Scale != nil {
			sets = append(sets, instances(v.Name, v.Scale.Max))
		}
	}
	for length := 100 * time.Millisecond; ; {
		o, err := execute(s, pilotSeed, scenario.Execution{Watch: watch}, append(sets, timeline(length/4, length)...)...)
		if err != nil {
			return nil, err
		}
		r := services.RecordOf(o)
		p := &pilot{Record: r, total: model.Sum(r.Periods[min(r.First, len(r.Periods)-1):]), length: length}
		p.rate = float64(p.total.Users.Asked) / max(p.total.To.Sub(p.total.From), 1).Seconds()
		p.events = float64(o.Result.Events) / max(o.Result.Now.Sub(0), 1).Seconds()
		growth := max(pilotOperations/float64(p.total.Users.Ended.All()+1), float64(20*p.tail())/float64(length))
		growth = min(growth, 16, pilotEvents/float64(o.Result.Events+1), float64(longest)/float64(length))
		switch {
		case growth > 1.5:
			length = roundUp(time.Duration(float64(length) * growth))
		case p.total.Users.Ended.Good() == 0:
			return nil, fmt.Errorf("lightcone: no operation of %s succeeded in %v without faults, want a system that works; lightcone run shows what goes wrong", s.Name, o.Result.Now)
		default:
			return p, nil
		}
	}
}

// execute runs a scenario with overrides, and computes only its verdicts and metrics.
func execute(s *scenario.Scenario, seed uint64, x scenario.Execution, sets ...string) (*scenario.Outcome, error) {
	var err error
	if len(sets) > 0 {
		if s, err = s.With(sets...); err != nil {
			return nil, err
		}
	}
	p, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	x.Lean = true
	o, err := p.Execute(x)
	switch {
	case err != nil:
		return nil, err
	case o.Result.Verdict == sim.Panicked:
		return nil, o.Result.Err
	}
	return o, o.Stopped()
}

func timeline(warmUp, duration time.Duration) []string {
	return []string{"warm-up=" + warmUp.String(), "duration=" + duration.String()}
}

func instances(service string, n int) string {
	return fmt.Sprintf("services[%s].instances=%d", document.Quoted(service), n)
}

// tail returns the 99th percentile of the latency of successful operations.
func (p *pilot) tail() time.Duration { return p.total.Users.Good.Quantile(0.99) }

// objective returns the default latency objective of an entry point: twice its p99, rounded up. An entry point with few
// samples gets at least the objective of all operations together.
func (p *pilot) objective(entry int) time.Duration {
	good := &p.Entries[entry].Good
	tail := good.Quantile(0.99)
	if good.N < 100 {
		tail = max(tail, p.tail())
	}
	return roundUp(cmp.Or(2*tail, time.Millisecond))
}

// busy returns the mean number of a service's workers that are occupied.
func (p *pilot) busy(service int) float64 {
	return p.total.Services[service].Busy / float64(max(p.total.To-p.total.From, 1))
}

// size returns the number of instances with which a service starts. A scaling group starts at the size that the load
// calls for, since it could take longer than the whole test to get there.
func (p *pilot) size(service int) int {
	v, c := p.System.Services[service].WithDefaults(), &p.total.Services[service]
	if v.Scale == nil {
		return v.Instances
	}
	busy, target := p.busy(service), v.Scale.Target
	if v.Scale.Metric == model.Backlog {
		target = 0.8
	} else if v.Scale.Metric == model.CPU && c.Busy > 0 {
		busy *= c.Working / c.Busy
	}
	return min(max(int(math.Ceil(busy/float64(v.Workers)/target)), v.Scale.Min), v.Scale.Max)
}

// reaction returns how long the system takes to respond to a fault: its slow operations, its health checks, its
// autoscalers and the timeouts of its calls.
func (p *pilot) reaction() time.Duration {
	d := 10 * p.tail()
	for _, v := range p.System.Services {
		v = v.WithDefaults()
		if h := v.Health; h != nil {
			d = max(d, time.Duration(h.Out+1)*h.Every)
		}
		if g := v.Scale; g != nil {
			d = max(d, g.Every+g.WarmUp)
		}
	}
	for _, e := range p.Edges {
		// A timeout without a retry only ends an operation that is already too slow, and no user waits for a redelivery.
		if e.Call.Retry != nil && (e.From == model.TheUsers || p.System.Services[e.From].Messages == nil) {
			d = max(d, e.Call.Timeout)
		}
	}
	return min(d, longest/2)
}

// probation returns how long the system may keep avoiding a repaired service: until it redelivers a message, probes an
// open breaker, or ends an ejection.
func (p *pilot) probation() (d time.Duration) {
	for _, v := range p.System.Services {
		v = v.WithDefaults()
		if v.Messages != nil {
			d = max(d, v.Messages.Visibility)
		}
		if o := v.Outliers; o != nil {
			d = max(d, o.Base+o.Every)
		}
	}
	for _, e := range p.Edges {
		if b := e.Call.Breaker; b != nil {
			d = max(d, b.Open)
		}
	}
	return min(d, longest)
}

// Capacity is the result of the load test that the run command also makes.
type Capacity struct {
	Rate       float64 `json:"rate"`                // operations per second at which the system saturates
	Headroom   float64 `json:"headroom"`            // Rate divided by the baseline's rate
	Bottleneck string  `json:"bottleneck"`          // the service that saturates first
	Condition  string  `json:"condition,omitempty"` // as in a Row
}

// capacity runs the load test. It returns nil if the system has no sharp limit.
func (p *pilot) capacity(baseline *scenario.Scenario, watch scenario.Watch) (*Capacity, error) {
	sets := append(timeline(p.length/4, p.length), "metrics=[headroom]", fmt.Sprint("limits.events=", 2*pilotEvents))
	o, err := execute(baseline, pilotSeed, scenario.Execution{Watch: watch}, sets...)
	if err != nil {
		return nil, err
	}
	c, service := &Capacity{Rate: metric(o, findings.CapacityName)}, 0
	for _, m := range o.Measures {
		if strings.HasSuffix(m.Name, ": "+findings.BottleneckName) {
			if m.Value == 1 {
				c.Bottleneck = p.System.Services[service].Name
			}
			service++
		}
	}
	if c.Headroom = c.Rate / p.rate; !(c.Rate > 0) {
		return nil, nil
	}
	return c, nil
}

// roughHeadroom estimates the headroom from the utilization of the busiest service.
func (p *pilot) roughHeadroom() float64 {
	most := 0.0
	for i, v := range p.System.Services {
		most = max(most, p.busy(i)/float64(v.Most()*max(v.Workers, 1)))
	}
	return min(1/cmp.Or(most, 0.25), 1000)
}

// metric returns the value of a run's metric, or NaN.
func metric(o *scenario.Outcome, name string) float64 {
	for _, m := range o.Measures {
		if m.Name == name {
			return m.Value
		}
	}
	return math.NaN()
}

// roundUp rounds a duration up to two significant digits.
func roundUp(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d > 100*unit {
		unit *= 10
	}
	return (d + unit - 1) / unit * unit
}
