package raft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

// operation is a use of the library's API.
type operation struct {
	weight int
	do     func(*instance)
}

// randomOperations returns writes and a random subset of the other operations, each repeated by its weight. Leaving
// operations out keeps one from always masking another (swarm testing).
func randomOperations() []func(*instance) {
	var chosen []func(*instance)
	for i, op := range []operation{
		{8, (*instance).write},
		{3, (*instance).read},
		{2, (*instance).barrierRead},
		{3, (*instance).verify},
		{2, (*instance).changeMembership},
		{2, (*instance).transfer},
		{2, (*instance).snapshot},
		{1, (*instance).stop},
		{1, (*instance).reload},
		{1, (*instance).inspect},
	} {
		if i == 0 || chance(0.5) {
			for range op.weight {
				chosen = append(chosen, op.do)
			}
		}
	}
	return chosen
}

// maxPending limits the random calls in progress on one instance.
const maxPending = 6

// workload starts random operations, in whatever state the instance is, until the faults end. A leader gets more.
func (in *instance) workload() {
	n := in.node
	for !in.stopped.Load() && clustertest.Now() < n.faultsEnd() {
		leader := in.State() == raft.Leader
		switch {
		case n.restore && !n.restored.Load():
			if leader && !n.restoring.Swap(true) {
				in.restoreBackup()
			}
		case leader || chance(0.2):
			for range min(pick(1, 1, 1, 3), maxPending-int(in.pending.Load())) {
				in.pending.Add(1)
				go func() {
					defer in.pending.Add(-1)
					time.Sleep(rand.N(n.ticks(pick(0.001, 0.2))))
					pick(n.operations...)(in)
				}()
			}
		}
		time.Sleep(rand.N(n.tick))
	}
	in.recover()
}

// quorumLimit is the limit for a call that may wait for other servers: it may have to outlast the faults.
func (r *run) quorumLimit() time.Duration {
	return time.Duration(max(r.faultsEnd()-clustertest.Now(), 0)) + r.recoveryLimit()
}

// errBlocked is the result of a call that is blocked because of a known bug.
var errBlocked = errors.New("the call did not return")

// call runs f, and fails the run if f is still blocked after the limit. It waits in steps, so that a pause of the node
// uses up only one step.
func (in *instance) call(name string, limit time.Duration, f func() error) error {
	n := in.node
	n.pending.Add(1)
	defer n.pending.Add(-1)
	done := make(chan error, 1)
	go func() { done <- f() }()
	const steps = 20
	for range steps {
		select {
		case err := <-done:
			return err
		case <-time.After(limit / steps):
		}
	}
	log.Printf("harness: %s has been blocked for %v in state %v", name, limit, in.State())
	if state := in.State(); state != raft.Shutdown && !in.stopped.Load() {
		name += " in state " + state.String()
	} else if name != "Shutdown" {
		name = callDuringShutdown
	}
	if strings.HasSuffix(name, "Leader") && n.rejecting.Load() {
		n.fail(followerAccepts, "%s did not return", name)
	}
	if n.excuse(name, "it did not return") {
		return errBlocked
	}
	var err error
	clustertest.Within(n.tick, name, func() { err = <-done })
	return err
}

// enqueueTimeout returns a timeout for the calls that take one. Zero means none.
func (in *instance) enqueueTimeout() time.Duration { return in.node.ticks(pick(0, 0.01, 1)) }

func randomKey() string { return pick("x", "y", "z") }

func (in *instance) write() { in.put(randomKey()) }

func (in *instance) put(key string) error {
	return in.apply(check.Op{Kind: check.Put, Key: key, Value: fmt.Sprint(in.node.values.Add(1))})
}

func (in *instance) read() { in.apply(check.Op{Kind: check.Get, Key: randomKey()}) }

// apply sends a command through the log, and records it in the history.
func (in *instance) apply(op check.Op) error {
	command, _ := json.Marshal(op)
	recorded := clustertest.Invoke(op)
	var f raft.ApplyFuture
	err := in.call("Apply", in.node.quorumLimit(), func() error {
		f = in.Apply(command, in.enqueueTimeout())
		return f.Error()
	})
	switch err {
	case nil:
		r := f.Response().(response)
		in.node.acknowledged(r.position, f.Index(), command)
		recorded.OK(r.Result)
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
		recorded.Failed()
	}
	return err
}

// barrierRead reads the local state machine after a barrier, which must make the read linearizable.
func (in *instance) barrierRead() {
	key := randomKey()
	recorded := clustertest.Invoke(check.Op{Kind: check.Get, Key: key})
	before, _ := in.node.committed()
	if in.call("Barrier", in.node.quorumLimit(), func() error { return in.Barrier(in.enqueueTimeout()).Error() }) != nil {
		recorded.Failed()
		return
	}
	after := in.fsm.read()
	if after.Count < before {
		in.node.fail(barrierWaits, "the state machine has %d commands, but %d were applied before the call", after.Count, before)
	}
	value, found := after.Values[key]
	recorded.OK(check.Result{Value: value, Found: found})
}

// verify checks that VerifyLeader fails if a leader of a later term had already committed a command.
func (in *instance) verify() {
	n := in.node
	_, committed := n.committed()
	err := in.call("VerifyLeader", n.quorumLimit(), func() error { return in.VerifyLeader().Error() })
	if term := n.store.term(); err == nil && term < committed {
		n.fail(verifiedLeader, "it succeeded in term %d, but a command of term %d was applied before the call", term, committed)
	}
}

func (in *instance) changeMembership() {
	n := in.node
	c := change{
		method:    pick("RemoveServer", "DemoteVoter", "AddNonvoter", "AddVoter", "AddVoter", "AddVoter"),
		id:        rand.N(n.servers),
		prevIndex: n.randomPrevIndex(),
	}
	resigns := c.id == n.id && (c.method == "RemoveServer" || c.method == "DemoteVoter")
	if resigns {
		n.resignations.Add(1)
	}
	term := n.store.term()
	var f raft.IndexFuture
	err := in.call(c.method, n.quorumLimit(), func() error {
		f = c.send(in)
		return f.Error()
	})
	if resigns && (err == nil || err == raft.ErrNotLeader || err == raft.ErrEnqueueTimeout) {
		n.resignations.Add(-1)
	}
	if err == nil {
		n.changed(c, f.Index())
		if resigns {
			in.awaitStepDown(resignationEnds, term)
		}
	}
}

// transfer hands over leadership. The library gives up after its election timeout, so the call needs no other server.
func (in *instance) transfer() {
	id := rand.N(in.node.servers)
	term := in.node.store.term()
	err := in.call("LeadershipTransfer", in.node.ticks(localTicks), func() error {
		if chance(0.5) {
			return in.LeadershipTransfer().Error()
		}
		return in.LeadershipTransferToServer(serverID(id), address(id)).Error()
	})
	switch err {
	case nil:
		in.awaitStepDown(transferStepsDown, term)
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
	default:
		log.Print("harness: leadership transfer failed: ", err)
		if !strings.Contains(err.Error(), "itself") {
			in.transferTerm.Store(term)
		}
	}
}

func (in *instance) snapshot() {
	restores := in.fsm.restores.Load()
	before := in.fsm.read().Count
	var f raft.SnapshotFuture
	err := in.call("Snapshot", in.node.quorumLimit(), func() error {
		f = in.Snapshot()
		return f.Error()
	})
	if err != nil {
		return
	}
	if in.fsm.restores.Load() != restores {
		before = 0 // the leader's snapshot can be older than the state that it replaces
	}
	in.node.checkSnapshot(f, before)
}

// inspect calls the methods that only report.
func (in *instance) inspect() {
	in.call("Stats", in.node.ticks(localTicks), func() error {
		_, _, _, _, _ = in.Stats(), in.Leader(), in.LastContact(), in.LastIndex(), in.AppliedIndex()
		return in.GetConfiguration().Error()
	})
}

// restoreBackup calls Restore as its documentation allows: on a fresh cluster. The library promises nothing about a
// restore that fails, so the other operations start only if it succeeds.
func (in *instance) restoreBackup() {
	op := check.Op{Kind: check.Put, Key: "x", Value: "backup"}
	backup, _ := json.Marshal(state{Values: map[string]string{op.Key: op.Value}})
	meta := &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Index: pick[uint64](1, 1000), Term: 1, Size: int64(len(backup))}
	recorded := clustertest.Invoke(op)
	if in.call("Restore", in.node.quorumLimit(), func() error { return in.Restore(meta, bytes.NewReader(backup), 0) }) == nil {
		if got := in.fsm.read().Values[op.Key]; got != op.Value || in.LastIndex() <= meta.Index {
			in.node.fail(restoreTakesEffect, "the value is %q at index %d, after a backup with index %d", got, in.LastIndex(), meta.Index)
		}
		recorded.OK(check.Result{})
		in.node.restored.Store(true)
	}
}
