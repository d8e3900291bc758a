package validation

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/ricart"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// inEveryOrder explores all runs of a small world. They must pass, and with a planted bug, some run must violate the
// bug's expected property.
func inEveryOrder(t *testing.T, p declare.Protocol, nodes int, o explore.Options, mistake string, params func(bug string) any) {
	t.Helper()
	search := func(bug string) *explore.Result {
		in, err := p.Build(params(bug), nodes)
		require.NoError(t, err)
		r, err := explore.Search(sim.Config{Nodes: nodes, New: in.New, Properties: in.Properties}, o)
		require.NoError(t, err)
		return r
	}
	r := search("")
	require.Nil(t, r.Failure)
	for _, c := range r.Claims {
		if c.Verdict == sim.Undecided {
			require.Equal(t, "random choices", c.Name, c.Detail) // the search varies the order alone
		}
	}
	t.Logf("%s: %+v", p.Name, r.Counts)
	r = search(mistake)
	require.NotNil(t, r.Failure, mistake)
	for _, b := range p.Bugs {
		if b.Name == mistake {
			require.Equal(t, b.Property, r.Failure.Name)
		}
	}
}

// inTurn makes the given nodes act one after another.
func inTurn(nodes ...int) (l kit.Load) {
	for i, id := range nodes {
		l.Script = append(l.Script, kit.Cue{Node: id, At: time.Duration(i+1) * time.Millisecond})
	}
	return l
}

func TestRicartAgrawalaInEveryOrder(t *testing.T) {
	inEveryOrder(t, ricart.Protocol(), 3, explore.Options{}, "own-counter", func(bug string) any {
		return &ricart.Params{Load: inTurn(1, 0), Hold: time.Second, Bug: bug}
	})
}
