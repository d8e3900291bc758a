package kernel

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// This file finds the goroutines that keep a process busy, with a profile that samples work instead of real time.

// BusyLoop describes goroutines that share a go statement, and do much of their process's work.
type BusyLoop struct {
	Node     sim.NodeID
	Function string // with the import path of its package
	Line     string // where one of them was seen last, such as "raft.go:88"
	Started  string // the line of the go statement; empty if the standard library has started them
	Percent  int    // their share of the work
}

// Goroutine names the goroutines and their place.
func (b BusyLoop) Goroutine() string {
	if b.Started == "" {
		return fmt.Sprintf("the goroutine in %s at %s", declaredName(b.Function), b.Line)
	}
	return fmt.Sprintf("the goroutine started at %s, in %s at %s", b.Started, declaredName(b.Function), b.Line)
}

// profile counts samples by go statement.
type profile struct {
	work     uint64 // since the last sample
	samples  int
	byOrigin map[uintptr]*profiled
	top      *profiled // the one with the most samples
	reported bool
}

type profiled struct {
	samples int
	site    site
	origin  uintptr // the address of the go statement
}

// The work between two samples. The numbers are prime, so that the samples do not keep step with a loop.
const (
	pointsPerSample = 509
	stopsPerSample  = 61
)

// minOwnPoints keeps the many short goroutines of a server's requests from counting as one loop.
const minOwnPoints = 2000

// add counts some work, and returns the number of samples that are due.
func (f *profile) add(work, perSample uint64) int {
	f.work += work
	due := int(f.work / perSample)
	f.work %= perSample
	f.samples += due
	return due
}

// sample attributes samples to a held goroutine.
func (p *process) sample(g uintptr, samples int) {
	var pcs [32]uintptr
	n, origin := Patched.Callers(g, pcs[:])
	site := p.siteAt(pcs[:n])
	if site.line == "" {
		return
	}
	f := &p.profile
	if f.byOrigin == nil {
		f.byOrigin = map[uintptr]*profiled{}
	}
	entry := f.byOrigin[origin]
	if entry == nil {
		entry = &profiled{origin: origin}
		f.byOrigin[origin] = entry
	}
	entry.samples += samples
	entry.site = site
	if f.top == nil || entry.samples > f.top.samples {
		f.top = entry
	}
}

// profileStop counts a goroutine that has stopped or exited after some switch points. The cost of a test follows from its
// switch points. That of a child process follows from its events, so there only a goroutine that sets a timer is to blame.
func (p *process) profileStop(g uintptr, points uint64) {
	isChild := p.m.parent != nil
	var due int
	if isChild {
		due = p.profile.add(1, stopsPerSample)
	} else {
		due = p.profile.add(points, pointsPerSample)
	}
	if due == 0 || p.exited || p.m.Failure != nil {
		return
	}
	_, ownPoints, _, exited := Patched.Task(g)
	if exited {
		return
	}
	_, waitsForTimer := Patched.Waits(g)
	switch {
	case isChild && waitsForTimer:
		p.sample(g, due)
		p.reportPolling()
	case !isChild && ownPoints >= minOwnPoints:
		p.sample(g, due)
	}
}

// reportPolling tells the parent, once, about a goroutine that causes most of a child's events.
func (p *process) reportPolling() {
	const minStops = 1000
	const longestPeriod = 2 * time.Millisecond
	f := &p.profile
	if f.reported || f.top == nil {
		return
	}
	stops := f.top.samples * stopsPerSample
	period := p.env.Now().Sub(p.startedAt) / time.Duration(stops)
	if stops >= minStops && period <= longestPeriod && 2*f.top.samples > f.samples {
		f.reported = true
		p.m.parent.reply.BusyLoop = p.busyLoop()
	}
}

// BusyLoop returns the goroutines of a local node in a directed run that have passed a third of its switch points, if
// those are many. Otherwise it returns nil.
func (m *Machine) BusyLoop(id sim.NodeID) *BusyLoop {
	const minPoints = 20_000
	p := m.nodes[id].process
	top := p.profile.top
	if top == nil || top.samples*pointsPerSample < minPoints || 3*top.samples < p.profile.samples {
		return nil
	}
	return p.busyLoop()
}

func (p *process) busyLoop() *BusyLoop {
	top := p.profile.top
	return &BusyLoop{
		Node:     p.node.id,
		Function: top.site.function,
		Line:     top.site.line,
		Started:  p.siteAt([]uintptr{top.origin}).line,
		Percent:  100 * top.samples / p.profile.samples,
	}
}
