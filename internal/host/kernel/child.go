package kernel

import (
	"cmp"
	"encoding/json"
	"syscall"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// This file is the parent's side of a node that runs in a child process.

// Command says how to start a child process, which must call [ServeParent].
type Command struct {
	Real launch.Command

	// These are what the node sees.
	Args []string // without the program's name
	Env  []string
}

// ChildVariable is set in the real environment of a program that package guest is to run as a child.
const ChildVariable = "LIGHTCONE_CHILD"

func (m *Machine) spinLimit() time.Duration { return cmp.Or(m.cfg.SpinLimit, host.SpinLimit) }

// firstChildPID is above the IDs of the processes that run locally.
const firstChildPID = 100_000

// child stands for the process that runs a node.
type child struct {
	p        *process
	command  *Command
	os       *osProcess // nil before the first event
	ended    bool       // it handles no more events
	midLine  bool       // its output so far does not end with a newline
	next     request    // collects what the child must be told
	reply    reply      // to the last event; other tasks may interrupt its handling, and so have their own
	sender   *stream    // of the segment in next
	streams  streamTable
	touched  touchedStreams
	nodes    []nodeState // as the child knows them
	stacks   string      // at its end, if that was a fatal error or a limit
	standard string      // its StandardFolder

	output    Output     // of the current event
	recording *Recording // may be nil
	decisions schedule.Decisions
}

// Decisions implements decider.
func (c *child) Decisions() schedule.Decisions { return c.decisions }

func newChild(p *process) *child {
	m, n := p.m, p.node
	m.children++
	p.pid = firstChildPID + m.children
	c := &child{p: p, command: cmp.Or(n.step(), n.command), ended: n.finished || n.startup.held, streams: streamTable{}}
	c.next.Start = &start{
		Node: n.id, Incarnation: p.incarnation, PID: p.pid, Once: n.program.Once, Env: c.command.Env, Files: n.fs.Snapshot(),
		SwitchEvery: m.switchEvery, Stall: m.cfg.Stall, SpinLimit: m.spinLimit(), Disk: m.cfg.Disk,
		Chooses: m.cfg.Chose != nil, Restricts: m.cfg.Only != nil, Only: m.cfg.Only,
	}
	s := c.next.Start
	s.NeutralLogs = m.cfg.NeutralLogs
	s.AsVersion2 = m.cfg.AsVersion2
	s.WatchLocks = m.cfg.WatchLocks
	s.Incarnation += uint64(n.startup.steps) << 32 // it keys the random numbers, which must not repeat those of a step
	s.Args = append([]string{n.executable()}, c.command.Args...)
	for _, other := range m.nodes {
		s.Names = append(s.Names, other.program.Name)
	}
	if d := m.cfg.Direction; d != nil {
		s.Direction, _ = json.Marshal(d) // it has only plain data
		if d.Record {
			m.recorders = append(m.recorders, c)
		}
	}
	return c
}

// deliver adds a packet to the next request.
func (c *child) deliver(from sim.NodeID, m sim.Message) {
	seg, ok := m.(*segment)
	if !ok {
		c.next.Packets = append(c.next.Packets, packetOf(from, m))
		return
	}
	k := packet{header{Node: from, Kind: seg.kind, Number: seg.number}, seg.data}
	to := seg.to
	if seg.kind == syn {
		to = seg.from.peer
	}
	switch {
	case to == nil:
		k.Opens = true
		k.Sender = seg.from.state()
		k.From = endpointOf(seg.from.socket.local)
		k.To = endpointOf(seg.from.socket.remote)
	case c.streams[to.id] == to: // and not a stream of an earlier process
		k.Stream = to.id
	}
	c.next.Packets = append(c.next.Packets, k)
	c.sender = seg.from
}

// step has the child handle the current event. It returns when the child needs the next one, if it does.
func (c *child) step() (at sim.Local, set bool) {
	if c.ended || !c.p.running() {
		return 0, false
	}
	c.describeEvent()
	c.countEvent()
	r := &c.reply
	err := c.exchange(&c.next, r)
	if err == nil {
		c.record(r)
	}
	c.next.reset()
	if err != nil {
		c.fail(err)
		return 0, false
	}
	if r.Failure.DependsOnMachine() { // so does how far the event got
		c.p.m.Fail(r.Failure)
		return 0, false
	}
	c.applyStreams(r)
	c.applyEffects(r)
	c.sender = nil
	return r.Next, r.Waits && !c.ended
}

// describeEvent completes the next request with the time, and with whatever has changed outside the child.
func (c *child) describeEvent() {
	p, q := c.p, &c.next
	q.Now = p.m.view.Now()
	q.Local = p.env.Now()
	q.Wall = p.env.Wall()
	q.Seed = p.m.seed
	q.Arming = p.arming()
	q.CPU = p.m.placement.next()
	q.Counters = p.counters()
	q.DiskFull = p.m.view.DiskFull(p.node.id)
	q.FailSync = p.failNextSync
	p.failNextSync = false

	if c.nodes == nil {
		c.nodes = make([]nodeState, len(p.m.nodes))
		q.Nodes = c.nodes
	}
	for i, n := range p.m.nodes {
		if state := p.sees(n); state != c.nodes[i] {
			c.nodes[i] = state
			q.Nodes = c.nodes
		}
	}
	for _, s := range c.touched.take() {
		if state := s.peer.state(); c.streams[s.id] != nil && s.tell(state) {
			q.Peers = append(q.Peers, peerState{s.id, state})
		}
	}
}

// sees returns what the process's kernel can find out about a node.
func (p *process) sees(n *node) (state nodeState) {
	if n.process != nil {
		state |= isUp
	}
	if n.refuses {
		state |= isRefusing
	}
	if p.m.view.Connected(n.id, p.node.id) {
		state |= reachesChild
	}
	if p.m.view.Connected(p.node.id, n.id) {
		state |= reachedByChild
	}
	return state
}

// exchange sends a request and reads the reply into r. It starts the process if necessary.
func (c *child) exchange(q *request, r *reply) error {
	if c.os == nil {
		c.p.m.placement.release()
		var err error
		if c.os, err = startProcess(c.command, c.p.m.spinLimit()); err != nil {
			return err
		}
		hello, err := c.perform(introduce)
		if err != nil {
			return err
		}
		c.standard = hello.StandardFolder
	}
	return c.os.exchange(q, r)
}

// perform has the child do a task that is not an event.
func (c *child) perform(t task) (*reply, error) {
	r := new(reply)
	return r, c.exchange(&request{event: event{Task: t}}, r)
}

// applyStreams updates the mirrors, and sends the child's packets.
func (c *child) applyStreams(r *reply) {
	p := c.p
	for _, own := range r.Streams {
		s := c.streams[own.Stream]
		if s == nil {
			s = newMirror(p, p.m.nodes[own.To], own.Local.addrPort(), own.Remote.addrPort())
			s.id = own.Stream
			c.streams[s.id] = s
		}
		if own.Accepted {
			s.peer = c.sender
			c.sender.peer = s
			c.sender.touch() // it may have changed since it had no peer to tell
		}
		s.reflect(own.State)
		if s.peer != nil && s.peer.owner.isLocal() {
			s.peer.acknowledge()
		}
	}
	for i := range r.Packets {
		k := &r.Packets[i]
		p.env.Send(k.Node, c.message(k))
		p.node.acted = p.node.acted || k.Datagram || k.Kind != syn && k.Kind != rst
	}
	for _, own := range r.Streams {
		if own.Gone {
			delete(c.streams, own.Stream)
		}
	}
}

// message converts a packet from the child.
func (c *child) message(k *packet) sim.Message {
	if k.Datagram {
		return k.datagram()
	}
	seg := &segment{kind: k.Kind, from: c.streams[k.Stream], number: k.Number, data: k.Data}
	switch {
	case seg.from == nil:
		seg.to = c.sender
	case k.Kind != syn:
		seg.to = seg.from.peer
	}
	return seg
}

// applyEffects applies everything in a reply that is not about the network.
func (c *child) applyEffects(r *reply) {
	p, m := c.p, c.p.m
	m.content = m.content*31 + r.Content
	p.setCounters(r.Counters)
	for _, change := range r.Changes {
		p.start(p.node.fs.Repeat(change))
	}
	p.node.acted = p.node.acted || len(r.Changes) > 0
	for _, port := range r.Listens {
		if m.cfg.Listens != nil {
			m.cfg.Listens(p.node.id, port)
		}
	}
	m.FailedSyncs += r.FailedSyncs
	p.syncFailed = p.syncFailed || r.FailedSyncs > 0
	for _, choice := range r.Choices {
		m.cfg.Chose(choice)
	}
	c.decisions = append(c.decisions, r.Decisions...)
	for _, w := range r.Windows {
		p.enters(w)
	}
	if r.BusyLoop != nil {
		m.BusyLoops = append(m.BusyLoops, *r.BusyLoop)
	}
	for _, text := range r.Notes {
		p.note(text)
	}
	if len(r.Log) > 0 {
		c.passLog(r)
		c.midLine = r.Log[len(r.Log)-1] != '\n'
	}
	if r.Exit != nil && c.midLine { // readers of the log examine only whole lines
		p.log("")
	}
	for _, h := range r.Hits {
		p.applyHit(h)
	}
	for _, value := range r.Told {
		m.cfg.Received(Caller{p: p}, value)
	}
	switch {
	case r.Failure != nil:
		m.Fail(r.Failure)
	case r.Exit != nil && !p.supervise(*r.Exit):
		m.Fail(host.Exit.Failure(r.Exit.Reason, "").On(p.node.id, r.Goroutine))
	}
}

// fail ends the run because the child is gone, or has not started.
func (c *child) fail(err error) {
	f := host.Lost.Failure("cannot start the node's process", err.Error())
	if c.os != nil {
		f, c.stacks = c.os.postMortem()
		c.os = nil
	}
	c.ended = true
	c.p.m.Fail(f.On(c.p.node.id, 0))
}

// Stacks returns the goroutines of a node's child process as runtime.Stack formats them, or "" if it has none. It also
// returns the child's [StandardFolder].
func (m *Machine) Stacks(id sim.NodeID) (dump, standard string) {
	p := m.nodes[id].process
	if p == nil || p.child == nil {
		return "", ""
	}
	c := p.child
	if !c.ended {
		if r, err := c.perform(dumpStacks); err == nil {
			return r.Stacks, c.standard
		}
	}
	return c.stacks, c.standard
}

// finish ends the child, and keeps its last stores to mapped files.
func (c *child) finish() {
	if !c.ended {
		r, err := c.perform(closeFiles)
		if err != nil {
			c.fail(err)
			return
		}
		for _, change := range r.Changes {
			c.p.node.fs.Repeat(change)
		}
	}
	c.close()
}

// retire ends the child of a node that stays up. From then on, the parent refuses the node's packets.
func (c *child) retire() {
	c.finish()
	for _, s := range c.streams.inOrder() {
		s.err = syscall.ECONNRESET
		s.touch()
	}
}

// touchPeersOf notes that a process has ended.
func (c *child) touchPeersOf(p *process) {
	for _, s := range c.streams.inOrder() {
		if s.peer != nil && s.peer.owner == p {
			c.touched.add(s)
		}
	}
}

func (c *child) close() {
	c.ended = true
	if c.os != nil {
		c.os.close()
		c.os = nil
	}
}
