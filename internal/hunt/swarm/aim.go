package swarm

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/fault"
	"lightcone/sim"
)

// forAim identifies the random stream of AimedCrashes.
const forAim = 0x5b

// AimedCrashes returns crashes, each followed by a quick restart, that wait for the short windows in which a crash is
// most likely to expose a bug (see [fault.AimedCrash]). A hunt adds them to the faults sampled from the seed.
//
// About two in five seeds get such crashes. There are none if the scenario does not crash and restart nodes at random,
// if it fixes how long a node stays down, or if the settings are mild enough for progress to be checked.
func (s Settings) AimedCrashes(seed uint64) fault.Plan {
	r := sim.NewRand(seed, sim.ForStudy, forAim)
	nodes, end := s.crashable(), time.Duration(s.Scenario.Duration)
	if !r.Bool(0.4) || len(nodes) == 0 || s.Strain() < Stalling || s.Rigid() || s.attacked {
		return nil
	}
	budget := s.Scenario.Budget
	if budget != nil && budget.Healed != nil {
		end = min(end, time.Duration(*budget.Healed))
	}
	var from time.Duration
	if budget != nil {
		from = time.Duration(budget.From)
	}
	if end <= from {
		return nil
	}
	// As with other faults, each run concentrates on one kind of crash window. Half of the runs narrow that to one hash
	// bucket of those windows.
	windows := fault.CrashWindows()
	aim := fault.AimedCrash{Nodes: nodes, Window: windows[r.IntN(len(windows))], Classes: 2 << r.IntN(4)}
	aim.Class = r.IntN(aim.Classes)
	oneClass, count := r.Bool(0.5), 4<<r.IntN(4)
	var plan fault.Plan
	for range count {
		if !oneClass {
			aim.Class = r.IntN(aim.Classes)
		}
		aim.Steps = 0
		for more := aim.Window == fault.RoleChange || aim.Window == fault.StateReplaced; more && r.Bool(0.6); {
			aim.Steps++
		}
		aim.For = max(end/50>>r.IntN(12), 1)
		at := from + r.Duration(0, (end-from)*9/10)
		if budget != nil { // the node counts against the fault budget while the crash waits, so limit the wait
			aim.Within = max(end/20>>r.IntN(4), 1)
		}
		plan = append(plan, sim.At{Time: sim.Time(at), Action: aim})
	}
	slices.SortStableFunc(plan, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return plan
}

// crashable returns the nodes that the scenario, as written, crashes and restarts at random times. A fault on a role may hit any node.
func (s Settings) crashable() (nodes []sim.NodeID) {
	faults := s.space.scenario.Faults
	if s.space.scenario.samplesTargets() { // a crash of the nodes as written would make more nodes faulty than the user allows
		faults = s.Scenario.Faults
	}
	for id := range s.Scenario.NodeCount() {
		for _, f := range faults {
			named := slices.Clone(f.Nodes)
			if f.Node != nil {
				named = append(named, *f.Node)
			}
			hits := len(named) == 0 && f.Service == "" && f.Zone == ""
			for _, ref := range named {
				hits = hits || ref < 0 || int(ref) == id
			}
			if f.Kind == "crash" && f.Down != nil && hits {
				nodes = append(nodes, sim.NodeID(id))
				break
			}
		}
	}
	return nodes
}

// samplesTargets reports whether the swarm section chooses the nodes of a fault.
func (s written) samplesTargets() bool { return slices.ContainsFunc(s.held[len(s.set):], isTarget) }

// isTarget reports whether a path names the nodes of a fault.
func isTarget(path []document.Step) bool {
	return len(path) > 2 && path[0].Name == "faults" && (path[2].Name == "nodes" || path[2].Name == "node")
}
