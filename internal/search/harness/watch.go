package harness

import (
	"go/token"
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

func init() {
	if isWatched() {
		*testList() = watchKept(compiledTests())
	}
}

// isWatched is false in a worker of clustertest, which makes a single run.
func isWatched() bool {
	return len(compiledTests()) > 0 && !HasKernel()
}

// watchKept returns the tests with a check at the end of each one that has kept cases. A case whose test does not exist gets a
// failing test of that name, so that -run and -skip apply to it.
func watchKept(tests []testing.InternalTest) []testing.InternalTest {
	tests = slices.Clone(tests)
	owners, cases := keptByTest()
	for _, owner := range owners {
		isOwner := func(test testing.InternalTest) bool { return test.Name == owner }
		check := func(t *testing.T, skipped []string) {
			if !slices.Contains(skipped, owner) {
				requireRun(t, cases[owner], len(skipped) > 0)
			}
		}
		switch {
		case slices.ContainsFunc(tests, isOwner): // the package and its external test package may each have one
			afterAll(tests, isOwner, check)
		case !isTestName(owner): // a wrapper of testing.TB has its own Name, so any test may be the owner
			afterPackage(tests, check)
		case readTestSource().lacks(owner): // the source also has benchmarks, and the tests of other build tags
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

// isTestName reports whether go test could run a function with a name.
func isTestName(name string) bool {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return token.IsIdentifier(name) && slices.ContainsFunc([]string{"Test", "Benchmark", "Fuzz"}, hasPrefix)
}

// afterAll makes the last of the chosen tests call check, after its subtests and cleanups, with the names of the skipped ones.
// There is no check if one has failed, or if -run or -skip leaves one out.
func afterAll(tests []testing.InternalTest, isChosen func(testing.InternalTest) bool, check func(t *testing.T, skipped []string)) {
	var mu sync.Mutex
	var pending int
	var skipped []string
	var hasFailed bool
	end := func(t *testing.T) {
		mu.Lock()
		defer mu.Unlock()
		if t.Skipped() {
			skipped = append(skipped, t.Name())
		}
		hasFailed = hasFailed || t.Failed()
		pending--
		if pending == 0 && !hasFailed && expectsAllCases() {
			check(t, skipped)
		}
	}
	for i, test := range tests {
		if !isChosen(test) {
			continue
		}
		pending++
		var first sync.Once // with -count, a test must not stand in for one that is left out
		tests[i].F = func(t *testing.T) {
			first.Do(func() { t.Cleanup(func() { end(t) }) })
			test.F(t)
		}
	}
}

// afterPackage is afterAll for all tests, provided that -run and -skip leave out no subtest either.
func afterPackage(tests []testing.InternalTest, check func(t *testing.T, skipped []string)) {
	all := func(testing.InternalTest) bool { return true }
	afterAll(tests, all, func(t *testing.T, skipped []string) {
		if !strings.Contains(testFlag("test.run")+testFlag("test.skip"), "/") {
			check(t, skipped)
		}
	})
}

// requireRun fails a test that has passed without running one of its kept cases. hasSkipped says that another test, which
// could be the owner, was skipped.
func requireRun(t testing.TB, cases []keptFile, hasSkipped bool) {
	for _, c := range cases {
		if wasRun(c.name) || !Selected(c.test) {
			continue
		}
		switch {
		case c.test == t.Name() || offered(c.test) != "": // the test or subtest has run
			t.Error(c.lacksCall())
		case hasSkipped || readTestSource().maySkip(c.test): // a test cannot see what has become of its subtests
			Notify(t, notRunNotice(c.name, c.test))
		default:
			t.Error(c.lacksSubtest())
		}
	}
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

// WatchRepros makes the package fail if no test runs the repro of a scenario that is in a folder, or that -sim.repro names.
// Such a repro names no test, so the check follows the last one. nameOf returns the name of the scenario in a file. Call
// WatchRepros during initialization.
func WatchRepros(folder string, nameOf func(file string) string) {
	if !isWatched() {
		return
	}
	afterReplay(compiledTests(), requireReplayed)
	if len(SavedFiles(folder, "*.json")) > 0 {
		afterPackage(compiledTests(), func(t *testing.T, skipped []string) { requireReprosRun(t, folder, nameOf, skipped) })
	}
}

// afterReplay makes the last selected test call check with the file of -sim.repro, if that flag is set. Unlike afterAll, it
// waits only for the tests that -run selects, since the command that confirms a fix has that flag.
func afterReplay(tests []testing.InternalTest, check func(t testing.TB, file string)) {
	var mu sync.Mutex
	ended := map[string]bool{}
	isPending := func(test testing.InternalTest) bool { return Selected(test.Name) && !ended[test.Name] }
	for i, test := range tests {
		tests[i].F = func(t *testing.T) {
			if file := *ReproFlag; file != "" {
				t.Cleanup(func() {
					mu.Lock()
					defer mu.Unlock()
					ended[test.Name] = true
					if !slices.ContainsFunc(tests, isPending) {
						check(t, file)
					}
				})
			}
			test.F(t)
		}
	}
}
