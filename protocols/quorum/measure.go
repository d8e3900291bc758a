package quorum

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Counts holds a server's counters since it last started.
type Counts struct {
	Gets, Puts     int // answered OK
	Unavailable    int // requests that the server could not serve
	Uncertain      int // writes that may or may not take effect
	Repaired       int // entries updated by read repair
	HintsKept      int // versions stored for another server
	HintsDelivered int // hints that reached their server
	Siblings       int // gets that found more than one version
	Syncs          int // Merkle tree comparisons started
	Compared       int // Merkle tree nodes sent
	Exchanged      int // entries that anti-entropy sent
	Mended         int // entries that anti-entropy changed
	Collected      int // tombstones collected
}

// Add adds d to c.
func (c *Counts) Add(d Counts) {
	c.Gets += d.Gets
	c.Puts += d.Puts
	c.Unavailable += d.Unavailable
	c.Uncertain += d.Uncertain
	c.Repaired += d.Repaired
	c.HintsKept += d.HintsKept
	c.HintsDelivered += d.HintsDelivered
	c.Siblings += d.Siblings
	c.Syncs += d.Syncs
	c.Compared += d.Compared
	c.Exchanged += d.Exchanged
	c.Mended += d.Mended
	c.Collected += d.Collected
}

// countedBy returns a server's counters since it started. ok is false if p is not a server.
func countedBy(p sim.Process) (c Counts, ok bool) {
	if s, ok := p.(server); ok {
		return s.core().Counts, true
	}
	return Counts{}, false
}

// CountsOf sums the counters of the servers that are up.
func CountsOf(v sim.View) Counts {
	var c Counts
	for id := range sim.NodeID(v.Nodes()) {
		if r := replicaOn(v, id); r != nil {
			c.Add(r.Counts)
		}
	}
	return c
}

// Counting returns a declare.Counting that sums the servers' Counts over all incarnations, and reports the given
// metrics.
func Counting(measures func(*declare.Period[Counts]) []declare.Measure) declare.Counting[Counts] {
	return declare.Counting[Counts]{Measures: measures, Add: func(sum *Counts, l declare.Life) {
		if c, ok := countedBy(l.Process); ok {
			sum.Add(c)
		}
	}}
}

// measures returns the metrics of a Dynamo store for the measured period.
func measures(p *declare.Period[Counts]) []declare.Measure {
	// A sync is one round of anti-entropy. p holds the counters at the start and the end of the period.
	syncs := p.End.Syncs - p.Start.Syncs
	exchanged := p.End.Exchanged - p.Start.Exchanged
	perSync := declare.Ratio("entries per sync", "entries", float64(exchanged), float64(syncs))
	perSync.N = max(syncs, 1) // the mean's sample size, which is at least 1 as in declare.Share
	return []declare.Measure{
		p.Count("replicas repaired", "entries", func(c *Counts) int { return c.Repaired }),
		p.Count("hints kept", "hints", func(c *Counts) int { return c.HintsKept }),
		p.Count("hints delivered", "hints", func(c *Counts) int { return c.HintsDelivered }),
		p.Count("reads with siblings", "reads", func(c *Counts) int { return c.Siblings }),
		p.Count("hashes compared", "hashes", func(c *Counts) int { return c.Compared }),
		p.Count("entries exchanged", "entries", func(c *Counts) int { return c.Exchanged }),
		perSync,
		p.Count("tombstones collected", "tombstones", func(c *Counts) int { return c.Collected }),
		Divergence(p.View),
	}
}

// Divergence measures how many keys differ between the running replicas at the end. It describes a state and is not
// a counter.
func Divergence(v sim.View) declare.Measure {
	return declare.Count("entries that differ", "entries", Diverged(v))
}
