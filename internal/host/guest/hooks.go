package guest

import (
	"os"
	"slices"
	"strings"

	"lightcone/internal/host/kernel"
)

// This file has the functions that the patched package testing calls, on the node's goroutines.

// current is the host of this process.
var current *driver

// Stdout takes the list of tests and their results. It leads to the standard output with which the process started, even
// after a test has closed or redirected its own.
var Stdout = os.NewFile(kernel.ResultsFD, "results")

// Start notes that the setup is over, and the tests are about to run.
func Start() {
	kernel.OnHost(func(kernel.Caller) uintptr {
		current.started = true
		return 0
	})
}

// Selects reports whether a test or subtest runs, once the flags have selected it.
func Selects(name string) bool {
	j := &current.job
	if j.List {
		Stdout.WriteString(Marker + ListFrame + name + "\n")
		return false
	}
	related := func(other string) bool { return within(name, other) || within(other, name) }
	return (j.Only == nil || slices.ContainsFunc(j.Only, related)) && !slices.Contains(j.Skip, name)
}

// Rounds returns the tests of an ordered job, or nil for any other. A test that occurs again starts a new round, which is
// like a repetition under go test -count.
func Rounds() (rounds [][]string) {
	if !current.job.Ordered || InTest() {
		return nil
	}
	var round []string
	for _, name := range current.job.Only {
		if slices.Contains(round, name) {
			rounds = append(rounds, round)
			round = nil
		}
		round = append(round, name)
	}
	return append(rounds, round)
}

// Arrange returns the tests of a round, in its order.
func Arrange[T any](tests []T, round []string, nameOf func(T) string) (arranged []T) {
	for _, name := range round {
		for _, t := range tests {
			if nameOf(t) == name {
				arranged = append(arranged, t)
			}
		}
	}
	return arranged
}

// within reports whether a test is another one, or a subtest of it at any depth.
func within(name, ancestor string) bool {
	rest, ok := strings.CutPrefix(name, ancestor)
	return ok && (rest == "" || rest[0] == '/')
}

// Begin notes that the calling goroutine runs a test. The goroutines that it starts belong to that test.
func Begin(name string) {
	if name == "" { // the parent of the top-level tests
		return
	}
	kernel.OnHost(func(c kernel.Caller) uintptr {
		current.begin(name, c)
		return 0
	})
}

// End notes that the calling goroutine no longer runs a test, as the main goroutine after an example.
func End() {
	kernel.OnHost(func(c kernel.Caller) uintptr {
		kernel.Patched.Label(c.Handle(), 0)
		delete(current.runners, c.Task())
		return 0
	})
}

// InTest reports whether the calling goroutine belongs to a test.
func InTest() bool {
	return kernel.OnHost(func(c kernel.Caller) uintptr {
		if current.testOf(c.Handle()) == "" {
			return 0
		}
		return 1
	}) != 0
}
