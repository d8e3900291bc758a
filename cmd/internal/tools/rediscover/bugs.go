package main

import (
	"os/exec"
	"slices"
)

// bug is a known bug, and the general harness that is to find it.
type bug struct {
	name       string
	subject    subject
	bad, fixed string // versions; both are empty for a planted bug
	symptom    string // a regular expression that matches the first line of the failure
}

// subject is a harness.
type subject interface {
	// command builds the harness against a version, and returns a hunt that prints a line for each failure.
	command(b *builder, a attempt, version string) (*exec.Cmd, error)
}

const (
	systems  = "experiments/harnesses/systems/"
	subjects = "experiments/harnesses/subjects/"
)

func knownBugs() []bug {
	serf := goTest{dir: systems + "serf", test: "TestCluster", module: "github.com/hashicorp/serf"}
	others := []bug{
		{"serf-606", serf, "v0.9.2", "v0.9.3", `the broadcast queues drain.*intent_queue`},
	}
	return slices.Concat(etcdBugs(), natsBugs(), others, hashicorpBugs(), plantedBugs(), falseAlarms())
}

func hashicorpBugs() []bug {
	raft := goTest{dir: subjects + "raft", test: "TestRaft", module: "github.com/hashicorp/raft"}
	memberlist := goTest{dir: subjects + "memberlist", test: "TestCluster", module: "github.com/hashicorp/memberlist"}
	return []bug{
		{"hashicorp-raft-308", raft, "v1.1.0", "v1.1.1", "a leader without a quorum of voters steps down"},
		{"hashicorp-raft-390", raft, "v1.1.2", "v1.2.0", "^Shutdown did not return"},
		{"hashicorp-raft-413", raft, "v1.1.2", "v1.2.0", "^LeadershipTransfer in state Candidate did not return"},
		{"hashicorp-raft-493", raft, "v1.3.6", "v1.3.7", "a failed leadership transfer ends"},
		{"hashicorp-raft-nonvoter", raft, "v1.3.6", "v1.3.7", "only a voter becomes the leader"},
		{"hashicorp-memberlist-242", memberlist, "v0.2.4", "v0.3.0", "a dead peer is removed"},
	}
}

func plantedBugs() (all []bug) {
	names := []string{
		"early-compaction", "unsynced-install", "torn-tail", "sync-retry", "split-snapshot",
		"lock-order", "stale-sessions", "resend-as-new", "early-read", "stale-waiter",
	}
	for _, name := range names {
		store := goTest{dir: subjects + "replstore", test: "TestCluster", flags: []string{"-bug=" + name}}
		// The correct store passes, so any failure is the bug's.
		all = append(all, bug{name: "planted-" + name, subject: store, symptom: "."})
	}
	return all
}

// falseAlarm starts the names of the entries that have no bug, so that a hunt must find nothing.
const falseAlarm = "false-alarm-"

func falseAlarms() []bug {
	return []bug{
		{name: falseAlarm + "kvhttp", subject: goTest{dir: subjects + "kvhttp", test: "TestCluster"}, symptom: "."},
		{name: falseAlarm + "replstore", subject: goTest{dir: subjects + "replstore", test: "TestCluster"}, symptom: "."},
		{name: falseAlarm + "bbolt", subject: goTest{dir: systems + "bbolt", test: "TestCommitsSurviveCrashes"}, symptom: "."},
	}
}
