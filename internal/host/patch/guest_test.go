package patch

import (
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGuestHasEveryFileOfItsPackages(t *testing.T) {
	var want []string
	for name, dir := range map[string]string{
		"sim": "../../../sim", "host": "..", "launch": "../launch",
		"guest": "../guest", "kernel": "../kernel", "schedule": "../schedule", "simfs": "../simfs",
	} {
		entries, err := os.ReadDir(dir)
		require.NoError(t, err)
		for _, e := range entries {
			compiled := slices.Contains([]string{".go", ".s"}, path.Ext(e.Name())) && !strings.HasSuffix(e.Name(), "_test.go")
			if compiled && e.Name() != "source.go" {
				want = append(want, path.Join(guestFolder, name, e.Name()))
			}
		}
	}
	files, err := guestFiles()
	require.NoError(t, err)
	require.ElementsMatch(t, want, slices.Collect(maps.Keys(files)), "see the patterns in sim/source.go and internal/host/source.go")
}

func TestGuestImportsOnlyItselfAndTheStandardLibrary(t *testing.T) {
	files, err := guestFiles()
	require.NoError(t, err)
	own := map[string]bool{}
	for name := range files {
		own[path.Dir(name)] = true
	}
	root := goroot(t)
	for name, src := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ImportsOnly)
		require.NoError(t, err)
		for _, spec := range f.Imports {
			imported := strings.Trim(spec.Path.Value, `"`)
			require.NotEqual(t, "testing", imported, "%s: the patched package testing imports the guest", name)
			if !own[imported] {
				require.DirExists(t, filepath.Join(root, "src", imported), "%s imports %s", name, imported)
			}
		}
	}
}
