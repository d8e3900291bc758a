package summarytime

import (
	"os"
	"strconv"
	"testing"

	"lightcone/cmd/command"
	"lightcone/experiments"
	hunting "lightcone/internal/hunt"
	"lightcone/internal/testkit/published"
	"lightcone/protocols/kv/kvtest"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// A hunt looks for one bug. It has the default budget, or a tenth of that with -short.
type hunt struct {
	name string
	run  func(*testing.T)
}

func hunts() []hunt {
	all := publishedHunts()
	for _, bug := range raft.Bugs() {
		all = append(all, hunt{"test/raft/" + string(bug), func(t *testing.T) { huntInTest(t, bug) }})
	}
	for _, bug := range raft.Bugs() {
		all = append(all, hunt{"command/raft/" + string(bug), func(*testing.T) { huntWithCommand(bug) }})
	}
	return all
}

// publishedHunts run only under go test, since the command's catalog lacks these protocols.
func publishedHunts() (all []hunt) {
	add := func(name string, cfg sim.Config, o simtest.HuntOptions) {
		all = append(all, hunt{"test/published/" + name, func(t *testing.T) { simtest.Hunt(t, cfg, o) }})
	}
	// The options are each protocol's assumptions, and the faults that its bug needs.
	isKafka := map[string]bool{"kip-101": true, "kip-279": true, "kafka-7128": true}
	for _, bug := range published.Bugs() {
		add(bug.Name, bug.Broken, simtest.HuntOptions{NoSlowWrites: isKafka[bug.Name]})
	}
	add("snowflake", published.Snowflake(false), simtest.HuntOptions{NoRestarts: true})
	add("wal", published.WAL(false), simtest.HuntOptions{Also: simtest.TornWrites})
	add("riak", published.Riak(false), simtest.HuntOptions{Also: simtest.LostDisks | simtest.CorruptDisks})
	add("prevote", published.PreVote(false), simtest.HuntOptions{Also: simtest.LastingFaults, MaxDown: 2})
	return all
}

func huntInTest(t *testing.T, bug raft.Bug) {
	store := raft.Protocol()
	defaults := store.Params
	store.Params = func() any {
		p := defaults().(*raft.Params)
		plant(bug, p)
		return p
	}
	kvtest.Hunt(t, store)
}

// plant also turns on the feature that has the bug. The command varies the parameters by itself, but kvtest.Hunt does not.
func plant(bug raft.Bug, p *raft.Params) {
	p.Bug = string(bug)
	switch bug {
	case raft.CommitOldTerm, raft.ChangeBeforeCommit:
		p.NoEntryAtTermStart = true
	case raft.CommitNotClamped:
		p.MaxBatch = 1
	case raft.PreVoteCounted:
		p.PreVote = true
	case raft.ReadBeforeCommit, raft.ReadWithoutConfirmation:
		p.Reads = string(raft.ReadIndex)
	case raft.LeaseWithoutMargin, raft.VoteDuringLease, raft.IndexLeasedEarly, raft.LeaseAfterTransfer:
		p.Reads = string(raft.ReadLease)
		p.CheckQuorum = true
		p.DriftBound = 100_000
		p.FollowerReads = bug == raft.IndexLeasedEarly
	case raft.SessionsNotInSnapshot, raft.OldSnapshotInstalled, raft.StaleSuffixKept, raft.SnapshotDataWrittenLate, raft.TailCopiedLate:
		p.SnapshotEvery = 3
		p.SnapshotKeep = 0
	}
}

func huntWithCommand(bug raft.Bug) {
	args := []string{"hunt", "raft", "--set", "params.bug=" + string(bug)}
	if testing.Short() {
		args = append(args, "--runs", strconv.Itoa(hunting.SwarmRuns/10))
	}
	os.Exit(command.Run(experiments.Catalog(), args, os.Stdout, os.Stderr))
}

// huntVariable has the name of the hunt that a child process runs.
const huntVariable = "LIGHTCONE_TIMED_HUNT"

// TestChild is the child process of BenchmarkSummary.
func TestChild(t *testing.T) {
	for _, h := range hunts() {
		if h.name == os.Getenv(huntVariable) {
			h.run(t)
			return
		}
	}
	t.Skip("only BenchmarkSummary runs this test")
}
