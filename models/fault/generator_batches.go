package fault

import (
	"cmp"
	"iter"
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Batches generates node failures, some of which hit several nodes at once, as Schroeder and Gibson observed in the Los
// Alamos failure records (DSN 2006). It does not model the cause. Failures arrive as a renewal process. Each one hits
// one or more randomly chosen nodes, and each node has its own repair time.
type Batches struct {
	Name   string       // default: batch
	Kind   Kind         // the fault to inject on each node; any kind but Stop
	Degree Degree       // the severity, for kinds that have one
	Nodes  []sim.NodeID // nil means all nodes
	Share  float64      // the fraction of node failures that occur in batches
	Size   int          // the largest batch, at most the number of nodes; sizes are uniform from 2 to Size
	Every  dist.Dist    // time between failures or batches, in ns
	Down   dist.Dist    // time to repair a node, in ns
}

// Validate reports every problem with the generator.
func (l Batches) Validate(nodes int) error {
	p := problems{subject: "Batches"}
	p.name(l.Name)
	p.kind(l.Kind, l.Degree, nodes)
	p.nodes("Nodes", l.Nodes, nodes)
	p.probability("Share", l.Share)
	maxSize := nodes
	if l.Nodes != nil {
		maxSize = len(l.Nodes)
	}
	if l.Size < 2 || l.Size > maxSize {
		p.add("Size is %d, want 2 to %d", l.Size, maxSize)
	}
	p.time("Every", l.Every)
	p.time("Down", l.Down)
	return p.err()
}

// Outages yields the failures that start in the window w, in time order. Each failure event hits one random node or a
// batch, and each of those nodes has its own repair time. The random streams are keyed by the event's number, so one
// event's samples do not shift those of the next.
func (l Batches) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for event := range w.arrivals(l.Every, allNodes) {
			r := w.Rand(allNodes, forDetails, uint64(event.number))
			n := 1
			if r.Bool(l.batchProbability()) {
				n = 2 + r.IntN(l.Size-1) // uniform from 2 to Size
			}
			for _, id := range sampleNodes(w.targets(l.Nodes), n, &r) {
				downRand := w.Rand(uint64(id), forDown, uint64(event.number))
				o := Outage{From: event.from, To: sampleRepair(event.from, l.Down, &downRand)}
				o.Action = injection{kind: l.Kind, degree: l.Degree}.on(w, id, event.number)
				if !yield(o) {
					return
				}
			}
		}
	}
}

// batchProbability returns the probability p that a failure event hits several nodes at once. With the mean batch size
// m, an event causes on average m*p node failures in batches, and 1-p single ones. So p solves
// Share = m*p / (m*p + 1 - p).
func (l Batches) batchProbability() float64 {
	mean := (2 + float64(l.Size)) / 2
	return l.Share / (l.Share + float64(mean*(1-l.Share)))
}

// label returns the generator's name, which keys its random streams.
func (l Batches) label() string { return cmp.Or(l.Name, "batch") }

// sampleNodes samples n distinct nodes from a list, or all of them if there are fewer, and returns them sorted.
func sampleNodes(list []sim.NodeID, n int, r *sim.Rand) []sim.NodeID {
	list = slices.Clone(list)
	n = min(n, len(list))
	for i := range n { // the first n steps of a Fisher-Yates shuffle
		j := i + r.IntN(len(list)-i)
		list[i], list[j] = list[j], list[i]
	}
	return slices.Sorted(slices.Values(list[:n]))
}
