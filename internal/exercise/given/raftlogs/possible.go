package raftlogs

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// The conditions in this file are necessary, so logs that break one cannot occur. For three servers, three terms and three
// entries they are also sufficient, which a test shows by exhaustive search.

// firstHolders returns the first server with an entry of each term that has entries.
func (c *Cluster) firstHolders() map[int]sim.NodeID {
	first := map[int]sim.NodeID{}
	for server, log := range slices.Backward(c.Logs) {
		for _, term := range log {
			first[term] = sim.NodeID(server)
		}
	}
	return first
}

// checkMatching checks that the entries of a term follow the same entries in every log, since they all come from one leader.
func (c *Cluster) checkMatching() error {
	first := c.firstHolders()
	var errs []error
	for server, log := range c.Logs {
		for _, term := range log {
			own := log.before(term)
			other := c.Logs[first[term]].before(term)
			if slices.Equal(own, other) {
				continue
			}
			errs = append(errs, fmt.Errorf("params.logs[%d]: term %d after %s, but %v has it after %s, "+
				"want the same entries before it: a term has one leader, and a follower accepts an entry only if its log matches the leader's up to there",
				server, term, entries(own), first[term], entries(other)))
			break
		}
	}
	return errors.Join(errs...)
}

func entries(l Log) string {
	if len(l) == 0 {
		return "no entry"
	}
	return "[" + l.String() + "]"
}

// checkElections checks that the leader of each term with entries can have been elected. The logs must match.
func (c *Cluster) checkElections() error {
	elected := map[int]Log{}
	for term, server := range c.firstHolders() {
		elected[term] = c.Logs[server].before(term)
	}
	for _, term := range slices.Sorted(maps.Keys(elected)) {
		e := pastElection{Cluster: c, term: term, elected: elected}
		if err := e.check(); err != nil {
			return err // later elections depend on this one
		}
	}
	return nil
}

// pastElection is the election of a term that has left entries.
type pastElection struct {
	*Cluster
	term    int
	elected map[int]Log // for each such term, the log with which its leader was elected
}

// reached returns the servers that have reached a term. Only they can have taken part in it.
func (c *Cluster) reached(term int) []sim.NodeID {
	return c.where(func(server sim.NodeID) bool { return c.Terms[server] >= term })
}

// older returns the entries of a server that existed at the election.
func (e pastElection) older(server sim.NodeID) Log { return e.Logs[server].before(e.term) }

func (e pastElection) check() error {
	present := e.reached(e.term)
	if len(present) < e.majority() {
		return fmt.Errorf("params.terms: only %s in term %d or later, want at least %d servers: its entries need a leader, and each voter adopts the term",
			names(present), e.term, e.majority())
	}

	// A server whose older entries are ahead of the candidate's log either had them and refused, or got them later.
	var ahead, refused []sim.NodeID
	var spread []Log
	for _, server := range present {
		if !e.older(server).isAheadOf(e.elected[e.term]) {
			continue
		}
		ahead = append(ahead, server)
		if e.mayHaveGotLater(server) {
			spread = append(spread, e.older(server))
		} else {
			refused = append(refused, server)
		}
	}
	refusals := len(refused) + e.furtherKeepers(spread, refused)
	votes := len(present) - refusals
	if votes >= e.majority() {
		return nil
	}
	reasons := []string{fmt.Sprintf("%s had a more up-to-date log", prose.Count(refusals, "server"))}
	if refusals == len(refused) {
		reasons[0] = names(refused) + " had a more up-to-date log"
	} else {
		reasons[0] += fmt.Sprintf(" (see the older entries of %s)", names(ahead))
	}
	if absent := e.where(func(server sim.NodeID) bool { return e.Terms[server] < e.term }); absent != nil {
		reasons = append(reasons, names(absent)+" never reached that term")
	}
	return fmt.Errorf("params.logs: entries of term %d, whose leader had %s when it stood and could get at most %d of %d votes, "+
		"want %d votes: %s", e.term, entries(e.elected[e.term]), votes, len(e.Logs), e.majority(), prose.And(reasons))
}

// mayHaveGotLater reports whether the leader of a later term can have sent a server its older entries.
func (e pastElection) mayHaveGotLater(server sim.NodeID) bool {
	for term := e.term + 1; term <= e.Terms[server] && len(e.reached(term)) >= e.majority(); term++ {
		log, isKnown := e.elected[term]
		if !isKnown || log.has(e.older(server)) {
			return true
		}
	}
	return false
}

// furtherKeepers returns the least number of servers that refused their vote, besides those known to have done so. The first
// later leader that spread some entries must have kept them through the election, and no server keeps conflicting entries.
func (e pastElection) furtherKeepers(spread []Log, refused []sim.NodeID) int {
	var kept []Log
	for _, log := range spread {
		isLonger := func(other Log) bool { return len(other) > len(log) && other.has(log) }
		mayHaveKept := func(server sim.NodeID) bool {
			return e.Terms[server] > e.term && (log.has(e.older(server)) || e.older(server).has(log))
		}
		isCounted := slices.ContainsFunc(kept, log.has) || slices.ContainsFunc(spread, isLonger)
		if !isCounted && !slices.ContainsFunc(refused, mayHaveKept) {
			kept = append(kept, log)
		}
	}
	return len(kept)
}
