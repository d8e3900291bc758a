package schedule

import (
	"encoding/base64"
	"math"
	"testing"
	"time"

	"lightcone/internal/testkit/mutants"

	"github.com/stretchr/testify/require"
)

var sample = Decisions{
	{At: Position{1, 2, 3}, Until: Position{4, 5, 6}, First: true, Time: 7},
	{At: Position{Task: math.MaxUint64}, Until: Idle},
	{At: Position{Task: 1 << 63, Point: 300}, Delay: time.Hour, Time: math.MaxInt64},
}

func requireSurvivesText(t *testing.T, all Decisions) {
	text, err := all.MarshalText()
	require.NoError(t, err)
	read := Decisions{{Delay: 1}}
	require.NoError(t, read.UnmarshalText(text))
	require.Equal(t, all, read)
}

func TestDecisionsSurviveTheirTextForm(t *testing.T) {
	requireSurvivesText(t, sample)
	requireSurvivesText(t, Decisions{}) // an empty script must not become nil, which means no script
}

func TestDamagedDecisionsAreRefused(t *testing.T) {
	text, err := sample[:1].MarshalText()
	require.NoError(t, err)
	whole, err := base64.StdEncoding.AppendDecode(nil, text)
	require.NoError(t, err)
	for size := 1; size < len(whole); size++ {
		part := base64.StdEncoding.AppendEncode(nil, whole[:size])
		require.ErrorContains(t, new(Decisions).UnmarshalText(part), "cut off")
	}
	require.Error(t, new(Decisions).UnmarshalText([]byte("not base64")))
}

// Whatever UnmarshalText accepts must survive another round, and must be a valid schedule.
func FuzzDecisions(f *testing.F) {
	for _, all := range []Decisions{nil, sample} {
		text, err := all.MarshalText()
		require.NoError(f, err)
		mutants.Add(f, text)
	}
	p := program{{start(2), lock("a"), sleep(time.Second), unlock("a")}, {lock("a"), step, unlock("a")}}
	f.Fuzz(func(t *testing.T, text []byte) {
		var all Decisions
		if all.UnmarshalText(text) != nil {
			return
		}
		requireSurvivesText(t, all)
		require.True(t, p.run(Config{Script: all}, 1).finished())
	})
}
