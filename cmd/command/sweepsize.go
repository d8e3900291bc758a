package command

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
)

// Limits beyond which a sweep requires --yes.
const (
	maxRuns        = 1_000_000
	maxRunsWithYes = 50_000_000 // applies even with --yes, since the results are assembled in memory
	maxTime        = time.Hour
)

// To estimate a sweep's time and disk space, one run from each of timedPoints points is repeated timedOften times,
// within a total budget of timedFor. If the sweep has few runs or long ones, only its first run is timed.
const (
	timedPoints = 8
	timedOften  = 3
	timedFor    = 2 * time.Second
	fewRuns     = 1000
	longRun     = 10 * time.Second
)

// workOf says what a sweep does.
func workOf(s *sweep.Sweep) string { return cmp.Or(s.Searching(), extent(s.Extent())) }

// extent formats the size of a sweep, such as "11 points x 1000 seeds = 11000 runs".
func extent(e sweep.Extent) string {
	if e.IsSearch {
		return fmt.Sprintf("a search of about %d runs", e.Most)
	}
	seeds, runs := strconv.Itoa(e.Most/e.Points), strconv.Itoa(e.Most)
	if e.Least != e.Most {
		seeds, runs = strconv.Itoa(e.Least/e.Points)+" to "+seeds, strconv.Itoa(e.Least)+" to "+runs
	}
	if e.Most == e.Points {
		return fmt.Sprintf("%s x 1 seed = %s", prose.Count(e.Points, "point"), prose.Count(e.Most, "run"))
	}
	return fmt.Sprintf("%s x %s seeds = %s runs", prose.Count(e.Points, "point"), seeds, runs)
}

// cost is the estimated time and disk space of a sweep.
type cost struct {
	time  time.Duration // on one core
	bytes float64       // the size of the journal
}

// estimate times a few runs to estimate the cost of a sweep. It takes the fastest of several timings, because the first
// run at a point also parses the scenario.
func estimate(t batch.Task, e sweep.Extent) (cost, error) {
	spent, size, err := timed(t, batch.Job{}, 1)
	if err != nil || spent >= longRun || e.Most <= fewRuns {
		return scaled(spent, size, 1, e), err
	}
	began, made := time.Now(), min(timedPoints, e.Points)
	spent, size = 0, 0
	for i := range made {
		j := batch.Job{Point: i * e.Points / made, Replication: min(1, e.Most/e.Points-1)}
		d, n, err := timed(t, j, timedOften)
		if err != nil {
			return cost{}, err
		}
		spent, size = spent+d, size+n
		if time.Since(began) >= timedFor {
			made = i + 1
			break
		}
	}
	return scaled(spent, size, made, e), nil
}

// timed repeats a run at most often times, and returns its shortest duration and the size of its record.
func timed(t batch.Task, j batch.Job, often int) (shortest time.Duration, size int, err error) {
	shortest = math.MaxInt64
	for range often {
		began := time.Now()
		record, err := t.Run(j)
		if err != nil {
			return 0, 0, err
		}
		shortest, size = min(shortest, time.Since(began)), len(record)
		if shortest >= timedFor {
			break
		}
	}
	return shortest, size, nil
}

// scaled extrapolates the cost of a sweep from the total time and record size of the timed runs. made is the number of
// timed runs.
func scaled(spent time.Duration, size, made int, e sweep.Extent) cost {
	runs := float64(e.Most) / float64(made)
	const perLine = 24
	return cost{cli.SaturatedDuration(spent.Seconds() * runs), (float64(size) + perLine*float64(made)) * runs}
}

// on returns the estimated time on the given number of cores.
func (c cost) on(workers int) time.Duration { return c.time / time.Duration(workers) }

// possible returns an error if the results of a sweep would not fit in any machine's memory.
func possible(name string, e sweep.Extent) error {
	if e.Least <= maxRunsWithYes {
		return nil
	}
	return fmt.Errorf("lightcone: %s is %s, want at most %d runs even with --yes, since the results of a sweep are assembled in memory", name, extent(e), maxRunsWithYes)
}

// allowed returns an error if a sweep is too large to start without --yes.
func allowed(name string, e sweep.Extent, c cost, workers int) error {
	if e.Most <= maxRuns && c.on(workers) <= maxTime {
		return nil
	}
	return fmt.Errorf("lightcone: %s is %s, estimated at %s on %s and %s, want at most %d runs and %s; --yes runs it anyway",
		name, extent(e), cli.RoughDuration(c.on(workers)), prose.Count(workers, "core"), cli.RoughSize(c.bytes), maxRuns, cli.RoughDuration(maxTime))
}

// spareMemory collects garbage more often if a sweep has large simulations or very many runs.
func spareMemory(s *sweep.Sweep) {
	switch {
	case s.Population() >= cli.BigWorld:
		cli.SetGCPercent(cli.GarbageOfBig)
	case s.Extent().Most >= maxRuns/10:
		cli.SetGCPercent(cli.GarbageUsual)
	}
}
