package consensus

import (
	"math"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// FirstElection is a minimal standalone model of a cluster's first election, against which the protocols' elections are
// compared. All servers have equal logs and start their timers at time 0. Timeouts are uniform in [Min, Max] and are
// resampled at each reset. Message delays are uniform in [Fast, Slow]. Timeouts run on each server's clock, whose
// relative rate error is uniform in [-Drift, Drift]. The election ends when a candidate has a majority of votes
// (Ongaro, Consensus: Bridging Theory and Practice, 2014, section 3.4 and chapter 9). Times are in milliseconds.
type FirstElection struct {
	Servers, Up int
	Min, Max    float64
	Fast, Slow  float64
	Tick        float64 // timeouts are Min plus whole ticks, below Max; 0 allows any value from Min to Max
	Drift       float64
}

// Won is the outcome of an election.
type Won struct {
	At      float64 // when the election was won
	Term    int     // the winning round, from 1
	Fastest bool    // the winner has the fastest clock
}

// voter is a server in the model.
type voter struct {
	rate  float64 // clock rate
	term  int
	voted bool    // has voted in the current term
	votes int     // votes received in the current term
	due   float64 // when the election timeout expires
}

// ballot is a vote request or a reply in flight.
type ballot struct {
	at       float64
	from, to int
	term     int
	answer   bool
	granted  bool
}

// Run simulates one election. If no majority is up, nobody wins: At is infinite, and Term is 0.
func (m FirstElection) Run(r *sim.Rand) Won {
	if m.Up <= m.Servers/2 {
		return Won{At: math.Inf(1)}
	}
	servers := make([]voter, m.Up)
	fastest := 0
	for i := range servers {
		servers[i].rate = 1 + float64(m.Drift*(float64(2*r.Float64())-1))
		m.wait(&servers[i], 0, r)
		if servers[i].rate > servers[fastest].rate {
			fastest = i
		}
	}
	var mail []ballot
	for {
		next, k := 0, -1
		for i := range servers {
			if servers[i].due < servers[next].due {
				next = i
			}
		}
		at := servers[next].due
		for i := range mail {
			if mail[i].at < at {
				at, k = mail[i].at, i
			}
		}
		if k < 0 { // a server times out and becomes a candidate
			s := &servers[next]
			*s = voter{rate: s.rate, term: s.term + 1, voted: true, votes: 1}
			if s.votes > m.Servers/2 { // a single server needs no reply
				return Won{at, s.term, next == fastest}
			}
			m.wait(s, at, r)
			for to := range servers {
				if to != next {
					mail = append(mail, ballot{at: at + m.delay(r), from: next, to: to, term: s.term})
				}
			}
			continue
		}
		b, s := mail[k], &servers[mail[k].to]
		mail[k] = mail[len(mail)-1]
		mail = mail[:len(mail)-1]
		if b.term > s.term {
			*s = voter{rate: s.rate, term: b.term, due: s.due}
		}
		switch {
		case !b.answer:
			reply := ballot{at: at + m.delay(r), from: b.to, to: b.from, term: s.term, answer: true, granted: b.term == s.term && !s.voted}
			mail = append(mail, reply)
			if reply.granted {
				s.voted = true
				m.wait(s, at, r)
			}
		case b.granted && b.term == s.term:
			s.votes++
			if s.votes > m.Servers/2 {
				return Won{at, b.term, b.to == fastest}
			}
		}
	}
}

// wait samples a server's next timeout.
func (m FirstElection) wait(s *voter, now float64, r *sim.Rand) {
	more := float64(r.Float64() * (m.Max - m.Min))
	if m.Tick > 0 {
		more = float64(math.Floor(more/m.Tick) * m.Tick)
	}
	s.due = now + (m.Min+more)/s.rate
}

func (m FirstElection) delay(r *sim.Rand) float64 {
	return m.Fast + float64(r.Float64()*(m.Slow-m.Fast))
}

// SplitVote returns the probability that the first round of an election elects nobody. There are n servers, s of them
// are up, and the message delay is a fixed fraction l of the range of timeouts.
//
// With c = s - floor(n/2) + 1 candidates, none gets a majority, so this is the probability that c servers time out
// within l of the first. The gap between the first and the cth of s uniform times has the distribution Beta(c-1,
// s-c+2). It is below l with the same probability that a binomial variable with s trials reaches c-1.
func SplitVote(n, s int, l float64) (p float64) {
	l = min(l, 1)
	choices := 1.0 // s choose k
	for k := range s + 1 {
		if k >= s-n/2 {
			p += float64(choices * power(l, k) * power(1-l, s-k))
		}
		choices = float64(choices*float64(s-k)) / float64(k+1)
	}
	return p
}

func power(x float64, k int) float64 { return math.Pow(x, float64(k)) } //det:ok only reported, never used in a run

// Names of the first-election metrics.
const (
	Undecided    = "undecided first rounds"
	FastestClock = "won by the fastest clock"
)

// MeasureElection reports, if the world has a leader, whether the first round was undecided and whether the leader's
// clock is the furthest ahead among the nodes that are up. Ties go to the lowest node ID.
func MeasureElection(v sim.View) []declare.Measure {
	undecided, won, fastest := math.NaN(), math.NaN(), sim.Nobody
	for id := range sim.NodeID(v.Nodes()) {
		if v.Up(id) && (fastest == sim.Nobody || v.Local(id) > v.Local(fastest)) {
			fastest = id
		}
	}
	for id := range sim.NodeID(v.Nodes()) {
		if n, ok := nodeAt(v, id); ok && n.Leader() {
			refuseGroups("MeasureElection", v, v.Nodes(), n)
			undecided, won = indicator(n.Term() > 1), indicator(id == fastest)
		}
	}
	share := func(name string, value float64) declare.Measure {
		return declare.Measure{Name: name, Unit: "of elections", Value: value, N: 1, Low: math.NaN(), High: math.NaN(), Expected: math.NaN()}
	}
	return []declare.Measure{share(Undecided, undecided), share(FastestClock, won)}
}

func indicator(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
