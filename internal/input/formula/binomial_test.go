package formula

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
)

func TestBinomialFunctions(t *testing.T) {
	for text, want := range map[string]float64{
		"binomial(5, 2)":           5 * 4 / 2,
		"binomial_pmf(1, 3, 0.9)":  3 * 0.9 * 0.1 * 0.1,
		"binomial_cdf(1, 3, 0.9)":  0.1*0.1*0.1 + 3*0.9*0.1*0.1,
		"binomial_cdf(-1, 3, 0.9)": 0,
		"binomial_pmf(0, 3, 0)":    1,
		"kofn(2, 3, 0.9)":          3*0.9*0.9 - 2*0.9*0.9*0.9, // triple modular redundancy
		"kofn(5, 5, 1e-9)":         1e-45,
		"kofn(5001, 10001, 0.5)":   0.5, // by symmetry
		"kofn(0, 3, 0.2)":          1,
		"kofn(4, 3, 0.9)":          0,
		"kofn(3, 3, 1)":            1,
	} {
		got, err := document.Formula{Text: text}.Evaluate(map[string]any{})
		require.NoError(t, err, text)
		require.InDelta(t, want, got, want*1e-9, text)
	}
}

func TestBinomialMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"kofn(2, 3, 99)":  "99 in place of a probability",
		"kofn(0.9, 3, 1)": "0.9 in place of a whole number",
		"kofn(2, 3)":      "2 arguments of kofn(k, n, p)",
	} {
		_, err := document.Formula{Text: text}.Evaluate(map[string]any{})
		require.ErrorContains(t, err, want, text)
	}
}

func TestManualListsEveryFunction(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/sweeps.md")
	require.NoError(t, err)
	for _, name := range document.Functions() {
		require.Regexp(t, "`"+name+"[(`]", string(manual))
	}
}
