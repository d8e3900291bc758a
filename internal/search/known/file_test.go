package known

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	fake "lightcone/internal/search/searchtest"
)

const minimal = "failure: lost write\nreason: no sync\n"

func TestParseReadsEveryKey(t *testing.T) {
	lines := []string{
		"\ufeff# a comment", "Failure: lost write 17", " test: TestA", "needs: a crash", "rate: 3  OF 40", "reason: see: here",
		"with: effect: torn", "with: Log: retry 5", "without: effect: wiped", "without: effect: full", "example: real",
		"", "failure: stale read", "reason: cache",
	}
	want := []*Entry{{
		Failure: search.Identity("lost write 99"), Test: "TestA", Needs: search.Crashes, Rate: count(3, 40), Reason: "see: here",
		With: torn + "\nlog: " + search.Identity("retry 8"), Without: wiped + "\neffect: full", example: "real", Line: 2, rateLine: 5,
		unmasked: "lost write 17",
	}, {Failure: "stale read", Reason: "cache", Line: 13}}
	for _, ending := range []string{"\n", "\r\n", "\r"} {
		l, err := Parse("list", strings.Join(lines, ending))
		require.NoError(t, err)
		require.Equal(t, want, l.Entries)
	}
}

// A line that was skipped would leave an entry that excuses more than its author meant.
func TestParseRefusesWhatItCannotObey(t *testing.T) {
	for _, line := range []string{
		"need: a crash", "needs: luck", "needs:", "reason: twice", "with: torn", "with: fault: crash", "without: effect:",
		"rate: often", "rate: 0 of 5", "rate: 6 of 5", "rate: 1 of 2000000000", "failure: no reason", "failure:\nreason: empty",
	} {
		_, err := Parse("list", minimal+line)
		require.ErrorContains(t, err, "list:3: ", line)
	}
	for _, start := range []string{"needs: a crash\n", "with: " + torn + "\n", "without: " + torn + "\n", "#\x00\n", "#\xff\n"} {
		_, err := Parse("list", start+minimal)
		require.Error(t, err, start)
	}
}

func TestOnlyEqualEntriesAreMerged(t *testing.T) {
	for second, want := range map[string][]int{
		"rate: 3 of 10":                   {5},
		"rate: 10 of 10":                  {10},
		"rate: 3 of 20":                   {2, 3},
		"rate: 3 of 10\ntest: TestA":      {2, 3},
		"rate: 3 of 10\nneeds: no fault":  {2, 3},
		"rate: 3 of 10\nwith: " + torn:    {2, 3},
		"rate: 3 of 10\nwithout: " + torn: {2, 3},
	} {
		l, err := Parse("list", minimal+"rate: 2 of 10\n"+minimal+second)
		require.NoError(t, err)
		var failed []int
		for _, e := range l.Entries {
			failed = append(failed, e.Rate.Failed)
		}
		require.Equal(t, want, failed, second)
	}
}

func fileWith(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "known.txt")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	return file
}

func TestOpenUsesOnlyTheListToRead(t *testing.T) {
	valid := fileWith(t, minimal)
	invalid := fileWith(t, "nonsense")
	missing := filepath.Join(t.TempDir(), "missing")
	large := fileWith(t, strings.Repeat("#", MaxSize+1))
	for files, isKnown := range map[[2]string]bool{
		{"", ""}: false, {"", valid}: false, {missing, missing}: false, {fileWith(t, ""), valid}: false,
		{valid, ""}: true, {valid, valid}: true, {valid, missing}: true,
	} {
		l, err := Open(files[0], files[1])
		require.NoError(t, err)
		require.Equal(t, isKnown, l.Has(fake.Lost), files)
	}
	for _, files := range [][2]string{{missing, ""}, {invalid, ""}, {large, ""}, {"", large}, {"", invalid}, {valid, invalid}, {invalid, invalid}} {
		_, err := Open(files[0], files[1])
		require.Error(t, err, files)
	}
}
