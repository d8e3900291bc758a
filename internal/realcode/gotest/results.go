package gotest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
)

// results holds what the seeds have shown about a package's tests.
type results struct {
	records  map[string]*record
	order    []*record            // as first seen
	families map[string][]*record // likewise, by top-level test
}

// record holds what the seeds have shown about one test or subtest.
type record struct {
	p         *pkg
	name      string
	ancestors []string

	alone, together     tally
	ordered             tally // in sequences; it counts no passes
	orderedPasses       int
	passedInOrder       *guest.Job // the sequence of go test, if it has passed there although it has failed alone
	unsimulated         string     // the reason, if any seed had one
	unsimulatedTogether string     // likewise, in a process with other tests
	mismatch            string     // how two runs of one seed differed
	mismatchJob         guest.Job
	excused             tally // the failures that were put down to the simulation
	parallel            bool
	concurrent          bool          // a process that ran only its top-level test has started other goroutines
	runsOnce            bool          // it cannot run twice in one process
	knownAtFirst        bool          // with the first seed, it or a subtest had a known failure
	exits               []outsideExit // those that it causes on its own, known or not

	sampleSeed uint64
	elapsed    time.Duration // with that seed
	output     []string      // likewise; kept only if it is shown

	passing search.Census        // the runs of the first seeds that have passed
	matched map[*known.Entry]int // the runs in which each entry has covered a failure
	sighted sightings

	bugs      []*search.Bug // those that are not known
	diagnoses []*diagnosis  // one for each group, the leading one first
	plain     string        // what plain go test says about it
	report    string        // of its problem
}

// tally counts the runs of a test in one kind of process.
type tally struct {
	runs, skips int
	failedSeeds []uint64 // those with a failure that is not known, sorted
	inherited   int      // the runs in which only a subtest failed or could not be simulated
	known       int      // the runs whose failures are all known

	failures []*failure            // known or not
	kept     map[string][]*failure // those that have their outcome, by identity and in seed order
	messages map[string]int        // the identities that are not known, by symptom
}

// failure is what a tally keeps of one failure of a run.
type failure struct {
	search.Failure
	identity string
	entry    *known.Entry // that covers it, or nil
	outcome  *outcome     // nil, as are the facts, if there was no room
}

func (r *results) record(p *pkg, name string) *record {
	if r.records[name] == nil {
		if r.records == nil {
			r.records = map[string]*record{}
			r.families = map[string][]*record{}
		}
		r.records[name] = &record{p: p, name: name}
		r.order = append(r.order, r.records[name])
		r.families[topOf(name)] = append(r.families[topOf(name)], r.records[name])
	}
	return r.records[name]
}

// tallies returns the tally of each grouping.
func (r *record) tallies() []*tally {
	return []*tally{alone: &r.alone, inParallel: &r.together, inSequence: &r.ordered}
}

// add counts an outcome, and reports whether it is the test's first failure.
func (r *record) add(s *session, o *outcome, g grouping) (news bool) {
	t := r.tallies()[g]
	together := g != alone
	seed := o.in.job.Seed
	t.runs++
	r.parallel = r.parallel || o.parallel
	r.concurrent = r.concurrent || !together && o.in.Concurrent
	r.ancestors = o.ancestors
	if exit, ok := o.outsideExit(); ok && !together && !slices.Contains(r.exits, exit) {
		r.exits = append(r.exits, exit)
	}
	if o.excused != nil && !together {
		r.excused.fail(failuresOf(o.excused))
	}
	if !together && (t.runs == 1 || seed < r.sampleSeed) {
		r.sampleSeed = seed
		r.elapsed = o.elapsed
		if logged := o.in.log.tests[o.test]; (s.Verbose || s.JSON) && logged != nil {
			r.output = logged.lines
		}
	}
	switch {
	case o.inherited:
		t.inherited++
	case o.status == passed && seed-s.FirstSeed < search.CensusRuns:
		r.passing.Add(o.in.factsOf(o.test))
	case o.status == skipped:
		t.skips++
	case o.status == unsimulated && !together:
		r.unsimulated = cmp.Or(r.unsimulated, o.message)
	case o.status == unsimulated && g == inParallel:
		r.unsimulatedTogether = "in parallel with other tests, " + o.message
	case o.status == unsimulated:
		r.unsimulatedTogether = cmp.Or(r.unsimulatedTogether, "in one process with other tests, "+o.message)
	case o.status == failed:
		hadFailed := r.hasFailed()
		t.fail(r.match(s, failuresOf(o)))
		news = !hadFailed && r.hasFailed()
	}
	return news
}

func failuresOf(run *outcome) (all []*failure) {
	facts := run.in.factsOf(run.test)
	for _, o := range run.failures() {
		f := search.Failure{Seed: o.in.job.Seed, Symptom: o.asSymptom(), Facts: facts}
		all = append(all, &failure{Failure: f, identity: o.identity, outcome: o})
	}
	return all
}

// match gives each failure of one run its entry in the list of known failures, and returns the failures.
func (r *record) match(s *session, run []*failure) []*failure {
	if r.matched == nil {
		r.matched = map[*known.Entry]int{}
	}
	for i, f := range run {
		f.entry = s.knownEntry(r.name, f.Failure)
		isCounted := slices.ContainsFunc(run[:i], func(earlier *failure) bool { return earlier.entry == f.entry })
		if f.entry != nil && !isCounted {
			r.matched[f.entry]++
		}
	}
	return run
}

func (f *failure) isNew() bool { return f.entry == nil }

// fail counts the failures of one run. The run is known only if they all are.
func (t *tally) fail(run []*failure) {
	if slices.ContainsFunc(run, (*failure).isNew) {
		i, _ := slices.BinarySearch(t.failedSeeds, run[0].Seed)
		t.failedSeeds = slices.Insert(t.failedSeeds, i, run[0].Seed)
	} else {
		t.known++
	}
	if t.kept == nil {
		t.kept = map[string][]*failure{}
		t.messages = map[string]int{}
	}
	for _, f := range run {
		if t.kept[f.identity] == nil && f.isNew() {
			if t.messages[f.outcome.symptom] == maxMessages {
				continue
			}
			t.messages[f.outcome.symptom]++
		}
		t.failures = append(t.failures, f)
		t.keep(f)
	}
}

// keep bounds the memory for the failures with one identity. Those with the first seeds keep their outcomes, whichever run
// ends first.
func (t *tally) keep(f *failure) {
	const fewest, limit, maxLines = 5, 300, 50_000
	kept := append(t.kept[f.identity], f)
	slices.SortFunc(kept, compareSeeds)
	n := 0
	for lines := 0; n < min(len(kept), limit) && (n < fewest || lines < maxLines); n++ {
		lines += len(kept[n].outcome.in.log.lines)
	}
	for _, late := range kept[n:] {
		// Each entry needs an example, in case it is outgrown, and so do the failures that no entry covers.
		if !slices.ContainsFunc(kept[:n], func(other *failure) bool { return other.entry == late.entry }) {
			kept[n] = late
			n++
			continue
		}
		late.outcome = nil
		late.Facts = nil
	}
	t.kept[f.identity] = kept[:n]
}

func compareSeeds(a, b *failure) int { return cmp.Compare(a.Seed, b.Seed) }

// recount sorts the failures, and counts the seeds of those that have lost their entries.
func (t *tally) recount() {
	slices.SortStableFunc(t.failures, compareSeeds)
	for _, f := range t.failures {
		if i, found := slices.BinarySearch(t.failedSeeds, f.Seed); !found && f.isNew() {
			t.failedSeeds = slices.Insert(t.failedSeeds, i, f.Seed)
			t.known--
		}
	}
}

// outcomesOf returns the outcomes that some failures still have, the most convincing first.
func outcomesOf(failures []*failure) (all []*outcome) {
	for _, f := range failures {
		if f.outcome != nil {
			all = append(all, f.outcome)
		}
	}
	slices.SortStableFunc(all, compareFailures)
	return all
}

// example returns the most convincing failure that is not known. The tally must have one.
func (t *tally) example() *outcome { return outcomesOf(filter(t.failures, (*failure).isNew))[0] }

// compareFailures puts first the failure that real machines are most likely to show.
func compareFailures(a, b *outcome) int {
	return cmp.Or(
		cmp.Compare(a.in.LongestDelay, b.in.LongestDelay),
		cmp.Compare(min(a.in.ShortReads, 1), min(b.in.ShortReads, 1)),
		cmp.Compare(a.in.job.Seed, b.in.job.Seed),
	)
}

// failing returns the tally that has the test's leading failure, if it has any.
func (r *record) failing() *tally {
	if len(r.diagnoses) > 0 {
		return r.diagnoses[0].tally
	}
	for _, t := range r.tallies() {
		if len(t.failedSeeds) > 0 {
			return t
		}
	}
	return &r.alone
}

func (r *record) hasFailed() bool { return len(r.failing().failedSeeds) > 0 }

func (r *record) failsWithEverySeed() bool {
	return r.isEverySeed(r.failing(), r.failing().failedSeeds)
}

// isEverySeed reports whether some seeds are all those in which the test could have failed in one kind of process.
func (r *record) isEverySeed(t *tally, seeds []uint64) bool {
	possible := r.seedsIn(t)
	if !r.p.onlySetup { // a suite in TestMain counts as skipped if it passes without calling m.Run
		possible -= t.skips
	}
	return t != &r.ordered && len(seeds) > 0 && len(seeds) == possible && r.unsimulated == ""
}

func (r *record) knownRuns() int { return r.alone.known + r.together.known + r.ordered.known }

func (r *record) allRuns() int {
	return r.seedsIn(&r.alone) + r.seedsIn(&r.together) + r.ordered.runs + r.orderedPasses
}

// seedsIn returns the number of seeds in which the test could have failed in one kind of process. A subtest need not exist in
// all of them.
func (r *record) seedsIn(t *tally) int {
	top := r.p.records[r.top()]
	switch {
	case top == nil:
		return t.runs
	case t == &r.together:
		return top.together.runs
	}
	return top.alone.runs
}

func (r *record) class() class {
	switch {
	case r.mismatch != "":
		return nondeterministic
	case len(r.diagnoses) > 0:
		return r.diagnoses[0].class
	case r.failsWithEverySeed():
		return alwaysFails
	case r.hasFailed():
		return flaky
	case r.whyUnsimulated() != "":
		return cannotBeSimulated
	case r.alone.runs+r.together.runs+r.ordered.runs == 0:
		return untested
	case r.knownRuns() > 0:
		return failsAsKnown
	case r.alone.inherited+r.together.inherited > 0:
		return ofSubtests
	case r.alone.skips == r.alone.runs:
		return skips
	}
	return passes
}

// whyUnsimulated returns why some run of the test has no result, or "".
func (r *record) whyUnsimulated() string { return cmp.Or(r.unsimulated, r.unsimulatedTogether) }

func (r *record) top() string { return topOf(r.name) }

// topOf returns the top-level test of a test.
func topOf(test string) string {
	top, _, _ := strings.Cut(test, "/")
	return top
}

// sorted returns the records with each test in the order of the source, and followed by its subtests.
func (p *pkg) sorted() (all []*record) {
	for _, name := range p.tops() {
		all = append(all, p.family(name)...)
	}
	return all
}

// tops returns the top-level tests: those that the binary has listed, and then any others that have run.
func (p *pkg) tops() []string {
	others := maps.Clone(p.families)
	for _, name := range p.tests {
		delete(others, name)
	}
	return slices.Concat(p.tests, slices.Sorted(maps.Keys(others)))
}

// family returns the records of a top-level test, with each test followed by its subtests.
func (p *pkg) family(top string) []*record {
	all := p.families[top]
	position := map[string]int{}
	for i, r := range all {
		position[r.name] = i
	}
	keys := map[*record][]int{}
	for _, r := range all {
		for _, name := range append(slices.Clip(r.ancestors), r.name) {
			keys[r] = append(keys[r], position[name])
		}
	}
	return slices.SortedStableFunc(slices.Values(all), func(a, b *record) int { return slices.Compare(keys[a], keys[b]) })
}
