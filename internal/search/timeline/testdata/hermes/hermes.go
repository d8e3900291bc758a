// Package hermes implements Hermes (Katsarakis et al., ASPLOS 2020): local reads at every replica, and writes that any
// replica coordinates with one round of invalidations. Node 0 is the membership service, which hands out leases.
package hermes

import (
	"maps"
	"slices"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

type Params struct {
	Beat  time.Duration // how often a replica renews its lease and resends
	Lease time.Duration // how long a lease lasts

	// StaleSynced adds a second bug: the manager believes a shadow that has copied the data in any earlier epoch.
	StaleSynced bool
}

func Defaults() Params { return Params{Beat: 50 * time.Millisecond, Lease: 150 * time.Millisecond} }

// TS orders the writes of one key.
type TS struct {
	Version int
	Node    sim.NodeID
}

func (a TS) Less(b TS) bool {
	return a.Version < b.Version || a.Version == b.Version && a.Node < b.Node
}

type Entry struct {
	TS    TS
	Value string
}

// View is a membership. Shadows take part in writes while they copy the data, but serve no clients.
type View struct {
	Epoch            int
	Members, Shadows []sim.NodeID
}

func (v View) all() []sim.NodeID { return slices.Concat(v.Members, v.Shadows) }

type (
	Inv struct {
		Epoch int
		Key   string
		Entry Entry
	}
	Ack struct {
		Epoch int
		Key   string
		TS    TS
	}
	Val struct {
		Epoch int
		Key   string
		TS    TS
	}
	Ping struct {
		At     sim.Local
		Synced int // the epoch in which a shadow has copied the data
	}
	Pong struct {
		At   sim.Local
		View View
	}
	Fetch struct{ Epoch int }
	Data  struct {
		Epoch   int
		Entries map[string]Entry
	}
)

func New(p Params) func(sim.NodeID) sim.Process {
	return func(id sim.NodeID) sim.Process {
		if id == 0 {
			return &Manager{Params: p}
		}
		return &Replica{Params: p}
	}
}

// Manager removes a replica once its lease has expired, and takes it back as a shadow.
type Manager struct {
	Params
	view  View
	heard map[sim.NodeID]sim.Local
}

func (m *Manager) Init(env *sim.Env) {
	m.view = View{Epoch: 1}
	m.heard = map[sim.NodeID]sim.Local{}
	for id := sim.NodeID(1); int(id) < env.Servers(); id++ {
		m.view.Members = append(m.view.Members, id)
		m.heard[id] = env.Now() // it may have been given a lease just before a crash
	}
	if v, ok := env.Recall("view"); ok {
		m.view = v.(View)
	}
	env.After(m.Beat, nil)
}

func (m *Manager) change(env *sim.Env, members, shadows []sim.NodeID) {
	m.view = View{m.view.Epoch + 1, members, shadows}
	env.Persist("view", m.view)
	for _, id := range m.view.all() {
		env.Send(id, m.view)
	}
}

func without(list []sim.NodeID, id sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(list), func(x sim.NodeID) bool { return x == id })
}

func (m *Manager) Timeout(env *sim.Env, _ any) {
	for _, id := range m.view.all() {
		last := len(m.view.Members) == 1 && m.view.Members[0] == id
		if env.Now().Sub(m.heard[id]) > m.Lease+m.Lease/10 && !last {
			m.change(env, without(m.view.Members, id), without(m.view.Shadows, id))
		}
	}
	env.After(m.Beat, nil)
}

func (m *Manager) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch msg := msg.(type) {
	case kv.Request:
		env.Send(from, kv.Reply{ID: msg.ID, Status: kv.NotLeader, Leader: m.view.Members[env.Rand().IntN(len(m.view.Members))]})
	case Ping:
		m.heard[from] = env.Now()
		if !slices.Contains(m.view.all(), from) {
			m.change(env, m.view.Members, append(slices.Clone(m.view.Shadows), from))
		} else if m.believes(msg) && slices.Contains(m.view.Shadows, from) {
			m.change(env, append(slices.Clone(m.view.Members), from), without(m.view.Shadows, from))
		}
		env.Persist("view", m.view) // the Pong must wait for a change that is not durable yet
		env.Send(from, Pong{msg.At, m.view})
	}
}

func (m *Manager) believes(p Ping) bool {
	return p.Synced == m.view.Epoch || m.StaleSynced && p.Synced > 0
}

type waiter struct {
	client sim.NodeID
	req    kv.Request
}

// write is a write or a replay that this replica coordinates.
type write struct {
	entry Entry
	acks  map[sim.NodeID]bool
	reply *waiter // nil for a replay
}

type Replica struct {
	Params
	view    View
	leased  bool
	until   sim.Local
	synced  int
	data    map[string]Entry
	invalid map[string]sim.Local // since when
	writes  map[string]*write
	waiting map[string][]waiter
}

func (r *Replica) Init(env *sim.Env) {
	r.data, r.invalid = map[string]Entry{}, map[string]sim.Local{}
	r.writes, r.waiting = map[string]*write{}, map[string][]waiter{}
	if d, ok := env.Recall("data"); ok {
		r.data = maps.Clone(d.(map[string]Entry))
	}
	for key := range r.data {
		r.invalid[key] = env.Now()
	}
	r.Timeout(env, nil)
}

func (r *Replica) serving(env *sim.Env) bool {
	return r.leased && env.Now() < r.until && slices.Contains(r.view.Members, env.ID())
}

func (r *Replica) isSynced() bool {
	return r.synced == r.view.Epoch || r.StaleSynced && r.synced > 0
}

func (r *Replica) Timeout(env *sim.Env, _ any) {
	env.Send(0, Ping{env.Now(), r.synced})
	if slices.Contains(r.view.Shadows, env.ID()) && !r.isSynced() {
		env.Send(r.view.Members[env.Rand().IntN(len(r.view.Members))], Fetch{r.view.Epoch})
	}
	for _, key := range slices.Sorted(maps.Keys(r.invalid)) {
		if r.writes[key] == nil && r.serving(env) && env.Now().Sub(r.invalid[key]) > r.Beat {
			r.writes[key] = &write{entry: r.data[key], acks: map[sim.NodeID]bool{}} // replay
		}
	}
	for _, key := range slices.Sorted(maps.Keys(r.writes)) {
		r.push(env, key)
	}
	env.After(r.Beat, nil)
}

func (r *Replica) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case kv.Request:
		r.serve(env, waiter{from, m})
	case View:
		r.install(env, m)
	case Pong:
		r.install(env, m.View)
		r.leased, r.until = true, m.At+sim.Local(r.Lease)
	case Inv:
		if m.Epoch == r.view.Epoch {
			r.store(env, m.Key, m.Entry)
			env.Send(from, Ack{m.Epoch, m.Key, m.Entry.TS})
		}
	case Ack:
		if w := r.writes[m.Key]; w != nil && m.Epoch == r.view.Epoch && m.TS == w.entry.TS {
			w.acks[from] = true
			if w.acks[env.ID()] && len(r.missing(env, w)) == 0 {
				r.commit(env, m.Key)
			}
		}
	case Val:
		if m.Epoch == r.view.Epoch {
			r.validate(env, m.Key, m.TS)
		}
	case Fetch:
		if m.Epoch == r.view.Epoch {
			env.Send(from, Data{m.Epoch, maps.Clone(r.data)})
		}
	case Data:
		if m.Epoch == r.view.Epoch {
			for _, key := range slices.Sorted(maps.Keys(m.Entries)) {
				r.store(env, key, m.Entries[key])
			}
			r.synced = m.Epoch
		}
	}
}

func (r *Replica) install(env *sim.Env, v View) {
	if v.Epoch <= r.view.Epoch {
		return
	}
	r.view = v
	if r.StaleSynced && !slices.Contains(v.Shadows, env.ID()) {
		r.synced = 0
	}
	for _, key := range slices.Sorted(maps.Keys(r.writes)) {
		r.push(env, key)
	}
}

func (r *Replica) serve(env *sim.Env, w waiter) {
	key := w.req.Op.Key
	_, invalid := r.invalid[key]
	switch {
	case !r.serving(env):
		env.Send(w.client, kv.Reply{ID: w.req.ID, Status: kv.Unavailable})
	case invalid || r.writes[key] != nil:
		r.waiting[key] = append(r.waiting[key], w)
	case w.req.Op.Kind == kv.Get:
		e, found := r.data[key]
		env.Send(w.client, kv.Reply{ID: w.req.ID, Result: kv.Result{Value: e.Value, Found: found}})
	default:
		e := Entry{TS{r.data[key].TS.Version + 1, env.ID()}, w.req.Op.Value}
		r.writes[key] = &write{e, map[sim.NodeID]bool{}, &w}
		r.push(env, key)
	}
}

// store keeps e if it is newer, and invalidates the key.
func (r *Replica) store(env *sim.Env, key string, e Entry) {
	if r.data[key].TS.Less(e.TS) {
		r.data[key], r.invalid[key] = e, env.Now()
	}
	env.Persist("data", maps.Clone(r.data)) // also for a repeat, whose Ack must wait for the disk
}

func (r *Replica) missing(env *sim.Env, w *write) []sim.NodeID {
	return slices.DeleteFunc(r.view.all(), func(id sim.NodeID) bool { return id == env.ID() || w.acks[id] })
}

func (r *Replica) push(env *sim.Env, key string) {
	w := r.writes[key]
	for _, id := range r.missing(env, w) {
		env.Send(id, Inv{r.view.Epoch, key, w.entry})
	}
	r.store(env, key, w.entry)
	env.Send(env.ID(), Ack{r.view.Epoch, key, w.entry.TS}) // arrives once our own copy is durable
}

func (r *Replica) commit(env *sim.Env, key string) {
	w := r.writes[key]
	delete(r.writes, key)
	if w.reply != nil {
		env.Send(w.reply.client, kv.Reply{ID: w.reply.req.ID})
	}
	for _, id := range without(r.view.all(), env.ID()) {
		env.Send(id, Val{r.view.Epoch, key, w.entry.TS})
	}
	r.validate(env, key, w.entry.TS)
}

func (r *Replica) validate(env *sim.Env, key string, ts TS) {
	if r.data[key].TS == ts {
		delete(r.invalid, key)
	}
	waiting := r.waiting[key]
	delete(r.waiting, key)
	for _, w := range waiting {
		r.serve(env, w)
	}
}
