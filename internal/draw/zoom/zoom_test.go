package zoom

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAround(t *testing.T) {
	run := Span{0, 60_000}
	for name, c := range map[string]struct{ events, want []Span }{
		"no event":           {nil, []Span{run}},
		"an instant":         {[]Span{{7, 7}}, []Span{run}},
		"a short event":      {[]Span{{20_000, 20_200}}, []Span{{19_800, 20_600}}},
		"round ends":         {[]Span{{20_000, 20_185}}, []Span{{19_810, 20_560}}},
		"nearby events":      {[]Span{{20_500, 20_600}, {20_000, 20_200}}, []Span{{19_800, 20_800}}},
		"distant events":     {[]Span{{40_000, 40_100}, {100, 300}}, []Span{{0, 700}, {39_900, 40_300}}},
		"at the end":         {[]Span{{59_900, 60_000}}, []Span{{59_800, 60_000}}},
		"a long event":       {[]Span{{100, 200}, {20_000, 35_000}}, []Span{run}},
		"most of the run":    {[]Span{{5000, 10_000}, {35_000, 40_000}}, []Span{run}},
		"an event of an age": {[]Span{{0, math.MaxInt64}}, []Span{run}},
	} {
		require.Equal(t, c.want, Around(run, c.events), name)
	}
}
