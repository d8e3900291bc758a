package quorum

import (
	"fmt"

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

// Converged reports whether all servers are up and all replicas of every key have the same versions.
func Converged(v sim.View) error {
	servers := 0
	for id := range sim.NodeID(v.Nodes()) {
		if r := replicaOn(v, id); r != nil {
			servers = r.servers
		}
	}
	for id := range sim.NodeID(servers) {
		if replicaOn(v, id) == nil {
			return fmt.Errorf("%v is down", id)
		}
	}
	return firstDifference(v)
}

// firstDifference reports two running replicas that have different versions of a key.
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
		if err := firstDifference(v); err != nil || Converged(v) == nil {
			return err
		}
		return sim.ErrHoldsForNow
	}}
}

// differences yields each replica's entries that another replica of the key lacks or holds in different versions.
func differences(v sim.View, yield func(id sim.NodeID, e Entry, other sim.NodeID, have []Version) bool) {
	for id := range sim.NodeID(v.Nodes()) {
		r := replicaOn(v, id)
		if r == nil {
			continue
		}
		for page := range r.ranges * r.leaves {
			for i := range r.replicas {
				other := r.server(page/r.leaves, i)
				o := replicaOn(v, other)
				if o == nil || other == id || r.position(page/r.leaves, id) >= r.replicas {
					continue
				}
				for _, e := range r.pages[page].entries {
					have := o.versions(e.Key)
					if !equal(have, e.Versions) && !yield(id, e, other, have) {
						return
					}
				}
			}
		}
	}
}
