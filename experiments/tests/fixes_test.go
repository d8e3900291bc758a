package tests

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
)

// edit stands for a change to a protocol's code. It changes the parameters after a scenario or a swarm has set them.
type edit struct {
	name   string
	params func(reflect.Value)
	set    []string
}

// scaling returns a change that multiplies those of the named durations that a protocol has.
func scaling(percent int64, names ...string) func(reflect.Value) {
	return func(params reflect.Value) {
		for _, name := range names {
			if field := params.FieldByName(name); field.IsValid() {
				field.SetInt(field.Int() * percent / 100)
			}
		}
	}
}

// catalog returns a catalog with the edited protocol.
func (e edit) catalog(t *testing.T, p declare.Protocol) *scenario.Catalog {
	build := p.Build
	p.Build = func(params any, nodes int) (declare.Instance, error) {
		changed := reflect.New(reflect.TypeOf(params).Elem())
		changed.Elem().Set(reflect.ValueOf(params).Elem())
		if e.params != nil {
			e.params(changed.Elem())
		}
		return build(changed.Interface(), nodes)
	}
	c, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	require.NoError(t, err)
	return c
}

func (e edit) recheck(t *testing.T, found *scenario.Outcome) search.Answer {
	r, err := e.catalog(t, found.Plan.Scenario.Declaration()).ReadRepro("repro.json", found.Repro().JSON())
	require.NoError(t, err)
	hunt.Override(r, e.set...)
	p, err := r.Plan()
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	effort := search.Effort{Runs: 200}
	if tier.IsFull() {
		effort.Runs = 0
	}
	d, saved, err := hunt.Recheck{Repro: r, Run: o, Effort: effort}.Driver(t.Context(), nil, scenario.Execution{Quick: true})
	require.NoError(t, err)
	saved.NeedsMore = nil // minimizing is costly, and does not change the answer
	confirmed, err := d.Confirm(t.Context(), saved)
	require.NoError(t, err)
	rechecked := confirmed.Rechecked
	t.Logf("%s: %v", e.name, rechecked)
	return rechecked.Answer
}

func minimizedFailure(t *testing.T, study, bug string) *scenario.Outcome {
	s, _, err := experiments.Catalog().Open(study, "params.bug="+bug)
	require.NoError(t, err)
	found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 10_000, Swarm: true}).Run()
	require.NoError(t, err)
	require.NotEmpty(t, found.Failures)
	triage, err := found.Triage(t.Context())
	require.NoError(t, err)
	shrunk, err := triage.ShrinkFirst(hunt.Shrinker{Reruns: search.DefaultReruns})
	require.NoError(t, err)
	return shrunk.Outcome
}

func TestOnlyRealFixesAreConfirmed(t *testing.T) {
	long.Only(t, "hunts, minimizes and rechecks planted bugs")
	bugs := []struct{ study, name string }{
		{"failover-hunt", "naive-failover"},
		{"failover-hunt", "no-lease-wait"},
		{"failover-hunt", "ack-before-durable"},
		{"quorum-hunt", "stamps-forgotten"},
		{"quorum-hunt", "read-quorum-short"},
		{"raft-hunt", "read-before-commit"},
		{"raft-hunt", "vote-not-persisted"},
		{"raft-hunt", "commit-old-term"},
		{"raft-hunt", "stale-votes-counted"},
		{"raft-hunt", "truncate-always"},
	}
	if !tier.IsFull() {
		bugs = bugs[:1]
	}
	fix := edit{name: "the fix", params: func(params reflect.Value) { params.FieldByName("Bug").SetString("") }}
	others := []edit{
		{name: "longer timeouts", params: scaling(120, "Timeout", "ElectionMin", "ElectionMax")},
		{name: "more frequent timers", params: scaling(90, "Ping", "Heartbeat", "HintEvery", "SyncEvery", "Resolution")},
		{name: "slower messages", set: []string{"network.latency=uniform(1300us, 5300us)"}},
	}
	for _, bug := range bugs {
		t.Run(bug.name, func(t *testing.T) {
			found := minimizedFailure(t, bug.study, bug.name)
			for _, e := range others {
				if e.recheck(t, found) == search.NotFoundAgain {
					t.Errorf("%s were called a fix", e.name)
				}
			}
			if !tier.IsFull() {
				require.NotEqual(t, search.NotFoundAgain, edit{name: "no checks", set: []string{"checks=[]"}}.recheck(t, found))
			}
			require.Equal(t, search.NotFoundAgain, fix.recheck(t, found))
		})
	}
}
