package services

import (
	"time"

	"lightcone/sim"
)

// The Free balancer models workers that pull their work, so a worker that is down or busy gets none. Shards that
// consume a message queue also pull their work, each from its own list of held calls.

// inquiry asks whether an instance still has a request. The instance replies only if it does not.
type inquiry struct{ attempt ref }

func (inquiry) String() string { return "still at it?" }

// A caller polls an instance that is down or overdue while it has work for that instance. The polling interval doubles
// from firstPoll up to lastPoll.
const (
	firstPoll = 10 * time.Millisecond
	lastPoll  = time.Second
)

func (p *instance) hold(o *pool, c *call) {
	lane := &o.held[0]
	if o.to.Balancer == Hash {
		lane = &o.held[o.owner(o.usable, c.is.key)-o.to.nodes[0]]
	}
	lane.push(c.ref)
	p.held++
	c.is.held = true
	if c.is.deadline != never && c.is.open == 0 {
		c.is.timer = p.env.After(c.is.deadline.Sub(p.now), c.tag)
	}
}

// sendHeld sends the oldest held calls to free instances and reports whether it sent any.
func (p *instance) sendHeld() (some bool) {
	for i := range p.pools {
		for j := range p.pools[i].held {
			for lane := &p.pools[i].held[j]; lane.n > 0 && p.offer(p.calls.find(*lane.at(0))); some = true {
				lane.first()
				p.held--
			}
		}
	}
	return some
}

// offer sends a call if an instance is free, and reports whether the call has stopped waiting.
func (p *instance) offer(c *call) bool {
	if c == nil || !c.is.held {
		return true
	}
	if p.orphaned(c) {
		p.end(c, c.is.edge.failure(CallFailed))
		return true
	}
	o := &p.pools[c.is.edge.pool]
	to, missing := sim.Nobody, false
	if c.is.edge.Avoid && c.is.attempts != nil { // waiting for an untried instance, which may be down, would block the calls behind
		to, _ = p.freest(o, c, untried(o.usable, c))
	}
	if to == sim.Nobody {
		to, missing = p.freest(o, c, o.usable)
	}
	if to == sim.Nobody {
		if (missing || o.overdue > 0) && !o.polling {
			o.polling, o.pause = true, min(max(2*o.pause, firstPoll), lastPoll)
			p.env.After(o.pause, alarm{pollDue, uint32(c.is.edge.pool)})
		}
		return false
	}
	c.is.held, o.pause = false, 0
	p.stop(&c.is.timer)
	p.send(c, to)
	return true
}

// freest returns the instance with the most free workers, rotating among ties, or Nobody. It also reports whether an
// instance is down.
func (p *instance) freest(o *pool, c *call, among []sim.NodeID) (best sim.NodeID, missing bool) {
	best = sim.Nobody
	if o.to.Balancer == Hash {
		among = []sim.NodeID{o.owner(among, c.is.key)}
	}
	least, n, from := int32(o.to.Workers), len(among), o.turn+1
	for i := 0; i < n && least > 0; i++ {
		switch id := among[(from+i)%n]; {
		case *o.count(id) >= least, c.is.open > 0 && id == c.is.last && n > 1:
		case !o.to.Silent && p.env.Failed(id):
			missing = true
		default:
			best, least, o.turn = id, *o.count(id), (from+i)%n
		}
	}
	return best, missing
}

func (p *instance) onPollDue(o *pool) {
	o.polling = false
	for a := range p.attempts.all() {
		if a.is.overdue && a.is.edge.to == o.to {
			p.env.Send(a.is.to, inquiry{a.ref})
		}
	}
}

// sender identifies the attempt that a task came from.
type sender struct {
	caller  sim.NodeID
	attempt ref
}

// onInquiry answers an inquiry. An overloaded instance gets one inquiry for each of its tasks, so it indexes the tasks
// once for the whole round of inquiries.
func (p *instance) onInquiry(from sim.NodeID, m inquiry) {
	if p.senders == nil {
		p.senders = map[sender]bool{}
		for t := range p.tasks.all() {
			p.senders[sender{t.is.caller, t.is.attempt}] = true
		}
	}
	if p.senders[sender{from, m.attempt}] {
		return
	}
	p.env.SendWords(from, replyWords(m.attempt, result{outcome: TimedOut}))
}
