package harness

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"unsafe"
)

// This file makes a package fail if it has a kept case that no test runs. The entry points cannot do that, since the test
// that has lost its call may call none of them, and package testing has no hook without a TestMain.

// mainTests has the address of the variable tests in package main. An ordinary program may have its own variable of that name.
// The linker keeps the larger of the two, with its pointer map, so this one must have no size.
//
//go:linkname mainTests main.tests
var mainTests struct{}

// compiledTests returns the list of tests in the main package that go test generates. It is empty in any other binary.
func compiledTests() []testing.InternalTest {
	if !testing.Testing() {
		return nil
	}
	return *testList()
}

// testList is valid only in a test binary.
func testList() *[]testing.InternalTest { return (*[]testing.InternalTest)(unsafe.Pointer(&mainTests)) }

// probeVariable is set in a process that only shows whether a subtest is skipped.
const probeVariable = "LIGHTCONE_KEPT_PROBE"

func init() {
	if isWatched() {
		*testList() = watchKept(compiledTests())
	}
}

// isWatched is false in a worker of clustertest, which makes a single run.
func isWatched() bool {
	return len(compiledTests()) > 0 && !HasKernel() && os.Getenv(probeVariable) == ""
}

// watchKept returns the tests with a check at the end of each one that has kept cases. A case whose test does not exist gets a
// failing test of that name, so that -run and -skip apply to it.
func watchKept(tests []testing.InternalTest) []testing.InternalTest {
	tests = slices.Clone(tests)
	owners, cases := keptByTest()
	for _, owner := range owners {
		i := slices.IndexFunc(tests, func(test testing.InternalTest) bool { return test.Name == owner })
		if i >= 0 {
			tests[i] = withCleanup(tests[i], func(t *testing.T) { requireRun(t, cases[owner]) })
			continue
		}
		// The source may have the test under another build tag, or as a benchmark or a fuzz test.
		if source := readTestSource(); source.lacks(owner) {
			fail := func(t *testing.T) {
				for _, c := range cases[owner] {
					t.Error(c.lacksTest())
				}
			}
			tests = append(tests, testing.InternalTest{Name: owner, F: fail})
		}
	}
	return tests
}

// withCleanup returns a test that calls a function after its subtests and all its other cleanups.
func withCleanup(test testing.InternalTest, last func(*testing.T)) testing.InternalTest {
	body := test.F
	test.F = func(t *testing.T) {
		t.Cleanup(func() { last(t) })
		body(t)
	}
	return test
}

// requireRun fails a test that has passed without running one of its kept cases.
func requireRun(t *testing.T, cases []keptFile) {
	if t.Failed() || t.Skipped() || !expectsAllCases() {
		return
	}
	for _, problem := range orphanedCases(cases, func(test string) fate { return fateOf(t, test) }) {
		t.Error(problem)
	}
}

// orphanedCases returns an error for each case that should have run, and has not.
func orphanedCases(cases []keptFile, fateOf func(test string) fate) (problems []error) {
	for _, c := range cases {
		if wasRun(c.name) || !Selected(c.test) {
			continue
		}
		switch fateOf(c.test) {
		case ran:
			problems = append(problems, c.lacksCall())
		case missing:
			problems = append(problems, c.lacksTest())
		}
	}
	return problems
}

// skipsKept is set by SkipKept.
var skipsKept atomic.Bool

// SkipKept says that this process has a task for which it runs no kept cases.
func SkipKept() { skipsKept.Store(true) }

// expectsAllCases reports whether the selected tests should run all their kept cases. With -short, a test may leave out a call
// without being skipped.
func expectsAllCases() bool {
	hasOneRun := *ReproFlag != "" || *seedFlag != "" || os.Getenv("LIGHTCONE_SEED") != ""
	return !hasOneRun && !skipsKept.Load() && testFlag("test.short") != "true"
}

// fate says what has become of a test.
type fate int

const (
	ran fate = iota
	missing
	excused // it was skipped, or its fate is unknown
)

// fateOf returns the fate of a test that has passed, or of one of its subtests. A test cannot see its subtests, so fateOf runs
// that one again in a new process.
func fateOf(t *testing.T, test string) fate {
	if test == t.Name() {
		return ran
	}
	cmd, err := Command(context.Background(), test, "-test.v=true") // the context of the test has ended
	if err != nil {
		return excused
	}
	cmd.Env = append(cmd.Env, probeVariable+"=1")
	output, _ := cmd.Output() // its lines also tell whether the process has started
	return fateIn(string(output), test)
}

// fateIn finds the fate of a subtest in the output of go test -v.
func fateIn(output, subtest string) fate {
	has := func(result, test string) bool { return strings.Contains(output, "--- "+result+": "+test+" (") }
	hasEnded := func(test string) bool { return has("PASS", test) || has("FAIL", test) }
	levels := strings.Split(subtest, "/")
	for i := range levels {
		if has("SKIP", strings.Join(levels[:i+1], "/")) {
			return excused
		}
	}
	switch {
	case hasEnded(subtest):
		return ran
	case hasEnded(levels[0]):
		return missing
	}
	return excused
}

// WatchRepros makes the package fail if no test runs one of the repros of scenarios in a folder. Such a repro names no test, so
// the check follows the last one. nameOf returns the name of the scenario in a file. Call WatchRepros during initialization.
func WatchRepros(folder string, nameOf func(file string) string) {
	if !isWatched() || len(SavedFiles(folder, "*.json")) == 0 {
		return
	}
	var ended sync.Map // has each name once, whatever -count is
	var count atomic.Int64
	var hasSkipped, hasFailed atomic.Bool
	last := func(t *testing.T) {
		if t.Skipped() {
			hasSkipped.Store(true)
		}
		if t.Failed() {
			hasFailed.Store(true)
		}
		// A test that -run or -skip leaves out never ends, and there is then no check.
		_, isRepeated := ended.LoadOrStore(t.Name(), true)
		isLast := !isRepeated && count.Add(1) == int64(len(compiledTests()))
		selectsSubtests := strings.Contains(testFlag("test.run")+testFlag("test.skip"), "/")
		if !isLast || selectsSubtests || hasFailed.Load() || !expectsAllCases() {
			return
		}
		for _, problem := range orphanedRepros(folder, nameOf, hasSkipped.Load()) {
			t.Error(problem)
		}
	}
	for i, test := range compiledTests() {
		compiledTests()[i] = withCleanup(test, last)
	}
}
