//go:build lightcone_handlers

package sim

import "runtime"

// ambient supplies what code takes from the standard library instead of from its Env: map order, random numbers and the
// time. It implements runtime.SimWorld, which the patch of simtest.Main adds. It draws nothing by itself, so a protocol
// that uses only its Env has the same digests with and without the patch.
type ambient struct {
	w    *World
	node NodeID // whose handler is running, or Nobody

	outer     runtime.SimContext // of the code that drives the world
	suspended runtime.SimContext

	orderKey uint64
	orders   [32]orderCount // an array, so that a fork shares nothing
	used     int            // entries of orders

	// These serve properties and other code between handlers, which must not advance a node's stream.
	draws      uint64
	generators sharedGenerators

	// These say what handlers have done since attach.
	ranged, selected, drew bool
}

// orderCount counts a handler's ranges over similar maps. With one count for all maps, a cache that only the first run
// fills, as in an encoder, would shift the later orders of that run.
type orderCount struct {
	mapType uintptr
	size    int
	count   uint64
}

// ambientNode is the part of the state that belongs to one incarnation of a node.
type ambientNode struct {
	generators sharedGenerators
	choseOrder bool // of a map or a select statement
}

func (n *ambientNode) hasChosenOrder() bool { return n.choseOrder }

// sharedGenerators holds a node's own state for the package-level generators that it has seeded last.
type sharedGenerators [4]struct {
	generator any
	rand      Rand
}

// attach makes the patched runtime ask this world for map order, random numbers and the time on the calling goroutine,
// until detach. It also starts a new record of what handlers take from the standard library; see blindSpots.
func (a *ambient) attach(w *World) {
	a.w = w
	a.ranged = false
	a.selected = false
	a.drew = false
	a.outer = runtime.SimSwap(runtime.SimContext{}) // detach restores this context
	// Install this world, in the state for code between handlers.
	a.leaveHandler()
}

func (a *ambient) detach() { runtime.SimSwap(a.outer) }

// enterHandler makes the standard library serve the given node, for a handler or Config.New. The order of the handler's
// maps depends on the node's random stream and the time, except under a model checker. A node's New and Init count as one
// handler, so a second call for the same node does nothing.
func (a *ambient) enterHandler(id NodeID) {
	if a.node == id {
		return
	}
	a.node = id
	a.used = 0 // forget the ranges over maps that the last handler counted
	r := &a.w.nodes[id].rand
	a.orderKey = mix(r.key + uint64(a.w.now))
	if r.underModelChecker() { // a model checker needs a handler to depend on nothing but its state
		a.orderKey = mix(uint64(id))
	}
	runtime.SimSwap(runtime.SimContext{World: a, MapSeed: a.orderKey, InHandler: true, Clock: a.clock()})
}

// clock returns the number, from 1, by which the patched runtime identifies the running node's monotonic clock, or 0 for
// none. Each incarnation has its own number, so a time.Time from before a restart is treated like one from another node.
// The numbers wrap around after runtime.SimClocks.
func (a *ambient) clock() uint16 {
	n := &a.w.nodes[a.node]
	if n.rand.underModelChecker() { // a model checker copies and renames states, so a time must not refer to its node
		return 0
	}
	number := uint64(a.node) + uint64(n.incarnation)*uint64(len(a.w.nodes))
	return uint16(1 + number%runtime.SimClocks)
}

// leaveHandler starts the code between handlers. Its map order is fixed, so a property words a failure alike in all runs.
func (a *ambient) leaveHandler() {
	a.node = Nobody
	a.draws = 0
	runtime.SimSwap(runtime.SimContext{World: a})
}

// suspend gives observers the real clock and real random numbers until resume, since they must not change a run.
func (a *ambient) suspend() { a.suspended = runtime.SimSwap(runtime.SimContext{}) }
func (a *ambient) resume()  { runtime.SimSwap(a.suspended) }

// seeded returns the seeded generators of the running node, or those of the code between handlers.
func (a *ambient) seeded() *sharedGenerators {
	if a.node == Nobody {
		return &a.generators
	}
	return &a.w.nodes[a.node].runtimeState.generators
}

// Seed is called when code seeds a package-level generator. The node gets its own stream for that generator, at the front
// of its list. If the list is full, the generator that was seeded longest ago is forgotten.
func (a *ambient) Seed(generator any, seed uint64) {
	all := a.seeded()
	replaced := 0
	for replaced < len(all)-1 && all[replaced].generator != generator {
		replaced++
	}
	copy(all[1:], all[:replaced])
	all[0].generator = generator
	all[0].rand = NewRand(seed)
}

// Draw returns the next random number of a package-level generator. It comes from the node's stream for that generator if
// the node has seeded it, and otherwise from the node's own stream. Code between handlers gets a stream that no node
// uses.
func (a *ambient) Draw(generator any) uint64 {
	a.drew = a.drew || a.node != Nobody
	all := a.seeded()
	for i := range all {
		if generator != nil && all[i].generator == generator {
			return all[i].rand.Uint64()
		}
	}
	if a.node != Nobody {
		return a.w.nodes[a.node].rand.Uint64()
	}
	a.draws++
	r := NewRand(a.w.cfg.Seed, uint64(a.w.now), a.draws)
	return r.Uint64()
}

// Now supplies time.Now: the running node's clocks, or true time between handlers.
func (a *ambient) Now() (wall, monotonic int64) {
	v := View{a.w}
	if a.node == Nobody {
		return int64(v.Now()), int64(v.Now())
	}
	v.w.checks.wallRead = true // for World.WallRead
	return int64(v.Wall(a.node)) + a.clockOffset(), int64(v.Local(a.node))
}

// clockOffset returns the nanoseconds that time.Now adds to the running node's wall clock. The offset modulo the number
// of nodes is the node's ID, so no two nodes have the same. Libraries take seeds and identifiers from the clock, and
// rightly assume that two machines do not start in the same nanosecond.
func (a *ambient) clockOffset() int64 {
	const limit = 1000                              // offsets stay below a microsecond, unless there are more nodes than this
	if a.w.nodes[a.node].rand.underModelChecker() { // a handler must then not depend on the seed
		return int64(a.node)
	}
	nodes := len(a.w.nodes)
	r := NewRand(a.w.seed, uint64(a.node))
	return int64(a.node) + int64(nodes*r.IntN(max(limit/nodes, 1)))
}

// Order returns the random number that orders a range over a map, or a select statement if mapType is 0. Between
// handlers, the order is fixed.
func (a *ambient) Order(mapType uintptr, size int) uint64 {
	const selectStatement = 0
	switch {
	case a.node == Nobody:
		return 0
	case mapType == selectStatement:
		a.selected = true
	default:
		a.ranged = true
	}
	n := &a.w.nodes[a.node]
	n.runtimeState.choseOrder = true
	// orderKey depends on the time. Count a reading of the clock, which tells the timed model checker so.
	if !n.rand.underModelChecker() {
		View{a.w}.Local(a.node)
	}
	const large = 16 // a map that grows in a loop must not use up the counts
	c := a.counter(mapType, min(size, large))
	c.count++
	r := NewRand(a.orderKey, uint64(size), c.count)
	return r.Uint64()
}

// counter returns the running handler's count of ranges over maps of one type and size.
func (a *ambient) counter(mapType uintptr, size int) *orderCount {
	for i := range a.used {
		if c := &a.orders[i]; c.mapType == mapType && c.size == size {
			return c
		}
	}
	if a.used < len(a.orders) { // otherwise the remaining maps share the last count
		a.orders[a.used] = orderCount{mapType: mapType, size: size}
		a.used++
	}
	return &a.orders[a.used-1]
}

// blindSpots describes the choices that handlers have made through the standard library since attach. A model checker
// cannot vary these choices, and reports them as Handled.BlindSpots.
func (a *ambient) blindSpots() []string {
	var all []string
	if a.ranged {
		all = append(all, "ranges over a map, of which one order was tried")
	}
	if a.selected {
		all = append(all, "has a select statement, of which one order was tried")
	}
	if a.drew {
		all = append(all, "draws from math/rand or crypto/rand, of which one value was tried")
	}
	return all
}
