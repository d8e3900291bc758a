package quorum

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Diverged returns the number of keys on which the replicas that are up disagree.
func Diverged(v sim.View) int {
	keys := map[string]bool{}
	differences(v, func(_ sim.NodeID, e Entry, _ sim.NodeID, _ []Version) bool {
		keys[e.Key] = true
		return true
	})
	return len(keys)
}

// Converged returns nil if all servers are up and all replicas of every key have the same versions, and otherwise says
// why not. With Grace, it ignores a tombstone that a concurrent value hides.
func Converged(v sim.View) error {
	servers := 0 // the size of the cluster, which any running server knows
	for id := range sim.NodeID(v.Nodes()) {
		if r := replicaOn(v, id); r != nil {
			servers = r.servers
		}
	}
	if servers == 0 {
		return noServerUp{}
	}
	for id := range sim.NodeID(servers) {
		if replicaOn(v, id) == nil {
			return fmt.Errorf("%v is down", id)
		}
	}
	return firstDifference(v)
}

// noServerUp is the error of a check that had no replica to compare.
type noServerUp struct{}

func (noServerUp) Error() string   { return "no server is up, so nothing was compared" }
func (noServerUp) Undecided() bool { return true }

// firstDifference returns an error that names two running replicas with different versions of a key, or nil.
func firstDifference(v sim.View) (err error) {
	differences(v, func(id sim.NodeID, e Entry, other sim.NodeID, have []Version) bool {
		err = fmt.Errorf("%v has %v, and %v has %v", id, e, other, have)
		return false
	})
	return err
}

// ConvergedAfter returns the property that the running replicas converge at some step after time t, such as the time of
// the last fault.
func ConvergedAfter(t sim.Time) sim.Property {
	return sim.Property{Name: "the replicas converge", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Now() <= t {
			return fmt.Errorf("it is not yet %v", t)
		}
		if err := firstDifference(v); err != nil {
			return err
		}
		if err := Converged(v); err == nil || err == (noServerUp{}) {
			return err
		}
		// The running replicas agree, but a server that is down may return with other versions.
		return sim.ErrHoldsForNow
	}}
}

// differences calls yield for each entry e of a running replica id for which another running replica of the key has
// different versions (have), or none. It stops when yield returns false.
func differences(v sim.View, yield func(id sim.NodeID, e Entry, other sim.NodeID, have []Version) bool) {
	for id := range sim.NodeID(v.Nodes()) {
		r := replicaOn(v, id)
		if r == nil {
			continue
		}
		for page := range r.dataPages() {
			keyRange := page / r.leaves
			if r.position(keyRange, id) >= r.replicas { // the server is not a replica of this range
				continue
			}
			for i := range r.replicas {
				other := r.server(keyRange, i)
				o := replicaOn(v, other)
				if o == nil || other == id {
					continue
				}
				for _, e := range r.pages[page].entries {
					have := o.versions(e.Key)
					agree := equal(r.compared(have), r.compared(e.Versions))
					if !agree && !yield(id, e, other, have) {
						return
					}
				}
			}
		}
	}
}

// compared returns those of a key's versions on which its replicas must agree. If tombstones are collected, it omits
// the ones that a concurrent value hides from clients. Such a tombstone stays for good where the value arrived before
// the collection, and is gone elsewhere.
func (r *replica) compared(versions []Version) []Version {
	if !r.collects || len(versions) < 2 {
		return versions
	}
	if shown, _ := newest(versions); shown.Deleted {
		return versions
	}
	return slices.DeleteFunc(slices.Clone(versions), func(v Version) bool { return v.Deleted })
}

// syncsPerPeer is how many anti-entropy periods to allow for each peer that a server can pick. Two given servers then
// fail to meet with a probability below e^-20.
const syncsPerPeer = 10

// Replication describes the replicas to the check "convergence": which servers must agree (Sets), how long their repair
// may take, and when a difference proves nothing (MayDiffer). Without anti-entropy, a replica that missed a write may
// stay behind forever, which violates that check.
func (c Config) Replication() *declare.Replication {
	c = c.withDefaults()
	// Anti-entropy picks peers at random, so allow enough rounds for every pair of servers to meet.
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

// Replication describes the replicas to the check "convergence". ABD sends each write to all replicas but waits only
// for a quorum, so they must agree only if nothing was lost.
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
	for keyRange := range r.ranges {
		sets = append(sets, r.replicaSet(v, keyRange, keyRange+1))
	}
	return sets
}

// replicaSet describes the key ranges from first to end-1, which must have the same replicas, to the check
// "convergence". The set lists those replicas, and has a function that returns each one's values by key.
func (r ring) replicaSet(v sim.View, first, end int) declare.ReplicaSet {
	var set declare.ReplicaSet
	for i := range r.replicas {
		set.Nodes = append(set.Nodes, r.server(first, i))
	}
	set.State = func(id sim.NodeID) map[string]string {
		state := map[string]string{}
		server := replicaOn(v, id)
		for _, p := range server.pages[first*r.leaves : end*r.leaves] {
			for _, e := range p.entries {
				if !allDeleted(e.Versions) { // replicas collect tombstones at different times
					state[e.Key] = siblingValues(server.compared(e.Versions))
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
