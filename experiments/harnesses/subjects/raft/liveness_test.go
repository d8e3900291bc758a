package raft

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

// The names of the liveness checks. A blocked call is reported as "Apply in state Leader did not return", for example.
const (
	callDuringShutdown = "a call that overlaps Shutdown"
	stepsDown          = "a leader without a quorum of voters steps down"
	electsLeader       = "a healed cluster elects a leader"
	electsAfterRemoval = "a healed cluster elects a leader after one tried to give up its vote"
	pipelineSends      = "a pipelined send returns"
	followerAccepts    = "a follower eventually accepts the leader's log"
	transferEnds       = "a failed leadership transfer ends"
	newLeaderAccepts   = "a new leader has no transfer in progress"
	acceptsWrites      = "a healed cluster accepts writes"
	converges          = "a healed cluster converges"
)

// stepDownCheck returns an invariant: no running server stays the leader for stepDownTicks while it cannot reach a
// quorum of its voters. It looks ten times per tick.
func (r *run) stepDownCheck() func(sim.View) error {
	var next sim.Time
	since := make([]sim.Time, r.servers)
	return func(v sim.View) error {
		if v.Now() < next {
			return nil
		}
		next = v.Now() + sim.Time(r.tick/10)
		leaders := v.Holders("leader")
		for id := range r.servers {
			leader := sim.NodeID(id)
			if !slices.Contains(leaders, leader) || !v.Up(leader) || v.Paused(leader) || r.reachesQuorum(v, leader) || r.ended.Load() {
				since[id] = 0
			} else if since[id] == 0 {
				since[id] = v.Now()
			} else if d := time.Duration(v.Now() - since[id]); d > r.ticks(stepDownTicks) {
				return fmt.Errorf("%s is still the leader after %v, with a lease of %v and servers %v",
					name(id), d.Round(time.Millisecond), r.config.LeaderLeaseTimeout, r.configurations[id].Load().Servers)
			}
		}
		return nil
	}
}

func (r *run) reachesQuorum(v sim.View, leader sim.NodeID) bool {
	members := r.configurations[leader].Load()
	if members == nil {
		return true
	}
	voters, reached := 0, 0
	for _, s := range members.Servers {
		if s.Suffrage == raft.Voter {
			voters++
			if id := sim.NodeID(number(s.ID)); id == leader || v.Up(id) && !v.Paused(id) && v.Connected(leader, id) && v.Connected(id, leader) {
				reached++
			}
		}
	}
	return reached > voters/2
}

// recover runs on every server after the faults have ended. Once the server is the leader, it writes, reads every key,
// and then publishes its state for the other members to reach.
func (in *instance) recover() {
	n := in.node
	for ; !in.stopped.Load() && !n.ended.Load(); time.Sleep(n.tick) {
		if in.pending.Load() > 0 {
			continue
		}
		report := &progress{role: in.State(), term: n.store.term(), state: in.fsm.read()}
		if report.role == raft.Leader && n.goal.Load() == nil {
			report.err = in.put("x")
			for _, key := range []string{"x", "y", "z"} {
				if report.err == nil {
					report.err = in.apply(check.Op{Kind: check.Get, Key: key})
				}
			}
			if report.err == nil {
				n.goal.Store(new(in.fsm.read().Count))
			}
		}
		report.transferred = in.transferTerm.Load() == report.term
		n.progress[n.id].Store(report)
	}
}

// progress is a server's latest report during recovery.
type progress struct {
	role        raft.RaftState
	term        uint64
	state       state
	err         error // of the leader's last write
	transferred bool  // a leadership transfer has failed in this term
}

// awaitRecovery is the main function of the test's client. It waits until the healed cluster has recovered, and then
// until every server has shut down and all calls have returned.
func (r *run) awaitRecovery() error {
	// The history must not be empty, even if no server gets to record anything.
	clustertest.Invoke(check.Op{Kind: check.Get, Key: "x"}).Failed()
	// A server that is down when the faults end must not get to run, so the choice comes just before.
	sleepUntil(r.faultsEnd() - sim.Time(r.tick/10))
	if r.minority {
		r.chooseAbsent()
	}
	sleepUntil(r.faultsEnd())
	if r.minority {
		r.awaitMajority()
	}
	if violated, detail := r.awaitChecks(func() bool { return true }); violated != "" {
		r.fail(violated, "%s", detail)
	}
	r.ended.Store(true)
	for id := range r.servers {
		for !r.finished[id].Load() {
			time.Sleep(r.tick)
		}
	}
	if v := r.postponed.Load(); v != nil {
		r.fail(v.check, "%s", v.detail)
	}
	return nil
}

func sleepUntil(t sim.Time) {
	for clustertest.Now() < t {
		time.Sleep(time.Duration(t - clustertest.Now()))
	}
}

// awaitChecks waits for the cluster to recover, as long as it is obliged to. It returns the check that still does not
// hold at the limit, or "".
func (r *run) awaitChecks(obliged func() bool) (violated, detail string) {
	// The limit for calls expires first, because a blocked call explains more.
	deadline := clustertest.Now() + sim.Time(r.recoveryLimit()*3/2)
	for !r.ended.Load() && (!r.restore || r.restored.Load()) && obliged() {
		violated, detail = r.unrecovered()
		if violated == "" {
			break
		}
		if clustertest.Now() > deadline {
			if (violated == converges || violated == acceptsWrites) && r.rejecting.Load() {
				violated = followerAccepts
			}
			return violated, detail
		}
		time.Sleep(r.tick)
	}
	return "", ""
}

// unrecovered returns the first check of a healed cluster that does not hold yet, or "".
func (r *run) unrecovered() (violated, detail string) {
	reports, leader := make([]*progress, r.servers), -1
	for id := range reports {
		if r.isAbsent(id) {
			continue
		}
		p := r.progress[id].Load()
		if p == nil {
			return acceptsWrites, name(id) + " is still busy"
		}
		if reports[id] = p; p.role == raft.Leader && (leader < 0 || p.term > reports[leader].term) {
			leader = id
		}
		detail += fmt.Sprintf("\n%s: %v in term %d, %d commands, %v", name(id), p.role, p.term, p.state.Count, r.configurations[id].Load())
	}
	if leader < 0 && r.resignations.Load() > 0 {
		return electsAfterRemoval, "there is none" + detail
	} else if leader < 0 {
		return electsLeader, "there is none" + detail
	}
	p, goal := reports[leader], r.goal.Load()
	if goal == nil {
		detail = fmt.Sprintf("%s answers: %v%s", name(leader), p.err, detail)
		switch {
		case p.err != raft.ErrLeadershipTransferInProgress:
			return acceptsWrites, detail
		case p.transferred:
			return transferEnds, detail
		}
		return newLeaderAccepts, detail
	}
	members := r.configurations[leader].Load()
	if members == nil {
		return converges, "the leader has not reported its configuration"
	}
	for _, s := range members.Servers {
		if r.isAbsent(number(s.ID)) {
			continue
		}
		if got := reports[number(s.ID)].state; got.Count < *goal || got.Count != p.state.Count || !maps.Equal(got.Values, p.state.Values) {
			return converges, fmt.Sprintf("%s has %v, and the leader has %v%s", s.ID, got, p.state, detail)
		}
	}
	return "", ""
}
