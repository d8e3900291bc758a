package snowflake

import (
	"fmt"

	"lightcone/sim"
)

// Properties returns the invariant that no ID is issued twice.
func Properties() []sim.Property {
	return []sim.Property{sim.Remembering("unique IDs", func() sim.Memory { return &unique{seen: map[ID]bool{}} })}
}

// unique remembers every ID of a run.
type unique struct {
	seen    map[ID]bool
	checked [Servers]int // how many of each worker's IDs are in seen
}

func (u *unique) Check(v sim.View) error {
	for node := range sim.NodeID(Servers) {
		w, up := v.Process(node).(*worker)
		if !up {
			continue
		}
		for _, id := range w.issued[u.checked[node]:] {
			if u.seen[id] {
				return fmt.Errorf("%+v was issued twice", id)
			}
			u.seen[id] = true
		}
		u.checked[node] = len(w.issued)
	}
	return nil
}
