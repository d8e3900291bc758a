package quorum

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"lightcone/sim"
)

// The consistency levels that count replicas by site, as in Cassandra. A request's local site is that of its coordinator.
const (
	localOne    = "local-one"    // one replica in the local site
	localQuorum = "local-quorum" // a majority of the replicas in the local site
	eachQuorum  = "each-quorum"  // a majority of the replicas in every site
)

// level says how many responses a read or a write needs.
type level struct {
	name  string // a level by site, or "" for a plain count
	count int    // without a name: this many replicas, in any sites
}

func (l level) String() string {
	if l.name == "" {
		return strconv.Itoa(l.count)
	}
	return l.name
}

// group is a set of replicas of which a quorum must contain a certain number.
type group struct {
	site     string // "" for the replicas of all sites
	replicas Set
	needed   int
}

// missing returns how many more of the group's replicas must respond.
func (g group) missing(responded Set) int { return max(0, g.needed-(responded&g.replicas).Len()) }

// requirement is a level as it applies to one key range and one coordinator. Its groups are disjoint.
type requirement struct {
	level  level
	groups []group
}

// requirement translates a consistency level into groups of replicas, each with the number of responses that it needs.
// sites has one group for each site, which needs a majority of that site's replicas. local is the index of the
// coordinator's site.
func (l level) requirement(sites []group, local int) requirement {
	r := requirement{level: l}
	switch l.name {
	case localOne:
		own := sites[local]
		own.needed = 1
		r.groups = []group{own}
	case localQuorum:
		r.groups = sites[local : local+1]
	case eachQuorum:
		r.groups = sites
	default: // a plain count, over all sites
		r.groups = []group{{replicas: replicasOf(sites), needed: l.count}}
	}
	return r
}

// replicasOf returns the union of the groups' replicas.
func replicasOf(groups []group) (replicas Set) {
	for _, g := range groups {
		replicas |= g.replicas
	}
	return replicas
}

// isMetBy reports whether enough replicas of every group have responded.
func (r requirement) isMetBy(responded Set) bool {
	return !slices.ContainsFunc(r.groups, func(g group) bool { return g.missing(responded) > 0 })
}

// minMembersIn returns the fewest replicas from s that any quorum must contain. These are the responses that are still
// missing when all replicas outside s have responded.
func (r requirement) minMembersIn(s Set) int {
	outside := ^s
	n := 0
	for _, g := range r.groups {
		n += g.missing(outside)
	}
	return n
}

// siteSystem is the System of one key range, for the coordinators of one site.
type siteSystem struct {
	size        int
	read, write requirement
}

func (s *siteSystem) Size() int        { return s.size }
func (s *siteSystem) Read(x Set) bool  { return s.read.isMetBy(x) }
func (s *siteSystem) Write(x Set) bool { return s.write.isMetBy(x) }
func (s *siteSystem) Validate() error  { return nil } // see Params.validateLevels

// bySite holds the quorum systems of a store that has a level by site. A single System cannot describe them, since it
// knows no coordinator, and the sites of its positions rotate with the key. A bySite is immutable.
type bySite struct {
	siteOf  []int          // by server: an index into sites
	sites   []string       // in the order of the servers
	systems [][]siteSystem // by range, and then by the coordinator's site
}

// newBySite returns the quorum systems for the given read and write levels: one for each key range of the ring and each
// site of a coordinator. The servers are assigned to the given sites round robin.
func newBySite(r ring, sites []string, read, write level) *bySite {
	b := &bySite{}
	for server := range r.servers {
		site := sites[server%len(sites)]
		if !slices.Contains(b.sites, site) {
			b.sites = append(b.sites, site)
		}
		b.siteOf = append(b.siteOf, slices.Index(b.sites, site))
	}
	for keyRange := range r.ranges {
		majorities := b.majorities(r, keyRange)
		systems := make([]siteSystem, len(b.sites))
		for local := range systems {
			systems[local] = siteSystem{
				size:  r.replicas,
				read:  read.requirement(majorities, local),
				write: write.requirement(majorities, local),
			}
		}
		b.systems = append(b.systems, systems)
	}
	return b
}

// majorities returns a group for each site: the site's replicas of a key range, of which a majority is needed.
func (b *bySite) majorities(r ring, keyRange int) []group {
	groups := make([]group, len(b.sites))
	for i := range r.replicas {
		g := &groups[b.siteOf[r.server(keyRange, i)]]
		g.replicas = g.replicas.With(i)
	}
	for i := range groups {
		groups[i].site = b.sites[i]
		groups[i].needed = groups[i].replicas.Len()/2 + 1
	}
	return groups
}

// at returns the quorum system that a coordinator uses for a key range.
func (b *bySite) at(keyRange int, coordinator sim.NodeID) *siteSystem {
	return &b.systems[keyRange][b.siteOf[coordinator]]
}

// intersects reports whether every read quorum intersects every write quorum, whichever sites coordinate the two.
func (b *bySite) intersects() bool {
	for _, systems := range b.systems {
		for _, reader := range systems {
			for _, writer := range systems {
				if !mustIntersect(reader.read, writer.write, firstN(reader.size)) {
					return false
				}
			}
		}
	}
	return true
}

// allSystems returns the system of each key range for each site of a coordinator.
func (b *bySite) allSystems() (all []System) {
	for _, systems := range b.systems {
		for i := range systems {
			all = append(all, &systems[i])
		}
	}
	return all
}

// mustIntersect reports whether every read quorum intersects every write quorum. By the pigeonhole principle they do
// if, in some set of replicas, the two together need more than the set has. Each group is one site or all replicas, so
// only those sets need to be tried.
func mustIntersect(read, write requirement, replicas Set) bool {
	isTooSmall := func(s Set) bool { return read.minMembersIn(s)+write.minMembersIn(s) > s.Len() }
	isCrowded := func(g group) bool { return isTooSmall(g.replicas) }
	return isTooSmall(replicas) || slices.ContainsFunc(read.groups, isCrowded) || slices.ContainsFunc(write.groups, isCrowded)
}

// system returns the quorum system that a coordinator uses for a key range.
func (c *Config) system(keyRange int, coordinator sim.NodeID) System {
	if c.bySite != nil {
		return c.bySite.at(keyRange, coordinator)
	}
	if w, ok := c.Quorums.(Weighted); ok && w.Size() == c.Servers {
		return serverVotes{Weighted: w, first: keyRange}
	}
	return c.Quorums
}

// readFrom returns the replicas to which a coordinator sends a read. A read at a local level stays in its site.
func (c *Config) readFrom(keyRange int, coordinator sim.NodeID) Set {
	if c.bySite == nil {
		return firstN(c.Quorums.Size())
	}
	return replicasOf(c.bySite.at(keyRange, coordinator).read.groups)
}

// hasLevels reports whether reads or writes use a consistency level by site.
func (p Params) hasLevels() bool { return p.ReadLevel != "" || p.WriteLevel != "" }

// readLevel returns the level for reads: ReadLevel if it is set, and otherwise the count Read.
func (p Params) readLevel() level { return level{p.ReadLevel, p.Read} }

// writeLevel returns the level for writes: WriteLevel if it is set, and otherwise the count Write.
func (p Params) writeLevel() level { return level{p.WriteLevel, p.Write} }

// validateLevels reports the parameters that cannot work with a consistency level that counts replicas by site, such as
// local-quorum.
func (p Params) validateLevels() error {
	if !p.hasLevels() {
		return nil
	}
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("quorum: "+format, args...)) }
	for _, name := range []string{p.ReadLevel, p.WriteLevel} {
		if !slices.Contains([]string{"", localOne, localQuorum, eachQuorum}, name) {
			bad("the level is %q, want %s, %s or %s", name, localOne, localQuorum, eachQuorum)
		}
	}
	name := p.ReadLevel // the level that the messages below mention
	if name == "" {
		name = p.WriteLevel
	}
	if len(p.Sites) == 0 || slices.Contains(p.Sites, "") {
		bad("%s needs the site of each server, want sites or regions in the scenario", name)
	}
	if len(p.Votes) > 0 {
		bad("%s counts replicas and not votes, want numbers for read and write, or no params.votes", name)
	}
	if p.Narrow {
		bad("%s sends each write to all replicas, want --set params.narrow=false", name)
	}
	if p.Sloppy {
		bad("%s counts no stand-ins, which may be in another site, want --set params.sloppy=false; hand-off still stores hints", name)
	}
	return errors.Join(errs...)
}

// validate returns an error if some keys have no replica in a site, whose quorum they could then never reach.
func (b *bySite) validate(r ring) error {
	for keyRange := range r.ranges {
		for _, g := range b.majorities(r, keyRange) {
			if g.replicas == 0 {
				return fmt.Errorf("quorum: with %d replicas on %d servers, some keys have no replica in %s, "+
					"want one in every site for a level by site, as with --set params.replicas=%d", r.replicas, r.servers, g.site, r.servers)
			}
		}
	}
	return nil
}
