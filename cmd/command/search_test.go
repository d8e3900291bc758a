package command

import (
	"context"
	"encoding/json"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/internal/text/prose"
)

// A round takes 1/(1-p)² pings, which is 2 at p = 1 - sqrt(1/2).
const searchedLoss = `protocol: pingpong
nodes: 2
duration: 100s
params: {rounds: 200}
metrics: [pings_per_round]
goals: [pings_per_round<2]
seeds: 3
`

func requireBracket(t *testing.T, w limit.Window, truth float64) {
	t.Helper()
	require.LessOrEqual(t, w.To, truth)
	require.NotNil(t, w.MissedAbove)
	require.GreaterOrEqual(t, *w.MissedAbove, truth)
	require.Less(t, *w.MissedAbove-w.To, 0.25*truth)
}

func TestSearchGivesTheSameFilesHoweverItRuns(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("loss.yaml", []byte(searchedLoss), 0o644))
	vary := []string{"params.rounds=200,100", "network.loss=0..0.5"}
	question := []string{"loss.yaml", "--vary", vary[0], "--vary", vary[1]}
	code, s := goalSweep(t, slices.Concat([]string{"sweep"}, question, []string{"-o", "whole", "--workers", "1"})...)
	require.Equal(t, exitPass, code)
	require.Len(t, s.Search.Series, 2)
	for _, series := range s.Search.Series {
		require.Len(t, series.Windows, 1)
		requireBracket(t, series.Windows[0], 1-math.Sqrt(0.5))
	}
	require.Contains(t, goalFile(t, "whole", "limit.svg"), "met from 0 to")

	long.Only(t, "two more searches")
	// The interruption comes in a round after the scan.
	interrupted, err := sweep.New(experiments.Catalog(), "loss.yaml", sweep.Options{Vary: vary})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err = batch.Run(ctx, "resumed.partial", interrupted.Task(), batch.Options{Progress: func(p batch.Progress) {
		if p.Done > s.Runs/2 {
			cancel()
		}
	}})
	require.ErrorIs(t, err, context.Canceled)
	for _, args := range [][]string{
		slices.Concat([]string{"sweep"}, question, []string{"-o", "resumed", "--workers", "3"}),
		slices.Concat([]string{"plan"}, question, []string{"-o", "plan"}),
		{"run", "plan", "--shard", "0/3"},
		{"run", "plan", "--shard", "1/3"},
		{"run", "plan", "--shard", "2/3"},
		{"merge", "plan", "-o", "merged"},
	} {
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
	}
	for _, dir := range []string{"resumed", "merged"} { // the manifest has the hash of every file
		require.Equal(t, goalFile(t, "whole", "manifest.json"), goalFile(t, dir, "manifest.json"), dir)
	}
}

func TestSearchOfDriftFitsTwelveLines(t *testing.T) {
	inEmptyDir(t)
	// One drift for all clocks causes a warning at every value.
	args := strings.Fields("sweep idle --nodes 2 --duration 100s --vary drift=100ppm..1ppm --goal max_clock_error<1.3ms --seeds 5")
	code, out, errs := lightcone(t, args...)
	require.Equal(t, exitPass, code, errs)
	require.LessOrEqual(t, lineCount(out), 12, out)
	require.Contains(t, out, "is met from 1ppm to 12.")
	_, s := goalSweep(t, args...)
	requireBracket(t, s.Search.Series[0].Windows[0], 1.3e-3/100*1e6)
}

func TestSearchKeepsItsTableBeforeAnOrdinaryNote(t *testing.T) {
	fitted := func(room, urgent int) string {
		table := []string{"heading", "met", "missed"}
		text := searchText{setup: []string{"setup"}, answer: []string{"answer"}, table: table, notes: [][]string{{"note"}}, urgent: urgent}
		text.fit(room)
		return strings.Join(text.lines(), " ")
	}
	require.Equal(t, "setup answer heading met missed", fitted(5, 0))
	require.Equal(t, "setup answer note", fitted(5, 1))
	require.Equal(t, "setup answer note", fitted(4, 0))
}

func TestSearchOfACountTriesOnlyWholeNumbers(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("loss.yaml", []byte(searchedLoss), 0o644))
	_, s := goalSweep(t, strings.Fields("sweep loss.yaml --vary params.rounds=1..60 --goal rounds<37.5 --seeds 5")...)
	require.Equal(t, "met from 1 to 37; missed at 38", s.Search.Series[0].Answer)
}

func TestSearchOfASizeTriesOnlyWholeBytes(t *testing.T) {
	inEmptyDir(t)
	args := "sweep idle --set network.bandwidth=1Mbit/s --vary network.queue=1B..4B --goal max_clock_error<1s --duration 1s --seeds 2"
	_, s := goalSweep(t, strings.Fields(args)...)
	require.Len(t, s.Points, 4)
}

func TestSearchAddsSeedsWhereTheMediansAreTooHigh(t *testing.T) {
	long.Only(t, "a search of raft")
	inEmptyDir(t)
	// An operation takes two round trips, so the limit is a quarter of the bound. Two seeds give the median no interval.
	_, s := goalSweep(t, strings.Fields("sweep raft --vary network.latency=8ms..12ms --goal latency_p50<41ms --duration 1500ms --seeds 2")...)
	requireBracket(t, s.Search.Series[0].Windows[0], 41.0/4)
	require.Empty(t, s.Search.Notes)
}

func TestSearchNamesTheExpectationThatFailsIt(t *testing.T) {
	inEmptyDir(t)
	const text = "{protocol: pingpong, nodes: 2, duration: 10s, seeds: 5, goals: [rounds<100], expect: [{metric: rounds, value: 3}]}"
	require.NoError(t, os.WriteFile("rounds.yaml", []byte(text), 0o644))
	code, out, errs := lightcone(t, "sweep", "rounds.yaml", "--vary", "params.rounds=3..4")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "is 4 at params.rounds=4; expected 3")
	require.LessOrEqual(t, lineCount(out), 12, out)
}

func TestHighestLoadOfAQueue(t *testing.T) {
	long.Only(t, "hundreds of runs of a minute")
	inEmptyDir(t)
	code, s := goalSweep(t, strings.Fields("sweep overload --vary clients.rate=10/s..100/s --goal latency_p95<100ms")...)
	require.Equal(t, exitPass, code)
	// In M/M/1, the time in the system is exponential with the rate mu - lambda. The network adds 2 ms.
	requireBracket(t, s.Search.Series[0].Windows[0], 100-math.Log(20)/0.098)
}

func TestViolationInASearchFailsIt(t *testing.T) {
	long.Only(t, "a search and a replay")
	inEmptyDir(t)
	args := strings.Fields("sweep generals --vary nodes=3..6 --goal messages<1e9 --seeds 5 -o found")
	code, s := goalSweep(t, args...)
	require.Equal(t, exitFailed, code)
	require.Contains(t, s.Search.Series[0].Answer, "violates")
	code, _, errs := lightcone(t, "replay", "found/"+s.Failures[len(s.Failures)-1].Repro)
	require.Equal(t, exitFailed, code, errs)
}

func TestRangesThatStayDistributions(t *testing.T) {
	inEmptyDir(t)
	const question = " pingpong --goal rounds>0 --seeds 2 "
	for flags, points := range map[string]int{
		"--vary network.latency=1ms..2ms,3ms..4ms": 2,
		"--set network.latency=1ms..2ms":           1,
		"--vary network.latency=uniform(1ms,2ms)":  1,
		`--set vary.network.latency=["1ms..2ms"]`:  1, // as in a saved plan
	} {
		_, s := goalSweep(t, strings.Fields("sweep"+question+flags)...)
		require.Nil(t, s.Search, flags)
		require.Len(t, s.Points, points, flags)
	}
}

func TestSearchesThatAreRefused(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("sizes.yaml", []byte("{protocol: raft, nodes: 3, clients: 3, duration: 5s, vary: {nodes: {from: 3, to: 7}}, goals: [rto<1s]}"), 0o644))
	for command, want := range map[string]string{
		"compare sizes.yaml abd": "searches a range of nodes",
		"sweep raft --vary nodes=3..7 --goal rto<1s --set vary.network=[lan,wan] --set baseline.network=lan": "a baseline in a search",
		"sweep raft --vary nodes=3..7":                                                           "add a goal",
		"sweep raft --vary nodes=3..7 --vary network.loss=0..0.1 --goal rto<1s":                  "a second range",
		"sweep raft --set vary.nodes={from:~3,to:~7}":                                            "no goals",
		"sweep raft --vary network.loss=0..2 --goal rto<1s":                                      "probability",
		"sweep raft --vary nodes=3..7 --goal rto<1s --set seeds.precision=5% --set seeds.of=rto": "a precision in a search",
		"hunt raft --set swarm.nodes={from:~3,to:~7}":                                            "neither count nor step",
		"stress raft --vary network.latency=1ms..50ms --goal put<150ms":                          "only sweep can search",
		"stress raft --vary nodes=3..7 --goal rto<1s":                                            "only sweep can search",
		"stress raft --set vary.nodes={from:~3,to:~7} --set goals=[rto<1s]":                      "only sweep can search",
	} {
		args := prose.Strings(strings.Fields(command), func(arg string) string { return strings.ReplaceAll(arg, "~", " ") })
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitUsage, code, command)
		require.Contains(t, errs, want, command)
	}
}

func TestAvailabilitySearchesLikeASweep(t *testing.T) {
	answers := func(args ...string) (texts []string, result limit.Result) {
		code, out, errs := lightcone(t, slices.Concat([]string{"availability"}, args, []string{"--json"})...)
		require.Equal(t, exitPass, code, errs)
		var study struct{ Search limit.Result }
		require.NoError(t, json.Unmarshal([]byte(out), &study))
		for _, series := range study.Search.Series {
			texts = append(texts, series.Answer)
		}
		return texts, study.Search
	}
	// By the binomial sum, a majority of 4, 5, 6 and 7 is down with the probabilities 5.9e-4, 9.9e-6, 2.0e-5 and 3.4e-7.
	for counts, want := range map[string]string{
		"2..6":   "met at 5; missed at 4 and 6",
		"6..2":   "met at 5; missed at 4 and 6",
		"5..7":   "met at 5 and at 7; missed at 6",
		"1..300": "met at 5 and from 7 to 300; missed at 4 and 6",
	} {
		got, _ := answers("majority(3 * 0.99)", "--vary", "count="+counts, "--goal", "availability>=99.999%")
		require.Equal(t, []string{want}, got, counts)
	}

	_, found := answers("series(db=0.99, parallel(2 * 0.9))", "--vary", "db=0.9..0.99999", "--vary", "count=3,4", "--goal", "availability>=99.8%")
	for i, rest := range []float64{0.999, 0.9999} {
		require.InEpsilon(t, 1-0.998/rest, 1-found.Series[i].Windows[0].From, 0.002)
	}
}

func TestCompareSearchesForEachProtocol(t *testing.T) {
	long.Only(t, "two searches")
	inEmptyDir(t)
	// A write takes two round trips in raft, and three in abd, so the limits are a quarter and a sixth of the bound.
	_, s := goalSweep(t, strings.Fields("compare raft abd --vary network.latency=1ms..40ms --goal put<60ms --duration 3s --seeds 5")...)
	requireBracket(t, s.Search.Series[0].Windows[0], 60.0/4)
	requireBracket(t, s.Search.Series[1].Windows[0], 60.0/6)
}

func TestSearchOfARoundTrip(t *testing.T) {
	long.Only(t, "a search")
	inEmptyDir(t)
	// A write from the leader's site takes one round trip to the other site, which has the majority's second member.
	_, s := goalSweep(t, strings.Fields("sweep raft --sites a=1,b=1 --clients a --leader a --vary rtt=5ms..100ms --goal put<42ms --duration 8s --seeds 5")...)
	require.NotNil(t, s.Search)
	w := s.Search.Series[0].Windows[0]
	require.InDelta(t, 40, w.To, 3)
}
