package raft

import (
	"log"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// majorityProgresses is the name of the check that a cluster recovers while a minority of its voters stays down.
const majorityProgresses = "a connected majority makes progress"

// isAbsent reports whether a server has to stay down.
func (r *run) isAbsent(id int) bool {
	absent := r.absent.Load()
	return absent != nil && slices.Contains(*absent, id)
}

// chooseAbsent keeps as many servers down as the cluster must tolerate. It often starts with the last leader.
func (r *run) chooseAbsent() {
	order := rand.Perm(r.servers)
	if chance(0.5) {
		i := slices.Index(order, int(r.lastLeader.Load()))
		order[0], order[i] = order[i], order[0]
	}
	var absent []int
	for _, id := range order {
		if r.tolerates(append(absent, id)) {
			absent = append(absent, id)
		}
	}
	log.Printf("harness: servers %v stay down", absent)
	r.absent.Store(&absent)
}

// tolerates reports whether the other servers are a majority of the voters in every server's configuration. Any of
// those configurations may turn out to be the one that counts.
func (r *run) tolerates(absent []int) bool {
	known := false
	for id := range r.servers {
		c := r.configurations[id].Load()
		if c == nil || len(c.Servers) == 0 {
			continue
		}
		known = true
		voters, present := 0, 0
		for _, s := range c.Servers {
			if s.Suffrage == raft.Voter {
				voters++
				if !slices.Contains(absent, number(s.ID)) {
					present++
				}
			}
		}
		if present <= voters/2 {
			return false
		}
	}
	return known
}

// awaitMajority waits for the cluster to recover without the absent servers, and then lets them return.
func (r *run) awaitMajority() {
	absent := *r.absent.Load()
	// A membership change that was in flight can make an absent server necessary.
	violated, detail := r.awaitChecks(func() bool { return r.tolerates(absent) })
	if violated != "" && !r.excuse(violated, detail) {
		if violated == electsLeader || violated == acceptsWrites || violated == converges {
			violated = majorityProgresses
		}
		r.fail(violated, "without servers %v: %s", absent, detail)
	}
	for _, id := range absent {
		r.progress[id].Store(nil)
	}
	r.absent.Store(nil)
}

// stayDown returns when the server may run. Meanwhile its port either refuses connections, or accepts them and never
// responds, which makes the other servers wait for their timeouts.
func (n *node) stayDown() error {
	if n.isAbsent(n.id) && chance(0.5) {
		listener, err := net.Listen("tcp", ":7000")
		if err != nil {
			return err
		}
		defer listener.Close()
	}
	for n.isAbsent(n.id) {
		time.Sleep(n.tick)
	}
	return nil
}
