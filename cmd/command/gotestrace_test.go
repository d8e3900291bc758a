package command

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/tier"
)

// inRacyModule makes a module with a data race the working directory, and returns a function that tests it.
func inRacyModule(t *testing.T) func(args ...string) (code int, report string) {
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("go.mod", []byte("module racy\n\ngo 1.26\n"), 0o644))
	require.NoError(t, os.WriteFile("map_test.go", []byte(`package racy

import (
	"sync"
	"testing"
	"time"
)

func count(lock func() func()) {
	counts := map[int]int{}
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			defer lock()()
			counts[0]++
		})
	}
	wg.Wait()
}

func TestUnlocked(*testing.T) { count(func() func() { return func() {} }) }

func TestLocked(*testing.T) {
	var mu sync.Mutex
	count(func() func() { mu.Lock(); return mu.Unlock })
}

func TestSequential(t *testing.T) { t.Run("sleep", func(*testing.T) { time.Sleep(time.Second) }) }
`), 0o644))
	require.NoError(t, os.WriteFile("norace_test.go", []byte(`//go:build !race

package racy

import "testing"

func TestExcluded(t *testing.T) { TestLocked(t) }
`), 0o644))
	return func(args ...string) (int, string) {
		var out bytes.Buffer
		return Run(experiments.Catalog(), append([]string{"test", ".", "--runs", "5", "--out", t.TempDir()}, args...), &out, &out), out.String()
	}
}

func TestGoTestFindsADataRaceByDefault(t *testing.T) {
	tier.OnlyFull(t, "builds the standard library with the patch and the race detector")
	test := inRacyModule(t)
	junit := filepath.Join(t.TempDir(), "junit.xml")
	code, report := test("--junit", junit)
	require.Equal(t, exitFailed, code, report)
	require.Regexp(t, `(?s)With the race detector:.*TestUnlocked.*data race.*-race`, report)
	saved, err := os.ReadFile(junit)
	require.NoError(t, err)
	require.Regexp(t, `(?s)TestLocked.*TestUnlocked.*<failure`, string(saved))

	code, report = test("--skip", "TestUnlocked")
	require.Equal(t, exitPass, code, report)
	require.NotContains(t, report, "race detector:")

	// The other seeds would take any budget.
	code, report = test("--runs", "1000000", "--budget", "60s")
	require.Equal(t, exitFailed, code, report)
	require.Regexp(t, `(?s)With the race detector:.*TestUnlocked.*data race`, report)
}

func TestGoTestIsUndecidedWithoutTheRaceDetector(t *testing.T) {
	tier.OnlyFull(t, "builds the standard library with the patch and without cgo")
	test := inRacyModule(t)
	t.Setenv("CGO_ENABLED", "0")
	junit := filepath.Join(t.TempDir(), "junit.xml")
	for _, c := range []struct {
		args []string
		code int
	}{
		{[]string{"--junit", junit}, exitUndecided},
		{[]string{"--json"}, exitUndecided},
		{[]string{"--fail-on", "flaky"}, exitUndecided},
		{[]string{"--race=false"}, exitPass},
		{[]string{"--run", "TestSequential"}, exitPass},
	} {
		code, report := test(c.args...)
		require.Equal(t, c.code, code, "%v: %s", c.args, report)
		require.Equal(t, code == exitUndecided, strings.Contains(report, "Not tested with the race detector: TestUnlocked"), report)
	}
	saved, err := os.ReadFile(junit)
	require.NoError(t, err)
	require.Equal(t, 3, bytes.Count(saved, []byte("<skipped")), "one for each test with goroutines")
}
