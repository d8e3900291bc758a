package simtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
)

// appender has a log that grows by itself. Its bug is that a compaction with a batch size of 1 stops the log for good.
type appender struct {
	sizes []int
	batch int
	next  uint64
	stuck bool
}

func (a *appender) Applied() (uint64, []int) { return a.next, nil }

func (a *appender) Init(env *sim.Env) {
	sim.OneOf(env, "color", "red", "green", "blue")
	a.batch = sim.OneOf(env, "batch", a.sizes[0], a.sizes[1:]...)
	a.Timeout(env, nil)
}

func (a *appender) Timeout(env *sim.Env, _ any) {
	if !a.stuck {
		a.next++
	}
	env.After(10*time.Millisecond, "tick")
}

func (a *appender) Request(operation string, with []sim.NodeID) sim.Message {
	if operation == "misspelled" || operation == "transfer" && !slices.Equal(with, []sim.NodeID{2}) {
		return nil
	}
	return operation
}

func (a *appender) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m {
	case "compact":
		a.stuck = a.batch == 1
	case "transfer":
		env.Broadcast(Number{})
	}
}

func appenders(sizes ...int) sim.Config {
	return sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &appender{sizes: sizes} },
		Properties: []sim.Property{property.LogGrows((*appender).Applied)},
	}
}

func TestFailureKeepsOnlyItsSettingAndItsOperation(t *testing.T) {
	o := HuntOptions{NoCrashes: true, Operations: []string{"status", "compact", "transfer"}, Events: smallBudget}
	report := quickHunt(appenders(64, 8, 1), o)
	require.Contains(t, report, "with the settings: batch=1\n")
	require.Contains(t, report, "the command “compact”\n")
	require.Equal(t, 1, remaining(t, report), report)
	require.NotContains(t, report, "sends compact", "no handler has sent the request")

	reordered, _ := huntWith(appenders(64, 1, 8), o, reproOf(t, report))
	require.Contains(t, reordered, "still failing: the exact run has the same failure")
}

func TestPassSaysWhatItExercised(t *testing.T) {
	cfg := appenders(64, 8)
	cfg.Properties = []sim.Property{invariant(func(v sim.View) bool {
		a, aUp := v.Process(0).(*appender)
		b, bUp := v.Process(1).(*appender)
		return !aUp || !bUp || a.batch == b.batch
	})}
	report, log := huntWith(cfg, HuntOptions{Operations: []string{"transfer"}}, harness.Request{Runs: 39})
	require.Empty(t, report)
	require.Regexp(t, `sampled runs: Number\noperations requested: transfer \d+\nsettings: batch \(64, 8\), color \(red, green, blue\)`, log)

	cfg.ChooseSetting = func(_ string, values []string) int { return slices.Index(values, "red") }
	_, log = huntWith(cfg, HuntOptions{}, harness.Request{Runs: 20})
	require.Contains(t, log, "batch (64, 8), color (red)")

	report, _ = huntWith(cfg, HuntOptions{Operations: []string{"misspelled"}}, harness.Request{Runs: 5})
	require.Contains(t, report, `undecided: no server accepted the operation "misspelled"`)
	require.Contains(t, quickHunt(cfg, HuntOptions{Operations: []string{"two words"}}), "Operations[0]")
}

func TestOperationThatWasNeverRequestedIsNotBlamed(t *testing.T) {
	// With one run, the operator has no time for all of these. The servers would accept each.
	var names []string
	for i := range 50 {
		names = append(names, fmt.Sprint("operation-", i))
	}
	h, err := newHunt(&fakeT{name: "TestHunt"}, appenders(64, 8), HuntOptions{Operations: names}, harness.Request{Runs: 1})
	require.NoError(t, err)
	_, _, err = h.runSeeds(t.Context(), 1)
	require.NoError(t, err)
	require.Empty(t, h.unusedOperations())
	require.Contains(t, h.unrequestedLine(), "too few or too short to request")

	h.request.Runs = 0
	require.Contains(t, strings.Join(h.unusedOperations(), "\n"), "too few or too short", "the default budget must try every operation")
}

func TestSettingsOutsideAHunt(t *testing.T) {
	batch := func(choose adversary.Chooser) int {
		cfg := appenders(64, 8)
		cfg.ChooseSetting = choose
		w, err := sim.New(cfg)
		require.NoError(t, err)
		defer w.Close()
		require.NoError(t, w.RunUntil(1))
		return w.View().Process(2).(*appender).batch
	}
	require.Equal(t, 64, batch(nil))
	require.Equal(t, 8, batch(func(string, []string) int { return 1 }))
}

// randomOperator is a fault that mostly makes harmless requests.
type randomOperator struct{}

func (randomOperator) Next(now sim.Time, _ sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	ask := sim.Ask{Node: sim.NodeID(r.IntN(3)), Operation: "status"}
	if now > sim.Time(200*time.Millisecond) && r.Bool(0.05) {
		ask.Operation = "compact"
	}
	return now.Add(r.Duration(0, 10*time.Millisecond)), ask, true
}

func TestRandomRequestsOfALivenessFailureAreMinimized(t *testing.T) {
	long.Only(t, "each step of minimizing needs control runs")
	cfg := appenders(1)
	cfg.Faults = []sim.Fault{randomOperator{}}
	report := quickHunt(cfg, HuntOptions{NoCrashes: true})
	require.Contains(t, report, "compact")
	require.NotContains(t, report, "status")
}

func TestHuntAimsAtWhatARequestCauses(t *testing.T) {
	aims := func(cfg sim.Config, o HuntOptions) bool {
		h, err := newHunter(cfg, o)
		require.NoError(t, err)
		for seed := range uint64(40) {
			if slices.Contains(h.styleOf(seed).Noise.LateTypes, "Number") {
				return true
			}
		}
		return false
	}
	cfg := appenders(64)
	require.False(t, aims(cfg, HuntOptions{}))
	require.True(t, aims(cfg, HuntOptions{Operations: []string{"transfer"}}))
	cfg.Faults = []sim.Fault{sim.Schedule{atMillis(5000, sim.Ask{Operation: "transfer", With: []sim.NodeID{2}})}}
	require.True(t, aims(cfg, HuntOptions{}))
}

// The mistake of figure 8 in the Raft paper needs four leaders in a row.
func TestChasingLeadersFindsFigure8(t *testing.T) {
	protocol := raft.Protocol()
	for _, bug := range []string{"commit-old-term", ""} {
		params := protocol.Params().(*raft.Params)
		params.Bug = bug
		params.MaxBatch = 1
		in, err := protocol.Build(params, 5)
		require.NoError(t, err)
		invariants := slices.DeleteFunc(in.Properties, func(p sim.Property) bool { return p.Mode != sim.Always })
		cfg := kv.WithClients(sim.Config{Nodes: 5, New: in.New, Properties: invariants}, kv.Clients{Count: 2})
		h, err := newHunter(cfg, HuntOptions{NoDuplicates: true})
		require.NoError(t, err)
		failed := false
		for seed := uint64(0); seed < 500 && !failed; seed++ {
			if h.styleOf(seed).Chased == "leader" {
				a, err := h.execute(h.trialOf(seed), watch{})
				require.NoError(t, err)
				failed = a.failed()
			}
		}
		require.Equal(t, bug != "", failed, strconv.Quote(bug))
	}
}
