package fault_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"lightcone/internal/testkit/relation"
	"lightcone/models/clock"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

// This file generates the worlds for the relations of the engine: three probes and a bystander, under a mix of faults.

const (
	probes    = 3
	bystander = sim.NodeID(probes) // sends and receives nothing
	baseTick  = 20 * time.Millisecond
	lastTick  = 120
	probeKey  = "k"
)

// The options of a world.
const (
	withProcessor    = "processor"
	withParallelDisk = "parallel disk"
	withSerialDisk   = "serial disk"
	withGroupCommit  = "group commit"
	withShuffle      = "shuffle"
	withClocksBehind = "clocks behind"
	withRandomDelays = "random delays"
)

// piece is an option of the world, or a fault that lasts from one tick to another.
type piece struct {
	kind     string // an option, or the name of an action's type
	node     sim.NodeID
	from, to int
	name     string // empty for an option
	isOther  bool   // selects the second of two sets of arguments
}

func (p piece) Kind() string { return p.kind }

func (p piece) isFault() bool { return p.name != "" }

func (p piece) String() string {
	if !p.isFault() {
		return p.kind
	}
	return fmt.Sprintf("{%v, ticks %d to %d}", p.action(baseTick), p.from, p.to)
}

// action returns the action that starts the fault, or nil if its kind has no sample. All durations are in proportion to tick.
func (p piece) action(tick time.Duration) sim.Action {
	own := []sim.NodeID{p.node}
	switch p.kind {
	case "Crash":
		return sim.Crash{Node: p.node}
	case "CrashDuring":
		return sim.CrashDuring{Node: p.node, After: either(p, 0, 1)}
	case "Kill":
		return sim.Kill{Node: p.node}
	case "Terminate":
		return sim.Terminate{Node: p.node, Grace: tick}
	case "Upgrade":
		return sim.Upgrade{Node: p.node, Version: "v2", Grace: tick}
	case "Pause":
		return sim.Pause{Node: p.node}
	case "Slow":
		return sim.Slow{Name: p.name, Node: p.node, Factor: 3, Work: either(p, tick/2, 0)}
	case "Drift":
		return sim.Drift{Name: p.name, Node: p.node, PPM: either(p, 110_000, -130_000)}
	case "StepClock":
		return sim.StepClock{Node: p.node, By: either(p, 9*tick, 2*tick)}
	case "ResetClock":
		return sim.ResetClock{Node: p.node}
	case "StepWall":
		return sim.StepWall{Node: p.node, By: either(p, 7*tick, -7*tick)}
	case "Cut":
		return sim.Cut{Name: p.name, From: own, To: []sim.NodeID{2}, OneWay: p.isOther}
	case "OmitSends":
		return sim.OmitSends{Name: p.name, Node: p.node, P: 0.3}
	case "OmitReceives":
		return sim.OmitReceives{Name: p.name, Node: p.node, P: 0.3}
	case "Disturb":
		return sim.Disturb{Name: p.name, From: own, Loss: 0.2, Delay: 3 * tick, Jitter: either(p, 0, 4*tick)}
	case "Hold":
		return sim.Hold{Name: p.name, From: own, For: either(p, 0, 5*tick)}
	case "Block":
		return sim.Block{Name: p.name, From: own, OneWay: p.isOther}
	case "Lie":
		return sim.Lie{Name: p.name, Node: p.node, How: "delay"}
	case "SlowDisk":
		return sim.SlowDisk{Name: p.name, Node: p.node, Factor: either(p, 2.0, 7.0)}
	case "FullDisk":
		return sim.FullDisk{Name: p.name, Node: p.node}
	case "LoseWrites":
		return sim.LoseWrites{Name: p.name, Node: p.node, P: 0.5}
	case "TearWrites":
		return sim.TearWrites{Name: p.name, Node: p.node, P: 0.5}
	case "Rot":
		return sim.Rot{Node: p.node, Key: probeKey, Undetected: p.isOther}
	case "LoseDisk":
		return sim.LoseDisk{Node: p.node}
	case "OldDisk":
		return sim.OldDisk{Node: p.node}
	case "Backup":
		return sim.Backup{Node: p.node}
	case "FailRequests":
		return sim.FailRequests{Name: p.name, Node: p.node, P: 0.5}
	case "Failpoints":
		return sim.Failpoints{Name: p.name, Node: p.node, How: sim.FailpointCrash}
	case "Ask":
		return sim.Ask{Node: p.node, Operation: "report"}
	case "Reseed":
		return sim.Reseed{Seed: 7}
	}
	return nil
}

// either returns the argument that the piece selects.
func either[T any](p piece, first, second T) T {
	if p.isOther {
		return second
	}
	return first
}

// faultKinds returns the kinds in the engine's table, without the repairs, which sim.Undo supplies.
func faultKinds() (kinds []string) {
	for _, kind := range sim.ActionKinds() {
		switch kind.Zero.(type) {
		case sim.Recover, sim.Resume, sim.Heal:
		default:
			kinds = append(kinds, reflect.TypeOf(kind.Zero).Name())
		}
	}
	return kinds
}

func TestRelationsCoverEveryKindOfAction(t *testing.T) {
	for _, kind := range faultKinds() {
		sample := piece{kind: kind}.action(baseTick)
		if sample == nil || reflect.TypeOf(sample).Name() != kind {
			t.Errorf("piece.action returns %v, want a sample of sim.%s", sample, kind)
		}
	}
}

// generatePieces returns some options and up to eight faults. It uses few nodes and few times, so that the faults meet.
func generatePieces(r *sim.Rand) (pieces []piece) {
	for _, option := range []string{withProcessor, withShuffle, withClocksBehind, withRandomDelays} {
		if r.Bool(0.35) {
			pieces = append(pieces, piece{kind: option})
		}
	}
	if r.Bool(0.7) {
		disk := relation.Pick(r, withParallelDisk, withSerialDisk, withGroupCommit)
		pieces = append(pieces, piece{kind: disk})
	}
	// The kinds that move events in time have the most ways to interact, so they get half of the draws.
	timing := []string{"Pause", "Slow", "SlowDisk", "FullDisk", "Drift", "Disturb"}
	all := faultKinds()
	for i := range 1 + r.IntN(8) {
		kinds := relation.Pick(r, timing, all)
		from := 10 * (1 + r.IntN(4))
		pieces = append(pieces, piece{
			kind:    relation.Pick(r, kinds...),
			node:    sim.NodeID(r.IntN(2)),
			from:    from,
			to:      from + 10*(1+r.IntN(4)),
			name:    fmt.Sprint("f", i),
			isOther: r.Bool(0.5),
		})
	}
	return pieces
}

// hasKind reports whether some piece is of one of the kinds.
func hasKind(pieces []piece, kinds ...string) bool {
	return slices.ContainsFunc(pieces, func(p piece) bool { return slices.Contains(kinds, p.kind) })
}

// variant is the change that a relation makes to a case. The zero value changes nothing.
type variant struct {
	scale          time.Duration // multiplies all times; 0 means 1
	shift          time.Duration // is added to all clocks
	isRound        bool          // timers and latencies are whole ticks, so that events coincide
	isReversed     bool          // simultaneous faults start in the opposite order
	freeProcessors bool          // nodes without a processor get one whose work takes no time
}

// configOf returns the world of a case.
func configOf(seed uint64, pieces []piece, v variant) sim.Config {
	tick := baseTick * cmp.Or(v.scale, 1)
	// Odd fractions of a tick keep unrelated events from coinciding.
	thousandths := func(n time.Duration) time.Duration { return tick * n / 1000 }

	links := unorderedLinks{least: thousandths(1379), perSender: thousandths(7)}
	if v.isRound {
		links = unorderedLinks{least: tick}
	}
	if hasKind(pieces, withRandomDelays) {
		links.step = links.least
	}
	offset := v.shift
	if hasKind(pieces, withClocksBehind) {
		offset -= 25 * tick // the clocks pass zero while faults are active
	}
	cfg := sim.Config{
		Seed:    seed,
		Nodes:   probes + 1,
		New:     func(sim.NodeID) sim.Process { return &probe{tick: tick, isRound: v.isRound} },
		Until:   lastTick * sim.Time(tick),
		Faults:  []sim.Fault{scheduleOf(pieces, tick, v.isReversed)},
		Network: links,
		FIFO:    true,
		Shuffle: hasKind(pieces, withShuffle),
		Clock:   func(sim.NodeID, *sim.Rand) sim.Clock { return clock.Offset(offset) },
		Liars:   map[string]sim.Liar{"delay": fault.Delaying{By: dist.Exponential{Mean: float64(tick)}}},
	}

	disk := sim.LatentDisk{Min: thousandths(713), Kept: 0.3, Torn: 0.3}
	switch {
	case hasKind(pieces, withParallelDisk):
		cfg.Disk = disk
	case hasKind(pieces, withSerialDisk):
		disk.Kept = 0 // the writes that a crash keeps become durable together, which would look like a shared sync
		cfg.Disk = syncingDisk{disk, sim.SyncSerial}
	case hasKind(pieces, withGroupCommit):
		cfg.Disk = syncingDisk{disk, sim.SyncGroup}
	}

	switch {
	case hasKind(pieces, withProcessor):
		costs := sim.FixedCosts{Receive: thousandths(173), Send: thousandths(59), Timer: thousandths(31)}
		cfg.Processor = func(sim.NodeID) sim.Processor { return costs }
	case v.freeProcessors:
		cfg.Processor = func(sim.NodeID) sim.Processor { return sim.FixedCosts{} }
	}
	return cfg
}

// scheduleOf returns one entry for each tick at which faults end or start. Separate entries would let other events of that
// instant come between the actions, so that adding a fault could reorder those events.
func scheduleOf(pieces []piece, tick time.Duration, isReversed bool) (schedule sim.Schedule) {
	var starts, ends [lastTick]oneStep
	for _, p := range pieces {
		if !p.isFault() {
			continue
		}
		start := p.action(tick)
		end := sim.Undo(start)
		if p.from == p.to {
			start = oneStep{start, end}
		} else if end != nil {
			ends[p.to] = append(ends[p.to], end)
		}
		starts[p.from] = append(starts[p.from], start)
	}
	for t := range lastTick {
		if isReversed {
			slices.Reverse(starts[t])
		}
		if actions := slices.Concat(ends[t], starts[t]); len(actions) > 0 {
			schedule = append(schedule, sim.At{Time: sim.Time(t) * sim.Time(tick), Action: actions})
		}
	}
	return schedule
}

// oneStep applies several actions in one step of the world.
type oneStep []sim.Action

func (s oneStep) String() string { return fmt.Sprint([]sim.Action(s)) }

func (s oneStep) Apply(c *sim.Control) {
	for _, a := range s {
		a.Apply(c)
	}
}

// unorderedLinks is a network whose messages only Config.FIFO keeps in order.
type unorderedLinks struct {
	least     time.Duration
	step      time.Duration // each message takes up to three steps longer, at random
	perSender time.Duration // keeps apart the arrivals of messages that several nodes send at once
}

func (l unorderedLinks) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	delay := l.least + l.perSender*time.Duration(p.From)
	delay += l.step * time.Duration(r.IntN(4))
	return append(dst, sim.Copy{Delay: delay})
}

// syncingDisk is a disk with a mode of syncing.
type syncingDisk struct {
	sim.LatentDisk
	mode sim.SyncMode
}

func (d syncingDisk) Syncs() sim.SyncMode { return d.mode }

// probe sets timers, writes and sends at random, and notes what it can see.
type probe struct {
	tick    time.Duration
	isRound bool
	sent    int // messages in this incarnation
}

// serial is a probe's message. It gives the order of the calls of Env.Send, which Event.K does not.
type serial struct{ incarnation, number int }

// storedNumber is what a probe writes.
type storedNumber int

// Corrupt ignores the random stream of a sim.Rot. That stream depends on the time, which some relations change.
func (n storedNumber) Corrupt(*sim.Rand) sim.Message { return n + 1000 }

// alarm is the tag of a probe's timer. It has the readings of both clocks when the timer was set.
type alarm struct {
	now, wall sim.Local
	after     time.Duration
}

// measured is a probe's note of the durations that it has measured when a timer fires.
type measured struct {
	overdue time.Duration // since the timer's deadline, on the monotonic clock
	wall    time.Duration // since the timer was set, on the wall clock
	elapsed time.Duration // Env.Elapsed
}

// sighting is a probe's note of what it sees when a message arrives.
type sighting struct {
	syncing, fails bool
	stored         any
}

func (p *probe) Clone() sim.Process { return new(*p) }

func (p *probe) Request(operation string, _ []sim.NodeID) sim.Message { return operation }

func (p *probe) Init(e *sim.Env) {
	if e.ID() == bystander {
		return
	}
	stored, _ := e.Recall(probeKey)
	e.Note(sighting{stored: stored})
	// With two timers pending, their order can go wrong.
	p.setTimer(e)
	p.setTimer(e)
}

func (p *probe) setTimer(e *sim.Env) {
	after := p.tick + p.tick/1e6*time.Duration(e.Rand().IntN(6e6))
	if p.isRound {
		after = after.Truncate(p.tick)
	}
	e.After(after, alarm{now: e.Now(), wall: e.Wall(), after: after})
}

func (p *probe) Timeout(e *sim.Env, tag any) {
	set := tag.(alarm)
	e.Note(measured{
		overdue: time.Duration(e.Now()-set.now) - set.after,
		wall:    time.Duration(e.Wall() - set.wall),
		elapsed: e.Elapsed(),
	})
	if e.Rand().Bool(0.3) {
		e.Persist(probeKey, storedNumber(e.Rand().IntN(1000)))
	}
	peer := (e.ID() + 1 + sim.NodeID(e.Rand().IntN(probes-1))) % probes
	p.sent++
	e.Send(peer, serial{e.Incarnation(), p.sent})
	p.setTimer(e)
}

func (p *probe) Receive(e *sim.Env, _ sim.NodeID, _ sim.Message) {
	if e.ID() == bystander {
		return
	}
	stored, _ := e.Recall(probeKey)
	e.Note(sighting{syncing: e.Syncing(), fails: e.RequestFails(), stored: stored})
}
