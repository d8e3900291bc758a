package quorum

import (
	"fmt"
	"strings"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// syncsPerPeer is how many anti-entropy periods to allow for each peer that a server can pick. Two given servers then
// fail to meet with a probability below e^-20.
const syncsPerPeer = 10

// Replication describes the replicas to the check convergence. Without anti-entropy, a replica that missed a write may
// stay behind forever, which violates that check.
func (c Config) Replication() *declare.Replication {
	c = c.withDefaults()
	repair := c.Timeout + syncsPerPeer*time.Duration(c.Servers-1)*c.SyncEvery
	if c.HandOff > 0 {
		repair += 2 * (c.HandOff + c.HintEvery) // a faulty clock may run at half speed
	}
	return &declare.Replication{Sets: c.ring().replicaSets, Repair: repair, MayDiffer: func(v sim.View) string {
		for id := range sim.NodeID(c.Servers) {
			if c.HandOff > 0 && !v.Works(id) {
				return fmt.Sprintf("%v is not running, and may hold hints", id)
			}
		}
		return busyDisk(v)
	}}
}

// Replication describes the replicas to the check convergence. ABD sends each write to all replicas but waits only for a
// quorum, so they must agree only if nothing was lost.
func (c ABDConfig) Replication() *declare.Replication {
	c = c.withDefaults()
	return &declare.Replication{Sets: c.ring().replicaSets, Repair: c.Timeout, MayDiffer: func(v sim.View) string {
		if stats := v.Stats(); stats.Lost() > 0 || stats.Crashes > 0 {
			return "after a crash or a lost message, ABD guarantees a value only on a write quorum; a later read or write of the key updates the rest"
		}
		return busyDisk(v)
	}}
}

// busyDisk names a server whose messages may still wait for its disk, or returns "".
func busyDisk(v sim.View) string {
	for id := range sim.NodeID(v.Nodes()) {
		if r := replicaOn(v, id); r != nil && r.flushing {
			return fmt.Sprintf("%v is still writing to its disk", id)
		}
	}
	return ""
}

// replicaSets returns the replicas of each key range, or a single set if every server stores every key.
func (r ring) replicaSets(v sim.View) []declare.ReplicaSet {
	if r.replicas == r.servers {
		return []declare.ReplicaSet{r.replicaSet(v, 0, r.ranges)}
	}
	var sets []declare.ReplicaSet
	for span := range r.ranges {
		sets = append(sets, r.replicaSet(v, span, span+1))
	}
	return sets
}

// replicaSet returns the set for the ranges from first to end-1, which must have the same replicas.
func (r ring) replicaSet(v sim.View, first, end int) declare.ReplicaSet {
	var set declare.ReplicaSet
	for i := range r.replicas {
		set.Nodes = append(set.Nodes, r.server(first, i))
	}
	set.State = func(id sim.NodeID) map[string]string {
		state := map[string]string{}
		for _, p := range replicaOn(v, id).pages[first*r.leaves : end*r.leaves] {
			for _, e := range p.entries {
				if !allDeleted(e.Versions) { // replicas collect tombstones at different times
					state[e.Key] = siblingValues(e.Versions)
				}
			}
		}
		return state
	}
	return set
}

// siblingValues lists the values of a key's versions: "A", or "A | B" if there are siblings.
func siblingValues(versions []Version) string {
	values := make([]string, len(versions))
	for i, v := range versions {
		values[i] = v.Value
		if v.Deleted {
			values[i] = "(deleted)"
		}
	}
	return strings.Join(values, " | ")
}
