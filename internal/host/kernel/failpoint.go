package kernel

import (
	"math"
	"time"

	"lightcone/sim"
)

// This file picks the failpoints of sim.Failpoints, in the process that runs the node's goroutines.
//
// A site is a line of the program, and for a system call also its callers. Whether a visit to a site hits depends only on
// the site, the number of its visits and a key. A hit therefore survives the removal of other faults.

// effect is the place of a value of sim.Failpoints.How in sim.FailpointEffects, counting from 1.
type effect uint8

const (
	noEffect effect = iota
	crashes
	kills
	pauses
	delays
	fails
	resets
	stalls
	crashesLate
	killsLate
	crashesInSync
	failsLookups
)

// isLate reports whether the effect holds a goroutine, and later crashes its node.
func (e effect) isLate() bool { return e == crashesLate || e == killsLate }

// holds reports whether the effect starts by holding a goroutine, and so also applies at switch points.
func (e effect) holds() bool { return e == delays || e == pauses || e.isLate() }

// arming is an active sim.Failpoints. It has no pointers.
type arming struct {
	Effect effect
	Key    uint64 // changes with every crash that it causes
}

// hit is something that has happened at a failpoint.
type hit struct {
	Effect effect
	Text   string        // such as "power failure after Remove at compact.go:88"
	Stack  string        // the callers
	Length time.Duration // until the node restarts or resumes
}

// The limits of one sim.Failpoints.
const (
	maxStops     = 4 // crashes and pauses
	maxHits      = 8 // of the other effects, in one incarnation
	longestDown  = time.Second
	longestStall = 4 * time.Second
	longestLag   = time.Second // between the hit and a late crash
)

// failpoints is the state of a process's failpoints.
type failpoints struct {
	armed arming
	share float64   // of the sites that hit at their first visit
	decay int       // the power of the number of visits that divides that share
	from  sim.Local // earlier visits only count

	// pointWeight scales the share of the switch points, which far outnumber the system calls.
	pointWeight float64

	visits   map[uint64]int      // by site; a site that has hit has never
	sites    map[uint64]site     // by a hash of return addresses
	families map[uint64][]uint64 // the IDs of the visited sites, by site.family
	hits     int
	held     []delayed // the goroutines that a hit delays
	frozen   []*stream

	unresolved map[*node]lookupOutage

	late        *alarm // of a late crash; may be nil
	fileChanges int    // the calls that have changed or synced a file

	// A goroutine that has made a call that hits goes on to its next one, so that the report can name both.
	doomed   uintptr
	doomedAt site
	overrun  site // its last call, if it could not be stopped before that one
	halted   bool // the process has hit, and crashes after this event
}

// never is the number of visits of a site that cannot hit again.
const never = math.MaxInt

// arm applies the node's current sim.Failpoints.
func (p *process) arm(a arming) {
	f := &p.failpoints
	if a == f.armed {
		return
	}
	p.endDelays(f.held)
	for _, s := range f.frozen {
		s.frozenUntil = 0
	}
	p.alarms.stop(f.late)
	*f = failpoints{armed: a, sites: f.sites}
	if a.Effect == noEffect {
		return
	}
	// No one setting suits both a long recovery and a rare call in a busy server.
	r := sim.NewRand(a.Key)
	f.share = []float64{1. / 2, 1. / 6, 1. / 20}[r.IntN(3)]
	f.decay = r.IntN(3)
	f.from = p.env.Now() + sim.Local([]time.Duration{0, 50 * time.Millisecond, 300 * time.Millisecond}[r.IntN(3)])
	// One request passes hundreds of switch points in a large server. At a high share, only its first few would hit.
	f.pointWeight = []float64{1. / 4, 1. / 4, 1. / 32, 1. / 128}[r.IntN(4)]
	if a.Effect.isLate() {
		// A process that is starting has no other goroutines to get ahead.
		f.from = max(f.from, p.env.Now()+sim.Local(50*time.Millisecond))
	}
	f.visits = map[uint64]int{}
	f.families = map[uint64][]uint64{}
	if a.Effect.holds() {
		Patched.WatchSites(p.id)
	}
}

// visit counts a visit to a site. It reports whether the visit hits, and otherwise whether a later one may. weight scales
// the chance.
func (p *process) visit(id uint64, weight float64) (hits, later bool) {
	f := &p.failpoints
	if f.armed.Effect == noEffect || f.hits == maxHits || f.visits[id] == never {
		return false, false
	}
	f.visits[id]++
	count := f.visits[id]
	r := sim.NewRand(f.armed.Key, id)
	rarity := 1.0
	for range f.decay {
		rarity /= float64(count)
	}
	if r.Float64() >= float64(weight*f.share)*rarity {
		f.visits[id] = never
		return false, false
	}
	passes := []int{0, 0, 0, 0, 0, 1, 2, 5}[r.IntN(8)] // a loop must also fail in its later rounds
	if count <= passes || p.env.Now() < f.from || p.m.finishing || f.late.pending() {
		return false, true
	}
	f.visits[id] = never
	f.hits++
	return true, false
}

// lengthAt samples how long a hit lasts. Each factor of two down to a thousandth of the longest is equally likely.
func (p *process) lengthAt(s site, longest time.Duration) time.Duration {
	r := sim.NewRand(p.failpoints.armed.Key, s.id, forFailpoints)
	most := longest >> r.IntN(10)
	return r.Duration(most/2, most).Round(10 * time.Microsecond)
}

// dependencyDiscount makes the switch points in a program's dependencies hit less often than its own. Libraries for RPC,
// metrics and logging have most of the switch points, but little of the program's state.
const dependencyDiscount = 8

// visitSwitchPoint serves the trap of a watched switch point, and reports whether the goroutine can continue at once.
func (p *process) visitSwitchPoint(g, pc uintptr) bool {
	f := &p.failpoints
	var hits, later bool
	if f.armed.Effect.holds() {
		s := p.asFailpoint(p.siteAt([]uintptr{pc}))
		weight := f.pointWeight
		if p.isDependency(s) {
			weight /= dependencyDiscount
		}
		hits, later = p.visit(s.id, weight)
	}
	if later {
		Patched.Answer(g, 1, 0)
	} else {
		Patched.Answer(g, ^uintptr(0), 0)
	}
	if !hits {
		return true
	}
	p.hold(g, p.asFailpoint(p.siteOfGoroutine(g)), "before")
	return false
}

// hold delays a goroutine at a site, or pauses its node there.
func (p *process) hold(g uintptr, s site, when string) {
	f := &p.failpoints
	if f.armed.Effect.isLate() {
		p.holdUntilCrash(g, s, when)
		return
	}
	h := hit{Effect: f.armed.Effect, Stack: s.stack, Length: p.lengthAt(s, longestStall)}
	length := h.Length
	h.Text = "delay of " + length.String() + " " + when + " " + s.text
	if h.Effect == pauses {
		h.Text = "pause of " + length.String() + " " + when + " " + s.text
		f.hits = maxHits // the next hit has another key
		length = 1
	}
	p.holdFor(g, length)
	p.report(h)
}

// holdFor delays a goroutine for some time, or until the failpoints end.
func (p *process) holdFor(g uintptr, length time.Duration) {
	_, locks := Patched.Describe(g)
	p.delaysEnd = max(p.delaysEnd, p.env.Now()+sim.Local(length)) // other goroutines may poll for this one
	p.failpoints.held = append(p.failpoints.held, delayed{g, p.delay(g, length, locks > 0)})
}

// holdUntilCrash stops a goroutine at a site, and crashes its node later. Meanwhile, other goroutines can save a state that
// the stopped one has updated only in part. If they change no file, the crash would be an ordinary one, and is left out.
func (p *process) holdUntilCrash(g uintptr, s site, when string) {
	f := &p.failpoints
	r := sim.NewRand(f.armed.Key, s.id, forFailpoints, 1)
	lag := r.Duration(time.Millisecond, longestLag>>r.IntN(3)).Round(10 * time.Microsecond)
	p.holdFor(g, lag+1)
	p.report(hit{Effect: delays, Text: "delay of " + lag.String() + " " + when + " " + s.text, Stack: s.stack})

	crash := hit{Effect: crashes, Text: "power failure", Length: p.lengthAt(s, longestDown)}
	if f.armed.Effect == killsLate {
		crash.Effect = kills
		crash.Text = "kill"
	}
	crash.Text += " during the delay " + when + " " + s.text
	changes := f.fileChanges
	f.late = p.after(lag, func() {
		if f.fileChanges > changes {
			f.halted = true
			p.report(crash)
		}
	})
}

// mayStop reports whether a goroutine may stay where it is. In a process with other nodes, they may share its locks.
func (p *process) mayStop(g uintptr) bool {
	_, locks := Patched.Describe(g)
	return !p.m.finishing && (locks == 0 || p.m.parent != nil)
}

// halt stops the process for good, since its doomed goroutine has blocked or is about to have another effect. next ends the
// text of the hit.
func (p *process) halt(next string) {
	f := &p.failpoints
	h := hit{Effect: f.armed.Effect, Stack: f.doomedAt.stack, Length: p.lengthAt(f.doomedAt, longestDown)}
	h.Text = "power failure after " + f.doomedAt.text
	if h.Effect == kills {
		h.Text = "kill after " + f.doomedAt.text
	}
	if h.Effect == crashesInSync {
		h.Effect = crashes
		h.Text = "power failure during a sync, after " + f.doomedAt.text
	}
	if f.overrun.text != "" {
		h.Text += " and the calls up to " + f.overrun.text
	}
	h.Text += next
	f.doomed = 0
	f.halted = true
	p.report(h)
}

// haltIfDoomed halts the process at the end of an event, unless the call that has hit is a sync in flight.
func (p *process) haltIfDoomed() {
	g := p.failpoints.doomed
	if g == 0 || !p.running() {
		return
	}
	for _, s := range p.syncs {
		for _, waiter := range s.waiters {
			if waiter == g && p.failpoints.overrun.text == "" {
				return
			}
		}
	}
	p.halt("")
}

func (p *process) report(h hit) {
	if up := p.m.parent; up != nil {
		up.reply.Hits = append(up.reply.Hits, h)
	} else {
		p.applyHit(h)
	}
}
