package reliability

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSharedSupports evaluates systems that each need three of four trains. The j-th trains of all systems share a bus,
// and the j-th trains of some systems share a cooling pump. Given the state of these supports, the systems are
// independent.
func TestSharedSupports(t *testing.T) {
	const q = .001
	for _, tt := range []struct{ systems, pumps int }{{4, 2}, {16, 8}, {40, 5}, {100, 10}} {
		var b strings.Builder
		for j := range 4 {
			fmt.Fprintf(&b, "bus%d(u=%v); diesel%[1]d(u=%[2]v)\n", j, q)
			for g := range tt.pumps {
				fmt.Fprintf(&b, "cool%d.%d(u=%v)\n", j, g, q)
			}
		}
		var systems []string
		for i := range tt.systems {
			var trains []string
			for j := range 4 {
				trains = append(trains, fmt.Sprintf("series(part(u=%v), part(u=%[1]v), part(u=%[1]v), bus%d, diesel%[2]d, cool%[2]d.%d)", q, j, i%tt.pumps))
			}
			systems = append(systems, "kofn(3, "+strings.Join(trains, ", ")+")")
		}
		d, err := Parse(b.String() + "series(" + strings.Join(systems, ", ") + ")")
		require.NoError(t, err)
		r, err := d.Evaluate()
		require.NoError(t, err, "%d systems", tt.systems)

		chance := func(down uint, q float64) float64 { // the probability that exactly these of the four are down
			k := bits.OnesCount(down)
			return math.Pow(q, float64(k)) * math.Pow(1-q, float64(4-k))
		}
		works := func(down uint) float64 { // the probability that one system works, given the trains that lack support
			sum := 0.
			for own := range uint(16) {
				if bits.OnesCount(own|down) <= 1 {
					sum += chance(own, 1-math.Pow(1-q, 3))
				}
			}
			return sum
		}
		up := 0.
		for down := range uint(16) {
			all := chance(down, 1-math.Pow(1-q, 2))
			for g := range tt.pumps {
				members := (tt.systems - g + tt.pumps - 1) / tt.pumps
				sum := 0.
				for cold := range uint(16) {
					sum += chance(cold, q) * math.Pow(works(down|cold), float64(members))
				}
				all *= sum
			}
			up += all
		}
		require.InEpsilon(t, 1-up, r.Unavailability, 1e-10, "%d systems", tt.systems)
	}
}

// TestMostSharedFirst checks that the order lists each component once, and that the decision diagram built in this
// order agrees with the system.
func TestMostSharedFirst(t *testing.T) {
	for seed := range uint64(100) {
		d := randomFormula(rand.New(rand.NewPCG(seed, 5)), 9, 10, 5, "series", "parallel", "kofn", "not", "xor")
		order := d.mostSharedFirst()
		for part, at := range slices.Sorted(slices.Values(order)) {
			require.Equal(t, part, at)
		}
		require.Len(t, order, len(d.parts))
		c := d.build(order, 1<<14, true)
		requireInEveryState(t, d, c, seed)
	}
	d, err := Parse("series(kofn(2, a=.9, bus=.9, b=.9), parallel(bus, c=.9, cool=.9), parallel(d=.9, e=.9, cool, bus))")
	require.NoError(t, err)
	var names []string
	for _, part := range d.mostSharedFirst() {
		names = append(names, d.parts[part].Name)
	}
	require.Equal(t, "bus a b cool c d e", strings.Join(names, " "))
}

func TestSinglePointsOfFormulasWithNegation(t *testing.T) {
	found := 0
	for seed := range uint64(200) {
		d := randomFormula(rand.New(rand.NewPCG(seed, 7)), 9, 10, 5, "series", "parallel", "kofn", "not", "xor")
		up := slices.Repeat([]bool{true}, len(d.parts))
		var want []int
		for i := range up {
			without := slices.Clone(up)
			without[i] = false
			if d.Works(up) && !d.Works(without) {
				want = append(want, i)
			}
		}
		require.Equal(t, want, d.SinglePoints(), seed)
		found += len(want)
	}
	require.Positive(t, found)
}
