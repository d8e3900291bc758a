//go:build unix

package main

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// tree returns the folder of a module with the same declarations in an importable and an internal package.
func tree(t *testing.T, declarations string) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":          {Data: []byte("module m\ngo 1.26\n")},
		"go.sum":          {},
		"sim/p.go":        {Data: []byte("package sim; " + declarations)},
		"internal/p/p.go": {Data: []byte("package p; " + declarations)},
		"README.md":       {Data: []byte("```go\npackage mine\nimport \"m/sim\"\nvar _ = sim.Old\n```")},
	}))
	return dir
}

func TestOnlyAcceptedChangesPass(t *testing.T) {
	baseline, err := load(tree(t, "type T struct{}; func Old() {}"))
	require.NoError(t, err)
	current, err := load(tree(t, "type T struct{ Field int }; func New() {}"))
	require.NoError(t, err)

	require.EqualError(t, breaks(baseline, current, nil), "./sim.Old: removed")
	require.NoError(t, breaks(baseline, current, []string{"Old: removed"}))
}

func TestProgramOfTheManualMustBuild(t *testing.T) {
	released := tree(t, "func Old() {}")
	require.NoError(t, checkPrograms(released, tree(t, "func Old() {}; func New() {}")))
	require.Error(t, checkPrograms(released, tree(t, "func New() {}")))
}

func TestOnlyInternalPackagesMayMove(t *testing.T) {
	for change, want := range map[string]bool{
		"func() m/a/internal/p.T to func() m/internal/b/p.T":  true,
		"func() m/internal/p.T to func(int) m/internal/b/p.T": false,
		"m/internal/p.T to m/internal/b/p.U":                  false,
		"m/p.T to m/internal/p.T":                             false,
		"m/p.T to m/b/p.T":                                    false,
	} {
		require.Equal(t, want, isInternalMove("./open.F: changed from "+change), change)
	}
}
