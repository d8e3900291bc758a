package services

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Model is a System that is ready to run. It is immutable and can be used for any number of worlds.
type Model struct {
	system   System
	places   []Place
	services []*service
	users    *service
	edges    []*edge

	uncoveredWrites bool // the users write, and some call has a fallback that covers only reads
}

// service is a Service with its defaults, its nodes and its calls.
type service struct {
	Service
	index     int
	origin    int          // the service whose versions this one holds: itself or, for a replica, its store
	nodes     []sim.NodeID // the instances
	endpoints []endpoint
	saves     step       // for Job: the step that writes a checkpoint
	copies    []*edge    // for Store: edges to the replicas
	edges     []*edge    // all outgoing edges
	callees   []*service // the distinct targets of those edges
	callers   []*service

	stateless  bool // it has no kind, such as Cache, and no Effects
	cancelable bool // its requests may be canceled
	cancels    bool // its calls may be canceled, by the service itself or on behalf of its callers
}

// controller returns the ID of the service's controller, which follows its instances.
func (s *service) controller() sim.NodeID { return s.nodes[len(s.nodes)-1] + 1 }

// needsSize reports whether an instance's behavior depends on a number of instances that can change.
func (s *service) needsSize() bool { return s.Scale != nil && (s.Own != nil || s.Split) }

// endpoint is an Endpoint with its edges.
type endpoint struct {
	name   string
	time   Law
	errors float64
	steps  []step
}

type step struct {
	edges []*edge
	oneOf bool
}

// edge is a Call with its defaults and endpoints.
type edge struct {
	Call
	from, to   *service
	index      int // index in Model.edges
	link, pool int // index in from.edges, and index of to in from.callees
	chance     float64
	salt       uint64 // distinguishes this edge's tokens from those of other edges
	endpoint   uint16 // index in to.endpoints
	adapts     bool   // a breaker or outlier detection learns from the results
	posts      bool   // the callee is a message queue
	tracked    bool   // calls list their attempts
	fans       bool   // the edge makes a fan-out instead of a single call
	topic      bool   // the edge delivers a queue's messages

	fromEndpoint string // the name of the endpoint that makes the call
}

// New prepares a system for running. The Model retains the system's slices and pointers, so they must not be modified.
// The error lists every problem with the system.
func New(s System) (*Model, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	s.Refusal = cmp.Or(s.Refusal, time.Millisecond)
	m := &Model{system: s, places: s.Places()}
	for id, at := range m.places {
		if at.Instance == 0 {
			of := &s.Services[at.Service]
			m.services = append(m.services, &service{Service: of.WithDefaults(), index: at.Service, origin: at.Service, nodes: row(sim.NodeID(id), of.Most())})
		}
	}
	m.users = &service{index: TheUsers, nodes: row(sim.NodeID(len(m.places)), len(s.Users.Asks))}
	m.connectUsers()
	for _, v := range m.services {
		m.connectAll(v)
	}
	for _, e := range m.edges {
		e.tracked = e.tracked || e.Avoid
		if e.Cancel {
			e.mayCancel()
		}
	}
	m.uncoveredWrites = slices.ContainsFunc(m.edges, func(e *edge) bool { return e.Fallback == OldValue }) && s.Users.writes()
	return m, nil
}

// mayCancel marks an edge whose calls may be canceled, and all edges to which the cancellation can spread.
func (e *edge) mayCancel() {
	e.tracked, e.from.cancels = true, true
	if !e.to.cancelable {
		e.to.cancelable = true
		for _, next := range e.to.edges {
			if !next.NoWait {
				next.mayCancel()
			}
		}
	}
}

func (m *Model) named(name string) *service {
	return m.services[slices.IndexFunc(m.services, func(s *service) bool { return s.Name == name })]
}

// connectUsers creates an edge for each entry. These are the first edges of the model.
func (m *Model) connectUsers() {
	entries, total := m.system.AllEntries(), 0.0
	for _, entry := range entries {
		total += cmp.Or(entry.Weight, 1)
	}
	for _, entry := range entries {
		c := m.system.Users.Call
		c.To, c.Endpoint = entry.To, entry.Endpoint
		e := m.connect(m.users, c)
		e.link, e.chance = 0, cmp.Or(entry.Weight, 1)/total // a user has one retry budget for all entries
	}
}

// connectSteps creates the edges for the calls of one endpoint.
func (m *Model) connectSteps(s *service, calls []Step) (steps []step) {
	for _, st := range calls {
		made := step{oneOf: st.OneOf}
		for _, c := range st.Calls {
			if q := s.Messages; q != nil {
				c = Call{To: c.To, Endpoint: c.Endpoint, Chance: c.Chance, On: c.On, NoWait: true, Timeout: q.Visibility, Retry: kv.Fixed{Attempts: q.Deliveries}}
			}
			made.edges = append(made.edges, m.connect(s, c))
		}
		steps = append(steps, made)
	}
	return steps
}

// connectAll creates the edges that a service declares.
func (m *Model) connectAll(s *service) {
	s.stateless = s.Effects == "" && s.Cache == nil && s.Messages == nil && s.Job == nil && !s.Store && s.Replica == nil
	for _, e := range s.AllEndpoints() {
		first := len(s.edges)
		s.endpoints = append(s.endpoints, endpoint{e.Name, e.Time, e.Errors, m.connectSteps(s, e.Calls)})
		for _, made := range s.edges[first:] {
			made.fromEndpoint = e.Name
		}
	}
	if s.Job != nil && s.Job.Checkpoint != nil {
		s.saves.edges = []*edge{m.connect(s, *s.Job.Checkpoint)}
	}
	if s.Replica != nil {
		store := m.named(s.Replica.Of)
		e := m.connect(store, Call{To: s.Name, Each: true, NoWait: true, Timeout: copyTimeout, Retry: kv.EqualJitter{Base: time.Second, Cap: time.Minute}})
		s.origin, store.copies = store.index, append(store.copies, e)
	}
}

// copyTimeout is how long a store waits for a replica before it backs off and resends the write.
const copyTimeout = 5 * time.Second

func (m *Model) connect(from *service, c Call) *edge {
	to := m.named(c.To)
	if !slices.Contains(from.callees, to) {
		from.callees, to.callers = append(from.callees, to), append(to.callers, from)
	}
	e := &edge{Call: c.withDefaults(), from: from, to: to, index: len(m.edges), link: len(from.edges), pool: slices.Index(from.callees, to),
		chance: 1, endpoint: uint16(max(to.endpointNumber(c.Endpoint), 0)), fans: c.Each || c.Times > 1 || c.Count != nil, topic: from.Messages != nil}
	e.adapts, e.posts = c.Breaker != nil || to.Outliers != nil, to.Messages != nil
	e.salt = mixed(sim.Fingerprint(from.Name), uint64(e.link))
	if c.Chance != nil {
		e.chance = *c.Chance
	}
	m.edges, from.edges = append(m.edges, e), append(from.edges, e)
	return e
}

// Configure sets Nodes, New, FailStop and Words in cfg so that its worlds run the model.
func (m *Model) Configure(cfg *sim.Config) {
	cfg.Nodes, cfg.New = len(m.places)+len(m.users.nodes), m.process
	cfg.FailStop, cfg.Words = &sim.FailStop{Within: m.system.Refusal}, meaning
}

func (m *Model) process(id sim.NodeID) sim.Process {
	s, at := m.at(id)
	if at.Instance == Warden {
		return &controller{service: s}
	}
	return newInstance(m, s, at.Instance)
}

// at returns a node's service and Place.
func (m *Model) at(id sim.NodeID) (*service, Place) {
	if user := int(id) - len(m.places); user >= 0 {
		return m.users, Place{TheUsers, user}
	}
	return m.services[m.places[id].Service], m.places[id]
}

// Name returns a node's name, such as db/1, db/warden (the controller) or user 0. The only instance of a service is
// just db.
func (m *Model) Name(id sim.NodeID) string {
	switch s, at := m.at(id); {
	case s == m.users:
		return "user " + strconv.Itoa(at.Instance)
	case at.Instance == Warden:
		return s.Name + "/warden"
	case len(s.nodes) == 1:
		return s.Name
	default:
		return s.Name + "/" + strconv.Itoa(at.Instance)
	}
}

// Checks returns the names of the checks that apply to the model's runs.
func (m *Model) Checks() []string {
	names := []string{LittlesLaw, WorkConserved}
	if slices.ContainsFunc(m.services, func(s *service) bool { return s.Messages != nil && !s.Messages.AtMostOnce }) {
		names = append(names, NoMessageLost)
	}
	if slices.ContainsFunc(m.services, func(s *service) bool { return s.Effects == EffectsOnce }) {
		names = append(names, OnceOnly)
	}
	return names
}
