package kernel

import "lightcone/sim"

// This file serves simple traps on the stack of the goroutine that makes them. That goroutine is then neither a node's nor
// the host, so it must not run any code of the user's, such as a network model, and must not see a panic.

// inline is the state of those traps.
type inline struct {
	process  *process   // the local one that has handled the latest event
	serving  bool       // a goroutine is in serveInline
	outbox   []outgoing // what the running goroutine has sent
	panicked any
}

// outgoing is a packet for another node.
type outgoing struct {
	to       sim.NodeID
	message  sim.Message
	unsynced bool // it has data, and a change to the sender's files is not synced
}

// serveInline serves a trap if it is simple, and reports whether it has.
func (m *Machine) serveInline(g uintptr, trap string) (served bool) {
	p := m.inline.process
	if p == nil || !p.isSimple(g, trap) {
		return false
	}
	m.inline.serving = true
	defer func() {
		m.inline.serving = false
		m.inline.panicked = recover() // the goroutine then traps, and runUntilTrap panics
	}()
	if p.scheduler != nil {
		p.catchUp()
	}
	p.calling = g
	if trap == "syscall" {
		return p.syscall(g)
	}
	return p.poll(g, trap)
}

// runUntilTrap is Runtime.Resume. It also does what the goroutine's inline traps have left to the host.
func (p *process) runUntilTrap(g uintptr) (stopped uintptr, trap string) {
	stopped, trap = Patched.Resume(g)
	left := &p.m.inline
	if left.panicked != nil {
		panic(left.panicked)
	}
	// A network model that waits for a lock makes the host resume other goroutines, which must find the outbox empty.
	outbox := left.outbox
	left.outbox = nil
	for _, out := range outbox {
		p.transmit(out)
	}
	clear(outbox)
	left.outbox = outbox[:0]
	return stopped, trap
}
