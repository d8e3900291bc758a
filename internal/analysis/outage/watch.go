package outage

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Watch records the faults of a run, and which servers each client reaches under them. That tells a stall from a client's
// own trouble.
type Watch struct {
	servers  int
	contacts [][]sim.NodeID // by client; nil stands for all servers
	isFIFO   bool
	timeout  time.Duration // of a client's attempt

	active     []activeFault // of the servers and the network
	hasChanged bool          // the links or the active faults may have changed since the last condition
	isAttached bool
	conditions []condition // in time order; the first is without faults

	own map[sim.NodeID][]ownFault // by client, in the order of their starts
}

// ownFault is a fault of one client.
type ownFault struct {
	measure.Span // To is sim.Never while it lasts
	kind         sim.Kind
	name         string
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
	spares float64        // the probability that no fault drops a message of an attempt at random
	reach  []float32      // by client: the share of its contacts that work and that it reaches; nil if all are 1
	sides  []int          // by client: the first client that is linked to the same servers; nil without a partition
	links  map[int]string // by side: one byte for each server, which is 1 if the clients are linked to it

	stranded []bool // by client: none of its contacts works, whatever the links; nil if sides is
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
// nil for all. timeout is how long a client waits for one attempt.
func Attach(cfg *sim.Config, servers int, contacts [][]sim.NodeID, timeout time.Duration) *Watch {
	w := &Watch{
		servers: servers, contacts: contacts, isFIFO: cfg.FIFO, timeout: timeout,
		conditions: []condition{{spares: 1}}, own: map[sim.NodeID][]ownFault{},
	}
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
		w.end(e, sim.Paused, "")
		w.begin(e, "crash "+e.Node.String(), "")
	case e.Kind == sim.Paused:
		w.begin(e, "pause "+e.Node.String(), "")
	case e.Kind == sim.CutMade:
		w.begin(e, strings.TrimSpace("cut "+e.Text), e.Text)
	case e.Kind == sim.Recovered:
		w.end(e, sim.Crashed, "")
	case e.Kind == sim.Resumed:
		w.end(e, sim.Paused, "")
	case e.Kind == sim.CutHealed:
		w.end(e, sim.CutMade, e.Text)
	case e.Impairment.Ends():
		w.end(e, sim.Custom, e.Impairment.Name)
	case measure.StartsFault(e):
		w.begin(e, e.Text, e.Impairment.Name)
	}
}

func (w *Watch) isServer(id sim.NodeID) bool { return int(id) < w.servers }

func (w *Watch) begin(e *sim.Event, text, name string) {
	if !w.isServer(e.Node) {
		w.own[e.Node] = append(w.own[e.Node], ownFault{measure.Span{From: e.Time, To: sim.Never}, e.Kind, name})
		return
	}
	fault := measure.Fault{Text: text, Node: e.Node, Since: e.Time}
	w.active = append(w.active, activeFault{Fault: fault, kind: e.Kind, name: name, action: e.Action()})
	w.hasChanged = true
}

func (w *Watch) end(e *sim.Event, kind sim.Kind, name string) {
	if !w.isServer(e.Node) {
		own := w.own[e.Node]
		if i := slices.IndexFunc(own, func(f ownFault) bool { return f.To == sim.Never && f.kind == kind && f.name == name }); i >= 0 {
			own[i].To = e.Time
			w.hasChanged = w.hasChanged || kind == sim.Custom // an omission may have cut the client's links
		}
		return
	}
	i := slices.IndexFunc(w.active, func(f activeFault) bool { return f.kind == kind && f.Node == e.Node && f.name == name })
	if i >= 0 {
		w.awaitDelayedMessages(w.active[i].action, e.Time)
		w.active = slices.Delete(w.active, i, i+1)
		w.hasChanged = true
	}
}

// awaitDelayedMessages prolongs a disturbance of some clients' own links, which ends now, by its longest delay. On a FIFO
// link, their next messages wait behind the delayed ones, and the service is not to blame for that.
func (w *Watch) awaitDelayedMessages(action sim.Action, now sim.Time) {
	clients, isOwn := w.clientsOf(action)
	if !isOwn || !w.isFIFO {
		return
	}
	d := action.(sim.Disturb)
	for _, id := range clients {
		w.own[id] = append(w.own[id], ownFault{Span: measure.Span{From: now, To: now.Add(d.Delay + d.Jitter)}})
	}
}

// hasOwnFault reports whether a client had a fault of its own at some time in a span.
func (w *Watch) hasOwnFault(client sim.NodeID, s measure.Span) bool {
	return slices.ContainsFunc(w.own[client], func(f ownFault) bool { return f.From <= s.To && s.From <= f.To })
}

// look records a new condition after a step that changed the faults.
func (w *Watch) look(v sim.View) error {
	if !w.hasChanged {
		return nil
	}
	w.hasChanged = false
	c := condition{from: v.Now(), spares: 1}
	if len(w.active) > 0 {
		c.reach = make([]float32, len(w.contacts))
		for client := range c.reach {
			c.reach[client] = w.reach(v, client)
		}
	}
	for _, f := range w.active {
		if clients, isOwn := w.clientsOf(f.action); isOwn {
			for _, id := range clients {
				c.reach[int(id)-w.servers] = 0
			}
			continue
		}
		c.faults = append(c.faults, f)
		c.spares *= w.spares(f.action)
	}
	c.sides, c.links = w.sides(v)
	for client := range c.sides {
		contacts := w.contacts[client]
		c.stranded = append(c.stranded, contacts != nil && !slices.ContainsFunc(contacts, v.Works))
	}

	// Conditions share what they can, since there may be thousands of clients and of faults.
	last := w.conditions[len(w.conditions)-1]
	if slices.Equal(last.reach, c.reach) {
		c.reach = last.reach
	}
	if slices.Equal(last.sides, c.sides) {
		c.sides = last.sides
	}
	if slices.Equal(last.stranded, c.stranded) {
		c.stranded = last.stranded
	}
	w.conditions = append(w.conditions, c)
	return nil
}

// sides returns the side of each client and the links of each side, or nil unless a partition divides the clients.
func (w *Watch) sides(v sim.View) ([]int, map[int]string) {
	if !slices.ContainsFunc(w.active, func(f activeFault) bool { return f.kind == sim.CutMade }) {
		return nil, nil
	}
	linksOf := map[int]string{}
	sides := make([]int, len(w.contacts))
	firstWith := map[string]int{} // by links
	links := make([]byte, w.servers)
	for client := range sides {
		clear(links)
		for server := range sim.NodeID(w.servers) {
			if v.Linked(sim.NodeID(w.servers+client), server) {
				links[server] = 1
			}
		}
		if _, isKnown := firstWith[string(links)]; !isKnown {
			firstWith[string(links)] = client
			linksOf[client] = string(links)
		}
		sides[client] = firstWith[string(links)]
	}
	if len(firstWith) < 2 {
		return nil, nil
	}
	return sides, linksOf
}

// reach returns the share of a client's contacts that work and that it is linked to. If no server works, the service is to
// blame, so the result is 1.
func (w *Watch) reach(v sim.View, client int) float32 {
	id := sim.NodeID(w.servers + client)
	contacts := w.contacts[client]
	var reached, all, working int
	for server := range sim.NodeID(w.servers) {
		if v.Works(server) {
			working++
		}
		if contacts != nil && !slices.Contains(contacts, server) {
			continue
		}
		all++
		if v.Works(server) && v.Linked(id, server) {
			reached++
		}
	}
	if working == 0 {
		return 1
	}
	return float32(reached) / float32(all)
}

// clientsOf reports whether an action disturbs only links that belong to some clients, and returns those that lose their way to
// the servers. The links between the servers and all of several clients belong to the service.
func (w *Watch) clientsOf(action sim.Action) (clients []sim.NodeID, isOwn bool) {
	d, ok := action.(sim.Disturb)
	if !ok {
		return nil, false
	}
	hasOnlyClients := func(side []sim.NodeID) bool { return side != nil && !slices.ContainsFunc(side, w.isServer) }
	switch {
	case hasOnlyClients(d.From) && hasOnlyClients(d.To):
		return nil, true
	case hasOnlyClients(d.From):
		clients = d.From
	case hasOnlyClients(d.To):
		clients = d.To
	default:
		return nil, false
	}
	isOwn = len(clients) < len(w.contacts) || len(w.contacts) == 1
	// A delay that leaves half of the timeout for the service fails no attempt, and so must not excuse one.
	if addedToRoundTrip := 2 * (d.Delay + d.Jitter); d.Loss == 0 && addedToRoundTrip < w.timeout/2 {
		return nil, isOwn
	}
	return clients, isOwn
}

// spares returns the probability that an action drops none of the messages of an attempt at random. A total loss is not
// random, since it cuts a link.
func (w *Watch) spares(action sim.Action) float64 {
	var loss float64
	messages := hopsAtOneServer
	switch a := action.(type) {
	case sim.OmitSends:
		loss = a.P
	case sim.OmitReceives:
		loss = a.P
	case sim.FailRequests:
		loss = a.P
	case sim.Disturb:
		loss = a.Loss
		if len(a.From) != 1 && len(a.To) != 1 {
			messages = hops
		}
	}
	if loss >= 1 {
		return 1
	}
	return math.Pow(1-loss, float64(messages))
}

// heavyLoss returns the fault that loses most messages at a time, or nil if the loss is too light to cause an outage.
func (w *Watch) heavyLoss(t sim.Time) sim.Action {
	c := w.at(t)
	if c.spares >= minSpared {
		return nil
	}
	return slices.MinFunc(c.faults, func(a, b activeFault) int { return cmp.Compare(w.spares(a.action), w.spares(b.action)) }).action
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
