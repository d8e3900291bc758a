package raftlogs

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// The limits of what a scenario can give.
const (
	maxEntries = 100 // of one log
	maxTerm    = 1_000_000
)

// Cluster is the durable state of all servers. Each server has already voted in its current term, so no term gets a second
// leader.
type Cluster struct {
	Logs  []Log
	Terms []int // the current term of each server
}

// Parse returns the cluster with the given logs and terms. terms may be nil, and then all servers are in the earliest term in
// which the logs can occur. Each line of the error has the form "params.KEY: what, want what".
func Parse(logs []string, terms []int, servers int) (*Cluster, error) {
	c := &Cluster{Terms: terms}
	var errs []error
	if len(logs) != servers {
		errs = append(errs, fmt.Errorf(`params.logs: %s, want one for each of the %d nodes, or nodes: %d; "" is an empty log`,
			prose.Count(len(logs), "log"), servers, len(logs)))
	}
	for server, text := range logs {
		log, err := parseLog(text)
		if err != nil {
			errs = append(errs, fmt.Errorf("params.logs[%d]: %w", server, err))
		}
		c.Logs = append(c.Logs, log)
	}
	if terms != nil {
		errs = append(errs, c.checkTerms()...)
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if err := c.checkMatching(); err != nil {
		return nil, err
	}
	if terms == nil {
		c.chooseTerms()
	}
	if err := c.checkElections(); err != nil {
		return nil, err
	}
	return c, nil
}

func parseLog(text string) (Log, error) {
	words := strings.Fields(text)
	if len(words) > maxEntries {
		return nil, fmt.Errorf("%d entries, want at most %d", len(words), maxEntries)
	}
	var log Log
	for i, word := range words {
		term, err := strconv.Atoi(word)
		if err != nil || term < 1 || term > maxTerm {
			return nil, fmt.Errorf("%.20q at index %d, want the term of each entry, from 1 to %d, as in 1 1 2", word, i+1, maxTerm)
		}
		if term < log.LastTerm() {
			return nil, fmt.Errorf("term %d after term %d at index %d, want terms that never decrease: a leader's term is at least that of any entry in its log",
				term, log.LastTerm(), i+1)
		}
		log = append(log, term)
	}
	return log, nil
}

func (c *Cluster) checkTerms() (errs []error) {
	if len(c.Terms) != len(c.Logs) {
		return []error{fmt.Errorf("params.terms: %s, want one for each of the %d logs", prose.Count(len(c.Terms), "term"), len(c.Logs))}
	}
	for server, term := range c.Terms {
		switch last := c.Logs[server].LastTerm(); {
		case term < 0 || term > maxTerm:
			errs = append(errs, fmt.Errorf("params.terms[%d]: %d, want 0 to %d", server, term, maxTerm))
		case term < last:
			errs = append(errs, fmt.Errorf("params.terms[%d]: %d, want at least %d: %v has an entry of that term, and a server adopts the term of its leader",
				server, term, last, sim.NodeID(server)))
		}
	}
	return errs
}

// chooseTerms puts all servers into the term of the latest entry. Some logs need a later leader that has spread old entries
// without adding one, and then it is the next term.
func (c *Cluster) chooseTerms() {
	latest := 0
	for _, log := range c.Logs {
		latest = max(latest, log.LastTerm())
	}
	c.Terms = slices.Repeat([]int{latest}, len(c.Logs))
	if c.checkElections() != nil {
		c.Terms = slices.Repeat([]int{latest + 1}, len(c.Logs))
	}
}

func (c *Cluster) majority() int { return len(c.Logs)/2 + 1 }

// where returns the servers that meet a condition.
func (c *Cluster) where(is func(sim.NodeID) bool) (servers []sim.NodeID) {
	for server := range sim.NodeID(len(c.Logs)) {
		if is(server) {
			servers = append(servers, server)
		}
	}
	return servers
}

// holders returns the servers that have an entry.
func (c *Cluster) holders(entry Log) []sim.NodeID {
	return c.where(func(server sim.NodeID) bool { return c.Logs[server].has(entry) })
}

func names(servers []sim.NodeID) string { return prose.And(prose.Strings(servers, sim.NodeID.String)) }
