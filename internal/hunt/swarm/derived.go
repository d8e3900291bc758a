package swarm

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/protocols/declare"
)

// written is the scenario as the user wrote it, from which the randomized variations are derived.
type written struct {
	*scenario.Scenario
	set, held [][]document.Step // set has the paths that overrides set; held adds the paths that the swarm section samples
	gap       bool              // an override has removed a fault

	assumed  *adversary.Model // of the protocol as written
	replaces []bool           // for each fault: the adversary can take its place; nil if the adversary can do nothing
}

func writtenOf(s *scenario.Scenario, assumes declare.Assumptions) written {
	w := written{Scenario: s, assumed: declared.Model(assumes)}
	paths := func(o document.Override) [][]document.Step {
		steps, _ := document.Settled(s.Document(), o.Steps)
		all := [][]document.Step{steps}
		if o.Path == "params.election-timeout" { // it is short for the protocol's timers
			for _, timer := range s.Declaration().Starter.Timers {
				all = append(all, []document.Step{{Name: "params"}, {Name: timer}})
			}
		}
		return all
	}
	for _, set := range s.Set() {
		o, _ := document.ParseOverride(set) // already validated by the scenario
		if len(o.Steps) == 2 && o.Steps[0].Name == "faults" && o.Value.Shape == document.Null {
			w.gap = len(s.Faults) > 0
		} else {
			w.set = append(w.set, paths(o)...)
		}
	}
	w.held = slices.Clone(w.set)
	for _, c := range w.section() {
		for _, o := range c.options {
			for _, override := range o.overrides {
				w.held = append(w.held, paths(override)...)
			}
		}
	}
	if attack, ok := w.attackOn(s, assumes); ok {
		w.replaces = attack.Replaces
	}
	return w
}

// holds reports whether an override or the swarm section fixes a key.
func (s written) holds(key string) bool {
	if len(s.held) == 0 {
		return false
	}
	o := mild(1, key+"=0")
	return len(o.read()) == 0 && o.touches(s.Document(), s.held)
}

// untimely reports whether the scenario lets a message be delayed indefinitely. If every message is delivered, the
// protocol may rely on a bound on the delay.
func (s written) untimely() bool {
	losesOrPauses := s.Network.LosesIndependently() || s.hasFault("partition") || s.hasFault("pause")
	return s.Network.Timing == nil && s.assumed.MaxDelay == 0 && losesOrPauses
}

// length returns the run lengths to sample from. Most runs are short. Some end with a fault-free period that is long
// enough to detect a service that makes no progress.
func (s written) length(progress *declare.Progress) choice {
	d := time.Duration(s.Duration)
	c := choice{planned: true, replaced: true, options: []option{{weight: 1, long: true}}}
	if d == 0 || s.Pace().Paced {
		return c
	}
	c.options = append(c.options, stalling(2, fmt.Sprint("duration=", d/10)).inFailovers(1), stalling(1, fmt.Sprint("duration=", d/5)).inContests(1))
	if progress != nil && s.Budget == nil {
		budget := fmt.Sprintf("budget={f: %d, healed: %v}", min(s.NodeCount(), fewestNodes), d/5)
		calm := harsh(4, fmt.Sprint("duration=", d/5+TimeForProgress(progress)), budget)
		calm.long = true
		c.options = append(c.options, calm)
	}
	return c
}

// TimeForProgress returns how long a run must go on without faults to show a stall. The servers must first be healthy for
// Settles, and the service must then fail for as long.
func TimeForProgress(p *declare.Progress) time.Duration { return p.Settles * 9 / 4 }

// environment returns the random variations of the network, clock and disk settings.
func (s written) environment() (all []choice) {
	messageFault := func(key, share string, p document.Probability, most float64, inContests int) {
		if p > 0 {
			more := fmt.Sprintf("network.%s%s=%.3g", key, share, max(float64(p), min(6*float64(p), most)))
			c := oneOf(absent(3, "network."+key+"=null").inFailovers(1), mild(2), stalling(2, more).inContests(inContests))
			c.isAlike = true
			all = append(all, c)
		}
	}
	n := &s.Network
	if n.Loss != nil {
		messageFault("loss", "", *n.Loss, 0.2, 0)
	}
	if n.Duplicate != nil {
		messageFault("duplicate", "", *n.Duplicate, 0.3, 1)
	}
	if n.Reorder != nil {
		messageFault("reorder", ".share", n.Reorder.Share, 0.3, 1)
	}
	for _, key := range []string{"network.bursts", "network.corrupt", "clocks.drift", "clocks.offset", "clocks.walk", "disk.kept", "disk.torn"} {
		if s.Document().Given(key) != nil {
			all = append(all, oneOf(mild(2), mild(1, key+"=null")))
		}
	}
	if s.untimely() {
		// The slowest disk outlasts many round trips, so a write is still in flight when a later message supersedes it.
		all = append(all, s.paces("network.latency", 0.2, 4), s.paces("disk.latency", 0.1, 8, 25))
	}
	return all
}

// clients returns the random variations of the client workload.
func (s written) clients() []choice {
	if s.Clients == nil || s.IsExternal() || s.Clients.Trace != "" || s.Clients.Workload.Loop == "none" {
		return nil
	}
	return []choice{
		oneOf(mild(1), harsh(2, "clients.workload.keys={count: 1}").inFailovers(1)),
		s.mixes(),
		s.clientBehavior(),
	}
}

// clientBehavior returns the random variations of client behavior. With long timeouts, all clients end up waiting for
// the one server that cannot respond, and none observes the others. Some options therefore use random servers, a high
// request rate and a short timeout, and one also turns off retries.
func (s written) clientBehavior() choice {
	times := func(factor float64, keys ...string) (sets []string) {
		for _, key := range keys {
			if v := s.Document().Given("clients." + key); v != nil {
				sets = append(sets, "clients."+key+"="+scaled(v.Raw, factor))
			}
		}
		return sets
	}
	aggressive := slices.Concat([]string{"clients.sticky=false"}, times(0.15, "workload.think", "timeout"))
	c := oneOf(mild(2), harsh(1, fmt.Sprint("clients.sticky=", !s.Clients.Sticky)), stalling(2, times(5, "workload.think")...),
		stalling(2, slices.Concat(aggressive, times(0.1, "retry.base", "retry.cap"))...).inFailovers(1))
	// Only a client that never gives up shows that a server ignores a retried request.
	persistent := []string{"clients.deadline=null"}
	if s.Clients.Retry == nil {
		persistent = append(persistent, fmt.Sprintf("clients.retry={policy: fixed, base: %v}", time.Duration(s.Clients.Timeout)))
	}
	c.options = append(c.options, mild(1, persistent...))
	// A history with many unknown outcomes can be checked quickly only if it has just gets and puts.
	if mix := s.Clients.Workload.Mix; mix == nil || mix.Get > 0 && mix.Put > 0 {
		impatient := stalling(3, slices.Concat(aggressive, []string{"clients.retry=null", "clients.workload.mix={get: 2, put: 1}"})...)
		c.options = append(c.options, impatient.inFailovers(4))
	}
	return c
}

// mixes returns variations of the operation mix. Each makes one kind of operation five times as frequent, or leaves almost only
// reads. With few writes, a server that was away is not behind, and so can win an election at once.
func (s written) mixes() choice {
	c := oneOf(mild(2))
	c.isAlike = true
	if mix := s.Document().Given("clients.workload.mix"); mix != nil && len(mix.Keys) > 1 {
		for _, k := range mix.Keys {
			if q, ok := document.QuantityOf(k.Value); ok && q.Value > 0 {
				c.options = append(c.options, harsh(1, fmt.Sprintf("clients.workload.mix.%s=%g", k.Name, 5*q.Value)))
				if k.Name == "get" {
					c.options = append(c.options, harsh(1, fmt.Sprintf("clients.workload.mix.get=%g", 100*q.Value)).inContests(1))
				}
			}
		}
	}
	return c
}

// paces returns variations of the duration, or distribution of durations, at the scenario key: unchanged, or scaled by
// one of the factors.
func (s written) paces(key string, factors ...float64) choice {
	c := oneOf(mild(len(factors)).inFailovers(1))
	c.isAlike = true
	if v := s.Document().Given(key); v != nil {
		text := cmp.Or(v.Raw, v.Typable()) // a list has no Raw
		for _, f := range factors {
			c.options = append(c.options, stalling(1, key+"="+scaled(text, f)))
		}
	}
	return c
}

// durations matches numbers that are followed by words, such as 1m30s, 6e1s or 2 days. Package amount decides which are durations.
var durations = regexp.MustCompile(`(\b[0-9]|\.[0-9])[0-9_.]*([eE][-+]?[0-9]+)? *\pL+( *[0-9][0-9_.]* *\pL+)*`)

// scaled multiplies every duration in the text of a distribution by factor.
func scaled(distribution string, factor float64) string {
	return durations.ReplaceAllStringFunc(distribution, func(text string) string {
		d, err := amount.Duration(text)
		if err != nil {
			return text
		}
		const longest = 9e18 // a little less than a time.Duration holds
		return time.Duration(min(document.Rounded(float64(d)*factor, 3), longest)).String()
	})
}

func (s written) hasFault(kind string) bool {
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.Kind == kind })
}

// features returns the options to sample for each optional feature that the protocol declares.
func (s written) features() (all []choice) {
	for _, f := range s.Declaration().Features {
		c := choice{source: featured}
		for _, k := range f.Cases {
			if o, ok := s.featureOption(k); ok {
				c.options = append(c.options, o)
			}
		}
		all = append(all, c)
	}
	return all
}

// featureOption returns the option for a case of a feature. It turns off the random steps of clocks that void the case. It
// returns false if a setting or another fault does, since other variations may add such a fault again.
func (s written) featureOption(k declare.Case) (option, bool) {
	o := mild(1, slices.Clone(k.Set)...)
	if k.Stalls {
		o.strain = Stalling
	}
	for i, f := range s.Faults {
		if !slices.Contains(k.Unless, f.Kind) {
			continue
		}
		if isRandomStep := f.Up != nil && f.By != nil; !isRandomStep {
			return o, false
		}
		o.sets = append(o.sets, fmt.Sprintf("faults[%d]=null", i))
		o.voided = append(o.voided, i)
	}
	return o, !slices.ContainsFunc(k.Unless, func(key string) bool { return s.Document().Given(key) != nil })
}

// section returns the variations that the user listed in the scenario's swarm section.
func (s written) section() (all []choice) {
	for _, v := range s.Swarm {
		// A minimized run keeps its faults, so a simpler choice of their nodes would name nodes that they did not hit.
		c := choice{source: stated, planned: true}
		for _, level := range v.Levels {
			o := option{weight: 1, overrides: level.Overrides}
			for _, x := range level.Overrides {
				o.sets = append(o.sets, x.String())
				c.planned = c.planned && isTarget(x.Steps)
			}
			c.options = append(c.options, o)
		}
		all = append(all, c)
	}
	return all
}
