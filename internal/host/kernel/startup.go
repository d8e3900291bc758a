package kernel

import (
	"time"

	"lightcone/sim"
)

// This file starts the processes of a node in their turn: not before Machine.Start if the node is held, and its steps before
// its command. Meanwhile the node is up, and refuses all packets, as a machine does on which nothing listens.

// startup is the progress of a node's start. It outlasts crashes.
type startup struct {
	held  bool
	steps int // of Program.Steps that have completed
}

// Start lets a node whose program is Held start after a delay. It must be called between events.
func (m *Machine) Start(id sim.NodeID, delay time.Duration) {
	m.World.Act(release{m: m, n: m.nodes[id], delay: delay})
}

// release is the action that ends the wait of a node.
type release struct {
	m     *Machine
	n     *node
	delay time.Duration
}

// OnlyPlans keeps World.Act from starting the nodes first. A node that is released before its Init runs its program in that Init.
func (release) OnlyPlans() {}

func (a release) Apply(c *sim.Control) {
	if a.delay > 0 {
		c.Later(c.Now().Add(a.delay), release{m: a.m, n: a.n})
		return
	}
	a.n.startup.held = false
	if p := a.n.process; p != nil { // otherwise a fault has stopped the node, and its restart starts the program
		a.m.interrupt(p, "start", func() { p.child = newChild(p) })
	}
}

func (a release) String() string { return "start " + a.n.id.String() }

// Preparing reports whether a node has yet to start its command.
func (m *Machine) Preparing(id sim.NodeID) bool {
	n := m.nodes[id]
	return n.startup.held || n.step() != nil
}

// step returns the step that the node has to complete next, or nil.
func (n *node) step() *Command {
	if n.startup.steps < len(n.program.Steps) {
		return n.program.Steps[n.startup.steps]
	}
	return nil
}

// endStep ends the process of a step that has succeeded, and syncs its files. A later power failure must not undo the setup.
func (p *process) endStep() {
	p.child.retire()
	p.start(p.node.fs.SyncAll())
	p.stepEnded = true
	p.node.acted = false            // only the program itself counts
	p.m.interrupt(p, "", func() {}) // there may be nothing to sync
}

// startAfterStep starts the node's next process once the files of a step are durable.
func (p *process) startAfterStep() {
	if p.stepEnded && len(p.syncs) == 0 {
		p.stepEnded = false
		p.node.startup.steps++
		p.child = newChild(p)
	}
}

// HasActed reports whether a node's child process has ever changed a file, sent a datagram or used a connection.
func (m *Machine) HasActed(id sim.NodeID) bool { return m.nodes[id].acted }

// Dormant reports whether a node has a child process that only a packet or a signal could wake.
func (m *Machine) Dormant(id sim.NodeID) bool {
	p := m.nodes[id].process
	if p == nil || p.child == nil || p.child.ended {
		return false
	}
	return !p.paused && p.timer == 0 && len(p.syncs) == 0
}
