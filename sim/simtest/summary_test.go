package simtest

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/timeline"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// claimer has no Badge, notes or writes, like a freshly wrapped library. Its bug is that it grants every claim.
type claimer struct{ granted, owns bool }

type (
	Claim struct{}
	Grant struct{}
)

func (p *claimer) Init(env *sim.Env) {
	env.After(time.Duration(env.ID()+1)*50*time.Millisecond, "claim")
}

func (p *claimer) Timeout(env *sim.Env, _ any) {
	if !p.granted {
		env.Broadcast(Claim{})
	}
}

func (p *claimer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == (Claim{}) {
		p.granted = true
		env.Send(from, Grant{})
	} else {
		p.owns = true
	}
}

func TestSummaryShowsTheMessagesThatChangedState(t *testing.T) {
	report, _ := huntWith(sim.Config{
		Nodes: 3,
		New:   func(sim.NodeID) sim.Process { return &claimer{} },
		Properties: []sim.Property{{Name: "one owner", Check: func(v sim.View) error {
			owners := 0
			for id := range sim.NodeID(3) {
				if p, ok := v.Process(id).(*claimer); ok && p.owns {
					owners++
				}
			}
			if owners > 1 {
				return errors.New("two owners")
			}
			return nil
		}}},
	}, HuntOptions{NoCrashes: true}, harness.Request{})
	t.Log(report)
	require.Len(t, regexp.MustCompile(`gets Grant.* owns false→true`).FindAllString(report, -1), 2)
	require.Regexp(t, `gets Claim.* from n\d: granted false→true; sends Grant`, report)
}

// After a restart, a follower rejects every Append, and the leader repeats it at once. Each tick adds another such loop.
type rejecter struct{ accepted bool }

type (
	Append struct{}
	Reject struct{}
)

func (p *rejecter) Init(env *sim.Env) { p.Timeout(env, nil) }

func (p *rejecter) Timeout(env *sim.Env, _ any) {
	if env.ID() == 0 {
		env.Send(1, Append{})
		env.After(10*time.Millisecond, "tick")
	}
}

func (p *rejecter) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	switch {
	case env.ID() == 0:
		env.Send(from, Append{})
	case env.Incarnation() > 0:
		env.Send(from, Reject{})
	default:
		p.accepted = true
	}
}

func TestStormIsReportedWithItsMessagesAndFaults(t *testing.T) {
	long.Only(t, "runs millions of events")
	report, _ := huntWith(sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &rejecter{} },
		Properties: []sim.Property{{Name: "accepted", Mode: sim.Eventually, Check: func(v sim.View) error {
			if p, ok := v.Process(1).(*rejecter); ok && p.accepted {
				return nil
			}
			return errors.New("n1 accepts nothing")
		}}},
	}, HuntOptions{Settle: time.Minute}, harness.Request{})
	t.Log(report)
	require.Regexp(t, `^undecided`, report)
	require.Equal(t, 1, remaining(t, report))
	for _, want := range []string{"loop, ", "n1 gets Append from n0", "n0 gets Reject from n1", "n1 restarts", "diagram: "} {
		require.Contains(t, report, want)
	}
}

// envelope is one Go type for all kinds of messages.
type envelope struct{ Kind string }

func (e envelope) MessageType() string { return e.Kind }

// listener fails if node 1 hears nothing for eight ticks.
type listener struct{ silent int }

func (p *listener) Init(env *sim.Env)                         { p.Timeout(env, nil) }
func (p *listener) Receive(*sim.Env, sim.NodeID, sim.Message) { p.silent = 0 }

func (p *listener) Timeout(env *sim.Env, _ any) {
	env.After(10*time.Millisecond, "tick")
	p.silent++
	if env.ID() == 0 {
		for _, kind := range []string{"Beat", "Data", "Gossip", "Status"} {
			env.Send(1, envelope{kind})
		}
	}
}

func TestSummaryNamesTypedMessages(t *testing.T) {
	report, _ := huntWith(sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &listener{} },
		Properties: []sim.Property{{Name: "heard", Check: func(v sim.View) error {
			if p, ok := v.Process(1).(*listener); ok && p.silent > 8 {
				return errors.New("n1 heard nothing")
			}
			return nil
		}}},
	}, HuntOptions{NoCrashes: true, NoPauses: true, ReliableLinks: true, BoundedClocks: true}, harness.Request{})
	t.Log(report)
	require.NotContains(t, report, "envelope messages")
	require.Regexp(t, `Beat, Data, Gossip(,| and) Status messages`, report)
}

func TestVerboseReproLogsEveryStep(t *testing.T) {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &listener{} }}
	cfg.Properties = []sim.Property{{Name: "heard", Check: func(v sim.View) error {
		if p, ok := v.Process(1).(*listener); ok && p.silent > 20 {
			return errors.New("n1 heard nothing")
		}
		return nil
	}}}
	o := HuntOptions{NoCrashes: true, BoundedClocks: true, Events: smallBudget}
	report, _ := huntWith(cfg, o, harness.Request{})
	repro := reproOf(t, report)
	brief, log := huntWith(cfg, o, repro)
	require.Contains(t, brief, "every step: add --sim.v")
	require.NotContains(t, log, "every step")

	repro.Verbose = true
	_, log = huntWith(cfg, o, repro)
	require.Contains(t, log, "every step:\n  0s       n0 starts")
	for silent := 1; silent <= 20; silent++ {
		require.Contains(t, log, fmt.Sprintf("n1's timer tick fires: silent %d→%d", silent, silent+1))
	}
}

// flagger is one of three replicas of a flag. The leader proposes to raise it.
type flagger struct {
	*raft.Server
	isRaised bool
}

func (p *flagger) Init(env *sim.Env) {
	p.Server, _ = raft.NewServer(raft.Config{Voters: []sim.NodeID{0, 1, 2}}, p)
	p.Server.Init(env)
	env.After(500*time.Millisecond, "raise")
}

func (p *flagger) Timeout(env *sim.Env, tag any) {
	if tag == "raise" {
		p.Propose(env, tag)
	} else {
		p.Server.Timeout(env, tag)
	}
}

func (p *flagger) Apply(*sim.Env, any) { p.isRaised = true }
func (p *flagger) Snapshot() []byte    { return nil }
func (p *flagger) Restore([]byte)      {}

func TestSummaryFoldsRaftUnlessItsPropertyFails(t *testing.T) {
	run := func(p sim.Property) (report, log string) {
		f := &fakeT{name: "TestFlag"}
		cfg := sim.Config{Nodes: 3, Until: sim.Time(time.Second), Properties: []sim.Property{p}}
		cfg.New = func(sim.NodeID) sim.Process { return &flagger{} }
		runSwarm(f, cfg, Options{}, harness.Request{OneSeed: true, Seed: 1, Verbose: true})
		return strings.Join(f.errors, "\n"), strings.Join(f.logs, "\n")
	}
	report, log := run(sim.Property{Name: "done", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("not yet") }})
	require.Contains(t, report, " applies raise; isRaised false→true")
	require.NotContains(t, report, "AppendEntries")
	require.Regexp(t, `(?s)every step:.*AppendEntries.*commit 0→1`, log)

	report, _ = run(consensus.Recovers(3, sim.Time(900*time.Millisecond), time.Millisecond))
	require.Contains(t, report, "AppendEntries")
}

func TestReportWrapsTheViolationAndDrawsItsSteps(t *testing.T) {
	message := strings.Repeat("the flag is raised, ", 10) + "the end"
	cfg := sim.Config{Nodes: 3, Until: sim.Time(time.Second), New: func(sim.NodeID) sim.Process { return &flagger{} }}
	cfg.Properties = []sim.Property{{Name: "low", Check: func(v sim.View) error {
		if p, isUp := v.Process(0).(*flagger); isUp && p.isRaised {
			return errors.New(message)
		}
		return nil
	}}}
	report := swarmFailures(cfg, Options{}, harness.Request{OneSeed: true, Seed: 1})
	heading, _, _ := strings.Cut(report, "steps:")
	require.Contains(t, strings.Join(strings.Fields(heading), " "), message)
	for line := range strings.Lines(heading) {
		require.LessOrEqual(t, len(strings.TrimSpace(line)), timeline.Width)
	}

	name := regexp.MustCompile(`diagram: (.*)\.html`).FindStringSubmatch(report)[1]
	for suffix, hasLowerLayer := range map[string]bool{".svg": false, ".html": true} {
		data, err := os.ReadFile(name + suffix)
		require.NoError(t, err)
		require.Contains(t, string(data), "n0 applies raise; isRaised false→true", suffix)
		require.Equal(t, hasLowerLayer, strings.Contains(string(data), "AppendEntries{"), suffix)
	}
	page, err := os.ReadFile(name + ".html")
	require.NoError(t, err)
	require.Contains(t, string(page), message, "the page has the violation in one piece")
	require.Regexp(t, `data-event="\d+">.*n0 applies raise`, string(page))
}
