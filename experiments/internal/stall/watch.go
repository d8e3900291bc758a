package stall

import (
	"slices"
	"sort"
	"strings"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Watch records the faults of a run, and which servers each client reaches under them. That tells a stall from a client's
// own trouble.
type Watch struct {
	servers, nodes int
	contacts       [][]sim.NodeID // by client; nil stands for all servers

	active     []activeFault
	hasChanged bool // a fault has begun or ended since the last condition
	isAttached bool
	conditions []condition // in time order; the first is without faults
}

// activeFault is a fault that lasts, with the action that began it.
type activeFault struct {
	measure.Fault
	kind   sim.Kind
	name   string     // of a cut or an impairment
	action sim.Action // nil unless it is an impairment
}

// condition is the state of the faults from some time on.
type condition struct {
	from   sim.Time
	faults []activeFault
	loss   float64   // the largest share of messages that a fault drops at random
	reach  []float32 // by client: the share of its contacts that work and that it reaches; nil if all are 1
}

func (c *condition) reached(client int) float64 {
	if c.reach == nil {
		return 1
	}
	return float64(c.reach[client])
}

// PropertyName is the name of the property through which a [Watch] sees a world. It never fails.
const PropertyName = "stalls are measured"

// Attach adds a watch to a configuration whose first nodes are servers. contacts has the servers that each client uses, or
// nil for all.
func Attach(cfg *sim.Config, servers int, contacts [][]sim.NodeID) *Watch {
	w := &Watch{servers: servers, nodes: cfg.Nodes, contacts: contacts, conditions: []condition{{}}}
	fresh := func() func(sim.View) error {
		if w.isAttached { // a fork
			return func(sim.View) error { return nil }
		}
		w.isAttached = true
		return w.look
	}
	cfg.Properties = append(slices.Clip(cfg.Properties), sim.Property{Name: PropertyName, Mode: sim.Always, Fresh: fresh})
	cfg.Observers = append(slices.Clip(cfg.Observers), w)
	return w
}

// Wants selects the fault events.
func (w *Watch) Wants(k sim.Kind) bool {
	return slices.Contains([]sim.Kind{sim.Crashed, sim.Recovered, sim.Paused, sim.Resumed, sim.CutMade, sim.CutHealed, sim.Custom}, k)
}

// Observe records the start or the end of a fault.
func (w *Watch) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Crashed:
		w.end(sim.Paused, e.Node, "")
		w.begin(e, "crash "+e.Node.String(), "")
	case e.Kind == sim.Paused:
		w.begin(e, "pause "+e.Node.String(), "")
	case e.Kind == sim.CutMade:
		w.begin(e, strings.TrimSpace("cut "+e.Text), e.Text)
	case e.Kind == sim.Recovered:
		w.end(sim.Crashed, e.Node, "")
	case e.Kind == sim.Resumed:
		w.end(sim.Paused, e.Node, "")
	case e.Kind == sim.CutHealed:
		w.end(sim.CutMade, e.Node, e.Text)
	case e.Impairment.Ends():
		w.end(sim.Custom, e.Node, e.Impairment.Name)
	case measure.StartsFault(e):
		w.begin(e, e.Text, e.Impairment.Name)
	}
}

func (w *Watch) begin(e *sim.Event, text, name string) {
	fault := measure.Fault{Text: text, Node: e.Node, Since: e.Time}
	w.active = append(w.active, activeFault{Fault: fault, kind: e.Kind, name: name, action: e.Action()})
	w.hasChanged = true
}

func (w *Watch) end(kind sim.Kind, node sim.NodeID, name string) {
	i := slices.IndexFunc(w.active, func(f activeFault) bool { return f.kind == kind && f.Node == node && f.name == name })
	if i >= 0 {
		w.active = slices.Delete(w.active, i, i+1)
		w.hasChanged = true
	}
}

// look records a new condition after a step that changed the faults.
func (w *Watch) look(v sim.View) error {
	if !w.hasChanged {
		return nil
	}
	w.hasChanged = false
	c := condition{from: v.Now()}
	if len(w.active) > 0 {
		c.reach = make([]float32, len(w.contacts))
		for client := range c.reach {
			c.reach[client] = w.reach(v, client)
		}
	}
	for _, f := range w.active {
		c.loss = max(c.loss, randomLoss(f.action))
		if int(f.Node) < w.servers {
			c.faults = append(c.faults, f)
		} else {
			c.reach[int(f.Node)-w.servers] = 0
		}
	}
	if last := w.conditions[len(w.conditions)-1]; slices.Equal(last.reach, c.reach) {
		c.reach = last.reach // there may be thousands of clients and of faults
	}
	w.conditions = append(w.conditions, c)
	return nil
}

// reach returns the share of a client's contacts that work and that it reaches. If no server works, the service is to
// blame, so the result is 1.
func (w *Watch) reach(v sim.View, client int) float32 {
	id := sim.NodeID(w.servers + client)
	contacts := w.contacts[client]
	reached, all, working := 0, 0, 0
	for server := range sim.NodeID(w.servers) {
		if v.Works(server) {
			working++
		}
		if contacts != nil && !slices.Contains(contacts, server) {
			continue
		}
		all++
		if v.Reaches(id, server) && !w.isDelayedAlone(id) {
			reached++
		}
	}
	if working == 0 {
		return 1
	}
	return float32(reached) / float32(all)
}

// isDelayedAlone reports whether a disturbance names a client, and no server on the same side. The slow link is then the
// client's own.
func (w *Watch) isDelayedAlone(client sim.NodeID) bool {
	isServer := func(id sim.NodeID) bool { return int(id) < w.servers }
	isOwnSide := func(side []sim.NodeID) bool {
		return slices.Contains(side, client) && !slices.ContainsFunc(side, isServer)
	}
	return slices.ContainsFunc(w.active, func(f activeFault) bool {
		d, ok := f.action.(sim.Disturb)
		return ok && (isOwnSide(d.From) && d.To == nil || isOwnSide(d.To) && d.From == nil)
	})
}

// randomLoss returns the share of messages or requests that an action drops. A total loss counts as 0, since it cuts a link.
func randomLoss(action sim.Action) float64 {
	var share float64
	switch a := action.(type) {
	case sim.OmitSends:
		share = a.P
	case sim.OmitReceives:
		share = a.P
	case sim.Disturb:
		share = a.Loss
	case sim.FailRequests:
		share = a.P
	}
	if share >= 1 {
		return 0
	}
	return share
}

// at returns the condition at a time.
func (w *Watch) at(t sim.Time) *condition {
	next := sort.Search(len(w.conditions), func(i int) bool { return w.conditions[i].from > t })
	return &w.conditions[next-1]
}

// during returns the faults of the servers and the network that were active in a span, oldest first.
func (w *Watch) during(s measure.Span) (faults []activeFault) {
	first := sort.Search(len(w.conditions), func(i int) bool { return w.conditions[i].from > s.From }) - 1
	for i := first; i < len(w.conditions) && w.conditions[i].from < s.To; i++ {
		for _, f := range w.conditions[i].faults {
			if !slices.ContainsFunc(faults, func(other activeFault) bool { return other.Fault == f.Fault }) {
				faults = append(faults, f)
			}
		}
	}
	return faults
}
