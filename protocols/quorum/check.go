package quorum

import (
	"fmt"

	"lightcone/sim"
)

// Properties returns the properties for a run with this configuration:
//
//   - versions never go backwards: a replica never replaces a key's version with an earlier one, or forgets it once it
//     is durable. Only a tombstone may be removed, and nothing older may then reappear.
//   - an acknowledged write is on a write quorum: it is durable there or, with Sloppy, in hints for those replicas.
//     With a level by site, the quorum is that of the write's coordinator.
//   - of two versions one wins: if two replicas have different versions, one replaces the other.
//   - no two writes have the same stamp, except with wall clock stamps.
//   - no read is stale, if Fresh reports true: a read finds all writes acknowledged before it began.
//
// It also requires that each enabled mechanism is exercised, since otherwise the run did not test it.
func (c Config) Properties() []sim.Property {
	fresh := c.Fresh()
	c = c.withDefaults()
	claims := []sim.Property{
		versionsAdvance(),
		acknowledgedIsStored(c.system, c.Sloppy),
		twoWriters(),
	}
	if c.Versions == Vector {
		claims = append(claims, sometimes("siblings are seen", siblings))
	} else {
		claims = append(claims, oneWins())
	}
	if c.Versions != Wall {
		claims = append(claims, stampsDiffer())
	}
	if fresh {
		claims = append(claims, noReadIsStale())
	}
	if c.Repair {
		claims = append(claims, sometimes("a read repairs a replica", repaired))
	}
	if c.HandOff > 0 {
		claims = append(claims, sometimes("a hint is delivered", handedOff))
	}
	if c.SyncEvery > 0 {
		claims = append(claims, sometimes("anti-entropy mends a replica", mended))
	}
	return claims
}

// Properties returns the properties for a run with this configuration. In addition to those of Config.Properties, a
// write must have a later timestamp than writes acknowledged before it began. With the write-back, the value that a
// read returns must be on a write quorum, so that no later read finds an older one.
func (c ABDConfig) Properties() []sim.Property {
	c = c.withDefaults()
	claims := []sim.Property{
		versionsAdvance(),
		acknowledgedIsStored(func(int, sim.NodeID) System { return c.Quorums }, false),
		stampsDiffer(),
		noReadIsStale(),
		writesAreOrdered(),
		twoWriters(),
	}
	if c.WriteBack {
		claims = append(claims, returnedIsStored(c.Quorums))
	}
	return claims
}

// twoWriters returns the coverage property that a write begins while another write of the same key is in flight.
func twoWriters() sim.Property {
	return sim.Property{Name: "two writes of a key at once", Mode: sim.Sometimes, Check: func(v sim.View) error {
		id := v.Touched()
		if id == sim.Nobody || replicaOn(v, id) == nil {
			return errNotReached
		}
		for _, h := range replicaOn(v, id).recent {
			if h.what == writeBegan && writersOf(v, h.key) > 1 {
				return nil
			}
		}
		return errNotReached
	}}
}

// writersOf returns the number of writes to a key that the running servers are coordinating.
func writersOf(v sim.View, key string) int {
	n := 0
	for id := range sim.NodeID(v.Nodes()) {
		if s, ok := v.Process(id).(server); ok {
			n += s.writers(key)
		}
	}
	return n
}

// acknowledgedIsStored returns the invariant that a write is durable on a write quorum when it is acknowledged.
// systemOf gives the quorum system for a key range and a coordinator. With sloppy, a hint counts for its replica.
func acknowledgedIsStored(systemOf func(span int, coordinator sim.NodeID) System, sloppy bool) sim.Property {
	return always("an acknowledged write is on a write quorum", func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, h *event) error {
			if h.what != acknowledged {
				return nil
			}
			q := systemOf(r.place(h.key).span, id)
			return checkOnWriteQuorum(v, r, q, sloppy, h, id, "acknowledged the write")
		}}
	})
}

// returnedIsStored returns the invariant that the value of an ABD read is durable on a write quorum when the read
// returns. The write-back provides that.
func returnedIsStored(q System) sim.Property {
	return always("what a read returns is on a write quorum", func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, h *event) error {
			if h.what != returned || len(h.versions) == 0 {
				return nil
			}
			return checkOnWriteQuorum(v, r, q, false, h, id, "returned its read")
		}}
	})
}

// checkOnWriteQuorum returns an error unless a write quorum has the versions of event h, or later ones, on disk. With
// sloppy, a hint on any disk counts for its replica. The error begins with the coordinator (who) and its action (did).
func checkOnWriteQuorum(v sim.View, r *replica, q System, sloppy bool, h *event, who sim.NodeID, did string) error {
	var have Set
	at := r.place(h.key)
	for i := range q.Size() {
		id := r.server(at.span, i)
		if r.onDisk(v, id, r.page(at), h) || sloppy && r.hintOnDisk(v, id, h) {
			have = have.With(i)
		}
	}
	if q.Write(have) {
		return nil
	}
	var ids []sim.NodeID
	for i := range q.Size() {
		if have.Has(i) {
			ids = append(ids, r.server(at.span, i))
		}
	}
	return fmt.Errorf("%v %s of %s, %v, which is durable only at %v", who, did, h.key, h.versions, ids)
}

// hintOnDisk reports whether any server's disk has the versions of event h, or later ones, as a hint for owner.
func (r *replica) hintOnDisk(v sim.View, owner sim.NodeID, h *event) bool {
	for id := range sim.NodeID(r.servers) {
		if r.onDisk(v, id, r.hintPage(owner), h) {
			return true
		}
	}
	return false
}

// onDisk reports whether page n on a node's disk has the versions of event h, or later ones. A deleted key may be
// missing entirely because its tombstone was collected.
func (r *replica) onDisk(v sim.View, id sim.NodeID, n int, h *event) bool {
	var latest saved
	for i := range uint64(2) { // the page alternates between two disk keys
		value, _ := v.Durable(id, pageName(n, i))
		if s, ok := value.(saved); ok && s.Sequence > latest.Sequence {
			latest = s
		}
	}
	p := page{entries: latest.Entries}
	e := p.find(h.key)
	if e == nil {
		isHintPage := n >= r.ranges*r.leaves
		return !isHintPage && allDeleted(h.versions)
	}
	return r.atLeast(e.Versions, h.versions)
}

// query identifies a coordinator's call.
type query struct {
	id   sim.NodeID
	call uint64
}

// noReadIsStale returns the invariant that a query finds every write that was acknowledged before the query began, or a
// later version. A deleted key may also be missing, because its tombstone was collected.
func noReadIsStale() sim.Property {
	return always("no read is stale", func() *journalReader {
		last := map[string][]Version{}  // by key: all acknowledged writes, merged
		floors := map[query][]Version{} // for each query in flight: the writes acknowledged when it began
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, h *event) error {
			q := query{id, h.call}
			switch h.what {
			case acknowledged:
				last[h.key] = rule{vector: r.vector}.merge(last[h.key], h.versions)
			case queryBegan:
				floors[q] = last[h.key]
			case queryDone:
				floor := floors[q]
				delete(floors, q)
				isCollected := len(h.versions) == 0 && allDeleted(floor)
				if !r.atLeast(h.versions, floor) && !isCollected {
					return fmt.Errorf("%v read %s and found %v, but %v was acknowledged before the read began", id, h.key, h.versions, floor)
				}
			}
			return nil
		}}
	})
}

// writesAreOrdered checks that a write has a later timestamp than all writes acknowledged before it began. This makes
// ABD's timestamps an order of the operations (Lynch, Distributed Algorithms, lemma 13.16).
func writesAreOrdered() sim.Property {
	return always("a write comes after those acknowledged before it", func() *journalReader {
		last := map[string][]Version{}  // by key: the latest acknowledged write
		floors := map[query][]Version{} // for each write in flight: the latest one acknowledged when it began
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, h *event) error {
			var lastWriteWins rule // without any planted bug
			q := query{id, h.call}
			switch h.what {
			case writeBegan:
				floors[q] = last[h.key]
			case acknowledged:
				floor := floors[q]
				delete(floors, q)
				if lastWriteWins.atLeast(floor, h.versions) {
					return fmt.Errorf("%v wrote %s: %v, but %v was acknowledged before it began", id, h.key, h.versions, floor)
				}
				last[h.key] = lastWriteWins.merge(last[h.key], h.versions)
			}
			return nil
		}}
	})
}

// stampsDiffer checks that each stamp or dot of a key is only ever used for one value.
func stampsDiffer() sim.Property {
	type write struct {
		key   string
		stamp Stamp
		dot   Dot
	}
	return always("no two writes have the same stamp", func() *journalReader {
		values := map[write]string{}
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, h *event) error {
			if h.what != pageChanged {
				return nil
			}
			for _, e := range r.pages[h.page].entries {
				for _, v := range e.Versions {
					w := write{e.Key, v.Stamp, v.Dot}
					if r.vector { // the dot alone must identify the write
						w.stamp = Stamp{}
					}
					if old, ok := values[w]; ok && old != v.Value {
						return fmt.Errorf("%v has %s: %v, but %q had that stamp before", id, e.Key, v, old)
					}
					values[w] = v.Value
				}
			}
			return nil
		}}
	})
}

// oneWins returns the invariant that, of two different versions of a key on two servers, one wins over the other.
// Otherwise those replicas would never converge.
func oneWins() sim.Property {
	return always("of two versions one wins", func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, h *event) error {
			if h.what != pageChanged || h.page >= r.ranges*r.leaves { // the later pages hold hints
				return nil
			}
			for other := range sim.NodeID(r.servers) {
				o := replicaOn(v, other)
				if o == nil || o == r {
					continue
				}
				for _, e := range r.pages[h.page].entries {
					f := o.pages[h.page].find(e.Key)
					if f == nil || len(e.Versions) == 0 || len(f.Versions) == 0 || equal(e.Versions, f.Versions) {
						continue
					}
					if !r.wins(e.Versions[0], f.Versions[0]) && !r.wins(f.Versions[0], e.Versions[0]) {
						return fmt.Errorf("%v has %v and %v has %v: neither wins", id, e, other, *f)
					}
				}
			}
			return nil
		}}
	})
}

// replicaHistory is a replica's state as of the previous check.
type replicaHistory struct {
	now, durable [][]Entry            // by page
	collected    map[string][]Version // tombstones that were collected
}

// versionsAdvance returns the invariant that no replica's version of a key ever goes backward. Each change of a page is
// compared with the page before it, and a restarted server with what it had made durable.
func versionsAdvance() sim.Property {
	return always("versions never go backwards", func() *journalReader {
		pasts := map[sim.NodeID]*replicaHistory{}
		return &journalReader{
			onStart: func(id sim.NodeID, r *replica) error {
				p := pasts[id]
				if p == nil {
					n := r.ranges * r.leaves
					p = &replicaHistory{
						now:       make([][]Entry, n),
						durable:   make([][]Entry, n),
						collected: map[string][]Version{},
					}
					pasts[id] = p
				}
				return p.checkRestart(id, r)
			},
			onEvent: func(_ sim.View, id sim.NodeID, r *replica, h *event) error {
				p := pasts[id]
				switch {
				case h.page >= len(p.now): // a page of hints, which are deleted on delivery
				case h.what == pageChanged:
					return p.checkPage(id, r, h.page, p.now)
				case h.what == pageDurable:
					p.durable[h.page] = h.entries
				}
				return nil
			},
		}
	})
}

// checkRestart compares a server's recovered state with what was durable.
func (p *replicaHistory) checkRestart(id sim.NodeID, r *replica) error {
	for i := range p.now {
		if err := p.checkPage(id, r, i, p.durable); err != nil {
			return fmt.Errorf("after a restart %w", err)
		}
		p.now[i] = r.pages[i].entries
		p.durable[i] = r.pages[i].entries
	}
	return nil
}

// checkPage compares page i of a replica with before[i], and then updates before[i]. Every key must have its earlier
// versions or later ones. Only a tombstone may vanish, and no older version may then return.
func (p *replicaHistory) checkPage(id sim.NodeID, r *replica, i int, before [][]Entry) error {
	new := &r.pages[i]
	for _, e := range before[i] {
		var have []Version
		if f := new.find(e.Key); f != nil {
			have = f.Versions
		}
		switch {
		case r.atLeast(have, e.Versions):
		case len(have) == 0 && allDeleted(e.Versions):
			p.collected[e.Key] = e.Versions
		default:
			return fmt.Errorf("%v has %v for key %s, but had %v before", id, have, e.Key, e.Versions)
		}
	}
	for _, e := range new.entries {
		if len(e.Versions) > 0 && !r.atLeast(e.Versions, p.collected[e.Key]) {
			return fmt.Errorf("%v has %v for key %s, which was deleted by %v", id, e.Versions, e.Key, p.collected[e.Key])
		}
	}
	before[i] = new.entries
	return nil
}
