package validation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt"
	"lightcone/internal/studies/classics"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/threephase"
	"lightcone/protocols/classics/twophase"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// firstFall hunts an unmodified scenario with the given number of seeds, and returns the first failed check with its
// detail.
func firstFall(t *testing.T, name string, seeds int, set ...string) string {
	t.Helper()
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	s, _, err := catalog.Open(name)
	require.NoError(t, err)
	s, err = s.With(set...)
	require.NoError(t, err)
	found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: uint64(seeds)}).Run()
	require.NoError(t, err)
	if len(found.Failures) == 0 {
		return ""
	}
	return found.Failures[0].First.Name + ": " + found.Failures[0].First.Detail
}

// timely makes every message take 1 to 10 ms.
func timely(b explore.Budget) explore.Options {
	instant := &explore.Window{} // with writes in flight, the search would not end within its bounds
	return explore.Options{Budget: b, Write: instant, Delay: func(_, _ sim.NodeID) explore.Window {
		return explore.Window{Min: time.Millisecond, Max: 10 * time.Millisecond}
	}}
}

// safety omits the properties that cannot hold if a site stays down.
func safety(p declare.Protocol) declare.Protocol {
	build := p.Build
	p.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		in.Properties = slices.DeleteFunc(in.Properties, func(p sim.Property) bool { return p.Mode != sim.Always })
		return in, err
	}
	return p
}

func TestCommitInEveryOrder(t *testing.T) {
	long.Only(t, "searches")
	inEveryOrder(t, safety(twophase.Protocol()), 3, timely(explore.Budget{Crashes: 1, Losses: 1}), "uncertain-aborts", func(bug string) any {
		return &twophase.Params{Patience: 50 * time.Millisecond, Bug: bug}
	})
	inEveryOrder(t, safety(threephase.Protocol()), 3, timely(explore.Budget{Crashes: 1}), "recovers-alone", func(bug string) any {
		return &threephase.Params{Patience: 25 * time.Millisecond, Bug: bug}
	})
}

func TestCommitAfterAllHaveFailed(t *testing.T) {
	for _, name := range []string{"two-phase-commit", "three-phase-commit"} {
		for at := 5; at < 50; at += 10 {
			require.Empty(t, firstFall(t, name, 1, "duration=1s", fmt.Sprintf("faults=[{kind: crash, nodes: [0, 1, 2], at: %dms, for: 100ms}]", at)))
		}
	}
}

func TestTwoPhasesBlockWhereThreeDisagree(t *testing.T) {
	require.Contains(t, firstFall(t, "three-phase-commit-partition", 1, "protocol=two-phase-commit", "duration=1s"), "n1 and n2 never decided")
}

func TestAnomaliesHaveTheirNames(t *testing.T) {
	for _, name := range []string{"lost update", "write skew"} {
		run := "transactions-" + strings.ReplaceAll(name, " ", "-")
		require.Contains(t, firstFall(t, run, 1), name)
		require.Empty(t, firstFall(t, run, 1, "params.bug=null"))
	}
	require.Empty(t, firstFall(t, "transactions-lost-update", 1, "params.bug=locks-what-it-writes"))
}
