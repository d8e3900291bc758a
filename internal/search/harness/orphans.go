package harness

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"lightcone/internal/files/jsonfile"
)

// This file finds the repros and kept cases that no test runs, and says how to correct them.

// ledger records what the calls of this process have done with saved cases.
var ledger = struct {
	sync.Mutex
	run     map[string]bool     // by the absolute path of the file
	callers map[string][]Caller // by test: the calls that have looked at one of its cases
}{run: map[string]bool{}, callers: map[string][]Caller{}}

// MarkRun records that a call has taken a kept case or a repro as its own.
func MarkRun(file string) {
	ledger.Lock()
	defer ledger.Unlock()
	ledger.run[inPackage(file)] = true
}

func wasRun(file string) bool {
	ledger.Lock()
	defer ledger.Unlock()
	return ledger.run[inPackage(file)]
}

// offer records a call to which the user could move a case of a test.
func offer(test string, c Caller) {
	ledger.Lock()
	defer ledger.Unlock()
	if !slices.Contains(ledger.callers[test], c) {
		ledger.callers[test] = append(ledger.callers[test], c)
	}
}

// offered returns the field "caller" for each of those calls, on a line of its own.
func offered(test string) string {
	ledger.Lock()
	defer ledger.Unlock()
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	for _, c := range ledger.callers[test] {
		b.WriteString(`    "caller": `)
		_ = e.Encode(c) // it has only strings and numbers
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// keptFile is a file in testdata/kept.
type keptFile struct {
	name string
	test string // "" if the file is too damaged to tell
	err  error
}

// keptFiles returns the package's kept cases. It ignores a file that has neither the content nor the name of one.
func keptFiles() (all []keptFile) {
	for _, name := range SavedFiles(keptFolder, "*.json") {
		k, err := ReadKeptHeader(name)
		if strings.HasPrefix(k.Format, ReproOfTest) || strings.Contains(filepath.Base(name), "-seed-") {
			all = append(all, keptFile{name, k.Test, err})
		}
	}
	return all
}

// damagedOwner is the test that reports the kept cases that name none.
const damagedOwner = "TestDamagedKeptCases"

// keptByTest returns the top-level tests that have kept cases, and the cases of each.
func keptByTest() (owners []string, cases map[string][]keptFile) {
	cases = map[string][]keptFile{}
	for _, c := range keptFiles() {
		owner, _, _ := strings.Cut(c.test, "/")
		if owner == "" {
			owner = damagedOwner
		}
		if cases[owner] == nil {
			owners = append(owners, owner)
		}
		cases[owner] = append(cases[owner], c)
	}
	return owners, cases
}

func (c keptFile) lacksTest() error {
	name := filepath.ToSlash(c.name)
	if c.test == "" {
		return fmt.Errorf("kept case %s: %w", name, c.err)
	}
	return fmt.Errorf(`kept case %s is not run, since the package has no %s; put the test's new name into the field "test", or delete the file`,
		name, c.test)
}

func (c keptFile) lacksSubtest() error {
	return fmt.Errorf(`kept case %s is not run, since %s did not run or made no call; put the test's new name into the field "test", or delete the file`+
		"\nto leave a subtest out at times, start it and call t.Skip", filepath.ToSlash(c.name), c.test)
}

// notRunNotice is for a case whose test may have been skipped.
func notRunNotice(file, test string) string {
	return fmt.Sprintf("kept case %s is not run; unless %s was skipped, correct or delete the file", filepath.ToSlash(file), test)
}

func (c keptFile) lacksCall() error {
	return fmt.Errorf("kept case %s is not run, since %s", filepath.ToSlash(c.name), missingCall(c.test))
}

// missingCall says that no call of a test has taken a case, and what to do.
func missingCall(test string) string {
	text := test + " no longer makes its call; restore the call, or delete the file"
	if callers := offered(test); callers != "" {
		return text + "\nif the call has become one of these, put that field into the file:\n" + callers
	}
	return text + "\n" + `if another test makes the call, put its name into the field "test"; to leave the call out at times, use t.Skip`
}

// AwaitOwner fails a test at its end, unless another of its calls has taken a repro.
func AwaitOwner(t testing.TB, file string) {
	t.Cleanup(func() {
		if !wasRun(file) {
			t.Errorf("-sim.repro: %s is not run, since %s", file, missingCall(t.Name()))
			MarkRun(file) // the test's other calls would repeat the message
		}
	})
}

// RequireOwner returns an error if the package lacks the test for which a repro was written.
func RequireOwner(running, owner string) error {
	source := readTestSource()
	if source.lacks(running) || !source.lacks(owner) { // in the first case, this is not the source of the running test
		return nil
	}
	return fmt.Errorf("the repro was written for %s, which this package does not have; if the test was renamed, change the field \"test\" in the file", owner)
}

// requireReplayed fails a test if the file of -sim.repro is the repro of a scenario, and no test has run it.
func requireReplayed(t testing.TB, file string) {
	if scenario := scenarioOf(file); scenario != "" && !wasRun(file) {
		t.Errorf(`-sim.repro: %s is not run, since no selected test runs the scenario %s with that protocol; `+
			`run it in its own package or, if the scenario was renamed, change the field "scenario" in the file`,
			file, scenario)
	}
}

// scenarioOf returns the scenario that a repro names, or "" for any other file. The calls that read a damaged file report it.
func scenarioOf(file string) string {
	var header struct{ Scenario string }
	data, err := jsonfile.Read(file)
	if err != nil || json.Unmarshal(data, &header) != nil {
		return ""
	}
	return header.Scenario
}

// requireReprosRun fails a test for each repro of a scenario that no test has run, unless a test that was left out names the
// scenario.
func requireReprosRun(t testing.TB, folder string, nameOf func(string) string, skipped []string) {
	files := slices.DeleteFunc(SavedFiles(folder, "*.json"), wasRun)
	if len(files) == 0 {
		return
	}
	source := readTestSource()
	if source == nil {
		return
	}
	var excused []string
	inSubtests := map[string]string{} // by scenario: a test that names it, and may have skipped a subtest
	for name := range source {
		if !isTestName(name) {
			continue
		}
		test := source.outline(name)
		if slices.ContainsFunc(test.literals, func(text string) bool { return strings.Contains(text, folder) }) {
			return // the test may replay the files itself
		}
		isCompiled := slices.ContainsFunc(compiledTests(), func(c testing.InternalTest) bool { return c.Name == name })
		switch {
		case slices.Contains(skipped, name), !isCompiled && name != "TestMain":
			excused = append(excused, test.scenarios(nameOf)...)
		case test.callsSkip && test.hasSubtests():
			for _, scenario := range test.scenarios(nameOf) {
				inSubtests[scenario] = name
			}
		}
	}
	for _, file := range files {
		scenario := scenarioOf(file)
		switch {
		case scenario == "", slices.Contains(excused, scenario):
		case inSubtests[scenario] != "":
			Notify(t, notRunNotice(file, "a subtest of "+inSubtests[scenario]))
		default:
			t.Error(fmt.Errorf(
				`kept case %s is not run, since no test runs the scenario %s; put the scenario's new name into the field "scenario", or delete the file`,
				filepath.ToSlash(file), scenario))
		}
	}
}
