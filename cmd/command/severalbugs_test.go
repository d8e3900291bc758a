package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// ledger has independent bugs, each of which a restart triggers with some chance. Two of them violate the same invariant.
type ledger struct {
	fixed   string
	damaged bool
	stuck   bool
	silent  bool
}

var ledgerBugs = []struct {
	name   string
	chance float64
	note   string
	hit    func(*ledger)
}{
	{"torn", 0.3, "the log is torn", func(l *ledger) { l.damaged = true }},
	{"index", 0.1, "the index is missing", func(l *ledger) { l.damaged = true }},
	{"stuck", 0.3, "waiting for a lock", func(l *ledger) { l.stuck = true }},
	{"silent", 0.2, "closing the listener", func(l *ledger) { l.silent = true }},
}

type ledgerParams struct {
	Fixed string `yaml:"fixed"`
}

func (l *ledger) Init(env *sim.Env) {
	for _, bug := range ledgerBugs {
		if env.Rand().Bool(bug.chance) && env.Incarnation() > 0 && !strings.Contains(l.fixed, bug.name) {
			env.Note(bug.note)
			bug.hit(l)
		}
	}
	env.After(300*time.Millisecond, nil) // so that a run without a restart passes
}

func (*ledger) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (*ledger) Timeout(*sim.Env, any)                     {}

const ledgerScenario = `name: ledger
protocol: ledger
nodes: 1
duration: 2s
faults: [{kind: crash, node: 0, at: 100ms, for: 10ms}]
`

// withLedger returns a function that runs the command with that protocol. onStart is called in every run, and may be nil.
func withLedger(t *testing.T, onStart func()) func(args ...string) (code int, stdout, stderr string) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("ledger.yaml", []byte(ledgerScenario), 0o644))
	property := func(name string, mode sim.Mode, isBad func(*ledger) bool) sim.Property {
		return sim.Property{Name: name, Mode: mode, Check: func(v sim.View) error {
			l, isUp := v.Process(0).(*ledger)
			if mode == sim.Eventually && v.Incarnation(0) == 0 && v.Now() < sim.Time(200*time.Millisecond) || isUp && isBad(l) {
				return errors.New("it does not hold")
			}
			return nil
		}}
	}
	build := func(p ledgerParams, _ int) (declare.Instance, error) {
		start := func(sim.NodeID) sim.Process {
			if onStart != nil {
				onStart()
			}
			return &ledger{fixed: p.Fixed}
		}
		return declare.Instance{New: start, Properties: []sim.Property{
			property("intact", sim.Always, func(l *ledger) bool { return l.damaged }),
			property("unlocks", sim.Eventually, func(l *ledger) bool { return l.stuck }),
			property("listens", sim.Eventually, func(l *ledger) bool { return l.silent }),
		}}, nil
	}
	catalog, err := scenario.NewCatalog([]declare.Protocol{declare.Of(ledgerParams{}, build, declare.Protocol{Name: "ledger"})}, nil)
	require.NoError(t, err)
	return func(args ...string) (int, string, string) {
		var out, errs bytes.Buffer
		code := Run(catalog, args, &out, &errs)
		return code, out.String(), errs.String()
	}
}

func groupsIn(t *testing.T, out string) []hunt.GroupSummary {
	var summary hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &summary))
	return summary.Groups
}

func TestEachBugOfAProtocolHasAReproThatConfirmsOnlyItsFix(t *testing.T) {
	long.Only(t, "confirms four fixes against four repros")
	run := withLedger(t, nil)
	code, out, errs := run("hunt", "ledger.yaml", "--runs", "200", "--keep-going", "--why=false", "--json")
	require.Equal(t, exitFailed, code, errs)
	groups := groupsIn(t, out)
	require.Len(t, groups, len(ledgerBugs), out)
	require.Equal(t, "violation of intact", groups[1].Failure, "both safety failures come first")

	var confirmed []string
	for _, g := range groups {
		for _, bug := range ledgerBugs {
			code, out, errs := run("replay", g.Repro, "--set", "params.fixed="+bug.name, "--workers", "2")
			require.Contains(t, []int{exitPass, exitFailed}, code, out+errs)
			if code == exitPass {
				confirmed = append(confirmed, bug.name)
				require.Regexp(t, `different failure, in \d+ of \d+ runs, and in \d+ of \d+ before the change`, out)
			}
		}
	}
	require.ElementsMatch(t, []string{"torn", "index", "stuck", "silent"}, confirmed)
}

func TestKnownFailureHidesNoOtherInItsRun(t *testing.T) {
	long.Only(t, "repeats a hunt")
	run := withLedger(t, nil)
	flags := []string{"ledger.yaml", "--runs", "200", "--set", "params.fixed=torn index"}
	run("hunt", "ledger.yaml", "--runs", "200", "--set", "params.fixed=torn index silent", "--write-known", "known.txt")
	_, out, _ := run(append([]string{"hunt", "--keep-going", "--json"}, flags...)...)
	all := groupsIn(t, out)
	want := all[slices.IndexFunc(all, func(g hunt.GroupSummary) bool { return g.Failure == "liveness of listens" })].Seeds

	run(append([]string{"plan", "--hunt", "--out", "shared"}, flags...)...)
	run("run", "shared", "--shard", "0/1")
	for _, command := range [][]string{append([]string{"hunt", "--keep-going"}, flags...), {"merge", "shared"}} {
		code, out, errs := run(append(command, "--known", "known.txt", "--json")...)
		require.Equal(t, exitFailed, code, errs)
		groups := groupsIn(t, out)
		require.Len(t, groups, 1)
		require.Equal(t, want, groups[0].Seeds)
	}
}

func TestFailuresArePrintedIfTheyCannotBeSaved(t *testing.T) {
	run := withLedger(t, func() { _ = os.WriteFile("found", nil, 0o644) }) // a file takes the place of the directory's parent
	code, out, errs := run("hunt", "ledger.yaml", "--runs", "50", "--keep-going", "--out", "found/here")
	require.Equal(t, exitUsage, code)
	require.Regexp(t, `\d+ failures in \d groups:\n 1. violation of intact`, out)
	require.Contains(t, errs, "found/here cannot be created")
}

func TestNoReproReplacesThatOfAnotherFailure(t *testing.T) {
	run := withLedger(t, nil)
	run("hunt", "ledger.yaml", "--set", "params.fixed=stuck silent", "--out", "found")
	first, err := os.ReadFile(filepath.Join("found", "repro.json"))
	require.NoError(t, err)
	_, _, errs := run("hunt", "ledger.yaml", "--set", "params.fixed=torn index", "--out", "found")
	require.Contains(t, errs, "earlier-N.json")
	kept, err := os.ReadFile(filepath.Join("found", "earlier-1.json"))
	require.NoError(t, err)
	require.Equal(t, first, kept)

	for _, dir := range []string{"found-again", "found-again-2"} {
		_, out, _ := run("replay", filepath.Join("found", "repro.json"), "--set", "params.fixed=stuck silent")
		require.Regexp(t, `^.*\nthe old failure is gone.*\na new safety failure, `, out)
		require.FileExists(t, filepath.Join("out", dir, "repro.json"))
	}
}

func TestFailureThatOnlyMeasuringMeetsIsReported(t *testing.T) {
	run := withLedger(t, nil)
	_, out, _ := run("hunt", "ledger.yaml", "--out", "found")
	require.Regexp(t, `also found, in a variation of seed \d+: .*; repro: found.also-1.json`, out)
	code, out, errs := run("replay", filepath.Join("found", "also-1.json"))
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "the digest matches")
}

func TestBudgetBoundsAHuntWithSlowRuns(t *testing.T) {
	long.Only(t, "measures real time")
	run := withLedger(t, func() { time.Sleep(50 * time.Millisecond) })
	const budget = 4 * time.Second
	for _, args := range [][]string{
		{"hunt", "ledger.yaml", "--keep-going", "--out", "found"},
		{"replay", filepath.Join("found", "repro.json"), "--set", "params.fixed=torn index stuck silent"},
	} {
		began := time.Now()
		code, out, errs := run(append(args, "--budget", budget.String())...)
		require.Less(t, time.Since(began), budget+cli.LeastGrace+time.Second)
		require.NotEqual(t, exitUsage, code, errs)
		require.Regexp(t, `failures in \d groups|failed before`, out)
	}
}
