package goal

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func bound(t *testing.T, text, unit string) Bound {
	t.Helper()
	g, err := Parse(text)
	require.NoError(t, err)
	b, err := g.In(unit)
	require.NoError(t, err)
	return b
}

func TestBoundTakesTheUnitOfItsMetric(t *testing.T) {
	const month = 365 * 86400 / 12
	for _, c := range []struct {
		goal, unit string
		want       float64
	}{
		{"a>99.99%", "of the time", 0.9999},
		{"a >= 0.5", "of the time", 0.5},
		{"a<5m", "s", 300},
		{"a<5m", "min/year", 5},
		{"a<1m/month", "min/year", 12},
		{"a<=2s", "ms", 2000},
		{"a<40", "ms", 40},
		{"a>1month", "s", month},
		{"a>1000y", "h", 8760e3},
		{"a<1/month", "1/s", 1.0 / month},
		{"a<6/2min", "/s", 0.05},
		{"a<36s/h", "of the time", 0.01},
	} {
		require.InEpsilon(t, c.want, bound(t, c.goal, c.unit).Limit, 1e-12, c.goal)
	}
}

func TestErrorsNameTheFix(t *testing.T) {
	for text, want := range map[string]string{
		"availability":  "put it in quotes",
		"a<":            "one metric and one bound",
		"<3":            "one metric and one bound",
		"1<a<3":         "one metric and one bound",
		"a=3":           "in place of =",
		"a<fast":        "want a number",
		"a<NaN":         "want a number",
		"a<1/0s":        "want a number",
		"survives>site": "want survives=site",
	} {
		_, err := Parse(text, "survives")
		require.ErrorContains(t, err, want, text)
	}
	for _, c := range [][3]string{
		{"a>99.99", "of the time", "99.99%"},
		{"a<5%", "ms", "want a duration"},
		{"a<5s", "of the time", "want a percentage"},
		{"a<5s", "", "want a plain number"},
	} {
		g, err := Parse(c[0])
		require.NoError(t, err)
		_, err = g.In(c[1])
		require.ErrorContains(t, err, c[2], c[0])
	}
}

func TestOnlyTheWholeIntervalDecides(t *testing.T) {
	unknown := math.NaN()
	for _, c := range []struct {
		goal      string
		low, high float64
		want      Judgment
	}{
		{"a<2", 1, 1.9, Met},
		{"a<2", 1, 2.1, Undecided},
		{"a<2", 2.1, 3, Missed},
		{"a<2", 2, 2, Missed},
		{"a<=2", 2, 2, Met},
		{"a<2", 1, unknown, Undecided},
		{"a<2", 3, unknown, Missed},
		{"a>2", 3, unknown, Met},
		{"a>2", 1, math.Inf(1), Undecided},
		{"a>2", unknown, unknown, Undecided},
	} {
		require.Equal(t, c.want, bound(t, c.goal, "").Judge(c.low, c.high), "%+v", c)
	}
}

func TestDistanceOfAShareComparesWhatIsMissing(t *testing.T) {
	require.InEpsilon(t, 10, bound(t, "a>99.99%", "of the time").Distance(0.999), 1e-9)
	require.InEpsilon(t, 3, bound(t, "a<2s", "s").Distance(6), 1e-9)
	require.Less(t, bound(t, "a<=0", "").Distance(1), bound(t, "a<=0", "").Distance(2))
}

func TestAnswerNamesThoseThatMeetOrTheClosest(t *testing.T) {
	point := func(label string, j Judgment, distance float64) Candidate {
		return Candidate{Label: label, Proposals: []Proposal{{Estimate: Finding{Judgment: j, Value: "v", Distance: distance, Why: "why"}}}}
	}
	far, near := point("far", Missed, 9), point("near", Missed, 2)
	open, good := point("open", Undecided, 1), point("good", Met, 0.9)
	broken := point("broken", Met, 0.1)
	broken.Violation = "agreement"
	for _, c := range []struct {
		points []Candidate
		line   string
		code   int
	}{
		{[]Candidate{far, open, good, point("better", Met, 0.1), open}, "The goal a<2 is met at good and at better. At good, a is v. Undecided: open; open.", 0},
		{[]Candidate{far, near, far}, "No setting meets a<2. The closest is near: a is v; why.", 1},
		{[]Candidate{near, open}, "No setting is known to meet a<2. The closest is open, which is undecided: a is v; why.", 4},
		{[]Candidate{broken, good}, "The goal a<2 is met at good: a is v. A check is violated at broken.", 1},
		{[]Candidate{broken, far}, "No setting meets a<2. The closest is far: a is v; why. A check is violated at broken.", 1},
		{[]Candidate{broken}, `The goal a<2 is missed: it violates the check "agreement".`, 1},
	} {
		a := Decide([]Goal{{"a", "<", "2"}}, c.points, "setting")
		require.Equal(t, c.line, a.Line)
		require.Equal(t, c.code, a.ExitCode, c.line)
	}
}

func TestAnswerJoinsAdjacentValues(t *testing.T) {
	for list, want := range map[string]string{ // a star marks what meets the goal
		"r=50/s* r=60/s* r=70/s r=80/s* r=55/s*":     "from r=50/s to 60/s and at r=80/s",
		"n=3* n=5* n=7*":                             "at n=3, at n=5 and at n=7",
		"n=3* n=6* n=10* n=20* n=30*":                "at n=3, at n=6 and from n=10 to 30",
		"n=3* n=4* n=5* n=6":                         "from n=3 to 5",
		"t=1s* t=500ms t=100ms* t=2s*":               "at t=100ms and from t=1s to 2s",
		"p=x* p=y*":                                  "at p=x and at p=y",
		"r=1,p=x* r=1,p=y r=2,p=x* r=2,p=y* r=3,p=x": "from r=1 to 2 with p=x; at r=2, p=y",
	} {
		var candidates []Candidate
		for _, word := range strings.Fields(list) {
			word, isMet := strings.CutSuffix(word, "*")
			levels := strings.Split(word, ",")
			f := Finding{Judgment: map[bool]Judgment{true: Met, false: Missed}[isMet]}
			candidates = append(candidates, Candidate{Label: strings.Join(levels, ", "), Levels: levels, Proposals: []Proposal{{Estimate: f}}})
		}
		require.Contains(t, Decide([]Goal{{"a", "<", "2"}}, candidates, "setting").Line, "is met "+want+". At ")
	}
}
