package guest

import (
	"slices"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
)

// The number of events that a trace has around the start and the end of each decision, and before the failure.
const (
	eventsBefore = 600
	eventsAfter  = 200
)

// maxTraced is the number of decisions whose events a trace has.
const maxTraced = 16

// tracer records the steps of a run up to the failure of one test, and keeps those that are near a decision.
type tracer struct {
	Trace
	module string
	script schedule.Decisions
	failed bool

	sites    map[[siteDepth]uintptr]int
	indexes  map[Site]int
	lastSite map[uint64]int  // by task
	named    map[uint64]bool // by task
	recent   []Event         // those after the last event that was kept
	keep     int             // how many of the next events to keep
	count    int
}

// siteDepth is the depth to which a stack is searched for the program's code.
const siteDepth = 40

func newTracer(module string, script schedule.Decisions) *tracer {
	script = script[:min(len(script), maxTraced)]
	return &tracer{
		Trace:    Trace{Sites: []Site{{}}, Goroutines: map[uint64]Goroutine{}},
		module:   module,
		script:   script,
		sites:    map[[siteDepth]uintptr]int{},
		indexes:  map[Site]int{},
		lastSite: map[uint64]int{},
		named:    map[uint64]bool{},
	}
}

func (t *tracer) observe(s kernel.Step) {
	if t.failed {
		return
	}
	task := s.Position.Task
	if s.Kind != kernel.Exits && s.Kind != kernel.Resumes {
		t.lastSite[task] = t.site(s.Handle)
		t.name(task, s.Handle)
	}
	t.recent = append(t.recent, Event{t.count, s.Kind, s.Position, s.Time, s.Delay, t.lastSite[task]})
	t.count++
	if slices.ContainsFunc(t.script, func(d schedule.Decision) bool { return d.At == s.Position }) {
		t.keep = eventsAfter
	}
	switch {
	case t.keep > 0:
		t.keep--
		t.flush()
	case len(t.recent) == 2*eventsBefore:
		t.recent = slices.Delete(t.recent, 0, eventsBefore)
	}
}

func (t *tracer) flush() {
	t.Events = append(t.Events, t.recent[max(0, len(t.recent)-eventsBefore):]...)
	t.recent = t.recent[:0]
}

// name notes where a goroutine started. Until it is in the program's code, its stack does not show that.
func (t *tracer) name(task uint64, handle uintptr) {
	if t.named[task] {
		return
	}
	g := describe(handle)
	g.Frames = nil
	t.Goroutines[task] = g
	_, points, _, _ := kernel.Patched.Task(handle)
	t.named[task] = points > 0 && t.lastSite[task] != 0 || points > namingPoints
}

// namingPoints is the number of points after which a goroutine of the standard library keeps its name.
const namingPoints = 100

// site returns the index of the site at which a goroutine is held, or 0.
func (t *tracer) site(handle uintptr) int {
	var pcs [siteDepth]uintptr
	n, _ := kernel.Patched.Callers(handle, pcs[:])
	index, known := t.sites[pcs]
	if known {
		return index
	}
	if s, ok := siteOf(resolve(slices.Clone(pcs[:n])), t.module); ok {
		if index = t.indexes[s]; index == 0 {
			index = len(t.Sites)
			t.indexes[s] = index
			t.Sites = append(t.Sites, s)
		}
	}
	t.sites[pcs] = index
	return index
}

// trace returns the finished trace.
func (t *tracer) trace() *Trace {
	t.flush()
	all := t.Goroutines
	t.Goroutines = map[uint64]Goroutine{}
	for _, e := range t.Events {
		t.Goroutines[e.At.Task] = all[e.At.Task]
	}
	for _, w := range t.LockWaits {
		for _, h := range w.Holders { // a holder's last event may be long ago
			t.Goroutines[h.Task] = all[h.Task]
		}
		t.Goroutines[w.Task] = all[w.Task]
	}
	return &t.Trace
}
