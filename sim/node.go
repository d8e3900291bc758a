package sim

// node is the per-node state that every event touches. It fits in one cache line.
type node struct {
	ambient ambientNode // takes no space without simtest.Main

	proc        Process
	words       WordReceiver // proc, if it implements WordReceiver
	rand        Rand
	sent        uint32 // PerSender: messages sent
	spare       uint32 // 1 + the slot of a canceled timer that is still queued and can be reused; 0 for none
	incarnation uint32
	status      uint8
	wrapped     bool   // proc is a Wrapper
	timer       uint16 // the slot of the latest timer, as a hint for prefetching
}

// inspect caches which interfaces a new process implements. A type assertion at every event is slow, especially in
// WebAssembly.
func (n *node) inspect() {
	n.words, _ = n.proc.(WordReceiver)
	_, n.wrapped = n.proc.(Wrapper)
}

const (
	statusUp uint8 = 1 << iota
	statusPaused
	statusArmed     // a CrashDuring is armed
	statusClock     // the node has its own clock, stored in World.cold
	statusImpaired  // a condition affects arriving messages or expiring timers
	statusProcessor // the node has a processor, stored in World.cold
)

func (n *node) hasProcessor() bool { return n.status&statusProcessor != 0 }

// isHealthy reports whether the node is up, and neither a fault nor a processor affects how it handles events.
func (n *node) isHealthy() bool { return n.status&^statusClock == statusUp }

// cold is the per-node state that only some nodes need.
type cold struct {
	clock     Clock
	wallClock WallClock // clock, if it implements WallClock
	step      Local     // sum of the wall clock's steps
	store     storage
	waiting   []uint32 // slots of events held back while paused
	armed     int      // statusArmed: the number of effects before the crash
	server    server
	processor *processor // nil unless statusProcessor is set
	slowness  float64    // the slowdown factor from Slow; 0 means 1
	failing   float64    // the probability that a request fails, from FailRequests
	failed    Time       // when the node last crashed, if Config.FailStop is set
	omitted   bool       // see View.Omitted
}

func (w *World) giveClock(id NodeID) {
	if w.cfg.Clock == nil {
		return
	}
	r := NewRand(w.cfg.Seed, forClock, uint64(id))
	c := w.cfg.Clock(id, &r)
	if c == nil || c == (PerfectClock{}) {
		return
	}
	x := w.coldOf(id)
	x.clock = c
	x.wallClock, _ = c.(WallClock)
	w.nodes[id].status |= statusClock
}

func (w *World) coldOf(id NodeID) *cold {
	if w.cold[id] == nil {
		w.cold[id] = &cold{}
		w.anyCold = true
	}
	return w.cold[id]
}

// nodeRand implements Env.Rand.
func (w *World) nodeRand(id NodeID) *Rand { return &w.nodes[id].rand }

// peersOf implements Env.Peers.
func (w *World) peersOf(id NodeID) []NodeID {
	n := len(w.nodes)
	if w.peerRing == nil {
		w.peerRing = make([]NodeID, 2*n)
		for i := range w.peerRing {
			w.peerRing[i] = NodeID(i % n)
		}
	}
	return w.peerRing[int(id)+1 : int(id)+n : int(id)+n]
}

// local returns the reading of a node's monotonic clock.
func (w *World) local(id NodeID) Local {
	if w.nodes[id].status&statusClock == 0 {
		return Local(w.now)
	}
	return w.cold[id].clock.Read(w.now)
}

// wall returns the reading of a node's wall clock.
func (w *World) wall(id NodeID) Local {
	if !w.anyCold {
		return Local(w.now)
	}
	x := w.cold[id]
	switch {
	case x == nil:
		return Local(w.now)
	case x.wallClock != nil:
		return x.wallClock.Wall(w.now) + x.step
	case x.clock != nil:
		return x.clock.Read(w.now) + x.step
	}
	return Local(w.now) + x.step
}

func (w *World) stepWall(id NodeID, by Local) {
	w.coldOf(id).step += by
	w.mark(Event{Kind: WallStepped, Node: id, Step: by})
}
