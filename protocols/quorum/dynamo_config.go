package quorum

import (
	"errors"
	"fmt"
	"time"

	"lightcone/sim"
)

// Versions selects how conflicts between versions of a key are resolved.
type Versions string

// The conflict resolution methods.
const (
	Wall   Versions = "wall"   // last write wins, by the coordinator's wall clock
	Hybrid Versions = "hybrid" // last write wins, by the coordinators' hybrid clocks
	Vector Versions = "vector" // version vectors: concurrent writes are all kept, as siblings
)

// Config configures a Dynamo-style store. The field comments give the meaning of zero values.
type Config struct {
	Servers int    // at most 63; the servers are nodes 0 to Servers-1
	Quorums System // over positions in a preference list; its Size is N, the number of replicas per key

	Versions   Versions      // default Wall
	Resolution time.Duration // resolution of the wall clocks that stamp writes; default 1 ns

	// Narrow contacts only as many replicas as a quorum needs, chosen at random, instead of all N. These are the
	// non-expanding quorums of the k-staleness formula in Bailis et al., section 3.1. It requires a Threshold.
	Narrow bool
	Repair bool // read repair: update the stale replicas that a read finds

	Sloppy      bool          // sloppy quorums: stand-ins count, so a quorum comes from the first N servers that respond
	HandOff     time.Duration // time without a response after which the next server stores the write as a hint; 0 means never
	HintEvery   time.Duration // how often a silent replica is offered its first hints; required with HandOff
	SyncEvery   time.Duration // how often a server compares its Merkle trees with another's; 0 means never
	Leaves      int           // leaves per Merkle tree, a power of 2; default 16
	Grace       time.Duration // age at which a tombstone is collected; 0 means never. All older versions must be gone by then
	CollectTick time.Duration // how often to look for such tombstones; default Grace/2, and at least 1 ms
	Timeout     time.Duration // how long a coordinator waits for replicas; default 1 s
	Bug         Bug           // empty for none

	// bySite is nil unless Params has a level by site. It then defines the quorums, and Quorums only gives their Size.
	bySite *bySite
	// placed is nil unless the places in Params change the preference lists.
	placed *placement
}

// Validate reports every problem with the configuration.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("quorum: Config."+format, args...)) }
	if c.Servers < 1 || c.Servers > maxReplicas {
		bad("Servers is %d, want 1 to %d", c.Servers, maxReplicas)
	}
	switch {
	case c.Quorums == nil:
		bad("Quorums is nil, want a System")
	case c.Quorums.Validate() != nil:
		errs = append(errs, c.Quorums.Validate())
	case c.Quorums.Size() > c.Servers:
		bad("Quorums has %d replicas, want at most Servers, which is %d", c.Quorums.Size(), c.Servers)
	}
	switch c.Versions {
	case "", Wall, Hybrid, Vector:
	default:
		bad("Versions is %q, want %q, %q or %q", c.Versions, Wall, Hybrid, Vector)
	}
	if _, ok := c.Quorums.(Threshold); c.Narrow && !ok {
		bad("Narrow is set with a %T, want a Threshold", c.Quorums)
	}
	if c.Sloppy && c.HandOff == 0 {
		bad("Sloppy is set and HandOff is 0, want a time after which servers stand in")
	}
	if c.HandOff > 0 && c.HintEvery <= 0 {
		bad("HintEvery is %v, want more than 0 with HandOff", c.HintEvery)
	}
	isPowerOfTwoOrZero := c.Leaves&(c.Leaves-1) == 0
	if c.Leaves < 0 || !isPowerOfTwoOrZero {
		bad("Leaves is %d, want a power of 2, or 0 for %d", c.Leaves, defaultLeaves)
	}
	for _, d := range []struct {
		name  string
		value time.Duration
	}{
		{"Resolution", c.Resolution}, {"HandOff", c.HandOff}, {"HintEvery", c.HintEvery}, {"SyncEvery", c.SyncEvery},
		{"Grace", c.Grace}, {"Timeout", c.Timeout}, {"CollectTick", c.CollectTick},
	} {
		if d.value < 0 {
			bad("%s is %v, want 0 or more", d.name, d.value)
		}
	}
	return errors.Join(append(errs, c.Bug.validate("Config", dynamoBugs))...)
}

const (
	defaultLeaves  = 16
	defaultTimeout = time.Second
	minCollectTick = time.Millisecond // a tiny Grace must not fill the run with timers
)

// withDefaults returns the configuration with its zero fields filled in.
func (c Config) withDefaults() Config {
	if c.Versions == "" {
		c.Versions = Wall
	}
	if c.Leaves == 0 {
		c.Leaves = defaultLeaves
	}
	if c.Timeout == 0 {
		c.Timeout = defaultTimeout
	}
	if c.Resolution == 0 {
		c.Resolution = time.Nanosecond
	}
	if c.CollectTick == 0 {
		c.CollectTick = max(c.Grace/2, minCollectTick)
	}
	if c.Bug == CollectEarly { // tombstones vanish while older versions may still be in flight
		c.Grace = c.Timeout / 4
		c.CollectTick = c.Timeout / 4
	}
	return c
}

// ring returns the ring, which has one key range for each server.
func (c Config) ring() ring {
	return ring{servers: c.Servers, replicas: c.Quorums.Size(), ranges: c.Servers, leaves: c.Leaves, placed: c.placed}
}

// Fresh reports whether this configuration rules out stale reads: every read quorum intersects every write quorum, and
// no server stands in for another. A read is stale if it misses a write that was acknowledged before the read began.
func (c Config) Fresh() bool {
	return c.Grace == 0 && c.readsMeetWrites() // with Grace, a tombstone may have been collected
}

// hasStandIns reports whether a server that is no replica of a key can count toward its quorums.
func (c Config) hasStandIns() bool { return c.Sloppy && c.Quorums.Size() < c.Servers }

// readsMeetWrites reports whether every read asks some server that has each acknowledged write.
func (c Config) readsMeetWrites() bool {
	switch {
	case c.hasStandIns(): // a stand-in may lack the write
		return false
	case c.bySite != nil: // consistency levels by site, such as local-quorum
		return c.bySite.intersects()
	case !canDecideIntersection(c.Quorums):
		return false
	}
	intersects, _ := intersects(c.Quorums)
	return intersects
}

// Replicas returns the servers that store a key, in preference-list order.
func (c Config) Replicas(key string) []sim.NodeID {
	r := c.withDefaults().ring()
	ids := make([]sim.NodeID, c.Quorums.Size())
	for i := range ids {
		ids[i] = r.server(r.place(key).keyRange, i)
	}
	return ids
}
