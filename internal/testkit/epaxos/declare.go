package epaxos

import (
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the settings of a replica.
type Params struct {
	Recover         time.Duration `yaml:"recover" jsonschema:"description=least wait before a replica recovers an instance"`
	FastWait        time.Duration `yaml:"fast-wait" jsonschema:"description=how long a majority waits for the fast quorum"`
	CheckpointEvery int           `yaml:"checkpoint-every" jsonschema:"description=least number of executions between checkpoints"`
	Bug             string        `yaml:"bug" jsonschema:"description=a planted bug"`
}

// Store declares the store as a new user would, with no more than it needs to run.
var Store = declare.Store[Params]{
	Name:   "epaxos",
	Params: Params{Recover: 100 * time.Millisecond, FastWait: 20 * time.Millisecond, CheckpointEvery: 32},
	New:    func(p Params, _ sim.NodeID) sim.Process { return &Replica{Params: p} },
	Extend: func(in *declare.Instance, _ Params, nodes int) error {
		if nodes != 3 && nodes != 5 {
			return fmt.Errorf("epaxos needs 3 or 5 nodes, not %d", nodes)
		}
		*in = declare.Counter("slow commits", "instances", func(r *Replica) int { return r.slow }).Of(*in)
		return nil
	},
}

// Bugs lists the planted bugs, each with its public source. A name such as efficient/epaxos#11 refers to GitHub.
var Bugs = []string{
	// Commands of one component with equal sequence numbers run in local order (efficient/epaxos#11).
	"no-tie-break",
	// The owner executes and replies before its commit is durable (adapted from efficient/epaxos#27).
	"execute-before-commit",
	// A PreAccept is acknowledged without a write (efficient/epaxos#28).
	"volatile-preaccept",
	// Only the last dependency of each row is followed, so a no-op hides the earlier ones (Whittaker, bipartisan_paxos,
	// epaxos_dependency_bug.tex).
	"highest-dep-only",
	// Recovery accepts the first pre-accepted value, even if it differs from the proposal (efficient/epaxos#29).
	"recover-first-reply",
	// A dependency that the replica has never heard of is not recovered (adapted from efficient/epaxos#26).
	"wait-for-unknown",
	// A promise makes an old vote look new (Sutra, arXiv 1906.10917; efficient/epaxos#20).
	"single-ballot",
	// On disk, the voted ballot replaces the promised one (imdea-software/swiftpaxos#3).
	"promise-overwritten",
	// A majority commits on the fast path, while recovery assumes all but one (efficient/epaxos#10). It needs five servers.
	"majority-fast-quorum",
	// A repeated reply counts again (mwhittaker/frankenpaxos#3). It needs five servers and duplicated messages.
	"count-duplicates",
}

// Protocol returns the store with one of [Bugs], or the correct store for "". It panics for any other name, since a test
// would otherwise hunt a bug that is not there.
func Protocol(bug string) declare.Protocol {
	if bug != "" && !slices.Contains(Bugs, bug) {
		panic(fmt.Sprintf("epaxos: the bug is %q, want one of %q", bug, Bugs))
	}
	store := Store
	store.Params.Bug = bug
	return store.Protocol()
}
