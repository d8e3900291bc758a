package services

import "lightcone/sim"

// memory is the content of one Cache instance.
type memory struct {
	entries []entry // circular LRU list; entries[0] is a sentinel whose next is the most recently used
	places  map[uint32]int
	spare   []int
	flights map[uint32]ref // for SingleFlight: by key, the last task in the chain that waits for the fetch
}

type entry struct {
	key        uint32
	version    uint64
	since      sim.Local
	prev, next int
}

// invalidate notifies the other instances of a write.
type invalidate struct{ Key uint32 }

func newMemory() *memory {
	return &memory{entries: make([]entry, 1), places: map[uint32]int{}, flights: map[uint32]ref{}}
}

func (m *memory) unlink(i int) {
	e := m.entries[i]
	m.entries[e.prev].next, m.entries[e.next].prev = e.next, e.prev
}

func (m *memory) use(i int) {
	recent := m.entries[0].next
	m.entries[i].prev, m.entries[i].next = 0, recent
	m.entries[recent].prev, m.entries[0].next = i, i
}

func (m *memory) forget(key uint32) {
	if i, ok := m.places[key]; ok {
		m.unlink(i)
		delete(m.places, key)
		m.spare = append(m.spare, i)
	}
}

func (m *memory) keep(e entry, size int) {
	m.forget(e.key)
	if size > 0 && len(m.places) == size {
		m.forget(m.entries[m.entries[0].prev].key)
	}
	i := len(m.entries)
	if n := len(m.spare); n > 0 {
		i, m.spare = m.spare[n-1], m.spare[:n-1]
	} else {
		m.entries = append(m.entries, e)
	}
	m.entries[i], m.places[e.key] = e, i
	m.use(i)
}

// lookUp serves a read from memory. On a miss, the task makes its calls or waits for another task's fetch.
func (p *instance) lookUp(t *task) {
	m, key := p.memory, t.is.key
	i, has := m.places[key]
	switch before := p.tasks.find(m.flights[key]); {
	case t.is.flags&isWrite != 0:
	case has && (p.Cache.TTL == 0 || p.now.Sub(m.entries[i].since) < p.Cache.TTL):
		p.recorder.service().Hits++
		m.unlink(i)
		m.use(i)
		t.is.version = copied(m.entries[i].version)
		p.answer(t, OK)
		return
	case before != nil:
		p.recorder.service().Joined++
		before.is.joined, m.flights[key] = t.ref, t.ref
		p.shift(t, resting)
		return
	default:
		p.recorder.service().Misses++
		if p.Cache.SingleFlight {
			m.flights[key] = t.ref
		}
	}
	t.is.fetches = true
	p.proceed(t)
}

// fetched finishes a task that has made its calls. As in real caches, a read that was overtaken by a write puts the old
// value back.
func (p *instance) fetched(t *task, how Outcome) {
	m, key := p.memory, t.is.key
	if t.is.flags&isWrite != 0 {
		if p.Cache.Invalidate {
			p.invalidate(key)
		}
		return
	}
	if how == OK {
		m.keep(entry{key: key, version: t.is.version, since: p.now}, p.Cache.Size)
	}
	delete(m.flights, key)
	for w := p.tasks.find(t.is.joined); w != nil; w = p.tasks.find(w.is.joined) {
		w.is.result = t.is.result
		w.is.version = copied(t.is.version)
		p.answer(w, how)
	}
}

// leaveFetch takes a task out of the chain that waits for a fetch, so that the tasks behind it still get their response.
func (p *instance) leaveFetch(t *task) {
	if p.Cache == nil || t.is.phase != resting {
		return
	}
	for before := range p.tasks.all() {
		if before.is.joined != t.ref {
			continue
		}
		before.is.joined = t.is.joined
		if p.memory.flights[t.is.key] == t.ref {
			p.memory.flights[t.is.key] = before.ref
		}
	}
}

func (p *instance) invalidate(key uint32) {
	p.memory.forget(key)
	for _, id := range p.nodes {
		if id != p.env.ID() {
			p.env.Send(id, invalidate{key})
		}
	}
}

// sharesFetch reports whether a task takes part in a fetch that other requests may wait for. Such a task is not canceled.
func (p *instance) sharesFetch(t *task) bool {
	return p.Cache != nil && p.Cache.SingleFlight && t.is.flags&isWrite == 0 && (t.is.fetches || t.is.phase == resting)
}
