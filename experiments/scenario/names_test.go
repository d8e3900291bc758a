package scenario

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols"
)

// Protocol-specific behavior belongs in the protocol's declaration. This package refers to no protocol except kv, which
// clients use.
func TestNoProtocolIsNamed(t *testing.T) {
	var names []string
	for _, p := range protocols.Catalog() {
		names = append(names, p.Name)
	}
	require.Contains(t, names, "raft")
	shared := []string{"kv", "clocks"} // clocks is also a section of a scenario
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(shared, name) })
	sources, err := filepath.Glob("*.go")
	require.NoError(t, err)
	files := token.NewFileSet()
	for _, source := range sources {
		if strings.HasSuffix(source, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(files, source, nil, 0)
		require.NoError(t, err)
		ast.Inspect(file, func(n ast.Node) bool {
			lit, ok := n.(*ast.BasicLit)
			if !ok || lit.Kind != token.STRING {
				return true
			}
			text, err := strconv.Unquote(lit.Value)
			require.NoError(t, err)
			of, imported := strings.CutPrefix(text, "lightcone/protocols/")
			if slices.Contains(names, text) || imported && !slices.Contains([]string{"declare", "kv", "meter"}, of) {
				t.Errorf("%v: got %s, want no protocol by name", files.Position(lit.Pos()), lit.Value)
			}
			return true
		})
	}
}
