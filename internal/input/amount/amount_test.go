package amount_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/amount"
	"lightcone/internal/testkit/mutants"
)

func ExampleDuration() {
	for _, s := range []string{"1.5 hours", "7d", "60 s", "2 days 3h", "1,5s", "60"} {
		fmt.Println(amount.Duration(s))
	}
	// Output:
	// 1h30m0s <nil>
	// 168h0m0s <nil>
	// 1m0s <nil>
	// 51h0m0s <nil>
	// 0s amount: got "1,5s", want a duration, with a decimal point: 1.5
	// 0s amount: got "60", want a unit of time, one of ns, us, ms, s, min, h or d
}

func TestDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"10min": 10 * time.Minute, "5m": 5 * time.Minute, "5 Min": 5 * time.Minute, "1e3ms": time.Second, "1_000ms": time.Second, "1.5e-3 s": 1500 * time.Microsecond,
		"-1.5 hours": -90 * time.Minute, "2 weeks": 336 * time.Hour, "1y": 8760 * time.Hour, "0.5d": 12 * time.Hour, "10 µs": 10 * time.Microsecond, "10\u00a0ms": 10 * time.Millisecond,
		"010s": 10 * time.Second, " 3 secs ": 3 * time.Second, "1h 30 min": 90 * time.Minute, ".5s": 500 * time.Millisecond, "-2 days": -48 * time.Hour,
	} {
		got, err := amount.Duration(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"", " ", "s", "10", "5 apples", "1,5s", "1,000ms", "9e99s", "300y", "300000 d", "1.2.3s", "1h -30m", "3 ds", "1:30", "NaN s", "--5s", "1__0s", "5 s s"} {
		_, err := amount.Duration(text)
		require.Error(t, err, text)
	}
}

func TestNumbers(t *testing.T) {
	for text, want := range map[string]int64{"010": 10, "08": 8, "1_000": 1000, "1e3": 1000, "-1.5E+3": -1500, "3.0": 3, " 7 ": 7, "+5": 5, "00": 0, "9223372036854775807": 1<<63 - 1} {
		got, err := amount.Whole(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for text, want := range map[string]string{
		"1,5": "a whole number, with a decimal point: 1.5", "1,000": "a whole number: the comma is ambiguous, write 1.000 or 1000", "1,000,000": "a whole number, without commas: 1000000",
		"1,000.5": "a whole number, without commas: 1000.5", "1.5": "a whole number", "": "a whole number", "0x10": "a whole number", "1e99": "a whole number", "1_": "a whole number", "1e999999999": "a whole number",
	} {
		_, err := amount.Whole(text)
		var e *amount.Error
		require.ErrorAs(t, err, &e, text)
		require.Equal(t, want, e.Want, text)
	}
	for text, want := range map[string]uint64{"18446744073709551615": 1<<64 - 1, "1_000": 1000, "2e1": 20} {
		got, err := amount.Natural(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"-1", "18446744073709551616", "1.5"} {
		_, err := amount.Natural(text)
		require.Error(t, err, text)
	}
	for text, want := range map[string]float64{"5%": 0.05, "0.05": 0.05, "99.9 %": 0.999, "1e-1%": 0.001, "100%": 1} {
		got, err := amount.Share(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"%", "5%%", "five", "1e400", "NaN", "Inf"} {
		_, err := amount.Share(text)
		require.Error(t, err, text)
	}
}

// Duration agrees with time.ParseDuration on every input that the latter accepts, and the output of PlainDuration
// parses to the same value.
func FuzzDuration(f *testing.F) {
	for _, s := range []string{"1h30m", "-1.5 hours", "7d", "1e3 ms", "1,5s"} {
		mutants.Add(f, s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		d, err := amount.Duration(s)
		if want, wrong := time.ParseDuration(s); wrong == nil {
			require.NoError(t, err)
			require.Equal(t, want, d)
		}
		if err != nil {
			return
		}
		plain, err := amount.PlainDuration(s)
		require.NoError(t, err)
		again, err := time.ParseDuration(plain)
		require.NoError(t, err)
		require.Equal(t, d, again)
	})
}
