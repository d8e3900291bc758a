package goal

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/caveats"
)

// outageAnswer returns the answer to a goal with a bound of 2 seconds.
func outageAnswer(metric string, estimate Judgment, cases ...Case) Answer {
	claim := Claim{About: caveats.Service, Bound: Bound{Limit: 2, Upper: true, Strict: true}, IsLength: true}
	claim.Text = func(v float64) string { return fmt.Sprint(v, " s") }
	proposal := Proposal{Estimate: Finding{Judgment: estimate, Subject: "it", Value: "estimated"}, Claim: claim, Cases: cases}
	return Decide([]Goal{{metric, "<", "2s"}}, []Candidate{{Proposals: []Proposal{proposal}}}, "setting")
}

func caseOf(name string, values ...float64) Case {
	k := Case{Name: name}
	for i, v := range values {
		k.Runs = append(k.Runs, Run{Seed: uint64(i + 1), Value: v})
	}
	return k
}

func atMost(k Case) Case {
	k.AtMost = true
	return k
}

func TestJudgeReadsEveryRun(t *testing.T) {
	for _, c := range []struct {
		metric string
		of     Case
		want   Judgment
		line   string
	}{
		{"rto", caseOf("", 1, 1.5, 0), Met, "it is 1.5 s in the worst run (seed 2); more seeds may find a worse one"},
		{"rto", caseOf("", 0, 0), Met, "it is 0 s in every run."},
		{"rto", caseOf("", 1, 3, 1), Missed, "exceeded in 1 of 3 runs; to bound only the mean, ask for longest_outage<2s"},
		{"rpo", caseOf("with a lost", 3), Missed, "it is 3 s in the worst run (with a lost, seed 1)"},
		{"rto", caseOf("with a lost", 1, math.Inf(1)), Missed, "it is unbounded; with a lost, the harm lasts until the repair"},
		{"rto", atMost(caseOf("at one site", 1, 3)), Undecided, "at one site, it may be up to 3 s. Apart from that"},
		{"rto", caseOf("", math.NaN()), Met, "it is estimated."},

		{"longest_outage", caseOf("", 1, 2.5, 1), Met, "it is estimated."},
		{"longest_outage", caseOf("", 0, 0, 0, 3), Undecided, "the mean is 3 s in the 1 of 4 runs that have one"},
		{"longest_outage", caseOf("with the given faults", 3, 4), Undecided, "with the given faults, the mean is 3.5 s"},
		{"longest_outage", atMost(caseOf("at one site", math.Inf(1))), Undecided, "at one site, it may last until the repair"},
	} {
		a := outageAnswer(c.metric, Met, c.of)
		require.Equal(t, c.want, a.Judgment, a.Line)
		require.Contains(t, a.Line, c.line)
	}
}

func TestObjectionLeadsAndSaysHowToGetAVerdict(t *testing.T) {
	note := caveats.New(caveats.Setup, "a fault hits a client").Unless("name a server")
	a := outageAnswer("outage", Met, Case{Notes: []caveats.Note{caveats.New(caveats.Ordinary, "harmless"), note}})
	require.Equal(t, "The goal outage<2s is undecided: a fault hits a client; name a server. Apart from that, it is estimated.", a.Line)
}

func TestObjectionToValuesLeavesRoomForAMiss(t *testing.T) {
	isFinal := func(estimate Judgment, k Case) bool {
		f := outageAnswer("outage", estimate, k).Points[0].Findings[0]
		require.True(t, f.isObjection)
		return f.IsFinal
	}
	tooLong := atMost(caseOf("at one site", 3, 4))
	require.False(t, isFinal(Undecided, tooLong))
	require.True(t, isFinal(Met, tooLong))
	require.True(t, isFinal(Undecided, Case{Notes: []caveats.Note{caveats.New(caveats.Setup, "blocks")}}))
}

func TestJudgeNeverImprovesAVerdict(t *testing.T) {
	severity := map[Judgment]int{Met: 0, Undecided: 1, Missed: 2}
	blocked := Case{Notes: []caveats.Note{caveats.New(caveats.Setup, "blocks")}}
	for estimate := range severity {
		for _, metric := range []string{"rto", "outage"} {
			for _, k := range []Case{{}, blocked, caseOf("", 0), caseOf("", 1), caseOf("named", 3), atMost(caseOf("named", 3))} {
				a := outageAnswer(metric, estimate, k)
				require.GreaterOrEqual(t, severity[a.Judgment], severity[estimate], a.Line)
			}
		}
	}
}
