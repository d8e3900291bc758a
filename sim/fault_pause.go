package sim

// Pause suspends a node and keeps its state.
func (c *Control) Pause(id NodeID) {
	if screened(c, Pause{id}) {
		return
	}
	n := c.w.node(id)
	if n.status&(statusUp|statusPaused) == statusUp {
		n.status |= statusPaused
		if c.w.coldOf(id).server.busy {
			c.w.pauseWork(id)
		}
		c.w.mark(Event{Kind: Paused, Node: id})
	}
}

// Resume resumes a paused node.
func (c *Control) Resume(id NodeID) {
	if screened(c, Resume{id}) {
		return
	}
	w, n := c.w, c.w.node(id)
	if n.status&statusPaused == 0 {
		return
	}
	n.status &^= statusPaused
	w.mark(Event{Kind: Resumed, Node: id})
	switch {
	case n.hasProcessor():
		w.resumeProcessor(id)
	case w.cold[id].server.work > 0:
		w.resumeWork(id)
	default:
		w.handleWaiting(id)
	}
}

// handleWaiting schedules the messages and timers that piled up at a node, for example during a pause, to be handled
// immediately and in order.
func (w *World) handleWaiting(id NodeID) {
	x := w.cold[id]
	for _, i := range x.waiting {
		s := &w.pending.slots[i]
		k := key{uint64(w.now), w.rank(i)}
		if s.kind == slotDead {
			s.kind, s.words = slotTimer, Words{A: k.time, B: k.rank, C: k.time}
		} else {
			s.kind += slotHeld - slotMessage
			if w.net.order != nil {
				w.net.order.backlog[id]++
			}
		}
		w.pending.queue.push(k)
	}
	x.waiting = nil
}

// holdBack keeps an event for a paused node.
func (w *World) holdBack(i uint32, id NodeID) {
	w.detach(i)
	w.cold[id].waiting = append(w.cold[id].waiting, i)
}
