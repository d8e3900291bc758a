package raft

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// The names of the checks that a successful call has had its documented effect.
const (
	changeTakesEffect  = "a successful membership change is in the configuration"
	changeIsGuarded    = "a membership change respects prevIndex"
	resignationEnds    = "a leader that gives up its vote steps down"
	leaderVotes        = "only a voter becomes the leader"
	transferStepsDown  = "a successful leadership transfer ends the leader's term"
	barrierWaits       = "Barrier waits for all preceding commands"
	snapshotIsComplete = "a snapshot has exactly the commands up to its index"
	snapshotSurvives   = "a restart recovers the last successful snapshot"
	restoreTakesEffect = "Restore replaces the state and skips the backup's index"
	reloadTakesEffect  = "ReloadConfig applies all of a valid configuration, and none of an invalid one"
	shutdownStops      = "the state machine is not used after Shutdown"
)

// decodeConfiguration decodes a log entry's data. Old versions do not export their function for that.
func decodeConfiguration(data []byte) raft.Configuration {
	var c raft.Configuration
	if err := codec.NewDecoderBytes(data, &codec.MsgpackHandle{}).Decode(&c); err != nil {
		panic(err)
	}
	return c
}

// membership returns whether a configuration lists a server, and whether the server has a vote.
func membership(c raft.Configuration, id int) (member, voter bool) {
	i := slices.IndexFunc(c.Servers, func(s raft.Server) bool { return s.ID == serverID(id) })
	return i >= 0, i >= 0 && c.Servers[i].Suffrage == raft.Voter
}

// change is a request to change the membership.
type change struct {
	method    string
	id        int
	prevIndex uint64
}

// send calls the library.
func (c change) send(in *instance) raft.IndexFuture {
	timeout := in.enqueueTimeout()
	switch c.method {
	case "RemoveServer":
		return in.RemoveServer(serverID(c.id), c.prevIndex, timeout)
	case "DemoteVoter":
		return in.DemoteVoter(serverID(c.id), c.prevIndex, timeout)
	case "AddNonvoter":
		return in.AddNonvoter(serverID(c.id), address(c.id), c.prevIndex, timeout)
	default:
		return in.AddVoter(serverID(c.id), address(c.id), c.prevIndex, timeout)
	}
}

// isIn reports whether a configuration shows the change's effect.
func (c change) isIn(configuration raft.Configuration) bool {
	member, voter := membership(configuration, c.id)
	switch c.method {
	case "RemoveServer":
		return !member
	case "DemoteVoter":
		return !voter
	case "AddNonvoter":
		return member // a voter keeps its vote
	default:
		return voter
	}
}

// randomPrevIndex usually returns zero, which allows any configuration, and otherwise the index of a recent one.
func (n *node) randomPrevIndex() (index uint64) {
	if chance(0.7) {
		return 0
	}
	n.check(func(l *ledger) (string, string) {
		if recent := l.changes[max(len(l.changes)-2, 0):]; len(recent) > 0 {
			index = pick(recent...)
		}
		return "", ""
	})
	return index
}

// changed is called when a membership change has succeeded at a log index.
func (n *node) changed(c change, index uint64) {
	n.check(func(l *ledger) (string, string) {
		configuration, ok := l.configurations[slot{n.id, index}]
		if !ok || !c.isIn(configuration) {
			return changeTakesEffect, fmt.Sprintf("after %s of %s, entry %d has %v", c.method, name(c.id), index, configuration.Servers)
		}
		for _, other := range l.changes {
			if c.prevIndex != 0 && c.prevIndex < other && other < index {
				return changeIsGuarded, fmt.Sprintf("%s with prevIndex %d succeeded at %d, after a change at %d", c.method, c.prevIndex, index, other)
			}
		}
		l.changes = append(l.changes, index)
		return "", ""
	})
}

// checkVoter checks that a new leader has a vote in the latest configuration in its log. The library may be busy or
// blocked at this point, so the check reads the store.
func (n *node) checkVoter() {
	entry := n.store.lastConfiguration()
	if entry == nil || entry.Index <= n.snapshotIndex[n.id].Load() {
		return // a snapshot may have a later configuration
	}
	configuration := decodeConfiguration(entry.Data)
	if _, voter := membership(configuration, n.id); !voter {
		n.failLast(leaderVotes, "%s leads term %d with %v", name(n.id), n.store.term(), configuration.Servers)
	}
}

// awaitStepDown checks that the instance soon stops leading a term. It counts its own sleeps, so that a pause does not
// use up the limit.
func (in *instance) awaitStepDown(check string, term uint64) {
	n := in.node
	for range localTicks {
		if in.stopped.Load() || in.State() != raft.Leader || n.store.term() != term {
			return
		}
		time.Sleep(n.tick)
	}
	n.failLast(check, "%s still leads term %d after %v", name(n.id), term, n.ticks(localTicks))
}

// checkSnapshot checks a snapshot that was requested after the state machine had applied a number of commands.
func (n *node) checkSnapshot(f raft.SnapshotFuture, before int) {
	meta, reader, err := f.Open()
	if err != nil {
		return // newer snapshots may have replaced it already
	}
	defer reader.Close()
	var s state
	if err := json.NewDecoder(reader).Decode(&s); err != nil {
		n.fail(snapshotIsComplete, "snapshot %s cannot be read: %v", meta.ID, err)
		return
	}
	n.check(func(l *ledger) (string, string) {
		want := 0
		for want < len(l.commands) && l.commands[want].index <= meta.Index {
			want++
		}
		if s.Count != want || s.Count < before {
			return snapshotIsComplete, fmt.Sprintf("snapshot %s has %d commands, want %d, and at least the %d before the call", meta.ID, s.Count, want, before)
		}
		l.snapshotted[n.id] = max(l.snapshotted[n.id], s.Count)
		return "", ""
	})
}

// checkRecovered checks the state machine that NewRaft has restored, given the result of snapshotted before that call.
func (in *instance) checkRecovered(snapshotted int) {
	if count := in.fsm.read().Count; count < snapshotted && !in.node.excuseRestart() {
		in.node.fail(snapshotSurvives, "the state machine has %d commands, but a snapshot had %d", count, snapshotted)
	}
}

// snapshotted returns the most commands in a snapshot that this server has taken on request.
func (n *node) snapshotted() (count int) {
	n.check(func(l *ledger) (string, string) {
		count = l.snapshotted[n.id]
		return "", ""
	})
	return count
}

// reload calls ReloadConfig in the versions that have it, and reads the configuration back.
func (in *instance) reload() {
	set := reflect.ValueOf(in.Raft).MethodByName("ReloadConfig")
	get := reflect.ValueOf(in.Raft).MethodByName("ReloadableConfig")
	if !set.IsValid() || !get.IsValid() || !in.reloading.TryLock() {
		return
	}
	defer in.reloading.Unlock()
	n := in.node
	valid := rand.N(5) > 0
	config := reflect.New(set.Type().In(0))
	setField(config.Interface(), "TrailingLogs", pick(0, 2, 16))
	setField(config.Interface(), "SnapshotInterval", n.ticks(pick(0.5, 3)))
	setField(config.Interface(), "SnapshotThreshold", pick(1, 8))
	setField(config.Interface(), "HeartbeatTimeout", n.ticks(pick(1, 1.5)))
	setField(config.Interface(), "ElectionTimeout", n.ticks(pick(1.5, 2)))
	want := config.Elem().Interface()
	if !valid {
		setField(config.Interface(), "SnapshotInterval", 0)
		want = get.Call(nil)[0].Interface()
	}
	err := set.Call([]reflect.Value{config.Elem()})[0]
	if got := get.Call(nil)[0].Interface(); err.IsNil() != valid || got != want {
		n.fail(reloadTakesEffect, "the result for %+v is %v, and the configuration is now %+v", config.Elem(), err, got)
	}
}
