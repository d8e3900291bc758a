package sim

import "time"

// This file has the faults that an operator causes by signaling a program. They differ from a [Crash], which is a power
// failure, only for a [Supervised] process.

// Supervised is a Process that stands for a process of an operating system.
type Supervised interface {
	// Kill says that the crash that follows ends only the process. The machine and its page cache survive.
	Kill()
	// Terminate sends SIGTERM. The node must crash by itself once the process has exited, or the grace period is over.
	Terminate(grace time.Duration)
	// Restart says that a [Recover] has found the node up. A process that is terminating restarts as soon as it has ended.
	Restart()
}

// Kill ends a node's process as SIGKILL does. [Recover] restarts it.
type Kill struct{ Node NodeID }

// Terminate sends SIGTERM to a node's process, and SIGKILL if the process has not exited after Grace. [Recover] restarts
// it, and waits for the exit if necessary.
type Terminate struct {
	Node  NodeID
	Grace time.Duration
}

// Upgrade is a [Terminate] after which the node runs another version of its program. A node that is already down also
// changes its version.
type Upgrade struct {
	Node    NodeID
	Version string
	Grace   time.Duration
}

// Apply crashes the node. A [Supervised] process is first told that its machine survives.
func (a Kill) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	if p, ok := c.w.node(a.Node).proc.(Supervised); ok {
		c.Record(a.Node, "SIGKILL")
		p.Kill()
	}
	c.Crash(a.Node)
}

// Apply sends SIGTERM to a [Supervised] process. Any other process crashes at once.
func (a Terminate) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	p, ok := c.w.node(a.Node).proc.(Supervised)
	if !ok {
		c.Crash(a.Node)
		return
	}
	c.Record(a.Node, "SIGTERM")
	p.Terminate(a.Grace)
}

// Apply records a [Custom] event such as "upgrade n0 to v2", from which the node's host learns the version.
func (a Upgrade) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	c.RecordAction(a.Node, Upgrade{Node: a.Node, Version: a.Version})
	Terminate{a.Node, a.Grace}.Apply(c)
}

func (a Kill) String() string      { return format(a) }
func (a Terminate) String() string { return format(a) }
func (a Upgrade) String() string   { return format(a) }
