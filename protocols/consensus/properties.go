package consensus

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// Properties returns the invariants for a run whose nodes 0 to servers-1 each implement Node. It also requires that
// some entry is committed, since otherwise the run tested nothing. With several groups, that applies to each.
// If servers is less than 1, the run fails, since the invariants would check nothing.
func Properties(servers int) []sim.Property {
	if servers < 1 {
		return []sim.Property{{Name: "there are servers", Check: func(sim.View) error {
			return fmt.Errorf("consensus: Properties got %d servers, want at least 1", servers)
		}}}
	}
	return sim.Jointly(func() func(sim.View) bool { return (&panel{servers: servers}).agrees },
		invariant("election safety", servers, itsTermState, func() history {
			return &electionSafety{leaders: map[Term]elected{}}
		}),
		invariant("one vote per term", servers, itsTermState, func() history {
			return &oneVote{votes: map[voteIn]sim.NodeID{}}
		}),
		invariant("no going back", servers, itsTermState|itsCommits, func() history {
			return &noGoingBack{servers: make([]knowledge, servers)}
		}),
		invariant("leader append-only", servers, itsTermState|itsLog|aCut, func() history {
			return &leaderAppendOnly{ends: make([]logEnd, servers)}
		}),
		invariant("log matching", servers, itsLog, func() history {
			return &logMatching{seen: places{more: map[Index][]occupant{}}}
		}),
		invariant("leader completeness", servers, anything, func() history {
			return &leaderCompleteness{acked: make([]ack, servers)}
		}),
		invariant("state machine safety", servers, itsCommits|itsLog, func() history {
			return &stateMachineSafety{}
		}),
		invariant("every quorum holds the committed prefix", servers, anything, func() history {
			return &quorumsHold{conf: &Configuration{}}
		}),
		invariant("configurations intersect", servers, aConfiguration, func() history {
			return &configurationsIntersect{}
		}),
		someCommit(servers),
	)
}

// someCommit returns the coverage property that a leader of each group commits an entry of its own term.
func someCommit(servers int) sim.Property {
	p := sim.Remembering("an entry is committed", func() sim.Memory { return &commitSeen{servers: servers} })
	p.Mode = sim.Sometimes
	p.OnChange = true
	return p
}

type commitSeen struct {
	servers int
	groups  []int // those that have been seen
	waiting []int // those without a commit
}

var errNotReached = errors.New("not reached")

func (m *commitSeen) Check(v sim.View) error {
	roster := sharedRoster(v, m.servers)
	for _, group := range roster.groups {
		if !slices.Contains(m.groups, group) {
			m.groups = append(m.groups, group)
			m.waiting = append(m.waiting, group)
		}
	}
	for id := range sim.NodeID(m.servers) {
		n, ok := nodeAt(v, id)
		if !ok || !n.Leader() || !hasCommittedInTerm(n) {
			continue
		}
		i := slices.Index(m.waiting, roster.groupAt(v, id))
		if i < 0 {
			continue
		}
		if len(m.waiting) == 1 { // a change of the memory would be a new state to a model checker
			return nil
		}
		m.waiting = slices.Delete(m.waiting, i, i+1)
	}
	if len(m.groups) > 1 {
		return notReachedIn(m.waiting[0])
	}
	return errNotReached
}

// hasCommittedInTerm reports whether the last entry that a server has committed is of its own term. A snapshot may have
// compacted that entry in the very handler that committed it.
func hasCommittedInTerm(n Node) bool {
	i := n.Committed()
	if compacted, ok := n.(interface{ CompactedTerm() Term }); ok && i > 0 && i == n.First()-1 {
		return compacted.CompactedTerm() == n.Term()
	}
	return n.First() <= i && i <= n.Last() && n.Entry(i).Term == n.Term()
}

// Coverage returns the events that a swarm of runs with faults should reach at least once. With several groups, an event must
// happen within one of them: two leaders of different groups do not lead at once.
func Coverage(servers int) []sim.Property {
	return []sim.Property{
		reachable("a second leader commits", sim.Sometimes, someGroup, servers, secondCommits),
		reachable("two lead at once", sim.Sometimes, someGroup, servers, func() func(*change) bool { return twoLead(servers) }),
		reachable("entries are overwritten", sim.Sometimes, someGroup, servers, func() func(*change) bool { return overwritten }),
		reachable("a snapshot is installed", sim.Sometimes, someGroup, servers, func() func(*change) bool { return installed(servers) }),
	}
}

// Moments returns the events that a scenario can wait for. With several groups, an event must happen in each.
func Moments(servers int) []sim.Property {
	return []sim.Property{
		reachable("a leader is elected", sim.Sometimes, everyGroup, servers, func() func(*change) bool {
			return func(c *change) bool { return c.node != nil && c.node.leader }
		}),
	}
}

// Recovers returns the property that a leader commits a new entry between after and after+within. It is for runs whose
// last fault has ended by then and whose clients keep sending requests. With several groups, a leader of each must commit.
func Recovers(servers int, after sim.Time, within time.Duration) sim.Property {
	return reachable(fmt.Sprintf("a leader commits within %v of %v", within, after), sim.Eventually, everyGroup, servers, func() func(*change) bool {
		var before Index
		return func(c *change) bool {
			if c.node == nil {
				return false
			}
			if c.view.Now() < after {
				before = max(before, c.node.committed)
				return false
			}
			// the first server to know of a new commit is the one that committed it
			return c.view.Now() <= after.Add(within) && c.node.leader && c.node.committed > before
		}
	})
}

// commits reports whether a server is a leader that has committed an entry of its own term.
func commits(n *server) bool {
	return n != nil && n.leader && hasCommittedInTerm(n.node)
}

func secondCommits() func(*change) bool {
	var first Term
	return func(c *change) bool {
		if !commits(c.node) {
			return false
		}
		if first == 0 {
			first = c.node.term
		}
		return c.node.term != first
	}
}

func twoLead(servers int) func(*change) bool {
	leads := make([]bool, servers)
	return func(c *change) bool {
		leads[c.id] = c.node != nil && c.node.leader
		n := 0
		for _, l := range leads {
			if l {
				n++
			}
		}
		return n > 1
	}
}

func overwritten(c *change) bool { return c.node != nil && c.node.cut < c.node.end }

func installed(servers int) func(*change) bool {
	last := make([]Index, servers)
	return func(c *change) bool {
		if c.node == nil || c.started {
			last[c.id] = 0
		}
		if c.node == nil {
			return false
		}
		jumped := !c.started && c.node.first > last[c.id]+1
		last[c.id] = c.node.last
		return jumped
	}
}
