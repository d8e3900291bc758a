package harness

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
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

// testSource is what the test files of a package contain, whatever their build tags are.
type testSource struct {
	functions map[string]bool // nil if the source is not there, as with a binary from go test -c
	literals  []string        // the values of all strings
	maySkip   bool
}

func readTestSource() testSource {
	var s testSource
	for _, name := range SavedFiles(".", "*_test.go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil { // the go command has left the file out
			continue
		}
		if s.functions == nil {
			s.functions = map[string]bool{}
		}
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				s.functions[n.Name.Name] = true
			case *ast.BasicLit:
				if text, err := strconv.Unquote(n.Value); err == nil {
					s.literals = append(s.literals, text)
				}
			case *ast.SelectorExpr:
				s.maySkip = s.maySkip || strings.HasPrefix(n.Sel.Name, "Skip")
			}
		}
	}
	return s
}

// lacks reports whether the top-level test of a name is known not to exist.
func (s testSource) lacks(test string) bool {
	topLevel, _, _ := strings.Cut(test, "/")
	return s.functions != nil && !s.functions[topLevel]
}

// hasOtherTests reports whether the source has a test or a benchmark that is not among the compiled tests.
func (s testSource) hasOtherTests() bool {
	for name := range s.functions {
		isTest := strings.HasPrefix(name, "Test") && name != "TestMain" || strings.HasPrefix(name, "Benchmark") || strings.HasPrefix(name, "Fuzz")
		if isTest && !slices.ContainsFunc(compiledTests(), func(test testing.InternalTest) bool { return test.Name == name }) {
			return true
		}
	}
	return false
}

// RequireOwner returns an error if the package lacks the test for which a repro was written.
func RequireOwner(running, owner string) error {
	source := readTestSource()
	if source.lacks(running) || !source.lacks(owner) { // in the first case, this is not the source of the running test
		return nil
	}
	return fmt.Errorf("the repro was written for %s, which this package does not have; if the test was renamed, change the field \"test\" in the file", owner)
}

// orphanedRepros returns an error for each repro of a scenario that no test has run. Any test that was left out could be the
// owner of a repro, as long as the package still has its scenario.
func orphanedRepros(folder string, nameOf func(string) string, hasSkipped bool) (problems []error) {
	files := slices.DeleteFunc(SavedFiles(folder, "*.json"), wasRun)
	if len(files) == 0 {
		return nil
	}
	source := readTestSource()
	namesFolder := func(text string) bool { return strings.Contains(text, folder) }
	if source.functions == nil || slices.ContainsFunc(source.literals, namesFolder) { // the tests may replay the files themselves
		return nil
	}
	var excused []string
	if hasSkipped || source.maySkip || source.hasOtherTests() {
		for _, file := range append(scenarioFiles(), source.literals...) {
			excused = append(excused, nameOf(inPackage(file)))
		}
	}
	for _, file := range files {
		var header struct{ Scenario string }
		data, err := jsonfile.Read(file)
		if err != nil || json.Unmarshal(data, &header) != nil || header.Scenario == "" { // any call reports such a file
			continue
		}
		if slices.Contains(excused, header.Scenario) {
			continue
		}
		problems = append(problems, fmt.Errorf(
			`kept case %s is not run, since no test runs the scenario %s; put the scenario's new name into the field "scenario", or delete the file`,
			filepath.ToSlash(file), header.Scenario))
	}
	return problems
}

// scenarioFiles returns the YAML files of the package and its subfolders.
func scenarioFiles() (files []string) {
	_ = fs.WalkDir(os.DirFS(PackageDir), ".", func(file string, _ fs.DirEntry, _ error) error { // it skips what it cannot read
		if extension := filepath.Ext(file); extension == ".yaml" || extension == ".yml" {
			files = append(files, file)
		}
		return nil
	})
	return files
}
