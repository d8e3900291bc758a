package kernel

import (
	"lightcone/internal/host"
	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// This file stops a child process in the middle of an event, at a write to its log.

// Breakpoint names a byte of the output of a child process. The zero value names none.
type Breakpoint struct {
	Event  uint64 // counts the events of all child processes, from 1
	Offset int    // in the output of that event
}

// Output describes the event in which a child process has written to its log.
type Output struct {
	Event       uint64 // as in Breakpoint
	Record      uint64 // the ID of the last trace record before the event's effects
	Local, Wall sim.Local
	Goroutine   uint64 // the one that has reached the breakpoint, or 0
}

// inspection is the part of a Machine that serves breakpoints.
type inspection struct {
	childEvents uint64
	output      Output
	breakpoint  Breakpoint
	recorded    *node // see Record; may be nil
}

// Output describes the text that Config.Log is being given. It is zero for a line that the system writes.
func (m *Machine) Output() Output { return m.output }

// StopAt makes the run end during the write that reaches a breakpoint.
func (m *Machine) StopAt(b Breakpoint) { m.breakpoint = b }

// Stopped returns the failure that ends a run at a breakpoint.
func Stopped() *host.Failure {
	return &host.Failure{Verdict: sim.Undecided, Symptom: "stopped for inspection"}
}

// TakeFiles returns a node's files, including unsynced data, or nil if it has never started. It ends the node's child
// process, which only then hands over its stores to mapped files. The run must not continue.
func (m *Machine) TakeFiles(id sim.NodeID) *simfs.Snapshot {
	n := m.nodes[id]
	if c := n.runningChild(); c != nil {
		c.finish()
	}
	if n.fs == nil {
		return nil
	}
	return n.fs.Snapshot()
}

// runningChild returns the node's child if its process has started and not ended, and otherwise nil.
func (n *node) runningChild() *child {
	if n.process == nil || n.process.child == nil || n.process.child.os == nil {
		return nil
	}
	return n.process.child
}

// countEvent numbers the event that the child is about to handle.
func (c *child) countEvent() {
	m := c.p.m
	m.childEvents++
	c.output = Output{Event: m.childEvents, Record: m.World.View().Records(), Local: c.next.Local, Wall: c.next.Wall}
	if m.recorded == nil {
		c.setBreakpoint(&c.next)
	}
}

// setBreakpoint adds the breakpoint to a request, if it is in the current event.
func (c *child) setBreakpoint(q *request) {
	if b := c.p.m.breakpoint; b.Event == c.output.Event {
		q.BreakAfter = b.Offset + 1
	}
}

// passLog hands the output of an event to Config.Log.
func (c *child) passLog(r *reply) {
	m := c.p.m
	m.output = c.output
	m.output.Goroutine = r.Writer
	m.cfg.Log(c.p.node.id, m.view.Now(), r.Log)
	m.output = Output{}
}

// checkBreakpoint stops the child if its output has reached the breakpoint. The current system call has written the last
// bytes of that output.
func (up *parent) checkBreakpoint(written int) {
	limit := up.request.BreakAfter
	if limit == 0 || len(up.reply.Log) < limit {
		return
	}
	up.request.BreakAfter = 0
	if up.playback != nil {
		up.enterDebugger()
		return
	}
	// The output of println arrives late, and from an unknown goroutine.
	if before := len(up.reply.Log) - written; before < limit {
		up.reply.Writer, _ = Patched.Describe(up.p.calling)
	}
	up.fail(Stopped())
}
