package gotest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/guest"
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
	ordered             tally      // in sequences; it counts no passes
	passedInOrder       *guest.Job // the sequence of go test, if it has passed there although it has failed alone
	unsimulated         string     // the reason, if any seed had one
	unsimulatedTogether string     // likewise, in a process with other tests
	mismatch            string     // how two runs of one seed differed
	mismatchJob         guest.Job
	excused             tally // the failures that were put down to the simulation
	parallel            bool
	runsOnce            bool          // it cannot run twice in one process
	knownAtFirst        bool          // with the first seed, it or a subtest had a known failure
	exits               []outsideExit // those that it causes on its own, known or not

	sampleSeed uint64
	elapsed    time.Duration // with that seed
	output     []string      // likewise; kept only if it is shown

	diagnoses []*diagnosis // one for each symptom, by class
	plain     string       // what plain go test says about it
	report    string       // of its problem
}

// tally counts the runs of a test in one kind of process.
type tally struct {
	runs, skips int
	failedSeeds []uint64
	failures    []*outcome // one for each symptom
	inherited   int        // the runs in which only a subtest failed or could not be simulated
	known       int        // the runs with a known failure, which is in no other field

	candidates map[string][]*outcome // the failures to shrink, by symptom
	byIdentity map[string][]uint64   // the failed seeds
	symptoms   map[string]string     // of the failures, by identity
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
func (r *record) add(o *outcome, g grouping, keepOutput bool) (news bool) {
	t := r.tallies()[g]
	together := g != alone
	seed := o.in.job.Seed
	t.runs++
	r.parallel = r.parallel || o.parallel
	r.ancestors = o.ancestors
	if exit, ok := o.outsideExit(); ok && !together && !slices.Contains(r.exits, exit) {
		r.exits = append(r.exits, exit)
	}
	if o.excused != nil && !together {
		r.excused.fail(o.excused)
	}
	if !together && (t.runs == 1 || seed < r.sampleSeed) {
		r.sampleSeed = seed
		r.elapsed = o.elapsed
		if logged := o.in.log.tests[o.test]; keepOutput && logged != nil {
			r.output = logged.lines
		}
	}
	switch {
	case o.inherited:
		t.inherited++
	case o.known:
		t.known++
	case o.status == skipped:
		t.skips++
	case o.status == unsimulated && !together:
		r.unsimulated = cmp.Or(r.unsimulated, o.message)
	case o.status == unsimulated && g == inParallel:
		r.unsimulatedTogether = "in parallel with other tests, " + o.message
	case o.status == unsimulated:
		r.unsimulatedTogether = cmp.Or(r.unsimulatedTogether, "in one process with other tests, "+o.message)
	case o.status == failed:
		news = len(r.failing().failures) == 0
		t.fail(o)
	}
	return news
}

// fail counts a failure. Of those with one symptom it keeps the most convincing.
func (t *tally) fail(o *outcome) {
	if t.byIdentity == nil {
		t.byIdentity = map[string][]uint64{}
		t.symptoms = map[string]string{}
		t.candidates = map[string][]*outcome{}
	}
	identity := o.identity()
	t.byIdentity[identity] = append(t.byIdentity[identity], o.in.job.Seed)
	t.symptoms[identity] = o.symptom
	i, _ := slices.BinarySearch(t.failedSeeds, o.in.job.Seed)
	t.failedSeeds = slices.Insert(t.failedSeeds, i, o.in.job.Seed)
	t.addCandidate(o)
	t.failures = append(t.failures, o)
	slices.SortFunc(t.failures, compareFailures)
	seen := map[string]bool{}
	t.failures = slices.DeleteFunc(t.failures, func(o *outcome) bool {
		duplicate := seen[o.symptom]
		seen[o.symptom] = true
		return duplicate
	})
	t.failures = slices.Delete(t.failures, min(len(t.failures), mostSymptoms), len(t.failures))
}

// mostSymptoms is the number of different failures that are kept for one test.
const mostSymptoms = 4

// addCandidate keeps the two failures with the shortest delays, and the one with the longest. A single long delay often
// shrinks further than many short ones.
func (t *tally) addCandidate(o *outcome) {
	const mildest = 2
	all := append(t.candidates[o.symptom], o)
	slices.SortFunc(all, compareFailures)
	if len(all) > mildest+1 {
		all = slices.Delete(all, mildest, mildest+1)
	}
	t.candidates[o.symptom] = all
}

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
		if len(t.failures) > 0 {
			return t
		}
	}
	return &r.alone
}

func (r *record) failsWithEverySeed() bool {
	t := r.failing()
	return t != &r.ordered && len(t.failures) > 0 && len(t.failedSeeds) == r.seeds()-t.skips && r.unsimulated == ""
}

func (r *record) knownRuns() int { return r.alone.known + r.together.known + r.ordered.known }

// seeds returns the number of seeds in which the test could have failed. A subtest need not exist in all of them.
func (r *record) seeds() int {
	top := r.p.records[r.top()]
	switch {
	case top == nil:
		return r.failing().runs
	case r.failing() == &r.together:
		return top.together.runs
	}
	return top.alone.runs
}

func (r *record) class() class {
	switch t := r.failing(); {
	case r.mismatch != "":
		return nondeterministic
	case len(r.diagnoses) > 0:
		return r.diagnoses[0].class
	case r.failsWithEverySeed():
		return alwaysFails
	case len(t.failures) > 0:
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
