package quorum

import (
	"errors"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// journal holds the events recorded by the most recent handler that recorded any. Only the property checks read it.
type journal struct {
	recent   []event
	events   uint64 // number of events since the process started
	finished bool   // the handler that wrote recent has finished
}

// event is an event that a property needs to know about.
type event struct {
	what     what
	page     int       // for pageChanged and pageDurable
	entries  []Entry   // for pageDurable: the entries now on disk
	call     uint64    // for queryBegan, queryDone, writeBegan and acknowledged
	key      string    // for the same events, returned and pageChanged
	versions []Version // for queryDone and returned, the versions found; for acknowledged and Dynamo's writeBegan, those written; for pageChanged, those stored
}

type what uint8

const (
	pageChanged  what = iota
	pageDurable       // a write of the page has completed
	queryBegan        // a coordinator began to ask replicas for a key
	queryDone         // a read quorum has responded
	returned          // a read returns to its client
	acknowledged      // a write is acknowledged to its client
	repaired          // read repair updated a stale replica
	handedOff         // a hint reached its server
	mended            // anti-entropy updated a replica
	siblings          // a read found concurrent versions
	writeBegan        // a coordinator began to write a key
)

// beginHandler marks the start of a handler. The previous handler's events stay readable until this one records its
// first.
func (j *journal) beginHandler() { j.finished = true }

// record adds an event for the property checks, which read the journal after each handler. A handler's first event
// replaces those of earlier handlers.
func (j *journal) record(ev event) {
	if j.finished {
		j.recent = j.recent[:0]
		j.finished = false
	}
	j.recent = append(j.recent, ev)
	j.events++
}

// since returns the events after the first n of this incarnation, or as many of them as the journal still has.
func (j *journal) since(n uint64) []event {
	fresh := min(j.events-n, uint64(len(j.recent)))
	return j.recent[uint64(len(j.recent))-fresh:]
}

// hasRecent reports whether one of the recent events is of the given kind.
func (j *journal) hasRecent(kind what) bool {
	for i := range j.recent { // by index, since events are large
		if j.recent[i].what == kind {
			return true
		}
	}
	return false
}

// server is a Dynamo or an ABD.
type server interface {
	core() *replica
	writers(key string) int // number of writes to the key that the server is coordinating
}

// replicaOn returns the server on a node, or nil if the node is down or not a server.
func replicaOn(v sim.View, id sim.NodeID) *replica {
	switch s := v.Process(id).(type) {
	case *Dynamo: // much faster than the case of an interface, and several checks ask after every step
		return s.core()
	case server:
		return s.core()
	}
	return nil
}

// journalReader follows the journals of all servers.
type journalReader struct {
	cursors []journalCursor
	// onEvent is called once for every journal event. onStart is called whenever a server starts.
	onEvent func(v sim.View, id sim.NodeID, r *replica, h *event) error
	onStart func(id sim.NodeID, r *replica) error
}

// journalCursor records how far a server's journal has been read.
type journalCursor struct {
	isClient    bool // the node has no journal
	started     bool
	incarnation int
	eventsRead  uint64
}

// check passes the servers' new journal events to onEvent. The first call looks at all nodes. Later calls look only at
// the node that the step changed (Touched), or at all after a fault, which can change any.
func (j *journalReader) check(v sim.View) error {
	if id := v.Touched(); id != sim.Nobody && j.cursors != nil {
		if j.cursors[id].isClient {
			return nil
		}
		return j.readJournal(v, id)
	}
	if j.cursors == nil {
		j.cursors = make([]journalCursor, v.Nodes())
	}
	for id := range sim.NodeID(v.Nodes()) {
		if err := j.readJournal(v, id); err != nil {
			return err
		}
	}
	return nil
}

// readJournal passes a server's unread events to onEvent. For an incarnation that it has not seen before, it calls
// onStart instead.
func (j *journalReader) readJournal(v sim.View, id sim.NodeID) error {
	r := replicaOn(v, id)
	cursor := &j.cursors[id]
	if r == nil {
		_, cursor.isClient = v.Process(id).(*kv.Client)
		return nil
	}
	if incarnation := v.Incarnation(id); !cursor.started || cursor.incarnation != incarnation {
		*cursor = journalCursor{started: true, incarnation: incarnation, eventsRead: r.events}
		if j.onStart != nil {
			return j.onStart(id, r)
		}
		return nil
	}
	if cursor.eventsRead == r.events {
		return nil
	}
	unread := r.since(cursor.eventsRead)
	cursor.eventsRead = r.events
	for i := range unread {
		if err := j.onEvent(v, id, r, &unread[i]); err != nil {
			return err
		}
	}
	return nil
}

// journalInvariant returns an invariant that is checked on every journal event. fresh makes the reader for one run.
func journalInvariant(name string, fresh func() *journalReader) sim.Property {
	return sim.Property{Name: name, Mode: sim.Always, Fresh: func() func(sim.View) error { return fresh().check }}
}

var errNotReached = errors.New("it never happened")

// sometimes returns the coverage property that some server records an event of the given kind. It looks at the recent
// events of the server that took the last step (Touched).
func sometimes(name string, kind what) sim.Property {
	return sim.Property{Name: name, Mode: sim.Sometimes, Check: func(v sim.View) error {
		if id := v.Touched(); id != sim.Nobody {
			if r := replicaOn(v, id); r != nil && r.hasRecent(kind) {
				return nil
			}
		}
		return errNotReached
	}}
}
