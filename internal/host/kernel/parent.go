package kernel

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"slices"
	"syscall"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// This file is the child's side of a node that runs in a child process.

// maxSites is the number of choices whose site is reported.
const maxSites = 8

// parent is a child's link to its parent, and its view of the world.
type parent struct {
	p       *process
	request request
	reply   reply

	nodes     []nodeState
	streams   streamTable
	touched   touchedStreams
	lastID    uint64
	logged    int
	chosen    int
	decided   int           // the recorded decisions that the parent has
	traps     int           // in this event
	busySince time.Duration // the CPU time when watchSpin first looked in this event
	cpu       int
	playback  *playback // nil unless the requests come from a Recording
}

// Child configures [ServeParent].
type Child struct {
	Main func() // see Program

	// These are as in Config.
	Inherited, Environment []string
	Signal                 func(g uintptr, signal uint32) bool

	// AfterEvent, if not nil, is called after each event of the node.
	AfterEvent func(Caller)
}

// ServeParent runs the node that the parent process describes, and exits when the parent does. The caller must be the host.
func ServeParent(cfg Child) {
	Patched.BecomeChild()
	end, err := connectToParent()
	if err != nil {
		panic(err)
	}
	link := newWire(end)
	up := &parent{streams: streamTable{}, cpu: anyCPU}
	for {
		if err := link.receiveRequest(&up.request); err != nil {
			panic(err)
		}
		up.reply.reset()
		switch up.request.Task {
		case handleEvent:
			if up.request.Start != nil {
				up.start(cfg)
			}
			up.step(cfg.AfterEvent)
		case introduce:
			up.reply.StandardFolder = StandardFolder
		case dumpStacks:
			up.reply.Stacks = AllStacks()
		case findDeadlock:
			up.reply.Deadlock = up.p.m.waitGraph().deadlock(up.p.node.id, up.request.Main, up.request.Since)
		case closeFiles:
			up.p.closeFiles()
			up.reply.Changes = up.p.node.fs.TakeChanges()
		}
		if err := link.sendReply(&up.reply); err != nil {
			panic(err)
		}
	}
}

// AllStacks returns the stacks of all goroutines of this process.
func AllStacks() string {
	for size := 1 << 20; ; size *= 4 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, true); n < size {
			return string(buf[:n])
		}
	}
}

// start creates the machine, in which only one node has goroutines.
func (up *parent) start(child Child) {
	s := up.request.Start
	cfg := Config{
		World:       sim.Config{Seed: up.request.Seed},
		Stall:       s.Stall,
		SpinLimit:   s.SpinLimit,
		SwitchEvery: &s.SwitchEvery,
		Disk:        s.Disk,
		NeutralLogs: s.NeutralLogs,
		AsVersion2:  s.AsVersion2,
		WatchLocks:  s.WatchLocks,
		Inherited:   child.Inherited,
		Environment: slices.Concat(child.Environment, s.Env),
		Signal:      child.Signal,
		Log:         func(_ sim.NodeID, _ sim.Time, text []byte) { up.log(text) },
		Window:      func(_ sim.NodeID, w Window) { up.reply.Windows = append(up.reply.Windows, w) },
	}
	if s.Chooses {
		cfg.Chose = up.chose
	}
	if s.Restricts {
		cfg.Only = append([]ChoiceRange{}, s.Only...)
	}
	if len(s.Direction) > 0 {
		if err := json.Unmarshal(s.Direction, &cfg.Direction); err != nil {
			panic(err) // the parent has encoded the same type
		}
		if d := cfg.Direction; d.LocalOnly && d.Script == nil {
			d.Script = schedule.Decisions{}
		}
	}
	for _, name := range s.Names {
		cfg.Programs = append(cfg.Programs, Program{Name: name})
	}
	cfg.Programs[s.Node].Main = child.Main
	cfg.Programs[s.Node].Once = s.Once
	if child.Main == nil {
		os.Args = s.Args
	}

	m := Prepare(cfg)
	m.view = up
	m.parent = up
	n := m.nodes[s.Node]
	n.fs = s.Files.Copy()
	n.process = &process{m: m, node: n, incarnation: s.Incarnation, pid: s.PID}
	up.p = n.process
	up.p.env.now = up.request.Local
	up.p.startedAt = up.request.Local
	up.p.startLocally()
}

// step handles an event.
func (up *parent) step(afterEvent func(Caller)) {
	p := up.p
	m := p.m
	q := &up.request
	if q.Seed != m.seed {
		m.Reseed(q.Seed)
	}
	if q.CPU != up.cpu {
		up.cpu = q.CPU
		pinTo(q.CPU)
	}
	m.handling = true
	m.content = 0
	up.traps = 0
	m.FailedSyncs = 0
	Patched.SetTime(int64(q.Now))
	p.setCounters(q.Counters)
	p.env.set(q.Local, q.Wall)
	p.setClocks()
	p.checkSpace()
	p.arm(q.Arming)
	up.updateMirrors()
	up.applyCauses()

	r := &up.reply
	r.Next, r.Waits = p.compute()
	up.log(nil)
	m.handling = false
	if afterEvent != nil {
		afterEvent(Caller{p: p})
	}
	if len(m.after) > 0 { // FinishCriticalSections has run, and asks for another event
		m.after = nil
		r.Next = q.Local
		r.Waits = true
	}
	if id := Patched.Foreign(); id != 0 {
		m.Fail(foreignFailure(id, p.node.id))
	}
	up.reportStreams()
	up.reportDecisions()
	r.Changes = p.node.fs.TakeChanges()
	r.Counters = p.counters()
	r.Content = m.content
	r.FailedSyncs = m.FailedSyncs
	r.Failure = m.Failure
}

// updateMirrors applies what has changed at the other nodes.
func (up *parent) updateMirrors() {
	m, q := up.p.m, &up.request
	if q.Nodes != nil {
		up.nodes = q.Nodes
		for i, n := range m.nodes {
			if n == up.p.node {
				continue
			}
			n.refuses = q.Nodes[i]&isRefusing != 0
			switch {
			case q.Nodes[i]&isUp == 0:
				n.process = nil
			case n.process == nil:
				n.process = &process{m: m, node: n}
			}
		}
	}
	for _, peer := range q.Peers {
		s := up.streams[peer.Stream]
		if s.peer == nil {
			s.peer = newMirror(nil, up.p.node, s.socket.remote, s.socket.local)
			s.peer.peer = s
		}
		s.peer.owner = up.ownerAt(s.to, peer.State)
		s.peer.reflect(peer.State)
		s.acknowledge()
		s.touch()
	}
}

// ownerAt returns the process for a mirror.
func (up *parent) ownerAt(n *node, state streamState) *process {
	if state.Orphaned {
		return &process{m: up.p.m, node: n}
	}
	return n.process
}

// applyCauses applies the causes of an event.
func (up *parent) applyCauses() {
	p, q := up.p, &up.request
	p.failNextSync = p.failNextSync || q.FailSync
	p.node.fs.Rot(q.Flip)
	for _, id := range q.Resets {
		if s := up.streams[id]; s != nil {
			s.abort(syscall.ECONNRESET)
		}
	}
	for _, done := range p.syncs[:q.Synced] {
		p.node.fs.Settle(done.image)
		done.wake()
	}
	p.syncs = slices.Delete(p.syncs, 0, q.Synced)
	for i := range q.Packets {
		p.receivePacket(up.message(&q.Packets[i]))
	}
	const sigterm = 15
	if signal := p.m.cfg.Signal; q.Terminate && (signal == nil || !signal(0, sigterm)) {
		p.exit(0, ending{Status: killedBySignal + sigterm, Reason: "killed by SIGTERM"})
	}
}

// message converts a packet from the parent.
func (up *parent) message(k *packet) sim.Message {
	if k.Datagram {
		return k.datagram()
	}
	seg := &segment{kind: k.Kind, to: up.streams[k.Stream], number: k.Number, data: k.Data}
	if seg.to != nil && seg.to.peer != nil {
		seg.from = seg.to.peer
		return seg
	}
	sender := up.p.m.nodes[k.Node]
	if k.Opens {
		seg.from = newMirror(up.ownerAt(sender, k.Sender), up.p.node, k.From.addrPort(), k.To.addrPort())
		seg.from.reflect(k.Sender)
		return seg
	}
	seg.from = newMirror(&process{m: up.p.m, node: sender}, up.p.node, k.From.addrPort(), k.To.addrPort())
	if seg.to == nil { // the stream has ended, or was an earlier incarnation's
		seg.to = &stream{}
		seg.from.peer = seg.to
	}
	return seg
}

// send adds a packet to the reply.
func (up *parent) send(to sim.NodeID, m sim.Message) {
	if len(up.reply.Packets) == host.EventPacketLimit {
		up.exceeds(fmt.Sprintf("the process has sent %d packets without waiting", host.EventPacketLimit))
		return
	}
	seg, ok := m.(*segment)
	if !ok {
		up.reply.Packets = append(up.reply.Packets, packetOf(to, m))
		return
	}
	k := packet{header{Node: to, Kind: seg.kind, Number: seg.number}, seg.data}
	if s := seg.from; s != nil {
		if s.id == 0 { // this is its SYN or SYN-ACK
			up.lastID++
			s.id = up.lastID
			up.streams[s.id] = s
			s.touch()
		}
		k.Stream = s.id
	}
	up.reply.Packets = append(up.reply.Packets, k)
}

// reportStreams adds the streams that have changed to the reply, and forgets those that are over.
func (up *parent) reportStreams() {
	for _, s := range up.touched.take() {
		isNew := !s.hasTold
		own := ownState{Stream: s.id, State: s.state(), Gone: s.isOver()}
		if up.streams[s.id] == nil || !s.tell(own.State) && !own.Gone {
			continue
		}
		if isNew {
			own.To = s.to.id
			own.Local = endpointOf(s.socket.local)
			own.Remote = endpointOf(s.socket.remote)
			own.Accepted = s.peer != nil
		}
		if own.Gone {
			delete(up.streams, s.id)
		}
		up.reply.Streams = append(up.reply.Streams, own)
	}
}

// isOver reports whether a stream will send nothing more, and can answer any further segment with a reset.
func (s *stream) isOver() bool {
	if s.err != nil {
		return true
	}
	return s.closed && len(s.unacked) == 0 && (s.eof || !s.peer.owner.alive())
}

// log adds output to the reply, after whatever the program has written with print and println.
func (up *parent) log(text []byte) {
	printed := Patched.Printed()
	up.logged += len(printed) + len(text)
	switch {
	case up.logged > host.LogLimit:
		up.exceeds(fmt.Sprintf("the process has flooded its log with %d MiB", host.LogLimit>>20))
	case len(up.reply.Log) > host.EventLogLimit:
		up.exceeds(fmt.Sprintf("the process has flooded its log with %d MiB without waiting", host.EventLogLimit>>20))
	default:
		up.reply.Log = append(append(up.reply.Log, printed...), text...)
		up.checkBreakpoint(len(text))
	}
}

// watchSpin counts a trap, and ends the run shortly before the parent would. If goroutines take turns, the parent's signal
// would most often find none of them running, and so could not show where they spin.
func (up *parent) watchSpin() {
	const lookEvery = 4096
	up.traps++
	switch limit := up.p.m.cfg.SpinLimit; {
	case up.traps%lookEvery != 0:
	case up.traps == lookEvery:
		up.busySince = launch.OwnUsage().CPU
	case launch.OwnUsage().CPU-up.busySince > limit*9/10:
		up.fail(host.SpinFailure(limit))
	}
}

// exceeds ends the run because the process has exceeded a limit.
func (up *parent) exceeds(symptom string) { up.fail(host.OverLimit.Failure(symptom, "")) }

// fail ends the run because of the goroutine whose call is being served.
func (up *parent) fail(f *host.Failure) {
	f.Node = up.p.node.id
	if g := up.p.calling; g != 0 {
		f.Goroutine, _ = Patched.Describe(g)
	}
	up.p.m.Fail(f)
}

func (up *parent) chose(c Choice) {
	if up.chosen++; up.chosen <= maxSites && c.Goroutine != 0 {
		c.Site = up.p.siteOfGoroutine(c.handle).line
	}
	up.reply.Choices = append(up.reply.Choices, c)
}

// reportDecisions adds the scheduler's new decisions to the reply. A decision is final once its goroutine has run,
// which happens in the same event unless Direction.WakeTime is set.
func (up *parent) reportDecisions() {
	if up.p.scheduler == nil {
		return
	}
	if all := up.p.scheduler.Decisions(); len(all) > up.decided {
		up.reply.Decisions = all[up.decided:]
		up.decided = len(all)
	}
}

// exit reports the end of the process. As on Linux, its connections close after the data that it has written.
func (up *parent) exit(g uintptr, e ending) {
	up.reply.Exit = &e
	if g != 0 {
		up.reply.Goroutine, _ = Patched.Describe(g)
	}
	up.p.closeSockets()
}

// Now implements view.
func (up *parent) Now() sim.Time { return up.request.Now }

// DiskFull implements view.
func (up *parent) DiskFull(sim.NodeID) bool { return up.request.DiskFull }

// Connected implements view. One of the nodes is the child's.
func (up *parent) Connected(from, to sim.NodeID) bool {
	if to == up.p.node.id {
		return up.nodes[from]&reachesChild != 0
	}
	return up.nodes[to]&reachedByChild != 0
}
