package untimed

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// monitor is what the properties and the judges remember of a run. It is immutable, and a part of the state.
type monitor struct {
	id       uint32
	hash     uint64
	memories []*memory // by property; nil for one without
	notes    *noteList // nil if there are none

	images []*monitor // see symmetry
}

// memory is one value of a property's sim.Memory.
type memory struct {
	hash    uint64
	value   sim.Memory // never changed
	scratch sim.Memory // a copy of value, or nil; most checks leave it as it is, so it can be used again
}

// noteList is the notes of a run, the latest first.
type noteList struct {
	hash    uint64
	last    *note
	earlier *noteList
}

// checked is the result of checking the properties after a step.
type checked struct {
	held    uint64 // the coverage properties that hold
	monitor uint32 // the id of the next monitor
	ends    bool   // a property with Ends holds, so the run is over
	fails   bool
}

// checker checks the properties whose memory can be compared, and the judges.
type checker struct {
	table *table
	stage sim.Stage

	properties     []sim.Property
	memories       []map[uint64]*memory // by property, then by hash
	monitors       []*monitor           // by id; the first is that of the start
	monitorsByHash map[uint64]*monitor
	judged         map[uint64]bool // by the hash of a noteList: whether the judges accept it

	// A check of all properties is cached by the whole state of the nodes. A check of one memory is cached by the parts
	// that the property has ever read, so it is found more often.
	results  cache[checked]
	advances cache[advance]
	reads    []sim.Reads // by property

	covered   uint64 // the coverage properties that need no further check
	undecided uint64 // the judges that could not decide
	failed    string // the name of the last property that failed
}

const (
	monitorBytes = 150
	memoryBytes  = 600
	propertyWork = 3
)

// JudgeFailed is Result.Failed if a judge has failed. HandlerFailed is that if a handler or a property has panicked.
const (
	JudgeFailed   = "a history check"
	HandlerFailed = "a handler"
)

func newChecker(t *table) (*checker, error) {
	stage, err := sim.NewStage(t.Config)
	if err != nil {
		return nil, err
	}
	c := &checker{
		table:          t,
		stage:          stage,
		properties:     t.Config.Properties,
		monitorsByHash: map[uint64]*monitor{},
		judged:         map[uint64]bool{},
		reads:          make([]sim.Reads, len(t.Config.Properties)),
	}
	first := make([]*memory, len(c.properties))
	for i, p := range c.properties {
		c.memories = append(c.memories, map[uint64]*memory{})
		if value := p.NewMemory(); value != nil {
			first[i] = c.memoryOf(i, value, t.prints.Of(value))
		}
	}
	c.monitorOf(first, nil)
	return c, nil
}

// IsComparable reports whether the search can keep all that a property remembers in its states.
func IsComparable(p sim.Property) bool { return p.Fresh == nil || p.NewMemory() != nil }

// isDecisive reports whether a property can fail a run or end it.
func isDecisive(p sim.Property) bool { return p.Mode == sim.Always || p.Ends }

// key returns a hash of everything that check depends on.
func (c *checker) key(m *monitor, nodes []*local, o *outcome) uint64 {
	h := m.hash + uint64(o.touched())<<1
	if o.changed {
		h++
	}
	if o.point != nil {
		h = hash(h, o.point.node.hash)
	}
	for _, n := range o.notes {
		h = hash(h, n.hash)
	}
	h = mix(h)
	for _, l := range nodes {
		if c.table.onlyVersions {
			h += l.seen
		} else {
			h += l.hash
		}
	}
	return h
}

// memoryKey returns a hash of everything that a check of the i-th property has ever depended on.
func (c *checker) memoryKey(i int, m *memory, nodes []*local, touched sim.NodeID) uint64 {
	reads := c.reads[i]
	h := hash(m.hash, uint64(i), uint64(touched), reads.Processes, reads.Disks)
	for _, l := range nodes {
		switch {
		case c.properties[i].OnChange:
			h = mix(h + l.seen)
		case has(reads.Processes, l.node):
			h = mix(h + l.hash)
		default:
			h = mix(h + l.status())
			if has(reads.Disks, l.node) {
				h += l.disk.hash
			}
		}
	}
	return h
}

// status returns a number for what a property can learn about a node without reading its process or its disk.
func (l *local) status() uint64 {
	status := uint64(l.incarnation+1) << 1
	if l.isUp() {
		status++
	}
	return status
}

func (c *checker) bytes() int64 { return 24 * int64(len(c.results.cells)+len(c.advances.cells)) }

// check shows the nodes to the properties, after a step with the outcome o.
func (c *checker) check(m *monitor, nodes []*local, o *outcome) (result checked) {
	memories := m.memories
	if o.point != nil {
		memories = c.checkCrashPoint(&result, memories, nodes, o.point)
		if result.fails {
			return result
		}
	}

	view := c.viewOf(nodes, o.touched())
	for i := range c.properties {
		p := &c.properties[i]
		hasMemory := m.memories[i] != nil
		if p.OnChange && !o.changed {
			continue
		}
		if !hasMemory {
			if p.Check != nil && c.covered>>i&1 == 0 {
				c.record(&result, i, p.Check, view)
			}
			continue
		}
		if next := c.advance(&result, i, memories[i], nodes, view, o.touched()); next != memories[i] {
			if &memories[0] == &m.memories[0] {
				memories = slices.Clone(memories)
			}
			memories[i] = next
		}
	}

	if !result.fails && !result.ends {
		c.checkIdleSteps(memories, nodes)
	}

	notes := m.notes
	for _, n := range o.notes {
		notes = &noteList{hash: hash(notes.sum(), n.hash), last: n, earlier: notes}
	}
	if len(o.notes) > 0 && !c.accepts(notes) {
		result.fails = true
		c.failed = JudgeFailed
	}
	result.monitor = c.monitorOf(memories, notes).id
	return result
}

// viewOf puts the nodes on the stage, for a round of checks that knows nothing of earlier rounds.
func (c *checker) viewOf(nodes []*local, touched sim.NodeID) sim.View {
	for _, l := range nodes {
		c.place(l)
	}
	c.stage.Forget()
	return c.stage.View(touched)
}

func (c *checker) place(l *local) {
	c.stage.Place(l.node, l.process, max(l.incarnation, 0), l.disk.items)
}

// record calls a check of the i-th property, and adds its verdict to a result.
func (c *checker) record(result *checked, i int, check func(sim.View) error, view sim.View) {
	p := &c.properties[i]
	c.table.work += propertyWork
	reads := c.stage.ClockReads()
	panicked, err := call(check, view)
	holds := err == nil
	c.noteReads(i, c.stage.Reads(), c.stage.ClockReads() != reads)
	switch {
	case p.Mode == sim.Always && sim.GaveUp(err):
		c.table.noteBlindSpot("the check of %q gave up", p.Name)
	case panicked, p.Mode == sim.Always && !holds:
		result.fails = true
		c.failed = fmt.Sprintf("%q", p.Name)
	case p.Mode != sim.Always && holds:
		result.held |= 1 << i
		result.ends = result.ends || p.Ends
	}
}

// call calls a check. The engine reports a panic when it repeats the run.
func call(check func(sim.View) error, view sim.View) (panicked bool, err error) {
	defer func() { panicked = recover() != nil }()
	return false, check(view)
}

// advance is the result of a check that has not failed, for one memory.
type advance struct {
	next  *memory
	holds bool // for a coverage property
}

// advance checks the i-th property with one value of its memory, and returns the next value.
func (c *checker) advance(result *checked, i int, m *memory, nodes []*local, view sim.View, touched sim.NodeID) *memory {
	a, ok := c.advances.get(c.memoryKey(i, m, nodes, touched))
	if !ok {
		var own checked
		a.next = c.checkMemory(&own, i, m, view)
		if own.fails {
			result.fails = true
			return m
		}
		a.holds = own.held != 0
		c.advances.put(c.memoryKey(i, m, nodes, touched), a)
	}
	if a.holds {
		result.held |= 1 << i
		result.ends = result.ends || c.properties[i].Ends
	}
	return a.next
}

// checkMemory is advance without the cache.
func (c *checker) checkMemory(result *checked, i int, m *memory, view sim.View) *memory {
	value := m.scratch
	if value == nil {
		var copies copier
		value = copies.copy(m.value).(sim.Memory)
		if copies.hasFunction {
			c.table.noteBlindSpot("the memory of %q holds a function, whose variables cannot be compared; tag its field `explore:\"-\"` if it has none", c.properties[i].Name)
		}
	}
	c.record(result, i, value.Check, view)
	h := c.table.prints.Of(value)
	if h == m.hash {
		m.scratch = value
		return m
	}
	m.scratch = nil
	return c.memoryOf(i, value, h)
}

// memoryOf returns the i-th property's memory that equals value, which has the hash h. The caller must not use value again.
func (c *checker) memoryOf(i int, value sim.Memory, h uint64) *memory {
	m := c.memories[i][h]
	if m != nil {
		m.scratch = value
		return m
	}
	m = &memory{hash: h, value: deepCopy(value).(sim.Memory)} // value may share a slice with a process
	c.memories[i][h] = m
	c.table.bytes += memoryBytes
	return m
}

func (c *checker) monitorOf(memories []*memory, notes *noteList) *monitor {
	h := hash(notes.sum())
	for _, m := range memories {
		if m != nil {
			h = hash(h, m.hash)
		}
	}
	m := c.monitorsByHash[h]
	if m == nil {
		m = &monitor{id: uint32(len(c.monitors)), hash: h, memories: memories, notes: notes}
		c.monitors = append(c.monitors, m)
		c.monitorsByHash[h] = m
		c.table.bytes += monitorBytes + 8*int64(len(memories))
	}
	return m
}

func (n *noteList) sum() uint64 {
	if n == nil {
		return 0
	}
	return n.hash
}

// accepts reports whether no judge fails on some notes.
func (c *checker) accepts(notes *noteList) bool {
	accepted, ok := c.judged[notes.hash]
	if ok {
		return accepted
	}
	var events []sim.Event
	for n := notes; n != nil; n = n.earlier {
		events = append(events, n.last.event)
	}
	slices.Reverse(events)
	for i := range events {
		events[i].ID = uint64(i + 1)
	}
	accepted = true
	for i, checkEvents := range c.table.Judges {
		holds, decided := checkEvents(events)
		if !decided {
			c.undecided |= 1 << i
		} else if !holds {
			accepted = false
		}
	}
	c.judged[notes.hash] = accepted
	c.table.work += handlerWork * len(events)
	return accepted
}
