package readable

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFixedKeepsOneSignificantDigit(t *testing.T) {
	for _, c := range []struct {
		x      float64
		places int
		want   string
	}{
		{596, -3, "600"},
		{546, -3, "500"},
		{576, -1, "580"},
		{-596, -2, "-600"},
		{19.9998, 0, "20"},
		{99.9999, 1, "100.0"},
		{0.0031, 1, "0.003"},
		{0.00097, 1, "0.001"},
		{0, 2, "0.00"},
		{math.Nextafter(0.2, 0), 2, "0.20"},
	} {
		require.Equal(t, c.want, Fixed(c.x, c.places), c)
	}

	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		power := math.Pow10(random.IntN(16) - 8)
		x := (1 + 8.999999*random.Float64()) * power
		digits := 1 + random.IntN(5)
		require.InDelta(t, x, Round(x, digits), 0.5001*power*math.Pow10(1-digits))
	}
}

func TestShareKeepsItsNines(t *testing.T) {
	for share, want := range map[float64]string{99.9997: "99.9997", 99.999999999: "99.999999999", 99.9: "99.9", 95.4: "95", 100: "100"} {
		require.Equal(t, want, Fixed(share, SharePlaces(share, 100, 0)))
	}
}

func TestTimeUnitSuitsTheValues(t *testing.T) {
	for _, c := range []struct {
		unit   string
		values []float64
		want   string
		scale  float64
	}{
		{"ms", []float64{0.4, 2500}, "ms", 1},
		{"ms", []float64{45000}, "s", 1e-3},
		{"s", []float64{0.15}, "s", 1},
		{"s", []float64{0.0027}, "ms", 1000},
		{"s", []float64{3.29, 596}, "s", 1},
		{"s", []float64{20 * 60}, "min", 1. / 60},
		{"s", []float64{0, math.NaN(), math.Inf(1), 2.5 * 3600}, "h", 1. / 3600},
		{"s", []float64{90 * 86400}, "days", 1. / 86400},
		{"s", []float64{10 * 365 * 86400}, "years", 1. / (365 * 86400)},
		{"s", []float64{0}, "s", 1},
		{"messages", []float64{1e9}, "messages", 1},
	} {
		name, scale := TimeUnit(c.unit, c.values...)
		require.Equal(t, c.want, name, c)
		require.InEpsilon(t, c.scale, scale, 1e-12, c)
	}
}

func TestShareRoundsToNeitherEnd(t *testing.T) {
	for share, want := range map[float64]string{
		0: "0 %", 1: "100 %", 0.5: "50 %", 0.456: "46 %", 0.954: "95.4 %", 0.9999996: "99.99996 %", 0.00001234: "0.0012 %",
	} {
		require.Equal(t, want, Share(share, 2, 0))
	}
	require.Equal(t, "45.68 %", Share(0.45678, 2, 2))
}
