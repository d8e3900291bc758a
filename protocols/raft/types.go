package raft

import "lightcone/protocols/kv"

// Types returns an example of each type that a server sends or stores, for live.Register. They include the messages of package
// kv, but not the commands of a [StateMachine]. The keys name the types in files, and so never change.
func Types() map[string]any {
	return map[string]any{
		"kv.Command":                kv.Command{},
		"kv.Reply":                  kv.Reply{},
		"kv.Request":                kv.Request{},
		"raft.AppendEntries":        AppendEntries{},
		"raft.AppendEntriesReply":   AppendEntriesReply{},
		"raft.ChangeReply":          ChangeReply{},
		"raft.ChangeRequest":        ChangeRequest{},
		"raft.Configuration":        Configuration{},
		"raft.InstallSnapshot":      InstallSnapshot{},
		"raft.InstallSnapshotReply": InstallSnapshotReply{},
		"raft.ReadIndexReply":       ReadIndexReply{},
		"raft.ReadIndexRequest":     ReadIndexRequest{},
		"raft.RequestVote":          RequestVote{},
		"raft.RequestVoteReply":     RequestVoteReply{},
		"raft.TimeoutNow":           TimeoutNow{},
		"raft.TransferReply":        TransferReply{},
		"raft.TransferRequest":      TransferRequest{},
		"raft.checkpoint":           checkpoint{},
		"raft.proposal":             proposal{},
		"raft.record":               record{},
	}
}
