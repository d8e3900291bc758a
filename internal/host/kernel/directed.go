package kernel

import (
	"time"

	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// This file runs a process's goroutines as package schedule decides, and lets computation take time.

// Direction describes a directed run, in which a strategy or a script decides the schedule.
type Direction struct {
	Strategy schedule.Strategy
	Script   schedule.Decisions `json:",omitzero"` // see schedule.Config; without the tag, a child would read nil as empty
	Record   bool
	// LocalOnly gives child processes the default schedule instead of the strategy's, as lightcone 0.4 did.
	LocalOnly bool

	// PerEvent starts the strategy anew in each event, with random choices that follow from the position of the first
	// goroutine to wake. If Config.Only overrules decisions in one event, those of the later events then stay the same.
	PerEvent bool

	// WakeTime is the mean time that a goroutine takes to start running, and an operation takes a small part of it.
	// If it is 0, computation takes no time.
	WakeTime time.Duration
	// BusyTime is the time that a switch point takes once the process has been busy for a while. 0 means no more than usual.
	BusyTime time.Duration `json:",omitzero"`
	// Streams changes the random choices of one kind, and no others.
	Streams Streams
	// Observe, if not nil, is told about every step of every goroutine. It does not change the run.
	Observe func(Step) `json:"-"`
}

// Streams has a number for each kind of random choice that is not part of the schedule.
type Streams struct {
	Program uint64 `json:",omitzero"` // math/rand, crypto/rand and the like
	Select  uint64 `json:",omitzero"` // the choice among ready cases, and among timers that fire together
	Maps    uint64 `json:",omitzero"`
}

// Step is a goroutine's arrival at a position.
type Step struct {
	Kind     StepKind
	Position schedule.Position
	Handle   uintptr
	Time     sim.Time
	Delay    time.Duration
}

// StepKind says what a goroutine does at a position.
type StepKind uint8

// The kinds of step.
const (
	Wakes   StepKind = iota // it has become ready
	Resumes                 // it starts, or continues after it has stopped
	Passes                  // it goes on with the operation at a switch point
	Blocks
	Yields // at its own request, or because its time slice has ended
	IsPreempted
	IsDelayed
	Exits
)

// wakesPerPathCall is the number of wake-ups that take as long as a system call that names a file. Others take one.
const wakesPerPathCall = 8

// operationsPerWake is the number of operations that take as long as waking a goroutine.
const operationsPerWake = 32

// maxLead is how far a process may compute ahead of the world, whose events it does not see meanwhile.
const maxLead = 100 * time.Microsecond

// maxWorkDuringDelay is the work that a process may do at one instant while a goroutine is delayed, if computation takes
// no time. Goroutines that do more may be polling for the delayed one, which would then never run.
const maxWorkDuringDelay = 5000

// numbersPerPoint spaces the numbers of decisions by the switch points of the run. Unlike a count of the decisions, those
// hardly change when earlier decisions are overruled.
const numbersPerPoint = 8

// directed is the state of a process in a directed run.
type directed struct {
	scheduler  *schedule.Scheduler
	clock      int64     // the runtime's monotonic clock when the handler's clock was last set from it
	reseedDue  bool      // Direction.PerEvent is set, and no goroutine has woken in this event
	delaysEnd  sim.Local // when the last of the scheduler's delays ends
	refilledAt sim.Local // when the token bucket is full again; see pace.go
	idleEvents int64     // how many events in a row have woken no goroutine
}

func (m *Machine) direct() {
	if d := m.cfg.Direction; d != nil {
		s := d.Streams
		Patched.Direct(s.Program, s.Select, s.Maps, d.Strategy.BiasedSelect, int64(d.WakeTime/operationsPerWake))
	}
}

// Scheduler returns the scheduler of a node that is up, in a directed run.
func (m *Machine) Scheduler(id sim.NodeID) *schedule.Scheduler { return m.nodes[id].process.scheduler }

// decider has the decisions of one incarnation: its scheduler, or the child that runs it.
type decider interface{ Decisions() schedule.Decisions }

// Decisions returns the decisions of all incarnations, if Direction.Record is set. Their goroutines have different keys, so
// the list is a script for the whole machine.
func (m *Machine) Decisions() (all schedule.Decisions) {
	for _, s := range m.recorders {
		all = append(all, s.Decisions()...)
	}
	return all
}

// Clock returns the time up to which a node that is up has computed.
func (m *Machine) Clock(id sim.NodeID) sim.Time { return m.nodes[id].process.now() }

func (p *process) now() sim.Time { return sim.Time(p.env.Now()) }

func (p *process) newScheduler() {
	d := p.m.cfg.Direction
	if d == nil {
		return
	}
	cfg := schedule.Config{Strategy: d.Strategy, Script: d.Script, Record: d.Record}
	if p.m.cfg.Chose != nil {
		cfg.Allow = func(t *schedule.Task, delay time.Duration) bool {
			c := Choice{Delay: delay}
			if t != nil {
				c.Goroutine, _ = Patched.Describe(t.Handle)
				c.handle = t.Handle
			}
			p.m.decisions = max(p.m.decisions, p.m.points*numbersPerPoint)
			return p.decide(c, true)
		}
	}
	p.scheduler = schedule.New(cfg, p.rand(forScheduling))
	if d.Record {
		p.m.recorders = append(p.m.recorders, p.scheduler)
	}
}

// runDirected runs goroutines, and returns when they next need to run, if they do.
func (p *process) runDirected() (next int64, ok bool) {
	now := func() int64 { return int64(p.env.Now()) }
	work := p.scheduler.Work()
	if busy := p.runTasks(); busy {
		return now(), true
	}
	next, ok = Patched.RunTimers(p.id)
	if p.scheduler.Work() != work || p.m.cfg.Direction.WakeTime == 0 {
		p.idleEvents = 0
		return next, ok
	}
	// A ticker that nobody reads fires ever more slowly, for the same reason that polling slows down.
	p.idleEvents++
	return max(next, now()+p.idleEvents), ok
}

// runTasks runs goroutines until all are blocked, or the process is too far ahead of the world. It reports whether
// some could still run.
func (p *process) runTasks() (busy bool) {
	p.clock, _ = Patched.Clocks(p.id)
	p.reseedDue = p.m.cfg.Direction.PerEvent
	workBefore := p.scheduler.Work()
	for p.running() {
		p.collect(false)
		p.alarms.fire(p.env.Now())
		if Patched.TimerDue(p.id) {
			Patched.RunTimers(p.id)
		}
		p.collect(true)
		p.scheduler.Settle(p.now(), p.delayTask)
		if p.scheduler.Ready() == 0 {
			break
		}
		if p.env.lead() > maxLead {
			return true
		}
		t := p.scheduler.Next(p.now())
		if wait := p.waitForDelays(p.scheduler.Work() - workBefore); wait > 0 {
			p.suspendTask(t, wait)
			continue
		}
		p.runTask(t)
		p.m.content = p.m.content*31 + uint32(p.scheduler.Digest()>>32)
	}
	return false
}

// waitForDelays returns for how long the process's goroutines must wait, after some work at this instant, so that the
// pending delays can end. Those of all nodes count, since nodes share package variables.
func (p *process) waitForDelays(work uint64) (wait time.Duration) {
	if work <= maxWorkDuringDelay || p.m.cfg.Direction.WakeTime > 0 {
		return 0
	}
	for _, n := range p.m.nodes {
		if other := n.process; other.isLocal() {
			wait = max(wait, other.delaysEnd.Sub(other.env.Now()))
		}
	}
	return wait
}

// collect hands the goroutines that have become ready to the scheduler.
func (p *process) collect(byTimer bool) {
	for range Patched.Runnable(p.id) {
		g := Patched.Take(p.id, 0)
		key, _, _, _ := Patched.Task(g)
		t := p.scheduler.Task(key)
		t.Handle = g
		if p.reseedDue {
			p.reseedDue = false
			p.scheduler.Reseed(sim.NewRand(p.m.seed, forScheduling, t.Task, t.Point, t.Stops))
		}
		t.EndWait(byTimer, p.now())
		p.scheduler.Wake(t)
		p.observe(Wakes, t, 0)
	}
}

// delayTask carries out a delay that the scheduler has decided on.
func (p *process) delayTask(t *schedule.Task, delay time.Duration) {
	p.delaysEnd = max(p.delaysEnd, p.env.Now()+sim.Local(delay))
	p.suspendTask(t, delay)
}

func (p *process) suspendTask(t *schedule.Task, delay time.Duration) {
	p.observe(IsDelayed, t, delay)
	_, locks := Patched.Describe(t.Handle)
	p.delay(t.Handle, delay, locks > 0)
}

// releaseLockHolders moves the ready goroutines that hold a lock from the scheduler's queue back to the runtime's. There
// are some if the process has exited while they were preempted.
func (p *process) releaseLockHolders() {
	holdsLock := func(t *schedule.Task) bool {
		_, locks := Patched.Describe(t.Handle)
		return locks > 0
	}
	for _, t := range p.scheduler.Withdraw(holdsLock) {
		Patched.Ready(t.Handle)
	}
}

// runTask runs a goroutine until it stops.
func (p *process) runTask(t *schedule.Task) {
	p.spend(p.wakeTime(t))
	p.observe(Resumes, t, 0)
	pace := p.startPace()
	from := t.Point
	p.followTask(t)
	p.keepPace(pace, t.Point-from)
	p.profileStop(t.Handle, t.Point-from)
}

// followTask resumes a goroutine, and lets the scheduler decide at each pause whether it goes on.
func (p *process) followTask(t *schedule.Task) {
	for p.running() {
		points, onWake := p.scheduler.Horizon(t)
		if p.m.cfg.Direction.Observe != nil {
			points = 1
		}
		Patched.PauseAfter(p.id, points, onWake)
		trap := p.resumeTask(t)
		if trap != "pause" {
			p.taskStopped(t, trap)
			return
		}
		if !p.pauseTask(t) {
			return
		}
	}
}

// resumeTask runs a goroutine and serves its traps. It returns the first one after which the goroutine does not continue.
func (p *process) resumeTask(t *schedule.Task) (trap string) {
	for {
		t.Handle, trap = p.runUntilTrap(t.Handle)
		p.catchUp()
		_, points, _, exited := Patched.Task(t.Handle)
		p.m.points += points - t.Point
		p.scheduler.Advance(t, points)
		switch {
		case exited:
			return "exited"
		case trap == "pause", trap == "yield", !p.serve(t.Handle, trap), p.m.Failure != nil:
			return trap
		}
	}
}

// pauseTask decides about a goroutine at a switch point, and reports whether it continues.
func (p *process) pauseTask(t *schedule.Task) bool {
	p.collect(false)
	verdict, delay := p.scheduler.Pause(t, p.now())
	switch verdict {
	case schedule.Continues:
		p.observe(Passes, t, 0)
	case schedule.Preempted:
		p.observe(IsPreempted, t, 0)
	case schedule.SliceEnds:
		p.observe(Yields, t, 0)
	case schedule.Delayed:
		p.delayTask(t, delay)
	}
	return verdict == schedule.Continues
}

// taskStopped notes that a goroutine has stopped by itself.
func (p *process) taskStopped(t *schedule.Task, trap string) {
	switch trap {
	case "exited":
		p.scheduler.Exit(t, p.now())
		p.observe(Exits, t, 0)
	case "yield":
		p.scheduler.Yield(t, p.now())
		p.observe(Yields, t, 0)
		Patched.Ready(t.Handle)
	default:
		p.scheduler.Block(t, p.now())
		p.observe(Blocks, t, 0)
		// A strategy that starts anew in each event would take every sleep for the first.
		if d := p.m.cfg.Direction; d.Strategy.Slow > 0 && !d.PerEvent {
			if reason, _ := Patched.Waits(t.Handle); reason == "sleep" {
				p.collect(false)
				p.scheduler.Sleeps()
			}
		}
	}
}

func (p *process) observe(kind StepKind, t *schedule.Task, delay time.Duration) {
	if observe := p.m.cfg.Direction.Observe; observe != nil {
		observe(Step{kind, t.Position, t.Handle, p.now(), delay})
	}
}

// wakeTime returns the time that passes before a goroutine continues. One that polls takes ever longer, so that a long
// wait does not cost as much real time, and a loop that never ends reaches the test's time limit.
func (p *process) wakeTime(t *schedule.Task) time.Duration {
	mean := p.m.cfg.Direction.WakeTime
	if mean == 0 {
		return 0
	}
	polling := time.Duration(t.Polls)
	if t.Stops == 0 && t.Point > 0 { // a preemption is free, so that the strategies do not differ in speed
		return polling
	}
	r := sim.NewRand(p.m.seed, forComputation, t.Task, t.Point)
	return polling + r.Duration(mean/2, mean*3/2)
}

// spend lets the time of a computation pass.
func (p *process) spend(d time.Duration) {
	if d > 0 {
		p.env.advance(d)
		p.setClocks()
		p.clock += int64(d)
	}
}

// spendOnCall lets the time of a system call pass, in units of Direction.WakeTime.
func (p *process) spendOnCall(wakes time.Duration) {
	if d := p.m.cfg.Direction; d != nil {
		p.spend(wakes * d.WakeTime)
	}
}

// shortened returns how many of n available bytes a goroutine's read from a TCP connection returns.
func (p *process) shortened(n int) int {
	if d := p.m.cfg.Direction; d == nil || !d.Strategy.ShortReads || n < 2 {
		return n
	}
	key, points, _, _ := Patched.Task(p.calling)
	r := sim.NewRand(p.m.seed, forSegments, key, points)
	if r.Bool(0.5) {
		return n
	}
	p.m.ShortReads++
	return []int{1, n - 1, 1 + r.IntN(n-1)}[r.IntN(3)] // a cut near an end is most likely to split a small field
}

// catchUp lets the time pass that the runtime has charged for a goroutine's operations.
func (p *process) catchUp() {
	if p.m.cfg.Direction.WakeTime == 0 {
		return
	}
	clock, wall := Patched.Clocks(p.id)
	p.env.advance(time.Duration(clock - p.clock))
	p.node.fs.SetTime(wall)
	p.clock = clock
}
