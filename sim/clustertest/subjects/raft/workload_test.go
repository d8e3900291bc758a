package raft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"reflect"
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
	if in.call("Barrier", in.node.quorumLimit(), func() error { return in.Barrier(in.enqueueTimeout()).Error() }) != nil {
		recorded.Failed()
		return
	}
	value, found := in.fsm.read().Values[key]
	recorded.OK(check.Result{Value: value, Found: found})
}

// verify checks that VerifyLeader fails if a leader of a later term had already committed a command.
func (in *instance) verify() {
	n := in.node
	committed := n.committedTerm()
	err := in.call("VerifyLeader", n.quorumLimit(), func() error { return in.VerifyLeader().Error() })
	if term := n.store.term(); err == nil && term < committed {
		n.fail(verifiedLeader, "it succeeded in term %d, but a command of term %d was applied before the call", term, committed)
	}
}

func (in *instance) changeMembership() {
	id, timeout := rand.N(in.node.servers), in.enqueueTimeout()
	var name string
	var change func() raft.IndexFuture
	switch rand.N(6) {
	case 0:
		name, change = "RemoveServer", func() raft.IndexFuture { return in.RemoveServer(serverID(id), 0, timeout) }
	case 1:
		name, change = "DemoteVoter", func() raft.IndexFuture { return in.DemoteVoter(serverID(id), 0, timeout) }
	case 2:
		name, change = "AddNonvoter", func() raft.IndexFuture { return in.AddNonvoter(serverID(id), address(id), 0, timeout) }
	default:
		name, change = "AddVoter", func() raft.IndexFuture { return in.AddVoter(serverID(id), address(id), 0, timeout) }
	}
	resigns := id == in.node.id && (name == "RemoveServer" || name == "DemoteVoter")
	if resigns {
		in.node.resignations.Add(1)
	}
	err := in.call(name, in.node.quorumLimit(), func() error { return change().Error() })
	if resigns && (err == nil || err == raft.ErrNotLeader || err == raft.ErrEnqueueTimeout) {
		in.node.resignations.Add(-1)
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
	case nil, raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
	default:
		log.Print("harness: leadership transfer failed: ", err)
		if !strings.Contains(err.Error(), "itself") {
			in.transferTerm.Store(term)
		}
	}
}

func (in *instance) snapshot() {
	in.call("Snapshot", in.node.quorumLimit(), func() error { return in.Snapshot().Error() })
}

// reload calls ReloadConfig in the versions that have it.
func (in *instance) reload() {
	method := reflect.ValueOf(in.Raft).MethodByName("ReloadConfig")
	if !method.IsValid() {
		return
	}
	n, config := in.node, reflect.New(method.Type().In(0))
	setField(config.Interface(), "TrailingLogs", pick(0, 2, 16))
	setField(config.Interface(), "SnapshotInterval", n.ticks(pick(0.5, 3)))
	setField(config.Interface(), "SnapshotThreshold", pick(1, 8))
	setField(config.Interface(), "HeartbeatTimeout", n.ticks(pick(1, 1.5)))
	setField(config.Interface(), "ElectionTimeout", n.ticks(pick(1.5, 2)))
	if err := method.Call([]reflect.Value{config.Elem()})[0]; !err.IsNil() {
		n.fail(reloadSucceeds, "%v", err)
	}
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
		recorded.OK(check.Result{})
		in.node.restored.Store(true)
	}
}
