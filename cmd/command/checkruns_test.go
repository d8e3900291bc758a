package command

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// served is a run of a protocol that serves clients, on a network that loses messages.
func served(t *testing.T, protocol string, seed uint64) *scenario.Outcome {
	t.Helper()
	name := "served.yaml"
	text := "name: served\nprotocol: " + protocol + "\nnodes: 3\nduration: 3s\nnetwork: {latency: \"uniform(1ms, 10ms)\", loss: 0.05}\nclients: {count: 3, timeout: 100ms, retry: {policy: exponential, base: 50ms}, workload: {}}\nchecks: [linearizable]\n"
	require.NoError(t, result.SaveFile(name, []byte(text)))
	return outcome(t, name, seed)
}

func outcome(t *testing.T, name string, seed uint64, set ...string) *scenario.Outcome {
	t.Helper()
	s, study, err := experiments.Catalog().Open(name, set...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Study: study})
	require.NoError(t, err)
	return o
}

// said holds the results that a run reported.
func said(t *testing.T, o *scenario.Outcome) sim.Verdict {
	t.Helper()
	for _, v := range o.Verdicts {
		if v.Name == "linearizable" {
			return v.Verdict
		}
	}
	t.Fatal("the run did not judge what clients saw")
	return 0
}

// requireAlike checks that the command reaches the run's own verdicts on the client history, in every format that it
// can write.
func requireAlike(t *testing.T, o *scenario.Outcome) {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, check.WriteJSONL(&b, o.History))
	require.NoError(t, result.SaveFile("h.jsonl", b.Bytes()))
	for _, args := range [][]string{{"h.jsonl", "--convert", "h.edn"}, {"h.edn", "--convert", "h.csv"}, {"h.csv", "--convert", "h2.jsonl"}, {"h2.jsonl"}} {
		code, out, errs := lightcone(t, append([]string{"check"}, args...)...)
		require.Empty(t, errs)
		require.Equal(t, cli.ExitCode(said(t, o)), code, "%v: %s\n%v", args, out, o.Verdicts)
	}
}

// This test covers every protocol that serves clients, both unmodified and with each bug that clients can observe.
func TestHistoriesOfRunsAreJudgedAlike(t *testing.T) {
	inEmptyDir(t)
	violated := 0
	for _, e := range protocols.Catalog() {
		if !e.Serves {
			continue
		}
		t.Run(e.Name, func(t *testing.T) {
			o := served(t, e.Name, 1)
			require.NotEmpty(t, o.History)
			requireAlike(t, o)
			for _, b := range long.Size(nil, e.Bugs) {
				if b.Scenario == "" || !strings.Contains(b.Property, "linearizable") {
					continue
				}
				o := seen(t, b)
				requireAlike(t, o)
				if said(t, o) == sim.Violation {
					violated++
				}
			}
		})
	}
	t.Log(violated, "bugs seen")
	if long.On() {
		require.Greater(t, violated, 8)
	}
}

// seen returns the first of a few runs in which clients observe a bug, or else the last run.
func seen(t *testing.T, b declare.Bug) (o *scenario.Outcome) {
	for seed := range uint64(6) {
		o = outcome(t, b.Scenario, seed+1, append([]string{"params.bug=" + b.Name}, b.Set...)...)
		if said(t, o) == sim.Violation {
			break
		}
	}
	return o
}

// A run saves the same history that it checked.
func TestHistoryOfARun(t *testing.T) {
	inEmptyDir(t)
	served(t, "kv", 1)
	code, _, errs := lightcone(t, "run", "served.yaml", "--out", "found")
	require.Equal(t, exitPass, code, errs)
	code, out, errs := lightcone(t, "check", "found/history.jsonl")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "  ok        linearizable: ")
}
