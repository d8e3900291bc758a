package detector

import (
	"errors"
	"fmt"
	"time"

	"lightcone/internal/setup/periodic"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters of "detector".
type Params struct {
	Algorithm string        `yaml:"algorithm" jsonschema:"enum=timeout,enum=growing,enum=ping,enum=nfd-s,enum=nfd-e,enum=phi,enum=phi-exponential,enum=swim,description=the failure detection algorithm"`
	Pairs     string        `yaml:"pairs" jsonschema:"enum=all,enum=ring,enum=star,description=the monitoring topology. all: every node monitors all others; ring: each node monitors the next; star: node 0 monitors all others"`
	Interval  time.Duration `yaml:"interval" jsonschema:"description=heartbeat interval (eta); for swim: the protocol period"`
	Timeout   time.Duration `yaml:"timeout" jsonschema_description:"for the timeout algorithm: time from the last heartbeat until a node is suspected; for growing: the initial value of that time; for ping: time to wait for a reply before suspecting a node; for swim: time to wait before asking helpers"`
	Step      time.Duration `yaml:"step" jsonschema:"description=for the growing algorithm: how much each false suspicion adds to the timeout"`
	Delta     time.Duration `yaml:"delta" jsonschema:"description=for nfd-s: time from the sending of a heartbeat to its freshness point"`
	Alpha     time.Duration `yaml:"alpha" jsonschema:"description=for nfd-e: time from the expected arrival of a heartbeat to its freshness point"`
	Threshold float64       `yaml:"threshold" jsonschema:"description=for phi and phi-exponential: the suspicion level at which a node is suspected"`
	Window    int           `yaml:"window" jsonschema:"minimum=1" jsonschema_description:"for nfd-e, phi and phi-exponential: number of recent heartbeats used for estimates"`
	MinSD     time.Duration `yaml:"min-sd" jsonschema:"description=for phi: lower bound on the estimated standard deviation"`
	Helpers   int           `yaml:"helpers" jsonschema:"minimum=0,description=for swim: number of other nodes that probe a node that has not responded"`
	InTurn    bool          `yaml:"in-turn" jsonschema:"description=for swim: probe nodes round-robin instead of at random"`

	DelayBound time.Duration `yaml:"delay-bound" jsonschema_description:"for the timeout and growing algorithms: the assumed maximum message delay. If set, the run checks the accuracy and completeness that this bound guarantees; 0s means no bound"`
	DriftBound int           `yaml:"drift-bound" jsonschema:"minimum=0,maximum=999999" jsonschema_description:"maximum drift of any clock from true time, in parts per million"`
	StableFrom time.Duration `yaml:"stable-from" jsonschema_description:"for the growing algorithm: the stabilization time, after which the delay bound holds; 0s means from the start"`

	Phase periodic.Phase `yaml:"phase" jsonschema:"enum=random,enum=aligned" jsonschema_description:"random: the heartbeats or probes start at a random point of their interval; aligned: they start with the node, which is useful for staging one execution"`
}

func (p Params) config() Config {
	return Config{
		Algorithm: Algorithm(p.Algorithm), Pairs: Pairs(p.Pairs), Interval: p.Interval, Timeout: p.Timeout, Step: p.Step,
		Delta: p.Delta, Alpha: p.Alpha, Threshold: p.Threshold, Window: p.Window, MinSD: p.MinSD,
		phase: p.Phase,
	}
}

func (p Params) swim() SwimConfig {
	return SwimConfig{Period: p.Interval, Timeout: p.Timeout, Helpers: p.Helpers, RoundRobin: p.InTurn, phase: p.Phase}
}

func (p Params) validate() error {
	var errs []error
	if p.Algorithm == swimName {
		errs = append(errs, p.swim().Validate())
	} else {
		errs = append(errs, p.config().Validate())
	}
	bad := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("protocols: detector "+format, args...))
	}
	timed := p.Algorithm == string(Timeout) || p.Algorithm == string(Growing)
	const longest = 365 * 24 * time.Hour
	switch {
	case p.DelayBound < 0 || p.DelayBound > longest:
		bad("delay-bound is %v, want 0s to %v", p.DelayBound, longest)
	case p.DelayBound > 0 && !timed:
		bad("delay-bound is %v with algorithm %q, want timeout or growing, the algorithms with known bounds", p.DelayBound, p.Algorithm)
	}
	if p.Algorithm == swimName && p.Pairs != string(All) {
		bad("pairs is %q with algorithm swim, want all", p.Pairs)
	}
	if p.DriftBound < 0 || p.DriftBound > 999_999 {
		bad("drift-bound is %d, want 0 to 999999", p.DriftBound)
	}
	switch {
	case p.StableFrom < 0 || p.StableFrom > longest:
		bad("stable-from is %v, want 0s to %v", p.StableFrom, longest)
	case p.StableFrom > 0 && (p.Algorithm != string(Growing) || p.DelayBound == 0):
		bad("stable-from is %v, want algorithm growing and a delay-bound with it", p.StableFrom)
	}
	return errors.Join(errs...)
}

// claims returns the properties that follow from the bound on delays: a node that is up is never suspected, or only a
// bounded number of times, and a node that is down is suspected in time.
func (p Params) claims() []sim.Property {
	if p.DelayBound == 0 {
		return nil
	}
	drift := int64(p.DriftBound) * 1000
	least := LeastTimeout(p.Interval, p.DelayBound, drift)
	if p.Algorithm == string(Growing) {
		mistakes := max(0, (least-p.Timeout+p.Step-1)/p.Step)
		return []sim.Property{EventualAccuracy(sim.Time(p.StableFrom+least), int(mistakes), least)}
	}
	return []sim.Property{
		StrongAccuracy(0, least),
		StrongCompleteness(DetectionBound(p.Timeout, p.DelayBound, drift)),
	}
}

// swimName is the name of the only algorithm with its own process type.
const swimName = "swim"

// Protocol declares "detector" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Algorithm: "timeout", Pairs: "all", Interval: 100 * time.Millisecond, Timeout: 300 * time.Millisecond,
		Step: 50 * time.Millisecond, Delta: 200 * time.Millisecond, Alpha: 200 * time.Millisecond, Threshold: 3, Window: defaultWindow,
		MinSD: 10 * time.Millisecond, Helpers: 1}, build, declare.Protocol{
		Name:     "detector",
		Leading:  []string{"detection time", "overall query accuracy", "mistakes", "crashes not detected", "mistake recurrence", "mistake duration"},
		About:    "Failure detectors: heartbeats with a timeout, NFD-S and NFD-E (Chen, Toueg and Aguilera, 2002), phi-accrual (Hayashibara et al., 2004), SWIM without gossip",
		MaxNodes: 50_000,                                                                                      // each node keeps state for every other
		Starter:  declare.Starter{Set: []string{"duration=1m", "faults=[{kind: stop, node: 1, up: 5s..6s}]"}}, // at any phase of the heartbeats
		Roles:    []string{"trusting", "suspecting"},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	if err := errors.Join(declare.AtLeast("detector", 2, nodes), p.validate()); err != nil {
		return declare.Instance{}, err
	}
	c := p.config()
	if p.Algorithm == swimName {
		in := swimInstance(p.swim(), nodes)
		in.Assumes = p.assumptions()
		in.Warnings = p.warnings()
		return in, nil
	}
	in := p.instance(c, nodes)
	if c.algorithm() == NFDS && p.Phase == periodic.Random {
		in.ForSeed = func(seed uint64) declare.Instance { return p.instance(c.withCommonPhase(seed), nodes) }
	}
	return in, nil
}

func (p Params) instance(c Config, nodes int) declare.Instance {
	return counting().Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return New(c) },
		Properties: append(c.Properties(), p.claims()...),
		Watch:      func() declare.Watcher { return newQualityWatch(c, nodes) },
		Assumes:    p.assumptions(),
		Warnings:   p.warnings(),
	})
}

func swimInstance(c SwimConfig, nodes int) declare.Instance {
	return swimCounting().Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return NewSwim(c) },
		Properties: c.Properties(),
		Watch: func() declare.Watcher {
			return newQualityWatch(Config{Pairs: All, Interval: c.Period, Timeout: c.Timeout}, nodes)
		},
	})
}

func swimCounting() declare.Counting[SwimCounts] {
	return declare.Counting[SwimCounts]{
		Add: func(sum *SwimCounts, l declare.Life) {
			if p, ok := l.Process.(*Swim); ok {
				own := p.Counts()
				sum.Periods, sum.Unanswered = sum.Periods+own.Periods, sum.Unanswered+own.Unanswered
			}
		},
		Measures: func(p *declare.Period[SwimCounts]) []declare.Measure {
			return []declare.Measure{
				p.Count("questions", "questions", func(c *SwimCounts) int { return c.Periods }),
				p.Count("questions not answered", "questions", func(c *SwimCounts) int { return c.Unanswered }),
			}
		},
	}
}

func counting() declare.Counting[Counts] {
	return declare.Counting[Counts]{
		Add: func(sum *Counts, l declare.Life) {
			if p, ok := l.Process.(*Process); ok {
				own := p.Counts()
				sum.Sent, sum.Received = sum.Sent+own.Sent, sum.Received+own.Received
			}
		},
		Measures: func(p *declare.Period[Counts]) []declare.Measure {
			return []declare.Measure{
				p.Count("heartbeats sent", "messages", func(c *Counts) int { return c.Sent }),
				p.Count("heartbeats received", "messages", func(c *Counts) int { return c.Received }),
			}
		},
	}
}
