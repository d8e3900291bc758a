package reliability

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// randomFormula returns a random diagram of gates whose inputs are components and earlier gates, which may be shared. A
// gate uses only gates at most reach positions before it.
func randomFormula(r *rand.Rand, parts, gates, reach int, kinds ...string) *Diagram {
	var b strings.Builder
	for i := range parts {
		fmt.Fprintf(&b, "p%d(u=0.%d)\n", i, 1+r.IntN(3))
	}
	next := 0
	for g := range gates {
		kind, n := kinds[r.IntN(len(kinds))], 2+r.IntN(4)
		var kids []string
		for range n {
			switch {
			case g > 0 && r.IntN(2) == 0:
				kids = append(kids, fmt.Sprintf("g%d", max(0, g-1-r.IntN(reach))))
			case next < parts:
				kids = append(kids, fmt.Sprintf("p%d", next))
				next++
			default:
				kids = append(kids, fmt.Sprintf("p%d", r.IntN(parts)))
			}
		}
		switch kind {
		case "kofn":
			kids = append([]string{fmt.Sprint(1 + r.IntN(n))}, kids...)
		case "not":
			kids = kids[:1]
		}
		fmt.Fprintf(&b, "g%d = %s(%s)\n", g, kind, strings.Join(kids, ", "))
	}
	d, err := Parse(b.String())
	if err != nil {
		panic(err)
	}
	return d
}

// TestModulesInAnyOrder builds diagrams module by module, reorders the variables, and checks the result in every state.
func TestModulesInAnyOrder(t *testing.T) {
	modules, tooLarge := 0, 0
	for seed := range uint64(150) {
		d := randomFormula(rand.New(rand.NewPCG(seed, 3)), 10, 12, 6, "series", "parallel", "kofn", "not", "xor")
		f := d.formula()
		orders := f.orders()
		grown := make([]*module, len(f.gates))
		for i, g := range f.gates {
			if g.op == opPart || !f.module[i] {
				continue
			}
			order := orders[int(seed)%len(orders)]
			m := f.newModule(int32(i), order)
			if m.build(4+int(seed)%30, maxStepsPerOrder, seed%2 == 0) < len(m.gates) { // the module exceeded the limit, and build reported that
				m = f.newModule(int32(i), order)
				require.Equal(t, len(m.gates), m.build(1<<16, maxStepsPerOrder, false))
				tooLarge++
			}
			m.sift([]int32{m.root})
			live := m.live
			m.sweep([]int32{m.root})
			require.Equal(t, live, m.live, "no node is left behind")
			grown[i] = m
			modules++
		}
		c, err := d.joined(f, grown, 1<<16)
		require.NoError(t, err)
		requireInEveryState(t, d, c, seed)
	}
	require.Greater(t, modules-tooLarge, 100)
	require.Greater(t, tooLarge, 20)
}

// plant returns a random but realistic fault tree. Safety systems of three trains each depend on supports such as power
// and cooling, which depend on further supports, so most events appear under many gates.
func plant(r *rand.Rand, supports, systems int) *Diagram {
	var b strings.Builder
	parts := 0
	part := func() string {
		parts++
		return fmt.Sprintf("e%d(u=0.0%d)", parts, 1+r.IntN(9))
	}
	support := func(below int) string { return fmt.Sprintf("s%d", r.IntN(below)) }
	for i := range supports {
		fmt.Fprintf(&b, "s%d = series(%s, %s", i, part(), part())
		if i > 1 {
			fmt.Fprintf(&b, ", parallel(%s, %s)", support(i), support(i))
		}
		b.WriteString(")\n")
	}
	var top []string
	for i := range systems {
		var trains []string
		for range 3 {
			trains = append(trains, fmt.Sprintf("series(%s, %s, %s, %s)", part(), part(), support(supports), support(supports)))
		}
		fmt.Fprintf(&b, "y%d = kofn(%d, %s)\n", i, 1+r.IntN(2), strings.Join(trains, ", "))
		top = append(top, fmt.Sprintf("y%d", i))
	}
	fmt.Fprintf(&b, "kofn(%d, %s)\n", systems-1, strings.Join(top, ", "))
	d, err := Parse(b.String())
	if err != nil {
		panic(err)
	}
	return d
}

// TestLargeFormula uses a system whose decision diagram is large under every static order, and checks the result
// against randomly sampled states.
func TestLargeFormula(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 4))
	d := plant(r, 20, 8)
	c, err := d.grow(d.formula(), maxNodes)
	require.NoError(t, err)
	down, up := c.probabilities()
	require.InDelta(t, 1, down[c.root]+up[c.root], 1e-12)
	const draws = 100_000
	failed := 0
	works := make([]bool, len(d.parts))
	for range draws {
		for i, p := range d.parts {
			works[i] = r.Float64() >= p.Q
		}
		if !d.Works(works) {
			failed++
		}
	}
	e := Wilson(failed, draws, .99994)
	require.True(t, e.Low <= down[c.root] && down[c.root] <= e.High, "%v, simulated %v", down[c.root], e)
	require.Greater(t, len(c.nodes), 200)

	_, err = d.grow(d.formula(), 100)
	require.ErrorContains(t, err, "has more than 100 nodes, which is too many")
}

// requireInEveryState requires that a decision diagram agrees with the system in every state.
func requireInEveryState(t *testing.T, d *Diagram, c *decisions, seed uint64) {
	t.Helper()
	up := make([]bool, len(d.parts))
	for state := range 1 << len(up) {
		for i := range up {
			up[i] = state>>i&1 == 1
		}
		node := c.root
		for node > isUp {
			node = c.below(node, c.nodes[node].level, up[c.part[c.nodes[node].level]])
		}
		require.Equal(t, d.Works(up), node == isUp, "seed %d, state %b of %s", seed, state, d)
	}
}
