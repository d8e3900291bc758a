// Package causes finds out why a run went as it did, for the headline of the web page: why a read was stale, why there were
// elections, and what the nodes are waiting for. It reads only the run. If that does not show a cause, it names none.
package causes

import (
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/runlog"
	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// Watch is an observer that collects the evidence. It does not change the run.
type Watch struct {
	log         *runlog.Log
	servers     int
	leadingRole string // "" if the protocol has no leader
	isPlaced    bool   // the scenario moves the leader on purpose

	elections

	liars     []sim.NodeID
	losesData bool // a fault has damaged a disk

	inFlight map[uint64]sim.Time // when each message was sent; nil unless the protocol assumes a bound on delays
	slowest  time.Duration       // of the delivered messages

	returns
	lastSender sim.NodeID
	handled    any                 // the message of the current handler; nil if a timer has started it
	indexes    map[operationID]int // in the history
	responses  []response          // by operation
	stamps     map[written]stampRange
}

type operationID struct {
	client sim.NodeID
	id     uint64
}

// A response is the server that completed an operation, and its role when the response arrived.
type response struct {
	server sim.NodeID
	role   string

	hasEnded bool   // also if the client has given up
	answer   string // see LastAnswer
}

// LastAnswer returns the status of the reply that made a client give up an operation of the history, such as "uncertain". It returns
// "" if the operation succeeded, or if a timer ended it.
func (w *Watch) LastAnswer(operation int) string {
	if operation >= len(w.responses) {
		return ""
	}
	return w.responses[operation].answer
}

// HasEnded reports whether the client of an operation of the history is done with it.
func (w *Watch) HasEnded(operation int) bool {
	return operation < len(w.responses) && w.responses[operation].hasEnded
}

// MayForgeValues reports whether a node has lied, or a fault has damaged a disk.
func (w *Watch) MayForgeValues() bool { return w.liars != nil || w.losesData }

type written struct{ key, value string }

// stampRange covers the timestamps of a value. A write that was repeated has several.
type stampRange struct{ first, last sim.Local }

// Attach adds a Watch to a plan, with the record of roles and faults that it reads.
func Attach(p *scenario.Plan) *Watch {
	leadingRole := p.Scenario.Declaration().LeadingRole()
	w := &Watch{
		log:         runlog.New(leadingRole),
		servers:     p.Scenario.NodeCount(),
		leadingRole: leadingRole,
		isPlaced:    len(p.Scenario.Leader)+len(p.Scenario.Witnesses) > 0,
		indexes:     map[operationID]int{},
		stamps:      map[written]stampRange{},
	}
	if p.Instance.Assumes.MaxDelay > 0 {
		w.inFlight = map[uint64]sim.Time{}
	}
	if p.Scenario.System() == nil {
		p.Config.Observers = append(slices.Clip(p.Config.Observers), w.log, w)
	}
	return w
}

// Log returns the record of the run's roles and faults.
func (w *Watch) Log() *runlog.Log { return w.log }

// Wants selects messages, timeouts, the notes of clients, changes of role and faults.
func (*Watch) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Deliver || k == sim.Drop || k == sim.Timeout || k == sim.Note || k == sim.BadgeSet || k == sim.Custom
}

// Observe records one event.
func (w *Watch) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Send:
		w.recordStamps(e)
		w.recordDelay(e)
	case e.Kind == sim.Deliver:
		w.lastSender = e.From
		w.handled = e.Value
		w.delivered = delivery{e.Node, e.Time}
		w.recordDelay(e)
	case e.Kind == sim.Timeout:
		w.handled = nil
	case e.Kind == sim.Drop:
		w.recordDelay(e)
	case e.Kind == sim.Note:
		w.recordOperation(e)
	case e.Kind == sim.BadgeSet:
		w.recordRole(e)
	case e.Kind == sim.Custom:
		w.recordFault(e.Action())
	}
}

func (w *Watch) isServer(node sim.NodeID) bool { return node >= 0 && int(node) < w.servers }

func (w *Watch) recordStamps(e *sim.Event) {
	write, ok := e.Value.(quorum.Write)
	if !ok {
		return
	}
	for _, version := range write.Versions {
		// Version vectors order the writes by what their clients have read, whatever the timestamps say.
		if version.Deleted || version.Dot != (quorum.Dot{}) {
			continue
		}
		id := written{write.Key, version.Value}
		at := version.Stamp.Time
		known, isKnown := w.stamps[id]
		if !isKnown {
			known = stampRange{at, at}
		}
		w.stamps[id] = stampRange{min(known.first, at), max(known.last, at)}
	}
}

func (w *Watch) recordOperation(e *sim.Event) {
	switch note := e.Value.(type) {
	case kv.Invoked:
		w.indexes[operationID{e.Node, note.ID}] = len(w.responses)
		w.responses = append(w.responses, response{server: sim.Nobody})
	case kv.Returned:
		id := operationID{e.Node, note.ID}
		// A successful operation returns in the handler of its response.
		i, ok := w.indexes[id]
		if ok && w.isServer(w.lastSender) {
			w.responses[i] = response{server: w.lastSender, role: w.log.Role(w.lastSender)}
		}
		if ok {
			w.responses[i].hasEnded = true
		}
		if reply, isReply := w.handled.(kv.Reply); ok && isReply && reply.Status != kv.OK {
			w.responses[i].answer = reply.Status.String()
		}
		delete(w.indexes, id)
	}
}

func (w *Watch) recordRole(e *sim.Event) {
	if !w.isServer(e.Node) {
		return
	}
	change := w.log.LastChange()
	w.followReturns(e, change)
	w.followElections(e, change)
}

func (w *Watch) recordFault(action sim.Action) {
	w.losesData = w.losesData || losesData(action)
	if lie, ok := action.(sim.Lie); ok && !slices.Contains(w.liars, lie.Node) {
		w.liars = append(w.liars, lie.Node)
	}
}

func losesData(a sim.Action) bool {
	kind := sim.KindOf(a)
	return kind != nil && kind.LosesData
}

// downServers returns the servers that are down.
func (w *Watch) downServers() (down []sim.NodeID) {
	for server := range sim.NodeID(w.servers) {
		if w.log.IsDown(server) {
			down = append(down, server)
		}
	}
	return down
}
