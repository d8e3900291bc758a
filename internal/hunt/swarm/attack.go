package swarm

import (
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/models/dist"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// attacks returns the choice between the scenario's random faults and those of the adversary.
func (s written) attacks() choice {
	// A protocol may rely on a fault's fixed time or length, and the adversary would overlap or shorten that fault.
	if s.System() != nil || s.Duration == 0 || s.anyRigid() || s.model(declare.Assumptions{}, s.Scenario) == nil {
		return oneOf()
	}
	return choice{planned: true, options: []option{mild(2).inFailovers(1).inContests(1), {weight: 1, strain: Stalling, attack: true}}}
}

// isReplaced reports whether the adversary takes the place of a fault.
func isReplaced(f scenario.Fault) bool {
	return isRandomCrash(f) || isRandomPartition(f) || isRandomClockStep(f)
}

func isRandomCrash(f scenario.Fault) bool {
	return f.Kind == "crash" && f.Up != nil && f.Down != nil && !slices.ContainsFunc(targetsOf(f), isRole)
}

func isRandomPartition(f scenario.Fault) bool {
	return f.Kind == "partition" && f.Up != nil && f.Down != nil && !namesNodes(f)
}

func isRandomClockStep(f scenario.Fault) bool {
	return f.Kind == "clock-step" && f.Up != nil && f.By != nil && !namesNodes(f)
}

// targetsOf returns the nodes and roles that a fault names. A fault that names none may hit any server.
func targetsOf(f scenario.Fault) (ids []sim.NodeID) {
	for _, ref := range f.Nodes {
		ids = append(ids, sim.NodeID(ref))
	}
	if f.Node != nil {
		ids = append(ids, sim.NodeID(*f.Node))
	}
	return ids
}

func isRole(id sim.NodeID) bool { return id < 0 }

func limitsFaulty(s *scenario.Scenario) bool { return s.Budget != nil && s.Budget.F > 0 }

// model returns what the adversary may do in a run of a sampled scenario, or nil.
func (s written) model(assumes declare.Assumptions, sampled *scenario.Scenario) *adversary.Model {
	m := &adversary.Model{Scope: &adversary.Scope{}}
	assumed := declared.Model(assumes)
	allowCrashes(m, assumed, sampled)
	s.allowNetworkFaults(m.Scope, assumed, sampled)
	for _, f := range sampled.Faults {
		if isRandomClockStep(f) && !assumed.BoundedClocks {
			m.Scope.LongestJump = max(m.Scope.LongestJump, longest(f.By.Dist))
		}
	}
	m.BoundedClocks = m.Scope.LongestJump == 0
	if b := sampled.Budget; b != nil {
		m.MaxDown = b.F
		m.Scope.Settle = time.Duration(b.Settle)
		m.Scope.From = sim.Time(b.From)
	}
	if m.NoCrashes && m.BoundedClocks && !m.Scope.Blocks && m.Scope.LongestHold == 0 {
		return nil
	}
	return m
}

// stopping lists the kinds of faults that take a node down. The adversary's restarts would end such a fault early.
var stopping = []string{"crash", "stop", "kill", "terminate", "upgrade", "disk-lost", "disk-old"}

// allowCrashes lets the adversary crash the servers that the scenario crashes and restarts at random.
func allowCrashes(m, assumed *adversary.Model, s *scenario.Scenario) {
	for id := range sim.NodeID(s.NodeCount()) {
		hits := func(f scenario.Fault) bool { return targetsOf(f) == nil || slices.Contains(targetsOf(f), id) }
		crashes := slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return isRandomCrash(f) && hits(f) })
		if !crashes || slices.Contains(assumed.NeverCrash, id) {
			m.NeverCrash = append(m.NeverCrash, id)
		}
	}
	stopsOtherwise := slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool {
		return slices.Contains(stopping, f.Kind) && !isRandomCrash(f)
	})
	excluded := assumed.NoCrashes || assumed.NoRestarts || assumed.CrashesAreFaulty
	m.NoCrashes = excluded || stopsOtherwise || s.Domains.MayFail() || len(m.NeverCrash) == s.NodeCount()
}

// allowNetworkFaults lets the adversary lose and hold messages as far as the scenario does.
func (s written) allowNetworkFaults(scope *adversary.Scope, assumed *adversary.Model, sampled *scenario.Scenario) {
	timely := sampled.Network.Timing != nil || assumed.MaxDelay > 0
	if timely || sampled.NodeCount() < 2 {
		return
	}
	// A variation that turns random losses or delays off does not forbid them, but the swarm section may.
	network := &s.Network
	if len(s.Swarm) > 0 {
		network = &sampled.Network
	}
	loses := network.Loss != nil && *network.Loss > 0
	partitions := slices.ContainsFunc(sampled.Faults, isRandomPartition)
	// The adversary's partitions may cut off any number of nodes.
	countsPartitions := limitsFaulty(sampled) && sampled.Budget.Of != "stopped"
	if !assumed.ReliableLinks {
		scope.Cuts = partitions && !countsPartitions
		scope.Blocks = scope.Cuts || loses
	}
	// If every message is delivered, the protocol may rely on the longest delay, to which a hold would add.
	ordered := sampled.Network.FIFO || assumed.FIFOLinks
	if late := network.Reorder; late != nil && late.Share > 0 && !ordered && scope.Blocks {
		scope.LongestHold = longest(late.By.Dist)
	}
}

// forLongest identifies the random stream of longest.
const forLongest = 0x5c

// longest returns a long value of a distribution, which may have no maximum.
func longest(d dist.Dist) time.Duration {
	r := sim.NewRand(0, sim.ForStudy, forLongest)
	var most time.Duration
	for range 32 {
		most = max(most, dist.Duration(d, &r))
	}
	return most
}
