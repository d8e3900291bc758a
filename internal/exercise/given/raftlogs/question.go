package raftlogs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Question is a cluster, with the rules of its elections as the protocol implements them.
type Question struct {
	*Cluster
	// Grants reports whether a server that has not voted in a term grants its vote to a candidate.
	Grants func(voter, candidate sim.NodeID) bool
	// IsQuorum reports whether some votes elect a leader.
	IsQuorum func(voters []sim.NodeID) bool
	// FirstTimeout is the earliest time at which an election timer can fire.
	FirstTimeout sim.Time

	stopped       []sim.NodeID // the nodes that take part in no election
	ignoresFaults bool         // the run has other faults than those stops
}

// Of returns the question in a protocol's parameters, or nil if they give no logs. The faults are in order of time.
func Of(params any, faults ...sim.At) *Question {
	if p, ok := params.(interface{ GivenLogs() any }); ok {
		q, _ := p.GivenLogs().(*Question)
		if q != nil {
			q.applyFaults(faults)
		}
		return q
	}
	return nil
}

// Voters returns the servers that would vote for a candidate, including the candidate.
func (q *Question) Voters(candidate sim.NodeID) []sim.NodeID {
	if q.isStopped(candidate) {
		return nil
	}
	return q.running(func(voter sim.NodeID) bool { return voter == candidate || q.Grants(voter, candidate) })
}

// Electable returns the servers that can be the next leader.
func (q *Question) Electable() []sim.NodeID {
	return q.where(func(server sim.NodeID) bool { return q.IsQuorum(q.Voters(server)) })
}

// EarliestTerm returns the first term that a candidate can win, or 0 if it cannot be elected. A server grants no vote in its
// current term or an earlier one.
func (q *Question) EarliestTerm(candidate sim.NodeID) int {
	for _, latest := range slices.Sorted(slices.Values(q.Terms)) {
		voters := slices.DeleteFunc(q.Voters(candidate), func(voter sim.NodeID) bool { return q.Terms[voter] > latest })
		if latest >= q.Terms[candidate] && q.IsQuorum(voters) {
			return latest + 1
		}
	}
	return 0
}

// Columns returns the headings of Rows.
func Columns() []string { return []string{"server", "term", "log", "can be elected", "votes"} }

// Rows returns the answer for each server.
func (q *Question) Rows() (rows [][]string) {
	for i, log := range q.Logs {
		server := sim.NodeID(i)
		elected := "no"
		if q.isStopped(server) {
			elected = "no, stopped"
		}
		if term := q.EarliestTerm(server); term > 0 {
			elected = fmt.Sprintf("yes, from term %d", term)
		}
		rows = append(rows, []string{server.String(), strconv.Itoa(q.Terms[server]), log.String(), elected, q.votes(server)})
	}
	return rows
}

func (q *Question) votes(candidate sim.NodeID) string {
	return strings.Join(prose.Strings(q.Voters(candidate), sim.NodeID.String), " ")
}

// Sentences says who can be elected, and what can become of each entry.
func (q *Question) Sentences() []string {
	if len(q.Electable()) == 0 {
		return append(q.faultSentences(), "No server can be elected without a majority, so nothing more can be committed.")
	}
	rule := "A server votes for a candidate whose last entry has a later term than its own, or the same term and no lower index."
	if !q.followsThePaper() {
		rule = "With the planted bug, the votes differ from those of correct Raft."
	}
	sentences := append(q.faultSentences(), names(q.Electable())+" can be elected. "+rule)
	byFate := map[Fate][]string{}
	for _, r := range q.runs() {
		byFate[r.fate] = append(byFate[r.fate], r.String())
	}
	for _, part := range []struct {
		fate Fate
		text string
	}{
		{Safe, "Safe, since every future leader has them"},
		{Losable, "Can be committed or lost, since servers with and without them can be elected"},
		{Doomed, "Can never be committed, since no server with them can ever be elected"},
		{Outvoted, "Can be lost, and cannot be committed unless a leader cuts back other logs until a server with them can be elected"},
		{LosableLater, "Can still be lost, since a leader can cut back other logs until a server without them can be elected"},
		{Undecided, "Undecided, since the next leader has them, but several leaders might cut back other logs until one lacks them"},
	} {
		if runs := byFate[part.fate]; runs != nil {
			sentences = append(sentences, part.text+": "+strings.Join(runs, "; ")+".")
		}
	}
	return sentences
}

// followsThePaper reports whether exactly the servers that are not ahead of a candidate vote for it.
func (q *Question) followsThePaper() bool {
	for candidate, log := range q.Logs {
		byRule := q.running(func(voter sim.NodeID) bool { return !q.Logs[voter].isAheadOf(log) })
		if !q.isStopped(sim.NodeID(candidate)) && !slices.Equal(byRule, q.Voters(sim.NodeID(candidate))) {
			return false
		}
	}
	return true
}

// run is a range of entries with the same term and the same fate.
type run struct {
	term        int
	first, last int // indexes
	fate        Fate
}

func (r run) String() string { return fmt.Sprintf("term %d at %s", r.term, indexes(r.first, r.last)) }

// runs returns all entries, by term and index.
func (q *Question) runs() (runs []run) {
	longest := map[int]Log{} // by term, the last entry of that term
	var terms []int
	for _, log := range q.Logs {
		for i, term := range log {
			terms = append(terms, term)
			if i >= len(longest[term]) {
				longest[term] = log[:i+1]
			}
		}
	}
	slices.Sort(terms)
	electable := q.Electable()
	for _, term := range slices.Compact(terms) {
		log := longest[term]
		for index := len(log.before(term)) + 1; index <= len(log); index++ {
			fate := q.fate(log[:index], electable)
			if n := len(runs) - 1; n >= 0 && runs[n].term == term && runs[n].fate == fate {
				runs[n].last = index
			} else {
				runs = append(runs, run{term, index, index, fate})
			}
		}
	}
	return runs
}
