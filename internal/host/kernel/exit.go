package kernel

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// This file ends processes, and restarts them as a supervisor would.

// ending is a process's own end.
type ending struct {
	Status int
	Reason string // such as "exit status 1"
}

// killedBySignal plus the number of a signal is the status of a process that the signal has killed, as in a shell.
const killedBySignal = 128

// restartAfterIOError is the time after which a process that gave up on a failed sync restarts, if Config.Restart is 0.
const restartAfterIOError = 100 * time.Millisecond

// runtimeError matches the panics that no program intends. Only a panic's text reaches the kernel.
var runtimeError = host.LazyRegexp(`^(runtime error: |interface conversion: |assignment to entry in nil map|(send on|close of) \w+ channel)`)

// mayGiveUp reports whether the process is a server that has seen a sync fail.
func (p *process) mayGiveUp() bool { return p.syncFailed && !p.node.program.Once }

// exit ends the process at the request of one of its goroutines.
func (p *process) exit(g uintptr, e ending) {
	switch up := p.m.parent; {
	case up != nil:
		if !p.exited {
			up.exit(g, e)
		}
		p.exited = true
	case p.exited && (p.mayGiveUp() || p.restartDelay() > 0):
	case !p.supervise(e):
		p.fail(g, host.Exit, e.Reason)
		return
	}
	p.exiting = g
}

// restartDelay returns the time after which the process restarts if it exits, or 0 if it does not.
func (p *process) restartDelay() time.Duration {
	if p.node.program.Once {
		return 0
	}
	return cmp.Or(p.node.program.Restart, p.m.cfg.Restart)
}

// mayExit reports whether the process can end by itself without failing. The nodes of a shared process have no reason to.
func (p *process) mayExit() bool {
	allows := p.node.program.MayExit
	return p.child != nil && (allows == nil || allows())
}

// supervise takes the node down after its process has ended, and arranges for any restart. It reports false instead if the
// end is a failure.
func (p *process) supervise(e ending) bool {
	p.m.AddToDigest(e.Status)
	n := p.node
	succeeded := e.Status == 0 && p.mayExit()
	var delay time.Duration
	switch {
	case p.terminating: // many programs exit with an error, or raise the signal again
		p.log("terminates: " + e.Reason)
	case p.mayGiveUp(): // that is the right response to a failed sync
		p.log("exits after a failed sync: " + e.Reason)
		delay = cmp.Or(p.restartDelay(), restartAfterIOError)
	case n.step() != nil:
		if succeeded {
			p.endStep()
		}
		return succeeded
	case succeeded && n.program.Once:
		n.finished = true
		p.child.retire()
		p.m.cfg.Finished(Caller{p: p})
		return true
	case succeeded && !n.program.RestartsAlways:
		p.log("exits: " + e.Reason)
	case p.restartDelay() == 0:
		return false
	default:
		if p.child != nil {
			p.log("exits: " + e.Reason)
		}
		delay = p.restartDelay()
	}
	if byItself := !p.terminating && !p.mayGiveUp(); byItself && p.m.cfg.Exited != nil {
		p.m.cfg.Exited(n.id, e.Reason, delay > 0)
	}
	p.exited = true
	p.m.act(stop{p, delay})
	return true
}

// log adds a line from the system to the node's log.
func (p *process) log(line string) { p.m.cfg.Log(p.node.id, p.m.view.Now(), []byte(line+"\n")) }

// remark matches the texts that are passed to process.log.
var remark = host.LazyRegexp(`^(terminates: |exits: |exits after a failed sync: |is killed, since |fsync \S+ fails: |` + HitPrefix + `)`)

// IsRemark reports whether the system has passed a text to Config.Log, and not the node's program.
func IsRemark(text []byte) bool { return remark().Match(text) }

// act applies an action after the current event.
func (m *Machine) act(a sim.Action) { m.after = append(m.after, func() { m.World.Act(a) }) }

// stop takes down a node whose process has ended, and restarts it after a delay unless that is 0.
type stop struct {
	p     *process
	delay time.Duration
}

func (a stop) Apply(c *sim.Control) {
	if !a.p.alive() {
		return
	}
	id := a.p.node.id
	a.p.exited = true
	c.Crash(id)
	if a.delay > 0 || a.p.restartDue {
		a.p.node.awaitsRestart = a.p
		c.Later(c.Now().Add(a.delay), restart{sim.Recover{Node: id}, a.p})
	}
}

func (a stop) String() string { return "restart " + a.p.node.id.String() }

// restart replaces a process that has ended, unless the node has restarted or lost power in the meantime.
type restart struct {
	sim.Recover
	p *process
}

func (a restart) Apply(c *sim.Control) {
	if a.p.node.awaitsRestart == a.p {
		a.Recover.Apply(c)
	}
}

var _ sim.Supervised = (*process)(nil)

// Kill implements sim.Supervised.
func (p *process) Kill() { p.exited = true }

// Terminate implements sim.Supervised. Only a program in a child process can handle the signal.
func (p *process) Terminate(grace time.Duration) {
	p.restartDue = false
	if p.terminating {
		return
	}
	p.terminating = true
	if p.child == nil || p.child.ended {
		p.m.act(stop{p: p})
		return
	}
	p.m.interrupt(p, "SIGTERM", func() { p.child.next.Terminate = true })
	p.m.act(gracePeriod{p: p, length: grace})
}

// Restart implements sim.Supervised.
func (p *process) Restart() { p.restartDue = p.terminating }

// Terminating reports whether a node is up, but its process has been sent SIGTERM.
func (m *Machine) Terminating(id sim.NodeID) bool {
	p := m.nodes[id].process
	return p != nil && p.terminating
}

// gracePeriod is the action that waits for a process to terminate, and then kills it.
type gracePeriod struct {
	p      *process
	length time.Duration
	over   bool
}

func (a gracePeriod) Apply(c *sim.Control) {
	switch {
	case !a.over:
		a.over = true
		c.Later(c.Now().Add(a.length), a)
	case a.p.alive():
		a.p.log("is killed, since it has not exited " + a.length.String() + " after SIGTERM")
		c.Record(a.p.node.id, "SIGKILL")
		stop{p: a.p}.Apply(c)
	}
}

func (a gracePeriod) String() string { return "grace period of " + a.p.node.id.String() }

// crashed ends the process. Its goroutines are destroyed. After half of the crashes the host's network stack
// survives and resets the connections; after the others, as after a power failure, peers hear nothing.
func (p *process) crashed() {
	if p.child != nil {
		p.child.finish()
	} else {
		p.m.FinishCriticalSections()
		Patched.Synchronize(p.id)
		Patched.Kill(p.id)
	}
	n, r := p.node, p.rand(forCrash)
	n.process, n.refuses = nil, p.exited || r.Bool(0.5)
	n.awaitsRestart = nil
	if !p.exited {
		n.loss = max(n.loss, lostUnsynced)
	}
	for _, other := range p.m.nodes {
		if other.process != nil && other.process.child != nil {
			other.process.child.touchPeersOf(p)
		}
	}
	p.closeFiles()
	if n.refuses {
		p.resetPeers()
	}
	p.dropResources()
}

// closeFiles closes the files of a process that has ended.
func (p *process) closeFiles() {
	p.node.fs.Notify(nil)
	p.unmapFiles()
	for _, fd := range slices.Sorted(maps.Keys(p.fds)) {
		if f, ok := p.fds[fd].(*simfs.File); ok {
			f.UnlockProcess()
			f.Close()
		}
	}
}

// sockets returns the open sockets, in the order of their descriptors.
func (p *process) sockets() (all []*socket) {
	for _, fd := range slices.Sorted(maps.Keys(p.fds)) {
		if s, ok := p.fds[fd].(*socket); ok {
			all = append(all, s)
		}
	}
	return all
}

// resetPeers resets the connections that a process has left open.
func (p *process) resetPeers() {
	for _, s := range p.sockets() {
		s.resetPeers(p.node)
	}
	if p.child == nil {
		return
	}
	for _, m := range p.child.streams.inOrder() {
		if !m.closed && m.peer != nil {
			m.peer.resetBy(p.node)
		}
	}
}
