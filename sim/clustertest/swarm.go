package clustertest

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/internal/search"
	"lightcone/sim"
)

// The random streams of a hunt.
const (
	forSwarm uint64 = 0x6d00 + iota
	forMix
	forKinds
	forBursts
	forDisk
	forFailpoints
	forRates
)

// mix is the variation of the cluster's faults in one run of a hunt (Groce et al., Swarm Testing, ISSTA 2012). It leaves
// out some kinds of fault, splits outages into bursts, turns crashes into kills, fails syncs, and replaces outages by
// failpoints. A node is never faulty unless the cluster's own faults would make it so. The mix therefore respects any
// budget, and any time by which faults must end.
type mix struct {
	s      *simulation
	omit   float64 // the probability that a kind of fault is left out
	split  bool    // partitions and pauses come in bursts
	aim    bool    // crashes wait for a window, and come in bursts
	window kernel.Window
	kill   bool // crashes come in bursts, and half of them only kill the process
	arm    bool // most outages are replaced by failpoints

	// pauses is set once the cluster's faults have paused a node. Until then, its code may rely on timely goroutines, so
	// no crash is late.
	pauses bool

	bursts []*burst // the outages in progress
	due    []*burst // crashes whose window has opened in the current event
}

func newMix(s *simulation) *mix {
	r := sim.NewRand(s.job.Seed, sim.ForStudy, forMix)
	return &mix{
		s:      s,
		omit:   []float64{0, 0, 0, 0.3}[r.IntN(4)],
		split:  r.Bool(0.4) && search.Bursts.On(),
		aim:    r.Bool(0.6) && search.Bursts.On(),
		window: kernel.Window(r.IntN(int(kernel.Windows))),
		kill:   r.Bool(0.5) && search.Bursts.On(),
		arm:    r.Bool(0.4) && search.Failpoints.On(),
	}
}

// scalable is a generator of random faults, such as a fault.Model, that can raise its rate within its own limits.
type scalable interface {
	Scaled(up, down float64) sim.Fault
}

// denser returns one of the cluster's faults at the rate that a hunt's seed picks. Long outages let replicas fall behind,
// and short ones leave time to make progress, so the durations vary too.
func denser(f sim.Fault, seed uint64) sim.Fault {
	generator, ok := f.(scalable)
	if !ok || !search.Rates.On() {
		return f
	}
	scales := []struct{ up, down float64 }{{1, 1}, {0.33, 1}, {0.33, 1}, {0.33, 0.33}, {0.15, 0.5}, {0.1, 0.15}, {0.1, 0.15}}
	r := sim.NewRand(seed, sim.ForStudy, forRates)
	scale := scales[r.IntN(len(scales))]
	scaled := generator.Scaled(scale.up, scale.down)
	if reflect.TypeOf(scaled) != reflect.Indirect(reflect.ValueOf(f)).Type() {
		return f // it only embeds a generator, and would lose its own methods
	}
	return scaled
}

// maxBursts is the number of times that one outage may begin. The last burst lasts until the outage ends.
const maxBursts = 16

// burst is an outage that begins and ends several times.
type burst struct {
	m      *mix
	fault  sim.Action
	number int // of the fault, until it is first injected
	length time.Duration
	rand   sim.Rand

	left    int  // further bursts
	active  bool // the fault is in effect
	windows int  // how many windows a crash still waits for; 0 if it does not wait
	over    bool
}

// takes reports whether the mix handles a fault in place of the caller. until is when the cluster's own faults repair it,
// or sim.Never.
func (m *mix) takes(c *sim.Control, fault sim.Action, number int, until sim.Time) bool {
	if _, ok := fault.(sim.Pause); ok {
		m.pauses = true
	}
	kind := sim.NewRand(m.s.job.Seed, sim.ForStudy, forKinds, sim.Fingerprint(reflect.TypeOf(fault).String()))
	if sim.Undo(fault) != nil && kind.Bool(m.omit) { // a fault without a repair, such as a backup, may serve another
		return true
	}
	if m.arm && until != sim.Never && m.arms(c, fault, number, until) {
		return true
	}
	var splits bool
	switch fault := fault.(type) {
	case sim.Crash:
		splits = m.aim || m.kill || m.failsSyncs()
	case Kill, sim.Kill:
		splits = m.aim
	case sim.Pause:
		splits = m.split
	case sim.Cut:
		splits = m.split && fault.Name != "" // healing a cut without a name would end every other fault
	}
	if !splits || until == sim.Never {
		return false
	}
	b := &burst{m: m, fault: fault, number: number, length: until.Sub(c.Now())}
	b.rand = sim.NewRand(m.s.job.faultSeed(), sim.ForStudy, forBursts, uint64(number))
	b.left = 1 + b.rand.IntN(maxBursts)
	m.bursts = append(m.bursts, b)
	crash, isCrash := fault.(sim.Crash)
	if isCrash && !m.aim && !m.kill {
		b.left = 1
	}
	if isCrash && m.failsSyncs() && b.rand.Bool(0.5) {
		// The crash waits for no window, so that it ends the failing process within the outage.
		b.inject(c, FailSync(crash))
		c.Later(c.Now().Add(b.rand.Duration(1, b.length*3/4+1)), step{b, (*burst).begin})
	} else {
		b.wait(c)
	}
	return true
}

// arms may replace an outage by failpoints of a similar kind on its node, and reports whether it has.
func (m *mix) arms(c *sim.Control, fault sim.Action, number int, until sim.Time) bool {
	r := sim.NewRand(m.s.job.faultSeed(), sim.ForStudy, forFailpoints, uint64(number))
	node, _ := sim.Subject(fault)
	var effects []string
	switch fault := fault.(type) {
	case sim.Crash:
		effects = []string{sim.FailpointCrash, sim.FailpointCrash, sim.FailpointKill}
		if m.crashesLate() {
			effects = append(effects, sim.FailpointLateCrash)
		}
		if m.failsSyncs() {
			effects = append(effects, sim.FailpointError)
		}
	case sim.Kill:
		effects = m.killEffects()
	case Kill:
		node = fault.Node
		effects = m.killEffects()
	case sim.Pause:
		effects = []string{sim.FailpointPause, sim.FailpointDelay, sim.FailpointDelay}
	case sim.Cut:
		if len(fault.From) == 1 && fault.Name != "" && search.Connections.On() {
			// Only that node's connections are known to be affected.
			node = fault.From[0]
			effects = []string{sim.FailpointReset, sim.FailpointStall}
		}
	}
	if effects == nil || r.Bool(0.2) {
		return false
	}
	armed := sim.Failpoints{Name: fmt.Sprint("fault-", number), Node: node, How: effects[r.IntN(len(effects))]}
	m.bursts = append(m.bursts, &burst{m: m, fault: fault}) // it is never active, so the outage's own repair is left out
	m.s.inject(c, armed, number)
	c.Later(until, disarm{m.s, armed})
	if armed.How == sim.FailpointError {
		c.Later(max(c.Now(), until-1), crashAfterError{m.s, node})
	}
	return true
}

func (m *mix) crashesLate() bool { return m.pauses && search.LateCrashes.On() }

func (m *mix) killEffects() []string {
	if !m.crashesLate() {
		return []string{sim.FailpointKill}
	}
	return []string{sim.FailpointKill, sim.FailpointKill, sim.FailpointKill, sim.FailpointLateKill}
}

// disarm is the action that ends the failpoints of a mix.
type disarm struct {
	s     *simulation
	armed sim.Failpoints
}

func (d disarm) String() string       { return "end " + d.armed.String() }
func (d disarm) Apply(c *sim.Control) { d.s.repair(c, sim.Undo(d.armed)) }

// crashAfterError is the action that crashes a node that has seen a disk error, just before the cluster's own faults
// restart it. A correct server may refuse all work until that restart.
type crashAfterError struct {
	s    *simulation
	node sim.NodeID
}

func (a crashAfterError) String() string { return "crash " + a.node.String() + " after a disk error" }

func (a crashAfterError) Apply(c *sim.Control) {
	if a.s.machine.MayGiveUp(a.node) {
		a.s.inject(c, sim.Crash{Node: a.node}, -1)
	}
}

// failsSyncs reports whether an outage may start with a failed sync. That goes with the I/O errors of a full disk.
func (m *mix) failsSyncs() bool { return m.s.variesDisk() && m.s.disk.FullDiskErrors }

// victim returns the node whose process the outage ends, or sim.Nobody.
func (b *burst) victim() sim.NodeID {
	if repair, ok := sim.Undo(b.fault).(sim.Recover); ok {
		return repair.Node
	}
	return sim.Nobody
}

// aims decides whether the next burst waits for a window. A kill matters whenever a write is not synced, which is no
// window of its own, so half of the bursts of a mix with kills do not wait.
func (b *burst) aims() bool {
	return b.m.aim && b.victim() != sim.Nobody && !(b.m.kill && b.rand.Bool(0.5))
}

func (b *burst) inject(c *sim.Control, fault sim.Action) {
	b.m.s.inject(c, fault, b.number)
	b.number = -1
}

// repairs ends the outages that one of the cluster's own repairs is for, and reports whether the repair is still needed.
func (m *mix) repairs(repair sim.Action) (needed bool) {
	needed = true
	m.bursts = slices.DeleteFunc(m.bursts, func(b *burst) bool {
		if b.over = undoes(repair, b.fault); b.over && !b.active && repair != sim.Action(sim.Heal{}) {
			needed = false
		}
		return b.over
	})
	// Another outage of the same node may still be in effect. The caller skips a restart or resume that has nothing to end.
	_, heals := repair.(sim.Heal)
	return needed || !heals
}

// undoes reports whether a repair ends a fault.
func undoes(repair, fault sim.Action) bool {
	_, healed := sim.Undo(fault).(sim.Heal)
	return sim.Undo(fault) == repair || healed && repair == sim.Action(sim.Heal{})
}

// wait starts the next burst. A crash may first wait for its window.
func (b *burst) wait(c *sim.Control) {
	if b.aims() {
		b.awaitWindow()
	} else {
		b.begin(c)
	}
}

func (b *burst) awaitWindow() { b.windows = 1 + b.rand.IntN(1<<b.rand.IntN(5)) }

func (b *burst) begin(c *sim.Control) {
	if crash, ok := b.fault.(sim.Crash); ok && b.m.kill && b.rand.Bool(0.5) {
		b.inject(c, Kill(crash))
	} else {
		b.inject(c, b.fault)
	}
	b.active = true
	if b.left--; b.left > 0 {
		c.Later(c.Now().Add(b.while()), step{b, (*burst).end})
	}
}

func (b *burst) end(c *sim.Control) {
	b.m.s.repair(c, sim.Undo(b.fault))
	b.active = false
	if b.aims() {
		b.awaitWindow() // at once, so that it can hit the restart
	} else {
		c.Later(c.Now().Add(b.while()), step{b, (*burst).begin})
	}
}

// while samples the length of a burst or of a gap, from a thousandth of the outage to half of it.
func (b *burst) while() time.Duration { return b.rand.Duration(1, b.length>>(1+b.rand.IntN(10))+2) }

// step is the action that continues a burst, unless its outage is over.
type step struct {
	b    *burst
	next func(*burst, *sim.Control)
}

func (s step) String() string { return "continue " + s.b.fault.String() }

func (s step) Apply(c *sim.Control) {
	if !s.b.over {
		s.next(s.b, c)
	}
}

// entered notes that a node has entered a window.
func (m *mix) entered(node sim.NodeID, w kernel.Window) {
	for _, b := range m.bursts {
		if w == m.window && b.windows > 0 && b.victim() == node {
			if b.windows--; b.windows == 0 {
				m.due = append(m.due, b)
			}
		}
	}
}

// injectDueCrashes schedules the crashes whose window has opened. They come a nanosecond later, since a plain crash at the same time,
// as in a repro, would precede the event that opened the window.
func (m *mix) injectDueCrashes(w *sim.World) {
	for _, b := range m.due {
		w.Act(step{b, func(b *burst, c *sim.Control) { c.Later(c.Now()+1, step{b, (*burst).begin}) }})
	}
	m.due = m.due[:0]
}
