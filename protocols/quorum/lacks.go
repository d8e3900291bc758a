package quorum

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// lacks implements declare.Instance.Lacks. The store has no failover, so only missing replicas can keep it from serving.
func (c Config) lacks(v sim.View) (cause, detail string) {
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
	isServed := func(span int) bool {
		for id := range sim.NodeID(c.Servers) {
			readable, writable := c.usableBy(v, r, span, id)
			if system := c.system(span, id); system.Read(readable) && system.Write(writable) {
				return true
			}
		}
		return false
	}
	stopped := 0
	for span := range r.ranges {
		if !isServed(span) {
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

// gap is a group in which a coordinator reaches too few replicas.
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

// smallestGaps returns the gaps of the running server that is closest to serving. It returns nil without levels by site.
func (c Config) smallestGaps(v sim.View) (smallest []gap) {
	if c.bySite == nil {
		return nil
	}
	for id := range sim.NodeID(c.Servers) {
		if !v.Works(id) {
			continue
		}
		if gaps := c.gapsOf(v, id); smallest == nil || shortfall(gaps) < shortfall(smallest) {
			smallest = gaps
		}
	}
	return smallest
}

// gapsOf returns a coordinator's gaps in all key ranges.
func (c Config) gapsOf(v sim.View, id sim.NodeID) (gaps []gap) {
	check := func(operation string, r requirement, usable Set) {
		for _, g := range r.groups {
			if missing := g.missing(usable); missing > 0 {
				gaps = append(gaps, gap{group: g, coordinator: id, operation: operation, level: r.level, reached: g.needed - missing})
			}
		}
	}
	r := c.ring()
	for span := range r.ranges {
		readable, writable := c.usableBy(v, r, span, id)
		system := c.bySite.at(span, id)
		check("read", system.read, readable)
		check("write", system.write, writable)
	}
	return gaps
}

func shortfall(gaps []gap) (replicas int) {
	for _, g := range gaps {
		replicas += g.needed - g.reached
	}
	return replicas
}
