package swarm

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/internal/input/document"
)

// faultScales lists the factors by which to scale the time between faults (up) and their duration (down).
var faultScales = [...]struct{ up, down float64 }{{0.25, 1}, {0.25, 0.4}, {0.1, 0.2}, {0.1, 0.04}, {0.025, 0.04}, {0.025, 0.004}}

// quickRestart is the largest of those factors with which a server is usually back before the others suspect it.
const quickRestart = 0.04

// randomFaults returns the variations that decide which random faults happen, how often, and to which nodes.
func (s written) randomFaults() (all []choice) {
	for i := range s.Faults {
		rates := s.rates(i)
		rates.replaced = s.replaces != nil && s.replaces[i]
		aimed := s.aimed(i)
		aimed.replaced = true
		aimed.onRole = true
		all = append(all, rates, aimed)
	}
	late := s.lateLinks()
	late.replaced = true
	late.onRole = len(s.Declaration().Roles) > 0
	operations := s.operations()
	operations.replaced = true
	all = append(all, late, operations)
	for i := range all {
		all[i].planned = true
		all[i].isAlike = true
	}
	return all
}

// distribution returns one of the i-th fault's distributions, scaled by factor.
func (s written) distribution(i int, key string, factor float64) string {
	return scaled(s.Document().Get("faults").Items[i].Get(key).Raw, factor)
}

// rates returns the variations of the i-th fault: turned off, unchanged, or more frequent. A crash may also move into
// the middle of a handler.
func (s written) rates(i int) choice {
	f, path := &s.Faults[i], fmt.Sprintf("faults[%d]", i)
	if f.Up == nil && f.Every == nil {
		return oneOf()
	}
	c := oneOf(absent(12, path+"=null").inFailovers(1).inContests(1), mild(4).inContests(1))
	if f.Up == nil {
		return c
	}
	for _, r := range faultScales {
		sets := []string{path + ".up=" + s.distribution(i, "up", r.up)}
		if f.Down != nil && !s.rigid(i) {
			sets = append(sets, path+".down="+s.distribution(i, "down", r.down))
		}
		o := harsh(2, sets...)
		if f.Kind == "crash" && r.down <= quickRestart {
			o = o.inContests(1)
		}
		c.options = append(c.options, o)
		if f.Kind == "crash" && f.Effect == nil {
			c.options = append(c.options, harsh(1, append(slices.Clip(sets), path+".effect=3")...))
		}
	}
	return c
}

// aimed returns variations that add a copy of the i-th fault, targeted at the protocol's first role, such as the
// leader.
func (s written) aimed(i int) choice {
	f, roles := &s.Faults[i], s.Declaration().Roles
	if len(roles) == 0 || f.Up == nil || f.Down == nil || faults.NamesNodes(f) || s.rigid(i) || s.holds(fmt.Sprintf("faults[%d].up", i)) {
		return oneOf()
	}
	var kinds []string
	switch f.Kind {
	case "crash", "kill", "terminate", "pause", "isolate", "mute", "deafen":
		kinds = []string{f.Kind}
	case "partition":
		kinds = []string{"isolate"}
		if slices.Contains(f.Shapes, "one-way") {
			kinds = append(kinds, "mute", "deafen")
		}
	}
	c := oneOf()
	for _, kind := range kinds {
		for k, r := range faultScales[:5] {
			up := s.distribution(i, "up", r.up)
			down := s.distribution(i, "down", r.down)
			o := harsh(1, fmt.Sprintf("faults[]={kind: %s, node: %s, up: %q, down: %q}", kind, roles[0], up, down))
			if k == 0 { // a shorter fault may end before another node takes over
				o = o.inFailovers(failoverWeightOf(kind))
			}
			c.options = append(c.options, o)
		}
	}
	c.options = append(c.options, absent(1+len(c.options)/2))
	return c
}

// lateLinks returns variations that temporarily delay all messages between one node and the other servers, in one
// direction. They apply only if the network may already delay any message that long.
//
// The adversary's holds do not take their place: a leader that hears its followers late needs many such periods, among busy
// clients, before it serves a stale read.
func (s written) lateLinks() choice {
	c, late := oneOf(), s.Network.Reorder
	if late == nil || late.Share == 0 || !s.untimely() || s.Network.FIFO || s.NodeCount() < 2 {
		return c
	}
	var long time.Duration
	for i := range uint64(8) {
		long = max(long, scenario.Drawn(&late.By, 0, i))
	}
	long = time.Duration(document.Rounded(float64(long), 2))
	one, servers := "0", "0"
	if roles := s.Declaration().Roles; len(roles) > 0 {
		one = roles[0]
	}
	for id := 1; id < min(s.NodeCount(), 9); id++ {
		servers += fmt.Sprint(", ", id)
	}
	for _, ends := range [][2]string{{servers, one}, {one, servers}} {
		for _, delay := range []time.Duration{long / 4, long} {
			o := harsh(1, fmt.Sprintf("faults[]={kind: disturb, from: [%s], to: [%s], one-way: true, delay: %v, up: exponential(mean=%v), down: exponential(mean=%v)}",
				ends[0], ends[1], delay, long, 2*long))
			c.options = append(c.options, o.inFailovers(1))
		}
	}
	c.options = append(c.options, absent(4))
	return c
}

// operations returns variations that decide which of the protocol's operator requests, such as a leadership transfer,
// are issued: none, one, all but one, or all.
func (s written) operations() choice {
	if !s.requestsOperations() {
		return oneOf()
	}
	p := s.Declaration()
	whom := ""
	if len(p.Roles) > 0 {
		whom = "node: " + p.Roles[0] + ", "
	}
	operations := operationsOf(s.Scenario)
	c := oneOf()
	const seldom, often = 30, 150 // requests in the scenario's duration
	for _, times := range []time.Duration{seldom, often} {
		var all []string
		for _, name := range operations {
			all = append(all, fmt.Sprintf("faults[]={kind: ask, %soperation: %s, up: exponential(mean=%v)}", whom, name, time.Duration(s.Duration)/times))
		}
		for i := range all {
			alone := harsh(1, all[i])
			if times == often {
				alone = alone.inFailovers(3)
			}
			c.options = append(c.options, alone, harsh(1, slices.Concat(all[:i], all[i+1:])...))
		}
		c.options = append(c.options, harsh(1, all...))
	}
	c.options = append(c.options, absent(len(c.options)).inFailovers(2*len(operations)).inContests(1))
	return c
}

// operationsOf returns the operator requests that a scenario's parameters allow.
func operationsOf(s *scenario.Scenario) []string {
	p := s.Declaration()
	in, _ := p.Build(s.Params, s.NodeCount()) // the scenario has been validated
	return p.OperationsOf(&in)
}

// requestsOperations reports whether the swarm adds the protocol's operator requests to the scenario's faults.
func (s written) requestsOperations() bool {
	p := s.Declaration()
	return len(p.Operations) > 0 && !p.OperationsOnRequest && s.Duration > 0 && !s.holds("faults[]")
}

// failoverWeightOf returns how often a kind of fault causes the failover. Only isolation both elects a successor and keeps
// the news from a leader that still serves.
func failoverWeightOf(kind string) int {
	if kind == "isolate" {
		return 4
	}
	return 1
}
