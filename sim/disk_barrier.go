package sim

import "fmt"

// awaitWrites implements Env.Barrier: it makes the handler's later messages wait for all of the node's writes in flight.
// Writes complete in order, so it is enough to wait for the latest.
func (w *World) awaitWrites(e *Env) {
	if w.observers.onBarrier != nil { // a model checker records each call
		w.observers.onBarrier()
	}
	extras := w.extras[e.id]
	if extras == nil || len(extras.store.inFlight) == 0 {
		return
	}
	store := &extras.store
	if store.inFlight[len(store.inFlight)-1].blocked { // a full disk holds up only the writes that were issued since it filled
		e.barrier = untilDiskHasSpace
		return
	}
	// A model checker (see Steering) may keep a write in flight after its due time, so lastDurableAt can be in the past.
	e.barrier = max(store.lastDurableAt, w.now, earliestBarrier)
}

// delaySend keeps the message in slot i at its sender until the given time, when the write that it waits for is durable.
// The write's completion was queued earlier for the same time, so it runs first. With untilDiskHasSpace, setDiskFull
// queues the message later.
func (w *World) delaySend(i uint32, from, to NodeID, until Time) {
	w.markUnsent(i, from, to)
	w.extras[from].store.unsent++
	if until == untilDiskHasSpace {
		w.stallSend(i, from)
		return
	}
	w.pending.queue.push(key{uint64(until), w.nextRank(i)})
}

// markUnsent marks the message in slot i as waiting at its sender, for a write or a processor. In strict mode it also
// stores a checksum, so that checkUnsent can detect a change during the wait.
func (w *World) markUnsent(i uint32, from, to NodeID) {
	s := &w.pending.slots[i]
	s.changeStage(slotMessage, slotUnsent)
	s.from = from
	s.to = to
	s.storeSenderIncarnation(w.nodes[from].incarnation) // the message must not leave if the sender restarts first
	if w.cfg.Strict {
		w.pending.checksums[i] = w.checksum(s.message())
	}
}

// checkUnsent verifies, in strict mode, that the message in slot i was not modified while it waited at its sender.
func (w *World) checkUnsent(i uint32) {
	m := &w.pending.slots[i]
	w.attributeErrorsTo(m.from)
	if w.cfg.Strict && w.isModified(w.pending.checksums[i]) {
		panic(misuse{fmt.Sprintf("a message of %v to %v (%T) was changed after it was sent: messages are immutable", m.from, m.to, m.value)})
	}
}

// sendAfterWrite handles the event of delaySend: the write that the message in slot i was waiting for is due. Unless its
// sender has crashed since, the message goes on to the sender's processor, if there is one, or to the network.
func (w *World) sendAfterWrite(i uint32) {
	m := w.pending.slots[i]
	w.checkUnsent(i)
	w.popEvent(i)
	n := &w.nodes[m.from]
	// The sender may have crashed and restarted by now, and the crash may have lost the write. The message must not leave
	// in that case either (TestMessagesWaitingForAWriteDieWithTheirSender).
	if !w.isAlive(m.from, m.senderIncarnation()) {
		return
	}
	w.extras[m.from].store.unsent--
	if w.net.fifo != nil {
		w.net.fifo.link(m.from, m.to).unsent--
	}
	// popEvent has given up the slot, so the message needs one again.
	i = w.allocSlot()
	m.changeStage(slotUnsent, slotMessage)
	w.pending.slots[i] = m
	if n.hasProcessor() {
		w.queueSend(i, m.from, m.to)
		return
	}
	w.transmitLate(i, m.from, m.to)
}

// lateSend connects the Send record of a message that has waited at its sender with the call that sent the message.
type lateSend struct {
	sendID        uint64 // the Send
	calledAfterID uint64 // the latest record at the call of Env.Send; the slot's causeID holds it while the message waits
}

// transmitLate transmits the message in slot i, which has waited for a write or a processor. It first notes when the
// process called Env.Send, which failure summaries ask through rehearsal.Called.
func (w *World) transmitLate(i uint32, from, to NodeID) {
	w.step.lastLateSend = lateSend{sendID: w.totals.lastEventID + 1, calledAfterID: w.pending.slots[i].causeID}
	w.transmit(i, from, to)
}
