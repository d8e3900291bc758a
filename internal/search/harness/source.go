package harness

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// testSource has the declarations in a package's test files by name, whatever their build tags are. It is nil if the source is
// not there, as with a binary from go test -c.
type testSource map[string][]ast.Node

func readTestSource() testSource {
	var s testSource
	for _, name := range SavedFiles(".", "*_test.go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0) // outline needs the declarations of names
		if err != nil {                                                 // the go command has left the file out
			continue
		}
		if s == nil {
			s = testSource{}
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				s[n.Name.Name] = append(s[n.Name.Name], n)
				return false
			case *ast.ValueSpec:
				for _, name := range n.Names {
					s[name.Name] = append(s[name.Name], n)
				}
				return false
			}
			return true
		})
	}
	return s
}

// lacks reports whether the top-level test of a name is known not to exist.
func (s testSource) lacks(test string) bool {
	topLevel, _, _ := strings.Cut(test, "/")
	return s != nil && s[topLevel] == nil
}

// maySkip reports whether a subtest may still exist, and be skipped.
func (s testSource) maySkip(subtest string) bool {
	if s == nil {
		return true
	}
	levels := strings.Split(subtest, "/")
	test := s.outline(levels...) // a suite names its subtests after its methods
	for _, level := range levels {
		name, _, _ := strings.Cut(level, "#") // package testing numbers a repeated name
		isWritten := slices.Contains(test.subtests, level) || slices.Contains(test.subtests, name)
		isMethod := isTestName(name) && s[name] != nil
		if !isWritten && !isMethod && !test.computesNames {
			return false
		}
	}
	return test.callsSkip
}

// outline is what the source of a test shows, with the functions and variables that it uses.
type outline struct {
	literals      []string // the values of all strings
	subtests      []string // each level of the names that are literals, as go test prints it
	computesNames bool     // the name of a subtest is no literal
	callsSkip     bool
}

func (o *outline) hasSubtests() bool { return o.computesNames || len(o.subtests) > 0 }

// outline follows names without regard to scopes, so it may include too much.
func (s testSource) outline(names ...string) *outline {
	var o outline
	seen := map[string]bool{}
	var visit func(name string)
	visit = func(name string) {
		if seen[name] {
			return
		}
		seen[name] = true
		for _, declaration := range s[name] {
			for n := range ast.Preorder(declaration) {
				switch n := n.(type) {
				case *ast.Ident:
					visit(n.Name)
				case *ast.BasicLit:
					if text, isText := textOf(n); isText {
						o.literals = append(o.literals, text)
					}
				case *ast.CallExpr:
					o.addCall(n)
				}
			}
		}
	}
	for _, name := range names {
		visit(name)
	}
	return &o
}

func (o *outline) addCall(call *ast.CallExpr) {
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod {
		return
	}
	if strings.HasPrefix(method.Sel.Name, "Skip") {
		o.callsSkip = true
	}
	receiver, isName := method.X.(*ast.Ident)
	isPackage := isName && receiver.Obj == nil // as in clustertest.Run
	if method.Sel.Name != "Run" || len(call.Args) != 2 || isPackage {
		return
	}
	if name, isText := textOf(call.Args[0]); isText {
		o.subtests = append(o.subtests, strings.Split(strings.ReplaceAll(name, " ", "_"), "/")...)
	} else {
		o.computesNames = true
	}
}

// textOf returns the value of a string literal.
func textOf(e ast.Expr) (text string, isText bool) {
	literal, isLiteral := e.(*ast.BasicLit)
	if !isLiteral || literal.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(literal.Value)
	return text, err == nil
}

var formatVerb = regexp.MustCompile(`%[sdv]`)

// scenarios returns the scenarios that a test names: directly, by a pattern, or by a folder of the module that holds them.
func (o *outline) scenarios(nameOf func(file string) string) (names []string) {
	add := func(file string, _ fs.DirEntry, _ error) error { // it skips what it cannot read
		if extension := filepath.Ext(file); extension == ".yaml" || extension == ".yml" {
			names = append(names, nameOf(file))
		}
		return nil
	}
	module := ModuleDir(PackageDir)
	for _, text := range o.literals {
		pattern := formatVerb.ReplaceAllString(text, "*")
		if text == "" || pattern == "*" { // such a string names no folder
			continue
		}
		names = append(names, nameOf(inPackage(text)))
		paths, _ := filepath.Glob(inPackage(pattern)) // an invalid pattern matches nothing
		for _, path := range paths {
			if isWithin(module, path) {
				_ = filepath.WalkDir(path, add)
			}
		}
	}
	return names
}
