package quorum

import (
	"slices"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// begunFor returns the record of started writes that lists those of a key. The record shares a disk write with the last
// hybrid stamp, or with the key's dot counter, so it never outlives what keeps its versions unique. It costs no disk
// write of its own. With wall clock stamps, it is therefore durable only once this server has stored the write too.
func (p *Dynamo) begunFor(key string) *begun {
	if p.cfg.Versions == Hybrid {
		return &p.issue.begun
	}
	return &p.pages[p.pageOf(key)].begun
}

// answerRetry handles a write that this server has started before. It returns false if the write must be executed as a
// new one. A second execution gets a new stamp, and could undo a later write, so a retry gets the outcome of the first
// execution, or stores its version again.
func (p *Dynamo) answerRetry(env *sim.Env, client sim.NodeID, m kv.Request) (isHandled bool) {
	record := p.begunFor(m.Op.Key)
	w, isListed := record.lookup(client, m.ID)
	mayBeInFlight := isListed || m.Op.Kind == kv.Delete // a delete is listed only after its read phase
	switch {
	case w.Acknowledged:
		env.Send(client, w.reply())
	case mayBeInFlight && p.isInFlight(client, m.ID): // the first copy will be answered
	case !isListed:
		return record.has(client, m.ID) // if so, its client has ended it long ago
	case p.isTooOldToResend(env, w.Versions[0]):
		return false
	default:
		c := p.newCall(env, client, m)
		c.versions = w.Versions
		c.result.Found = w.Found
		p.enterWritePhase(env, c)
		p.sendWrites(env, c)
	}
	return true
}

// isInFlight reports whether a client is still to get this server's reply to a request.
func (p *Dynamo) isInFlight(client sim.NodeID, request uint64) bool {
	return slices.ContainsFunc(p.calls.open, func(c *call) bool {
		return c.client == client && c.request == request && !c.answered
	})
}

// isTooOldToResend reports whether a version might arrive after the tombstone of a later delete is collected, and so
// bring back a deleted value. Half of Grace is left for its delivery.
func (p *Dynamo) isTooOldToResend(env *sim.Env, v Version) bool {
	return p.cfg.Grace > 0 && env.Wall().Sub(v.Stamp.Time) > maxResendAge(p.cfg.Grace)
}

// maxResendAge returns the age up to which a retry keeps its version.
func maxResendAge(grace time.Duration) time.Duration { return grace / 2 }
