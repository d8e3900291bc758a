package formula

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
)

func TestQueueingFunctions(t *testing.T) {
	for text, want := range map[string]float64{
		"mean_of(law)":                   0.01,
		"mmc_wait(80, law, 1)":           0.8 / (100 - 80),
		"mmc_stay(100, 0.01, 2)":         0.01 / (1 - 0.5*0.5),
		"mmc_loss(100, law, 1, 3)":       1.0 / 5,
		"mmc_quantile(0.99, 80, law, 1)": math.Log(100) / (100 - 80),
		"mg1_quantile(0.99, 80, law)":    math.Log(100) / (100 - 80),
		"mg1_wait(80, 0.01)":             0.8 / (100 - 80) / 2,
		"choices_stay(0.5, 2)":           1 + 0x1p-2 + 0x1p-6 + 0x1p-14,
		"ttl_hits(10, 0, 20, 2)":         4.0 / 5,
		"lru_hits(10, 0, 3)":             0.3,
	} {
		got, err := document.Formula{Text: text}.Evaluate(map[string]any{"law": "exponential(mean=10ms)"})
		require.NoError(t, err, text)
		require.InEpsilon(t, want, got, 1e-3, text)
	}
}

func TestQueueingMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"mmc_wait(1, 2)":         "2 arguments of mmc_wait(rate, time, servers, [queue])",
		"mean_of(1, 2)":          "2 arguments of mean_of(time)",
		"mmc_wait(1, 0.1, 1.5)":  "1.5 in place of a whole number",
		"lru_hits(1e12, 1, 1)":   "1e+12 in place of a whole number",
		"mg1_wait('often', 1)":   "often in place of a number",
		"mg1_wait(1, 'long')":    "long in place of a distribution",
		"mmc_wait(200, 0.01, 1)": "infinite",
	} {
		_, err := document.Formula{Text: text}.Evaluate(map[string]any{})
		require.ErrorContains(t, err, want, text)
	}
}
