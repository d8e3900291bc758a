package kernel

import (
	"cmp"
	"fmt"
	"syscall"

	"lightcone/internal/host"
	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// process is one incarnation of a node.
type process struct {
	m    *Machine
	node *node
	id   int // the node's number in the runtime
	pid  int // no other incarnation of any node has it
	env  handler

	defaultSignals uint64 // a bit for each signal whose handler the program has removed with rt_sigaction

	// child is the operating system's process that runs the goroutines and serves the system calls, or nil if this one
	// does. With a child, the sockets here are mirrors, and the file system repeats the child's changes.
	child *child

	incarnation uint64
	scheduling  sim.Rand
	segments    sim.Rand
	entropy     sim.Rand // for getrandom
	interrupted bool     // FinishCriticalSections has run its goroutines, so it needs an event
	paused      bool
	exited      bool
	terminating bool    // it has been sent SIGTERM
	stepEnded   bool    // see endStep
	restartDue  bool    // it restarts as soon as it has terminated
	exiting     uintptr // the goroutine that asked for the exit
	calling     uintptr // the goroutine whose trap is being served
	role, badge string

	yielded  uint64  // the goroutine that has just yielded, or 0
	yielder  uintptr // its handle
	yields   int     // how often in a row the default was to let such a goroutine continue
	delayed  []delayed
	unsynced int // the changes to the file system that were not synced at the start, which the system made

	eventYields int // how often goroutines have yielded in this event

	alarms alarms
	timer  sim.Timer // the world's timer for the earliest alarm or Go timer
	due    sim.Local // when that timer fires

	fds   map[int]any // a *socket or a *simfs.File
	cwd   *simfs.File
	syncs []*pendingSync
	network
	system
	directed
	failpoints failpoints
	profile    profile
	startedAt  sim.Local // set only in a child process

	failNextSync bool // see Machine.FailSync
	syncFailed   bool // the program has seen a sync fail
}

func (p *process) alive() bool { return p.node.process == p }

// rand returns the process's random stream for a purpose.
func (p *process) rand(purpose uint64) sim.Rand {
	return sim.NewRand(p.m.seed, purpose, uint64(p.node.id), p.incarnation)
}

// isLocal reports whether there is a process, and its goroutines run here.
func (p *process) isLocal() bool { return p != nil && p.id != 0 }

func (p *process) Init(env *sim.Env) {
	p.incarnation = uint64(env.Incarnation())
	p.node.process, p.node.refuses = p, false
	p.mount(env)
	if p.incarnation > 0 {
		p.enters(Restarted)
		if p.m.cfg.Remounted != nil {
			p.m.cfg.Remounted(p.node.id)
		}
	}
	if p.node.command != nil {
		p.child = newChild(p)
	} else {
		if p.incarnation > 0 {
			p.m.collectAfterRestart()
		}
		p.startLocally()
		p.pid = 1000 + p.id
	}
	p.env.now = env.Now()
	p.enter(env)
	p.run()
}

// startLocally creates the process's first goroutine.
func (p *process) startLocally() {
	p.scheduling = p.rand(forScheduling)
	p.segments = p.rand(forSegments)
	p.entropy = p.rand(forEntropy)
	p.fds = map[int]any{}
	p.cwd = p.node.openWorkingDir()
	p.node.fs.SealKernelFolders()
	if p.m.cfg.Unprivileged {
		p.node.fs.Enforce()
	}
	p.unsynced = p.node.fs.Unsynced()
	seed := p.rand(forRuntime)
	p.id = Patched.NewNode(seed.Uint64(), p.m.switchEvery, p.m.cfg.Stall > 0, p.node.program.Main)
	p.setEnvironment()
	p.newScheduler()
	p.m.owners = append(p.m.owners, p.node)
}

// openWorkingDir opens the folder in which a process starts. If an earlier process has removed the folder, it is made again,
// as a container runtime would. If that fails too, the process starts in the root.
func (n *node) openWorkingDir() *simfs.File {
	dir := cmp.Or(n.program.Dir, WorkingDir)
	_ = n.fs.Mkdir(nil, dir, 0o755) // it usually exists
	f, err := n.fs.Open(nil, dir, syscall.O_RDONLY, 0)
	if err != nil {
		f, _ = n.fs.Open(nil, "/", syscall.O_RDONLY, 0)
	}
	return f
}

func (p *process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	p.enter(env)
	switch i, isInterrupt := m.(interrupt); {
	case isInterrupt && i.handle != nil:
		i.handle()
	case isInterrupt:
	case p.child != nil && !p.child.ended:
		p.child.deliver(from, m)
	default:
		p.receivePacket(m)
	}
	p.run()
}

func (p *process) Timeout(env *sim.Env, _ any) {
	p.timer = 0
	p.enter(env)
	p.run()
}

// Badge returns the role that the program has reported.
func (p *process) Badge() (role, text string) { return p.role, p.badge }

func (p *process) enter(env *sim.Env) {
	p.m.handling = true
	p.paused = false
	p.env.begin(env)
	p.m.Current.Store(int64(p.node.id))
	if p.isLocal() {
		p.setClocks()
		p.checkSpace()
		p.arm(p.arming())
	}
}

func (p *process) setClocks() {
	p.node.fs.SetTime(Patched.Enter(p.id, int64(p.env.Now()), int64(p.env.Wall())+int64(p.m.cfg.WallOffset)))
}

// run does the work of an event.
func (p *process) run() {
	if p.child != nil {
		p.startAfterStep()
		p.wakeAt(p.child.step())
	} else {
		p.wakeAt(p.compute())
	}
	p.issueSyncs()
	p.env.end()
	p.m.handling = false
}

// compute fires the expired timers and runs goroutines until all of them are blocked. It returns when the process next
// needs to run, if it does.
func (p *process) compute() (at sim.Local, set bool) {
	p.m.inline.process = p
	next, ok := p.runGoroutines()
	p.haltIfDoomed()
	p.start(p.node.fs.WriteBack())
	if len(p.alarms) > 0 && (!ok || p.alarms[0].at < sim.Local(next)) {
		return p.alarms[0].at, true
	}
	return sim.Local(next), ok
}

// runGoroutines returns when they next need to run, if they do.
func (p *process) runGoroutines() (next int64, ok bool) {
	if p.scheduler != nil {
		return p.runDirected()
	}
	p.eventYields = 0
	p.alarms.fire(p.env.Now())
	next, ok = Patched.RunTimers(p.id)
	for Patched.Runnable(p.id) > 0 && p.running() {
		for n := Patched.Runnable(p.id); n > 0 && p.running(); n = Patched.Runnable(p.id) {
			p.m.content = p.m.content*31 + uint32(n)
			p.resume(Patched.Take(p.id, p.pick(n)))
		}
		next, ok = Patched.RunTimers(p.id)
	}
	return next, ok
}

func (p *process) running() bool { return p.m.Failure == nil && !p.exited && !p.failpoints.halted }

// wakeAt sets the world's timer, or cancels it if set is false.
func (p *process) wakeAt(at sim.Local, set bool) {
	switch d := at.Sub(p.env.Env.Now()); {
	case !set:
		p.env.Cancel(p.timer)
		p.timer = 0
	case p.timer == 0:
		p.timer = p.env.After(d, "timeout")
	case at != p.due:
		p.env.Reset(p.timer, d)
	}
	p.due = at
}

// resume runs a goroutine and serves its traps, until it blocks or yields.
func (p *process) resume(g uintptr) {
	for trap := ""; p.m.Failure == nil; {
		g, trap = p.runUntilTrap(g)
		if !p.serve(g, trap) {
			p.profileStop(g, 0)
			return
		}
	}
}

// serve handles a trap and reports whether the goroutine can continue at once.
func (p *process) serve(g uintptr, trap string) bool {
	p.calling = g
	if up := p.m.parent; up != nil {
		up.watchSpin()
	}
	switch trap {
	case "":
		if g == p.failpoints.doomed && !p.m.finishing {
			p.halt("")
		}
	case "site":
		return p.visitSwitchPoint(g, Patched.Args(g)[1])
	case "yield", "pause":
		p.yield(g)
	case "syscall":
		return p.syscall(g)
	case "call":
		Patched.Synchronize(p.id)
		Patched.Answer(g, Patched.Value(g).(func(Caller) uintptr)(Caller{p, g}), 0)
		return g != p.exiting
	case "panic":
		Patched.Synchronize(p.id)
		if text := fmt.Sprint(Patched.Value(g)); p.mayGiveUp() && !runtimeError().MatchString(text) {
			p.exit(g, ending{Status: 2, Reason: "panic: " + text})
		} else {
			p.fail(g, host.Panic, text)
		}
	case "exit":
		status := int(Patched.Args(g)[1])
		p.exit(g, ending{Status: status, Reason: fmt.Sprintf("exit status %d", status)})
	case "resolve":
		p.resolve(g)
		return true
	case "look up":
		p.m.reachesOutside(Patched.Value(g).(string), g)
		return true
	case "unsupported":
		p.fail(g, host.Unsupported, unsupportedFeature(Patched.Value(g).(string)))
	default:
		return p.poll(g, trap)
	}
	return false
}

// unsupportedFeature returns the report for a feature that the runtime has refused.
func unsupportedFeature(name string) string {
	if name == "cgo" {
		return "cgo cannot be simulated; many libraries fall back to pure Go if you set CGO_ENABLED=0"
	}
	return name + " cannot be simulated"
}

// fail ends the run because of a goroutine.
func (p *process) fail(g uintptr, kind host.Kind, symptom string) {
	if p.m.Failure != nil {
		return
	}
	id, _ := Patched.Describe(g)
	p.m.Culprit = g
	p.m.Fail(kind.Failure(symptom, "").On(p.node.id, id))
}

// Caller is a goroutine that has called [OnHost].
type Caller struct {
	p *process
	g uintptr
}

// OnHost runs f on the host, in the calling node's current event, and returns its result. The caller must be a node's
// goroutine, and must not read anything else that f writes.
func OnHost(f func(Caller) uintptr) uintptr { return Patched.Call(f) }

// Node returns the caller's node.
func (c Caller) Node() sim.NodeID { return c.p.node.id }

// Goroutine returns the caller's goroutine ID.
func (c Caller) Goroutine() uint64 {
	id, _ := Patched.Describe(c.g)
	return id
}

// Handle returns the runtime's name for the caller's goroutine.
func (c Caller) Handle() uintptr { return c.g }

// Task returns the key of the caller's goroutine.
func (c Caller) Task() uint64 {
	key, _, _, _ := Patched.Task(c.g)
	return key
}

// BeginTest aims the strategy of a directed run at what the caller does from here on. It also sets the label of the
// caller's goroutine, which the goroutines that it starts inherit.
func (c Caller) BeginTest(label int) {
	Patched.Label(c.g, label)
	s := c.p.scheduler
	s.Restart(s.Task(c.Task()))
	Patched.PauseAfter(c.p.id, 1, false) // the strategy's horizon has changed
}

// Note adds a note to the trace.
func (c Caller) Note(text string) { c.p.note(text) }

func (p *process) note(text string) {
	if up := p.m.parent; up != nil {
		up.reply.Notes = append(up.reply.Notes, text)
	} else {
		p.env.Note(text)
	}
}

// Tell passes a value from a child process to its parent's Config.Received. Its type must be registered with package gob.
func (c Caller) Tell(value any) {
	up := c.p.m.parent
	up.reply.Told = append(up.reply.Told, value)
}

// Handler returns a Caller without a goroutine for the child process whose event is being handled, as during Config.Log.
// It reports false if there is none.
func (m *Machine) Handler() (Caller, bool) {
	p := m.nodes[m.Current.Load()].process
	return Caller{p: p}, m.handling && p.child != nil
}

// Child returns a number for the caller's child process, or 0 if its node runs in this one.
func (c Caller) Child() int {
	if c.p.child == nil {
		return 0
	}
	return c.p.pid
}

// Now returns true time.
func (c Caller) Now() sim.Time { return c.p.m.view.Now() }

// SetRole sets the status that the node reports as a sim.StatusReporter.
func (c Caller) SetRole(role, text string) {
	if role != c.p.role {
		c.p.enters(RoleChanged)
	}
	c.p.role = role
	c.p.badge = text
}

// Exit ends the caller's process, as os.Exit does.
func (c Caller) Exit(reason string) { c.p.exit(c.g, ending{Status: 1, Reason: reason}) }
