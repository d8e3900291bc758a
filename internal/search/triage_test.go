package search_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
	"lightcone/sim"
)

// store is a toy system with planted bugs. Any change to the faults changes all of its random choices, as in a real run.
type store struct {
	lostWrite  float64  // the chance that a crash loses a write, which then shows in one of the symptoms
	symptoms   []string // default: a stale read
	staleCache float64  // the chance of a stale read without any fault
	timeout    sim.Time // if not 0, a longer pause causes a stale read
	file       string   // that loses the write
	idle       bool     // it serves no read
}

const staleRead = "stale read"

func (store) Traits(search.Trial) search.Traits { return search.Traits{Timing: search.Free} }

func randomFaults(seed uint64) (faults sim.Schedule) {
	r := sim.NewRand(seed, sim.ForStudy)
	if r.Bool(0.5) {
		faults = append(faults, sim.At{Time: 10, Action: sim.Crash{Node: 1}}, sim.At{Time: 20, Action: sim.Recover{Node: 1}})
	}
	if r.Bool(0.5) {
		faults = append(faults, pause(sim.Time(1+r.IntN(10_000)))...)
	}
	return faults
}

func pause(length sim.Time) sim.Schedule {
	return sim.Schedule{{Time: 100, Action: sim.Pause{}}, {Time: 100 + length, Action: sim.Resume{}}}
}

func (s store) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	o := &search.Outcome{Faults: t.Faults, Facts: search.Facts{}}
	if !t.Edited {
		o.Faults = randomFaults(t.Seed)
	}
	o.Facts.AddFaults(o.Faults)
	if s.idle {
		return o, nil
	}
	o.Facts.Add(search.Milestone, "a read")
	r := sim.NewRand(t.Seed, sim.ForStudy, sim.Fingerprint(fmt.Sprint(o.Faults)))
	for _, outage := range search.Outages(o.Faults) {
		_, isCrash := outage[0].Action.(sim.Crash)
		switch {
		case isCrash && r.Bool(s.lostWrite):
			o.Facts.Add(search.Effect, fmt.Sprintf("lost %d bytes%s", r.IntN(100), s.file))
			o.Facts.AddLog([]byte("12:00:01 giving up\n"))
			o.Symptom = staleRead
			if s.symptoms != nil {
				o.Symptom = s.symptoms[r.IntN(len(s.symptoms))]
			}
		case !isCrash && s.timeout > 0 && outage[1].Time-outage[0].Time > s.timeout:
			o.Symptom = staleRead
		}
	}
	if r.Bool(s.staleCache) {
		o.Symptom = staleRead
	}
	if o.Symptom != "" {
		o.Verdict = sim.Violation
	}
	return o, nil
}

const huntedSeeds = 300

func (s store) hunt(t *testing.T) (bugs []*search.Bug, failures []search.Failure) {
	searcher := &search.Search{System: s}
	var passing search.Census
	for r := range searcher.Seeds(t.Context(), search.Seeds{First: 1, Last: huntedSeeds}) {
		if r.Outcome.Symptom == "" {
			passing.Add(r.Outcome.Facts)
		} else {
			failures = append(failures, search.FailuresOf(r.Seed, r.Run)...)
		}
	}
	bugs, err := searcher.Bugs(t.Context(), failures, &passing)
	require.NoError(t, err)
	return bugs, failures
}

func TestFailuresAreSplitByWhatTheyNeed(t *testing.T) {
	for name, c := range map[string]struct {
		store
		needs []search.Class
	}{
		"a crash":              {store{lostWrite: 0.5}, []search.Class{search.Crashes}},
		"no fault":             {store{staleCache: 0.2}, []search.Class{search.NoFault}},
		"a crash and no fault": {store{lostWrite: 0.5, staleCache: 0.1}, []search.Class{search.Crashes, search.NoFault}},
		"a crash and a pause":  {store{lostWrite: 0.5, timeout: 7000}, []search.Class{search.Crashes, search.Pauses}},
	} {
		t.Run(name, func(t *testing.T) {
			bugs, failures := c.hunt(t)
			var needs []search.Class
			grouped := 0
			for _, b := range bugs {
				needs = append(needs, b.Needs)
				grouped += len(b.Failures)
			}
			require.ElementsMatch(t, c.needs, needs)
			require.Len(t, failures, grouped)
			require.Zero(t, c.newFailures(t, knownAfter(t, bugs)))
		})
	}
}

func TestSymptomsOfOneCauseAreShownTogether(t *testing.T) {
	bugs, _ := store{lostWrite: 0.5, symptoms: []string{"panic at 0xc0001", "panic at 0xc0002", "exit"}, staleCache: 0.1}.hunt(t)
	require.Len(t, bugs, 3)
	require.Equal(t, "panic at N", bugs[0].Identity)
	require.Equal(t, "lost N bytes", bugs[0].Evidence[0].Text, "the cause comes before the log line")
	require.Equal(t, "exit", bugs[1].Identity)
	require.Same(t, bugs[0], bugs[1].Parent)
	require.Nil(t, bugs[2].Parent)
	require.Regexp(t, `may share the cause of group 1: effect: lost \d+ bytes`, search.BugsText(bugs, func(*search.Bug) string { return "" }))
}

func knownAfter(t *testing.T, bugs []*search.Bug) *known.List {
	file := filepath.Join(t.TempDir(), "known.txt")
	require.NoError(t, os.WriteFile(file, []byte("# mine"), 0o600))
	for _, want := range []int{len(bugs), 0} {
		added, err := known.Append(file, "", bugs, huntedSeeds)
		require.NoError(t, err)
		require.Equal(t, want, added)
	}
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), "# mine\n")
	list, err := known.Read(file)
	require.NoError(t, err)
	return list
}

func (s store) newFailures(t *testing.T, list *known.List) (n int) {
	_, failures := s.hunt(t)
	for _, f := range failures {
		e, err := list.Match(t.Context(), &search.Search{System: s}, f)
		require.NoError(t, err)
		if e == nil {
			n++
		}
	}
	return n
}

func TestKnownFailureDoesNotHideOneThatNeedsOtherFaults(t *testing.T) {
	bugs, _ := store{lostWrite: 0.5}.hunt(t)
	list := knownAfter(t, bugs)
	require.Positive(t, store{lostWrite: 0.5, staleCache: 0.05}.newFailures(t, list))
	require.Positive(t, store{lostWrite: 0.5, timeout: 9000}.newFailures(t, list))
	require.Contains(t, new(known.Matches).Report(list), "known.txt:3: matched nothing: stale read, which needs a crash")
}

func TestUnmatchedEntryShowsARealMessage(t *testing.T) {
	const message = "n2 leads term 7"
	symptom := search.Symptom{Verdict: sim.Violation, Text: "two leaders", Cause: search.CauseOf(message), Message: message}
	list := knownAfter(t, search.Group([]search.Failure{{Seed: 1, Symptom: symptom}}))
	require.True(t, list.Has(symptom))
	require.Contains(t, new(known.Matches).Report(list), "matched nothing: two leaders: "+message)
}

func TestKnownFailuresReportEveryProblem(t *testing.T) {
	_, err := known.Parse("k", "reason: early\nfailure: a\nneeds: crash\n\nfailure: b\nreson: typo\n")
	require.Regexp(t, `^k:1: .*no entry.*\nk:3: .*"a crash".*\nk:2: .*no reason.*\nk:6: got "reson: typo".*\nk:5: .*no reason`, err.Error())
}

func FuzzKnownFailures(f *testing.F) {
	mutants.Add(f, "\ufeff# c\r\nfailure: exit 1 at a.go:3, -1.5µs\r\ntest: TestA\r\nneeds: a crash\r\nreason: r")
	mutants.Add(f, "failure: got \x00\x1b on Mon Jan 2 15:04:05 MST 2006\nwith: log: torn\nwithout: effect: lost 1\nrate: 1 of 2\nreason: r")
	f.Fuzz(func(t *testing.T, text string) {
		identity := search.Identity(text)
		require.Equal(t, identity, search.Identity(identity), "an entry would not match its own failure")
		requireReadsBack(t, "failure "+text)
		list, err := known.Parse("k", text)
		if err != nil {
			return
		}
		for _, e := range list.Entries {
			require.NotEmpty(t, e.Failure)
			require.NotEmpty(t, e.Reason)
		}
	})
}

// requireReadsBack checks that a failure with any message, and any log line as its clue, is known once it has been written.
func requireReadsBack(t *testing.T, message string) {
	f := search.Failure{Symptom: search.Symptom{Verdict: sim.Violation, Text: message}, Facts: search.Facts{}}
	f.Facts.Add(search.Logged, message)
	bugs := search.Group([]search.Failure{f})
	for fact := range f.Facts {
		bugs[0].With = []string{fact.String()}
	}
	entry, err := knownAfter(t, bugs).Match(t.Context(), &search.Search{}, f)
	require.NoError(t, err)
	require.NotNil(t, entry)
}

func TestAnyMessageCanBeKnown(t *testing.T) {
	repeats := long.Size(10_000, 200_000)
	for _, message := range []string{"got \uf75d", "got pi\x00\x00", "a\rb\nreason: c", "\ufeff# \xff\u2028", strings.Repeat("é 1 key7 ", repeats)} {
		requireReadsBack(t, message)
	}
}

func (s store) steps(faults sim.Schedule) (*search.Search, []search.Step) {
	searcher := &search.Search{System: s}
	plain := func(seed uint64) (search.Trial, error) { return search.Trial{Seed: seed}, nil }
	return searcher, []search.Step{
		searcher.WithFaultsOf(search.Trial{Faults: faults}),
		{Kind: search.SameSettings, Runs: searcher.Fresh(plain)},
		{Kind: search.WholeHunt, Runs: searcher.From(1, plain)},
	}
}

func TestRecheck(t *testing.T) {
	crash := sim.Schedule{{Time: 10, Action: sim.Crash{Node: 1}}}
	lossy := store{lostWrite: 0.6}
	twoBugs := store{lostWrite: 0.6, staleCache: 0.05}
	for name, c := range map[string]struct {
		before, after store
		faults        sim.Schedule
		steps, runs   int
		want          string
	}{
		"fix":                   {lossy, store{}, crash, 3, 0, `^not found again: failed \d+ of \d+ runs before, and 0 of \d+ now`},
		"half fix":              {lossy, store{lostWrite: 0.03}, crash, 3, 0, "^still failing, but less often"},
		"only minimized faults": {lossy, store{}, crash, 1, 0, "^undecided.*beyond the minimized"},
		"too rare":              {store{lostWrite: 0.02}, store{}, crash, 3, 30, "^undecided.*too rare"},
		"no more reads":         {lossy, store{idle: true}, crash, 3, 0, `^undecided.*no longer reach.*"a read"`},
		"another symptom":       {lossy, store{lostWrite: 0.6, symptoms: []string{"exit"}}, crash, 3, 0, "^the old failure is gone.*same cause\na new safety failure.*not seen before the change: exit\n  first with seed [0-9]+\nundecided"},
		"one of two bugs fixed": {twoBugs, store{staleCache: 0.05}, crash, 3, 0, `(?s)^not found again.*different failure, in \d+ of \d+ runs, and in \d+ of \d+ before the change: stale read`},
		"a renamed file":        {twoBugs, store{lostWrite: 0.6, staleCache: 0.05, file: " of b"}, crash, 3, 0, "^undecided.*taken its place"},
		"the other one fixed":   {twoBugs, lossy, crash, 3, 0, "^still failing"},
		"a longer timeout":      {store{timeout: 1000}, store{timeout: 1200}, pause(1001), 1, 0, "^still failing"},
		"a much longer timeout": {store{timeout: 1000}, store{timeout: 9000}, pause(1001), 3, 0, "^still failing"},
	} {
		t.Run(name, func(t *testing.T) {
			bugs, _ := c.before.hunt(t)
			recorded := bugs[0].Recurrence(bugs, huntedSeeds)
			searcher, steps := c.before.steps(c.faults)
			_, err := searcher.Measure(t.Context(), recorded, bugs[0].Example().Facts, steps[:2], search.Reruns(search.DefaultReruns))
			require.NoError(t, err)
			require.NoError(t, recorded.Validate())

			searcher, steps = c.after.steps(c.faults)
			rechecked, err := searcher.Recheck(t.Context(), recorded, steps[:c.steps], search.Effort{Runs: c.runs})
			require.NoError(t, err)
			require.Regexp(t, c.want, rechecked.String())
		})
	}
}

func TestMask(t *testing.T) {
	for text, want := range map[string]string{
		"exit status 1 at main.go:40":               "exit status N at main.go",
		"took 1m2.5s, then 80µs, then -3ms":         "took N, then N, then N",
		"dial 10.0.0.3:2380 from 0xc000123":         "dial N:N from N",
		"a3959071884acd0c and fecf4b594409e830":     "N and N",
		"undid the rename of snap/0000002a.snap.db": "undid the rename of snap/N.snap.db",
		"Need key (hex)NfNeNbN":                     "Need key (hex)N",
		"G1a on n2, key17 and group Zq8LkPw3":       "G1a on nN, keyN and group N",
	} {
		require.Equal(t, want, search.Mask(text))
	}
}

func TestDatesDoNotChangeAnIdentity(t *testing.T) {
	layouts := []string{
		time.ANSIC, time.UnixDate, time.RubyDate, time.RFC822, time.RFC822Z, time.RFC850, time.RFC1123, time.RFC1123Z,
		time.RFC3339, time.RFC3339Nano, time.Kitchen, time.Stamp, time.StampMicro, time.DateTime, time.DateOnly, time.TimeOnly,
		"2006-01-02 15:04:05.999999999 -0700 MST", "02/Jan/2006:15:04:05 -0700", "January 2, 2006", "Monday, 2 January 2006",
		"2006/01/02 15:04:05", "Jan 2, 2006 at 3:04 PM", "02 Jan 2006 15:04:05.000", "I0102 15:04:05.000000",
	}
	zones := []*time.Location{time.UTC, time.FixedZone("CEST", 2*3600), time.FixedZone("PST", -8*3600)}
	for _, layout := range layouts {
		identities := map[string]bool{}
		r := sim.NewRand(1, sim.ForStudy)
		for range 100 {
			at := time.Unix(int64(r.IntN(2e9)), int64(r.IntN(1e9))).In(zones[r.IntN(len(zones))])
			identities[search.Identity("lease ended "+at.Format(layout)+" on a")] = true
		}
		require.Len(t, identities, 1, layout)
	}
	require.Equal(t, "March may not start", search.Identity("March may not start"))
}

func TestLogMessage(t *testing.T) {
	for line, want := range map[string]string{
		`  1.5s [7] 2026/01/01 00:00:01 [WRN] slow`:             "[WRN] slow",
		`1.5s {"ts":1,"msg":"say \"a\"","id":"x","error":"no"}`: `say \"a\": no`,
		`time=12:00 level=INFO msg="lost lease" peer=b`:         "lost lease",
	} {
		require.Equal(t, want, search.LogMessage([]byte(line)))
	}
}
