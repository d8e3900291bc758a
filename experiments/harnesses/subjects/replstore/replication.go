package replstore

import (
	"slices"
	"time"
)

// follower is a leader's view of another replica. Replica.mu guards the numbers.
type follower struct {
	address string
	wake    chan struct{}
	next    int // the first entry to send
	match   int // the follower's log is known to match up to here
	round   int // the latest round of reads for which the follower has confirmed the leader
}

// propose appends a command to the leader's log, and returns its index.
func (r *Replica) propose(cmd command) int {
	index := r.log.last().Index + 1
	r.log.append(entry{position{index, r.term()}, cmd})
	r.wakeFollowers()
	return index
}

func (r *Replica) wakeFollowers() {
	for _, f := range r.followers {
		signal(f.wake)
	}
}

// replicate sends entries, snapshots and heartbeats to a follower whenever this replica leads.
func (r *Replica) replicate(f *follower) {
	l := link{address: f.address}
	for range f.wake {
		for r.exchange(f, &l) {
			select {
			case <-f.wake:
			case <-time.After(r.config.Heartbeat):
			}
		}
		l.close()
	}
}

// exchange sends one request and handles its response. It returns false if the replica does not lead.
func (r *Replica) exchange(f *follower, l *link) bool {
	r.mu.Lock()
	if !r.leading {
		r.mu.Unlock()
		return false
	}
	req := r.nextRequest(f)
	round := r.round
	r.mu.Unlock()

	r.config.at("sending")
	resp, err := l.call(req, r.config.Election)
	if err != nil {
		// New writes must not make the leader hammer a follower that is down.
		time.Sleep(r.config.Heartbeat)
		return true
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.config.Bug == StaleWaiter && resp.Term > r.term() {
		r.enterTerm(resp.Term)
	}
	r.observeTerm(resp.Term)
	if r.term() != req.Term {
		return true
	}
	f.round = round
	f.next = resp.Match + 1
	if resp.OK {
		f.match = max(f.match, resp.Match)
		r.advanceCommit()
	}
	if f.next <= r.log.last().Index {
		signal(f.wake)
	}
	r.changed.Broadcast()
	return true
}

func (r *Replica) nextRequest(f *follower) request {
	if f.next <= r.log.base.Index {
		return request{Kind: "install", Term: r.term(), Snapshot: r.snapshot}
	}
	previous := min(f.next-1, r.log.last().Index)
	return request{
		Kind:    "append",
		Term:    r.term(),
		Last:    r.log.position(previous),
		Entries: r.log.after(previous),
		Commit:  r.commit,
	}
}

func (r *Replica) advanceCommit() {
	matches := []int{r.log.last().Index}
	for _, f := range r.followers {
		matches = append(matches, f.match)
	}
	slices.Sort(matches)
	if stored := matches[len(matches)-r.quorum()]; stored >= r.first {
		r.commit = max(r.commit, stored)
	}
}

// follow reports whether a request comes from the current leader.
func (r *Replica) follow(req request) bool {
	r.observeTerm(req.Term)
	if req.Term < r.term() {
		return false
	}
	r.postponeCampaign()
	return true
}

func (r *Replica) onAppend(req request) response {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.follow(req) || !r.log.has(req.Last) {
		// Committed entries match those of every later leader.
		return response{Term: r.term(), Match: r.commit}
	}
	// A delayed request must not remove the entries that later requests have added.
	fresh := req.Entries
	for len(fresh) > 0 && r.log.has(fresh[0].position) {
		fresh = fresh[1:]
	}
	if len(fresh) > 0 {
		r.log.append(fresh...)
	}
	match := req.Last.Index + len(req.Entries)
	if commit := min(req.Commit, match); commit > r.commit {
		r.commit = commit
		r.changed.Broadcast()
	}
	return response{OK: true, Term: r.term(), Match: match}
}
