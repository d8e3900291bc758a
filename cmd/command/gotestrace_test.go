package command

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/tier"
)

func TestGoTestFindsADataRaceByDefault(t *testing.T) {
	tier.OnlyFull(t, "builds the standard library with the patch and the race detector")
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("go.mod", []byte("module racy\n\ngo 1.26\n"), 0o644))
	require.NoError(t, os.WriteFile("map_test.go", []byte(`package racy

import (
	"sync"
	"testing"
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
`), 0o644))
	junit := filepath.Join(t.TempDir(), "junit.xml")
	test := func(args ...string) (int, string) {
		var out bytes.Buffer
		return Run(experiments.Catalog(), append([]string{"test", ".", "--runs", "5", "--out", t.TempDir()}, args...), &out, &out), out.String()
	}
	code, report := test("--junit", junit)
	require.Equal(t, exitFailed, code, report)
	require.Regexp(t, `(?s)With the race detector:.*TestUnlocked.*data race.*-race`, report)
	saved, err := os.ReadFile(junit)
	require.NoError(t, err)
	require.Regexp(t, `(?s)TestLocked.*TestUnlocked.*<failure`, string(saved))

	code, report = test("--run", "TestLocked")
	require.Equal(t, exitPass, code, report)
	require.NotContains(t, report, "With the race detector")
}
