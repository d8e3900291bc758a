package fault

import (
	"fmt"
	"iter"
	"math"
	"time"

	"lightcone/internal/stats/fnv1a"
	"lightcone/models/dist"
	"lightcone/sim"
)

// Window is the set of nodes and the period for which a [Law] generates outages.
type Window struct {
	Nodes       int
	From, Until sim.Time
	Label       string // the generator's name, unique within the model

	seed          uint64
	clients       int           // how many of the Nodes, at the end, are clients
	period        time.Duration // the period of an Every, or 0
	phases        *turns        // each node's offset within the period; a pointer, so that Window stays comparable
	sharesStreams bool          // all nodes share the same random streams, and so fail together
	startsAtFrom  bool          // the first turn of an Every comes at From
}

// Rand returns the generator's random stream with the given key, such as an entity, a purpose and a counter.
func (w Window) Rand(name ...uint64) sim.Rand {
	// The first part of the key is the entity. Without it, all entities get the same stream, and so fail together.
	if w.sharesStreams && len(name) > 0 {
		name = name[1:]
	}
	return sim.NewRand(w.seed, name...)
}

// together wraps a generator so that all of its nodes share random streams and fail at the same times.
type together struct{ Law }

// Outages yields the outages of the wrapped generator, with the same random streams for all its nodes.
func (l together) Outages(w Window) iter.Seq[Outage] {
	w.sharesStreams = true
	return l.Law.Outages(w)
}

// label returns the wrapped generator's name, which keys its random streams.
func (l together) label() string { return labelOf(l.Law) }

// starting wraps a generator so that it begins at a given time.
type starting struct {
	Law
	at sim.Time
}

// Outages yields the outages of the wrapped generator, in a window that begins no earlier than l.at. A periodic
// generator has its first turn right then.
func (l starting) Outages(w Window) iter.Seq[Outage] {
	w.From = min(max(w.From, l.at), w.Until)
	w.startsAtFrom = true
	return l.Law.Outages(w)
}

// label returns the wrapped generator's name, which keys its random streams.
func (l starting) label() string { return labelOf(l.Law) }

// faultName returns a unique name for a generator's k-th fault on a node, so that it can be healed by name. For a
// network-wide fault, node is sim.Nobody.
func (w Window) faultName(node sim.NodeID, k int) string {
	if node == sim.Nobody {
		return fmt.Sprintf("%s.%d", w.Label, k)
	}
	return fmt.Sprintf("%s.%v.%d", w.Label, node, k)
}

// targets returns the listed nodes, or all servers if the list is nil. A fault hits only the clients that it lists.
func (w Window) targets(listed []sim.NodeID) []sim.NodeID {
	if listed != nil {
		return listed
	}
	return allBut(w.Nodes - w.clients)
}

// population returns the number of nodes from which isolating the given node cuts it off. Clients still reach an isolated
// server or role, but an isolated client is cut off from the other clients too.
func (w Window) population(node sim.NodeID) int {
	servers := w.Nodes - w.clients
	if int(node) < servers || IsRole(node) {
		return servers
	}
	return w.Nodes
}

// outagePeriod is a period in which a node, a group of nodes or the network is faulty. Periods are numbered from 1.
type outagePeriod struct {
	number   int
	from, to sim.Time
}

// arrivals yields the times of one entity's renewal process, as periods without length. gap is the time between them.
func (w Window) arrivals(gap dist.Dist, entity uint64) iter.Seq[outagePeriod] {
	var noRepairTime dist.Dist
	return w.periods(gap, noRepairTime, entity)
}

// periods yields the outages of one entity (a node, a group of nodes or the network), alternating samples of the time
// to failure (up) and the time to repair (down). The two use separate random streams, so changing one distribution does
// not affect the other's samples. If down is nil, repairs are instantaneous.
func (w Window) periods(up, down dist.Dist, entity uint64) iter.Seq[outagePeriod] {
	return func(yield func(outagePeriod) bool) {
		upRand := w.Rand(entity, forUp)
		downRand := w.Rand(entity, forDown)
		// The loop starts from the previous outage. The window starts as if one had just ended.
		outage := outagePeriod{to: w.From}
		for {
			outage.number++
			if w.period > 0 { // the generator is wrapped in an Every, whose period replaces the time to failure
				outage.from = w.nextTurn(entity, outage)
			} else {
				outage.from = outage.to.Add(atLeast1ns(dist.Duration(up, &upRand)))
			}
			outage.to = outage.from
			if down != nil {
				outage.to = sampleRepair(outage.from, down, &downRand)
			}
			if outage.from >= w.Until || !yield(outage) {
				return
			}
		}
	}
}

// These keys distinguish a generator's random streams by purpose.
const (
	forUp uint64 = iota
	forDown
	forDetails
	forSwarm
	forReboots
	forTargets
)

// allNodes takes the place of a node ID in the key of a random stream that is not tied to any one node.
const allNodes = 1 << 32

// sampleRepair returns when a repair that starts at start is done. The result is always before sim.Never, which would
// mean a permanent fault that not even Model.Until ends.
func sampleRepair(start sim.Time, down dist.Dist, r *sim.Rand) sim.Time {
	end := start.Add(atLeast1ns(dist.Duration(down, r)))
	return min(end, sim.Never-1)
}

// atLeast1ns rounds a duration up to 1 ns, so that time always advances.
func atLeast1ns(d time.Duration) time.Duration { return max(d, 1) }

// maxSampledNanos limits a sampled clock step, or a mean time to repair, to about 146 years in either direction.
const maxSampledNanos = 1 << 62

// sampleSigned samples a duration that may be negative.
func sampleSigned(d dist.Dist, r *sim.Rand) time.Duration {
	return time.Duration(max(-maxSampledNanos, min(math.Round(d.Sample(r)), maxSampledNanos)))
}

// labeled is implemented by this package's fault generators to report their names. Any other generator is named "law".
type labeled interface{ label() string }

// windowFor returns w with its label and random seed set for the generator l, which is the nth one with that name in
// its model. The seed depends only on the run's seed and the label, not on the model's other generators.
func windowFor(l Law, nth int, seed uint64, w Window) Window {
	w.Label = labelOf(l)
	// Generators with the same label would share their streams, and so fail in step
	// (TestTwoGeneratorsOfOneNameAreIndependent). No Name may contain ~, so the suffix cannot clash with one.
	if nth > 1 {
		w.Label = fmt.Sprintf("%s~%d", w.Label, nth)
	}
	r := sim.NewRand(seed, fnv1a.Sum(w.Label))
	w.seed = r.Uint64()
	return w
}

// labelOf returns the name that keys a generator's random streams and names its faults. Changing a label changes what a
// seed means.
func labelOf(l Law) string {
	if l, ok := l.(labeled); ok {
		return l.label()
	}
	return "law"
}
