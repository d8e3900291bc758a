package labtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Overlay returns the Go file top, followed by the declarations of base that top does not replace. It also gets the
// imports of base.
func Overlay(t *testing.T, base, top string) string {
	t.Helper()
	replaced := map[string]bool{}
	for _, d := range parse(t, top).Decls {
		replaced[firstName(d)] = true
	}
	var imports, kept strings.Builder
	for _, d := range parse(t, base).Decls {
		text := base[d.Pos()-1:d.End()-1] + "\n\n"
		if name := firstName(d); name == "" {
			imports.WriteString(text)
		} else if !replaced[name] {
			kept.WriteString(text)
		}
	}
	clauseEnd := parse(t, top).Name.End() - 1
	return top[:clauseEnd] + "\n\n" + imports.String() + top[clauseEnd:] + "\n" + kept.String()
}

// parse returns a file in which every position is its offset plus one.
func parse(t *testing.T, source string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	require.NoError(t, err)
	return file
}

// firstName returns the first name that a declaration declares, or "" for imports.
func firstName(d ast.Decl) string {
	if f, ok := d.(*ast.FuncDecl); ok {
		if f.Recv != nil {
			return types.ExprString(f.Recv.List[0].Type) + "." + f.Name.Name
		}
		return f.Name.Name
	}
	switch spec := d.(*ast.GenDecl).Specs[0].(type) {
	case *ast.TypeSpec:
		return spec.Name.Name
	case *ast.ValueSpec:
		return spec.Names[0].Name
	}
	return ""
}
