package amount

import (
	"math/big"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDecimalsAreThoseOfMathBig(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	one := func(of ...string) string { return of[r.IntN(len(of))] }
	for range 5000 {
		digits := func() string {
			return one("", "0", "007", "9223372036854775808", strconv.FormatUint(r.Uint64()>>r.IntN(64), 10))
		}
		text := one("", "", "-", "+", "--") + digits() + one("", ".") + digits() + one("", "", "e", "E3", "e-7", "e+12", "e-40")
		unit := time.Duration(max(1, r.Int64()>>r.IntN(80)))
		got, fits := Times(text, unit)
		x, ok := new(big.Rat).SetString(text)
		if !ok {
			require.False(t, fits, text)
			continue
		}
		if share, ok := Percent(text + "%"); ok {
			want, _ := new(big.Rat).Quo(x, big.NewRat(100, 1)).Float64()
			require.Equal(t, strconv.FormatFloat(want, 'g', -1, 64), share, text)
		}
		_, err := Whole(text)
		require.Equal(t, x.IsInt() && x.Num().IsInt64(), err == nil, text)
		x.Mul(x, big.NewRat(int64(unit), 1))
		want := new(big.Int).Quo(x.Num(), x.Denom())
		require.Equal(t, want.IsInt64(), fits, text)
		require.True(t, !fits || want.Int64() == int64(got), text)
	}
}
