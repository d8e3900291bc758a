package hunt

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// gambler breaks at its start with a probability of 1 in odds, or never if odds is 0.
type gambler struct {
	odds   int
	broken bool
}

func (p *gambler) Broken() bool                              { return p.broken }
func (p *gambler) Init(env *sim.Env)                         { p.broken = p.odds > 0 && env.Rand().IntN(p.odds) == 0 }
func (p *gambler) Timeout(*sim.Env, any)                     {}
func (p *gambler) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestRareFailureIsMeasuredForLonger(t *testing.T) {
	const odds = 200
	s := custom(t, func() sim.Process { return &gambler{odds: odds} }, "nodes: 1\nduration: 1ms")
	measured := func(h Shrinker) (*Hunted, *Shrunk) {
		found := hunted(t, Hunt{Scenario: s, First: 1, Last: 100 * odds})
		triage, err := found.Triage(t.Context())
		require.NoError(t, err)
		shrunk, err := triage.ShrinkFirst(h)
		require.NoError(t, err)
		return found, shrunk
	}

	found, shrunk := measured(Shrinker{Reruns: search.DefaultReruns})
	require.Len(t, found.Failures, 1, "the hunt's own results stay as they are")
	require.Empty(t, shrunk.Rarity())
	recurrence := shrunk.Outcome.Hunt.Recurrence
	runs := recurrence.RunsOf(search.WholeHunt)
	var seeds []uint64
	for _, f := range hunted(t, Hunt{Scenario: s, First: 1, Last: uint64(runs), KeepGoing: true}).Failures {
		seeds = append(seeds, f.Seed)
	}
	require.Greater(t, len(seeds), 4)
	require.Equal(t, seeds, recurrence.Seeds, "a longer hunt has the same failures")
	require.Contains(t, recurrence.Rates, search.Rate{Step: search.WholeHunt, Runs: runs, Failed: len(seeds)})

	_, oneWorker := measured(Shrinker{Reruns: search.DefaultReruns, Workers: 1})
	require.Equal(t, recurrence, oneWorker.Outcome.Hunt.Recurrence)

	found, notContinued := measured(Shrinker{Reruns: 10, Brief: true})
	require.Equal(t, found.Total(), notContinued.Outcome.Hunt.Recurrence.RunsOf(search.WholeHunt))
	require.Regexp(t, `^only \d of \d+ runs failed`, notContinued.Rarity())

	found, brief := measured(Shrinker{Reruns: 1})
	added := brief.Outcome.Hunt.Recurrence.RunsOf(search.WholeHunt) - found.Total()
	require.InDelta(t, 40_000/300, added, 2, "each run costs little more than its setup")
}

func TestFixOfRareFailureIsConfirmed(t *testing.T) {
	odds := 500
	s := custom(t, func() sim.Process { return &gambler{odds: odds} }, "nodes: 1\nduration: 1ms")
	triage, err := hunted(t, Hunt{Scenario: s, First: 1, Last: 100_000}).Triage(t.Context())
	require.NoError(t, err)
	shrunk, err := triage.ShrinkFirst(Shrinker{Reruns: search.DefaultReruns})
	require.NoError(t, err)
	repro, err := s.Catalog().ReadRepro("repro.json", shrunk.Outcome.Repro().JSON())
	require.NoError(t, err)

	odds = 0
	p, err := repro.Plan()
	require.NoError(t, err)
	fixed, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	// A repro that knew of only one failure would need about 20,000 runs.
	rechecked, err := Recheck{Repro: repro, Run: fixed, Effort: search.Effort{Runs: 3000}}.Execute(t.Context())
	require.NoError(t, err)
	require.Equal(t, search.NotFoundAgain, rechecked.Answer, rechecked)
	require.Regexp(t, `minimized faults +0 of 60 +skipped`, rechecked.String())
}

// Execute runs the steps of the recheck. If the context is canceled, the result is that of the runs so far.
func (r Recheck) Execute(ctx context.Context) (*search.Rechecked, error) {
	c, err := r.savedCase(ctx)
	if err != nil {
		return nil, err
	}
	d := &driver.Driver{Triage: triage.New(c.Search, nil, &known.Matches{}, triage.Limits{})}
	confirmed, err := d.Confirm(ctx, c)
	if err != nil {
		return nil, err
	}
	return confirmed.Rechecked, nil
}
