package notes

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/models/clock"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Assumptions is a Source that compares a run with its protocol's failure model. It reports what happened, not what
// the scenario allows: a lossy network that lost nothing breaks no assumption.
type Assumptions struct {
	declare.Assumptions
	protocol string
	servers  int

	broken []caveats.Note      // the first breach of each assumption
	seen   map[string]bool     // the assumptions in broken
	faulty map[sim.NodeID]bool // the nodes that count toward MaxFaulty
	omits  []omitter           // the active omission faults and lies
	clocks map[sim.NodeID]reading
	sent   map[uint64]flight            // the messages in flight, by the ID of their Send event
	late   map[sim.NodeID]time.Duration // how long a node's latest handler waited for the processor, if it was a timer's
	latest map[link]uint64              // the highest message number delivered
}

// flight is a message on its way. A timer that fires late delays its heartbeat just as a slow network does, so that time
// counts toward the delay.
type flight struct {
	sent  sim.Time
	timer time.Duration // how late the timer was that sent the message
}

func (f flight) delay(now sim.Time) time.Duration { return now.Sub(f.sent) + f.timer }

// describe returns the delay of the message, with its timer's share.
func (f flight) describe(now sim.Time) string {
	if f.timer == 0 {
		return brief.Time(f.delay(now)).String()
	}
	return fmt.Sprintf("%v, including %v for which its timer waited for the processor", brief.Time(f.delay(now)), brief.Time(f.timer))
}

type link struct{ from, to sim.NodeID }

// omitter is a node that may omit the messages that it sends, or those that it receives.
type omitter struct {
	node  sim.NodeID
	sends bool
	fault string // its name
}

// reading is a monotonic clock's value at a true time.
type reading struct {
	at    sim.Time
	local sim.Local
}

// NewAssumptions returns a Source for a protocol that runs on the first nodes of a world.
func NewAssumptions(protocol string, servers int, a declare.Assumptions) *Assumptions {
	return &Assumptions{
		Assumptions: a,
		protocol:    protocol,
		servers:     servers,
		seen:        map[string]bool{},
		faulty:      map[sim.NodeID]bool{},
		clocks:      map[sim.NodeID]reading{},
		sent:        map[uint64]flight{},
		late:        map[sim.NodeID]time.Duration{},
		latest:      map[link]uint64{},
	}
}

func (a *Assumptions) excludes(f declare.Failures) bool { return a.Excludes&f != 0 }

func (a *Assumptions) isServer(id sim.NodeID) bool { return id >= 0 && int(id) < a.servers }

// breach records that an assumption was broken, unless it was broken before.
func (a *Assumptions) breach(assumption string, at sim.Time, format string, args ...any) {
	if a.seen[assumption] {
		return
	}
	a.seen[assumption] = true
	kind := fmt.Sprintf("the run is outside the assumptions of %s (%s)", a.protocol, assumption)
	note := caveats.New(caveats.Explanation, kind).About(caveats.OutsideAssumptions)
	a.broken = append(a.broken, note.Detail(": at %v, %s", brief.Time(at), fmt.Sprintf(format, args...)))
}

// Wants selects frequent events only if an assumption needs them, since observing them slows a run.
func (a *Assumptions) Wants(k sim.Kind) bool {
	if a.MaxOffset > 0 && (k == sim.Timeout || k == sim.Deliver) { // the handlers that can read a wall clock
		return true
	}
	switch k {
	case sim.Crashed, sim.Recovered, sim.Paused, sim.Custom:
		return true
	case sim.Timeout:
		return a.MaxDelay > 0 || a.excludes(declare.Drift)
	case sim.Send:
		return a.MaxDelay > 0
	case sim.Drop:
		return a.MaxDelay > 0 || a.excludes(declare.Loss)
	case sim.Deliver:
		return a.MaxDelay > 0 || a.excludes(declare.Duplicates|declare.Reordering)
	}
	return false
}

// Observe checks an event against the assumptions.
func (a *Assumptions) Observe(e *sim.Event) {
	if offset := e.Wall.Sub(sim.Local(e.Time)); a.MaxOffset > 0 && a.isServer(e.Node) && offset.Abs() > a.MaxOffset {
		assumption := fmt.Sprintf("wall clocks are off by at most %v", a.MaxOffset)
		a.breach(assumption, e.Time, "the clock of %v was off by %v", e.Node, brief.Time(offset))
	}
	switch e.Kind {
	case sim.Timeout:
		a.late[e.Node] = e.Waited
	case sim.Deliver, sim.Crashed:
		delete(a.late, e.Node)
	}
	switch e.Kind {
	case sim.Send, sim.Drop, sim.Deliver:
		if e.From != e.To && a.isServer(e.From) && a.isServer(e.To) && !clock.Synchronises(e.Value) {
			a.onMessage(e)
		}
	default:
		if a.isServer(e.Node) {
			a.onNode(e)
		} else if e.Kind == sim.Crashed && a.excludes(declare.ClientCrashes) {
			a.breach("no client crashes", e.Time, "%v crashed", e.Node)
		}
	}
}

func (a *Assumptions) onNode(e *sim.Event) {
	switch {
	case e.Kind == sim.Timeout && a.excludes(declare.Drift):
		a.checkRate(e)
	case e.Kind == sim.Crashed && a.excludes(declare.Crashes):
		a.breach("no node crashes", e.Time, "%v crashed", e.Node)
	case e.Kind == sim.Crashed && slices.Contains(a.StayUp, e.Node):
		a.breach(e.Node.String()+" stays up", e.Time, "%v crashed", e.Node)
	case e.Kind == sim.Crashed:
		a.countFaulty(e.Node, e.Time)
	case e.Kind == sim.Recovered && a.excludes(declare.Restarts):
		a.breach("a crashed node stays down", e.Time, "%v restarted", e.Node)
	case e.Kind == sim.Paused && a.excludes(declare.Pauses):
		a.breach("no node pauses", e.Time, "%v was paused", e.Node)
	case e.Kind == sim.Custom && e.Action() == sim.ResetClock{Node: e.Node}:
		delete(a.clocks, e.Node) // the reset would count as drift
		if a.excludes(declare.Reboots) {
			a.breach("a restart does not reset the monotonic clock", e.Time, "%v rebooted", e.Node)
		}
	case e.Impairment.Starts() && e.Impairment.Type == sim.Lying:
		if a.excludes(declare.Lies) {
			a.breach("no node is Byzantine", e.Time, "%v began to lie", e.Node)
		}
		a.countFaulty(e.Node, e.Time)
		a.omits = append(a.omits, omitter{e.Node, true, e.Impairment.Name})
	case e.Impairment.Starts() && e.Impairment.Type == sim.Omitting:
		_, sends := e.Action().(sim.OmitSends)
		a.omits = append(a.omits, omitter{e.Node, sends, e.Impairment.Name})
	case e.Impairment.Ends():
		for i, o := range a.omits {
			if o.node == e.Node && o.fault == e.Impairment.Name {
				a.omits = append(a.omits[:i], a.omits[i+1:]...)
				break
			}
		}
	}
}

// culprits returns the nodes that a Byzantine failure model blames for a dropped message. Without any, the drop is a loss.
// The event does not say which end omitted the message, so each end that may have done so is blamed.
func (a *Assumptions) culprits(drop *sim.Event) (nodes []sim.NodeID) {
	isByzantine := a.excludes(declare.TooManyFaulty) && !a.excludes(declare.Lies)
	if !isByzantine || drop.Cause != sim.Omission {
		return nil
	}
	for _, o := range a.omits {
		isAtItsEnd := o.sends && o.node == drop.From || !o.sends && o.node == drop.To
		if isAtItsEnd && !slices.Contains(a.StayUp, o.node) {
			nodes = append(nodes, o.node)
		}
	}
	return nodes
}

func (a *Assumptions) countFaulty(id sim.NodeID, at sim.Time) {
	if !a.excludes(declare.TooManyFaulty) {
		return
	}
	a.faulty[id] = true
	if len(a.faulty) > a.MaxFaulty {
		assumption := "at most " + prose.Count(a.MaxFaulty, "faulty node")
		a.breach(assumption, at, "%s had failed", prose.Count(len(a.faulty), "node"))
	}
}

func (a *Assumptions) onMessage(e *sim.Event) {
	stable := e.Time >= a.StableFrom
	switch {
	case e.Kind == sim.Send && stable:
		a.sent[e.ID] = flight{sent: e.Time, timer: a.late[e.From]}
	case e.Kind == sim.Deliver:
		a.onDeliver(e)
	case e.Kind == sim.Drop:
		delete(a.sent, e.Link)
		culprits := a.culprits(e)
		for _, id := range culprits {
			a.countFaulty(id, e.Time)
		}
		if culprits == nil && stable && e.Cause != sim.Dead && a.excludes(declare.Loss) {
			a.breach("no message is lost", e.Time, "%v was dropped (%v)", e.Name(), e.Cause)
		}
	}
}

func (a *Assumptions) onDeliver(e *sim.Event) {
	if f, ok := a.sent[e.Link]; ok {
		delete(a.sent, e.Link)
		if f.delay(e.Time) > a.MaxDelay {
			a.breach(a.delayBound(), e.Time, "%v arrived after %v", e.Name(), f.describe(e.Time))
		}
	}
	if e.Copy > 0 && a.excludes(declare.Duplicates) {
		a.breach("no message is duplicated", e.Time, "a duplicate of %v arrived", e.Name())
	}
	if a.excludes(declare.Reordering) {
		l := link{e.From, e.To}
		if e.K < a.latest[l] {
			a.breach("links are FIFO", e.Time, "%v arrived after a later message; see network.fifo", e.Name())
		}
		a.latest[l] = max(a.latest[l], e.K)
	}
}

func (a *Assumptions) delayBound() string {
	if a.DelayParam == "" {
		return fmt.Sprintf("messages take at most %v", a.MaxDelay)
	}
	return fmt.Sprintf("messages take at most %v; raise params.%s to allow more", a.MaxDelay, a.DelayParam)
}

func (a *Assumptions) driftBound() string {
	if a.MaxDrift == 0 {
		return "clocks keep their rate"
	}
	return fmt.Sprintf("clocks drift by at most %d ppm", a.MaxDrift)
}

// checkRate measures a clock's rate since its previous reading.
func (a *Assumptions) checkRate(e *sim.Event) {
	// Over this long, rounding the readings to nanoseconds changes the rate by far less than 1 ppm.
	const window = 50 * time.Millisecond
	before, known := a.clocks[e.Node]
	elapsed := e.Time.Sub(before.at)
	if known && elapsed < window {
		return
	}
	a.clocks[e.Node] = reading{e.Time, e.Local}
	if !known {
		return
	}
	gained := e.Local.Sub(before.local) - elapsed
	if ppm := math.Round(1e6 * float64(gained.Abs()) / float64(elapsed)); ppm > float64(a.MaxDrift) {
		a.breach(a.driftBound(), e.Time, "the clock of %v had drifted by %v in %v", e.Node, brief.Time(gained.Abs()), brief.Time(elapsed))
	}
}

// Caveats returns one caveat for each assumption that the run broke.
func (a *Assumptions) Caveats(r Run) []caveats.Note {
	end := r.End.Now()
	usesDisk := r.End.Stats().Writes > 0
	for _, f := range r.Faults {
		switch {
		case f.Time > end:
		case usesDisk && a.excludes(declare.DiskDamage) && a.isServer(damagedDisk(f.Action)):
			a.breach("disks keep durable data", f.Time, "the fault %q was injected", f.Action)
		case a.excludes(declare.ClockFaults) && a.isServer(a.distortedClock(f.Action)):
			a.breach(a.driftBound(), f.Time, "the fault %q was injected", f.Action)
		case a.excludedAction(f.Action) != "":
			a.breach(a.excludedAction(f.Action), f.Time, "the fault %q was injected", f.Action)
		}
	}
	// A late message can cause a violation, which ends the run before the message arrives.
	slowest := flight{sent: end}
	for _, id := range slices.Sorted(maps.Keys(a.sent)) {
		if f := a.sent[id]; f.delay(end) > slowest.delay(end) {
			slowest = f
		}
	}
	if slowest.delay(end) > a.MaxDelay {
		a.breach(a.delayBound(), end, "a message had been in flight for %v", slowest.describe(end))
	}
	a.checkOutages(r)
	return a.broken
}

func (a *Assumptions) checkOutages(r Run) {
	if a.MaxOutage == 0 {
		return
	}
	end := r.End.Now()
	for _, span := range r.Faults.Troubles(a.servers, end, fault.AnyTrouble) {
		if length := min(span.To, end).Sub(span.From); length > a.MaxOutage {
			assumption := fmt.Sprintf("a node is faulty for at most %v", a.MaxOutage)
			a.breach(assumption, span.From, "%v became faulty for %v", span.Node, brief.Time(length))
		}
	}
}

// excludedAction returns the assumption that rules out a fault of a server by its type alone, or "".
func (a *Assumptions) excludedAction(action sim.Action) string {
	var failure declare.Failures
	var assumption string
	switch action.(type) {
	case sim.StepWall:
		failure, assumption = declare.WallSteps, "no wall clock steps"
	case sim.SlowDisk, sim.FullDisk:
		failure, assumption = declare.SlowWrites, "writes take their usual time"
	}
	if id, _ := sim.Subject(action); !a.excludes(failure) || !a.isServer(id) {
		return ""
	}
	return assumption
}

// damagedDisk returns the node whose durable data a fault destroys, or sim.Nobody.
func damagedDisk(action sim.Action) sim.NodeID {
	if kind := sim.KindOf(action); kind == nil || !kind.LosesData {
		return sim.Nobody
	}
	id, _ := sim.Subject(action)
	return id
}

// distortedClock returns the node whose monotonic clock a fault takes beyond the drift bound, or sim.Nobody.
func (a *Assumptions) distortedClock(action sim.Action) sim.NodeID {
	switch f := action.(type) {
	case sim.StepClock:
		return f.Node
	case sim.Drift:
		if max(f.PPM, -f.PPM) > a.MaxDrift {
			return f.Node
		}
	}
	return sim.Nobody
}
