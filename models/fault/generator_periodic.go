package fault

import (
	"fmt"
	"iter"
	"math"
	"sort"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Every makes a generator hit each of its nodes once per period, ignoring the generator's time to failure. It models
// periodic events such as garbage collection and restarts for updates.
//
// Each node's offset within the period is sampled once. A constant time to failure would hit all nodes at the same
// instant, whereas Every staggers them: outages of average length do not overlap if the period has room for all of
// them. Adding or removing a node therefore changes the other nodes' offsets. An outage that lasts into its node's next
// turn replaces that turn. The groups of a [Tree] or of [Shocks] are not staggered: all fail at the start of each period.
type Every struct {
	Period time.Duration
	Law    Law // a generator from this package, without Crews
}

// Validate reports every problem with the period, and with the wrapped fault generator (Law).
func (l Every) Validate(nodes int) error {
	p := problems{subject: "Every"}
	if l.Period <= 0 {
		p.add("Period is %v, want more than 0", l.Period)
	}
	if r, ok := l.Law.(Renewal); ok && r.Crews > 0 {
		p.add("Law.Crews is %d, want 0: nodes that wait for a crew cannot keep to a period", r.Crews)
	}
	if l.Law == nil {
		p.add("Law is nil, want a fault generator")
	} else if err := l.Law.Validate(nodes); err != nil {
		p.errs = append(p.errs, fmt.Errorf("fault: Every.Law: %w", err))
	}
	return p.err()
}

// Outages yields the outages of the wrapped generator, once per period. It puts the period and each node's offset within
// it into the window, and Window.periods then uses them in place of the generator's time to failure.
func (l Every) Outages(w Window) iter.Seq[Outage] {
	w.period = l.Period
	w.phases = &turns{w.sampleOffsets(l.Law)}
	// If the scenario gives a start time, the first outage must come exactly then, so the smallest offset becomes 0.
	if w.startsAtFrom {
		entities, _ := w.periodicEntities(l.Law)
		w.phases.shiftToStart(entities)
	}
	return l.Law.Outages(w)
}

// label returns the wrapped generator's name, which keys its random streams.
func (l Every) label() string { return labelOf(l.Law) }

// sampleOffsets samples the offset within the period at which the generator l hits each entity: each node, or the
// network as a whole. The period is divided into one slot per entity. If an outage of mean length fits into a slot, the
// slots are dealt out in random order, and each offset leaves room for that outage within its slot. Otherwise, or if
// the entities are to fail together (sharesStreams), the offsets are uniform over the whole period.
func (w Window) sampleOffsets(l Law) map[uint64]time.Duration {
	entities, meanOutage := w.periodicEntities(l)
	slot := w.period / time.Duration(max(len(entities), 1))
	offsets := make(map[uint64]time.Duration, len(entities))
	if slot <= meanOutage || w.sharesStreams {
		for _, e := range entities {
			r := w.Rand(e, forUp)
			offsets[e] = time.Duration(r.Uint64N(uint64(w.period)))
		}
		return offsets
	}
	sortKeys := make(map[uint64]uint64, len(entities)) // sorting by random keys shuffles the entities
	for _, e := range entities {
		r := w.Rand(e, forUp)
		sortKeys[e] = r.Uint64()
		offsets[e] = time.Duration(r.Uint64N(uint64(slot - meanOutage)))
	}
	sort.SliceStable(entities, func(i, j int) bool { return sortKeys[entities[i]] < sortKeys[entities[j]] })
	for i, e := range entities {
		offsets[e] += time.Duration(i) * slot
	}
	return offsets
}

// periodicEntities returns the IDs of the nodes that the generator l hits, each of which needs its own offset within
// the period. Any generator that is not listed here counts as one entity, allNodes. meanOutage is the mean time to
// repair a node. It is 0 if the generator has none, as for clock steps, or is not listed, such as Batches.
func (w Window) periodicEntities(l Law) (entities []uint64, meanOutage time.Duration) {
	var nodes []sim.NodeID
	switch l := l.(type) {
	case Renewal:
		nodes = w.targets(l.Nodes)
		if l.Down != nil { // a permanent stop has no time to repair; Lying, below, always has one
			meanOutage = time.Duration(min(dist.Mean(l.Down), maxSampledNanos))
		}
	case WallSteps:
		nodes = w.targets(l.Nodes)
	case ClockSteps:
		nodes = w.targets(l.Nodes)
	case Asks:
		nodes = w.targets(l.Nodes)
	case Rots:
		nodes = w.targets(l.Nodes)
	case Lying:
		nodes = w.targets(l.Nodes)
		meanOutage = time.Duration(min(dist.Mean(l.Down), maxSampledNanos))
	default:
		return []uint64{allNodes}, 0 // such as a partition or a network disturbance
	}
	for _, id := range nodes {
		entities = append(entities, uint64(id))
	}
	return entities, meanOutage
}

// nextTurn returns when a periodic fault next hits the entity (a node or the whole network): the first time after the
// last outage that falls on the entity's offset within the period. last has that outage's times, but already the number
// of the next one, counting from 1.
func (w Window) nextTurn(entity uint64, last outagePeriod) sim.Time {
	first := w.From.Add(w.phases.offsets[entity])
	if last.number == 1 || last.to < first {
		return first
	}
	periodsPassed := last.to.Sub(first) / w.period
	return first.Add((periodsPassed + 1) * w.period)
}

// turns maps each node, or the whole network, to the offset within the period at which its periodic fault starts.
type turns struct{ offsets map[uint64]time.Duration }

// shiftToStart subtracts the smallest offset from the offsets of all entities, so that the earliest turn comes at the
// start of the period.
func (t *turns) shiftToStart(entities []uint64) {
	first := time.Duration(math.MaxInt64)
	for _, e := range entities {
		first = min(first, t.offsets[e])
	}
	for _, e := range entities {
		t.offsets[e] -= first
	}
}
