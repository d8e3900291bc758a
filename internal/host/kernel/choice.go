package kernel

import (
	"sort"
	"time"

	"lightcone/sim"
)

// Choice is a decision of the scheduler that differs from its default. By default, a goroutine runs until it blocks, and
// ready goroutines run in the order in which they became ready.
type Choice struct {
	Number    uint64 // increases with each decision of the run, from 0
	Node      sim.NodeID
	Goroutine uint64        // the one that is preempted or delayed; 0 if a ready goroutine only runs out of turn
	Delay     time.Duration // for how long it is delayed, or 0
	Site      string        // where a goroutine of a child process is, such as "store.go:12"; only the first few have one

	handle uintptr // of the goroutine
}

// ChoiceRange is a range of the numbers of choices, with both ends.
type ChoiceRange struct{ First, Last uint64 }

// stallEvery is the mean number of yields per stall.
const stallEvery = 16

// maxYields is the number of yields in a row after which the default is to switch, so that a goroutine that polls does
// not starve the one that it waits for.
const maxYields = 50

// yield requeues a goroutine, sometimes after a delay.
func (p *process) yield(g uintptr) {
	if p.m.finishing {
		Patched.Ready(g)
		return
	}
	id, locks := Patched.Describe(g)
	p.eventYields++
	if p.eventYields > maxWorkDuringDelay && p.waitForHeld(g, locks > 0) {
		return
	}
	if p.m.cfg.Stall > 0 && p.scheduling.IntN(stallEvery) == 0 {
		delay := p.scheduling.Duration(1, p.m.cfg.Stall)
		if p.decide(Choice{Goroutine: id, Delay: delay, handle: g}, true) {
			p.delay(g, delay, locks > 0)
			return
		}
	}
	p.yielded = id
	p.yielder = g
	Patched.Ready(g)
}

// waitForHeld delays a goroutine until the next one continues that a failpoint holds, and reports whether there is one.
// The goroutine may be polling for it, and polling takes no virtual time.
func (p *process) waitForHeld(g uintptr, holdsLock bool) bool {
	var next *alarm
	for _, d := range p.failpoints.held {
		if d.alarm.pending() && (next == nil || d.alarm.at < next.at) {
			next = d.alarm
		}
	}
	if next == nil {
		return false
	}
	// As one of the held goroutines, it also continues as soon as the failpoints end.
	a := p.delay(g, next.at.Sub(p.env.Now()), holdsLock)
	p.failpoints.held = append(p.failpoints.held, delayed{g, a})
	return true
}

// pick returns the place of the next goroutine to run, among the n that are ready.
func (p *process) pick(n int) int {
	drawn := p.scheduling.IntN(n)
	usual, preempted := 0, uint64(0)
	if p.yielded != 0 && p.yields < maxYields {
		usual, preempted = n-1, p.yielded // it was queued last
		p.yields++
	} else {
		p.yields = 0
	}
	p.yielded = 0
	if n == 1 || p.decide(Choice{Goroutine: preempted, handle: p.yielder}, drawn != usual) {
		return drawn
	}
	return usual
}

// decide numbers a decision, and reports whether it may stand. unusual says that it differs from the default.
func (p *process) decide(c Choice, unusual bool) bool {
	c.Number = p.m.decisions
	c.Node = p.node.id
	p.m.decisions++
	if !unusual || p.m.cfg.Chose == nil {
		return true
	}
	if only := p.m.cfg.Only; only != nil {
		i := sort.Search(len(only), func(i int) bool { return only[i].Last >= c.Number })
		if i == len(only) || only[i].First > c.Number {
			return false
		}
	}
	p.m.cfg.Chose(c)
	return true
}
