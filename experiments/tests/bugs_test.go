package tests

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Every planted bug is caught by one of its expected checks, and no check fails without the bug.
func TestBugsAreCaught(t *testing.T) {
	long.Only(t, "hunts twice what the tests of the command hunt")
	h := &hunt.BugHunt{Catalog: experiments.Catalog(), Protocol: "kv", Tries: 500, Runs: 5}
	if tier.IsFull() {
		h.Protocol = ""
	}
	fates, err := h.Run()
	require.NoError(t, err)
	none := 0
	for _, f := range fates {
		switch {
		case f.Scripted:
		case f.Bug.Name == "":
			none++
			require.False(t, f.Caught, "%s without a bug fails at seed %d: %v", f.Protocol, f.Seed, f.Fell)
			require.Equal(t, 5, f.Tried)
		default:
			require.True(t, f.AsExpected(), "%s with %s: %v fell at seed %d, want %s", f.Protocol, f.Bug.Name, f.Fell, f.Seed, f.Bug.Property)
			require.Equal(t, int(f.Seed), f.Tried)
		}
	}
	require.Positive(t, none)

	again, err := (&hunt.BugHunt{Catalog: experiments.Catalog(), Protocol: h.Protocol, Tries: h.Tries, Runs: 5, Workers: 1}).Run()
	require.NoError(t, err)
	require.Equal(t, string(hunt.SummaryOfBugs(fates).JSON()), string(hunt.SummaryOfBugs(again).JSON()), "whatever the number of workers")
	var doc hunt.BugsSummary
	require.NoError(t, json.Unmarshal(hunt.SummaryOfBugs(fates).JSON(), &doc))
	require.Len(t, doc.Bugs, len(fates))
}

// A missed bug is reported as missed.
func TestBugThatIsNotCaught(t *testing.T) {
	h := &hunt.BugHunt{Catalog: experiments.Catalog(), Tries: 2}
	f := &hunt.BugFate{Protocol: "kv", Bug: declare.Bug{Name: "no-dedup", Property: "linearizable", Scenario: "kv-hunt", Set: []string{"clients.count=1"}}}
	require.NoError(t, h.Hunt(f, 2, []string{"clients.tokens=false", "network.loss=0", "network.duplicate=0", "network.reorder=null", "faults=null", "params.bug=no-dedup"}))
	require.False(t, f.Caught)
	require.False(t, f.AsExpected())
	require.Equal(t, 2, f.Tried)

	_, err := (&hunt.BugHunt{Catalog: experiments.Catalog(), Protocol: "pingpong", Tries: 1}).Run()
	require.ErrorContains(t, err, `the protocol is "pingpong", want one that has planted bugs, one of contention, `)
	f.Bug.Scenario = "kv-hun"
	require.ErrorContains(t, h.Hunt(f, 1, nil), `bug "no-dedup" of kv: experiments: scenario is "kv-hun", want`)
}

// Every bug's settings are valid for its scenario, and that scenario runs the checks that should catch the bug.
func TestBugsAreWellDescribed(t *testing.T) {
	for _, e := range protocols.Catalog() {
		for _, b := range e.Bugs {
			require.NotEmpty(t, b.About, "%s %s", e.Name, b.Name)
			require.NotEmpty(t, b.Property, "%s %s", e.Name, b.Name)
			if b.Scenario == "" {
				continue
			}
			s, _, err := experiments.Catalog().Open(b.Scenario, append(b.Set[:len(b.Set):len(b.Set)], "params.bug="+b.Name)...)
			require.NoError(t, err, "%s %s", e.Name, b.Name)
			require.Equal(t, e.Name, s.Protocol, b.Name)
			p, err := s.Plan(1)
			require.NoError(t, err, "%s %s", e.Name, b.Name)
			names := map[string]bool{}
			for _, property := range p.Config.Properties {
				names[property.Name] = property.Mode != sim.Sometimes
			}
			names[scenario.CheckProgress] = p.Instance.Progress != nil
			for _, c := range p.HistoryChecks() {
				names[c.Name] = true
			}
			for _, want := range (&hunt.BugFate{Bug: b}).Expected() {
				require.True(t, names[want], "%s %s is to be caught by %q, which is not checked", e.Name, b.Name, want)
			}
		}
	}
}
