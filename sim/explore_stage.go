package sim

import "slices"

// Stage shows properties any combination of the nodes' states. It is for model checkers.
type Stage struct{ w *World }

// NewStage returns a stage on which all nodes are down. Of cfg, only Seed, Nodes, Servers and New are used.
func NewStage(cfg Config) (Stage, error) {
	w, err := New(Config{Seed: cfg.Seed, Nodes: cfg.Nodes, Servers: cfg.Servers, New: cfg.New})
	return Stage{w}, err
}

// Place sets the state of a node, as properties will see it: its process, its number of restarts and its durable values.
// p is nil for a node that is down.
func (s Stage) Place(id NodeID, p Process, incarnation int, disk []Stored) {
	n := &s.w.nodes[id]
	n.proc = p
	_, n.wrapped = p.(Wrapper)
	n.incarnation = uint32(incarnation)
	n.status = 0
	if p != nil {
		n.status = statusUp
	}
	// Properties only read the table, so it can share the list and needs no hash index.
	s.w.extrasOf(id).store.data = table{items: slices.Clip(disk)}
}

// View returns the view for one round of checks, after a step of the given node.
func (s Stage) View(touched NodeID) View {
	s.w.checks.touched = touched
	s.w.checks.rounds++
	s.w.checks.interruption.finished = nil
	return View(s)
}

// Forget discards the values of [View.Shared].
func (s Stage) Forget() {
	clear(s.w.checks.shared)
	s.w.checks.shared = s.w.checks.shared[:0]
}

// Reads describes what properties have read from a [View].
type Reads struct {
	Processes, Disks uint64 // sets of nodes, with one bit for each of the first 64

	Faults   bool // whether a node is paused, or a link is cut or degraded
	Shared   bool // View.Shared or View.Round
	Touched  bool // View.Touched
	Unsynced bool // View.Unsynced
	Usage    bool // View.Usage
}

const everyNode = ^uint64(0)

// Reads returns what the views have read since the last call.
func (s Stage) Reads() Reads {
	reads := s.w.checks.accessed
	s.w.checks.accessed = Reads{}
	return reads
}

// ClockReads returns how often the views have read a clock, true time or a counter of the run.
func (s Stage) ClockReads() int { return s.w.checks.clockReads + s.w.checks.timeReads }
