package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
)

// goTest runs a step with go test. The step fails if it has tested nothing, or if one of its patterns has not.
func (x *execution) goTest(s step) error {
	patterns := strings.Fields(s.Run)
	command := "go test -json -vet=off -timeout 3h" // on a slow machine, a package may need more than the default of ten minutes
	if !x.mayCache {
		command += " -count=1"
	}
	if len(patterns) > 0 {
		command += " -run '" + strings.Join(patterns, "|") + "'"
	}
	// Most tests of the full tier measure something, and log the result.
	tests := &testOutput{log: x.log, shown: x.shown, showsLogs: s.Tier == "full", held: map[string][]event{}}
	err := x.shell(s, command+" "+s.Test+" "+s.Flags, tests)
	fmt.Fprintf(io.MultiWriter(x.log, x.shown), "%d passed, %d failed, %d skipped\n", tests.counts.passed, tests.counts.failed, tests.counts.skipped)
	if err != nil {
		return err
	}
	if tests.passed == nil {
		return fmt.Errorf("no test has run in %s", s.Test)
	}
	for _, pattern := range patterns {
		if !slices.ContainsFunc(tests.passed, regexp.MustCompile(subtestPattern(pattern)).MatchString) {
			err = errors.Join(err, fmt.Errorf("no test that matches %s has run in %s", pattern, s.Test))
		}
	}
	for _, e := range tests.leftToFull {
		if !x.table.runsInFull(e.Package, e.Test) {
			err = errors.Join(err, fmt.Errorf("no check runs %s of %s in the full tier; add it to %s", e.Test, e.Package, tableFile))
		}
	}
	return err
}

// subtestPattern turns a pattern of go test, whose parts each match one level of a name, into one for the whole name.
func subtestPattern(pattern string) string {
	return strings.NewReplacer("$/^", "/", "$/", "/[^/]*", "/^", "[^/]*/", "/", "[^/]*/[^/]*").Replace(pattern)
}

// runsInFull reports whether some step of the full tier names a test's package, and selects the test.
func (t *table) runsInFull(pkg, test string) bool {
	test, _, _ = strings.Cut(test, "/")
	for _, c := range t.Checks {
		for _, s := range c.Steps {
			isPackage := func(dir string) bool { return strings.HasSuffix(pkg, "/"+path.Join(s.Dir, dir)) }
			isSelected := regexp.MustCompile(strings.Join(strings.Fields(s.Run), "|")).MatchString(test)
			if s.Tier == "full" && isSelected && slices.ContainsFunc(strings.Fields(s.Test), isPackage) {
				return true
			}
		}
	}
	return false
}

// event is a line of go test -json.
type event struct{ Action, Package, Test, Output string }

// testOutput reads the output of go test -json. It shows each package's result, and the output of the tests that did not pass.
type testOutput struct {
	log, shown io.Writer
	showsLogs  bool // of all tests

	partial []byte             // the start of the next line
	held    map[string][]event // by package: the output that no pass or skip has dropped yet

	counts     struct{ passed, failed, skipped int } // without subtests
	passed     []string                              // with subtests
	leftToFull []event
}

func (o *testOutput) Write(data []byte) (int, error) {
	o.partial = append(o.partial, data...)
	for {
		line, rest, isWhole := bytes.Cut(o.partial, []byte("\n"))
		if !isWhole {
			return len(data), nil
		}
		var e event
		if json.Unmarshal(line, &e) != nil { // a message of the go command
			e = event{Output: string(line) + "\n"}
		}
		o.add(e)
		o.partial = rest
	}
}

var (
	framing       = regexp.MustCompile(`^(=== (RUN|PAUSE|CONT|NAME) |PASS\n|\?   \t)`)
	packageResult = regexp.MustCompile(`^ok  \t`)
)

func (o *testOutput) add(e event) {
	if framing.MatchString(e.Output) {
		return
	}
	fmt.Fprint(o.log, e.Output)
	if strings.HasSuffix(e.Output, ": runs with LIGHTCONE_LONG=full\n") { // see tier.OnlyFull
		o.leftToFull = append(o.leftToFull, e)
	}
	switch {
	case e.Output == "":
		o.finish(e)
	case e.Package == "" || o.showsLogs || e.Test == "" && packageResult.MatchString(e.Output):
		fmt.Fprint(o.shown, e.Output)
	default:
		o.held[e.Package] = append(o.held[e.Package], e)
	}
}

// finish handles the result of a test or of a package.
func (o *testOutput) finish(e event) {
	if e.Test == "" {
		if e.Action == "fail" { // a test that has panicked or timed out has no result, so its output is still held
			for _, line := range o.held[e.Package] {
				fmt.Fprint(o.shown, line.Output)
			}
		}
		return
	}
	count := 1
	if strings.Contains(e.Test, "/") {
		count = 0
	}
	switch e.Action {
	case "pass":
		o.counts.passed += count
		o.passed = append(o.passed, e.Test)
	case "skip":
		o.counts.skipped += count
	case "fail":
		o.counts.failed += count
		return
	default:
		return
	}
	o.held[e.Package] = slices.DeleteFunc(o.held[e.Package], func(line event) bool { return line.Test == e.Test })
}
