package gotest

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// results holds what the seeds have shown about a package's tests.
type results struct {
	records map[string]*record
	order   []*record // as first seen
}

// record holds what the seeds have shown about one test or subtest.
type record struct {
	p         *pkg
	name      string
	ancestors []string

	alone, together     tally
	unsimulated         string // the reason, if any seed had one
	unsimulatedTogether string // likewise, in a process with the other parallel tests
	mismatch            string // how two runs of one seed differed
	mismatchSeed        uint64
	mismatchTests       []string // those that shared the process
	excused             tally    // the failures that were put down to the simulation
	parallel            bool
	costly              bool // a failure took so long that the test gets no more seeds

	sampleSeed uint64
	elapsed    time.Duration // with that seed
	output     []string      // likewise; kept only if it is shown

	plain  string // what plain go test says about it
	report string // of its problem
}

// tally counts the runs of a test in one kind of process.
type tally struct {
	runs, skips int
	failedSeeds []uint64
	failures    []*outcome // one for each symptom
	inherited   int        // the runs in which only a subtest failed or could not be simulated
	known       int        // the runs with a known failure, which is in no other field

	byIdentity map[string][]uint64 // the failed seeds
	symptoms   map[string]string   // of the failures, by identity
}

func (r *results) record(p *pkg, name string) *record {
	if r.records[name] == nil {
		if r.records == nil {
			r.records = map[string]*record{}
		}
		r.records[name] = &record{p: p, name: name}
		r.order = append(r.order, r.records[name])
	}
	return r.records[name]
}

// add counts an outcome, and reports whether it is the test's first failure.
func (r *record) add(o *outcome, together, keepOutput bool) (news bool) {
	t := &r.alone
	if together {
		t = &r.together
	}
	seed := o.in.job.Seed
	t.runs++
	r.parallel = r.parallel || o.parallel
	r.ancestors = o.ancestors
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
	case o.status == unsimulated:
		r.unsimulatedTogether = cmp.Or(r.unsimulatedTogether, "in parallel with other tests, "+o.message)
	case o.status == failed:
		news = len(r.alone.failedSeeds)+len(r.together.failedSeeds) == 0
		t.fail(o)
	}
	return news
}

// fail counts a failure. Of those with one symptom it keeps the most convincing.
func (t *tally) fail(o *outcome) {
	if t.byIdentity == nil {
		t.byIdentity = map[string][]uint64{}
		t.symptoms = map[string]string{}
	}
	identity := o.identity()
	t.byIdentity[identity] = append(t.byIdentity[identity], o.in.job.Seed)
	t.symptoms[identity] = o.symptom
	i, _ := slices.BinarySearch(t.failedSeeds, o.in.job.Seed)
	t.failedSeeds = slices.Insert(t.failedSeeds, i, o.in.job.Seed)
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

// harshDelay is the length from which a delay needs an overloaded machine.
const harshDelay = 20 * time.Millisecond

// harshness says what happened in a run that rarely does on a real machine, or returns "".
func (e *execution) harshness() string {
	switch {
	case e.LongestDelay >= harshDelay:
		return "long delays"
	case e.ShortReads > 0:
		return "short reads"
	}
	return ""
}

// compareFailures puts first the failure that real machines are most likely to show.
func compareFailures(a, b *outcome) int {
	rank := func(e *execution) int {
		switch {
		case e.harshness() != "":
			return 2
		case e.LongestDelay > 0:
			return 1
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(rank(a.in), rank(b.in)),
		cmp.Compare(a.in.LongestDelay, b.in.LongestDelay),
		cmp.Compare(a.in.job.Seed, b.in.job.Seed),
	)
}

// class is the verdict on a test over all seeds. The report lists the classes in this order.
type class uint8

const (
	flaky class = iota
	alwaysFails
	flakyIfHarsh // all seeds that fail have long delays or short reads
	nondeterministic
	cannotBeSimulated
	failsAsKnown
	ofSubtests // only its subtests have a problem
	skips
	passes
)

// failing returns the tally that has the test's failures, if it has any.
func (r *record) failing() *tally {
	if len(r.alone.failures) == 0 {
		return &r.together
	}
	return &r.alone
}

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
	case len(t.failures) > 0 && len(t.failedSeeds) == r.seeds()-t.skips && r.unsimulated == "":
		return alwaysFails
	case len(t.failures) > 0 && t.failures[0].in.harshness() != "":
		return flakyIfHarsh
	case len(t.failures) > 0:
		return flaky
	case r.whyUnsimulated() != "":
		return cannotBeSimulated
	case r.alone.known+r.together.known > 0:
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

func (r *record) top() string {
	top, _, _ := strings.Cut(r.name, "/")
	return top
}

// sorted returns the records with each test in the order of the source, and followed by its subtests.
func (p *pkg) sorted() []*record {
	position := map[string]int{}
	for i, r := range p.order {
		position[r.name] = i
	}
	for i, name := range p.tests {
		position[name] = i
	}
	keys := map[*record][]int{}
	for _, r := range p.order {
		for _, name := range append(slices.Clip(r.ancestors), r.name) {
			keys[r] = append(keys[r], position[name])
		}
	}
	return slices.SortedStableFunc(slices.Values(p.order), func(a, b *record) int { return slices.Compare(keys[a], keys[b]) })
}
