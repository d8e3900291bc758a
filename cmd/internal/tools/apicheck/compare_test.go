//go:build unix

package main

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// tree returns the API of a module with the same declarations in an open, a closed and an internal package.
func tree(t *testing.T, declarations string) *api {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":          {Data: []byte("module m")},
		"open/p.go":       {Data: []byte("package p; " + declarations)},
		"closed/p.go":     {Data: []byte("// " + needNotImport + "\npackage p; " + declarations)},
		"internal/p/p.go": {Data: []byte("package p; " + declarations)},
	}))
	a, err := load(dir)
	require.NoError(t, err)
	return a
}

func TestOnlyListedChangesPass(t *testing.T) {
	current := tree(t, "type T struct{ Field int }; func (*T) Method() {}; func New() {}")
	d := compare(tree(t, "type T struct{}; func Old() {}"), current)

	err := rules{}.breaks(release{Moved: []string{"open"}}, d)
	require.ErrorContains(t, err, "./open.Old: removed")
	require.NotContains(t, err.Error(), "internal")
	require.NoError(t, rules{Accepted: []string{"Old: removed"}}.breaks(release{}, d))

	added := []string{"closed.New", "closed.T.Field", "closed.T.Method"}
	for _, name := range added {
		require.ErrorContains(t, rules{}.unlisted(d, current), name+" is a new export")
	}
	require.NoError(t, rules{Added: added}.unlisted(d, current))
	require.ErrorContains(t, rules{Added: append(added, "closed.T")}.unlisted(d, current), "closed.T is not a new export")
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
