package gotest

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// testChanges says which declarations in a package's test files have changed, by name.
type testChanges struct {
	edited   map[string]bool // the functions and methods that are new, or differ in more than comments and layout
	affected map[string]bool // all such declarations, and those that use them
}

// edits reports whether the change has added or edited a test. A subtest may be a method of a suite.
func (c testChanges) edits(test string) bool {
	isEdited := func(name string) bool { return c.edited[name] && (name == topOf(test) || isPlainTest(name)) }
	return c.affected[topOf(test)] && slices.ContainsFunc(strings.Split(test, "/"), isEdited)
}

// declaration is a function, method, type, variable or constant.
type declaration struct {
	function string   // its name, if it is a function or a method
	names    []string // by which others use it; a method counts as part of its type
	tokens   []string
}

func (d declaration) text() string { return strings.Join(d.tokens, " ") }

// compareTests compares two versions of a package's test files. A test that has only moved has not changed.
func compareTests(before, after []string) testChanges {
	old := map[string]bool{}
	for _, d := range declarations(before) {
		old[d.text()] = true
	}
	c := testChanges{edited: map[string]bool{}, affected: map[string]bool{}}
	users := map[string][]string{}
	var todo []string
	for _, d := range declarations(after) {
		if !old[d.text()] {
			c.edited[d.function] = true
			todo = append(todo, d.names...)
		}
		for _, word := range d.tokens {
			users[word] = append(users[word], d.names...)
		}
	}
	for ; len(todo) > 0; todo = todo[1:] {
		if name := todo[0]; name != "_" && !c.affected[name] {
			c.affected[name] = true
			todo = append(todo, users[name]...)
		}
	}
	return c
}

func declarations(sources []string) (all []declaration) {
	for _, source := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
		if err != nil { // the build reports it
			continue
		}
		ast.Inspect(file, func(node ast.Node) bool {
			d, ok := declared(node)
			if ok {
				text := source[node.Pos()-file.FileStart : node.End()-file.FileStart]
				d.tokens = tokensOf(text)
				if strings.HasPrefix(d.function, "Example") { // a comment has its expected output
					d.tokens = append(d.tokens, text)
				}
				all = append(all, d)
			}
			return !ok
		})
	}
	return all
}

// declared returns the names of a node, if it is a declaration.
func declared(node ast.Node) (d declaration, ok bool) {
	switch node := node.(type) {
	case *ast.TypeSpec:
		d.names = []string{node.Name.Name}
	case *ast.ValueSpec:
		for _, name := range node.Names {
			d.names = append(d.names, name.Name)
		}
	case *ast.FuncDecl:
		d.function = node.Name.Name
		d.names = []string{d.function}
		if node.Recv.NumFields() > 0 {
			d.names = []string{firstName(node.Recv.List[0].Type)}
		}
	}
	return d, d.names != nil
}

func firstName(node ast.Node) string {
	for n := range ast.Preorder(node) {
		if name, ok := n.(*ast.Ident); ok {
			return name.Name
		}
	}
	return ""
}

// tokensOf leaves out comments, and the commas and semicolons that come and go with line breaks.
func tokensOf(source string) (words []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return words
		case kind.IsLiteral():
			words = append(words, text)
		case kind != token.SEMICOLON && kind != token.COMMA:
			words = append(words, kind.String())
		}
	}
}
