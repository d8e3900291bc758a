package cmd_test

import (
	"go/ast"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
)

// Size limits for the packages under experiments.
const (
	maxFiles = 40
	maxLines = 6000
)

// TestFilesHaveFloors keeps the packages under experiments readable. No package may be large, and references between a
// package's files may not form a cycle, so each file can be understood from the files below it.
func TestFilesHaveFloors(t *testing.T) {
	require.NoError(t, sources())
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo | packages.NeedImports | packages.NeedExportFile,
	}, "lightcone/experiments/...")
	require.NoError(t, err)
	require.Greater(t, len(loaded), 20)
	for _, p := range loaded {
		require.Empty(t, p.Errors)
		below, lines := map[string]map[string]string{}, 0
		for _, f := range p.Syntax {
			file := p.Fset.File(f.Pos())
			lines += file.LineCount()
			below[filepath.Base(file.Name())] = references(p, f)
		}
		if len(p.Syntax) > maxFiles || lines > maxLines {
			t.Errorf("%s has %d files and %d lines, want at most %d and %d", p.PkgPath, len(p.Syntax), lines, maxFiles, maxLines)
		}
		if round := circle(below); round != nil {
			t.Errorf("files of %s refer to each other in a circle: %s", p.PkgPath, strings.Join(round, " > "))
		}
	}
}

// references returns the other files in the package that a file refers to, each with a name that the file uses from it.
func references(p *packages.Package, f *ast.File) map[string]string {
	to, own := map[string]string{}, p.Fset.File(f.Pos())
	ast.Inspect(f, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		if !ok {
			return true
		}
		if o := p.TypesInfo.Uses[id]; o != nil && o.Pkg() == p.Types && o.Pos().IsValid() {
			if file := p.Fset.File(o.Pos()); file != own {
				to[filepath.Base(file.Name())] = id.Name
			}
		}
		return true
	})
	return to
}

// circle returns a cycle of file references, or nil if there is none. Each file comes with the name that it uses from
// the next file.
func circle(below map[string]map[string]string) []string {
	done := map[string]bool{}
	var way []string
	var follow func(file string) []string
	follow = func(file string) []string {
		if i := slices.Index(way, file); i >= 0 {
			var round []string
			for k, at := range way[i:] {
				next := append(way[i:], file)[k+1]
				round = append(round, at+" ("+below[at][next]+")")
			}
			return append(round, file)
		}
		if done[file] {
			return nil
		}
		way = append(way, file)
		for _, next := range slices.Sorted(maps.Keys(below[file])) {
			if round := follow(next); round != nil {
				return round
			}
		}
		way = way[:len(way)-1]
		done[file] = true
		return nil
	}
	for _, file := range slices.Sorted(maps.Keys(below)) {
		if round := follow(file); round != nil {
			return round
		}
	}
	return nil
}

func TestCirclesAreFound(t *testing.T) {
	require.Nil(t, circle(map[string]map[string]string{"a": {"b": "B", "c": "C"}, "b": {"c": "C"}, "c": {}}))
	require.Equal(t, []string{"b (C)", "c (D)", "d (B)", "b"}, circle(map[string]map[string]string{"a": {"b": "B"}, "b": {"c": "C"}, "c": {"d": "D"}, "d": {"b": "B"}}))
}
