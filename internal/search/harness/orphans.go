package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"lightcone/internal/text/quote"
)

// This file finds the repros and kept cases that no test would run, usually because their test was renamed.

var declaration = regexp.MustCompile(`(?m)^func\s+([\pL\pN_]+)\s*\(`)

// testNames holds the functions that the test files of a package declare.
type testNames map[string]bool

// declaredTests returns nil if the source of the running test is not there, as with a binary from go test -c.
func declaredTests(running string) testNames {
	names := testNames{}
	for _, file := range SavedFiles(".", "*_test.go") {
		source, err := os.ReadFile(file)
		if err != nil {
			return nil
		}
		for _, match := range declaration.FindAllSubmatch(source, -1) {
			names[string(match[1])] = true
		}
	}
	if names.lacks(running) {
		return nil
	}
	return names
}

// lacks reports whether the top-level test of a name is known not to exist. Subtests are known only once they run.
func (names testNames) lacks(test string) bool {
	topLevel, _, _ := strings.Cut(test, "/")
	return names != nil && !names[topLevel]
}

// RequireOwner returns an error if the package lacks the test for which a repro was written.
func RequireOwner(running, owner string) error {
	if !declaredTests(running).lacks(owner) {
		return nil
	}
	return fmt.Errorf("the repro was written for %s, which this package does not have; if the test was renamed, change the field \"test\" in the file", owner)
}

// searchedPackages has the directories whose kept cases LogOrphans has read.
var searchedPackages sync.Map

// LogOrphans logs the kept cases that belong to no test. Only the first call in a package does so.
func LogOrphans(t testing.TB) {
	t.Helper()
	if _, isRepeated := searchedPackages.LoadOrStore(PackageDir, true); isRepeated {
		return
	}
	for _, line := range orphans(t.Name()) {
		t.Logf("%s", line)
	}
}

func orphans(running string) (lines []string) {
	files := SavedFiles(filepath.Join("testdata", "kept"), "*.json")
	if len(files) == 0 {
		return nil
	}
	names := declaredTests(running)
	for _, file := range files {
		k, err := ReadKeptHeader(file)
		prefix := quote.FileName(k.Test) + "-seed-"
		start := "kept case " + filepath.ToSlash(file) + " is not run, since "
		switch {
		case err != nil: // it has another format, or its own test reports the error
		case names.lacks(k.Test):
			lines = append(lines, start+"the package has no "+k.Test+`; if the test was renamed, put its new name into the file's name and its field "test"`)
		case !strings.HasPrefix(filepath.Base(file), prefix):
			lines = append(lines, start+"its name does not begin with "+prefix)
		}
	}
	return lines
}
