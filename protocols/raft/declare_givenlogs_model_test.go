package raft_test

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// abstractRaft is figure 2 of the Raft paper without messages, as an oracle for given logs. A log is a string with one digit for
// the term of each entry. An election is one step, and an AppendEntries may arrive at any later time.
type abstractRaft struct {
	servers int
	terms   [7]byte
	logs    [7]string
	leaders [10]int    // by term: 1 + the server that won it, or 0
	sent    [10]string // by term: the log of its leader, of which any prefix may still arrive
}

func isBehind(a, b string) bool {
	lastTerm := func(log string) byte { return ("0" + log)[len(log)] }
	return lastTerm(a) < lastTerm(b) || lastTerm(a) == lastTerm(b) && len(a) < len(b)
}

// afterAppend returns a follower's log after it has accepted a prefix of its leader's.
func afterAppend(log, prefix string) string {
	if strings.HasPrefix(log, prefix) {
		return log
	}
	return prefix
}

// steps returns the states that can follow.
func (r abstractRaft) steps(lastTerm byte, entries int) (next []abstractRaft) {
	for s := range r.servers {
		if r.terms[s] < lastTerm {
			n := r
			n.terms[s]++
			next = append(next, n)
		}
		if term := r.terms[s]; r.leaders[term] == s+1 && len(r.logs[s]) < entries {
			n := r
			n.logs[s] += fmt.Sprint(term)
			n.sent[term] = n.logs[s]
			next = append(next, n)
		}
		for term := max(r.terms[s], 1); term <= lastTerm; term++ {
			next = append(next, r.elections(s, term)...)
			for end := 1; end <= len(r.sent[term]); end++ {
				n := r
				n.terms[s] = term
				n.logs[s] = afterAppend(r.logs[s], r.sent[term][:end])
				next = append(next, n)
			}
		}
	}
	return next
}

// elections returns the state after a candidate has won a term, for each majority that would vote for it.
func (r abstractRaft) elections(candidate int, term byte) (next []abstractRaft) {
	if r.leaders[term] != 0 {
		return nil
	}
	for voters := range 1 << r.servers {
		n := r
		votes := 0
		for s := range r.servers {
			if voters>>s&1 == 1 && r.terms[s] <= term && !isBehind(r.logs[candidate], r.logs[s]) {
				n.terms[s] = term
				votes++
			}
		}
		if voters>>candidate&1 == 1 && votes == r.servers/2+1 {
			n.leaders[term] = candidate + 1
			n.sent[term] = r.logs[candidate]
			next = append(next, n)
		}
	}
	return next
}

// durable returns only the terms and the logs.
func (r abstractRaft) durable() abstractRaft {
	return abstractRaft{servers: r.servers, terms: r.terms, logs: r.logs}
}

// given returns the values of the parameters logs and terms.
func (r abstractRaft) given() (logs []string, terms []int) {
	for s := range r.servers {
		logs = append(logs, strings.Join(strings.Split(r.logs[s], ""), " "))
		terms = append(terms, int(r.terms[s]))
	}
	return logs, terms
}

// explore returns every state that can be reached from the first.
func explore[S comparable](first S, steps func(S) []S) map[S]bool {
	seen := map[S]bool{first: true}
	for stack := []S{first}; len(stack) > 0; {
		s := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		for _, next := range steps(s) {
			if !seen[next] {
				seen[next] = true
				stack = append(stack, next)
			}
		}
	}
	return seen
}

// randomRaft returns the state after a random run in which leaders change often, and reach only some followers.
func randomRaft(seed uint64, servers, entries int) abstractRaft {
	random := sim.NewRand(seed)
	r := abstractRaft{servers: servers}
	step := func(lastTerm byte, isWanted func(next abstractRaft) bool) {
		next := slices.DeleteFunc(r.steps(lastTerm, entries), func(n abstractRaft) bool { return !isWanted(n) })
		if len(next) > 0 {
			r = next[random.IntN(len(next))]
		}
	}
	for term := byte(1); term <= byte(2+seed%7); term++ {
		step(term, func(n abstractRaft) bool { return n.leaders[term] != r.leaders[term] })
		for range random.IntN(3) {
			step(term, func(n abstractRaft) bool { return n.sent[term] != r.sent[term] })
		}
		for range random.IntN(servers) {
			step(term, func(n abstractRaft) bool { return n.sent == r.sent && n.logs != r.logs })
		}
	}
	return r
}

// canLose reports whether some sequence of leaders includes one without an entry, which is the last of a prefix. Terms never
// prevent an election for good, and new entries only strengthen the logs that have the entry, so neither is modeled.
func (r abstractRaft) canLose(entry string) bool {
	return r.canElect(0, func(log string) bool { return !strings.HasPrefix(log, entry) })
}

// canElect reports whether some sequence of leaders includes one with a wanted log, if the last servers have stopped.
func (r abstractRaft) canElect(stopped int, isWanted func(log string) bool) (isFound bool) {
	majority := r.servers/2 + 1
	r.servers -= stopped
	explore(r.logs, func(logs [7]string) (next [][7]string) {
		for _, leader := range logs[:r.servers] {
			votes := 0
			for _, voter := range logs[:r.servers] {
				if !isBehind(leader, voter) {
					votes++
				}
			}
			if votes < majority || isFound {
				continue
			}
			isFound = isWanted(leader)
			for s := range r.servers {
				for end := 1; end <= len(leader); end++ {
					n := logs
					n[s] = afterAppend(logs[s], leader[:end])
					slices.Sort(n[:r.servers])
					next = append(next, n)
				}
			}
		}
		return next
	})
	return isFound
}
