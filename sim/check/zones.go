package check

import (
	"cmp"
	"math"
	"slices"

	"lightcone/sim"
)

// cluster is a write and the reads that returned its value. They are contiguous in any linearization, so clusters are
// totally ordered. Cluster i must precede j if one of i's operations returned before one of j's was invoked, that is,
// if i.ends < j.begins.
//
// The interval between ends and begins is the cluster's zone (Gibbons & Korach 1997, section 3.2). If ends < begins, it
// is a forward zone, throughout which the value was current. Otherwise it is a backward zone.
type cluster struct {
	ends, begins    sim.Time // the earliest response and the latest invocation
	ender, beginner int32    // the operations with those times
	write           int32    // noOp for the initial value
	written         sim.Time // when the write was invoked
}

// noOp stands for no operation.
const noOp = -1

// beginning is a time before every operation, at which the initial value is written.
const beginning = sim.Time(math.MinInt64)

func (c *cluster) forward() bool { return c.ends < c.begins }

// add adds an operation to the cluster.
func (c *cluster) add(i int32, invoke, ret sim.Time) {
	if ret < c.ends {
		c.ends, c.ender = ret, i
	}
	if invoke > c.begins {
		c.begins, c.beginner = invoke, i
	}
}

// clusters groups one key's operations by value: each cluster is a write and the reads that returned its value. The
// first cluster is for the initial value.
type clusters struct {
	all []cluster
	of  map[string]int32
}

func newCluster(write int32) cluster {
	return cluster{ends: sim.Never, begins: beginning, ender: noOp, beginner: noOp, write: write, written: beginning}
}

// isRegister reports whether the key has only reads and writes, with no value written twice, so that it can be checked
// without a search. If so, seen maps each value to the 1-based number of its write.
func isRegister(h History, ops []int32, seen map[string]int32) bool {
	clear(seen)
	for _, i := range ops {
		o := &h[i]
		switch {
		case o.Outcome == Failed || o.Op.Kind == Get:
		case o.Op.Kind != Put:
			return false
		default:
			if _, twice := seen[o.Op.Value]; twice {
				return false
			}
			seen[o.Op.Value] = int32(len(seen)) + 1
		}
	}
	return true
}

// conflict says why a register's clusters cannot be ordered: a read has no write (thin), a read returned before its
// write was invoked (early), or two clusters must each precede the other (two).
type conflict struct {
	thin, early int32
	a, b        cluster
	two         bool
}

// ops returns the operations that show the conflict, at most six, in order.
func (c *conflict) ops() []int32 {
	var ops []int32
	add := func(i int32) {
		if i != noOp && !slices.Contains(ops, i) {
			ops = append(ops, i)
		}
	}
	add(c.thin)
	add(c.early)
	if c.early != noOp {
		add(c.a.write)
	}
	if c.two {
		for _, k := range []*cluster{&c.a, &c.b} {
			add(k.write)
			add(k.ender)
			add(k.beginner)
		}
	}
	slices.Sort(ops)
	return ops
}

// zones checks in O(n log n) time whether a register is linearizable, and returns the conflict if not. It ignores
// failed operations and unanswered reads. A write with an unknown outcome took effect if its value was read, and can be
// ignored otherwise. seen must come from isRegister.
func zones(h History, ops []int32, seen map[string]int32) (conflict, bool) {
	c := clusters{of: seen}
	if bad, ok := c.build(h, ops); !ok {
		return bad, false
	}
	return c.order()
}

// build groups a key's operations into clusters, each a write and the reads of its value. It returns a conflict and
// false if a read has no write that could precede it.
func (c *clusters) build(h History, ops []int32) (conflict, bool) {
	c.all = append(make([]cluster, 0, len(c.of)+1), newCluster(noOp))
	c.all[0].add(noOp, beginning, beginning)
	for _, i := range ops {
		if o := &h[i]; o.Outcome != Failed && o.Op.Kind == Put {
			k := newCluster(i)
			k.written = o.Invoke
			k.add(i, o.Invoke, o.Return)
			c.all = append(c.all, k)
		}
	}
	for _, i := range ops {
		o := &h[i]
		if o.Outcome != OK || o.Op.Kind != Get {
			continue
		}
		n := int32(0)
		if o.Result.Found {
			var ok bool
			if n, ok = c.of[o.Result.Value]; !ok {
				return conflict{thin: i, early: noOp}, false
			}
		}
		k := &c.all[n]
		if o.Return < k.written {
			return conflict{thin: noOp, early: i, a: *k}, false
		}
		k.add(i, o.Invoke, o.Return)
	}
	return conflict{}, true
}

// order checks that the clusters (each a write and its reads) can be totally ordered. A cluster's zone is the interval
// between its earliest response and its latest invocation, and is forward if the response comes first. No two forward
// zones may overlap, and no backward zone may lie inside a forward zone (Gibbons & Korach 1997, theorem 3.2). Zones
// that only touch do not count.
func (c *clusters) order() (conflict, bool) {
	var forward []int32
	for n := range c.all {
		if c.all[n].forward() {
			forward = append(forward, int32(n))
		}
	}
	//det:ok a total order
	slices.SortFunc(forward, func(a, b int32) int {
		return cmp.Or(cmp.Compare(c.all[a].ends, c.all[b].ends), cmp.Compare(a, b))
	})
	for n := 1; n < len(forward); n++ {
		if a, b := &c.all[forward[n-1]], &c.all[forward[n]]; b.ends < a.begins {
			return c.clash(a, b), false
		}
	}
	for n := range c.all {
		b := &c.all[n]
		if b.forward() {
			continue
		}
		at, _ := slices.BinarySearchFunc(forward, b.begins, func(f int32, t sim.Time) int {
			if c.all[f].ends < t {
				return -1
			}
			return 1
		})
		if at > 0 && b.ends < c.all[forward[at-1]].begins {
			return c.clash(&c.all[forward[at-1]], b), false
		}
	}
	return conflict{}, true
}

func (c *clusters) clash(a, b *cluster) conflict {
	return conflict{thin: noOp, early: noOp, a: *a, b: *b, two: true}
}
