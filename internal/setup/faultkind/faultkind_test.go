package faultkind

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
)

// where returns the kinds of fault that satisfy a condition.
func where(holds func(kind string) bool) (kinds []string) {
	for _, form := range fault.Forms() {
		if holds(form.Name) {
			kinds = append(kinds, form.Name)
		}
	}
	return kinds
}

func TestWhatEachKindDoes(t *testing.T) {
	repairedBy := func(repair string) []string {
		return where(func(kind string) bool { return Repair(kind) == repair })
	}
	require.ElementsMatch(t, []string{"crash", "stop", "kill", "terminate", "upgrade", "disk-lost", "disk-old"}, where(TakesDown))
	require.ElementsMatch(t, []string{"disk-lost", "disk-old", "lose-writes", "tear-writes", "rot"}, where(LosesData))
	require.ElementsMatch(t, []string{"disk-lost", "disk-old"}, where(ReplacesDisk))
	require.ElementsMatch(t, []string{"pause"}, repairedBy("resume"))
	require.ElementsMatch(t, []string{"recover", "resume", "heal", "clock-step", "wall-step", "backup", "rot", "ask"}, repairedBy(""))
	require.Subset(t, repairedBy("heal"), []string{"isolate", "partition", "disk-slow", "lie", "failpoint"})
}

func TestUnknownKindDoesNothing(t *testing.T) {
	require.False(t, TakesDown("flood"))
	require.False(t, LosesData("flood"))
	require.Empty(t, Repair(""))
}
