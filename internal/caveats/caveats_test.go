package caveats

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBriefKeepsTheNotesThatChangeTheReading(t *testing.T) {
	const (
		shortened = "In 420 of 630 runs: network.timing shortened delays."
		unknown   = "The moon was full."
		rivals    = "In 82 of 120 runs: two nodes claimed to be leader at once."
		saturated = "In 99 of 180 runs: a processor is saturated."
		typo      = "faults[0] has no effect: it is scheduled for 1s, when the run ends"
	)
	require.Empty(t, Brief([]string{shortened}, 100))
	require.Equal(t, []string{saturated, unknown}, Brief([]string{shortened, unknown, saturated}, 100))
	require.Equal(t, []string{typo, saturated, rivals}, Brief([]string{unknown, rivals, saturated, typo}, 100))
}

func TestBriefCutsDetailsBeforeItDropsNotes(t *testing.T) {
	const claim = "In 3 of 9 runs: the clients saw something odd"
	long := claim + ": " + strings.Repeat("x", 100)
	require.Equal(t, []string{long}, Brief([]string{long}, 100))
	require.Equal(t, []string{long, claim + " ..."}, Brief([]string{long, long}, 100))

	uncut := strings.Repeat("x", 150)
	require.Equal(t, []string{uncut}, Brief([]string{uncut, uncut}, 100))
	require.Equal(t, []string{uncut}, Brief([]string{uncut}, 10))
}

func TestSortFindsDamageAndWarningsAlsoInASweep(t *testing.T) {
	stale := "In 82 of 120 runs, at nodes=3: " + StaleReads + "."
	drift := SameDrift + ", so they never drift apart"
	dead := "The service is down at the end (no quorum) in 2 of 2 runs."
	const other = "The moon was full."
	want := Sorted{Damage: []string{stale}, Warnings: []string{dead, drift}, Others: []string{other}}
	require.Equal(t, want, Sort([]string{other, drift, stale, dead}))
}

func TestBriefKeepsTheSubjectOfASweepsNote(t *testing.T) {
	const note = "In 20 of 50 runs, at faults[0].for=200ms and 500ms: the backlog keeps growing, so operations pending at the end count as unanswered."
	require.Equal(t, "In 20 of 50 runs, at faults[0].for=200ms and 500ms: the backlog keeps growing ...", shortened(note, 100))
	require.Equal(t, note, shortened(note, 60))
}
