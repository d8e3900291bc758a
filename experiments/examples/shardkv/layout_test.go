// Package shardkv is an example of a system that is built on lightcone's Raft, in several groups. It is the sharded key-value store
// of MIT's course 6.5840: a replicated controller assigns shards to replicated groups, and the groups hand shards to each other.
//
// Read layout_test.go, controller_test.go and server_test.go, in that order. hunt_test.go tests the store, and finds its planted
// bugs. All files are tests, so that no program can depend on the example.
package shardkv

import (
	"encoding/json"

	"lightcone/protocols/raft"
	"lightcone/sim"
)

const shardCount = 4

func shardOf(key string) int { return int(key[len(key)-1]) % shardCount }

// controllerGroup is the group of the controller. The groups that hold data count from 1.
const controllerGroup = 0

// layout says which nodes form which group.
type layout struct {
	dataGroups int
	replicas   int // of each group
	bug        bug // "" for the correct store
}

func (l layout) servers() int { return (l.dataGroups + 1) * l.replicas }

func (l layout) groupOf(id sim.NodeID) int { return int(id) / l.replicas }

func (l layout) members(group int) (ids []sim.NodeID) {
	for i := range l.replicas {
		ids = append(ids, sim.NodeID(group*l.replicas+i))
	}
	return ids
}

// anyMember returns a random member of a group.
func (l layout) anyMember(env *sim.Env, group int) sim.NodeID {
	return l.members(group)[env.Rand().IntN(l.replicas)]
}

func (l layout) newProcess(id sim.NodeID) sim.Process {
	if l.groupOf(id) == controllerGroup {
		return &controller{layout: l}
	}
	return &server{layout: l, group: l.groupOf(id)}
}

// startRaft returns the running Raft server of a node. A hunt varies how often it takes snapshots.
func (l layout) startRaft(env *sim.Env, m raft.StateMachine) *raft.Server {
	s, err := raft.NewServer(raft.Config{
		Voters:        l.members(l.groupOf(env.ID())),
		PreVote:       true,
		CheckQuorum:   true,
		SnapshotEvery: sim.OneOf(env, "snapshot every", 20, 3),
	}, m)
	if err != nil {
		panic(err)
	}
	s.Init(env)
	return s
}

// encode uses JSON, which writes the keys of a map in a fixed order. It leaves out unexported fields.
func encode(state any) []byte {
	data, err := json.Marshal(state)
	if err != nil {
		panic(err)
	}
	return data
}

// decode returns a fresh value. Decoding into a live one would merge its maps with those of the snapshot.
func decode[T any](data []byte) (state T) {
	if err := json.Unmarshal(data, &state); err != nil {
		panic(err)
	}
	return state
}

// A bug is a mistake that can be planted in the store. Each has one place in server_test.go.
type bug string

const (
	sessionsStayBehind  bug = "sessions-stay-behind"  // a shard moves without its sessions
	oldOwnerReclaims    bug = "old-owner-reclaims"    // after a restart, a server serves a shard that it has given away
	ackBeforeReplicated bug = "ack-before-replicated" // the new owner acknowledges a shard that is not committed yet
	staleAck            bug = "stale-ack"             // the acknowledgment of an earlier move releases a shard
	sessionsRevert      bug = "sessions-revert"       // a restart forgets the sessions since the shard arrived
	staleHandoff        bug = "stale-handoff"         // the data of an earlier move is adopted
)
