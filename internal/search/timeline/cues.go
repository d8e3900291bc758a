package timeline

import (
	"fmt"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// rehearsal is what a world offers to its Watcher. sim/hooks_rehearsal.go describes the methods.
type rehearsal interface {
	Cue(*sim.Event) func(p sim.Process, disk []sim.Stored, input any) sim.Handled
	Called(*sim.Event) uint64
	Withhold()
	Keep(*sim.Event)
	Process(sim.NodeID) sim.Process
	Outermost(sim.NodeID) sim.Process
	Disk(sim.NodeID) []sim.Stored
	Servers() int
	FailedProperty() (p sim.Property, found bool)
	NewCheck(sim.Property) func(sim.View) error
	Reads(func(sim.View) error, sim.NodeID) bool
	Fails(func(sim.View) error, sim.NodeID, sim.Process) bool
}

// cue has all that is needed to repeat one handler.
type cue struct {
	repeat  func(p sim.Process, disk []sim.Stored, input any) sim.Handled
	process sim.Process  // a copy from before the handler, with its wrappers; nil if the process cannot be copied
	disk    []sim.Stored // from before the handler
	input   any          // the message, or the tag of the timer

	// previous is the process from which the handler's changes are counted. For a restart, it is the one that has crashed.
	previous sim.Process

	writes []sim.Stored
	timer  *timerOrigin // for a Timeout; may be nil
}

// timerOrigin is the handler that has started a timer. A timeout that sets the same timer again starts nothing.
type timerOrigin struct {
	handler uint64 // the ID of its event
	tag     string
}

// maxCopied bounds the values that are copied, once while the run is watched and once for the slice.
const maxCopied = 5_000_000

// cues collects the cues of a run's handlers.
type cues struct {
	last      uint64          // later events need no cue
	byHandler map[uint64]*cue // by the ID of the handler's event; nil once the run has turned out too large
	copied    int             // values

	latest map[sim.NodeID]uint64       // the handler that each node has run last
	disks  map[sim.NodeID][]sim.Stored // those that have not changed since they were read
	timers map[uint64]*timerOrigin     // by the ID of the TimerSet event
}

func newCues(last uint64) cues {
	return cues{
		last:      last,
		byHandler: map[uint64]*cue{},
		latest:    map[sim.NodeID]uint64{},
		disks:     map[sim.NodeID][]sim.Stored{},
		timers:    map[uint64]*timerOrigin{},
	}
}

func (c *cues) observe(e *sim.Event, w *Watcher) {
	if c.byHandler == nil || c.last == 0 {
		return
	}
	running := c.byHandler[c.latest[e.Node]]
	switch {
	case e.Kind.Handler() && e.ID > c.last:
		delete(c.latest, e.Node)
	case e.Kind.Handler():
		c.add(e, w)
	case e.Kind.Fault() && e.Kind != sim.Drop:
		clear(c.disks)
	case running == nil:
	case e.Kind == sim.Persist:
		running.writes = append(running.writes, sim.Stored{Key: e.Text, Value: e.Value})
		delete(c.disks, e.Node)
	case e.Kind == sim.TimerSet:
		origin := &timerOrigin{handler: c.latest[e.Node], tag: tagOf(e.Value)}
		if running.timer != nil && running.timer.tag == origin.tag {
			origin = running.timer
		}
		c.timers[e.ID] = origin
	}
}

// add records the cue of a handler that is about to run.
func (c *cues) add(e *sim.Event, w *Watcher) {
	disk, isKnown := c.disks[e.Node]
	if !isKnown {
		disk = w.world.Disk(e.Node)
		c.disks[e.Node] = disk
		c.copied += len(disk)
	}
	added := &cue{disk: disk, input: e.Value}
	if p := w.world.Process(e.Node); p != nil && !isStoreClient(p) {
		added.process = c.copy(w.world.Outermost(e.Node)) // a wrapper's messages may mean nothing to the inner process
		added.repeat = w.world.Cue(e)
	}
	added.previous = added.process
	switch e.Kind {
	case sim.Init:
		added.previous = w.processes[e.Node]
	case sim.Timeout:
		added.timer = c.timers[e.Link]
	}
	c.byHandler[e.ID] = added
	c.latest[e.Node] = e.ID
	if c.copied > maxCopied {
		c.byHandler = nil
	}
}

// copy returns nil if a process cannot be copied.
func (c *cues) copy(p sim.Process) sim.Process {
	copied, values := untimed.Copy(p)
	c.copied += values
	return copied
}

// unwrapped returns a process without its wrappers. The paths of variables begin there.
func unwrapped(p sim.Process) sim.Process {
	for {
		wrapper, isWrapper := p.(sim.Wrapper)
		if !isWrapper {
			return p
		}
		p = wrapper.Inner()
	}
}

// tagOf returns a text that is equal for equal tags of timers.
func tagOf(tag any) string { return fmt.Sprintf("%T %v", tag, snapshotOf(tag)) }
