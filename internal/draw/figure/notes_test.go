package figure

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"
)

// requireUnambiguous lays out notes over 60 s, and checks that each text touches its own leader line and no other.
func requireUnambiguous(t *testing.T, marks []Note) noteLayout {
	const from, to, slack = 40, 380, 1e-6
	all := notes{Marks: marks}.layout(from, to, func(x float64) vg.Length { return vg.Length(from + x/60*(to-from)) })
	require.Len(t, all.places, len(marks))
	for i, n := range all.places {
		right := n.left + n.wide
		require.True(t, from-slack <= n.left && right <= to+slack, "%q is outside the plot", n.text)
		require.InDelta(t, float64(noteIndent), float64(max(n.left-n.pole, n.pole-right)), slack)
		for j, other := range all.places {
			if i == j {
				continue
			}
			require.False(t, other.row >= n.row && n.left <= other.pole && other.pole <= right, "%q covers the line of %q", n.text, other.text)
			require.False(t, n.mark < other.mark && n.pole >= other.pole, "the lines of %q and %q cross", n.text, other.text)
		}
	}
	return all
}

func TestLateOutagesKeepTheirOwnLabels(t *testing.T) {
	all := requireUnambiguous(t, []Note{{At: 43.9, Text: "crash n2 (164ms)"}, {At: 52.7, Text: "crash n1; crash n2 (2.66ms)"}})
	require.InDelta(t, 0, float64(all.slant), 1e-6, "each label stands over its mark")
}

func TestNoNoteCoversAnotherLeaderLine(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for range 50 {
		var marks []Note
		for range 1 + random.IntN(10) {
			marks = append(marks, Note{At: 60 * random.Float64(), Text: strings.Repeat("crash n1; ", 1+random.IntN(8))})
		}
		requireUnambiguous(t, marks)
	}
}
