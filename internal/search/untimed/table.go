package untimed

import (
	"fmt"
	"maps"
	"slices"

	"lightcone/sim"
)

// table holds every state of a node, every input, and the outcomes of the pairs that have been looked up. Equal states and
// equal inputs exist once, so they are compared by their addresses.
type table struct {
	*Model
	prints  sim.Fingerprinter
	scanner scanner

	locals       []*local // by id
	localsByHash map[uint64]*local
	inputs       []*input // by id
	inputsByHash map[uint64]*input
	disks        map[uint64]*disk
	writes       map[uint64]*write
	outcomes     []*outcome

	nodes      []nodeRunner
	timerKinds []string // the keys of Model.Timers, sorted

	onlyVersions bool // every property has OnChange

	harmlessTrials map[string]int // by handler: see runsOf
	samplesTimers  bool           // see Result.SamplesTimers
	hasHeartbeat   bool           // some timeout sends messages, and leaves its node as it was
	sendsToSelf    bool           // some handler sends a message to its own node
	changesValues  bool           // see Result.ChangesValues
	opaque         []string       // see Result.Opaque
	blindSpots     []string
	err            error // the search cannot go on
	bytes          int64 // an estimate
	work           int   // in units of about one step of a search
}

// local is one state of one node.
type local struct {
	id      uint32
	hash    uint64
	seen    uint64  // a hash of what a property with OnChange can see
	entries []entry // sorted by input

	node        sim.NodeID
	incarnation int // -1 before the first start

	process     sim.Process // nil while the node is down; it never handles another input
	processHash uint64
	identity    uint64   // processHash with the shared memory, or with the history if the process cannot be hashed as a whole
	observed    uint64   // the hash of sim.Observable.Observed, or else identity
	history     *history // one way to reach the process's state

	disk   *disk    // the durable values
	flight []effect // the writes in flight, and the messages that wait for them
	own    []*input // the node's messages to itself, oldest first
	timers []*input
	later  deferred // empty unless own has a message

	links  *links   // nil until a reduction needs them
	images []*local // see symmetry
}

func (l *local) isUp() bool { return l.process != nil }

// isReceptive reports whether a node can handle a message from the network. Without ties, its own messages come first.
func (t *table) isReceptive(l *local) bool { return l.isUp() && (t.Ties || len(l.own) == 0) }

// input is something that can happen to a node.
type input struct {
	id   uint32
	hash uint64

	do        Deed // any but Lose
	node      sim.NodeID
	from      sim.NodeID // the sender of a message
	value     any        // the message, or the timer's tag
	valueHash uint64
	rank      int     // of a timer, among the node's timers with the same tag, in the order in which they were set
	counter   counter // that limits a timer; noCounter for most

	images []*input // of a message; see symmetry
}

// entry lists the outcomes of one input in one state of a node.
type entry struct {
	input uint32 // its id
	first uint32 // the index in table.outcomes
	count uint32 // 0 if the input is inert: it changes nothing and sends nothing
	flags entryFlags
}

type entryFlags uint8

const (
	keepsState   entryFlags = 1 << iota // the input leaves the node as it is, but may send messages
	onlySends                           // the handler has effects, but none of them is a write or a note for a judge
	isSuspect                           // see discard.go
	wasDiscarded                        // see discard.go
	wakesLater                          // see discard.go
	isSymmetric                         // the outcomes have been compared with their images
)

func (e entry) isInert() bool         { return e.count == 0 }
func (e entry) has(f entryFlags) bool { return e.flags&f != 0 }

// These are rough sizes in bytes, with the overhead of maps and of the allocator.
const (
	localBytes   = 420
	valueBytes   = 10 // for each value in a process
	inputBytes   = 300
	entryBytes   = 24
	outcomeBytes = 170
)

func newTable(m *Model) (*table, error) {
	t := &table{
		Model:          m,
		localsByHash:   map[uint64]*local{},
		inputsByHash:   map[uint64]*input{},
		disks:          map[uint64]*disk{},
		writes:         map[uint64]*write{},
		harmlessTrials: map[string]int{},
		timerKinds:     slices.Sorted(maps.Keys(m.Timers)),
	}
	t.onlyVersions = !slices.ContainsFunc(m.Config.Properties, func(p sim.Property) bool { return !p.OnChange })
	for id := range sim.NodeID(m.Config.Nodes) {
		solo, err := sim.NewSolo(m.Config, id)
		if err != nil {
			return nil, err
		}
		t.nodes = append(t.nodes, nodeRunner{
			solo:      solo,
			unstarted: t.intern(local{node: id, incarnation: -1, disk: &disk{}}),
			start:     t.input(input{do: Start, node: id}),
			crash:     t.input(input{do: Crash, node: id}),
			complete:  t.input(input{do: Complete, node: id}),
		})
	}
	return t, nil
}

func (t *table) close() {
	for _, n := range t.nodes {
		n.solo.Close()
	}
}

// intern returns the table's local that equals l.
func (t *table) intern(l local) *local {
	l.hash = hash(uint64(l.node), uint64(l.incarnation), l.identity, l.disk.hash)
	for _, e := range l.flight {
		l.hash = hash(l.hash, e.hash())
	}
	for _, m := range l.own {
		l.hash = hash(l.hash, m.hash, 0)
	}
	var timers uint64
	for _, timer := range l.timers {
		timers += timer.hash
	}
	l.hash = hash(l.hash, timers+l.later.hash())
	if known := t.localsByHash[l.hash]; known != nil {
		return known
	}

	added := new(l)
	added.id = uint32(len(t.locals))
	added.entries = nil
	added.links = nil
	added.images = nil
	added.seen = hash(uint64(l.node), uint64(l.incarnation), l.observed)
	if l.observed == l.identity {
		added.seen += l.disk.hash
	}
	t.locals = append(t.locals, added)
	t.localsByHash[added.hash] = added
	t.bytes += localBytes
	return added
}

// input returns the table's input that equals in.
func (t *table) input(in input) *input {
	in.valueHash = t.prints.Of(in.value)
	in.hash = hash(uint64(in.do), uint64(in.node), uint64(in.from), uint64(in.rank), in.valueHash)
	if known := t.inputsByHash[in.hash]; known != nil {
		return known
	}

	added := new(in)
	added.id = uint32(len(t.inputs))
	added.value = t.immutable(in.value) // many states of its receiver will keep the message
	added.counter = noCounter
	if in.do == Timeout {
		if i := slices.Index(t.timerKinds, TimerKind(in.value)); i >= 0 {
			added.counter = firstTimerCounter + counter(i)
		}
	}
	t.inputs = append(t.inputs, added)
	t.inputsByHash[added.hash] = added
	t.bytes += inputBytes
	return added
}

// immutable returns a message, a tag or a stored value in a form that many states can share.
func (t *table) immutable(value any) any {
	var c copier
	copied := c.copy(value)
	if c.hasFunction {
		t.noteBlindSpot("a message, tag or stored value of type %T holds a function, which cannot be compared", value)
	}
	if !c.hasContainer { // a handler may compare such a pointer with a sentinel
		return value
	}
	return copied
}

// find returns the index of an input's entry, or the index at which it belongs.
func (l *local) find(in *input) (i int, ok bool) {
	end := len(l.entries)
	for i < end { // slices.BinarySearchFunc would slow the whole search down by a tenth
		if middle := (i + end) / 2; l.entries[middle].input < in.id {
			i = middle + 1
		} else {
			end = middle
		}
	}
	return i, i < len(l.entries) && l.entries[i].input == in.id
}

// lookup returns the entry of an input in the state l, and runs the handler if that has not happened yet.
func (t *table) lookup(l *local, in *input) entry {
	i, ok := l.find(in)
	if ok {
		return l.entries[i]
	}
	e := entry{input: in.id}
	var outcomes []*outcome
	switch {
	case in.do == Crash:
		outcomes = t.crashes(l, outcome{crashAfter: betweenHandlers})
	case in.do == Complete:
		outcomes = []*outcome{t.completed(l)}
	case in.do != Deliver || t.isReceptive(l):
		outcomes, e.flags = t.handled(l, in)
	}
	e.first = uint32(len(t.outcomes))
	e.count = uint32(len(outcomes))
	t.outcomes = append(t.outcomes, outcomes...)
	l.entries = slices.Insert(l.entries, i, e)
	t.bytes += entryBytes + outcomeBytes*int64(len(outcomes))
	return e
}

func (t *table) outcomesOf(e entry) []*outcome { return t.outcomes[e.first : e.first+e.count] }

// mark sets flags of an entry that exists.
func (l *local) mark(in *input, flags entryFlags) {
	i, _ := l.find(in)
	l.entries[i].flags |= flags
}

// noteBlindSpot records something that keeps the search from passing.
func (t *table) noteBlindSpot(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(t.blindSpots, text) {
		t.blindSpots = append(t.blindSpots, text)
	}
}

// fail ends the search with an error, unless it has one.
func (t *table) fail(err error) {
	if t.err == nil {
		t.err = err
	}
}
