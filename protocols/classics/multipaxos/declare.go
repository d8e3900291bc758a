package multipaxos

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/synod"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Sources  int           `yaml:"sources" jsonschema:"minimum=1" jsonschema_description:"number of nodes that submit commands, counted from node 0"`
	Commands int           `yaml:"commands" jsonschema:"minimum=1,maximum=100,description=number of commands that each submitting node sends"`
	Alpha    int           `yaml:"alpha" jsonschema:"minimum=1,maximum=1000,description=how many slots a leader may run ahead of the chosen prefix"`
	Beat     time.Duration `yaml:"heartbeat" jsonschema:"description=heartbeat interval; a node tries to become leader after two to four intervals without a heartbeat"`
	Bug      string        `yaml:"bug" jsonschema:"enum=,enum=own-ledger-only,enum=learns-own-vote,enum=gaps-stay,description=a bug to plant"`

	Phase1 synod.Quorum `yaml:"phase-1-quorum" jsonschema:"minimum=0,description=number of promises that a proposer needs; 0 means a majority"`
	Phase2 synod.Quorum `yaml:"phase-2-quorum" jsonschema:"minimum=0,description=number of acceptors that choose a value; 0 means a majority"`
}

// commands returns a node's commands: A1, A2 and so on for n0.
func (p Params) commands(id sim.NodeID) (own []string) {
	for i := 1; i <= p.Commands && int(id) < p.Sources; i++ {
		own = append(own, fmt.Sprint(synod.Letter(id), i))
	}
	return own
}

const noGap = "a leader leaves no gap"

// Protocol declares Multi-Paxos.
func Protocol() declare.Protocol {
	return declare.Of(Params{Sources: 1, Commands: 3, Alpha: 3, Beat: 50 * time.Millisecond}, build, declare.Protocol{
		Name:     "multi-paxos",
		About:    "A leader runs phase 1 once for all slots of a log, and then phase 2 for each command",
		MaxNodes: 64, // the size of kit.Voters
		Starter:  declare.Starter{Timers: []string{"heartbeat"}},
		Terms:    declare.Terms{Source: "Lamport 1998, 2001", Guarantees: "one log of commands", Timing: "asynchronous; liveness needs timely messages", Failures: "crash and recovery, loss, partitions; needs a majority"},
		Roles:    []string{"leader", "follower", "candidate"},
		Bugs: []declare.Bug{
			{Name: "own-ledger-only", Property: synod.Agreement, About: "a new leader uses only its own log and ignores the promises, which is safe only with Raft's election rule"},
			{Name: "learns-own-vote", Property: synod.Agreement, About: "on hearing that a slot is chosen, a node learns the value that it accepted for that slot, even from a different ballot"},
			{Name: "gaps-stay", Property: noGap, About: "a new leader does not fill gaps in the log with no-ops"},
		},
		Features: []declare.Feature{declare.OneOf("params.alpha", "1", "3", "8")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	warnings, err := synod.CheckQuorums(p.Phase1, p.Phase2, nodes)
	if err := errors.Join(kit.Seats("multi-paxos", 2, nodes), kit.Lasts("heartbeat", p.Beat), err); err != nil {
		return declare.Instance{}, err
	}
	all := commandSet{sources: min(p.Sources, nodes), each: p.Commands}
	electionTimeout := 3 * p.Beat // on average
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process { return &Process{Params: p, own: p.commands(id)} },
		Properties: []sim.Property{
			synod.OneValueBy(p.Phase2, func(p *Process) []string { return p.Log }),
			kit.OfEach(synod.Validity, func(_ sim.View, p *Process) error {
				for slot, c := range p.Log {
					if c != "" && c != NoOp && all.index(c) < 0 {
						return fmt.Errorf("has %s in slot %d", c, slot+1)
					}
				}
				return nil
			}),
			kit.OfEach(noGap, gap),
			learning(all, kit.Retries*electionTimeout),
			kit.Somebody("a gap is filled", func(p *Process) bool { return slices.Contains(p.Log, NoOp) }),
		},
		Watch:    kit.Cost(nil),
		Assumes:  declare.Benign(),
		Warnings: warnings,
	}, nil
}

// learning returns the property that every node that is up executes all commands. A command that no such node has executed
// is not due while its source is down, since it may never have left that node.
func learning(all commandSet, catchUp time.Duration) sim.Property {
	hasAll := func(p *Process) bool { return !slices.Contains(all.executedBy(p), false) }
	isDue := func(v sim.View, command int) bool {
		source := all.sourceOf(command)
		hasExecuted := func(p *Process) bool { return all.executedBy(p)[command] }
		return v.Up(source) && !v.Excused(source) || len(kit.Where(v, hasExecuted)) > 0
	}
	blocked := func(v sim.View, id sim.NodeID) bool {
		p, ok := v.Process(id).(*Process)
		if !ok {
			return false
		}
		for command, executed := range all.executedBy(p) {
			if !executed && isDue(v, command) {
				return true
			}
		}
		return false
	}
	learns := declare.Liveness{
		Unmet:   "never learned the outcome",
		Blocked: blocked,
		Enough:  func(v sim.View) bool { return len(kit.Where(v, hasAll)) > v.Nodes()/2 },
		CatchUp: catchUp,
	}.Property("all learn all commands")
	check := learns.Check
	learns.Check = func(v sim.View) error {
		err := check(v)
		if err != sim.ErrHoldsForNow || len(kit.Where(v, func(p *Process) bool { return len(p.Log) > 0 })) > 0 {
			return err
		}
		if up := kit.Where(v, func(*Process) bool { return true }); 0 < len(up) && len(up) <= v.Nodes()/2 {
			return fmt.Errorf("%s never learned a command (the quorum is lost)", declare.NodeList(up))
		}
		return nothingDue{}
	}
	return learns
}

// nothingDue is the error for a run in which there was nothing to learn.
type nothingDue struct{}

func (nothingDue) Error() string   { return "no command was learned, and their sources are down" }
func (nothingDue) Undecided() bool { return true }

// gap reports a slot that would block all later slots for as long as this leader leads.
func gap(_ sim.View, p *Process) error {
	for slot, last := range p.Accepted {
		if p.leads && last.V == "" && p.Log.At(slot) == "" {
			return fmt.Errorf("proposes nothing for slot %d of %d", slot+1, len(p.Accepted))
		}
	}
	return nil
}
