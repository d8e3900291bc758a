// Package causes finds out why a run went as it did, for the headline of the web page: why a read was stale, why there were
// elections, and what the nodes are waiting for. It reads only the run. If that does not show a cause, it names none.
package causes

import (
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// Watch is an observer that collects the evidence. It does not change the run.
type Watch struct {
	leadingRole string // "" if the protocol has no leader
	isPlaced    bool   // the scenario moves the leader on purpose

	roles   []string // by server
	isDown  []bool   // by server
	leaders []tenure // each time that another server took the leading role
	elections

	firstFault sim.Time // sim.Never if there was none
	liars      []sim.NodeID
	hasCrashed bool // some node has
	losesData  bool // a fault has damaged a disk

	inFlight map[uint64]sim.Time // when each message was sent; nil unless the protocol assumes a bound on delays
	slowest  time.Duration       // of the delivered messages

	returns
	lastSender sim.NodeID
	indexes    map[operationID]int // in the history
	responses  []response          // by operation
	stamps     map[written]stampRange
}

// A tenure is the start of a server's time as the leader.
type tenure struct {
	server sim.NodeID
	from   sim.Time
}

type operationID struct {
	client sim.NodeID
	id     uint64
}

// A response is the server that completed an operation, and its role when the response arrived.
type response struct {
	server sim.NodeID
	role   string
}

type written struct{ key, value string }

// stampRange covers the timestamps of a value. A write that was repeated has several.
type stampRange struct{ first, last sim.Local }

// Attach adds a Watch to a plan.
func Attach(p *scenario.Plan) *Watch {
	servers := p.Scenario.NodeCount()
	w := &Watch{
		leadingRole: p.Scenario.Declaration().LeadingRole(),
		isPlaced:    len(p.Scenario.Leader)+len(p.Scenario.Witnesses) > 0,
		roles:       make([]string, servers),
		isDown:      make([]bool, servers),
		firstFault:  sim.Never,
		indexes:     map[operationID]int{},
		stamps:      map[written]stampRange{},
	}
	if p.Instance.Assumes.MaxDelay > 0 {
		w.inFlight = map[uint64]sim.Time{}
	}
	if p.Scenario.System() == nil {
		p.Config.Observers = append(slices.Clip(p.Config.Observers), w)
	}
	return w
}

// Wants selects messages, the notes of clients, changes of role and faults.
func (*Watch) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Deliver || k == sim.Drop || k == sim.Note || k == sim.BadgeSet || k >= sim.Crashed
}

// Observe records one event.
func (w *Watch) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Send:
		w.recordStamps(e)
		w.recordDelay(e)
	case e.Kind == sim.Deliver:
		w.lastSender = e.From
		w.delivered = delivery{e.Node, e.Time}
		w.recordDelay(e)
	case e.Kind == sim.Drop:
		w.recordDelay(e)
	case e.Kind == sim.Note:
		w.recordOperation(e)
	case e.Kind == sim.BadgeSet:
		w.recordRole(e)
	default:
		w.recordFault(e)
	}
}

func (w *Watch) isServer(node sim.NodeID) bool { return node >= 0 && int(node) < len(w.roles) }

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
		if i, ok := w.indexes[id]; ok && w.isServer(w.lastSender) {
			w.responses[i] = response{w.lastSender, w.roles[w.lastSender]}
		}
		delete(w.indexes, id)
	}
}

func (w *Watch) recordRole(e *sim.Event) {
	if !w.isServer(e.Node) {
		return
	}
	takesLead := w.leadingRole != "" && e.Role == w.leadingRole && w.roles[e.Node] != e.Role
	w.followReturns(e)
	w.roles[e.Node] = e.Role
	w.followElections(e, takesLead)
	if former, ok := w.leaderAt(e.Time); takesLead && (!ok || former.server != e.Node) {
		w.leaders = append(w.leaders, tenure{e.Node, e.Time})
	}
}

func (w *Watch) recordFault(e *sim.Event) {
	if e.Kind == sim.WallStepped { // it moves no timer, and clock synchronization causes it too
		return
	}
	w.followCuts(e)
	w.hasCrashed = w.hasCrashed || e.Kind == sim.Crashed
	w.firstFault = min(w.firstFault, e.Time)
	w.losesData = w.losesData || losesData(e.Action())
	if lie, ok := e.Action().(sim.Lie); ok && !slices.Contains(w.liars, lie.Node) {
		w.liars = append(w.liars, lie.Node)
	}
	if w.isServer(e.Node) && (e.Kind == sim.Crashed || e.Kind == sim.Recovered) {
		w.isDown[e.Node] = e.Kind == sim.Crashed
		w.roles[e.Node] = ""
	}
}

func losesData(a sim.Action) bool {
	switch a.(type) {
	case sim.LoseDisk, sim.OldDisk, sim.LoseWrites, sim.TearWrites, sim.Rot:
		return true
	}
	return false
}

// leaderAt returns the tenure that had begun last by a time.
func (w *Watch) leaderAt(at sim.Time) (tenure, bool) {
	for _, t := range slices.Backward(w.leaders) {
		if t.from <= at {
			return t, true
		}
	}
	return tenure{}, false
}
