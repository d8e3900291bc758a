package swarm

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
)

// written is a scenario, as what choices are derived from.
type written struct {
	*scenario.Scenario
	set, held [][]document.Step // what overrides set; that, and what the section swarm draws
	gap       bool              // an override has removed a fault
}

func writtenOf(s *scenario.Scenario) written {
	w := written{Scenario: s}
	path := func(o document.Override) []document.Step {
		steps, _ := document.Settled(s.Document(), o.Steps)
		return steps
	}
	for _, set := range s.Set() {
		o, _ := document.ParseOverride(set) // the scenario has read it
		if len(o.Steps) == 2 && o.Steps[0].Name == "faults" && o.Value.Shape == document.Null {
			w.gap = len(s.Faults) > 0
		} else {
			w.set = append(w.set, path(o))
		}
	}
	w.held = slices.Clone(w.set)
	for _, c := range w.section() {
		for _, o := range c.options {
			for _, override := range o.overrides {
				w.held = append(w.held, path(override))
			}
		}
	}
	return w
}

// holds reports whether somebody has said what a key is to be.
func (s written) holds(key string) bool {
	o := mild(1, key+"=0")
	return len(o.read()) == 0 && o.touches(s.held)
}

// untimely reports whether a message may fail to arrive in any time. Where each arrives, a protocol may rest on how soon.
func (s written) untimely() bool {
	return s.Network.Timing == nil && (s.Document().Given("network.loss") != nil || s.hasFault("partition") || s.hasFault("pause"))
}

// fewestNodes is the least of which a majority can do without one.
const fewestNodes = 3

// nodes are fewer, never more: a quorum among the parameters would be too small for more. Where the scenario says how many of
// them may fail or lie, their number stays.
func (s written) nodes() choice {
	c := oneOf()
	if s.Budget == nil && s.Domains == nil && !s.hasFault("lie") {
		for n := fewestNodes; n < min(s.NodeCount(), 6); n++ {
			c.options = append(c.options, harsh(2+n%2, fmt.Sprint("nodes=", n)))
		}
	}
	c.options = append(c.options, mild(2))
	return c
}

// length has most runs short. Some end in a calm that is long enough to tell a service that stands still.
func (s written) length(progress *declare.Progress) choice {
	d := time.Duration(s.Duration)
	c := choice{planned: true, options: []option{{weight: 1, long: true}}}
	if d == 0 {
		return c
	}
	c.options = append(c.options, stalling(2, fmt.Sprint("duration=", d/10)), stalling(1, fmt.Sprint("duration=", d/5)))
	if progress != nil && s.Budget == nil {
		budget := fmt.Sprintf("budget={f: %d, healed: %v}", min(s.NodeCount(), fewestNodes), d/5)
		calm := harsh(4, fmt.Sprint("duration=", d/5+progress.Settles*9/4), budget)
		calm.long = true
		c.options = append(c.options, calm)
	}
	return c
}

// surroundings are the links, the clocks and the disks.
func (s written) surroundings() (all []choice) {
	mishap := func(key, share string, p document.Probability, most float64) {
		if p > 0 {
			more := fmt.Sprintf("network.%s%s=%.3g", key, share, max(float64(p), min(6*float64(p), most)))
			all = append(all, oneOf(absent(3, "network."+key+"=null"), mild(2), stalling(2, more)))
		}
	}
	n := &s.Network
	if n.Loss != nil {
		mishap("loss", "", *n.Loss, 0.2)
	}
	if n.Duplicate != nil {
		mishap("duplicate", "", *n.Duplicate, 0.3)
	}
	if n.Reorder != nil {
		mishap("reorder", ".share", n.Reorder.Share, 0.3)
	}
	for _, key := range []string{"network.bursts", "network.corrupt", "clocks.drift", "clocks.offset", "clocks.walk", "disk.kept", "disk.torn"} {
		if s.Document().Given(key) != nil {
			all = append(all, oneOf(mild(2), mild(1, key+"=null")))
		}
	}
	if s.untimely() {
		all = append(all, s.paces("network.latency", 0.2, 4), s.paces("disk.latency", 0.1, 8))
	}
	return all
}

// clients are how hard the service is pressed.
func (s written) clients() []choice {
	if s.Clients == nil || s.Clients.Trace != "" {
		return nil
	}
	return []choice{
		oneOf(mild(1), harsh(2, "clients.workload.keys={count: 1}")),
		s.mixes(),
		s.tempers(),
	}
}

// tempers are how soon clients ask, and whom. Patient clients all end up waiting for the one server that cannot answer, and then
// nobody sees what the others do: eager ones ask anybody, and hasty ones also give up at once.
func (s written) tempers() choice {
	times := func(factor float64, keys ...string) (sets []string) {
		for _, key := range keys {
			if v := s.Document().Given("clients." + key); v != nil {
				sets = append(sets, "clients."+key+"="+scaled(v.Raw, factor))
			}
		}
		return sets
	}
	eager := slices.Concat([]string{"clients.sticky=false"}, times(0.15, "workload.think", "timeout"))
	c := oneOf(mild(2), harsh(1, fmt.Sprint("clients.sticky=", !s.Clients.Sticky)), stalling(2, times(5, "workload.think")...),
		stalling(2, slices.Concat(eager, times(0.1, "retry.base", "retry.cap"))...))
	// Many operations of unknown outcome can be judged quickly only if they are gets and puts.
	if mix := s.Clients.Workload.Mix; mix == nil || mix.Get > 0 && mix.Put > 0 {
		c.options = append(c.options, stalling(3, slices.Concat(eager, []string{"clients.retry=null", "clients.workload.mix={get: 2, put: 1}"})...))
	}
	return c
}

// mixes has one kind of operation far more often.
func (s written) mixes() choice {
	c := oneOf(mild(2))
	if mix := s.Document().Given("clients.workload.mix"); mix != nil && len(mix.Keys) > 1 {
		for _, k := range mix.Keys {
			if q, ok := document.QuantityOf(k.Value); ok && q.Value > 0 {
				c.options = append(c.options, harsh(1, fmt.Sprintf("clients.workload.mix.%s=%g", k.Name, 5*q.Value)))
			}
		}
	}
	return c
}

// paces is a duration, or a law of durations, as written or so many times as long.
func (s written) paces(key string, factors ...float64) choice {
	c := oneOf(mild(len(factors)))
	if v := s.Document().Given(key); v != nil {
		for _, f := range factors {
			c.options = append(c.options, stalling(1, key+"="+scaled(v.Raw, f)))
		}
	}
	return c
}

var durations = regexp.MustCompile(`\b([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+\b`)

// scaled returns a law with all of its durations so many times as long.
func scaled(law string, factor float64) string {
	return durations.ReplaceAllStringFunc(law, func(text string) string {
		d, err := time.ParseDuration(text)
		if err != nil {
			return text
		}
		return time.Duration(document.Rounded(float64(d)*factor, 3)).String()
	})
}

func (s written) hasFault(kind string) bool {
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.Kind == kind })
}

// features are those of the protocol, without the cases that promise nothing here.
func (s written) features() (all []choice) {
	for _, f := range s.Declaration().Features {
		c := choice{source: featured}
		for _, k := range f.Cases {
			if !slices.ContainsFunc(k.Unless, func(what string) bool { return s.hasFault(what) || s.Document().Given(what) != nil }) {
				o := mild(1, k.Set...)
				if k.Stalls {
					o.strain = Stalling
				}
				c.options = append(c.options, o)
			}
		}
		all = append(all, c)
	}
	return all
}

// section are the choices of the section swarm.
func (s written) section() (all []choice) {
	for _, v := range s.Swarm {
		c := choice{source: stated}
		for _, level := range v.Levels {
			o := option{weight: 1, overrides: level.Overrides}
			for _, x := range level.Overrides {
				o.sets = append(o.sets, x.String())
			}
			c.options = append(c.options, o)
		}
		all = append(all, c)
	}
	return all
}
