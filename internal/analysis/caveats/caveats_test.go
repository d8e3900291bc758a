package caveats

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBriefRanksByClassAndNotByWords(t *testing.T) {
	routine := New(Routine, "a processor is saturated")
	ordinary := New(Ordinary, "nothing was tested")
	future := New("of a later version", "the moon was full")
	overload := New(Overload, "b")
	untested := New(Untested, "a")
	require.Empty(t, Brief([]Note{routine}))
	require.Equal(t, Texts([]Note{overload, future, ordinary}), Brief([]Note{routine, future, ordinary, overload}))
	require.Equal(t, Texts([]Note{untested, overload, ordinary}), Brief([]Note{ordinary, future, overload, untested}))
}

func TestBriefCutsDetailsBeforeItDropsNotes(t *testing.T) {
	long := New(Ordinary, "the clients saw something odd").More(" - " + strings.Repeat("x", Width))
	require.Equal(t, []string{long.Text}, Brief([]Note{long}))
	require.Equal(t, []string{long.Text, "the clients saw something odd ..."}, Brief([]Note{long, long}))

	swept := long.Generic().After("in 3 of 9 runs: ").Sentence()
	require.Equal(t, "In 3 of 9 runs: the clients saw something odd ...", Brief([]Note{swept, swept})[1])

	uncut := New(Ordinary, "the clients saw something very odd: "+strings.Repeat("x", Width))
	require.Equal(t, []string{uncut.Text}, Brief([]Note{uncut, uncut}))
}

func TestGenericLeavesOutTheDetailsOfARun(t *testing.T) {
	note := New(Damage, "writes were lost").More(", as allowed").Detail(": %d of them", 7).About(LostWrites)
	require.Equal(t, "writes were lost, as allowed: 7 of them", note.Text)
	require.Equal(t, "writes were lost, as allowed", note.Generic().Text)
	require.Equal(t, LostWrites, note.Generic().Topic)

	busy := New(Overload, "n1 is busy").Detail(": for 3s").CountedAs("a node is busy")
	require.Equal(t, Note{Text: "a node is busy", Kind: "a node is busy", Class: Overload}, busy.Generic())
}

func TestNotesWithoutAClassAreRankedByTheirWords(t *testing.T) {
	const (
		shortened = "In 420 of 630 runs: network.timing shortened delays."
		unknown   = "The moon was full."
		rivals    = "In 82 of 120 runs: two nodes claimed to be leader at once."
		saturated = "In 99 of 180 runs: a processor is saturated."
		typo      = "faults[0] has no effect: it is scheduled for 1s, when the run ends"
		stale     = "In 82 of 120 runs, at nodes=3: clients read stale data."
		drift     = "every clock has the same drift, so they never drift apart"
		dead      = "The service is down at the end (no quorum) in 2 of 2 runs."
	)
	sorted := Sort(Stored(nil, []string{shortened, unknown, drift, rivals, stale, saturated, dead, typo}))
	require.Equal(t, []string{"damage: " + stale, "warning: " + dead, "warning: " + drift}, sorted.Opening())
	require.Equal(t, []string{typo, saturated, rivals}, Brief(sorted.Others))
}

func TestASavedNoteOfASweepKeepsItsSubjectWhenCut(t *testing.T) {
	const note = "In 20 of 50 runs, at faults[0].for=200ms and 500ms: the backlog keeps growing, so operations pending at the end count as unanswered."
	require.Equal(t, "In 20 of 50 runs, at faults[0].for=200ms and 500ms: the backlog keeps growing ...", FromText(note).shortened())

	longPlaces := strings.Replace(note, "500ms", strings.Repeat("5", 40), 1)
	require.Equal(t, longPlaces, FromText(longPlaces).shortened())
}
