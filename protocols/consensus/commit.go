package consensus

import (
	"fmt"
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// leaderCompleteness checks that if a log entry is committed in a given term, then that entry will be present in the
// logs of the leaders for all higher-numbered terms (Raft, figure 3).
//
// An entry counts as committed when a server says so, and also as soon as it is decided, before any server can know
// that. An entry is decided when a commit quorum of the leader's configuration is in the leader's term and durably holds
// that entry, which must be from the same term. All earlier entries are decided with it. These are the immediately
// committed entries of the proof (Ongaro, appendix B.2).
type leaderCompleteness struct {
	decided decided
	acked   []ack
}

func (h *leaderCompleteness) checker(servers int) func(*change) error {
	return (&completeness{leaderCompleteness: h, led: make([]Term, servers)}).see
}

// completeness checks leader completeness in one world.
type completeness struct {
	*leaderCompleteness
	nodes  []*server // nil if the server is down
	led    []Term    // the term that each server led at the last check; 0 for none
	counts []Index
}

// ack records that a server holds all of a term's entries up to an index, whether or not it has told the leader yet.
type ack struct {
	term Term
	upto Index
}

func (j *completeness) see(c *change) error {
	j.nodes = c.all
	if c.node == nil {
		j.led[c.id] = 0
		return nil
	}
	before := j.decided.last()
	j.decided.extend(c.node, c.node.committed, c.node.term)
	j.count(c.id)
	if before < j.decided.last() {
		for id, n := range j.nodes {
			if n != nil && n.leader && j.led[id] == n.term {
				if err := j.complete(sim.NodeID(id), before+1); err != nil {
					return err
				}
			}
		}
	}
	if !c.node.leader {
		j.led[c.id] = 0
		return nil
	}
	if j.led[c.id] == c.node.term {
		return nil
	}
	j.led[c.id] = c.node.term
	return j.complete(c.id, c.node.first)
}

// count records which entries of its term a server holds, and updates what a quorum holds.
func (j *completeness) count(id sim.NodeID) {
	n := j.nodes[id]
	a := ack{term: n.term}
	if s := n.stable; s >= n.first && n.entry(s).Term == a.term {
		a.upto = s
	}
	if a == j.acked[id] {
		return
	}
	j.acked[id] = a
	for _, l := range j.nodes {
		if l == nil || !l.leader || l.term != a.term {
			continue
		}
		conf := l.conf
		upto := j.heldByQuorum(l, conf.Voters)
		if len(conf.Outgoing) > 0 {
			upto = min(upto, j.heldByQuorum(l, conf.Outgoing))
		}
		j.decided.extend(l, upto, a.term)
	}
}

// heldByQuorum returns the index up to which a commit quorum of the voters has acknowledged the entries of a leader's term,
// or 0 if that is no further than the decided log.
func (j *completeness) heldByQuorum(leader *server, voters []sim.NodeID) Index {
	j.counts = j.counts[:0]
	for _, v := range voters {
		if int(v) < len(j.acked) && j.acked[v].term == leader.term && j.acked[v].upto > j.decided.last() {
			j.counts = append(j.counts, j.acked[v].upto)
		}
	}
	spare := len(j.counts) - leader.sizes.Of(len(voters)).Commit
	if spare < 0 {
		return 0
	}
	if spare == 0 { // nearly always: this acknowledgment completed the quorum
		return slices.Min(j.counts)
	}
	slices.Sort(j.counts)
	return j.counts[spare]
}

// complete checks a leader's log against the decided log, starting at index from.
func (j *completeness) complete(id sim.NodeID, from Index) error {
	n := j.nodes[id]
	for i := max(from, n.first); i <= j.decided.last(); i++ {
		e := j.decided.at(i)
		switch {
		case e.by >= n.term:
			continue
		case i > n.last:
			return fmt.Errorf("%v leads term %d, but its log ends at index %d and lacks index %d, which was committed in term %d", id, n.term, n.last, i, e.by)
		case e.Term != 0 && e.Entry != n.entry(i):
			return fmt.Errorf("%v leads term %d, but at index %d it has an entry of term %d, where an entry of term %d was committed in term %d",
				id, n.term, i, n.entry(i).Term, e.Term, e.by)
		}
	}
	return nil
}

// stateMachineSafety checks that if a server has applied a log entry at a given index to its state machine, no other
// server will ever apply a different log entry for the same index (Raft, figure 3). The same holds for the server
// itself after a restart. A server must also apply only entries that it knows to be committed.
type stateMachineSafety struct{ applied decided }

func (h *stateMachineSafety) checker(servers int) func(*change) error {
	applied := &h.applied
	last := make([]Index, servers)
	return func(c *change) error {
		if c.node == nil || c.started {
			last[c.id] = 0
		}
		if c.node == nil {
			return nil
		}
		from, to := last[c.id]+1, c.node.applied
		last[c.id] = to
		if to > c.node.committed {
			return fmt.Errorf("%v applied index %d, but its commit index is only %d", c.id, to, c.node.committed)
		}
		known := min(to, applied.last())
		if i := applied.agrees(c.node, from, known) + 1; i <= known {
			return fmt.Errorf("%v applied at index %d an entry of term %d, but a different entry, of term %d, was applied there before",
				c.id, i, c.node.entry(i).Term, applied.at(i).Term)
		}
		applied.extend(c.node, to, c.node.term)
		return nil
	}
}

// quorumsHold checks that every election quorum holds the committed prefix; otherwise a leader could be elected without it.
// Quorums are taken from the configuration of the leader with the highest term. A server that is down is assumed to
// hold the prefix until it is up again.
type quorumsHold struct {
	decided decided
	term    Term           // the highest term that has had a leader; 0 before the first
	conf    *Configuration // that leader's last known configuration
}

func (h *quorumsHold) checker(servers int) func(*change) error {
	return (&prefix{quorumsHold: h, held: make([]Index, servers)}).see
}

// prefix checks quorumsHold in one world.
type prefix struct {
	*quorumsHold
	nodes []*server // nil if the server is down
	held  []Index
}

func (j *prefix) see(c *change) error {
	j.nodes = c.all
	if c.node == nil {
		return nil
	}
	news := j.decided.extend(c.node, c.node.committed, c.node.term)
	if c.node.leader && c.node.term >= j.term {
		j.term = c.node.term
		if conf := c.node.conf; conf != j.conf {
			j.conf, news = conf, news || !conf.equal(j.conf)
		}
	}
	held := j.decided.held(c.node, j.held[c.id], c.node.stable)
	news = news || c.started || held < j.held[c.id]
	j.held[c.id] = held
	if !news || j.term == 0 {
		return nil
	}
	sizes := c.node.sizes // the same on all servers
	if j.lacking(j.conf.Voters, sizes) && (len(j.conf.Outgoing) == 0 || j.lacking(j.conf.Outgoing, sizes)) {
		return fmt.Errorf("the log is committed up to index %d, but a quorum does not hold that prefix: %s", j.decided.last(), j.holdings(c.node.group))
	}
	return nil
}

// lacking reports whether an election quorum of the voters definitely lacks some committed entry.
func (j *prefix) lacking(voters []sim.NodeID, sizes declare.QuorumSizes) bool {
	lack := 0
	for _, v := range voters {
		if int(v) < len(j.nodes) && j.nodes[v] != nil {
			// the server may already hold entries that were decided since it was last checked
			if to := min(j.nodes[v].stable, j.decided.last()); to != j.held[v] {
				j.held[v] = j.decided.agrees(j.nodes[v], j.held[v]+1, to)
			}
			if j.held[v] < j.decided.last() {
				lack++
			}
		}
	}
	return lack >= sizes.Of(len(voters)).Election
}

func (j *prefix) holdings(g *group) string {
	var s []string
	for id, n := range j.nodes {
		if g.excludes(sim.NodeID(id)) {
			continue
		}
		if n == nil {
			s = append(s, fmt.Sprintf("%v is down", sim.NodeID(id)))
		} else {
			s = append(s, fmt.Sprintf("%v up to %d", sim.NodeID(id), j.held[id]))
		}
	}
	return fmt.Sprint(s)
}
