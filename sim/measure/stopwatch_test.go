package measure_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// The second outage outlasts the run, so the mean is only a lower bound.
func ExampleStopwatch() {
	const second = sim.Second
	var outage measure.Stopwatch
	outage.Start(2 * second)
	outage.Start(3 * second) // a second failure during the same outage
	outage.Stop(4 * second)
	outage.Start(6 * second)

	mean := outage.Intervals(measure.Span{From: 1 * second, To: 10 * second}).Mean()
	fmt.Println(mean.N, mean.Duration, mean.AtLeast)
	// Output: 2 3s true
}

// The reference is a string with one character for each nanosecond, in which the intervals are the words.
func TestStopwatchAgreesWithCountingNanoseconds(t *testing.T) {
	const end = 20
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var s measure.Stopwatch
		var pieces measure.Intervals
		states := []byte(strings.Repeat(" ", end))
		for now := range sim.Time(end) {
			s.Set(now, r.IntN(2) == 0) // takes no time
			holds := r.IntN(3) > 0
			s.Set(now, holds)
			if holds {
				states[now] = 'x'
				piece := measure.Interval{Span: measure.Span{From: now, To: now + 1}, Open: now+1 == end}
				pieces = append(measure.Intervals{piece, piece}, pieces...)
			}
		}
		warmUp := 1 + r.IntN(end-1)
		words := strings.Fields(string(states[warmUp:]))
		longest := 0
		for _, word := range words {
			longest = max(longest, len(word))
		}
		total := time.Duration(len(strings.Join(words, "")))
		open := states[end-1] == 'x'
		begun := string(states[warmUp-1:warmUp+1]) == "xx"

		got := s.Intervals(measure.Span{From: sim.Time(warmUp), To: end})
		require.Equal(t, measure.Length{Duration: total, N: len(words), AtLeast: open}, got.Total())
		require.Equal(t, measure.Length{Duration: time.Duration(longest), N: len(words), AtLeast: open}, got.Longest())
		require.Equal(t, open || begun, got.Mean().AtLeast)
		require.Equal(t, got, pieces.Union().After(sim.Time(warmUp)))
	}
}

func TestSettledStartsAtTheWarmUpIfAllAreUp(t *testing.T) {
	track := &measure.Track{Serving: twoOfThree, From: 1 * sec, Settled: true}
	r := run(t, track, 10*sec, at(3, sim.Crash{Node: 0}), at(3, sim.Crash{Node: 1}))
	require.Equal(t, measure.Span{From: 1 * sec, To: 10 * sec}, r.Span)
	require.Equal(t, 7*time.Second, r.Down())
}
