package sim

import "fmt"

// boot runs the first Init of a node.
func (w *World) boot(id NodeID) {
	w.booted++
	w.start(id)
}

// start creates a node's process and runs its Init.
func (w *World) start(id NodeID) {
	n := &w.nodes[id]
	w.blame(id)
	n.ambient = ambientNode{}
	w.step.ambient.enter(id)
	n.proc = w.cfg.New(id)
	if n.proc == nil {
		panic(misuse{fmt.Sprintf("Config.New(%v) returned nil, want a Process", id)})
	}
	n.inspect()
	n.status |= statusUp
	w.totals.handlers++
	w.mark(Event{Kind: Init, Node: id})
	env := w.beginHandler(id)
	n.proc.Init(env)
	w.step.ambient.leave()
	if w.slow.afterHandler || w.step.crashing {
		w.finishHandler(env)
	}
}

func (w *World) recoverNode(id NodeID) {
	n := w.node(id)
	if p, ok := n.proc.(Supervised); ok {
		p.Restart()
	}
	if n.status&statusUp != 0 || int(id) >= w.booted {
		return
	}
	n.incarnation++
	w.noteRestart(id)
	if w.faults.roles.noted {
		w.faults.roles.held[id] = held{}
	}
	w.mark(Event{Kind: Recovered, Node: id})
	w.start(id)
}

// crash discards a node's process, timers and unhandled backlog, and resolves its writes in flight.
func (w *World) crash(id NodeID) {
	n := w.node(id)
	if n.status&statusUp == 0 {
		return
	}
	if n.hasProcessor() {
		w.crashProcessor(id)
	}
	stop(n.proc)
	n.proc, n.words, n.spare = nil, nil, 0
	n.status &= statusClock | statusImpaired | statusProcessor
	w.totals.stats.Crashes++
	w.mark(Event{Kind: Crashed, Node: id})
	if w.cfg.FailStop != nil {
		w.coldOf(id).failed = w.now
		w.announce(id)
	}
	if w.observers.badges != nil {
		w.observers.badges[id] = badge{}
	}
	x := w.cold[id]
	if x == nil {
		return
	}
	w.settleWrites(id)
	waiting := append(w.abandon(id), x.waiting...)
	x.waiting = nil
	for _, i := range waiting {
		if s := &w.pending.slots[i]; s.kind == slotDead {
			w.forget(i, s)
		} else {
			m := *s
			w.release(i)
			w.drop(&m, Dead, w.now)
		}
	}
}

// stop releases the coroutine of a Script, which may be p itself or a process that p wraps.
func stop(p Process) {
	for p != nil {
		if s, ok := p.(*script); ok {
			s.stop()
		}
		w, ok := p.(Wrapper)
		if !ok {
			return
		}
		p = w.Inner()
	}
}
