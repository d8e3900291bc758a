package raft

import (
	"errors"

	"lightcone/internal/exercise/given/raftlogs"
	"lightcone/sim"
)

// This file lets a scenario start from given logs.

// givenCluster parses the parameters Logs and Terms, which give each server's initial log and term. It returns nil if
// both are unset.
func (p Params) givenCluster(servers int) (*raftlogs.Cluster, error) {
	var terms []int
	if p.Terms != nil {
		terms = append([]int{}, *p.Terms...) // not nil, so that an empty list is an error
	}
	switch {
	case p.Logs == nil && terms == nil:
		return nil, nil
	case p.Logs == nil:
		return nil, errors.New(`params.terms: terms without logs, want params.logs too, such as [1 1, "1", ""]`)
	case p.Learners != nil && len(*p.Learners) > 0:
		return nil, errors.New("params.logs: logs together with learners, want only voters")
	case p.ElectionQuorum != 0 || p.CommitQuorum != 0: // majorities decide which logs can occur, and which entries are safe
		return nil, errors.New("params.logs: logs together with election-quorum or commit-quorum, want the default quorums")
	case len(*p.Logs) > maxServers:
		return nil, errors.New("params.logs: more than 64 logs, want one for each node")
	}
	return raftlogs.Parse(*p.Logs, terms, servers)
}

// GivenLogs returns what a report needs to work out who can be elected from the initial logs in Logs and Terms: those
// logs, and Raft's own rules for votes and quorums. It returns nil if they are unset or invalid. It is for lightcone's
// own reports, and the type of its result may change.
func (p Params) GivenLogs() any {
	if p.Logs == nil {
		return nil
	}
	cluster, err := p.givenCluster(len(*p.Logs))
	if err != nil || len(cluster.Logs) == 0 {
		return nil
	}
	cfg := p.config(len(cluster.Logs)).withDefaults()
	cfg.given = cluster
	// These servers never run. They hold just enough state for isUpToDate and isQuorum, so planted bugs apply too.
	servers := make([]Process, cfg.Servers)
	for id := range servers {
		start := cfg.firstCheckpoint(sim.NodeID(id))
		servers[id].cfg = cfg
		servers[id].log = newLog(start.Offset, start.OffsetTerm, start.Entries)
		servers[id].configs = []members{membersOf(start.Offset, start.Base)}
	}
	return &raftlogs.Question{
		Cluster:      cluster,
		FirstTimeout: sim.Time(cfg.ElectionMin),
		Grants: func(voter, candidate sim.NodeID) bool {
			log := &servers[candidate].log
			return servers[voter].isUpToDate(RequestVote{LastIndex: log.last(), LastTerm: log.lastTerm()})
		},
		IsQuorum: func(voters []sim.NodeID) bool { return servers[0].isQuorum(electionQuorum, setOf(voters)) },
	}
}

// firstCheckpoint returns the state of a server that has written nothing: the initial configuration and, if the scenario
// gives them (c.given), an initial term and log. A given log therefore counts as durable from the start. Its entries
// have terms but no commands.
func (c *Config) firstCheckpoint(id sim.NodeID) checkpoint {
	first := checkpoint{Vote: sim.Nobody, Base: Configuration{Voters: c.Voters, Learners: c.Learners}}
	if c.given == nil {
		return first
	}
	first.Term = Term(c.given.Terms[id])
	if first.Term > 0 {
		first.Vote = id // otherwise it could help to elect a second leader of its term
	}
	for _, term := range c.given.Logs[id] {
		first.Entries = append(first.Entries, Entry{Term: Term(term)})
	}
	return first
}
