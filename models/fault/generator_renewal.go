package fault

import (
	"cmp"
	"iter"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Renewal makes each of its nodes alternate between healthy and faulty, as independent alternating renewal processes.
// In the long run, a node is healthy for a fraction E[Up] / (E[Up] + E[Down]) of the time. For crashes, that is its
// availability, MTTF / (MTTF + MTTR) (Cox, Renewal Theory, 1962, chapter 7). Each node has its own random streams, so
// adding or removing a node does not affect the others.
//
// With DiskOld, each backup follows a restore, so a node returns to the same disk every time, unless a sim.Backup comes between.
type Renewal struct {
	Name  string       // default: the name of the kind
	Kind  Kind         // the fault to inject; with DiskOld, the disk is backed up at the start of each healthy period
	Nodes []sim.NodeID // nil means all nodes
	Up    dist.Dist    // time to failure, in ns, from the last repair or the start of the window
	Down  dist.Dist    // time to repair, in ns; nil for Stop

	Degree Degree // the severity, for kinds that have one

	// Effects applies to Midway: the number of effects before the crash is uniform from 0 to Effects.
	Effects int

	// Crews is the number of nodes that can be repaired at once. Failed nodes queue for a crew, first come, first
	// served, and the time to repair starts when the crew arrives. Zero means one crew per node.
	Crews int
}

// Validate reports every problem with the generator.
func (l Renewal) Validate(nodes int) error {
	p := problems{subject: "Renewal"}
	p.name(l.Name)
	if l.Kind.form() == nil {
		p.add("Kind is %v, want one of %s", l.Kind, kindsText())
	}
	if l.Kind.isCut() && nodes < 2 {
		p.add("Kind is %v with %d node, want at least 2", l.Kind, nodes)
	}
	p.degree(l.Kind, l.Degree, nodes)
	p.nodes("Nodes", l.Nodes, nodes)
	p.time("Up", l.Up)
	if l.Kind != Stop {
		p.time("Down", l.Down)
	} else if l.Down != nil {
		p.add("Down is %v, want nil: a stopped node is never repaired", l.Down)
	}
	if l.Effects < 0 || l.Effects > 0 && l.Kind != Midway {
		// Only a Midway crash happens inside a handler, after some of its effects.
		p.add("Effects is %d, want 0 or more, and 0 unless Kind is midway", l.Effects)
	}
	if l.Crews < 0 || l.Crews > 0 && l.Kind == Stop {
		p.add("Crews is %d, want 0 or more, and 0 if Kind is stop", l.Crews)
	}
	return p.err()
}

// Outages yields each node's outages in the window w. A Stop is permanent, so a node has at most one. For the kind
// DiskOld, which restarts a node from a backup, it also yields a backup at the start of each healthy period.
func (l Renewal) Outages(w Window) iter.Seq[Outage] {
	if l.Crews > 0 { // failed nodes queue for a limited number of repair crews
		return l.outagesWithCrews(w)
	}
	return func(yield func(Outage) bool) {
		for _, node := range w.targets(l.Nodes) {
			detailRand := w.Rand(uint64(node), forDetails)
			if !l.yieldBackup(w, node, w.From, yield) {
				return
			}
			for period := range w.periods(l.Up, l.Down, uint64(node)) {
				act := l.action(w, node, period.number, &detailRand)
				if l.Kind == Stop {
					period.to = sim.Never
				}
				if !yield(Outage{From: period.from, To: period.to, Action: act}) {
					return
				}
				if !l.yieldBackup(w, node, period.to, yield) {
					return
				}
				if l.Kind == Stop {
					break
				}
			}
		}
	}
}

// action returns a node's k-th fault. It samples from detailRand how many of a handler's effects precede a Midway crash.
func (l Renewal) action(w Window, node sim.NodeID, k int, detailRand *sim.Rand) sim.Action {
	return l.Kind.action(node, w.population(node), w.faultName(node, k), detailRand.IntN(l.Effects+1), l.Degree)
}

// yieldBackup yields a backup of the node's disk at the start of a healthy period, if the kind is DiskOld. The node's
// next failure restores that backup. It returns false if yield returned false.
func (l Renewal) yieldBackup(w Window, node sim.NodeID, at sim.Time, yield func(Outage) bool) bool {
	if l.Kind != DiskOld || at >= w.Until {
		return true
	}
	return yield(Outage{From: at, To: at, Action: sim.Backup{Node: node}})
}

// label returns the generator's name, which keys its random streams.
func (l Renewal) label() string { return cmp.Or(l.Name, l.Kind.String()) }
