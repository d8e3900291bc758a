package retest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"lightcone/internal/host/build"
)

// noTests is a pattern for -test.run with which the unpatched binary runs as it is.
const noTests = "^lightcone: no tests$"

// CoverFlags returns the coverage flags of the running test, which its build information lacks.
func CoverFlags() ([]string, error) {
	if testing.CoverMode() == "" {
		return []string{"-cover=false"}, nil
	}
	packages, err := instrumentedPackages()
	if err != nil {
		return nil, fmt.Errorf("cannot tell which packages the test covers: %w", err)
	}
	packages = append(packages, packagesOfOtherTests()...)
	slices.Sort(packages)
	list := strings.Join(slices.Compact(packages), ",")

	flags := []string{"-covermode=" + testing.CoverMode()}
	if self, ok := debug.ReadBuildInfo(); list == "" || ok && self.Path == list+".test" {
		return flags, nil
	}
	return append(flags, "-coverpkg="+list), nil
}

// instrumentedPackages reads the packages from an empty profile, since package testing does not tell them.
func instrumentedPackages() ([]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "lightcone-cover-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	name := filepath.Join(dir, "profile")
	if _, err := build.Output(exec.Command(self, "-test.run="+noTests, "-test.coverprofile="+name)); err != nil {
		return nil, err
	}
	profile, err := os.ReadFile(name)
	var packages []string
	for line := range strings.Lines(string(profile)) {
		if file, _, ok := strings.Cut(line, ".go:"); ok {
			packages = append(packages, path.Dir(file))
		}
	}
	return packages, err
}

// packagesOfOtherTests returns the packages that count toward the total of -coverpkg even if this test does not import them.
func packagesOfOtherTests() []string {
	var listed struct{ ImportPaths []string }
	data, err := os.ReadFile(filepath.Join(testFlag("gocoverdir"), "metafiles.txt"))
	if err != nil || json.Unmarshal(data, &listed) != nil { // the go command writes the file only for several tests
		return nil
	}
	return listed.ImportPaths
}
