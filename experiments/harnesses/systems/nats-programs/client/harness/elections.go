package main

import (
	"fmt"
	"log"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// elections checks what the servers' /raftz pages say about their Raft groups. A short term can escape it.
type elections struct {
	stopped atomic.Bool

	mu      sync.Mutex
	leaders map[term]string
	votes   map[ballot]string
	revote  string // describes the first ballot that changed
}

type term struct {
	group  string
	number uint64
}

type ballot struct {
	term  term
	voter string
}

type raftState struct {
	ID    string
	State string
	Term  uint64
	Vote  string `json:"voted_for"`
}

// watchElections polls each server at intervals, and whenever an advisory announces a leader.
func watchElections(servers []string) *elections {
	e := &elections{leaders: map[term]string{}, votes: map[ballot]string{}}
	conn := connect(servers).Conn()
	for _, server := range servers {
		elected := make(chan struct{}, 1)
		_, err := conn.Subscribe("$JS.EVENT.ADVISORY.*.LEADER_ELECTED.>", func(*nats.Msg) {
			select {
			case elected <- struct{}{}:
			default:
			}
		})
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			for !e.stopped.Load() {
				select {
				case <-elected:
				case <-time.After(3 * time.Second):
				}
				e.poll(server, "raftz") // the meta group
				e.poll(server, "raftz?acc=$G")
			}
		}()
	}
	return e
}

// stop ends the polls, and discards the responses that are in flight.
func (e *elections) stop() {
	e.stopped.Store(true)
}

func (e *elections) poll(server, page string) {
	var accounts map[string]map[string]raftState
	if monitor(server, page, &accounts) != nil || e.stopped.Load() {
		return
	}
	for _, groups := range accounts {
		for _, group := range slices.Sorted(maps.Keys(groups)) {
			e.observe(server, group, groups[group])
		}
	}
}

func (e *elections) observe(server, group string, state raftState) {
	e.mu.Lock()
	defer e.mu.Unlock()
	t := term{group, state.Term}
	if state.State == "LEADER" {
		if other := e.leaders[t]; other != "" && other != server {
			violation("a term has at most one leader", "%s and %s led %s in term %d", other, server, group, t.number)
		}
		e.leaders[t] = server
	}
	// A candidate that gives up may safely take back its vote for itself, which only it has counted.
	// A new candidate briefly shows its vote of the previous term.
	if state.Vote != "" && state.State != "CANDIDATE" && (state.Vote != state.ID || state.State == "LEADER") {
		b := ballot{t, server}
		if other := e.votes[b]; other != "" && other != state.Vote && e.revote == "" {
			e.revote = fmt.Sprintf("%s voted for %s and %s in term %d of %s", server, other, state.Vote, t.number, group)
			log.Print(e.revote)
		}
		e.votes[b] = state.Vote
	}
}

// verify reports a second vote. That waits until the end of the run, so that it hides no harm to the data.
func (e *elections) verify() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.revote != "" {
		violation("a server votes once in a term", "%s", e.revote)
	}
}
