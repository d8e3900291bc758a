package meter

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// maxUnanswered is the number of consecutive unanswered client attempts after which the service counts as down. Even if
// a third of the messages in each direction are lost, that many attempts fail by chance only once in 100 million times.
const maxUnanswered = 64

// These constants let fewer than maxUnanswered attempts show that the service is down, when an attempt is very unlikely
// to fail by chance. This matters because clients with long timeouts make few attempts.
const (
	byChance = 1e-8  // acceptable probability that a working service leaves all attempts unanswered
	unlucky  = 0.002 // share of attempts assumed to fail for unforeseen reasons
	hops     = 8     // messages that a response may need, going through a follower and a quorum
)

// asking tracks the clients' attempts since the last response to any of them.
type asking struct {
	clients            []clientCounts // at the last poll
	answer             sim.Time       // time of the last response
	owed               sim.Time       // since when a response has been due: the latest of answer and the last times that none was required or requested
	unansweredAttempts int            // attempts since then by clients that can reach the servers
	manySince          sim.Time       // when unansweredAttempts reached maxUnanswered
	waiter             *kv.Client     // a client that could be served and was waiting at the last poll; nil if there was none
	rounds             int            // polls that saw such attempts, long after the last fault
}

type clientCounts struct{ attempts, answers int }

// excuse resets the count of unanswered attempts, because the service was not required to respond before now.
func (a *asking) excuse(now sim.Time) { a.owed, a.unansweredAttempts, a.rounds = now, 0, 0 }

// ask counts the attempts since the last poll by clients that could be served, and reports whether any client got a
// response.
func (p *Progress) ask(v sim.View) (answered bool) {
	clients := v.Nodes() - p.servers
	if p.clients == nil {
		p.clients = make([]clientCounts, clients)
	}
	tried := 0
	wasIdle := p.waiter == nil
	p.waiter = nil
	for i := range clients {
		c, ok := clientOf(v, sim.NodeID(p.servers+i))
		if !ok {
			p.clients[i] = clientCounts{}
			continue
		}
		now, before := clientCounts{c.Counts.Attempts, c.Counts.OK + c.Counts.TooLate}, p.clients[i]
		p.clients[i] = now
		answered = answered || now.answers > before.answers
		asks := isWaiting(c)
		if (now.attempts > before.attempts || asks && p.waiter == nil) && p.lucky(v, i) > 0 {
			tried += max(0, now.attempts-before.attempts)
			if asks && p.waiter == nil {
				p.waiter = c
			}
		}
	}
	if answered {
		p.answer = v.Now()
		p.excuse(p.answer)
		return true
	}
	// Idle clients are owed nothing, so the clock starts with their first attempt, at most one poll ago. Once an attempt
	// is unanswered, the clock keeps running: clients that give up and pause have still not been served.
	if wasIdle && p.unansweredAttempts == 0 {
		p.owed = max(p.owed, v.Now().Add(-p.period()))
	}
	if p.unansweredAttempts < maxUnanswered {
		p.manySince = v.Now()
	}
	p.unansweredAttempts += tried
	if tried > 0 && p.steady.Quiet(v.Now(), p.in.Progress.Settles) {
		p.rounds++
	}
	return false
}

// isWaiting reports whether a client has a pending operation.
func isWaiting(c *kv.Client) bool {
	return c.Counts.Asked > c.Counts.OK+c.Counts.Failed+c.Counts.Unknown
}

// lucky returns the probability that a server which the client contacts is working. It returns 0 if the client cannot reach
// every working server or has a fault of its own.
func (p *Progress) lucky(v sim.View, client int) float64 {
	id := sim.NodeID(p.servers + client)
	c, ok := clientOf(v, id)
	if !ok || p.steady.Troubled(id) {
		return 0
	}
	for server := range sim.NodeID(p.servers) {
		if v.Works(server) && !v.Reaches(id, server) {
			return 0
		}
	}
	work := 0
	for _, server := range c.Contacts() {
		if v.Works(server) {
			work++
		}
	}
	return float64(work) / float64(len(c.Contacts()))
}

// tooManyUnanswered reports whether too many attempts have gone unanswered to be explained by chance.
func (p *Progress) tooManyUnanswered(v sim.View) bool {
	// After a pause, a burst can make that many attempts before the first response is back.
	roundTrip := 2 * p.period()
	switch {
	case p.unansweredAttempts >= maxUnanswered && v.Now().Sub(p.manySince) >= roundTrip:
		return true
	case p.rounds <= 1: // the last attempt may still be answered
		return false
	}
	answered := 1.0
	for i := range p.clients {
		if share := p.lucky(v, i); share > 0 {
			answered = min(answered, share)
		}
	}
	fails := 1 - float64(answered*(1-unlucky))
	if power(fails, p.rounds-1) > byChance {
		return false
	}
	at := stall{standing: p.owed, violatedAt: v.Now(), with: p.working(v)}
	lost := p.late(&at, p.someClients(10), 0)
	fails = 1 - float64(answered*(1-unlucky)*power(1-lost, hops))
	return power(fails, p.rounds-1) <= byChance
}

// power returns x to the nth power.
func power(x float64, n int) float64 {
	y := 1.0
	for range n {
		y = float64(y * x)
	}
	return y
}
