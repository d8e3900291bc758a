package services

import (
	"math"
	"time"

	"lightcone/sim"
)

// user is the state of a client. After a crash, a user restarts its workload.
type user struct {
	asks  Workload
	draws sim.Rand // used only for the workload, so that retries and balancers do not change the operations
	n     uint64   // operations generated so far
	next  Ask
	more  bool      // next is valid
	zero  sim.Local // when the run began

	following *following // write-only statistics; nil before the end of the run
}

func (p *instance) beginAsking() {
	u := &p.user
	u.asks, u.draws, u.zero = p.model.system.Users.Asks[p.number], sim.NewRand(p.env.Rand().Uint64()), p.now
	if users := &p.model.system.Users; len(users.Surges) > 0 || users.Curve != nil || users.Start > 0 {
		if name, zero := p.stored("zero", 0); p.env.Incarnation() == 0 {
			p.env.Persist(name, uint64(u.zero))
		} else {
			u.zero = sim.Local(zero)
		}
	}
	u.next, u.more = u.asks.Next(0, &u.draws)
	p.awaitNext()
}

func (p *instance) awaitNext() {
	u, users := &p.user, &p.model.system.Users
	if !u.more {
		return
	}
	elapsed := p.now.Sub(u.zero)
	from := max(elapsed, users.Start)
	var wait time.Duration
	if users.Curve != nil {
		wait = users.Curve.Stretch(from, u.next.Wait)
	} else {
		wait = surged(users.Surges, from, u.next.Wait)
	}
	untilStart := from - elapsed
	p.env.After(untilStart+min(wait, math.MaxInt64-untilStart), alarm{kind: askDue})
}

// surged returns the actual length of a wait that starts at now, taking surges into account.
func surged(surges []Surge, now, wait time.Duration) time.Duration {
	at := now
	for _, s := range surges {
		if at+wait <= s.At {
			break
		}
		from := max(at, s.At)
		if lasts := s.At + s.For - from; lasts > 0 {
			wait -= from - at
			if takes := rounded(float64(wait) / s.Factor); takes <= lasts {
				return from + takes - now
			}
			at, wait = from+lasts, wait-rounded(float64(float64(lasts)*s.Factor))
		}
	}
	return at + wait - now
}

func (p *instance) onAskDue() {
	u := &p.user
	what := errand{token: u.draws.Uint64(), key: u.next.Key}
	if u.next.Write {
		what.flags = isWrite
	}
	entry := p.entryFor(what.token)
	if entry.Urgent {
		what.flags |= isUrgent
	}
	u.n++
	u.next, u.more = u.asks.Next(u.n, &u.draws)
	if u.next.Open {
		p.awaitNext()
	}
	c := p.newCall(entry, what, nil)
	p.recorder.asked(&c.is)
	p.start(c)
}

// entryFor chooses the entry of an operation.
func (p *instance) entryFor(token uint64) *edge {
	last := len(p.edges) - 1
	if last > 0 {
		u := uniform(token, p.edges[0].salt)
		for _, e := range p.edges[:last] {
			if u -= e.chance; u < 0 {
				return e
			}
		}
	}
	return p.edges[last]
}

// told handles the end of an operation.
func (p *instance) told(c *callState, r result) {
	r = p.fallBack(c, r)
	p.recorder.told(c, r)
	if c.stamps.followed {
		p.user.following.told(c, r)
	}
	if !p.user.next.Open && p.links[0].inFlight == 0 {
		p.awaitNext()
	}
}
