package replstore

import (
	"log"
	"math/rand/v2"
	"time"
)

func (r *Replica) postponeCampaign() {
	r.campaign = time.Now().Add(r.config.Election + rand.N(r.config.Election))
}

// watchLeader starts an election whenever the leader has been silent for too long.
func (r *Replica) watchLeader() {
	for {
		r.mu.Lock()
		if !time.Now().Before(r.campaign) {
			if !r.leading {
				r.startElection()
			}
			r.postponeCampaign()
		}
		wait := time.Until(r.campaign)
		r.mu.Unlock()
		time.Sleep(wait)
	}
}

func (r *Replica) startElection() {
	r.log.setBallot(ballot{Term: r.term() + 1, Vote: r.id})
	req := request{Kind: "vote", From: r.id, Term: r.term(), Last: r.log.last()}
	votes := 1 // guarded by r.mu
	for _, f := range r.followers {
		go func() {
			l := link{address: f.address}
			resp, err := l.call(req, r.config.Election)
			l.close()
			if err != nil {
				return
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.observeTerm(resp.Term)
			if resp.OK && r.term() == req.Term {
				votes++
				if votes == r.quorum() {
					r.lead()
				}
			}
		}()
	}
}

func (r *Replica) onVote(req request) response {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(req.Term)
	last := r.log.last()
	upToDate := req.Last.Term > last.Term || req.Last.Term == last.Term && req.Last.Index >= last.Index
	free := r.log.ballot.Vote == nobody || r.log.ballot.Vote == req.From
	if req.Term < r.term() || !upToDate || !free {
		return response{Term: r.term()}
	}
	r.log.setBallot(ballot{Term: req.Term, Vote: req.From})
	r.postponeCampaign()
	return response{OK: true, Term: r.term()}
}

func (r *Replica) lead() {
	log.Printf("leading term %d", r.term())
	r.leading = true
	for _, f := range r.followers {
		f.next = r.log.last().Index + 1
		f.match = 0
	}
	// Only an entry of its own term tells a leader which older entries are committed (section 5.4.2).
	r.first = r.propose(command{})
}

// observeTerm makes the replica a follower if another replica has a later term.
func (r *Replica) observeTerm(term int) {
	if term > r.term() {
		r.enterTerm(term)
		r.cancelWaiters()
	}
}

func (r *Replica) enterTerm(term int) {
	r.log.setBallot(ballot{Term: term, Vote: nobody})
	if r.leading {
		log.Printf("deposed by term %d", term)
		r.leading = false
		r.postponeCampaign()
		r.changed.Broadcast()
	}
}

// cancelWaiters makes the clients of pending writes retry, since the next leader may put other entries at their indexes.
func (r *Replica) cancelWaiters() {
	for _, waiter := range r.waiters {
		waiter <- response{}
	}
	clear(r.waiters)
}
