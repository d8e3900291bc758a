package overload

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Params are the parameters of "overload".
type Params struct {
	Service    time.Duration `yaml:"service" jsonschema:"description=mean service time of a request"`
	Law        string        `yaml:"distribution" jsonschema:"enum=exponential,enum=constant,description=the distribution of service times"`
	Workers    int           `yaml:"workers" jsonschema:"minimum=1,description=number of requests served concurrently"`
	Queue      int           `yaml:"queue" jsonschema:"minimum=0,description=maximum number of waiting requests; further ones are rejected; 0 means no limit"`
	Discipline string        `yaml:"discipline" jsonschema:"enum=fifo,enum=lifo,description=queue discipline: oldest first or newest first"`
	Patience   time.Duration `yaml:"patience" jsonschema:"description=a request that has waited longer than this is dropped; 0s means never"`
	Good       time.Duration `yaml:"good" jsonschema:"description=an operation counts as served if it is answered within this time"`
	Bug        Bug           `yaml:"bug" jsonschema:"description=a bug to plant; empty for none"`
}

func (p Params) config() Config {
	return Config{Service: p.Service, Law: Law(p.Law), Workers: p.Workers, Queue: p.Queue,
		Discipline: Discipline(p.Discipline), Patience: p.Patience, Bug: p.Bug}
}

func (p Params) validate() error {
	var errs []error
	if p.Good <= 0 {
		errs = append(errs, fmt.Errorf("protocols: overload good is %v, want more than 0s", p.Good))
	}
	return errors.Join(append(errs, p.config().Validate())...)
}

// Protocol declares "overload" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Service: 10 * time.Millisecond, Law: string(Exponential), Workers: 1,
		Discipline: string(FIFO), Good: 2 * time.Second}, build, declare.Protocol{
		Name:     "overload",
		Leading:  []string{"served after the outage", "utilisation", "queue length", "work in vain"},
		About:    "A key-value server with finite capacity and a queue; other nodes redirect clients to it",
		MaxNodes: 1_000_000,
		Starter: declare.Starter{
			Set:      []string{"nodes=1", "clients=5"},  // half of the capacity, which retries can exceed
			Replicas: func(int) []string { return nil }, // it has one server
		},
		Features: []declare.Feature{
			declare.OneOf("params.queue", "0", "30", "2"), declare.OneOf("params.workers", "1", "3"),
			declare.OneOf("params.discipline", "fifo", "lifo"), declare.OneOf("clients.propagate", "false", "true"),
		},
		Roles:  []string{"server", "referrer"},
		Serves: true,
		Sizes:  []int{1},
		Lies:   true,
		Bugs: []declare.Bug{
			{Name: string(NoBound), Property: "the queue keeps its bound", Scenario: "retry-storm", Set: []string{"params.queue=30"},
				About: "requests are queued even when the queue is full"},
			{Name: string(LostWorker), Property: "no worker idles while a request waits", Scenario: "retry-storm", Set: []string{"clients.propagate=true"},
				About: "a worker that drops a request stays idle until another arrives"},
			{Name: string(LostRequest), Property: "every request is accounted for", Scenario: "retry-storm", Set: []string{"clients.propagate=true"},
				About: "dropping an expired request also loses the one behind it"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	cfg, store := p.config(), kv.ServerConfig{Snapshot: 1000}
	return counting(p.Workers).Of(declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return New(cfg, store)
			}
			return kv.Referrer{To: 0}
		},
		Properties: cfg.Properties(),
		Watch:      func() declare.Watcher { return outageWatch{NewWatch(p.Good)} },
		Serving:    func(v sim.View) bool { return v.CanWrite(0) },
		ServesAt:   kv.ServesAtFirst,
		Helpers:    kv.Referrers(nodes),
		Promises:   append(check.WithImplied("linearizable"), "effects-once"),
		Assumes:    declare.Benign(),
	}), errors.Join(p.validate(), declare.AtLeast("overload", 1, nodes))
}

// counted holds the server's counters and uptime, and the number of responses that its clients received.
type counted struct {
	Counts
	waitSums
	lived    time.Duration
	answered int
}

func counting(workers int) declare.Counting[counted] {
	return declare.Counting[counted]{
		Means:    true,
		Add:      add,
		Measures: func(p *declare.Period[counted]) []declare.Measure { return measures(p, workers) },
	}
}

func add(sum *counted, l declare.Life) {
	switch p := l.Process.(type) {
	case *Server:
		now := l.Local(l.Node)
		sum.Counts = sum.Add(p.CountsAt(now))
		w := p.waitsAt(now)
		sum.waited += w.waited
		sum.area += w.area
		sum.lived += now.Sub(p.Counts.Since)
	case *kv.Client:
		sum.answered += p.Counts.OK
	}
}

// measures returns the standard queueing metrics for the time that the server was up.
func measures(p *declare.Period[counted], workers int) []declare.Measure {
	served := func(c *counted) int { return c.Served }
	came := func(c *counted) int { return c.Came }
	began := func(c *counted) int { return c.Began }
	vain := p.Mean("work in vain", "of requests served", served, func(c *counted) (part, whole float64) {
		return float64(c.Served - c.answered), float64(c.Served)
	})
	if p.Partial { // clients received responses from an incarnation whose counts are unknown
		vain = declare.Ratio(vain.Name, vain.Unit, 0, 0)
	}
	return []declare.Measure{
		p.Count("requests", "requests", came),
		p.Count("requests refused", "requests", func(c *counted) int { return c.Refused }),
		p.Count("requests thrown away", "requests", func(c *counted) int { return c.Expired }),
		p.Mean("utilisation", "of time", served, func(c *counted) (part, whole float64) {
			return float64(c.Worked), float64(float64(c.lived) * float64(workers))
		}),
		p.Mean("queue length", "requests", came, func(c *counted) (part, whole float64) {
			return c.area, float64(c.lived)
		}),
		p.Mean("wait for service", "ms", began, func(c *counted) (part, whole float64) {
			return c.waited / 1e6, float64(c.Began)
		}).As(measure.KindLatency),
		vain,
	}
}

// outageWatch measures the effects of an outage.
type outageWatch struct{ *Watch }

// Begin discards everything measured so far.
func (w outageWatch) Begin(now sim.View) { w.Watch.Begin(now.Now(), false) }

// Measures returns the outage metrics at the end of the run, or nil if there was no outage.
func (w outageWatch) Measures(end sim.View) []declare.Measure {
	r := w.Report(end.Now())
	if !r.Outage {
		return nil
	}
	of := func(name, unit string, value float64) declare.Measure {
		m := declare.Count(name, unit, 0)
		m.Value = value
		return m
	}
	recovered := of("recovered", "of runs", 0)
	switch {
	case r.Recovered:
		recovered.Value = 1
	case r.Undecided:
		recovered.Value = math.NaN()
		recovered.Note = "the run ends too soon after the outage to tell whether the server recovered; raise the duration"
	}
	recovery := measure.Interval{Span: measure.Span{From: r.To, To: r.To.Add(r.After)}, Open: !r.Recovered}
	return []declare.Measure{
		recovered,
		declare.Duration("time to recover", "s", recovery.Observed()),
		of("served before the outage", "of operations", r.Served[0]),
		of("served during the outage", "of operations", r.Served[1]),
		of("served after the outage", "of operations", r.Served[2]),
		of("peak load", "times that before", r.Peak),
		of("attempts per operation after the outage", "attempts", r.Amplified),
	}
}
