package faults

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/setup/faultkind"
	"lightcone/models/dist"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Attack is what the adversary may do in the runs of a scenario.
type Attack struct {
	Model    *adversary.Model
	Replaces []bool // for each of the scenario's faults: the adversary takes its place
}

// Allowed returns the faults that both a scenario and its protocol's assumptions allow. network stands for the scenario's own
// when it comes to losses and delays, since a variation that turns those off does not forbid them.
func Allowed(s *scenario.Scenario, network *scenario.Network, assumes declare.Assumptions) Attack {
	r := &reader{Scenario: s, network: network, assumed: declared.Model(assumes), hunted: declared.Hunted(assumes)}
	r.Replaces = make([]bool, len(s.Faults))
	r.Model = r.withoutFaults()
	for _, k := range kinds.All() {
		// A scenario that lists a fault has requested it. Any other that the assumptions exclude is left to the scenario.
		if allow := table[k].allow; allow != nil && (r.hunted.Has(k) || k.Row().WhyNotByDefault != "") {
			allow(r)
		}
	}
	return r.Attack
}

// None returns the model that allows no fault in the runs of a scenario.
func None(s *scenario.Scenario) *adversary.Model {
	r := &reader{Scenario: s, assumed: &adversary.Model{}}
	return r.withoutFaults()
}

// CanAct reports whether the adversary may inject any fault.
func (a Attack) CanAct() bool {
	m := a.Model
	return !m.NoCrashes || !m.BoundedClocks || m.Also != 0 || m.Scope.Blocks || m.Scope.LongestHold > 0
}

// Pilot returns the configuration of a run that studies a scenario's protocol. The adversary supplies its network, faults and length.
func Pilot(s *scenario.Scenario) (sim.Config, declare.Instance, error) {
	p, err := s.Plan(0)
	if err != nil {
		return sim.Config{}, declare.Instance{}, err
	}
	cfg := p.Config
	cfg.Network = nil
	cfg.Faults = nil
	cfg.Until = 0
	return cfg, p.Instance, nil
}

// LimitsFaulty reports whether a scenario's budget limits the nodes that are faulty at once.
func LimitsFaulty(s *scenario.Scenario) bool { return s.Budget != nil && s.Budget.F > 0 }

// reader widens a model, which at first allows nothing, by the keys of a scenario.
type reader struct {
	*scenario.Scenario
	Attack
	network *scenario.Network
	assumed *adversary.Model
	hunted  kinds.List
}

// maxClients is how many clients the adversary knows of. With more, it would seldom aim a fault at a server.
const maxClients = 4

func (r *reader) withoutFaults() *adversary.Model {
	scope := &adversary.Scope{Clients: min(r.Population()-r.NodeCount(), maxClients), Latency: r.MessageDelay() * 2 / 3}
	m := &adversary.Model{
		Scope:            scope,
		Servers:          r.NodeCount(),
		ReliableLinks:    true,
		FIFOLinks:        true,
		NoCrashes:        true,
		BoundedClocks:    true,
		MaxFaulty:        r.assumed.MaxFaulty,
		CrashesAreFaulty: r.assumed.CrashesAreFaulty,
	}
	if b := r.Budget; b != nil {
		m.MaxDown = b.F
		scope.CountsCuts = LimitsFaulty(r.Scenario) && b.Of != "stopped"
		scope.Settle = time.Duration(b.Settle)
		scope.From = sim.Time(b.From)
		if b.Healed != nil {
			scope.Until = sim.Time(*b.Healed)
		}
	}
	return m
}

// replace lets the adversary take the place of the faults that match, and returns those.
func (r *reader) replace(matches func(*scenario.Fault) bool) (replaced []*scenario.Fault) {
	for i := range r.Faults {
		if f := &r.Faults[i]; matches(f) {
			r.Replaces[i] = true
			replaced = append(replaced, f)
		}
	}
	return replaced
}

// The faults of the network.

// isTimely reports whether a timing model, or an assumption that holds while the faults last, bounds the delays.
func (r *reader) isTimely() bool {
	b := r.Budget
	endsInTime := r.assumed.Stabilizes && b != nil && b.Healed != nil && sim.Time(*b.Healed) <= r.assumed.StableBy
	return r.Network.Timing != nil || r.assumed.MaxDelay > 0 && !endsInTime
}

func (r *reader) loses() bool { return r.network.LosesIndependently() }

func isRandomPartition(f *scenario.Fault) bool {
	return f.Kind == "partition" && isRecurring(f) && !NamesNodes(f)
}

func (r *reader) hasPartitions() bool {
	return slices.ContainsFunc(r.Faults, func(f scenario.Fault) bool { return isRandomPartition(&f) })
}

func (r *reader) holds() {
	late := r.network.Reorder
	if late == nil || late.Share == 0 || r.isTimely() {
		return
	}
	// If every message arrives within the longest delay, or in order, the protocol may rely on that delay. A hold would add to it.
	most := longest(late.By.Dist)
	if r.assumed.Stabilizes { // the bound applies only after the faults
		most = adversary.Unbounded
	}
	mayOutlast := r.hunted.Has(kinds.Lost) && (r.loses() || r.hasPartitions()) && !r.Network.FIFO && !r.assumed.FIFOLinks
	if most == adversary.Unbounded || mayOutlast {
		r.Model.Scope.LongestHold = most
		r.Model.Scope.ClientLinks = r.loses() || !r.hasPartitions()
	}
}

func (r *reader) losses() {
	if r.loses() && r.Network.Timing == nil {
		r.Model.ReliableLinks = false
		r.Model.Scope.Blocks = true
		r.Model.Scope.LongestCut = adversary.Unbounded // any series of messages may be lost
		r.Model.Scope.ClientLinks = true
	}
}

func (r *reader) order() { r.Model.FIFOLinks = r.Network.FIFO }

func (r *reader) partitions() {
	scope := r.Model.Scope
	outlastsStability := r.assumed.Stabilizes && r.isTimely()
	if scope.CountsCuts || outlastsStability || r.Network.Timing != nil { // the adversary may cut off any number of nodes
		return
	}
	for _, f := range r.replace(isRandomPartition) {
		r.Model.ReliableLinks = false
		scope.Blocks = true
		scope.Cuts = true
		scope.LongestCut = max(scope.LongestCut, longest(f.Down.Dist))
	}
}

// The faults that take a node down.

func isRandomStop(f *scenario.Fault) bool {
	return f.Kind == "stop" && f.Up != nil && hasFixedTargets(f)
}

func isRandomCrash(f *scenario.Fault) bool {
	return f.Kind == "crash" && isRecurring(f) && hasFixedTargets(f)
}

func isRandomLostDisk(f *scenario.Fault) bool {
	return f.Kind == "disk-lost" && isRecurring(f) && hasFixedTargets(f)
}

// stopsOtherwise reports whether a fault that does not match takes nodes down, or pauses a node that only the run determines. The
// adversary's repairs would end such a fault early.
func (r *reader) stopsOtherwise(matches func(*scenario.Fault) bool) bool {
	return r.Domains.MayFail() || slices.ContainsFunc(r.Faults, func(f scenario.Fault) bool {
		return faultkind.TakesDown(f.Kind) && !matches(&f) || f.Kind == "pause" && !hasFixedTargets(&f)
	})
}

func (r *reader) stops() {
	if r.stopsOtherwise(isRandomStop) {
		return
	}
	if stops := r.replace(isRandomStop); stops != nil {
		r.allowCrashes(stops)
		r.Model.NoRestarts = true
	}
}

// mayRestart reports whether the adversary may take the place of all faults that take a node down and restart it.
func (r *reader) mayRestart() bool {
	isReplaceable := func(f *scenario.Fault) bool {
		isAllowed := !r.hitsClients(f) || r.hunted.Has(kinds.ClientCrashes)
		return (isRandomCrash(f) || isRandomLostDisk(f)) && isAllowed
	}
	return r.hunted.Has(kinds.CrashRecovery) && !r.stopsOtherwise(isReplaceable)
}

func (r *reader) crashes() {
	if !r.mayRestart() {
		return
	}
	crashes := r.replace(isRandomCrash)
	r.allowCrashes(crashes)
	scope := r.Model.Scope
	for _, f := range crashes {
		if most := longest(f.Down.Dist); most != adversary.Unbounded {
			scope.LongestOutage = min(cmp.Or(scope.LongestOutage, most), most)
		}
	}
}

// allowCrashes lets the adversary crash the nodes that some faults hit.
func (r *reader) allowCrashes(crashes []*scenario.Fault) {
	if crashes == nil {
		return
	}
	m := r.Model
	m.NoCrashes = false
	for id := range sim.NodeID(m.Servers + m.Scope.Clients) {
		isHit := slices.ContainsFunc(crashes, func(f *scenario.Fault) bool { return r.hits(f, id) })
		if !isHit || slices.Contains(r.assumed.NeverCrash, id) {
			m.NeverCrash = append(m.NeverCrash, id)
		}
	}
}

// replacesCrash reports whether the adversary has taken the place of a crash that matches.
func (r *reader) replacesCrash(matches func(*scenario.Fault) bool) bool {
	for i := range r.Faults {
		if f := &r.Faults[i]; r.Replaces[i] && f.Kind == "crash" && matches(f) {
			return true
		}
	}
	return false
}

func (r *reader) reboots() {
	reboots := func(f *scenario.Fault) bool { return f.Reboot > 0 }
	keepsClock := func(f *scenario.Fault) bool { return f.Reboot == 0 }
	r.Model.Reboots = r.replacesCrash(reboots) && !r.replacesCrash(keepsClock) // the adversary reboots all nodes or none
}

func (r *reader) clientCrashes() {
	r.Model.CrashClients = r.replacesCrash(r.hitsClients)
	r.Model.SparesClients = r.replacesCrash(func(f *scenario.Fault) bool { return !r.hitsClients(f) })
}

func (r *reader) hitsClients(f *scenario.Fault) bool { return HitsClients(r.Scenario, f) }

// The faults of clocks, and pauses. A protocol may rely on the longest pause or step that a scenario can have.

func (r *reader) pauses() {
	isReplaceable := func(f *scenario.Fault) bool {
		return f.Kind == "pause" && isRecurring(f) && !NamesNodes(f) && longest(f.Down.Dist) == adversary.Unbounded
	}
	hasOthers := slices.ContainsFunc(r.Faults, func(f scenario.Fault) bool {
		return (f.Kind == "pause" || faultkind.TakesDown(f.Kind)) && !hasFixedTargets(&f)
	})
	if !LimitsFaulty(r.Scenario) && !hasOthers && r.replace(isReplaceable) != nil {
		r.Model.Also |= adversary.Pauses
	}
}

func isRandomStep(f *scenario.Fault, kind string) bool {
	return f.Kind == kind && f.Up != nil && f.By != nil && !NamesNodes(f)
}

func (r *reader) jumps() {
	for _, f := range r.replace(func(f *scenario.Fault) bool { return isRandomStep(f, "clock-step") }) {
		r.Model.BoundedClocks = false
		r.Model.Scope.LongestJump = max(r.Model.Scope.LongestJump, longest(f.By.Dist))
	}
}

func (r *reader) wallSteps() {
	isReplaceable := func(f *scenario.Fault) bool {
		return isRandomStep(f, "wall-step") && math.IsInf(f.By.Dist.Quantile(0), -1) && math.IsInf(f.By.Dist.Quantile(1), 1)
	}
	if r.assumed.MaxOffset == 0 && r.replace(isReplaceable) != nil {
		r.Model.Also |= adversary.WallSteps
	}
}

// The faults of disks, and lies.

// writesInFlight lets the adversary aim crashes at the writes that the scenario's disk has not finished.
func (r *reader) writesInFlight() {
	if latency := r.Disk.Latency; latency != nil && !r.Model.NoCrashes {
		r.Model.Also |= adversary.SlowWrites
		r.Model.Scope.Write = dist.Rounded(latency.Dist.Quantile(0.5))
	}
}

func (r *reader) lostDisks() {
	if r.mayRestart() && !r.Model.NoCrashes {
		r.allowFaulty(adversary.LostDisks, isRandomLostDisk)
	}
}

func (r *reader) lies() {
	r.allowFaulty(adversary.Lies, func(f *scenario.Fault) bool {
		return f.Kind == "lie" && f.How == "random" && isRecurring(f) && hasFixedTargets(f)
	})
}

// allowFaulty lets the adversary make servers faulty in one way. It keeps to the servers that all such faults may hit.
func (r *reader) allowFaulty(way adversary.Faults, matches func(*scenario.Fault) bool) {
	replaced := r.replace(matches)
	if replaced == nil {
		return
	}
	m := r.Model
	if !m.Also.Has(adversary.LostDisks | adversary.Lies) {
		for id := range sim.NodeID(m.Servers) {
			m.Scope.Faulty = append(m.Scope.Faulty, id)
		}
	}
	m.Also |= way
	m.Scope.Faulty = slices.DeleteFunc(m.Scope.Faulty, func(id sim.NodeID) bool {
		isHit := slices.ContainsFunc(replaced, func(f *scenario.Fault) bool { return r.hits(f, id) })
		return !isHit || slices.Contains(r.assumed.NeverCrash, id)
	})
	m.MaxFaulty = cmp.Or(r.assumed.MaxFaulty, len(m.Scope.Faulty))
	if LimitsFaulty(r.Scenario) { // a bound on the whole run keeps the budget at all times
		m.CrashesAreFaulty = true
		m.MaxFaulty = min(m.MaxFaulty, r.Budget.F)
	}
}

// hits reports whether a fault with fixed targets may hit a node. A fault that names none may hit any server.
func (r *reader) hits(f *scenario.Fault, id sim.NodeID) bool {
	targets := targetsOf(f)
	return targets == nil && int(id) < r.NodeCount() || slices.Contains(targets, id)
}

func isRecurring(f *scenario.Fault) bool { return f.Up != nil && f.Down != nil }

// targetsOf returns the nodes and roles that a fault names.
func targetsOf(f *scenario.Fault) []sim.NodeID {
	if f.Node != nil {
		return []sim.NodeID{f.Node.ID()}
	}
	return document.NodeIDs(f.Nodes)
}

// hasFixedTargets reports whether a fault names no role.
func hasFixedTargets(f *scenario.Fault) bool {
	return !slices.ContainsFunc(targetsOf(f), func(id sim.NodeID) bool { return id < 0 })
}

// NamesNodes reports whether a fault targets specific nodes.
func NamesNodes(f *scenario.Fault) bool {
	return f.Node != nil || f.Nodes != nil || f.From != nil || f.To != nil || f.Peers != nil || f.Trace != ""
}

// HitsClients reports whether a fault of a scenario names a client.
func HitsClients(s *scenario.Scenario, f *scenario.Fault) bool {
	return slices.ContainsFunc(targetsOf(f), func(id sim.NodeID) bool { return int(id) >= s.NodeCount() })
}

// longest returns the maximum of a distribution of durations, or adversary.Unbounded.
func longest(d dist.Dist) time.Duration { return dist.Rounded(d.Quantile(1)) }
