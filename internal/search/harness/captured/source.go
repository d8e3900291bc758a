package captured

//lint:file-ignore SA1019 The parser resolves names well enough for a hint, and needs no imports.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync"
)

// source is the parsed Go files of a directory. Names are resolved by the parser alone, since checking types would need
// all the imports.
type source struct {
	positions *token.FileSet
	files     map[string]*ast.File // by base name
	texts     map[string][]byte    // likewise
	functions []*ast.FuncDecl
	variables map[string]bool // of the package
}

// packageDir is as in package harness, which the model checker cannot import, since that package defines flags.
var packageDir, _ = os.Getwd()

// sources caches the *source of each directory.
var sources sync.Map

func sourceIn(dir string) *source {
	if s, ok := sources.Load(dir); ok {
		return s.(*source)
	}
	s := &source{positions: token.NewFileSet(), files: map[string]*ast.File{}, texts: map[string][]byte{}, variables: map[string]bool{}}
	entries, _ := os.ReadDir(dir) // without source, nothing is found
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" {
			s.add(dir, entry.Name())
		}
	}
	sources.Store(dir, s)
	return s
}

func (s *source) add(dir, name string) {
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return
	}
	file, err := parser.ParseFile(s.positions, name, text, 0)
	if err != nil {
		return
	}
	s.files[name] = file
	s.texts[name] = text
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok {
			s.functions = append(s.functions, f)
		}
	}
	for name, object := range file.Scope.Objects {
		s.variables[name] = object.Kind == ast.Var
	}
}

// locate returns the syntax of a function value, which is nil if it is not found.
func locate(function any) (*source, ast.Node) {
	f := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if f == nil {
		return nil, nil
	}
	// A method value has no position, only a name such as store.(*checker).check-fm.
	if name, isMethod := strings.CutSuffix(f.Name(), "-fm"); isMethod {
		parts := strings.Split(strings.ReplaceAll(name, "[...]", ""), ".")
		s := sourceIn(packageDir)
		return s, s.method(strings.Trim(parts[len(parts)-2], "(*)"), parts[len(parts)-1])
	}
	file, line := f.FileLine(f.Entry())
	dir := filepath.Dir(file)
	if !filepath.IsAbs(dir) { // built with -trimpath
		dir = packageDir
	}
	s := sourceIn(dir)
	return s, s.functionAt(filepath.Base(file), line)
}

// functionAt returns the innermost function around a line that has the signature of a check, or nil.
func (s *source) functionAt(file string, line int) (found ast.Node) {
	if s.files[file] == nil {
		return nil
	}
	for n := range ast.Preorder(s.files[file]) {
		var signature *ast.FuncType
		switch n := n.(type) {
		case *ast.FuncLit:
			signature = n.Type
		case *ast.FuncDecl:
			signature = n.Type
		default:
			continue
		}
		isCheck := signature.Params.NumFields() == 1 && signature.Results.NumFields() == 1 && s.text(signature.Results.List[0].Type) == "error"
		if isCheck && s.positions.Position(n.Pos()).Line <= line && line <= s.positions.Position(n.End()).Line {
			found = n
		}
	}
	return found
}

// function returns the function or closure that a name stands for, or nil.
func (s *source) function(name *ast.Ident) ast.Node {
	if name.Obj != nil && name.Obj.Kind == ast.Var {
		if definition, ok := name.Obj.Decl.(*ast.AssignStmt); ok && len(definition.Rhs) == 1 {
			if closure, ok := definition.Rhs[0].(*ast.FuncLit); ok {
				return closure
			}
		}
		return nil
	}
	for _, f := range s.functions {
		if f.Recv == nil && f.Name.Name == name.Name {
			return f
		}
	}
	return nil
}

// method returns the method with a name, or nil unless there is exactly one. An empty receiver stands for any type.
func (s *source) method(receiver, name string) (found ast.Node) {
	for _, f := range s.functions {
		if f.Recv.NumFields() != 1 || f.Name.Name != name {
			continue
		}
		own, _, _ := strings.Cut(strings.TrimPrefix(s.text(f.Recv.List[0].Type), "*"), "[")
		if receiver != "" && receiver != own {
			continue
		}
		if found != nil {
			return nil
		}
		found = f
	}
	return found
}

// isDeclaredOutside reports whether a name stands for a variable that is not declared between two positions.
func (s *source) isDeclaredOutside(name *ast.Ident, start, end token.Pos) bool {
	if name.Obj == nil {
		return s.variables[name.Name]
	}
	return name.Obj.Kind == ast.Var && (name.Obj.Pos() < start || name.Obj.Pos() >= end)
}

func (s *source) text(n ast.Node) string {
	file := s.positions.File(n.Pos())
	return string(s.texts[file.Name()][file.Offset(n.Pos()):file.Offset(n.End())])
}

// declaredAt returns where a name is declared, or token.NoPos if that is in another file.
func declaredAt(name *ast.Ident) token.Pos {
	if name.Obj == nil {
		return token.NoPos
	}
	return name.Obj.Pos()
}

// isReference reports whether a type is a map, a slice or a pointer, or a name that its file gives to one.
func isReference(t ast.Expr) bool {
	switch t := t.(type) {
	case *ast.MapType, *ast.StarExpr:
		return true
	case *ast.ArrayType:
		return t.Len == nil
	case *ast.Ident:
		if t.Obj != nil {
			definition, ok := t.Obj.Decl.(*ast.TypeSpec)
			return ok && isReference(definition.Type)
		}
	}
	return false
}
