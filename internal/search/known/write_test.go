package known

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	fake "lightcone/internal/search/searchtest"
	"lightcone/sim"
)

// bugOf returns a group of runs that have the effect "torn".
func bugOf(s search.Symptom, needs search.Class, runs int) *search.Bug {
	one := []search.Failure{failureOf(fake.System{{Symptom: s, Effect: "torn"}})}
	return &search.Bug{Identity: s.Identity(), Needs: needs, Failures: slices.Repeat(one, runs)}
}

// appended adds the bugs of 100 runs of TestA to a list, and returns its entries.
func appended(t *testing.T, file string, wantChanged int, bugs ...*search.Bug) []*Entry {
	t.Helper()
	changed, err := Append(file, "TestA", bugs, 100)
	require.NoError(t, err)
	require.Equal(t, wantChanged, changed)
	l, err := Read(file)
	require.NoError(t, err)
	return l.Entries
}

func TestEntryIsAsNarrowAsItsBug(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new", "known.txt")
	b := bugOf(search.Symptom{Verdict: sim.Violation, Text: lost, Cause: "no sync"}, search.Crashes, 7)
	b.With = []string{torn, "log: retry"}
	b.Without = []string{wiped, "log: full"}
	e := appended(t, file, 1, bugOf(fake.Unchecked, "", 1), bugOf(fake.Differs, "", 1), b)[0]
	require.Equal(t, "lost write: no sync", e.Failure)
	require.Equal(t, "TestA", e.Test)
	require.Equal(t, search.Crashes, e.Needs)
	require.Equal(t, b.Distinction, e.Distinction())
	require.Equal(t, count(7, 100), e.Rate)
	appended(t, file, 0, b)
}

func TestOnlyUncoveredBugsAreAdded(t *testing.T) {
	for line, added := range map[string]int{
		"": 0, "test: TestA": 0, "needs: a crash": 0, "with: " + torn: 0, "rate: 5 of 100": 0, "rate: 90 of 100": 0,
		"test: TestB": 1, "needs: no fault": 1, "with: " + wiped: 1, "without: " + torn: 1,
	} {
		require.Len(t, appended(t, fileWith(t, minimal+line), added, bugOf(fake.Lost, search.Crashes, 7)), 1+added, line)
	}
	appended(t, fileWith(t, minimal), 1, bugOf(fake.Stale, "", 1))
	mixed := bugOf(fake.Lost, "", 2)
	mixed.Failures[1].Facts = search.Facts{}
	appended(t, fileWith(t, minimal+"with: "+torn), 1, mixed)
}

func TestEntriesFollowTheRanksAndShareTheRunsWithoutFacts(t *testing.T) {
	first := bugOf(fake.Lost, search.Crashes, 3)
	first.Failures = append(first.Failures, slices.Repeat([]search.Failure{{Symptom: fake.Lost}}, 45)...)
	second := bugOf(fake.Lost, search.Pauses, 1)
	second.Rank = 1
	entries := appended(t, fileWith(t, ""), 2, second, first, second)
	// The five runs with facts divide 3 to 2, and stand for 50.
	require.Equal(t, search.Crashes, entries[0].Needs)
	require.Equal(t, count(30, 100), entries[0].Rate)
	require.Equal(t, count(20, 100), entries[1].Rate)

	first.Failures = first.Failures[3:]
	require.Equal(t, count(45, 100), appended(t, fileWith(t, ""), 1, first)[0].Rate)
	require.Equal(t, count(101, 101), appended(t, fileWith(t, ""), 1, bugOf(fake.Lost, "", 101))[0].Rate)
}

func TestOutgrownRateIsRaisedInPlace(t *testing.T) {
	for _, ending := range []string{"\n", "\r\n"} {
		text := strings.ReplaceAll("# mine\n"+minimal+"rate: 1 of 100\n# end\n", "\n", ending)
		file := fileWith(t, text)
		appended(t, file, 1, bugOf(fake.Lost, "", 60))
		got, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Equal(t, strings.Replace(text, "1 of", "60 of", 1), string(got))
	}
}

func TestRaisedRateCountsTheExcusedRuns(t *testing.T) {
	file := fileWith(t, minimal+"rate: 1 of 100\nfailure: stale read\nreason: cache\nrate: 1 of 100")
	e := appended(t, file, 0)[0]
	var m Matches
	require.True(t, m.Add(e, count(1, 1)))
	require.False(t, m.Add(e, count(9, 9)))
	_, err := m.Append(file, "", []*search.Bug{bugOf(fake.Lost, "", 2), bugOf(fake.Stale, "", 2)}, 100)
	require.NoError(t, err)
	entries := appended(t, file, 0)
	require.Equal(t, count(1+2, 100), entries[0].Rate)
	require.Equal(t, count(1, 100), entries[1].Rate)
}

func TestInvalidOrFullListIsLeftAlone(t *testing.T) {
	for _, text := range []string{"nonsense", strings.Repeat("#", MaxSize)} {
		file := fileWith(t, text)
		_, err := Append(file, "", []*search.Bug{bugOf(fake.Lost, "", 1)}, 1)
		require.Error(t, err)
		info, err := os.Stat(file)
		require.NoError(t, err)
		require.EqualValues(t, len(text), info.Size())
	}
}
