package explore

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/search/hunted"
	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// Step is one step of an explored run.
type Step struct {
	At      sim.Time   `json:"at"` // in ns
	Do      Deed       `json:"do"`
	Node    sim.NodeID `json:"node"`              // sim.Nobody for Start and Stated
	Link    uint64     `json:"link,omitempty"`    // the record that caused the event (see sim.Pending); for Stated, the fault's index
	Copy    uint8      `json:"copy,omitempty"`    // the message's copy number
	Choices []int      `json:"choices,omitempty"` // the outcome chosen for each clock, message and write in the step that had several

	// These are set only in an untimed run.
	Random     sim.Choices `json:"random,omitzero"`       // the handler's random choices
	CrashAfter *int        `json:"crash_after,omitempty"` // if not nil, the node crashes after this many of the handler's effects
}

// Deed is the type of a [Step].
type Deed string

// The types of steps.
const (
	Start   Deed = "start"    // all nodes start; the first step of every run, and not counted
	Handle  Deed = "handle"   // a message arrives, a timer fires, or a write becomes durable
	Wait    Deed = "wait"     // a message or timer is held back because its node is paused
	CatchUp Deed = "catch-up" // a node handles a held-back event
	Stated  Deed = "stated"   // the next action of Config.Faults
	Crash   Deed = "crash"
	Recover Deed = "recover"
	Pause   Deed = "pause"
	Resume  Deed = "resume"
	Isolate Deed = "isolate"
	Rejoin  Deed = "rejoin"
)

// byChoice is the name in sim.Config.Liars of the Byzantine behavior whose every decision is made by the search.
const byChoice = "choice"

// driver runs one simulated world at a time for the model checker. It acts as that world's network, disk and Byzantine
// adversary, so that the search decides every nondeterministic choice.
type driver struct {
	*model
	world     *sim.World
	observers []sim.Observer
	left      Budget
	drifts    []int
	liars     set
	memories  []sim.Memory // of the properties from sim.Remembering
	effects

	gaveUp bool // the check of an invariant could not decide
	reservations
}

// effects records what happened during the latest step.
type effects struct {
	given        []int             // the preset choices; any further ones are 0
	chosen, ways []int             // the choices made, and the number of options for each
	reads        int               // clock reads: see looks
	held         set               // the Sometimes and Eventually properties that held
	shown        bool              // a stateful property was checked
	delayed      []sim.MessageName // the messages delayed under Budget.Late
	tearing      bool
	notes        []sim.Event
}

// choose returns a choice from 0 to ways-1.
func (e *effects) choose(ways int) int {
	if ways == 1 {
		return 0
	}
	c := 0
	if i := len(e.chosen); i < len(e.given) {
		c = min(max(e.given[i], 0), ways-1)
	}
	e.chosen, e.ways = append(e.chosen, c), append(e.ways, ways)
	return c
}

// spend is a choice point for injecting a fault. If *left, the remaining budget, is not 0, it chooses whether to inject
// one, and decrements *left if so.
func (e *effects) spend(left *int) bool {
	if *left == 0 || e.choose(2) == 0 {
		return false
	}
	*left--
	return true
}

// otherwise returns the next combination of choices in odometer order, or nil after the last one.
func (e *effects) otherwise() []int {
	for i, c := range slices.Backward(e.chosen) {
		if c+1 < e.ways[i] {
			return append(slices.Clone(e.chosen[:i]), c+1)
		}
	}
	return nil
}

// looks returns how often the time was read in this step, by processes or by properties that can fail or end the run.
func (d *driver) looks() int { return d.reads + d.world.Steer().Looks() }

// timed reports whether the step's outcome may depend on its exact time.
func (d *driver) timed() bool {
	return d.looks() != 0 || d.cfg.FailStop != nil && d.cfg.FailStop.Within > 0
}

// take executes a step, and returns the run's error if the run fails.
func (d *driver) take(s Step) error {
	d.effects = effects{given: s.Choices, chosen: d.chosen[:0], ways: d.ways[:0], notes: d.notes[:0]}
	if s.Do == Start {
		return d.start()
	}
	d.reads -= d.looks()
	d.world.Steer().Advance(s.At)
	switch s.Do {
	case Wait:
		return nil
	case Handle, CatchUp:
		return d.world.Steer().Take(s.Link, s.Copy, s.Do == CatchUp)
	}
	return d.world.Act(d.fault(s))
}

// fault returns the action for a step and charges it to the budget.
func (d *driver) fault(s Step) sim.Action {
	switch s.Do {
	case Crash:
		d.left.Crashes--
		return sim.Crash{Node: s.Node}
	case Recover:
		return sim.Recover{Node: s.Node}
	case Pause:
		d.left.Pauses--
		return sim.Pause{Node: s.Node}
	case Resume:
		return sim.Resume{Node: s.Node}
	case Isolate:
		d.left.Partitions--
		others := slices.DeleteFunc(slices.Clone(d.Frail), func(id sim.NodeID) bool { return id == s.Node })
		return sim.Cut{Name: "of " + s.Node.String(), From: []sim.NodeID{s.Node}, To: others}
	case Rejoin:
		return sim.Heal{Name: "of " + s.Node.String()}
	}
	return d.stated[s.Link].Action
}

// start creates a world, chooses its clocks and liars, and starts its nodes.
func (d *driver) start() error {
	d.close()
	d.left, d.drifts, d.liars = d.Budget, d.drifts[:0], 0
	d.memories = nil
	d.world = d.newWorld(d.config())
	for _, id := range d.Frail {
		if d.spend(&d.left.Liars) {
			d.liars |= 1 << id
			// The lie must cover the node's Init, which World.Act would run first.
			sim.Lie{Node: id, How: byChoice}.Apply(&sim.Control{View: d.world.View()})
		}
	}
	d.world.Steps(uint64(d.cfg.Nodes))
	for _, e := range d.stated[:d.initial()] {
		d.world.Act(e.Action)
	}
	return d.world.Err()
}

func (d *driver) close() {
	if d.world != nil {
		d.world.Close()
	}
}

func (d *driver) config() sim.Config {
	cfg := d.steered()
	cfg.Network = d
	cfg.Clock = d.clock
	cfg.Liars = map[string]sim.Liar{byChoice: d}
	cfg.Observers = append([]sim.Observer{d}, d.observers...)
	cfg.Properties = make([]sim.Property, len(d.cfg.Properties))
	if d.writesWait {
		cfg.Disk = d
	}
	for i, p := range d.cfg.Properties {
		p.Check = d.watched(i, p)
		p.Fresh = nil
		// The search itself ends a run, and decides which nodes must reach a goal.
		p.Ends = false
		p.EachNode = nil
		p.CatchUp = 0
		cfg.Properties[i] = p
	}
	return cfg
}

// watched wraps the check function of property i so that each call also records what the search needs to know, such as
// whether the property held.
func (d *driver) watched(i int, p sim.Property) func(sim.View) error {
	check, counts, always := p.Check, decisive(p), p.Mode == sim.Always
	if memory := p.NewMemory(); memory != nil {
		check = memory.Check
		d.memories = append(d.memories, memory)
	} else if p.Fresh != nil {
		check = p.Fresh()
	}
	return func(v sim.View) error {
		before := d.looks()
		stage := sim.Stage(v)
		stage.Reads() // forget those of other properties
		countersBefore := stage.ClockReads() - before
		err := check(v)
		if counts && untimed.HidesHistory(p, stage.Reads()) {
			d.sharing |= 1 << i
		}
		if always && stage.ClockReads()-d.looks() > countersBefore { // it has both clocks and counters, and looks has only clocks
			d.counting |= 1 << i
		}
		if err == nil && p.Mode == sim.Eventually && p.EachNode != nil && !p.Ends {
			err = everyNode(p, v)
		}
		if !counts {
			d.reads -= d.looks() - before
		}
		if err == nil && !always {
			d.held |= 1 << i
		}
		// The search neither compares the notes that a property has recorded, nor makes its last check.
		isBeyondSearch := p.Fresh != nil && hunted.Of(v).ReadsNotes
		if always && (sim.GaveUp(err) || isBeyondSearch) {
			d.gaveUp = true
		}
		d.shown = d.shown || d.remembering.has(i)
		return err
	}
}

// everyNode keeps a liveness property open until all nodes are up and have reached its goal. A run remembers which nodes
// it still waits for, but a state of the search does not.
func everyNode(p sim.Property, v sim.View) error {
	var result error
	for id := range sim.NodeID(v.Nodes()) {
		if !v.Up(id) {
			result = sim.ErrHoldsForNow
		} else if err := p.EachNode(v, id); err != nil {
			return err
		}
	}
	return result
}

func (d *driver) clock(id sim.NodeID, _ *sim.Rand) sim.Clock {
	c := d.clocks[id]
	if len(d.Drift) > 0 {
		c.ppm = d.Drift[d.choose(len(d.Drift))]
	}
	c.reads, d.drifts = &d.reads, append(d.drifts, c.ppm)
	return &c
}

// Wants subscribes to Note events if there are any history checks (Judges).
func (d *driver) Wants(k sim.Kind) bool { return k == sim.Note && len(d.Judges) > 0 }

// Observe records a note.
func (d *driver) Observe(e *sim.Event) {
	d.reads -= 2 // Event.Local and Event.Wall, which no process sees
	if d.Noted == nil || d.Noted(e.Value) {
		d.notes = append(d.notes, *e)
	}
}

// Route chooses the outcome for a message. Each copy gets its maximum possible delay.
func (d *driver) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	if d.spend(&d.left.Losses) {
		return append(dst, sim.Copy{Cause: sim.Loss})
	}
	for more := true; more; more = d.spend(&d.left.Duplicates) {
		longest := d.Delay(p.From, p.To).Max
		if longest != Forever && d.spend(&d.left.Late) {
			longest, d.delayed = Forever, append(d.delayed, p.Name())
		}
		dst = append(dst, sim.Copy{Delay: longest})
	}
	return dst
}

// Latency keeps a write in flight until a step completes it.
func (d *driver) Latency(sim.Time, sim.NodeID, string, any, *sim.Rand) time.Duration { return 1 }

// Fate chooses what a crash does to a write. The engine calls it twice for a torn write.
func (d *driver) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate {
	if d.tearing {
		d.tearing = false
		return sim.WriteTorn
	}
	fate := d.Fates[d.choose(len(d.Fates))]
	d.tearing = fate == sim.WriteTorn
	return fate
}

// Tell makes a Byzantine node's two choices for a message: whether to send the original, and whether to send a
// falsified version.
func (d *driver) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	if d.choose(2) == 0 {
		dst = append(dst, sim.Told{Message: p.Message})
	}
	if lie := falsehood(p); lie != nil && d.choose(2) == 1 {
		dst = append(dst, sim.Told{Message: lie})
	}
	return dst
}

// falsehood returns the message's own falsified form, or nil if it defines none.
func falsehood(p *sim.Packet) sim.Message {
	r := sim.NewRand(p.Seed, sim.ForStudy, uint64(p.From), uint64(p.To))
	switch m := p.Message.(type) {
	case interface {
		Falsify(sim.NodeID, *sim.Rand) sim.Message
	}:
		return m.Falsify(p.To, &r)
	case interface{ Corrupt(*sim.Rand) sim.Message }:
		return m.Corrupt(&r)
	}
	return nil
}

// follow replays earlier steps in a new world.
func (d *driver) follow(steps []Step) error {
	for i, s := range steps {
		if err := d.take(s); err != nil {
			return fmt.Errorf("%w: step %d: %v", ErrDiverged, i, err)
		}
	}
	return nil
}
