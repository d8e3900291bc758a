package caveats

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestEveryNoteIsListedWithTheGoalsThatItBlocks finds the notes in the source, so a new one fails until someone has decided
// whether it blocks goals. There is no flag to update the list.
func TestEveryNoteIsListedWithTheGoalsThatItBlocks(t *testing.T) {
	data, err := os.ReadFile("testdata/notes.txt")
	require.NoError(t, err)
	var listed []string
	for line := range strings.Lines(string(data)) {
		line, _, _ = strings.Cut(line, "#")
		if fields := strings.Fields(line); len(fields) > 0 {
			listed = append(listed, strings.Join(fields, " "))
		}
	}
	for _, note := range notesInSource(t) {
		i := slices.Index(listed, note.line())
		if i < 0 {
			t.Errorf("testdata/notes.txt lacks this line; check it before you add it:\n%s  # %s", note.line(), note.words)
			continue
		}
		listed = slices.Delete(listed, i, i+1)
	}
	require.Empty(t, listed, "testdata/notes.txt lists notes that are gone")
}

func TestUnknownClassBlocksEveryGoal(t *testing.T) {
	for _, about := range []Aspect{Service, Data, Latency, Tail, ClockError, Other, Harm} {
		require.True(t, New("of a later version", "text").Blocks(about, ""))
		require.False(t, New(Ordinary, "text").Blocks(about, ""))
	}
}

func TestNoteOnOneSiteSparesTheGoalsOfAnother(t *testing.T) {
	note := New(Dead, "the clients in b get nothing")
	note.Site = "b"
	require.True(t, note.Blocks(Latency, ""))
	require.True(t, note.Blocks(Latency, "b"))
	require.False(t, note.Blocks(Latency, "a"))
}

// A sourceNote is a place that creates a note.
type sourceNote struct {
	Note
	function  string // with the folder of its package
	words     string
	hasIntent bool
}

var aspectNames = []string{"service", "loss", "staleness", "latency", "tail", "clock-error", "other", "harm"}

// line returns what the note blocks, where it says how to get a verdict, and where it is created.
func (n sourceNote) line() string {
	blocked := n.blocked()
	if blocked == 0 {
		return "nothing - " + n.function
	}
	var names []string
	for i, name := range aspectNames {
		if blocked&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	switch blocked {
	case every:
		names = []string{"all"}
	case figures:
		names = []string{"figures"}
	}
	aspects := strings.Replace(strings.Join(names, ","), "loss,staleness", "data", 1)
	fix := "words"
	if n.hasIntent {
		fix = "Unless"
	}
	return fmt.Sprintf("%s %s %s", aspects, fix, n.function)
}

func notesInSource(t *testing.T) (notes []sourceNote) {
	const root = "../../.."
	constants := constantsOf(t, "note.go")
	for _, top := range []string{"cmd", "experiments", "internal", "protocols"} {
		err := filepath.WalkDir(filepath.Join(root, top), func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := os.ReadFile(path)
			if err != nil || !bytes.Contains(source, []byte(`internal/analysis/caveats"`)) {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			folder, _ := filepath.Rel(root, filepath.Dir(path))
			for _, declaration := range file.Decls {
				if f, ok := declaration.(*ast.FuncDecl); ok {
					notes = append(notes, notesIn(f, filepath.ToSlash(folder), constants)...)
				}
			}
			return nil
		})
		require.NoError(t, err)
	}
	return notes
}

// constantsOf returns the values of a file's string constants, which include the classes and the topics.
func constantsOf(t *testing.T, name string) map[string]string {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
	require.NoError(t, err)
	constants := map[string]string{}
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
			constants[spec.Names[0].Name] = firstText(spec.Values[0])
		}
	}
	return constants
}

// notesIn returns the notes that a function creates. A note whose class is a variable counts once for each class that the
// function assigns to that variable.
func notesIn(f *ast.FuncDecl, folder string, constants map[string]string) (notes []sourceNote) {
	for node := range ast.Preorder(f) {
		call, isCall := node.(*ast.CallExpr)
		if !isCall || !slices.Contains([]string{"New", "All"}, nameInCaveats(call.Fun)) {
			continue
		}
		note := sourceNote{function: folder + "." + f.Name.Name, words: firstText(call)}
		for method, argument := range methodsCalledOn(call, f) {
			switch method {
			case "About":
				note.Topic = Topic(constants[nameInCaveats(argument)])
			case "Unless", "OnSetting":
				note.hasIntent = true
			}
		}
		for _, class := range classesOf(call.Args[0], f) {
			note.Class = Class(constants[class])
			notes = append(notes, note)
		}
	}
	return notes
}

// nameInCaveats returns X for the expression caveats.X, and otherwise "".
func nameInCaveats(e ast.Expr) string {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		if pkg, ok := selector.X.(*ast.Ident); ok && pkg.Name == "caveats" {
			return selector.Sel.Name
		}
	}
	return ""
}

// classesOf returns the names of the constants that an expression can have. An unknown value is "", which blocks every goal.
func classesOf(e ast.Expr, f *ast.FuncDecl) (names []string) {
	if variable, ok := e.(*ast.Ident); ok {
		for node := range ast.Preorder(f) {
			if a, ok := node.(*ast.AssignStmt); ok && isNamed(a.Lhs[0], variable.Name) {
				names = append(names, nameInCaveats(a.Rhs[0]))
			}
		}
	}
	if names == nil {
		return []string{nameInCaveats(e)}
	}
	return names
}

func isNamed(e ast.Expr, name string) bool {
	ident, ok := e.(*ast.Ident)
	return ok && ident.Name == name
}

// methodsCalledOn returns the methods that a function calls on a new note, each with its first argument. It follows the note into
// a variable that is declared with it.
func methodsCalledOn(created *ast.CallExpr, f *ast.FuncDecl) map[string]ast.Expr {
	variable := ""
	for node := range ast.Preorder(f) {
		if a, ok := node.(*ast.AssignStmt); ok && a.Tok == token.DEFINE && startOfChain(a.Rhs[0]) == ast.Expr(created) {
			variable = a.Lhs[0].(*ast.Ident).Name
		}
	}
	methods := map[string]ast.Expr{}
	for node := range ast.Preorder(f) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		start := startOfChain(call)
		if method, ok := call.Fun.(*ast.SelectorExpr); ok && (start == ast.Expr(created) || isNamed(start, variable)) {
			methods[method.Sel.Name] = call.Args[0]
		}
	}
	return methods
}

// startOfChain returns x for x.A().B(). A call of a function of this package starts a chain too.
func startOfChain(e ast.Expr) ast.Expr {
	for {
		call, isCall := e.(*ast.CallExpr)
		if !isCall || nameInCaveats(call.Fun) != "" {
			return e
		}
		method, isMethod := call.Fun.(*ast.SelectorExpr)
		if !isMethod {
			return e
		}
		e = method.X
	}
}

// firstText returns the first string literal in an expression, or "".
func firstText(e ast.Expr) string {
	for node := range ast.Preorder(e) {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value)
			return text
		}
	}
	return ""
}
