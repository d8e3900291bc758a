package quorum

import (
	"time"

	"lightcone/sim"
)

// A coordinator with many open operations, as after a pause, has queued more requests than its links carry in one resend
// interval. Resending them by the timer would keep the links full for good. It therefore resends only what seems lost.

// backlogSize is the number of open operations above which a late response is no sign of a loss.
const backlogSize = 16

// The phases of an operation, as values of operation.storing.
const (
	queryPhase = false
	storePhase = true
)

// The copies of a request, as values of operation.resent.
const (
	firstCopy  = false
	resentCopy = true
)

// link is what a coordinator with a backlog knows about one server.
type link struct {
	heard    sim.Local // when its latest response arrived
	answered sim.Local // when the latest of the requests that it has responded to was sent
}

// hasBacklog reports whether so many operations are open that a late response is no sign of a loss.
func (p *ABD) hasBacklog() bool { return len(p.calls.open) > backlogSize }

// noteRequestsSent records when an operation's requests are sent, and whether they are resent (again). Without a
// backlog, the server keeps no times, so that a model check sees no more states.
func (p *ABD) noteRequestsSent(env *sim.Env, o *operation, again bool) {
	if p.hasBacklog() {
		o.asked = env.Now()
		o.resent = again
	}
}

// noteResponse records when a server last responded (heard), and the send time of the latest request that it has
// answered. storing says whether the response is to the call's store phase or to its query. Only a coordinator with a
// backlog of many open operations keeps these times, to tell queued requests from lost ones.
func (p *ABD) noteResponse(env *sim.Env, from sim.NodeID, call uint64, storing bool) {
	if !p.hasBacklog() {
		return
	}
	if p.links == nil {
		p.links = make([]link, p.servers)
	}
	l := &p.links[from]
	l.heard = env.Now()
	// The response to a resent request may belong to either copy, so its send time is unknown (as in Karn's algorithm).
	if o := p.calls.find(call); o != nil && o.storing == storing && !o.resent {
		l.answered = max(l.answered, o.asked)
	}
}

// stillQueued returns the servers to which an operation's request is probably still queued, and not lost. Such a server
// has responded within the interval, but not yet to any request that was sent after this one. Without a backlog of many
// open operations, the set is empty.
func (p *ABD) stillQueued(env *sim.Env, o *operation, interval time.Duration) (servers Set) {
	if !p.hasBacklog() {
		return 0
	}
	for i, l := range p.links {
		isResponding := env.Now().Sub(l.heard) < interval
		answeredLaterRequest := l.answered > o.asked
		if isResponding && !answeredLaterRequest {
			servers = servers.With(i)
		}
	}
	return servers
}
