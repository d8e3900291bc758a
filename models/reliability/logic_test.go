package reliability_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// TestNotAndXor enumerates all states of systems that a failure can bring back up. It checks their unavailability,
// their failure frequency and each component's contribution.
func TestNotAndXor(t *testing.T) {
	const parts = "a(mttf=10h, mttr=1h); b(mttf=20h, mttr=3h); c(mttf=5h, mttr=2h); d(mttf=7h, mttr=7h); "
	for _, text := range []string{"xor(a, b)", "xor(a, b, c, d)", "parallel(series(a, not(b)), series(c, d))", "kofn(2, xor(a, c), not(series(b, a)), d)", "not(kofn(2, a, b, c))"} {
		d := diagram(parts + text)
		list := d.Parts()
		up := make([]bool, len(list))
		down, frequency, with, without := 0., 0., make([]float64, len(list)), make([]float64, len(list))
		for state := range 1 << len(list) {
			p := 1.
			for i, x := range list {
				if up[i] = state>>i&1 == 1; up[i] {
					p *= 1 - x.Q
				} else {
					p *= x.Q
				}
			}
			works := d.Works(up)
			if !works {
				down += p
			}
			for i, x := range list {
				rate := 1 / x.MTTR
				if up[i] {
					rate = 1 / x.MTTF
				}
				up[i] = !up[i]
				if works && !d.Works(up) {
					frequency += p * rate
				}
				up[i] = !up[i]
				switch {
				case works && up[i]:
					with[i] += p / (1 - x.Q)
				case works:
					without[i] += p / x.Q
				}
			}
		}
		r, err := d.Evaluate()
		require.NoError(t, err)
		require.InEpsilon(t, down, r.Unavailability, 1e-12, text)
		require.InEpsilon(t, frequency, r.Frequency, 1e-12, text)
		importance, err := d.Importance()
		require.NoError(t, err)
		for i := range list {
			require.InDelta(t, with[i]-without[i], importance[i].Birnbaum, 1e-12, "%s of %s", list[i].Name, text)
		}
		dual, err := d.Dual().Evaluate()
		require.NoError(t, err)
		require.InEpsilon(t, 1-down, dual.Unavailability, 1e-12, text)

		monotone, err := d.Monotone()
		require.NoError(t, err)
		require.False(t, monotone)
		_, err = d.CutSets(10)
		require.ErrorContains(t, err, "it has prime implicants instead of minimal cut sets")
		_, err = d.Mission(10)
		require.ErrorContains(t, err, "reliability: Mission: not and xor make the system non-coherent (a failure can bring it back up)")
	}
}

// TestNotThatDoesNotMatter checks that a double negation is monotone, so that the diagram has cut sets.
func TestNotThatDoesNotMatter(t *testing.T) {
	cuts, err := diagram("not(parallel(not(x=0.5), not(series(y=0.5, z=0.5))))").CutSets(10)
	require.NoError(t, err)
	require.Equal(t, []float64{0, 3}, cuts.Orders)
}

// TestNotOfAttributes distinguishes a negated component from a component named "not", which was valid before the not
// block existed.
func TestNotOfAttributes(t *testing.T) {
	for _, tt := range []struct {
		text        string
		unavailable float64
		parts       string
	}{
		{"not(a=0.9)", .9, "a"}, {"not(b=0.9)", .9, "b"}, {"not((u=0.9))", .9, "u"}, {"not(part(u=0.1))", .9, "part1"}, {"not(a=series(b=0.9, c=0.5))", .45, "b c"},
		{"xor(a=0.1, b=0.2)", 1 - (.1*.8 + .9*.2), "a b"}, {"xor(a=0.1, u=0.2)", 1 - (.1*.8 + .9*.2), "a u"}, {"xor(q=0.1, p=0.2)", 1 - (.1*.8 + .9*.2), "q p"},
		{"xor(mttf=9h, mttr=1h)", .1, "xor"}, {`"not"(mttf=9h, mttr=1h)`, .1, "not"}, {`"not"(a=0.9)`, .1, "not"}, {"not = 0.9", .1, "not"},
		{"series(not(a=0.9), parallel(not, b=0.5))", .1, "not b"}, {"not(mttf=9h, mttr=1h); series(not, b=0.5)", .55, "not b"}, {"xor = 0.8; series(not(a=0.9), xor)", 1 - .1*.8, "a xor"},
		{"not=0.5; series(not, not(a=0.9))", .95, "not a"}, {"network(not, t, not-t: not(a=0.9))", .9, "a"},
	} {
		d := diagram(tt.text)
		r, err := d.Evaluate()
		require.NoError(t, err)
		require.InDelta(t, tt.unavailable, r.Unavailability, 1e-12, tt.text)
		var names []string
		for _, p := range d.Parts() {
			names = append(names, p.Name)
		}
		require.Equal(t, tt.parts, strings.Join(names, " "), tt.text)
		again := diagram(d.String())
		require.Equal(t, d.Parts(), again.Parts(), d.String())
		same, err := again.Evaluate()
		require.NoError(t, err)
		require.Equal(t, r.Unavailability, same.Unavailability, d.String())
	}
	for _, given := range []string{"u=...", "q=...", "mttf=...", "mttf=..., mttr=...", "a=..., mttr=..."} {
		text := "not(" + strings.ReplaceAll(strings.ReplaceAll(given, "=...", "=0.1h"), "a=0.1h", "a=0.1") + ")"
		if len(given) == len("u=...") {
			text = strings.ReplaceAll(text, "h)", ")")
		}
		_, err := reliability.Parse(text)
		require.Error(t, err, text)
		require.Equal(t, []string{fmt.Sprintf(`line 1, column 1: got not(%s), want not(part(%[1]s)) to negate a component, or "not"(%[1]s) for a component with this name`, given)}, messages(err), text)
	}
}
