package abstract

import "lightcone/sim"

// TrailName is the name of the property through which a [Trail] observes the world.
const TrailName = "states are taken down"

// Visit records the first time that a run reached an abstract state.
type Visit struct {
	State uint64
	Time  sim.Time
	Node  sim.NodeID // the node whose step led there; sim.Nobody for a fault
}

// Trail records the abstract states of one run.
type Trail struct {
	Visits []Visit // in time order

	servers  int
	state    func(sim.View) uint64
	last     uint64
	seen     map[uint64]bool
	versions [maxNodes]uint64
}

// NewTrail returns a trail for nodes 0 to servers-1. If state is nil, the default abstraction is used.
func NewTrail(servers int, state func(sim.View) uint64) *Trail {
	servers = min(servers, maxNodes)
	if state == nil {
		state = (&fields{nodes: make([]figures, servers)}).state
	}
	return &Trail{servers: servers, state: state, seen: map[uint64]bool{}}
}

// Property returns a property that passes every step to the trail. It never fails.
func (t *Trail) Property() sim.Property { return sim.Property{Name: TrailName, Check: t.look} }

func (t *Trail) look(v sim.View) error {
	if !t.changed(v) {
		return nil
	}
	s := t.state(v)
	if s != t.last && !t.seen[s] {
		t.seen[s] = true
		t.Visits = append(t.Visits, Visit{s, v.Now(), v.Touched()})
	}
	t.last = s
	return nil
}

// changed reports whether the last step may have changed the state.
func (t *Trail) changed(v sim.View) bool {
	id := v.Touched()
	if id == sim.Nobody || int(id) >= t.servers {
		return id == sim.Nobody
	}
	p, ok := v.Process(id).(sim.Versioned)
	if !ok {
		return true
	}
	was := t.versions[id]
	t.versions[id] = p.Version()
	return was != t.versions[id]
}
