package simtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/hunted"
	"lightcone/internal/testkit/epaxos"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// This file measures the figures on EPaxos in docs/evidence/finding-bugs.md. make deep-bugs runs it.

// needFiveServers lists the bugs whose hunt on three servers is skipped. That hunt is costly, and changes no run of the next.
var needFiveServers = []string{"majority-fast-quorum", "count-duplicates"}

// findsBug makes the runs of kvtest.Hunt in one range of seeds, up to the first failure.
func findsBug(t *testing.T, bug string, seedRange int, more []sim.Property) bool {
	store := epaxos.Protocol(bug)
	series := &hunted.Series{Sizes: declared.Sizes(store)}
	for i, nodes := range series.Sizes {
		if nodes < 5 && slices.Contains(needFiveServers, bug) {
			continue
		}
		series.Current = i
		cfg, options := kvtest.Setup(t, store, nodes)
		cfg.Seed = uint64(seedRange + tier.Offset())
		cfg.Properties = append(cfg.Properties, more...)
		failure, spent := simtest.FirstFailure(t, cfg, options, series.Share(simtest.DefaultHuntEvents))
		if failure != "" {
			headline, _, _ := strings.Cut(failure, "\n")
			t.Logf("%s: %.2f million events on %d servers: %.70s", bug, float64(spent)/1e6, nodes, headline)
			return true
		}
	}
	t.Logf("%s: missed", bug)
	return false
}

// missedBugs returns the bugs that a range of seeds does not show.
func missedBugs(t *testing.T, seedRange int, more []sim.Property) []string {
	return slices.DeleteFunc(slices.Clone(epaxos.Bugs), func(bug string) bool { return findsBug(t, bug, seedRange, more) })
}

const seedRanges = 5

func TestDeepBugsWithoutInvariants(t *testing.T) {
	tier.OnlyFull(t, "hunts for minutes")
	incomplete := 0
	for seedRange := range seedRanges {
		t.Run(fmt.Sprint("range ", seedRange), func(t *testing.T) {
			missed := missedBugs(t, seedRange, nil)
			assert.LessOrEqual(t, len(missed), 1, "missed %v", missed)
			incomplete += min(len(missed), 1)
		})
	}
	require.LessOrEqual(t, incomplete, 2)
}

func TestDeepBugsWithKeysAgree(t *testing.T) {
	tier.OnlyFull(t, "hunts for minutes")
	for seedRange := range seedRanges {
		t.Run(fmt.Sprint("range ", seedRange), func(t *testing.T) {
			require.Empty(t, missedBugs(t, seedRange, epaxos.Properties()))
		})
	}
}

// TestDeepBugsRaiseNoAlarm gives the correct protocol the whole default hunt.
func TestDeepBugsRaiseNoAlarm(t *testing.T) {
	tier.OnlyFull(t, "hunts for minutes")
	store := epaxos.Store
	store.Extend = func(in *declare.Instance, p epaxos.Params, nodes int) error {
		in.Properties = epaxos.Properties()
		return epaxos.Store.Extend(in, p, nodes)
	}
	kvtest.Hunt(t, store.Protocol())
}
