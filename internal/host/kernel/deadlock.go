package kernel

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// This file finds goroutines that are blocked for good while other goroutines go on.
//
// A goroutine is stuck if it waits for a channel, a WaitGroup or a Cond that only stuck goroutines can reach, or for a lock
// whose holder is stuck or has exited. Reachability would not do for a lock, which is usually a field of a value that the
// whole server can reach.

// Deadlock names a goroutine that is stuck.
type Deadlock struct {
	Node      sim.NodeID
	Goroutine uint64

	// OnLock says that the goroutine waits for a lock. Otherwise it runs its node's main function.
	OnLock bool
	// Certain is false if the finding assumes that only a lock's holder releases it, which Go does not require.
	Certain bool
}

// FindDeadlock returns a deadlock on a node that is up and not paused, or nil. mains holds the goroutine of each node's main
// function, or 0, and finished says which nodes are clients that have returned. A wait for a lock counts only if it began no
// later than since.
func (m *Machine) FindDeadlock(mains []uint64, finished []bool, since sim.Time) *Deadlock {
	local := m.waitGraph()
	for _, w := range local.all {
		// A real client would have exited, so nobody has to serve the channels of the goroutines that it leaves behind.
		if finished[w.node] && !w.waitsForLock() {
			w.blocked = false
		}
	}
	for _, n := range m.nodes {
		var found *Deadlock
		switch p := n.process; {
		case p == nil || m.World.View().Paused(n.id):
		case p.isLocal():
			found = local.deadlock(n.id, mains[n.id], since)
		case p.child != nil:
			found = p.child.findDeadlock(mains[n.id], since)
		}
		if found != nil {
			return found
		}
	}
	return nil
}

func (c *child) findDeadlock(main uint64, since sim.Time) *Deadlock {
	if c.ended || c.os == nil {
		return nil
	}
	var r reply
	if err := c.exchange(&request{event: event{Task: findDeadlock, Main: main, Since: since}}, &r); err != nil {
		c.fail(err)
		return nil
	}
	return r.Deadlock
}

// These are wait reasons of the runtime.
const (
	waitsForIO      = "IO wait"
	waitsToSend     = "chan send"
	waitsForReaders = "sync.RWMutex.Lock"
	waitsForNothing = "select (no cases)"
)

// waiter is a goroutine in a waitGraph.
type waiter struct {
	handle  uintptr
	id      uint64
	task    uint64
	node    sim.NodeID
	reason  string
	since   sim.Time
	blocked bool     // it waits for a channel or for a primitive of package sync
	holders []uint64 // the tasks that hold the lock for which it waits
}

// waitGraph holds the goroutines of this process.
type waitGraph struct {
	all   []*waiter // by ID, since the runtime's order varies between runs
	stuck waiterSet // nil until it is needed, since it costs a garbage collection
}

type waiterSet map[*waiter]bool

func (m *Machine) waitGraph() *waitGraph {
	graph := &waitGraph{}
	for _, g := range Patched.Goroutines() {
		node, since, blocked := Patched.Blocked(g)
		w := &waiter{handle: g, node: m.owners[node-1].id, since: sim.Time(since), blocked: blocked}
		w.id, _ = Patched.Describe(g)
		w.task, _, _, _ = Patched.Task(g)
		w.reason, _ = Patched.Waits(g)
		if blocked && w.waitsForLock() {
			w.holders = holdersOf(Patched.AwaitedLock(g), w.reason == waitsForReaders)
			// No holder is known if the lock is a file's, is being handed over, or was held by a node that has crashed.
			w.blocked = len(w.holders) > 0
		}
		graph.all = append(graph.all, w)
	}
	slices.SortFunc(graph.all, func(a, b *waiter) int { return cmp.Compare(a.id, b.id) })
	return graph
}

func (w *waiter) waitsForLock() bool {
	return w.reason == "sync.Mutex.Lock" || w.reason == "sync.RWMutex.RLock" || w.reason == waitsForReaders
}

// holdersOf returns the readers of a lock, or else its writer.
func holdersOf(lock uintptr, readers bool) (tasks []uint64) {
	Patched.HeldLocks(func(address uintptr, task, _ uint64, shared bool) {
		switch {
		case address != lock || shared != readers:
		case shared:
			tasks = append(tasks, task)
		default: // any but the last held a mutex that was overwritten or freed
			tasks = []uint64{task}
		}
	})
	return tasks
}

// deadlock returns a deadlock of one node, or nil. As in a run without pending events, only a wait for a lock and the wait
// of the main function count, because any other goroutine may just have run out of work.
func (g *waitGraph) deadlock(node sim.NodeID, main uint64, since sim.Time) *Deadlock {
	listens := slices.ContainsFunc(g.all, func(w *waiter) bool { return w.node == node && w.reason == waitsForIO })
	for _, w := range g.all {
		switch {
		case w.node != node || !w.blocked:
		case w.waitsForLock():
			if w.since <= since && g.isStuck(w) {
				return &Deadlock{Node: node, Goroutine: w.id, OnLock: true}
			}
		case w.id == main && !listens && w.reason != waitsForNothing:
			if g.isStuck(w) && !g.isIdle(w) {
				usesLocks := slices.ContainsFunc(g.all, func(o *waiter) bool { return g.stuck[o] && o.waitsForLock() })
				return &Deadlock{Node: node, Goroutine: w.id, Certain: !usesLocks}
			}
		}
	}
	return nil
}

func (g *waitGraph) isStuck(w *waiter) bool {
	if g.stuck == nil {
		g.stuck = g.stuckAmong(func(o *waiter) bool { return o.blocked })
	}
	return g.stuck[w]
}

// isIdle reports whether a stuck main function may only be keeping its node alive, or waiting for work that will not come.
// It is not if it sends, or if it waits for a goroutine that sends, waits for a lock, or waits for the main function in turn.
func (g *waitGraph) isIdle(main *waiter) bool {
	if main.reason == waitsToSend {
		return false
	}
	withoutMain := g.stuckAmong(func(w *waiter) bool { return g.stuck[w] && w != main })
	ownChannels := Patched.AwaitedChannels(main.handle)
	isBusy := func(w *waiter) bool {
		// Those that wait for the same channel, such as that of a context, wait together and not for each other.
		waitsWithMain := slices.ContainsFunc(Patched.AwaitedChannels(w.handle), func(c uintptr) bool { return slices.Contains(ownChannels, c) })
		return w.reason == waitsToSend || w.waitsForLock() || !withoutMain[w] && !waitsWithMain
	}
	return g.stuckAmong(func(w *waiter) bool { return w == main || g.stuck[w] && !isBusy(w) })[main]
}

// stuckAmong returns the goroutines that are stuck, on the assumption that all but some blocked ones can run.
func (g *waitGraph) stuckAmong(isCandidate func(*waiter) bool) waiterSet {
	stuck := waiterSet{}
	for _, w := range g.all {
		if isCandidate(w) {
			stuck[w] = true
		}
	}
	g.dropLockWaiters(stuck)
	// A goroutine that gets its lock may reach a channel, whose receiver may hold another lock.
	for len(stuck) > 0 {
		g.dropWakeable(stuck)
		if !g.dropLockWaiters(stuck) {
			break
		}
	}
	return stuck
}

// dropWakeable removes the goroutines whose channel, WaitGroup or Cond can be reached from outside the set.
func (g *waitGraph) dropWakeable(stuck waiterSet) {
	var candidates []uintptr
	byHandle := map[uintptr]*waiter{}
	for _, w := range g.all {
		if stuck[w] {
			candidates = append(candidates, w.handle)
			byHandle[w.handle] = w
		}
	}
	clear(stuck)
	for _, handle := range Patched.Unwakeable(candidates) {
		stuck[byHandle[handle]] = true
	}
}

// dropLockWaiters removes the goroutines that wait for a lock whose holders can all go on, and reports whether there were any.
func (g *waitGraph) dropLockWaiters(stuck waiterSet) (dropped bool) {
	canRun := map[uint64]bool{} // by task; a holder that has exited has no entry
	for _, w := range g.all {
		canRun[w.task] = canRun[w.task] || !stuck[w] // an iterator's coroutine shares the task of its caller
	}
	keepsLock := func(holder uint64) bool { return !canRun[holder] }
	for again := true; again; {
		again = false
		for _, w := range g.all {
			if stuck[w] && w.waitsForLock() && !slices.ContainsFunc(w.holders, keepsLock) {
				delete(stuck, w)
				canRun[w.task] = true
				again = true
				dropped = true
			}
		}
	}
	return dropped
}
