package fault

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"lightcone/sim"
)

// Rolling takes nodes out of service one batch at a time, as rolling maintenance does, and can repeat the round
// periodically. It uses no randomness.
type Rolling struct {
	Name   string // default: rolling
	Kind   Kind   // the fault to inject; any kind but Stop; a partitioning kind cuts off the batch as a group
	Degree Degree // the severity, for kinds that have one
	Nodes  []sim.NodeID
	Batch  int           // nodes per batch; 0 means 1
	At     sim.Time      // when the first batch goes out
	For    time.Duration // how long each batch is out
	Gap    time.Duration // time from the end of one batch to the start of the next
	Every  time.Duration // time between the starts of rounds; 0 means one round
}

// Validate reports every problem with the generator.
func (l Rolling) Validate(nodes int) error {
	p := problems{subject: "Rolling"}
	p.name(l.Name)
	p.kind(l.Kind, l.Degree, nodes)
	p.nodes("Nodes", l.Nodes, nodes)
	if l.Batch < 0 {
		p.add("Batch is %d, want 0 or more", l.Batch)
	}
	if l.At < 0 {
		p.add("At is %v, want 0 or later", l.At)
	}
	if l.For <= 0 {
		p.add("For is %v, want more than 0", l.For)
	}
	if l.Gap < 0 {
		p.add("Gap is %v, want 0 or more", l.Gap)
	}
	if round := l.round(nodes); l.Every != 0 && l.Every < round {
		p.add("Every is %v, want at least the length of a round, %v, or 0 for one round", l.Every, round)
	}
	return p.err()
}

// round returns the duration of one round, including the gap after its last batch.
func (l Rolling) round(nodes int) time.Duration {
	if l.Nodes != nil {
		nodes = len(l.Nodes)
	}
	batches := (nodes + l.batch() - 1) / l.batch()
	return time.Duration(batches) * (l.For + l.Gap)
}

// batch returns the number of nodes per batch, which is 1 by default.
func (l Rolling) batch() int { return max(l.Batch, 1) }

// Outages yields the outages of rolling maintenance that start in the window w. Each round takes the nodes out one batch
// after another, for l.For each and l.Gap apart. Rounds repeat with the period l.Every, or not at all if that is 0.
func (l Rolling) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		x := injection{kind: l.Kind, degree: l.Degree}
		k := 0 // numbers the batches of all rounds, so that each fault has its own name
		for start := l.At; start < w.Until; start = start.Add(l.Every) {
			at := start
			for batch := range slices.Chunk(w.targets(l.Nodes), l.batch()) {
				k++
				isInWindow := at >= w.From && at < w.Until
				for _, act := range x.onGroup(w, batch, failureTag(noCause, k)) {
					if isInWindow && !yield(Outage{From: at, To: at.Add(l.For), Action: act}) {
						return
					}
				}
				at = at.Add(l.For + l.Gap)
			}
			if l.Every == 0 {
				return
			}
		}
	}
}

// label returns the generator's name, which goes into the names of its faults.
func (l Rolling) label() string { return cmp.Or(l.Name, "rolling") }
