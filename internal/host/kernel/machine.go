package kernel

import (
	"fmt"
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// Version changes with every release in which the same program, seed and faults can give another run. Saved failures
// record it.
const Version = 3

// Program is the code of one node.
type Program struct {
	Name string // the node's host name
	Main func() // runs in the node's first goroutine, at every start; nil stands for the main goroutine of the process
	Once bool   // an exit is a failure even if Config.Restart is set

	// The remaining fields may be empty.

	Dir         string   // the working directory, instead of WorkingDir
	Shared      []string // the real directories that the node can read; see simfs.FS.Share
	Environment []string // all variables, instead of those that Config implies
	Files       []File   // on the disk from the start

	// Command, if not nil, runs the node in a child process, and Main is not used. The other fields apply only then.
	Command  *Command
	Versions map[string]*Command // for sim.Upgrade
	Steps    []*Command          // run in order before Command, once for each disk; each must exit with status 0
	Held     bool                // nothing runs before Machine.Start
	// Restart overrides Config.Restart. An exit with status 0 is no failure, and leads to a restart only with RestartsAlways.
	Restart        time.Duration
	RestartsAlways bool
	// MayExit, if not nil, reports whether an exit with status 0 is a success now. If it is not, the exit is like any other.
	MayExit func() bool
}

// File is a file that a node starts with.
type File struct {
	Path string // absolute, or relative to WorkingDir
	Data []byte
}

// Config describes a [Machine].
type Config struct {
	World    sim.Config // without Nodes and New, which the machine sets
	Programs []Program
	Stall    time.Duration // the longest time for which a goroutine is descheduled at a switch point
	Restart  time.Duration // if not 0, a node that exits restarts after this time; otherwise an exit is a failure
	Disk     DiskConfig
	Log      func(node sim.NodeID, now sim.Time, text []byte)

	// WallOffset is added to the wall clocks of all nodes.
	WallOffset time.Duration
	// Workstation gives the nodes what tests expect of a developer's machine: more system files, and a default route.
	Workstation bool
	// Unprivileged runs the programs as an ordinary user instead of root, so that file permissions apply.
	Unprivileged bool
	// NeutralLogs keeps a new log line from changing the run: logging has no switch points, and failpoints ignore line
	// numbers. The runs of lightcone 0.4 lack it.
	NeutralLogs bool
	// AsVersion2 is for the runs that versions 1 and 2 of the kernel have saved. Only a wait changes the time or the order of a map.
	AsVersion2 bool
	// WatchLocks records who holds each lock. Without it, FindDeadlock finds no deadlock that involves a lock.
	WatchLocks bool

	// The remaining fields may be nil.

	// Inherited is the environment with which the test's process started, and Environment is the one that it has now.
	Inherited, Environment []string

	SwitchEvery *int // the mean number of switch points per switch, as in Runtime.NewNode; by default it depends on the seed
	// Only lists the choices of the scheduler that stand, in order. The default applies in place of the others.
	Only []ChoiceRange
	// Chose is told about each choice that stands. Without it, Only has no effect.
	Chose func(Choice)
	// Direction replaces Stall and SwitchEvery by a strategy or a script.
	Direction *Direction
	// Outside is told about each host name and address that a goroutine tries to reach, and that no node has.
	Outside func(host string, g uintptr)
	// Signal delivers a signal that a goroutine sends to its own process, and reports whether the program handles or
	// ignores it. Without it, sending a signal is unsupported.
	Signal func(g uintptr, signal uint32) bool
	// Window is told whenever a node enters a window.
	Window func(sim.NodeID, Window)
	// Hit is told whenever a node hits a failpoint.
	Hit func(Hit)
	// Remounted is told when a node that restarts has its files, and has not run yet.
	Remounted func(sim.NodeID)

	// These apply to the nodes that run in child processes.

	// Finished is told when a Program that runs Once has exited with status 0. It does not start again.
	Finished func(Caller)
	// Exited, if not nil, is told when a server exits by itself, and that is no failure.
	Exited func(node sim.NodeID, reason string, restarts bool)
	// Listens, if not nil, is told when a node listens on a TCP port that other nodes can reach.
	Listens func(node sim.NodeID, port uint16)
	// Received gets the values of Caller.Tell.
	Received func(Caller, any)
	// SpinLimit is the CPU time that a process may use in one event. Zero means host.SpinLimit.
	SpinLimit time.Duration
}

// Machine is a world whose nodes run programs.
type Machine struct {
	World   *sim.World
	Failure *host.Failure // the first failure, if any
	Culprit uintptr       // the runtime's name for the goroutine at fault, if it is in this process

	ShortReads  int // how many reads the strategy has cut short
	FailedSyncs int // how often a sync has returned an error

	Slowed    bool       // Direction.BusyTime has affected the run
	BusyLoops []BusyLoop // the goroutines of child processes that poll, with at most one entry for each incarnation

	// The time and the node of the current event, which any goroutine may read.
	Now, Current atomic.Int64

	cfg         Config
	view        view
	parent      *parent // nil unless this is a child process
	placement   placement
	children    int // how many child processes have started
	nodes       []*node
	owners      []*node  // of every incarnation, by its number in the runtime
	listed      []string // the environment variables that the test has set
	unlisted    []string // those that it has inherited
	handling    bool     // a handler is running
	inline      inline
	spare       []byte // see scratch
	finishing   bool   // FinishCriticalSections is running
	seed        uint64 // of the kernel's random streams
	switchEvery int
	decisions   uint64    // of the scheduler
	points      uint64    // the switch points that all nodes have reached, in a directed run
	recorders   []decider // of every incarnation, if Direction.Record is set
	openers     []int32   // the process that opened each descriptor, from firstFD+1 on
	memory      addressSpace
	restarts    int       // of all nodes
	content     uint32    // a checksum of all scheduling decisions and all bytes sent
	effects     uint64    // a hash of the values of AddToDigest, or 0
	ended       []uintptr // see Ended
	after       []func()  // work that waits for the end of the current event
	inspection
}

// view is what the kernel sees of the world. It is a sim.View, or in a child process what the parent has passed on.
type view interface {
	Now() sim.Time
	Connected(from, to sim.NodeID) bool
	DiskFull(id sim.NodeID) bool
}

// node is the state of a node that outlasts its crashes.
type node struct {
	id      sim.NodeID
	program Program
	addr    netip.Addr
	process *process // nil while the node is down

	command  *Command // of the next child process
	armed    armedNode
	finished bool // see Config.Finished
	acted    bool // see Machine.HasActed
	startup  startup

	fs      *simfs.FS
	durable *simfs.Image // the last sync that completed
	loss    diskLoss     // what the last crash did to fs
	disk    diskState

	refuses  bool // the node is down but its host is not, so packets are answered with resets
	omitted  bool // the last packet was dropped by the node itself
	nextPort uint16

	awaitsRestart *process // the process that has ended, if its supervisor is going to replace it
}

// The purposes of the kernel's random streams.
const (
	forSwitching = sim.ForStudy + 0x6b65726e + iota
	forRuntime
	forScheduling
	forSegments
	forCrash
	forDisk
	forDevices
	forEntropy
	forComputation
	forFailpoints
)

// Address returns the IP address of a node: 10.0.0.1 for the first one, and so on.
func Address(id sim.NodeID) netip.Addr {
	n := id + 1
	return netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)})
}

// New returns a machine whose nodes have not started. Unless all of them run in child processes, the caller must be the
// host (see Runtime.Start).
func New(cfg Config) (*Machine, error) {
	m := Prepare(cfg)
	world := cfg.World
	m.Configure(&world)
	w, err := sim.New(world)
	if err == nil {
		m.Attach(w)
	}
	return m, err
}

// Prepare is like New, for a caller that creates the world by itself, between calls to Configure and Attach. Of cfg.World,
// it uses only the seed.
func Prepare(cfg Config) *Machine {
	m := &Machine{cfg: cfg, seed: cfg.World.Seed}
	for i, p := range cfg.Programs {
		m.nodes = append(m.nodes, &node{id: sim.NodeID(i), program: p, addr: Address(sim.NodeID(i)), command: p.Command})
		m.nodes[i].startup.held = p.Held
	}
	// Some bugs need a switch at one particular point and others need a long stretch without one, so seeds differ.
	r := sim.NewRand(cfg.World.Seed, forSwitching)
	m.switchEvery = []int{0, 100, 20, 4}[r.IntN(4)]
	if cfg.SwitchEvery != nil {
		m.switchEvery = *cfg.SwitchEvery
	}

	m.listed, m.unlisted = splitEnvironment(cfg.Inherited, cfg.Environment)
	if Patched != nil {
		m.direct()
		Patched.NeutralLogs(cfg.NeutralLogs)
		Patched.AsVersion2(cfg.AsVersion2)
		if cfg.WatchLocks {
			Patched.WatchLocks()
		}
		Patched.ServeInline(m.serveInline)
		Patched.BeforeLockWait(func() { m.FinishCriticalSections() })
	}
	return m
}

// Configure adds the machine's nodes to the configuration of a world.
func (m *Machine) Configure(world *sim.Config) {
	world.Nodes = len(m.nodes)
	world.New = func(id sim.NodeID) sim.Process { return &process{m: m, node: m.nodes[id]} }
	world.Observers = append(slices.Clip(world.Observers), observer{m})
}

// Attach gives the machine its world. From then on, only Step and RunUntil may execute events.
func (m *Machine) Attach(w *sim.World) {
	m.World = w
	m.view = w.View()
}

// RunUntil executes the events up to a time, or until the run has failed or done reports true. All nodes must run in
// child processes.
func (m *Machine) RunUntil(until sim.Time, done func() bool) {
	defer m.placement.borrowThread()()
	w := m.World
	for m.runAfter(); m.Failure == nil && w.Err() == nil && !done(); m.runAfter() {
		next := w.NextTime()
		events := w.View().Events()
		if w.RunUntil(min(next, until)) != nil || next > until {
			return
		}
		if w.NextTime() == next && w.View().Events() == events { // a property has ended the run
			return
		}
	}
}

// Close ends the child processes.
func (m *Machine) Close() {
	for _, n := range m.nodes {
		if p := n.process; p != nil && p.child != nil {
			p.child.close()
		}
	}
}

// Step executes the next event, and reports false if there is none or the run has failed.
func (m *Machine) Step() bool {
	if m.Failure != nil {
		return false
	}
	m.runAfter() // a fault may have been injected between events
	next := int64(m.World.NextTime())
	m.Now.Store(next)
	Patched.SetTime(next)
	if !m.World.Step() {
		return false
	}
	m.runAfter()
	if Patched.Crossed() { // nodes share a channel or a lock
		for _, n := range m.nodes {
			if p := n.process; p.isLocal() && Patched.Runnable(p.id) > 0 {
				m.World.Inject(n.id, n.id, interrupt{text: "woken by another node"})
			}
		}
	}
	if id := Patched.Foreign(); id != 0 {
		m.Fail(foreignFailure(id, sim.Nobody))
	}
	return m.Failure == nil
}

func foreignFailure(goroutine uint64, node sim.NodeID) *host.Failure {
	const symptom = "communication with a goroutine or timer that was started outside the simulation, " +
		"for example in an init function; start it in the node's main function"
	return host.Unsupported.Failure(symptom, "").On(node, goroutine)
}

// Linger lets the other goroutines of a node go on, although one has ended the run. The node's clock first jumps ahead.
func (m *Machine) Linger(id sim.NodeID, jump time.Duration) {
	if m.Failure != nil {
		m.ended = append(m.ended, m.Culprit)
		m.Culprit = 0
		m.Failure = nil
	}
	p := m.nodes[id].process
	m.interrupt(p, "", func() {
		p.env.advance(jump)
		p.setClocks()
	})
	m.runAfter()
}

// Ended reports whether a goroutine had ended the run before a call to Linger.
func (m *Machine) Ended(g uintptr) bool { return slices.Contains(m.ended, g) }

func (m *Machine) runAfter() {
	for i := 0; i < len(m.after); i++ {
		m.after[i]()
	}
	clear(m.after)
	m.after = m.after[:0]
}

// Reseed switches the future random choices of the kernel and of the programs to another seed, as sim.Reseed does for the
// world.
func (m *Machine) Reseed(seed uint64) {
	m.seed = seed
	for _, n := range m.nodes {
		if p := n.process; p.isLocal() {
			p.scheduling = p.rand(forScheduling)
			if p.scheduler != nil {
				p.scheduler.Reseed(p.scheduling)
			}
			p.segments = p.rand(forSegments)
			p.entropy = p.rand(forEntropy)
			r := p.rand(forRuntime)
			Patched.Reseed(p.id, r.Uint64())
		}
	}
}

// Fail ends the run, unless it has already failed.
func (m *Machine) Fail(f *host.Failure) {
	if m.Failure == nil {
		m.Failure = f
	}
}

// castagnoli takes long to compute, and most tests use no socket.
var castagnoli = sync.OnceValue(func() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) })

// Synchronize lets the host read what the nodes have written, as far as the race detector is concerned.
func (m *Machine) Synchronize() {
	for _, n := range m.nodes {
		if n.process.isLocal() { // a crash synchronizes too
			Patched.Synchronize(n.process.id)
		}
	}
}

// Owner returns the node whose goroutines are in a synctest bubble, as stack traces show it, and whether that
// incarnation is still running.
func (m *Machine) Owner(bubble int) (id sim.NodeID, alive bool) {
	n := m.owners[bubble-1]
	return n.id, n.process != nil && n.process.id == bubble
}

// interrupt is a message from a node's hardware to its process.
type interrupt struct {
	text   string
	handle func()
}

func (i interrupt) String() string { return i.text }

// interrupt has p call handle in an event of its own, unless p crashes first.
func (m *Machine) interrupt(p *process, text string, handle func()) {
	m.after = append(m.after, func() {
		if p.alive() {
			m.World.Inject(p.node.id, p.node.id, interrupt{text, func() {
				if p.alive() {
					handle()
				}
			}})
		}
	})
}

func (m *Machine) reachesOutside(host string, g uintptr) {
	if m.cfg.Outside != nil {
		m.cfg.Outside(host, g)
	}
}

// hosts returns the contents of /etc/hosts.
func (m *Machine) hosts() string {
	var b strings.Builder
	b.WriteString("127.0.0.1 localhost\n")
	if m.cfg.Workstation {
		b.WriteString("::1 localhost ip6-localhost ip6-loopback\n")
	}
	for _, n := range m.nodes {
		fmt.Fprintf(&b, "%v %s\n", n.addr, n.program.Name)
	}
	return b.String()
}

// observer tells the kernel about the events that happen outside its handlers.
type observer struct{ m *Machine }

func (observer) Wants(k sim.Kind) bool {
	return k == sim.Crashed || k == sim.Paused || k == sim.Drop || k == sim.Durable || k == sim.Custom
}

func (o observer) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Crashed:
		o.m.nodes[e.Node].process.crashed()
	case sim.Paused:
		o.m.FinishCriticalSections()
		o.m.nodes[e.Node].process.paused = true
	case sim.Drop:
		o.m.nodes[e.From].omitted = e.Cause == sim.Omission
		if seg, ok := e.Value.(*segment); ok && e.Cause == sim.Dead && o.m.nodes[e.To].refuses && seg.kind != rst {
			seg.from.resetBy(o.m.nodes[e.To])
		}
		if d, ok := e.Value.(*datagram); ok && e.Cause == sim.Dead && o.m.nodes[e.To].refuses {
			o.m.nodes[e.From].refusedBy(o.m.nodes[e.To], d)
		}
	case sim.Durable:
		o.m.nodes[e.Node].synced(e.Value.(*simfs.Image))
	case sim.Custom:
		switch a := e.Action().(type) {
		case sim.LoseDisk, sim.OldDisk:
			o.m.nodes[e.Node].loss = lostDisk
			o.m.nodes[e.Node].awaitsRestart = nil
		case sim.Rot:
			n := o.m.nodes[e.Node]
			before := o.m.storedImage(n)
			o.m.after = append(o.m.after, func() { o.m.passOnRot(n, before) }) // the world has not flipped the bit yet
		case sim.Upgrade:
			if command, ok := o.m.nodes[e.Node].program.Versions[a.Version]; ok {
				o.m.nodes[e.Node].command = command
			}
		}
		if e.Impairment != nil && e.Node != sim.Nobody {
			n := o.m.nodes[e.Node]
			o.m.after = append(o.m.after, func() { o.m.rearm(n) }) // the world has not applied the change yet
		}
	}
}
