package raft_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// tally is a replicated state machine whose leader proposes from a timer, and from Apply.
type tally struct {
	*raft.Server
	mistake mistake
	State   tallyState
	Ticks   int // changes without any step of Raft
}

type tallyState struct {
	Sum    int
	Recent map[int]bool // has only the latest sum, so a Restore that merges maps gets it wrong
}

// A mistake is something that the author of a state machine can get wrong.
type mistake int

const (
	noMistake mistake = iota
	mergesOnRestore
	changesCommand
	forgetsInit
	forgetsTimer
	forgetsMessage
)

type (
	tallyTick struct{}
	increase  struct{ Amounts []int }
)

const tallyEvery = 40 * time.Millisecond

func tallies(cfg raft.Config, m mistake) sim.Config {
	cfg.Servers = 3
	return sim.Config{Nodes: 3, Strict: true, Until: sim.Time(3 * time.Second), New: func(sim.NodeID) sim.Process {
		t := &tally{mistake: m}
		var err error
		if t.Server, err = raft.NewServer(cfg, t); err != nil {
			panic(err)
		}
		return t
	}}
}

func (t *tally) Init(env *sim.Env) {
	if t.mistake != forgetsInit {
		t.Server.Init(env)
	}
	if t.mistake == forgetsMessage {
		env.Broadcast(increase{})
	}
	env.After(tallyEvery, tallyTick{})
}

func (t *tally) Timeout(env *sim.Env, tag any) {
	if tag != (tallyTick{}) || t.mistake == forgetsTimer {
		t.Server.Timeout(env, tag)
		return
	}
	t.Ticks++
	env.After(tallyEvery, tallyTick{})
	t.Propose(env, increase{[]int{1 + int(env.ID())}})
}

func (t *tally) Apply(env *sim.Env, command any) {
	amounts := command.(increase).Amounts
	if len(amounts) == 1 {
		t.Propose(env, increase{[]int{1, 0}}) // before the change, so that a snapshot here would be wrong
	}
	t.State.Sum += amounts[0]
	t.State.Recent = map[int]bool{t.State.Sum: true}
	if t.mistake == changesCommand {
		amounts[0]++
	}
}

func (t *tally) Snapshot() []byte {
	data, _ := json.Marshal(t.State)
	return data
}

func (t *tally) Restore(data []byte) {
	if t.mistake != mergesOnRestore {
		t.State = tallyState{}
	}
	_ = json.Unmarshal(data, &t.State) // the check after Restore would notice an error
}

func (t *tally) Clone() sim.Process {
	clone := *t // Apply replaces the map instead of changing it
	clone.Server = t.CloneFor(&clone)
	return &clone
}

// sumAtIndex shows the state as a log with one entry, so that LogsAgree compares the states at equal indexes.
func sumAtIndex(t *tally) (uint64, []int) { return uint64(t.Applied()), []int{t.State.Sum} }

func runTallies(t *testing.T, cfg sim.Config, faults ...sim.At) *sim.World {
	t.Helper()
	cfg.Faults = []sim.Fault{sim.Schedule(faults)}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	w.Run()
	return w
}

func tallyOf(w *sim.World, id sim.NodeID) *tally { return w.View().Process(id).(*tally) }

// cutOffForASecond makes n0 fall so far behind that it needs a snapshot, which meets a state that is not empty.
var cutOffForASecond = []sim.At{
	{Time: sim.Time(time.Second), Action: sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}},
	{Time: sim.Time(2 * time.Second), Action: sim.Heal{}},
}

func TestStateMachineSurvivesSnapshotsAndRestarts(t *testing.T) {
	cfg := tallies(raft.Config{SnapshotEvery: 3, PreVote: true, CheckQuorum: true}, noMistake)
	cfg.Properties = append(consensus.Properties(3), property.LogsAgree(sumAtIndex))
	installed := 0
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(raft.SnapshotInstalled); ok {
			installed++
		}
	})}
	restart := []sim.At{{Time: sim.Time(2200 * ms), Action: sim.Crash{Node: 1}}, {Time: sim.Time(2300 * ms), Action: sim.Recover{Node: 1}}}
	w := runTallies(t, cfg, append(cutOffForASecond, restart...)...)
	require.NoError(t, w.Result().Err)
	require.Positive(t, installed)
	for id := range sim.NodeID(3) {
		require.Greater(t, tallyOf(w, id).State.Sum, 50, "each tick of a leader adds at least 2")
	}
}

func TestHuntOfAStateMachinePasses(t *testing.T) {
	cfg := tallies(raft.Config{SnapshotEvery: 3, PreVote: true, CheckQuorum: true}, noMistake)
	cfg.Until = 0
	cfg.Properties = append(consensus.Properties(3), property.LogsAgree(sumAtIndex), property.LogGrows(sumAtIndex))
	long.Only(t, "a whole hunt")
	simtest.Hunt(t, cfg, simtest.HuntOptions{Also: simtest.Everyday | simtest.LastingFaults | simtest.TornWrites, Events: 500_000})
}

func TestStateMachineKeepsTheContractOfAProcess(t *testing.T) {
	cfg := tallies(raft.Config{SnapshotEvery: 3}, noMistake)
	cfg.Until = sim.Time(600 * ms)
	simtest.TestProcess(t, cfg)
}

func TestForkOfAStateMachineIsIndependent(t *testing.T) {
	w, err := sim.New(tallies(raft.Config{SnapshotEvery: 3}, noMistake))
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	atFork := tallyOf(w, 0).State.Sum
	fork, err := w.Fork()
	require.NoError(t, err)
	require.NoError(t, fork.RunUntil(sim.Time(2*time.Second)))
	require.Greater(t, tallyOf(fork, 0).State.Sum, atFork)
	require.Equal(t, atFork, tallyOf(w, 0).State.Sum)

	require.NoError(t, w.RunUntil(sim.Time(2*time.Second)))
	require.Equal(t, w.Digest(), fork.Digest())

	original := tallyOf(w, 0)
	require.PanicsWithValue(t, "raft: CloneFor got no new state machine, want the copy; a fork must not change the state of its original",
		func() { original.CloneFor(original) })
}

// A promoted method would answer for the whole process, although it knows only Raft's state.
func TestServerPromotesNoMethodThatIgnoresTheStateMachine(t *testing.T) {
	server := reflect.TypeFor[*raft.Server]()
	for _, promoted := range []reflect.Type{
		reflect.TypeFor[sim.Cloner](), reflect.TypeFor[sim.Versioned](), reflect.TypeFor[sim.Observable](), reflect.TypeFor[sim.Operable](),
	} {
		require.False(t, server.Implements(promoted), promoted)
	}
}

// versionedTally has a version of its own, which knows nothing of Raft.
type versionedTally struct{ *tally }

func (versionedTally) Version() uint64 { return 0 }

func TestOnChangeSkipsNoStepOfEitherLayer(t *testing.T) {
	plain := tallies(raft.Config{}, noMistake)

	// A plain server has a version, which must not stand for the other nodes.
	mixed := plain
	mixed.New = func(id sim.NodeID) sim.Process {
		if id > 0 {
			return plain.New(id)
		}
		p, _ := raft.New(raft.Config{Servers: 3})
		return p
	}
	mixed.Properties = []sim.Property{{Name: "never the second tick", OnChange: true, Check: func(v sim.View) error {
		if p, up := v.Process(1).(*tally); up && p.Ticks == 2 {
			return errors.New("it is")
		}
		return nil
	}}}
	require.Equal(t, sim.Violation, runTallies(t, mixed).Result().Verdict)

	// With this bug, one vote is a quorum, so both sides of the partition elect a leader.
	buggy := tallies(raft.Config{Bug: raft.QuorumOffByOne}, noMistake)
	versioned := buggy
	versioned.New = func(id sim.NodeID) sim.Process { return versionedTally{buggy.New(id).(*tally)} }
	versioned.Properties = consensus.Properties(3)
	apart := sim.At{Action: sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}}
	require.Equal(t, sim.Violation, runTallies(t, versioned, apart).Result().Verdict)
}

func TestMistakesOfAStateMachineNameTheirFix(t *testing.T) {
	for m, want := range map[mistake]string{
		mergesOnRestore: "Restore does not give back what Snapshot saved",
		forgetsInit:     "call its Init from the Init",
		forgetsTimer:    "handle it in the Timeout",
		forgetsMessage:  "handle it in the Receive",
	} {
		w := runTallies(t, tallies(raft.Config{SnapshotEvery: 3, PreVote: true, CheckQuorum: true}, m), cutOffForASecond...)
		require.ErrorContains(t, w.Result().Err, want)
	}
}

// reportingT keeps the report of a hunt that is meant to fail.
type reportingT struct {
	*testing.T
	report string
}

func (t *reportingT) Errorf(format string, args ...any) { t.report += fmt.Sprintf(format, args...) }

// All replicas share the memory of a command, so a change would reach them without any message.
func TestHuntReportsAChangedCommand(t *testing.T) {
	long.Only(t, "it minimizes a failure")
	t.Setenv("TMPDIR", t.TempDir())
	reporter := &reportingT{T: t}
	simtest.Hunt(reporter, tallies(raft.Config{}, changesCommand), simtest.HuntOptions{Events: 30_000})
	require.Contains(t, reporter.report, "was changed after")
}

func TestServerRefusesSettingsWithoutEffect(t *testing.T) {
	_, err := raft.NewServer(raft.Config{
		Voters: []sim.NodeID{3, 4, 5}, CheckQuorum: true, Reads: raft.ReadLease, FollowerReads: true, DriftBound: 1, LeaseMargin: ms,
		SessionExpiry: ms, SnapshotKeep: 1, SnapshotChunk: 1, Bug: raft.LocalReads,
	}, nil)
	require.ErrorContains(t, err, "no state machine")
	for _, name := range strings.Fields("Reads FollowerReads DriftBound LeaseMargin SessionExpiry SnapshotKeep SnapshotChunk Bug") {
		require.ErrorContains(t, err, "Config."+name+" has no effect")
	}
	require.NotContains(t, err.Error(), "Servers", "the voters imply it")
}

func TestAppliedAndOverwrittenProposalsAreNoted(t *testing.T) {
	cfg := tallies(raft.Config{}, noMistake)
	var notes strings.Builder
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.Note {
			fmt.Fprintln(&notes, e.Value)
		}
	})}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	leader := tallyOf(w, 0).KnownLeader()
	require.NoError(t, w.Act(sim.Cut{From: []sim.NodeID{leader}, To: []sim.NodeID{(leader + 1) % 3, (leader + 2) % 3}}))
	require.NoError(t, w.RunUntil(sim.Time(2*time.Second)))
	require.NotContains(t, notes.String(), "loses")

	require.NoError(t, w.Act(sim.Heal{}))
	require.NoError(t, w.RunUntil(sim.Time(3*time.Second)))
	command := fmt.Sprintf("increase{Amounts:[%d]}", 1+leader)
	require.Contains(t, notes.String(), "applies "+command)
	require.Contains(t, notes.String(), "loses the proposal "+command)
}

// stateless is a state machine that ignores its commands.
type stateless struct{ *raft.Server }

func (*stateless) Apply(*sim.Env, any) {}
func (*stateless) Snapshot() []byte    { return nil }
func (*stateless) Restore([]byte)      {}

func TestPropertiesCountTheServersAsNewServerDoes(t *testing.T) {
	run := func(cfg raft.Config, properties []sim.Property) *sim.Result {
		process := func(sim.NodeID) sim.Process {
			m := &stateless{}
			var err error
			m.Server, err = raft.NewServer(cfg, m)
			require.NoError(t, err)
			return m
		}
		w, err := sim.New(sim.Config{Seed: 1, Nodes: 3, New: process, Properties: properties, Until: sim.Time(2 * time.Second)})
		require.NoError(t, err)
		return w.Run()
	}
	cfg := raft.Config{Voters: []sim.NodeID{0, 1, 2}}
	require.Equal(t, sim.Pass, run(cfg, raft.Properties(cfg)).Verdict)
	require.ErrorContains(t, run(cfg, raft.Properties(raft.Config{})).Err, "0 servers")

	cfg.Bug = raft.QuorumOffByOne
	cfg.ElectionMax = 151 * time.Millisecond
	got := run(cfg, raft.Properties(cfg))
	require.Equal(t, sim.Violation, got.Verdict)
	cfg.Servers = 3
	require.EqualError(t, got.Err, run(cfg, raft.Properties(cfg)).Err.Error())
}
