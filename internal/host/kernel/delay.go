package kernel

import (
	"slices"
	"time"

	"lightcone/sim"
)

// This file delays goroutines, also while they hold a lock.
//
// All nodes share the locks in package variables, such as that of package log, and so do the test's checks. If a node
// crashed or paused during a delay with such a lock, it would block the others, which cannot happen to real processes.
// The kernel cannot tell which locks are shared. It ends all such delays instead, just before the fault. The result is
// a run in which those delays were shorter.

// delayed is a goroutine that is delayed while it holds a lock.
type delayed struct {
	g     uintptr
	alarm *alarm
}

// delay makes a goroutine ready after some time.
func (p *process) delay(g uintptr, d time.Duration, holdsLock bool) *alarm {
	a := p.after(d, func() { Patched.Ready(g) })
	if holdsLock {
		p.delayed = slices.DeleteFunc(p.delayed, func(old delayed) bool { return !old.alarm.pending() })
		p.delayed = append(p.delayed, delayed{g, a})
	}
	return a
}

// endDelays makes the goroutines ready whose delay is not over yet.
func (p *process) endDelays(list []delayed) {
	for _, d := range list {
		if d.alarm.pending() {
			p.alarms.stop(d.alarm)
			Patched.Ready(d.g)
		}
	}
}

// maxFinishingRounds stops FinishCriticalSections if a goroutine polls while it holds a lock.
const maxFinishingRounds = 1000

// FinishCriticalSections runs the goroutines that hold or wait for a lock until they are blocked or hold none, and
// reports whether there were any. It does nothing during a handler.
func (m *Machine) FinishCriticalSections() (ran bool) {
	if m.handling || m.finishing || Patched == nil {
		return false
	}
	m.finishing = true
	Patched.Finishing(true)
	for range maxFinishingRounds {
		progress := false
		for _, n := range m.nodes {
			if p := n.process; p.isLocal() && !p.paused && p.runLockHolders() {
				progress = true
			}
		}
		if !progress {
			break
		}
		ran = true
	}
	Patched.Finishing(false)
	m.finishing = false
	for _, n := range m.nodes {
		if p := n.process; p != nil && p.interrupted {
			p.interrupted = false
			Patched.Synchronize(p.id)
			m.interrupt(p, "", func() {})
		}
	}
	return ran
}

// runLockHolders resumes each goroutine that could run and holds a lock, and reports whether there was one. The others
// stay ready until the process's next event.
func (p *process) runLockHolders() (ran bool) {
	p.endDelays(p.delayed)
	p.delayed = nil
	if p.scheduler != nil {
		p.releaseLockHolders()
	}
	for range Patched.Runnable(p.id) {
		g := Patched.Take(p.id, 0)
		if _, locks := Patched.Describe(g); locks == 0 || p.m.Failure != nil {
			Patched.Ready(g)
			continue
		}
		p.resume(g)
		ran = true
	}
	p.interrupted = p.interrupted || ran
	return ran
}

// handler is a process's access to the world. Between events, when only FinishCriticalSections runs goroutines, the clocks
// stand at the last event, and effects wait for the next one.
type handler struct {
	*sim.Env           // nil between events
	event    sim.Local // the time of the current event
	now      sim.Local
	wall     sim.Local
	pending  []func()
}

func (h *handler) begin(env *sim.Env) {
	h.Env = env
	h.set(env.Now(), env.Wall())
	for _, effect := range h.pending {
		effect()
	}
	h.pending = nil
}

// set sets the clocks for an event.
func (h *handler) set(now, wall sim.Local) {
	h.event = now
	h.now = max(h.now, now) // computation may have taken the process past this event
	h.wall = wall + (h.now - now)
}

func (h *handler) end() { h.Env = nil }

// advance moves the process's clocks ahead of the current event.
func (h *handler) advance(d time.Duration) {
	h.now += sim.Local(d)
	h.wall += sim.Local(d)
}

// lead returns how far the process's clocks are ahead of the current event.
func (h *handler) lead() time.Duration { return h.now.Sub(h.event) }

func (h *handler) Now() sim.Local  { return h.now }
func (h *handler) Wall() sim.Local { return h.wall }

func (h *handler) Send(to sim.NodeID, m sim.Message) {
	if h.Env == nil {
		h.pending = append(h.pending, func() { h.Send(to, m) })
		return
	}
	h.Env.Send(to, m)
}

func (h *handler) Note(v any) {
	if h.Env == nil {
		h.pending = append(h.pending, func() { h.Note(v) })
		return
	}
	h.Env.Note(v)
}
