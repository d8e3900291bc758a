package tests

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/search/huntoptions"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Each protocol gets the whole budget of simtest.Hunt, with no options but its declared assumptions.
func TestProtocolsPassADefaultHunt(t *testing.T) {
	tier.OnlyFull(t, "hunts each protocol for ten CPU seconds or more")
	for _, p := range experiments.Catalog().Protocols() {
		if _, isSystem := p.Params().(scenario.System); isSystem || p.Name == "idle" { // idle has no handler to test
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			if p.Serves {
				kvtest.Hunt(t, p)
				return
			}
			in, nodes := instanceForHunt(t, p)
			isUnreachable := func(p sim.Property) bool { return slices.Contains(in.Unreachable, p.Name) }
			cfg := sim.Config{Nodes: nodes, New: in.New, Properties: slices.DeleteFunc(in.Properties, isUnreachable)}
			simtest.Hunt(t, cfg, huntoptions.ForHunt(in.Assumes, nodes))
		})
	}
}

// instanceForHunt returns a protocol as its own hunt has it, or else with its defaults on as few nodes as it accepts.
func instanceForHunt(t *testing.T, p declare.Protocol) (in declare.Instance, nodes int) {
	catalog := experiments.Catalog()
	for _, file := range slices.Concat(catalog.Studies(), catalog.Unlisted()) {
		if file.Name() == p.Name+"-hunt" {
			s, err := catalog.Read(fmt.Sprint(file.Name(), ".yaml"), file.Scenario())
			require.NoError(t, err)
			plan, err := s.Plan(1)
			require.NoError(t, err)
			return plan.Instance, s.NodeCount()
		}
	}
	for _, nodes := range []int{3, 4, 2, 1} {
		if in, err := p.Build(p.Params(), nodes); err == nil {
			return in, nodes
		}
	}
	require.FailNow(t, "no number of nodes fits")
	return in, 0
}
