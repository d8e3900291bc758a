package transactions

import (
	"fmt"
	"slices"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// The reasons why one transaction precedes another in every equivalent serial order.
const (
	writeWrite = "is overwritten by"
	writeRead  = "is read by"
	readWrite  = "misses the write of"
)

// record holds the operations that clients have committed and the writes that shards have installed.
type record struct {
	seen      []Done
	installed []Op
}

func (r *record) read(v sim.View) {
	r.seen, r.installed = r.seen[:0], r.installed[:0]
	for _, c := range kit.Up[*Client](v) {
		r.seen = append(r.seen, c.History...)
	}
	for _, s := range kit.Up[*Shard](v) {
		r.installed = append(r.installed, s.Installed...)
	}
}

// serializability checks the record whenever it has grown.
func serializability() func(sim.View) error {
	var r record
	return func(v sim.View) error {
		before := len(r.seen) + len(r.installed)
		r.read(v)
		if len(r.seen)+len(r.installed) == before {
			return nil
		}
		g, err := r.dependencies()
		if cycle := g.cycle(); cycle != nil {
			return fmt.Errorf("%s: %v", anomaly(cycle), cycle)
		}
		return err
	}
}

func (r *record) dependencies() (g graph, err error) {
	versions := map[byte][]Version{}
	for _, w := range r.installed {
		if !slices.Contains(r.seen, Done(w)) {
			return nil, fmt.Errorf("%v of %v is installed but was not committed", w, w.Txn)
		}
		if before := versions[w.Key]; before != nil {
			g = append(g, edge{before[len(before)-1].By, w.Txn, writeWrite, w.Key})
		}
		versions[w.Key] = append(versions[w.Key], w.Version)
	}
	for k, d := range r.seen {
		if own, ok := lastWrite(r.seen[:k+1], d); ok && d.Version != own {
			return nil, fmt.Errorf("%v read that %v instead of its own write", d.Txn, d)
		}
		if d.Version.By == d.Txn {
			continue
		}
		order := slices.Compact(append([]Version{{}}, versions[d.Key]...))
		i := slices.Index(order, d.Version)
		if i < 0 {
			return nil, fmt.Errorf("%v read that %v, a version that no shard holds", d.Txn, d)
		}
		g = append(g, edge{d.Version.By, d.Txn, writeRead, d.Key})
		if i+1 < len(order) {
			g = append(g, edge{d.Txn, order[i+1].By, readWrite, d.Key})
		}
	}
	return g, nil
}

// lastWrite returns the last version that d's transaction wrote to d's key.
func lastWrite(seen []Done, d Done) (Version, bool) {
	for _, w := range slices.Backward(seen) {
		if w.Txn != d.Txn {
			break
		}
		if w.Write && w.Key == d.Key {
			return w.Version, true
		}
	}
	return Version{}, false
}

// anomaly names a cycle as Berenson et al. 1995 do: a lost update (P4) has one key, and write skew (A5B) has two.
func anomaly(cycle graph) string {
	if len(cycle) != 2 {
		return "a cycle"
	}
	whys := cycle[0].why + cycle[1].why
	hasOneKey := cycle[0].key == cycle[1].key
	switch {
	case hasOneKey && (whys == readWrite+writeWrite || whys == writeWrite+readWrite):
		return "lost update"
	case !hasOneKey && whys == readWrite+readWrite:
		return "write skew"
	}
	return "a cycle"
}

// unfinished reports whether a client has transactions left, or a shard lacks a write that a client has committed.
func unfinished(v sim.View, id sim.NodeID) bool {
	switch p := v.Process(id).(type) {
	case *Client:
		return !p.finished()
	case *Shard:
		if kit.Where(v, func(c *Client) bool { return !c.finished() }) != nil {
			return false // the clients already fail the check, and the search below is slow
		}
		for _, c := range kit.Up[*Client](v) {
			for _, d := range c.History {
				if d.Write && sim.NodeID(d.Key%shards) == id && !slices.Contains(p.Installed, Op(d)) {
					return true
				}
			}
		}
	}
	return false
}
