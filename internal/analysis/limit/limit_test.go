package limit

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/testkit/long"
)

// response is a quantity that must stay below 1.
type response func(x float64) float64

// judged returns the verdict on some responses. The mean of so many runs has a known normal error, which is a share of the value.
func judged(responses []response, step Step, noise float64, random *rand.Rand) (p goal.Point) {
	bound := goal.Bound{Limit: 1, Upper: true}
	for _, r := range responses {
		mean, reach := r(step.Value), 0.0
		if step.Seeds > 0 {
			se := noise * mean / math.Sqrt(float64(step.Seeds))
			mean, reach = mean+se*random.NormFloat64(), 1.96*se
		}
		p.Findings = append(p.Findings, goal.Finding{Judgment: bound.Judge(mean-reach, mean+reach), Distance: mean})
	}
	return p
}

func search(r Range, seeds int, judge func(Step) goal.Point) *Series {
	s := NewSeries(r, seeds)
	for round := s.Next(); round != nil; round = s.Next() {
		for _, step := range round {
			s.Add(Look{step, judge(step)})
		}
	}
	return s
}

func goalsFor(responses []response) []goal.Goal {
	return []goal.Goal{{Metric: "a", Relation: "<", Value: "1"}, {Metric: "b", Relation: "<", Value: "1"}}[:len(responses)]
}

func answerTo(r Range, responses ...response) (*goal.Answer, *Result) {
	s := search(r, 0, func(step Step) goal.Point { return judged(responses, step, 0, nil) })
	return Decide(goalsFor(responses), "x", []*Series{s})
}

// majorityDown returns the probability that at most half of n servers are up.
func majorityDown(n, down float64) (sum float64) {
	term := math.Pow(down, n)
	for up := 0.0; up <= n/2; up++ {
		sum += term
		term *= (n - up) / (up + 1) * (1 - down) / down
	}
	return sum
}

func TestNoisySearchesBracketTheLimits(t *testing.T) {
	searches := long.Size(40, 400)
	for name, c := range map[string]struct {
		span      Range
		responses []response
		limits    []float64
	}{
		"rising":        {Range{Low: 10, High: 99}, []response{func(x float64) float64 { return 30 / (100 - x) }}, []float64{70}},
		"from zero":     {Range{Low: 0, High: 0.5}, []response{func(x float64) float64 { return 0.5 + 4*x }}, []float64{0.125}},
		"around zero":   {Range{Low: -50, High: 50}, []response{func(x float64) float64 { return 0.1 + x*x/100 }}, []float64{-math.Sqrt(90), math.Sqrt(90)}},
		"valley":        {Range{Low: 1, High: 1000}, []response{func(x float64) float64 { return (20/x + x/20) / 2.5 }}, []float64{10, 40}},
		"narrow window": {Range{Low: 1, High: 1000}, []response{func(x float64) float64 { return math.Pow(41/x, 4) }, func(x float64) float64 { return math.Pow(x/48, 4) }}, []float64{41, 48}},
		"odd and even":  {Range{Low: 1, High: 40, IsWhole: true}, []response{func(n float64) float64 { return majorityDown(n, 0.02) / 1e-4 }}, []float64{4.5, 5.5, 6.5}},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			right := 0
			for range searches {
				s := search(c.span, DefaultSeeds, func(step Step) goal.Point { return judged(c.responses, step, 0.2, random) })
				require.LessOrEqual(t, s.looks, MostLooks)
				_, r := Decide(goalsFor(c.responses), "x", []*Series{s})
				var brackets [][2]float64
				for _, w := range r.Series[0].Windows {
					if w.MissedBelow != nil {
						brackets = append(brackets, [2]float64{*w.MissedBelow, w.From})
					}
					if w.MissedAbove != nil {
						brackets = append(brackets, [2]float64{w.To, *w.MissedAbove})
					}
				}
				if slices.EqualFunc(brackets, c.limits, func(b [2]float64, limit float64) bool { return b[0] <= limit && limit <= b[1] }) {
					right++
				}
			}
			require.GreaterOrEqual(t, right, searches*95/100)
		})
	}
}

func TestOneWrongLookIsNotNamed(t *testing.T) {
	// The goal is missed everywhere, but the first look at each high value says otherwise.
	seen := map[float64]bool{}
	s := search(Range{Low: 1, High: 100}, DefaultSeeds, func(step Step) goal.Point {
		f := goal.Finding{Judgment: goal.Missed, Distance: 2}
		if step.Value > 50 && !seen[step.Value] {
			f.Judgment = goal.Met
		}
		seen[step.Value] = true
		return goal.Point{Findings: []goal.Finding{f}}
	})
	_, r := Decide(goalsFor(make([]response, 1)), "x", []*Series{s})
	require.Empty(t, r.Series[0].Windows)
}

func TestClaimsThatRemainUnconfirmedAreUndecided(t *testing.T) {
	s := NewSeries(Range{Low: 1, High: 100}, DefaultSeeds)
	for _, step := range s.Next() {
		s.Add(Look{step, goal.Point{Findings: []goal.Finding{{Judgment: goal.Met}}}})
	}
	a, r := Decide(goalsFor(make([]response, 1)), "x", []*Series{s})
	require.Empty(t, r.Series[0].Windows)
	require.Equal(t, 4, a.ExitCode)
}

func TestMoreSeedsAreNotSpentOnABlockedValue(t *testing.T) {
	s := search(Range{Low: 1, High: 100}, DefaultSeeds, func(step Step) goal.Point {
		require.Equal(t, DefaultSeeds, step.Seeds)
		return goal.Point{Findings: []goal.Finding{{Judgment: goal.Undecided, Why: "no fault happened", IsFinal: true}}}
	})
	a, r := Decide(goalsFor(make([]response, 1)), "x", []*Series{s})
	require.Equal(t, 4, a.ExitCode)
	require.Equal(t, []string{"Undecided from 1 to 100: no fault happened."}, r.Notes)
}

func TestAnswers(t *testing.T) {
	counts := Range{Low: 1, High: 9, IsWhole: true}
	a, _ := answerTo(counts, func(n float64) float64 { return majorityDown(n, 0.02) / 1e-4 })
	require.Equal(t, "For x, the goal a<1 is met at 5 and from 7 to 9; missed at 4 and 6.", a.Line)
	require.Zero(t, a.ExitCode)

	a, _ = answerTo(counts, func(n float64) float64 { return 2.5 / n }, func(n float64) float64 { return n / 6.5 })
	require.Equal(t, "For x, the goals a<1 and b<1 are met from 3 to 6; missed at 2 (a) and 7 (b).", a.Line)

	a, _ = answerTo(counts, func(n float64) float64 { return 20 / n })
	require.Equal(t, "For x, the goal a<1 is missed at all 9 values tried; the closest is 9.", a.Line)
	require.Equal(t, 1, a.ExitCode)
}

func TestExactSearchFindsAProbabilityNearCertainty(t *testing.T) {
	_, r := answerTo(Range{Low: 0.9, High: 1, Top: 1}, func(up float64) float64 { return (1 - up) / 1.2345e-3 })
	w := r.Series[0].Windows[0]
	require.InEpsilon(t, 1.2345e-3, 1-w.From, 0.002)
	require.Less(t, *w.MissedBelow, 1-1.2345e-3)
}

func TestRangesAsUsersWriteThem(t *testing.T) {
	for text, want := range map[string][3]string{ // the ends, and twice the low end plus one unit
		"55ms..1s":      {"55ms", "1s", "111ms"},
		"2s .. 900ms":   {"900ms", "2s", "1.801s"},
		"0..50%":        {"0", "50%", "1%"},
		"10/s..6e3/min": {"10/s", "6e3/min", "21/s"},
		"1m30s..1h":     {"1m30s", "1h", "181s"},
		"-5ppm..5ppm":   {"-5ppm", "5ppm", "-9ppm"},
		"1h..1y":        {"1h", "1y", "3h"},
	} {
		from, to, ok := Cut(text)
		require.True(t, ok, text)
		r, _ := Between(from, to)
		require.Equal(t, want, [3]string{r.Text(r.Low), r.Text(r.High), r.Text(2*r.Low + 1)})
	}
	for _, text := range []string{"5", "1..1", "1ms..2ms,3ms..4ms", "1s..2/s", "10..100ms", "a..b", "1..", "1x..2x", "uniform(1,2)"} {
		_, _, ok := Cut(text)
		require.False(t, ok, text)
	}
}
