package sim_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPackageCommentGroupsEveryType(t *testing.T) {
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	var comment string
	var types []string
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		require.NoError(t, err)
		comment += file.Doc.Text()
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				types = append(types, spec.Name.Name)
			}
			return true
		})
	}
	_, groups, _ := strings.Cut(comment, "# Which types you need")
	groups, _, _ = strings.Cut(groups, "\n# ")
	require.NotEmpty(t, types)
	for _, name := range types {
		assert.True(t, strings.Contains(groups, "["+name+"]"), "doc.go does not say who needs %s", name)
	}
}
