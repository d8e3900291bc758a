package quorum

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Serving reports whether a read and a write of any key, sent to the right server now, would be answered if nothing
// changed. That requires a server that is connected in both directions to a read and a write quorum for every key. With
// Sloppy, the next reachable servers replace unreachable replicas.
func (c Config) Serving(v sim.View) bool {
	r := c.ring()
	for id := range sim.NodeID(c.Servers) {
		if v.Works(id) && c.hasAllQuorums(v, r, id) {
			return true
		}
	}
	return false
}

// ServesAt is like [Config.Serving], for requests that are sent to the given server.
func (c Config) ServesAt(v sim.View, id sim.NodeID) bool {
	return v.Works(id) && c.hasAllQuorums(v, c.ring(), id)
}

// hasAllQuorums reports whether a server reaches a read quorum and a write quorum of every key range.
func (c Config) hasAllQuorums(v sim.View, r ring, id sim.NodeID) bool {
	for keyRange := range r.ranges {
		if reads, writes := c.quorumsOf(v, r, keyRange, id); !reads || !writes {
			return false
		}
	}
	return true
}

// quorumsOf reports whether a server reaches a read quorum and a write quorum of a key range.
func (c Config) quorumsOf(v sim.View, r ring, keyRange int, id sim.NodeID) (reads, writes bool) {
	readable, writable := c.usableBy(v, r, keyRange, id)
	q := c.system(keyRange, id)
	return q.Read(readable), q.Write(writable)
}

// usableBy returns the replicas of a key range from which a server can read, and those to which it can write.
func (c Config) usableBy(v sim.View, r ring, keyRange int, id sim.NodeID) (readable, writable Set) {
	reached := func(server sim.NodeID) bool { return v.Reaches(id, server) }
	stores := func(server sim.NodeID) bool { return reached(server) && v.CanWrite(server) }
	return c.respondingReplicas(r, keyRange, reached), c.respondingReplicas(r, keyRange, stores)
}

// respondingReplicas returns the positions of a key range's replicas that respond. With sloppy quorums, it adds the
// silent ones for which a responding server can stand in.
func (c Config) respondingReplicas(r ring, keyRange int, responds func(sim.NodeID) bool) Set {
	var got Set
	spare := 0 // servers beyond the replicas that respond; each can stand in for one
	for i := range r.servers {
		switch reached := responds(r.server(keyRange, i)); {
		case reached && i < r.replicas:
			got = got.With(i)
		case reached && c.Sloppy:
			spare++
		}
	}
	for i := 0; i < r.replicas && spare > 0; i++ {
		if !got.Has(i) {
			got = got.With(i)
			spare--
		}
	}
	return got
}

// Serving reports whether any client's read and write, sent to the right server now, would be answered if nothing
// changed. Some server must be connected in both directions to a read and a write quorum. So must every server to which
// a client's writes are bound: server 0 with SingleWriter, and all servers with Home.
func (c ABDConfig) Serving(v sim.View) bool {
	c = c.withDefaults()
	some, all := false, true
	for id := range sim.NodeID(c.Servers) {
		can := c.hasBothQuorums(v, id)
		some = some || can
		all = all && can
	}
	switch {
	case c.Home:
		return all
	case c.SingleWriter:
		return some && c.hasBothQuorums(v, singleWriter)
	}
	return some
}

// ServesAt is like [ABDConfig.Serving], for requests that are sent to the given server. With Home, each server takes
// the writes of some clients, so all servers need their quorums.
func (c ABDConfig) ServesAt(v sim.View, id sim.NodeID) bool {
	if c.SingleWriter && id != singleWriter {
		return false
	}
	return c.withDefaults().hasBothQuorums(v, id) && (!c.Home || c.Serving(v))
}

// hasBothQuorums reports whether a server is running, and reaches a read quorum and a write quorum of servers whose
// disks work.
func (c ABDConfig) hasBothQuorums(v sim.View, id sim.NodeID) bool {
	if !v.Works(id) {
		return false
	}
	var got Set
	for other := range sim.NodeID(c.Servers) {
		if v.Reaches(id, other) && v.CanWrite(other) {
			got = got.With(int(other))
		}
	}
	return c.Quorums.Read(got) && c.Quorums.Write(got)
}

// explainOutage implements declare.Instance.Lacks. It explains why the service is down at the end of a run: cause is a
// few fixed words, and detail describes this run. The store has no failover, so the cause is always a missing quorum.
// With consistency levels by site, the cause names the sites in which the best-placed coordinator reaches too few
// replicas (its gaps).
func (c Config) explainOutage(v sim.View) (cause, detail string) {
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
			readable, writable := c.usableBy(v, r, keyRange, id)
			if system := c.system(keyRange, id); system.Read(readable) && system.Write(writable) {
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
// fewest replicas. It assumes that every running server has a gap. It returns nil without levels by site.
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
	r := c.ring()
	for keyRange := range r.ranges {
		readable, writable := c.usableBy(v, r, keyRange, id)
		system := c.bySite.at(keyRange, id)
		check("read", system.read, readable)
		check("write", system.write, writable)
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
