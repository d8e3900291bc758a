package quorum

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Serving reports whether a read and a write of any key, sent to the right server now, would be answered if nothing
// changed. That requires a server that is connected in both directions to a read and a write quorum for every key. With
// Sloppy, the next reachable servers replace unreachable replicas, if their turn comes before the timeout. With Narrow,
// every quorum that the server may pick must respond.
func (c Config) Serving(v sim.View) bool {
	for id := range sim.NodeID(c.Servers) {
		if c.ServesAt(v, id) {
			return true
		}
	}
	return false
}

// ServesAt is like [Config.Serving], for requests that are sent to the given server.
func (c Config) ServesAt(v sim.View, id sim.NodeID) bool {
	if !v.Works(id) {
		return false
	}
	c = c.withDefaults()
	o := c.outlookAt(v, id)
	leaves := o.ring.distinctLeaves(v)
	for keyRange := range o.ring.ranges {
		if !o.servesRange(keyRange, leaves) {
			return false
		}
	}
	return true
}

// outlookAt returns the outlook of a coordinator, without a key yet. The configuration must have its defaults.
func (c *Config) outlookAt(v sim.View, coordinator sim.NodeID) outlook {
	return outlook{v: v, cfg: c, ring: c.ring(), coordinator: coordinator}
}

// servesRange reports whether every get and put in the first leaves of a key range would succeed.
func (o outlook) servesRange(keyRange, leaves int) bool {
	for leaf := range leaves {
		o.at = place{keyRange, leaf}
		if !o.chances().canReadAndWrite() {
			return false
		}
	}
	return true
}

// Serving reports whether any client's read and write, sent to the right server now, would be answered if nothing
// changed. Some server must be connected in both directions to a read and a write quorum. So must every server to which
// a client's writes are bound: server 0 with SingleWriter, and the clients' homes with Home. Without clients, every
// server counts as a home.
func (c ABDConfig) Serving(v sim.View) bool {
	for id := range sim.NodeID(c.Servers) {
		if c.ServesAt(v, id) {
			return true
		}
	}
	return false
}

// ServesAt is like [ABDConfig.Serving], for requests that are sent to the given server. With Home, that includes the
// writes that the server redirects.
func (c ABDConfig) ServesAt(v sim.View, id sim.NodeID) bool {
	c = c.withDefaults()
	const isWritten = true
	for page := range c.ring().distinctLeaves(v) {
		if !c.chances(v, id, page, isWritten).canReadAndWrite() {
			return false
		}
	}
	return true
}

// explainOutage implements declare.Instance.Lacks. It explains why the service is down at the end of a run: cause is a
// few fixed words, and detail describes this run. The store has no failover, so the cause is always a missing quorum.
// With consistency levels by site, the cause names the sites in which the best-placed coordinator reaches too few
// replicas (its gaps).
func (c Config) explainOutage(v sim.View) (cause, detail string) {
	c = c.withDefaults()
	gaps := c.smallestGaps(v)
	var sites []string
	for _, g := range gaps {
		if g.site != "" && !slices.Contains(sites, g.site) {
			sites = append(sites, g.site)
		}
	}
	if sites == nil {
		return "no quorum", "for " + c.stoppedKeys(v) + ", no server reaches enough replicas to both read and write"
	}
	first := gaps[slices.IndexFunc(gaps, func(g gap) bool { return g.site != "" })]
	return "no quorum in " + prose.And(sites), first.String()
}

// stoppedKeys names the keys that no server can both read and write, as in "2 of the 5 key ranges".
func (c Config) stoppedKeys(v sim.View) string {
	r := c.ring()
	isServed := func(keyRange int) bool {
		for id := range sim.NodeID(c.Servers) {
			if c.outlookAt(v, id).servesRange(keyRange, r.distinctLeaves(v)) {
				return true
			}
		}
		return false
	}
	stopped := 0
	for keyRange := range r.ranges {
		if !isServed(keyRange) {
			stopped++
		}
	}
	switch stopped {
	case 0: // the clients reach none of those servers
		return "some keys"
	case r.ranges:
		return "all keys"
	}
	return fmt.Sprintf("%d of the %d key ranges", stopped, r.ranges)
}

// gap is a group of replicas in which a coordinator reaches fewer than a read or a write needs.
type gap struct {
	group
	coordinator sim.NodeID
	operation   string
	level       level
	reached     int
}

func (g gap) String() string {
	return fmt.Sprintf("a %s at %v needs %d of the %s in %s, and %v can use %d",
		g.operation, g.level, g.needed, prose.Count(g.replicas.Len(), "replica"), g.site, g.coordinator, g.reached)
}

// smallestGaps returns the gaps (the groups with too few reachable replicas) of the running server that misses the
// fewest replicas. It returns nil if some running server has no gap, and without levels by site.
func (c Config) smallestGaps(v sim.View) (smallest []gap) {
	if c.bySite == nil {
		return nil
	}
	for id := range sim.NodeID(c.Servers) {
		if !v.Works(id) {
			continue
		}
		gaps := c.gapsOf(v, id)
		if gaps == nil {
			return nil
		}
		if smallest == nil || shortfall(gaps) < shortfall(smallest) {
			smallest = gaps
		}
	}
	return smallest
}

// gapsOf returns, over all key ranges, the groups in which a coordinator reaches too few replicas for a read or a
// write.
func (c Config) gapsOf(v sim.View, id sim.NodeID) (gaps []gap) {
	check := func(operation string, r requirement, usable Set) {
		for _, g := range r.groups {
			if missing := g.missing(usable); missing > 0 {
				gaps = append(gaps, gap{group: g, coordinator: id, operation: operation, level: r.level, reached: g.needed - missing})
			}
		}
	}
	o := c.outlookAt(v, id)
	for keyRange := range o.ring.ranges {
		readable := firstN(o.ring.replicas)
		for leaf := range o.ring.distinctLeaves(v) {
			o.at = place{keyRange, leaf}
			readable &= o.respondingReplicas(queryPhase)
		}
		system := c.bySite.at(keyRange, id)
		check("read", system.read, readable)
		check("write", system.write, o.respondingReplicas(storePhase))
	}
	return gaps
}

// shortfall returns the total number of replicas that are missing in the gaps.
func shortfall(gaps []gap) (replicas int) {
	for _, g := range gaps {
		replicas += g.needed - g.reached
	}
	return replicas
}
