package search_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// plantedBug is a bug that a crash triggers with some chance.
type plantedBug struct {
	chance  float64
	symptom search.Symptom
	clue    search.Fact // may be zero
}

// severalBugs is a toy system whose bugs are independent. Detail lists the indexes of those that a run has triggered.
type severalBugs []plantedBug

var (
	lostWrite = search.Symptom{Verdict: sim.Violation, Text: "lost write"}
	neverBack = search.Symptom{Verdict: sim.Liveness, Text: "never recovers"}
	tornLog   = search.Fact{Kind: search.Logged, Text: "the log is torn"}
	noIndex   = search.Fact{Kind: search.Logged, Text: "the index is missing"}
	undone    = search.Fact{Kind: search.Effect, Text: "undid a rename"}
)

func (severalBugs) Traits(search.Trial) search.Traits { return search.Traits{} }

func (bugs severalBugs) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	o := &search.Outcome{Faults: t.Faults, Facts: search.Facts{}, Complete: true}
	if !t.Edited {
		o.Faults = randomFaults(t.Seed)
	}
	o.Facts.AddFaults(o.Faults)
	crashed := slices.ContainsFunc(o.Faults, func(e sim.At) bool { return e.Action == sim.Crash{Node: 1} })
	noise := sim.NewRand(t.Seed, sim.ForStudy, 99)
	for _, line := range []string{"compacting", "new leader", "slow request"} {
		if crashed && noise.Bool(0.5) {
			o.Facts.Add(search.Logged, line)
		}
	}
	var symptoms []search.Symptom
	var triggered []int
	for i, b := range bugs {
		if r := sim.NewRand(t.Seed, sim.ForStudy, uint64(i), 1); crashed && r.Bool(b.chance) {
			symptoms = append(symptoms, b.symptom)
			triggered = append(triggered, i)
			o.Facts.Add(b.clue.Kind, b.clue.Text)
		}
	}
	o.SetSymptoms(symptoms...)
	o.Detail = triggered
	return o, nil
}

func (bugs severalBugs) triggered(seed uint64) []int {
	o, _ := bugs.Run(context.Background(), search.Trial{Seed: seed})
	return o.Detail.([]int)
}

func (bugs severalBugs) fixed(i int) severalBugs {
	bugs = slices.Clone(bugs)
	bugs[i].chance = 0
	return bugs
}

func (bugs severalBugs) hunt(t *testing.T, first uint64, list *known.List) (*triage.Triage, []*search.Bug) {
	s := &search.Search{System: bugs}
	sorted := triage.New(s, list, &known.Matches{}, triage.Limits{Passes: huntedSeeds, Failures: huntedSeeds})
	for r := range s.Seeds(t.Context(), search.Seeds{First: first, Last: first + huntedSeeds - 1}) {
		_, err := sorted.Add(t.Context(), triage.RunOf(r.Run))
		require.NoError(t, err)
	}
	groups, err := sorted.Bugs(t.Context())
	require.NoError(t, err)
	return sorted, groups
}

func (bugs severalBugs) steps() (*search.Search, []search.Step) {
	s := &search.Search{System: bugs}
	plain := func(seed uint64) (search.Trial, error) { return search.Trial{Seed: seed}, nil }
	return s, []search.Step{{Kind: search.SameSettings, Runs: s.Fresh(plain)}, {Kind: search.WholeHunt, Runs: s.From(1, plain)}}
}

func TestIndependentBugsAreGroupedAndConfirmedOneByOne(t *testing.T) {
	for name, bugs := range map[string]severalBugs{
		"liveness in every run":      {{1, neverBack, search.Fact{}}, {0.1, lostWrite, search.Fact{}}},
		"two log lines":              {{0.4, lostWrite, tornLog}, {0.1, lostWrite, noIndex}},
		"only the common has a clue": {{0.4, lostWrite, undone}, {0.15, lostWrite, search.Fact{}}},
		"only the rare has a clue":   {{0.4, lostWrite, search.Fact{}}, {0.1, lostWrite, tornLog}},
		"three with one symptom":     {{0.3, lostWrite, undone}, {0.15, lostWrite, tornLog}, {0.15, lostWrite, noIndex}},
		"one bug among noise":        {{0.5, lostWrite, search.Fact{}}},
	} {
		for first := uint64(1); first < long.Size[uint64](1000, 5000); first += 1000 {
			t.Run(fmt.Sprint(name, "/", first), func(t *testing.T) {
				sorted, groups := bugs.hunt(t, first, nil)
				require.Len(t, groups, len(bugs), search.BugsText(groups, func(*search.Bug) string { return "" }))
				require.Equal(t, lostWrite.Text, groups[0].Identity, "safety comes first")
				for i := range bugs {
					confirmsOnlyItsFix(t, bugs, i, sorted, groups)
				}
				_, fresh := bugs.hunt(t, first+500, knownAfter(t, groups))
				require.Empty(t, fresh)
			})
		}
	}
}

// confirmsOnlyItsFix checks that the i-th bug has a group whose example triggers it, and whose record tells its fix from the others.
func confirmsOnlyItsFix(t *testing.T, bugs severalBugs, i int, sorted *triage.Triage, groups []*search.Bug) {
	own := slices.IndexFunc(groups, func(b *search.Bug) bool {
		lacksIt := func(seed uint64) bool { return !slices.Contains(bugs.triggered(seed), i) }
		return b.Identity == bugs[i].symptom.Text && !slices.ContainsFunc(b.Seeds(), lacksIt)
	})
	require.NotEqual(t, -1, own, "no group has only runs with bug %d", i)
	recorded := sorted.Recurrence(groups[own], groups, huntedSeeds)
	s, steps := bugs.steps()
	_, err := s.Measure(t.Context(), recorded, nil, steps[:1], search.Reruns(search.DefaultReruns))
	require.NoError(t, err)
	for fix := range bugs {
		s, steps := bugs.fixed(fix).steps()
		rechecked, err := s.Recheck(t.Context(), recorded, steps, search.Effort{})
		require.NoError(t, err)
		if fix != i {
			require.Equal(t, search.StillFailing, rechecked.Answer, "bug %d after the fix of %d: %v", i, fix, rechecked)
			continue
		}
		require.Equal(t, search.NotFoundAgain, rechecked.Answer, "bug %d: %v", i, rechecked)
		require.Equal(t, len(bugs) > 1, len(rechecked.Others) > 0, rechecked)
	}
}

func TestRunIsKnownOnlyIfAllItsFailuresAre(t *testing.T) {
	both := severalBugs{{1, neverBack, search.Fact{}}, {0.1, lostWrite, search.Fact{}}}
	_, old := both.fixed(1).hunt(t, 1, nil)
	_, fresh := both.hunt(t, 1, knownAfter(t, old))
	require.Len(t, fresh, 1)
	require.Equal(t, lostWrite.Text, fresh[0].Identity)
}

func TestKnownFailureThatBecomesFrequentIsNew(t *testing.T) {
	_, old := severalBugs{{0.1, lostWrite, tornLog}}.hunt(t, 1, nil)
	old[0].With = []string{tornLog.String()}
	list := knownAfter(t, old)
	sorted, fresh := severalBugs{{0.9, lostWrite, tornLog}}.hunt(t, 1, list)
	require.Len(t, fresh, 1)
	require.Contains(t, sorted.KnownText(), "counts as new")

	require.Empty(t, sorted.Recurrence(fresh[0], fresh, huntedSeeds).Without, "the repro must not exclude its own failure")

	changed, err := sorted.WriteKnown(list.File, "", fresh, huntedSeeds)
	require.NoError(t, err)
	require.Equal(t, 1, changed)
	raised, err := known.Read(list.File)
	require.NoError(t, err)
	require.Len(t, raised.Entries, 1)
	_, all := severalBugs{{0.9, lostWrite, tornLog}}.hunt(t, 1, nil)
	require.Equal(t, len(all[0].Failures), raised.Entries[0].Rate.Failed)
	_, fresh = severalBugs{{0.9, lostWrite, tornLog}}.hunt(t, 1, raised)
	require.Empty(t, fresh)
}

func TestEntryForAnotherClassDoesNotClaimARun(t *testing.T) {
	list, err := known.Parse("k", "failure: lost write\nneeds: a crash\nwith: log: never logged\nreason: r\n"+
		"failure: lost write\nneeds: a pause\nreason: r\n")
	require.NoError(t, err)
	_, all := severalBugs{{0.5, lostWrite, tornLog}}.hunt(t, 1, nil)
	_, fresh := severalBugs{{0.5, lostWrite, tornLog}}.hunt(t, 1, list)
	require.Len(t, fresh, 1)
	require.Equal(t, all[0].Seeds(), fresh[0].Seeds())
}

func TestRewordingAClueIsNoFix(t *testing.T) {
	bugs := severalBugs{{0.4, lostWrite, tornLog}, {0.1, lostWrite, noIndex}}
	sorted, groups := bugs.hunt(t, 1, nil)
	bugs[0].clue.Text = "the log ends early"
	s, steps := bugs.steps()
	rechecked, err := s.Recheck(t.Context(), sorted.Recurrence(groups[0], groups, huntedSeeds), steps, search.Effort{})
	require.NoError(t, err)
	require.Equal(t, search.Inconclusive, rechecked.Answer, rechecked)
}

func TestEntryWithoutARateCoversEveryCause(t *testing.T) {
	withCause := func(cause string) severalBugs {
		s := neverBack
		s.Cause = cause
		return severalBugs{{0.5, s, search.Fact{}}}
	}
	file := filepath.Join(t.TempDir(), "known.txt")
	require.NoError(t, os.WriteFile(file, []byte("failure: never recovers\nreason: written before causes\n"), 0o600))
	old, err := known.Read(file)
	require.NoError(t, err)
	_, fresh := withCause("cannot rejoin").hunt(t, 1, old)
	require.Empty(t, fresh)

	_, groups := withCause("cannot rejoin").hunt(t, 1, nil)
	_, fresh = withCause("the log is torn").hunt(t, 1, knownAfter(t, groups))
	require.Len(t, fresh, 1)
}

func TestFaultTypeAloneSuggestsNoSharedCause(t *testing.T) {
	other := search.Symptom{Verdict: sim.Violation, Text: "stale lock"}
	_, groups := severalBugs{{0.9, lostWrite, search.Fact{}}, {0.9, other, search.Fact{}}}.hunt(t, 1, nil)
	require.Len(t, groups, 2)
	require.Nil(t, groups[1].Parent)
}

func TestFixOfOneSymptomNamesItsRelative(t *testing.T) {
	exit := search.Symptom{Verdict: sim.Violation, Text: "exit"}
	bugs := severalBugs{{0.4, lostWrite, undone}, {0.2, exit, undone}}
	sorted, groups := bugs.hunt(t, 1, nil)
	require.Same(t, groups[0], groups[1].Parent)
	s, steps := bugs.fixed(0).steps()
	rechecked, err := s.Recheck(t.Context(), sorted.Recurrence(groups[0], groups, huntedSeeds), steps[1:], search.Effort{})
	require.NoError(t, err)
	require.Regexp(t, `^not found again: .*may share its cause remains\n(?s:.*)before the change: exit`, rechecked.String())
}

func TestInterruptedRecheckHasTriedEveryStep(t *testing.T) {
	bugs := severalBugs{{0.9, lostWrite, search.Fact{}}}
	sorted, groups := bugs.hunt(t, 1, nil)
	recorded := sorted.Recurrence(groups[0], groups, huntedSeeds)
	s, steps := bugs.steps()
	_, err := s.Measure(t.Context(), recorded, nil, steps[:1], search.Reruns(search.DefaultReruns))
	require.NoError(t, err)

	for runs, want := range map[int]search.Answer{24: search.Inconclusive, 60: search.NotFoundAgain} {
		ctx, cancel := context.WithCancel(t.Context())
		started := 0
		s, steps = bugs.fixed(0).steps()
		s.Workers = 1
		rechecked, err := s.Recheck(ctx, recorded, steps, search.Effort{Progress: func(search.Progress) {
			if started++; started > runs {
				cancel()
			}
		}})
		cancel()
		require.NoError(t, err)
		require.True(t, rechecked.OutOfTime)
		require.Equal(t, want, rechecked.Answer, rechecked)
		require.InDelta(t, runs/2, rechecked.Steps[1].Now.Runs, 5)
		require.Contains(t, rechecked.String(), "the runs rule out a failure at")
	}
}

// counted is a system that records its largest number of concurrent runs.
type counted struct {
	severalBugs
	running, most atomic.Int32
}

func (c *counted) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	defer c.running.Add(-1)
	if now := c.running.Add(1); now > c.most.Load() {
		c.most.Store(now)
	}
	runtime.Gosched()
	return c.severalBugs.Run(ctx, t)
}

func TestStepsShareTheirWorkers(t *testing.T) {
	system := &counted{}
	s := &search.Search{System: system, Workers: 2}
	plain := func(seed uint64) (search.Trial, error) { return search.Trial{Seed: seed}, nil }
	steps := []search.Step{{Kind: search.SameSettings, Runs: s.Fresh(plain)}, {Kind: search.WholeHunt, Runs: s.From(1, plain)}}
	_, err := s.Recheck(t.Context(), &search.Recurrence{Failure: "any"}, steps, search.Effort{})
	require.NoError(t, err)
	require.LessOrEqual(t, system.most.Load(), int32(2))
}

func TestFailureThatOnlyMeasuringMeetsIsSighted(t *testing.T) {
	common := severalBugs{{0.5, neverBack, search.Fact{}}}
	sorted, groups := common.hunt(t, 1, nil)
	s, steps := append(common, plantedBug{0.3, lostWrite, search.Fact{}}).steps()
	s.Notice = sorted.Notice
	_, err := s.Measure(t.Context(), sorted.Recurrence(groups[0], groups, huntedSeeds), nil, steps[:1], search.Reruns(search.DefaultReruns))
	require.NoError(t, err)
	sightings := sorted.Sightings()
	require.Len(t, sightings, 1)
	require.Equal(t, lostWrite, sightings[0].Symptom)
	require.True(t, sightings[0].Run.Outcome.Shows(lostWrite.Text))
}

func TestMoreFaults(t *testing.T) {
	require.Empty(t, search.MoreFaults(pause(1000), pause(2000)))
	require.Contains(t, search.MoreFaults(pause(1000), pause(5000)), "lasts 5µs instead of 1µs")
	require.Contains(t, search.MoreFaults(nil, pause(1)), "1 fault instead of 0")
}
