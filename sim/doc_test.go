package sim_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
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

// The tour writes a declaration as `Name` or `Type.Method`. A link to its file follows, unless that is the file of the last link.
func TestTourNamesDeclarationsInTheirFiles(t *testing.T) {
	tour, err := os.ReadFile("README.md")
	require.NoError(t, err)
	mention := regexp.MustCompile("`([\\w.]+)`" + `(?: \(\[(\w+\.go)\]\((\w+\.go)\)\))?`)
	mentions := mention.FindAllStringSubmatch(string(tour), -1)
	require.NotEmpty(t, mentions)
	var file string
	var declared []string
	for _, m := range mentions {
		name := m[1]
		label := m[2]
		target := m[3]
		if target != "" {
			require.Equal(t, target, label)
			file = target
			declared = declarations(parseFile(t, file))
		}
		assert.Contains(t, declared, name, "sim/README.md expects it in %s", file)
	}
}

// declarations lists the types, functions and methods of a file. A method has the form Type.Method, also in an interface.
func declarations(file *ast.File) (names []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			name := n.Name.Name
			if n.Recv != nil {
				name = strings.TrimPrefix(typesOf(n.Recv), "*") + "." + name
			}
			names = append(names, name)
		case *ast.TypeSpec:
			names = append(names, n.Name.Name)
			if iface, ok := n.Type.(*ast.InterfaceType); ok {
				for _, m := range iface.Methods.List {
					for _, method := range m.Names {
						names = append(names, n.Name.Name+"."+method.Name)
					}
				}
			}
		}
		return true
	})
	return names
}
