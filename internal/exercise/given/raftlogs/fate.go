package raftlogs

import (
	"slices"

	"lightcone/sim"
)

// Fate says whether an entry can be overwritten on all servers. That takes a leader which lacks the entry.
// Committing the entry takes a leader which has it.
type Fate uint8

// The fates.
const (
	Safe         Fate = iota
	Losable           // the next leader may have it or lack it
	LosableLater      // the leader after that may lack it
	Undecided         // the next leader has it, and later ones might not
	Outvoted          // the next leader lacks it, and later ones might not
	Doomed            // every future leader lacks it
)

// Fate returns the fate of an entry, which is the last of the given prefix of some log.
func (q *Question) Fate(entry Log) Fate { return q.fate(entry, q.Electable()) }

func (q *Question) fate(entry Log, electable []sim.NodeID) Fate {
	holders := slices.DeleteFunc(q.holders(entry), q.isStopped)
	if !slices.ContainsFunc(electable, func(server sim.NodeID) bool { return q.Logs[server].has(entry) }) {
		if slices.ContainsFunc(holders, q.mayGainVotes) {
			return Outvoted
		}
		return Doomed
	}

	var rival Log // the most up-to-date log without the entry
	for i, log := range q.Logs {
		server := sim.NodeID(i)
		if slices.Contains(holders, server) || q.isStopped(server) {
			continue
		}
		if slices.Contains(electable, server) {
			return Losable
		}
		if log.isAheadOf(rival) {
			rival = log
		}
	}

	// The next leader has the entry. But when it replaces a follower's conflicting entries, that follower's log can become less up
	// to date, and win the rival a vote. Every holder keeps the entry, so the rival must be ahead of the entry itself.
	if !rival.isAheadOf(entry) {
		return Safe
	}
	var tried Log                    // the terms of the next entries
	for _, holder := range holders { // an entry is as safe as any that follows it
		log := q.Logs[holder]
		if len(log) == len(entry) || slices.Contains(tried, log[len(entry)]) {
			continue
		}
		tried = append(tried, log[len(entry)])
		if q.fate(log[:len(entry)+1], electable) == Safe {
			return Safe
		}
	}
	for _, leader := range electable {
		if q.IsQuorum(q.votersAfter([]sim.NodeID{leader}, rival)) {
			return LosableLater
		}
	}
	return Undecided
}

// mayGainVotes reports whether a server that refuses a candidate might vote for it later. A leader would have to replace
// a conflicting entry, and leave a log that is no longer ahead of the candidate's. Until that happens, only the servers
// that are ahead of the candidate can lead.
func (q *Question) mayGainVotes(candidate sim.NodeID) bool {
	log := q.Logs[candidate]
	ahead := q.running(func(server sim.NodeID) bool { return q.Logs[server].isAheadOf(log) })
	return slices.ContainsFunc(q.votersAfter(ahead, log), func(voter sim.NodeID) bool { return slices.Contains(ahead, voter) })
}

// votersAfter returns the servers that can vote for a candidate with the given log, if any of some leaders may first change theirs.
func (q *Question) votersAfter(leaders []sim.NodeID, candidate Log) []sim.NodeID {
	return q.running(func(voter sim.NodeID) bool {
		return slices.ContainsFunc(leaders, func(leader sim.NodeID) bool {
			return !q.Logs[voter].leastAfter(q.Logs[leader]).isAheadOf(candidate)
		})
	})
}
