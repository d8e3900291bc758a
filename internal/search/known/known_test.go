package known

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	fake "lightcone/internal/search/searchtest"
	"lightcone/sim"
)

const (
	lost  = "lost write"
	torn  = "effect: torn"
	wiped = "effect: wiped"
)

func failureOf(code fake.System) search.Failure { return search.FailuresOf(1, code.Seed(1))[0] }

func count(failed, runs int) search.Count { return search.Count{Failed: failed, Runs: runs} }

func TestMatchChoosesTheEntryThatExplainsTheRun(t *testing.T) {
	const none = -1
	const crash, pause = search.Crashes, search.Pauses
	plain := fake.System{{Symptom: fake.Lost, Effect: "torn"}}
	afterCrash := fake.System{{Symptom: fake.Lost, Needs: crash, Effect: "torn"}}
	afterPause := fake.System{{Symptom: fake.Lost, Needs: pause}}
	for name, test := range map[string]struct {
		code    fake.System
		entries []*Entry // of a lost write
		want    int
	}{
		"general":                    {afterCrash, []*Entry{{}}, 0},
		"another symptom":            {fake.System{{Symptom: fake.Stale, Needs: crash}}, []*Entry{{}, {Needs: crash}}, none},
		"no fault":                   {plain, []*Entry{{Needs: search.NoFault}}, 0},
		"needed fault":               {afterCrash, []*Entry{{Needs: crash}}, 0},
		"needless fault":             {afterPause, []*Entry{{Needs: crash}}, none},
		"absent fault":               {plain, []*Entry{{Needs: search.DiskFaults}}, none},
		"later fault":                {afterPause, []*Entry{{Needs: crash}, {Needs: pause}}, 1},
		"either fault":               {slices.Concat(afterCrash, afterPause), []*Entry{{Needs: crash}, {Needs: pause}}, 1},
		"specific before general":    {afterCrash, []*Entry{{}, {Needs: crash}}, 1},
		"general after other fault":  {afterPause, []*Entry{{}, {Needs: crash}}, 0},
		"general after other facts":  {afterCrash, []*Entry{{}, {Needs: crash, With: wiped}}, 0},
		"with its fact":              {plain, []*Entry{{With: torn, Without: wiped}}, 0},
		"with one of two facts":      {plain, []*Entry{{With: torn + "\n" + wiped}}, none},
		"with an excluded fact":      {plain, []*Entry{{Without: wiped + "\n" + torn}}, none},
		"same fault, other facts":    {afterCrash, []*Entry{{Needs: crash, With: wiped}, {Needs: crash, With: torn}}, 1},
		"later fault claims nothing": {afterCrash, []*Entry{{Needs: crash, With: wiped}, {Needs: pause}}, none},
	} {
		t.Run(name, func(t *testing.T) {
			for _, e := range test.entries {
				e.Failure = lost
			}
			got, err := (&List{Entries: test.entries}).Match(t.Context(), test.code.Search(), failureOf(test.code))
			require.NoError(t, err)
			require.Equal(t, test.want, slices.Index(test.entries, got))
		})
	}
}

func TestMatchReturnsTheErrorOfARerun(t *testing.T) {
	l := &List{Entries: []*Entry{{Failure: lost, Needs: search.Crashes}}}
	_, err := l.Match(t.Context(), fake.System{{Breaks: true}}.Search(), failureOf(fake.System{{Symptom: fake.Lost}}))
	require.ErrorIs(t, err, fake.ErrBroken)
}

func TestOnlyAResultCanBeKnown(t *testing.T) {
	l := &List{Entries: []*Entry{{Failure: lost}}}
	for verdict, want := range map[sim.Verdict]bool{
		sim.Violation: true, sim.Liveness: true,
		sim.Undecided: false, sim.LimitReached: false, sim.Nondeterminism: false,
	} {
		e, err := l.Match(t.Context(), nil, search.Failure{Symptom: search.Symptom{Verdict: verdict, Text: lost}})
		require.NoError(t, err)
		require.Equal(t, want, e != nil, verdict)
	}
}

func TestOnlyAnEntryWithoutARateCoversAllCauses(t *testing.T) {
	has := func(e Entry) bool {
		return (&List{Entries: []*Entry{{Failure: "other"}, &e}}).Has(search.Symptom{Text: lost, Cause: "no sync"})
	}
	require.True(t, has(Entry{Failure: lost}))
	require.False(t, has(Entry{Failure: "lost"}))
	require.False(t, has(Entry{Failure: lost, Rate: count(1, 2)}))
	require.True(t, has(Entry{Failure: lost + ": no sync", Rate: count(1, 2)}))
	require.False(t, has(Entry{Failure: lost + ": full disk"}))
}

func TestEntryAppliesOnlyToItsTest(t *testing.T) {
	l := &List{Entries: []*Entry{{Test: "TestA"}, {}, {Test: "TestAB"}}}
	require.Equal(t, []*Entry{{}, {Test: "TestAB"}}, l.For("TestAB").Entries)
	require.Equal(t, []*Entry{{Test: "TestA"}, {}}, l.For("TestA").Entries)
	require.Equal(t, []*Entry{{}}, l.For("").Entries)
}

func TestNilListIsEmpty(t *testing.T) {
	l := (*List)(nil).For("TestA")
	require.False(t, l.Has(fake.Lost))
	e, err := l.Match(t.Context(), nil, search.Failure{Symptom: fake.Lost})
	require.NoError(t, err)
	require.Nil(t, e)
	require.Empty(t, new(Matches).Report(l))
}

func TestOutgrownEntryExcusesNoFurtherRun(t *testing.T) {
	rare := &Entry{Failure: lost, Rate: count(10, 1000), Line: 1}
	unrated := &Entry{Failure: "stale read", Reason: "cache"}
	var m Matches
	require.True(t, m.Add(rare, count(1, 1)), "one run may be chance")
	require.True(t, m.Add(rare, count(20, 1000)), "the rate has not tripled")
	require.True(t, m.Add(rare, search.Count{}), "a kept case is no sample")
	require.False(t, m.Add(rare, count(50, 100)))
	require.False(t, m.Add(rare, count(51, 5100)))
	require.False(t, m.Add(rare, search.Count{}))
	require.Equal(t, 3, m.Runs(rare))
	require.True(t, m.Add(unrated, count(100, 100)))

	report := m.Report(&List{File: "list", Entries: []*Entry{{Failure: "fixed", Line: 9}, rare, unrated}})
	require.Regexp(t, `(?s)^list:1: counts as new.* 50 of the first 100 .*known, in 1 run: stale read \(cache\)\nlist:9: matched nothing`, report)
}
