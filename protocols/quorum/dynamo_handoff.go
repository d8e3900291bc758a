package quorum

import (
	"slices"
	"time"

	"lightcone/sim"
)

// onHandOffTimeout stops waiting for the replicas that have not responded, and uses the next servers in the preference
// list as stand-ins (Dynamo, section 4.6). If no server is left, or stand-ins do not count toward the quorum, the
// coordinator stores the write as a hint itself.
func (p *Dynamo) onHandOffTimeout(env *sim.Env, id uint64) {
	c := p.calls.find(id)
	if c == nil || c.answered && !c.writing { // the call has ended, or is a read that already has its quorum
		return
	}
	// The version's stamp or dot is not durable yet, so another write could get it after a crash. No stand-in or hint may
	// have it before then (TestNobodyHearsOfAStampThatCanBeForgotten).
	if c.writing && p.isAwaitingDisk(c) {
		c.handOff = env.After(p.cfg.HandOff, handOff{c.id})
		return
	}
	for i := range p.cfg.Quorums.Size() {
		if c.asked.Has(i) && !c.got.Has(i) { // contacted, but silent
			p.useStandIn(env, c, i)
		}
	}
	if p.cfg.Sloppy { // the stand-ins may be silent too
		c.handOff = env.After(p.cfg.HandOff, handOff{c.id})
	}
}

// isAwaitingDisk reports whether the batch of disk writes with a call's stamp has not started yet, or is still in
// flight.
func (p *Dynamo) isAwaitingDisk(c *call) bool {
	return c.batch > p.batch || c.batch == p.batch && p.flushing
}

// standIn is a server that a call has asked in place of a replica. It counts for at most one replica, so a sloppy quorum
// consists of distinct servers.
type standIn struct {
	server   sim.NodeID
	position int  // of the replica
	counts   bool // the call counts its response for the replica
}

// credit records which server counts for the replica at a position: the first to respond, until the replica itself
// does. It must be called before the response is added to got. It reports whether the replica has replaced a stand-in.
func (c *call) credit(from, replica sim.NodeID, position int) (replacesStandIn bool) {
	for i := range c.standIns {
		switch s := &c.standIns[i]; {
		case s.position != position:
		case from == replica && s.counts:
			s.counts = false
			return true
		case from == s.server && !c.got.Has(position):
			s.counts = true
		}
	}
	return false
}

// useStandIn sends a call's request for the silent replica at a position to a stand-in. If there is none, or the quorum
// is not sloppy, the coordinator keeps a write as a hint for the replica.
func (p *Dynamo) useStandIn(env *sim.Env, c *call, position int) {
	replica := p.server(c.keyRange(), position)
	to, ok := p.assignStandIn(c, position)
	switch {
	case ok && c.writing:
		env.Send(to, Write{c.id, c.op.Key, c.versions, replica})
	case ok:
		env.Send(to, Read{c.id, c.op.Key, replica})
	case c.writing && replica != p.id && !c.hinted.Has(position):
		c.hinted = c.hinted.With(position) // the call may outlast the hint's delivery, and must not store it again
		if p.store(p.hintPage(replica), c.op.Key, c.versions) {
			p.HintsKept++
		}
	}
}

// assignStandIn picks a stand-in for the replica at a position: the next unused server in the preference list. If none
// is left and the call still lacks its quorum, it takes a stand-in that is no longer needed. Otherwise replicas that
// are merely slow would use up the stand-ins of one that is down.
func (p *Dynamo) assignStandIn(c *call, position int) (server sim.NodeID, ok bool) {
	if !p.cfg.Sloppy {
		return sim.Nobody, false
	}
	if next := p.replicas + len(c.standIns); next < p.servers {
		server = p.server(c.keyRange(), next)
		c.standIns = append(c.standIns, standIn{server: server, position: position})
		return server, true
	}
	spare := slices.IndexFunc(c.standIns, func(s standIn) bool { return c.got.Has(s.position) && !s.counts })
	if spare < 0 || c.answered {
		return sim.Nobody, false
	}
	c.standIns[spare].position = position
	return c.standIns[spare].server, true
}

// onHandoff stores a delivered hint. It replies only once the hint is durable, because the sender then deletes its
// copy.
func (p *Dynamo) onHandoff(env *sim.Env, from sim.NodeID, m Handoff) {
	p.observeStamps(m.Versions)
	page := p.pageOf(m.Key)
	p.store(page, m.Key, p.unlessExpired(env, m.Key, m.Versions))
	p.sendWhenDurable(env, page, from, HandoffReply(m))
}

// onHandoffReply handles a replica's acknowledgment of a hint, and sends the replica further hints. It deletes the
// hint, unless a newer version has joined it since it was sent: the replica does not have that version yet.
func (p *Dynamo) onHandoffReply(env *sim.Env, from sim.NodeID, m HandoffReply) {
	p.continueReplay(env, from, m.Key)
	have := p.hinted(m.Key, from)
	if len(have) == 0 || !p.subsumes(m.Versions, have) {
		return
	}
	p.HintsDelivered++
	p.record(event{what: handedOff})
	p.setVersions(p.hintPage(from), m.Key, nil) // delete the hint
}

// hintsPerOffer is the number of hints that probe whether a server is back. It is also the smallest window of a replay.
const hintsPerOffer = 16

// replay is one pass, in key order, over the hints for a server that has more of them than an offer holds. The server's
// acknowledgments drive the pass. A hint that is lost, or stored behind the pass, waits for the next one. The zero
// replay sends nothing.
type replay struct {
	last     string        // the last key sent
	window   int           // how many hints may be in flight
	inFlight []sentHint    // in the order sent, without those of the offer
	fastest  time.Duration // the shortest round trip of a hint, taken as that of an idle link; 0 if unknown
	heard    sim.Local     // when the latest acknowledgment arrived
}

// sentHint is a hint that awaits its acknowledgment.
type sentHint struct {
	key string
	at  sim.Local
}

// offerHints runs every HintEvery. It sends each server its first hints, to find out whether the server is back. If
// there are more, it prepares a replay: a pass over the remaining hints in key order, with a sliding window that the
// server's acknowledgments advance.
func (p *Dynamo) offerHints(env *sim.Env) {
	for to := range sim.NodeID(p.servers) {
		r := &p.replays[to]
		if len(r.inFlight) > 0 && env.Now().Sub(r.heard) < p.cfg.Timeout { // a replay is making progress
			continue
		}
		*r = replay{}
		hints := p.pages[p.hintPage(to)].entries
		if len(hints) > hintsPerOffer {
			hints = hints[:hintsPerOffer]
			*r = replay{last: hints[hintsPerOffer-1].Key, window: hintsPerOffer}
		}
		for _, e := range hints {
			env.Send(to, Handoff(e))
		}
	}
	env.After(p.cfg.HintEvery, offer{})
}

// continueReplay sends a server its next hints in key order, as many as the sliding window allows, now that the server
// has acknowledged the hint for a key.
func (p *Dynamo) continueReplay(env *sim.Env, to sim.NodeID, key string) {
	r := &p.replays[to]
	if r.window == 0 { // no replay is prepared
		return
	}
	// Client requests share the link. If they queued for as long as HandOff, the replay would itself cause hints, so the
	// window aims at a quarter of that delay.
	r.acknowledge(key, env.Now(), p.cfg.HandOff/4)

	hints := &p.pages[p.hintPage(to)]
	next, found := hints.index(r.last) // resume after the last key that was sent
	if found {
		next++
	}
	for _, e := range hints.entries[next:] {
		if len(r.inFlight) >= r.window {
			break
		}
		r.last = e.Key
		r.inFlight = append(r.inFlight, sentHint{e.Key, env.Now()})
		env.Send(to, Handoff(e))
	}
}

// acknowledge frees a hint's place in the window. The window grows if the hint queued for no longer than the target,
// and shrinks otherwise, as in delay-based congestion control for background traffic (LEDBAT, RFC 6817).
func (r *replay) acknowledge(key string, now sim.Local, target time.Duration) {
	r.heard = now
	i := slices.IndexFunc(r.inFlight, func(h sentHint) bool { return h.key == key })
	if i < 0 { // a duplicate, or one of the first hints, which probe whether the server is back
		return // a probe may have been repeated, so its round trip is unknown
	}
	roundTrip := now.Sub(r.inFlight[i].at)
	r.inFlight = slices.Delete(r.inFlight, i, i+1)
	if r.fastest == 0 || roundTrip < r.fastest {
		r.fastest = roundTrip
	}
	if roundTrip-r.fastest <= target { // the excess over the fastest round trip is time spent in queues
		r.window++
	} else {
		r.window = max(r.window-1, hintsPerOffer)
	}
}
