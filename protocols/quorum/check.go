package quorum

import (
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// Properties returns the properties for a run with this configuration:
//
//   - versions never go backwards: a replica never replaces a key's version with an earlier one, or forgets it once it
//     is durable. Only a tombstone may be removed, with Grace, and no value that it deleted may then reappear.
//   - an acknowledged write is on a write quorum: it is durable there or, with Sloppy, in hints for those replicas.
//     With a level by site, the quorum is that of the write's coordinator.
//   - of two versions one wins: if two replicas have different versions, one replaces the other.
//   - no two writes have the same stamp, except with wall clock stamps.
//   - no read is stale, if Fresh reports true: a read finds all writes acknowledged before it began. With Grace,
//     that is still checked for the keys that were never deleted.
//
// It also requires that each enabled mechanism is exercised, since otherwise the run did not test it.
func (c Config) Properties() []sim.Property {
	readsMeetWrites := c.readsMeetWrites()
	c = c.withDefaults()
	collects := c.Grace > 0
	claims := []sim.Property{
		versionsAdvance(collects),
		acknowledgedIsStored(c.system, storage{sloppy: c.Sloppy, grace: c.Grace}),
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
	if readsMeetWrites {
		claims = append(claims, noReadIsStale(collects))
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
	sameForAll := func(int, sim.NodeID) System { return c.Quorums } // whatever the key and the coordinator
	const collects = false                                          // ABD has no tombstones
	claims := []sim.Property{
		versionsAdvance(collects),
		acknowledgedIsStored(sameForAll, storage{}),
		stampsDiffer(),
		noReadIsStale(collects),
		writesAreOrdered(),
		twoWriters(),
	}
	if c.WriteBack {
		claims = append(claims, returnedIsStored(c.Quorums))
	}
	return claims
}

// twoWriters returns the coverage property that a write begins while another write of the same key is in flight. It
// looks at the recent events of the server that took the last step (Touched).
func twoWriters() sim.Property {
	return sim.Property{Name: "two writes of a key at once", Mode: sim.Sometimes, Check: func(v sim.View) error {
		id := v.Touched()
		if id == sim.Nobody {
			return errNotReached
		}
		r := replicaOn(v, id)
		if r == nil || !r.hasRecent(writeBegan) {
			return errNotReached
		}
		for _, ev := range r.recent {
			if ev.what == writeBegan && writersOf(v, ev.key) > 1 {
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

// storage says when a replica counts toward a write quorum without having the write on its own disk. With the zero
// storage, it never does.
type storage struct {
	sloppy bool          // a hint on any disk counts for its replica
	grace  time.Duration // the age at which a tombstone may be missing; 0 means never
}

// acknowledgedIsStored returns the invariant that a write is durable on a write quorum when it is acknowledged.
// systemOf gives the quorum system for a key range and a coordinator.
func acknowledgedIsStored(systemOf func(keyRange int, coordinator sim.NodeID) System, s storage) sim.Property {
	return journalInvariant(ackStoredName, func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, ev *event) error {
			if ev.what != acknowledged {
				return nil
			}
			q := systemOf(r.place(ev.key).keyRange, id)
			return checkOnWriteQuorum(v, r, q, s, ev, id, "acknowledged the write")
		}}
	})
}

// returnedIsStored returns the invariant that the value of an ABD read is durable on a write quorum when the read
// returns. The write-back provides that.
func returnedIsStored(q System) sim.Property {
	return journalInvariant("what a read returns is on a write quorum", func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, ev *event) error {
			if ev.what != returned || len(ev.versions) == 0 {
				return nil
			}
			return checkOnWriteQuorum(v, r, q, storage{}, ev, id, "returned its read")
		}}
	})
}

// checkOnWriteQuorum returns an error unless a write quorum has the versions of event ev, or later ones, on disk. r
// supplies only the ring and the conflict rule. The error begins with the coordinator and its action.
func checkOnWriteQuorum(v sim.View, r *replica, q System, s storage, ev *event, coordinator sim.NodeID, action string) error {
	var have Set
	at := r.place(ev.key)
	for i := range q.Size() {
		id := r.server(at.keyRange, i)
		// Half of the grace period suffices, since the replica's clock may have been set back after it dropped a tombstone.
		mayBeCollected := s.grace > 0 && areExpired(ev.versions, v.Wall(id), max(s.grace/2, 1))
		if mayBeCollected || r.onDisk(v, id, r.page(at), ev) || s.sloppy && r.hintOnDisk(v, id, ev) {
			have = have.With(i)
		}
	}
	if q.Write(have) {
		return nil
	}
	var ids []sim.NodeID
	for i := range q.Size() {
		if have.Has(i) {
			ids = append(ids, r.server(at.keyRange, i))
		}
	}
	return fmt.Errorf("%v %s of %s, %v, which is durable only at %v", coordinator, action, ev.key, ev.versions, ids)
}

// hintOnDisk reports whether any server's disk has the versions of event ev, or later ones, as a hint for owner.
func (r *replica) hintOnDisk(v sim.View, owner sim.NodeID, ev *event) bool {
	for id := range sim.NodeID(r.servers) {
		if r.onDisk(v, id, r.hintPage(owner), ev) {
			return true
		}
	}
	return false
}

// onDisk reports whether page n on the disk of node id has the versions of event ev, or later ones.
func (r *replica) onDisk(v sim.View, id sim.NodeID, n int, ev *event) bool {
	var latest page
	for i := range uint64(keysPerPage) {
		value, _ := v.Durable(id, pageName(n, i))
		if s, ok := value.(saved); ok && s.Sequence > latest.sequence {
			latest.sequence = s.Sequence
			latest.entries = s.Entries
		}
	}
	e := latest.find(ev.key)
	return e != nil && r.subsumes(e.Versions, ev.versions)
}

// query identifies a coordinator's call.
type query struct {
	id, call uint64 // without padding, a map hashes the key in one step
}

// noReadIsStale returns the invariant that a query finds every write that was acknowledged before the query began, or a
// later version. If the store collects tombstones, a deleted key may also be missing.
func noReadIsStale(collects bool) sim.Property {
	p := journalInvariant(noStaleReadName, func() *journalReader {
		acked := map[string][]Version{}       // by key: all acknowledged writes, merged
		ackedAtStart := map[query][]Version{} // for each query in flight: the writes acknowledged when it began
		mayVanish := map[string]bool{}        // the keys that have had a tombstone which may be collected
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, ev *event) error {
			q := query{uint64(id), ev.call}
			switch ev.what {
			case acknowledged:
				acked[ev.key] = rule{vector: r.vector}.merge(acked[ev.key], ev.versions) // the conflict rule without any planted bug
			case writeBegan:
				if collects && slices.ContainsFunc(ev.versions, func(v Version) bool { return v.Deleted }) {
					mayVanish[ev.key] = true
				}
			case queryBegan:
				ackedAtStart[q] = acked[ev.key]
			case queryDone:
				ackedBefore := ackedAtStart[q]
				delete(ackedAtStart, q)
				if !mayVanish[ev.key] && !r.subsumes(ev.versions, ackedBefore) {
					return fmt.Errorf("%v read %s and found %v, but %v was acknowledged before the read began", id, ev.key, ev.versions, ackedBefore)
				}
			}
			return nil
		}}
	})
	p.AtCrashPoint = collects // a crash discards the journal, but the tombstone of a delete may have been sent
	return p
}

// writesAreOrdered checks that a write has a later timestamp than all writes acknowledged before it began. This makes
// ABD's timestamps an order of the operations (Lynch, Distributed Algorithms, lemma 13.16).
func writesAreOrdered() sim.Property {
	return journalInvariant("a write comes after those acknowledged before it", func() *journalReader {
		acked := map[string][]Version{}       // by key: the latest acknowledged write
		ackedAtStart := map[query][]Version{} // for each write in flight: the latest one acknowledged when it began
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, ev *event) error {
			var lastWriteWins rule // without any planted bug
			q := query{uint64(id), ev.call}
			switch ev.what {
			case writeBegan:
				ackedAtStart[q] = acked[ev.key]
			case acknowledged:
				ackedBefore := ackedAtStart[q]
				delete(ackedAtStart, q)
				if lastWriteWins.subsumes(ackedBefore, ev.versions) {
					return fmt.Errorf("%v wrote %s: %v, but %v was acknowledged before it began", id, ev.key, ev.versions, ackedBefore)
				}
				acked[ev.key] = lastWriteWins.merge(acked[ev.key], ev.versions)
			}
			return nil
		}}
	})
}

// stampsDiffer returns the invariant that each stamp or dot of a key is only ever used for one value. It checks every
// version in a page whenever a server changes that page.
func stampsDiffer() sim.Property {
	type write struct {
		key   string
		stamp Stamp
		dot   Dot
	}
	return journalInvariant("no two writes have the same stamp", func() *journalReader {
		values := map[write]string{}
		return &journalReader{onEvent: func(_ sim.View, id sim.NodeID, r *replica, ev *event) error {
			if ev.what != pageChanged {
				return nil
			}
			for _, e := range r.pages[ev.page].entries {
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
	return journalInvariant("of two versions one wins", func() *journalReader {
		return &journalReader{onEvent: func(v sim.View, id sim.NodeID, r *replica, ev *event) error {
			if ev.what != pageChanged || r.isHintPage(ev.page) {
				return nil
			}
			for other := range sim.NodeID(r.servers) {
				peer := replicaOn(v, other)
				if peer == nil || peer == r {
					continue
				}
				if mine, theirs, ok := r.findTie(peer, ev.page); ok {
					return fmt.Errorf("%v has %v and %v has %v: neither wins", id, mine, other, theirs)
				}
			}
			return nil
		}}
	})
}

// findTie looks in a page for a key of which this replica and its peer have different versions, and neither version
// wins. It is for last write wins, under which a key has at most one version.
func (r *replica) findTie(peer *replica, page int) (mine, theirs Entry, ok bool) {
	entries, others := r.pages[page].entries, peer.pages[page].entries
	for i := range entries {
		e := &entries[i]
		var f *Entry
		if i < len(others) && others[i].Key == e.Key { // nearly always, since replicas soon have the same keys
			f = &others[i]
		} else {
			f = peer.pages[page].find(e.Key)
		}
		if f == nil || len(e.Versions) == 0 || len(f.Versions) == 0 || equal(e.Versions, f.Versions) {
			continue
		}
		if !r.wins(e.Versions[0], f.Versions[0]) && !r.wins(f.Versions[0], e.Versions[0]) {
			return *e, *f, true
		}
	}
	return Entry{}, Entry{}, false
}

// replicaHistory is a replica's state as of the previous check.
type replicaHistory struct {
	current, durable [][]Entry            // by page
	collected        map[string][]Version // tombstones that were collected
	order            *writeOrder          // shared by all replicas; nil if the store collects no tombstones
}

// writeOrder numbers the writes of a run in the order in which they began. Their stamps may have another order, since
// clocks differ.
type writeOrder struct {
	numbers map[stamped]int // from 1
	last    int
}

// add numbers a write that has begun.
func (o *writeOrder) add(key string, v Version) {
	o.last++
	o.numbers[stampedOf(key, v)] = o.last
}

// isAfter reports whether the write of v began after that of w.
func (o *writeOrder) isAfter(key string, v, w Version) bool {
	return o.numbers[stampedOf(key, v)] > o.numbers[stampedOf(key, w)]
}

// versionsAdvance returns the invariant that no replica's version of a key ever goes backward. Each change of a page is
// compared with the page before it, and a restarted server with what it had made durable. collects says whether the
// store collects tombstones.
func versionsAdvance(collects bool) sim.Property {
	return journalInvariant(versionsAdvanceName, func() *journalReader {
		var order *writeOrder
		if collects {
			order = &writeOrder{numbers: map[stamped]int{}}
		}
		histories := map[sim.NodeID]*replicaHistory{}
		return &journalReader{
			onStart: func(id sim.NodeID, r *replica) error {
				history := histories[id]
				if history == nil {
					n := r.dataPages()
					history = &replicaHistory{
						current:   make([][]Entry, n),
						durable:   make([][]Entry, n),
						collected: map[string][]Version{},
						order:     order,
					}
					histories[id] = history
				}
				return history.checkRestart(id, r)
			},
			onEvent: func(_ sim.View, id sim.NodeID, r *replica, ev *event) error {
				if ev.what == writeBegan && collects {
					order.add(ev.key, ev.versions[0])
				}
				if ev.what != pageChanged && ev.what != pageDurable {
					return nil
				}
				switch history := histories[id]; {
				case ev.page >= len(history.current): // a page of hints, which are deleted on delivery
				case ev.what == pageChanged:
					return history.checkPage(id, r, ev.page, history.current, false)
				case ev.what == pageDurable:
					history.durable[ev.page] = ev.entries
				}
				return nil
			},
		}
	})
}

// checkRestart compares a server's recovered state with what was durable.
func (p *replicaHistory) checkRestart(id sim.NodeID, r *replica) error {
	for i := range p.current {
		if err := p.checkPage(id, r, i, p.durable, true); err != nil {
			return fmt.Errorf("after a restart %w", err)
		}
		p.current[i] = r.pages[i].entries
		p.durable[i] = r.pages[i].entries
	}
	return nil
}

// checkPage compares page i of a replica with before[i], and then updates before[i]. Every key must have its earlier
// versions or later ones. Only a tombstone may vanish, and no value that it deleted may then return.
func (p *replicaHistory) checkPage(id sim.NodeID, r *replica, i int, before [][]Entry, isRestart bool) error {
	after := &r.pages[i]
	for _, e := range before[i] {
		var have []Version
		if f := after.find(e.Key); f != nil {
			have = f.Versions
		}
		switch {
		case r.subsumes(have, e.Versions):
		case p.order != nil && len(have) == 0 && allDeleted(e.Versions):
			p.collected[e.Key] = r.merge(p.collected[e.Key], e.Versions)
		case isRestart && r.subsumes(p.collected[e.Key], e.Versions): // a write with the collection reached the disk
		default:
			return fmt.Errorf("%v has %v for key %s, but had %v before", id, have, e.Key, e.Versions)
		}
	}
	for _, e := range after.entries {
		if len(p.collected) > 0 && p.isResurrected(r, e) {
			return fmt.Errorf("%v has %v for key %s, which was deleted by %v", id, e.Versions, e.Key, p.collected[e.Key])
		}
	}
	before[i] = after.entries
	return nil
}

// isResurrected reports whether an entry has a value that a collected tombstone had deleted. A put that is concurrent
// with the tombstone is a new value. So is a put that began after the delete, even if a slow clock stamped it earlier.
func (p *replicaHistory) isResurrected(r *replica, e Entry) bool {
	for _, tombstone := range p.collected[e.Key] {
		for _, v := range e.Versions {
			loses := r.subsumes([]Version{tombstone}, []Version{v})
			if !v.Deleted && loses && !p.order.isAfter(e.Key, v, tombstone) {
				return true
			}
		}
	}
	return false
}
