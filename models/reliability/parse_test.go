package reliability_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/amount"
	"lightcone/models/reliability"
)

func TestParseReportsEverythingThatIsWrong(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"nothing", "", []string{`line 1, column 1: got the end, want a system, such as series(0.99, 0.999)`}},
		{"only a comment", "# nothing", []string{`line 1, column 10: got the end, want a system, such as series(0.99, 0.999)`}},
		{"not closed", "series(a,b", []string{`line 1, column 11: got the end, want "," or ")"`}},
		{"not opened", "0.9)", []string{`line 1, column 4: got ")", want ";", the end of the line or the end`}},
		{"several lines", "series(0.9,, 0.8)\nx = (0.9\n; 0.8", []string{
			`line 1, column 12: got ",", want a block: an availability such as 0.999, a name, or a kind such as series(...)`,
			`line 3, column 1: got ";", want ")"`,
		}},
		{"empty", "series()", []string{`line 1, column 8: got ")", want a block: an availability such as 0.999, a name, or a kind such as series(...)`}},
		{"not a probability", "series(1.2, -0.3, 101%, x(u=2))", []string{
			`line 1, column 8: got "1.2", want a probability from 0 to 1, or a percentage such as 1.2%`,
			`line 1, column 13: got "-0.3", want a probability from 0 to 1`,
			`line 1, column 19: got "101%", want a probability from 0 to 1`,
			`line 1, column 29: got "2", want a probability from 0 to 1, or a percentage such as 2%`,
		}},
		{"unknown part", "series(0.9, database)", []string{`line 1, column 13: got "database", want the name of a defined component or block, or a value for it as in database=0.999`}},
		{"cycle", "a = series(b, 0.9); b = series(a, 0.8)", []string{`line 1, column 12: got "b", want a diagram without cycles: b -> a -> b`}},
		{"cycle of one", "a = series(a, 0.9)", []string{`line 1, column 12: got "a", want a diagram without cycles: a -> a`}},
		{"cycle of copies", "a = series(2 * a, 0.9)", []string{`line 1, column 16: got "a", want a diagram without cycles: a -> a`}},
		{"k greater than n", "kofn(4, 0.9, 0.9, 0.9)", []string{`line 1, column 6: got "4", want 1 to 3, the number of blocks`}},
		{"k of copies", "kofn(4, 3 * 0.9)", []string{`line 1, column 6: got "4", want 1 to 3, the number of blocks`}},
		{"k is 0", "kofn(0, 0.9)", []string{`line 1, column 6: got "0", want 1 to 1, the number of blocks`}},
		{"k is no number", "kofn(a, 0.9)", []string{`line 1, column 6: got "a", want how many have to work, a whole number`}},
		{"threshold", "vote(5, 2: 0.9, 0.9)", []string{`line 1, column 6: got "5", want 1 to 3, the sum of the weights`}},
		{"grid", "grid(2, 2, 3 * 0.9)", []string{`line 1, column 6: got 2 rows and 2 columns, want a product of 3, the number of blocks`}},
		{"bridge", "bridge(0.9)", []string{`line 1, column 1: got a bridge of 1 blocks, want 5`}},
		{"network without links at an end", "network(s, t, s-a: 0.9)", []string{`line 1, column 12: got no link at "t", want links at both ends`}},
		{"MTTF of zero", "db(mttf=0h, mttr=1h)", []string{`line 1, column 9: got "0h", want a mean time to failure of more than 0`}},
		{"MTTR alone", "db(mttr=1h)", []string{`line 1, column 1: got mttr or mu alone, want mttf, mtbf or lambda too, or the availability`}},
		{"no unit", "db(mttf=1000, mttr=1h)", []string{`line 1, column 9: got "1000", want a time such as 1000h, in ms, s, min, h, d or y`}},
		{"no such attribute", "db(life=1h)", []string{`line 1, column 4: got "life", want one of a=, u=, q=, mttf=, mttr=, mtbf=, lambda=, mu=`}},
		{"attribute twice", "db(u=0.1, q=0.1)", []string{`line 1, column 11: got "q", want each attribute once, and one of a, u and q`}},
		{"name twice", "series(db=0.9, db=0.8)", []string{`line 1, column 16: got "db", want a unique name: line 1, column 8 defines this one`}},
		{"two names", "a = b(u=0.1)", []string{`line 1, column 1: got "a", want one name: this is already called "b"`}},
		{"name of a kind", "series = 0.9", []string{`line 1, column 1: got "series", want a name that is not a block kind, or a quoted name`}},
		{"two systems", "0.9\n0.8", []string{`line 2, column 1: got a second statement that is not a definition, want one, which is the system: that of line 1`}},
		{"three systems", "3 * 0.9", []string{`line 1, column 1: got 3 blocks, want one: say how many of them have to work, as in kofn(2, ...)`}},
		{"hidden name", "series(parallel(2 * a=0.9), a)", []string{`line 1, column 29: got "a", want a name that is defined here: this one is defined where copies are made, for each copy`}},
		{"one common cause", "common(beta=0.1, a=0.9); a", []string{`line 1, column 1: got a common cause with one component, want at least 2`}},
		{"unequal parts", "parallel(common(beta=0.1, 0.9, 0.8))", []string{`line 1, column 32: got unavailability 0.2, want identical components: the first has 0.1`}},
		{"too many letters", "parallel(common(beta=0.1, gamma=0.1, 0.9, 0.9))", []string{`line 1, column 10: got 2 Greek letters for 2 components, want 1 to 1: beta=, gamma=, ...`}},
		{"common block", "parallel(common(beta=0.1, 2 * series(0.9)))", []string{`line 1, column 27: got "2", want a component: only components have common causes`}},
		{"too many blocks", "series(1000 * (series(1000 * 0.9)))", []string{`line 1, column 16: got a diagram of more blocks, want at most 16384`}},
		{"several at once", "series(a=1.5, kofn(3, a, b))", []string{
			`line 1, column 10: got "1.5", want a probability from 0 to 1, or a percentage such as 1.5%`,
			`line 1, column 26: got "b", want the name of a defined component or block, or a value for it as in b=0.999`,
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := reliability.Parse(tt.text)
			require.Error(t, err)
			require.Equal(t, tt.want, messages(err))
		})
	}
}

// TestAmountsAsTyped checks that informal spellings of times and fractions are accepted everywhere.
func TestAmountsAsTyped(t *testing.T) {
	for text, want := range map[string]float64{
		"30 d": 720, "30days": 720, "1h30m": 1.5, "1h 30 min": 1.5, "1_000h": 1000, "8760 hours": 8760, "2 weeks": 336, "10\u00a0min": 1. / 6, "1y": 8760, "1e3h": 1000, "1000000 y": 8.76e9, "10µs": 1. / 3.6e8, "010 h": 10,
	} {
		got, err := reliability.ParseHours(" " + text + " ")
		require.NoError(t, err, text)
		require.InEpsilon(t, want, got, 1e-15, text)
		d, err := reliability.Parse("db(mttf=" + text + ", mttr=" + text + " )")
		require.NoError(t, err, text)
		require.Equal(t, []reliability.Part{{Name: "db", Q: .5, MTTF: got, MTTR: got}}, d.Parts(), text)
	}
	for _, text := range []string{"", "30", "30 x", "1h30", "1h 30", "1__0h", "h", "0h", "-1h", "5 %", "1h2x", "1,5h", "1:30"} {
		_, err := reliability.ParseHours(text)
		require.Error(t, err, text)
	}
	for _, text := range strings.Fields("ns nsecs nano nanoseconds us µs μs usec micros microsecond ms msec millis milliseconds s secs second M min MINUTES h hrs hour d days w weeks y years ds ys mo fortnight") {
		want, wrong := amount.Duration("3_0" + text)
		got, err := reliability.ParseHours("3_0" + text)
		require.Equal(t, wrong == nil, err == nil, text)
		require.InDelta(t, want.Hours(), got, 1e-12*got, text)
	}

	for _, text := range []string{"95%", "95 %", "95\u00a0%", "0.95", "0.9_5", "9.5e1 %"} {
		got, err := reliability.ParseUnavailability(text)
		require.NoError(t, err, text)
		require.Equal(t, .05, got, text)
		d, err := reliability.Parse("series(x=" + text + ", b(a=" + text + "))")
		require.NoError(t, err, text)
		require.Equal(t, []reliability.Part{{Name: "x", Q: .05}, {Name: "b", Q: .05}}, d.Parts(), text)
	}
	for _, text := range []string{"95 %%", "95 h", "95", "95 % 1", "0.9 5"} {
		_, err := reliability.ParseUnavailability(text)
		require.Error(t, err, text)
	}
	d, err := reliability.Parse("kofn(1_0, 1_2 * 0.9)")
	require.NoError(t, err)
	require.Len(t, d.Parts(), 12)
}

// messages returns the text of each error without the package prefix.
func messages(err error) []string {
	var joined interface{ Unwrap() []error }
	var list []string
	if errors.As(err, &joined) {
		for _, e := range joined.Unwrap() {
			list = append(list, messages(e)...)
		}
		return list
	}
	return []string{err.Error()[len("reliability: "):]}
}

func TestTextbookNotation(t *testing.T) {
	for _, attributes := range []string{
		"mtbf=500h, mttr=2h", "MTBF=500 hours, MTTR=2h", "lambda=0.002, mu=0.5", "λ=2e-3/h, μ=12 / day",
		"lambda=1/500, mu=1/120min", "lambda=2000/1e6h, µ=0.5", "lambda=17.52/y, mttr=2h",
	} {
		d, err := reliability.Parse("standby(" + attributes + ")")
		require.NoError(t, err, attributes)
		require.InEpsilon(t, 500, d.Parts()[0].MTTF, 1e-12, attributes)
		require.InEpsilon(t, 2, d.Parts()[0].MTTR, 1e-12, attributes)
	}
	require.True(t, diagram("x(lambda=0.1)").Parts()[0].Unrepaired())
	require.Len(t, diagram("xor(lambda=0.1, mu=0.2)").Parts(), 2, "items may have these names")
}

func TestTextbookMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"x(mttf=9h, mtbf=10h)":               "mtbf excludes the repair",
		"x(mtbf=9h, mu=1, mttr=1h)":          "only one of mttr and mu",
		"x(lambda=10h)":                      "a failure rate",
		"x(lambda=-1/h)":                     "a failure rate",
		"x(lambda=1/)":                       "a failure rate",
		"x(lambda=1/mile)":                   `got "1/mile"`,
		"x(lambda=1, mu=0)":                  "omit mu",
		"weibull(shape=2, scale=9h)":         "in a scenario",
		"x(mttf=weibull(2, 9h), mttr=1h)":    "in a scenario",
		"series(0.9, standby(a=0.9, b=0.9))": "standby(2 * unit(mttf=1000h))",
		"cold_standby(2 * x(mttf=9h))":       "standby(2 * unit(mttf=1000h))",
		"x(mttf=9h, spares=1)":               "standby(2 * unit(mttf=1000h))",
		"standby(mttf=9h, mtr=1h)":           `got "mtr"`,
	} {
		_, err := reliability.Parse(text)
		require.ErrorContains(t, err, want, text)
		require.Len(t, messages(err), 1, text)
	}
}
