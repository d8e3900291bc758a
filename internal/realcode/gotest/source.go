package gotest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"os"
	"regexp"
	"strings"
	"sync"

	"lightcone/internal/search"
	"lightcone/internal/text/spell"
)

// This file names a line of a program by its source text, which outlasts the edits that shift its number.

// statement describes a line of a Go file. It is zero if the file cannot be read.
type statement struct {
	name   string // differs from that of the other statements in the file
	callee string // such as "t.Errorf", if the statement is a call

	goesOn      bool // the test continues after a failure here
	onlyLogs    bool // it writes to the test's log, and no call of Fail follows
	afterOutput bool // the statement before it prints something
}

// sources holds the Go files in which tests have failed. A nil *sources has no files.
type sources struct {
	mu         sync.Mutex
	texts      map[string][]byte
	statements map[string]map[int]statement // by file and line
}

func newSources() *sources {
	return &sources{texts: map[string][]byte{}, statements: map[string]map[int]statement{}}
}

// keep reads a file now, since the user may edit it during a long hunt.
func (s *sources) keep(file string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.read(file)
}

func (s *sources) read(file string) []byte {
	if _, ok := s.texts[file]; !ok {
		s.texts[file], _ = os.ReadFile(file) // without it, a failure is known only by its message
	}
	return s.texts[file]
}

func (s *sources) at(file string, line int) statement {
	if s == nil {
		return statement{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.statements[file]; !ok {
		s.statements[file] = statementsOf(s.read(file))
	}
	return s.statements[file][line]
}

// These match the function that a statement calls.
var (
	assertingCall  = regexp.MustCompile(`^(t|tb|b|f)\.(Error|Fatal)f?$|^(assert|require)\.`)
	continuingCall = regexp.MustCompile(`^(t|tb|b|f)\.Errorf?$|^assert\.`)
	loggingCall    = regexp.MustCompile(`^(t|tb|b|f)\.Logf?$`)
	printingCall   = regexp.MustCompile(`(?i)print|log`)
	// The condition that guards such a call says more than the call does.
	reportingCall = regexp.MustCompile(`\.(Error|Fatal|Log|Panic|Exit)(f|ln)?$|^panic$`)
)

// These match code that may end a test early, and code that may leave out the rest of a function or a loop.
var (
	stoppingCode = regexp.MustCompile(`Fatal|FailNow|Skip|require\.`)
	jumpingCode  = regexp.MustCompile(`\b(return|break|continue|goto)\b`)
)

// sourceFile is a parsed Go file.
type sourceFile struct {
	text    []byte
	lines   *token.File
	helpers map[string]ast.Node // the functions, and the closures that have a name
	names   map[ast.Node]string // of the statements so far
}

// statementsOf returns the innermost statement on each line of a Go file.
func statementsOf(text []byte) map[int]statement {
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	f := &sourceFile{text: text, lines: files.File(tree.Pos()), helpers: helpersOf(tree), names: map[ast.Node]string{}}
	byLine := map[int]statement{}
	for _, declaration := range tree.Decls {
		counts := map[string]int{}
		ast.PreorderStack(declaration, nil, func(n ast.Node, outer []ast.Node) bool {
			_, isBlock := n.(*ast.BlockStmt)
			if stmt, ok := n.(ast.Stmt); ok && !isBlock {
				described := f.describe(stmt, outer, counts)
				for line := f.lines.Line(n.Pos()); line <= f.lines.Line(n.End()); line++ {
					byLine[line] = described
				}
			}
			return true
		})
	}
	return byLine
}

func helpersOf(tree *ast.File) map[string]ast.Node {
	helpers := map[string]ast.Node{}
	for n := range ast.Preorder(tree) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			helpers[n.Name.Name] = n
		case *ast.AssignStmt:
			if closure, ok := n.Rhs[0].(*ast.FuncLit); ok {
				helpers[firstLineOf(n.Lhs[0])] = closure
			}
		}
	}
	return helpers
}

// describe describes a statement. outer has the nodes around it, from its declaration inward, and counts has the names that the
// declaration has used so far.
func (f *sourceFile) describe(stmt ast.Stmt, outer []ast.Node, counts map[string]int) statement {
	parent := outer[len(outer)-1]
	before := statementBefore(stmt, parent)
	s := statement{callee: calleeOf(stmt), afterOutput: printingCall.MatchString(calleeOf(before))}

	var rest string // of the branch that the statement is in
	if isBranch(outer) {
		rest = f.between(stmt.End(), parent.End())
	}
	if guard := guardOf(outer); guard != nil && reportingCall.MatchString(s.callee) {
		s.name = f.names[guard]
	} else {
		s.name = nameOf(stmt, before, outer[0], counts)
	}
	f.names[stmt] = s.name

	continues := continuingCall.MatchString(s.callee)
	if helper := f.helpers[s.callee]; helper != nil {
		continues = !stoppingCode.MatchString(f.between(helper.Pos(), helper.End()))
	}
	s.goesOn = continues && !stoppingCode.MatchString(rest) && !jumpingCode.MatchString(rest)
	s.onlyLogs = loggingCall.MatchString(s.callee) && !strings.Contains(f.between(stmt.End(), parent.End()), ".Fail")
	return s
}

func (f *sourceFile) between(start, end token.Pos) string {
	return string(f.text[f.lines.Offset(start):f.lines.Offset(end)])
}

// isBranch reports whether the last of some nested nodes is a branch of an if, a switch or a select statement.
func isBranch(outer []ast.Node) bool {
	switch outer[len(outer)-1].(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	case *ast.BlockStmt:
		_, isIf := outer[len(outer)-2].(*ast.IfStmt)
		return isIf
	}
	return false
}

// guardOf returns the if statement whose body is the last of some nested nodes, or nil.
func guardOf(outer []ast.Node) *ast.IfStmt {
	if len(outer) < 2 {
		return nil
	}
	guard, ok := outer[len(outer)-2].(*ast.IfStmt)
	if !ok || guard.Body != outer[len(outer)-1] {
		return nil
	}
	return guard
}

// statementBefore returns the statement that precedes another in a block, or nil.
func statementBefore(stmt ast.Stmt, parent ast.Node) ast.Stmt {
	if block, ok := parent.(*ast.BlockStmt); ok {
		for i := 1; i < len(block.List); i++ {
			if block.List[i] == stmt {
				return block.List[i-1]
			}
		}
	}
	return nil
}

// calleeOf returns the function that a statement calls, or "" if it is no call.
func calleeOf(stmt ast.Stmt) string {
	if expression, ok := stmt.(*ast.ExprStmt); ok {
		if call, ok := expression.X.(*ast.CallExpr); ok {
			return firstLineOf(call.Fun)
		}
	}
	return ""
}

// nameOf returns the text of a statement, with what it takes to tell the statement from others in the file.
func nameOf(stmt, before ast.Stmt, declaration ast.Node, counts map[string]int) string {
	const longest = 100
	name := firstLineOf(stmt)
	if name == "if err != nil" && before != nil {
		name = firstLineOf(before) + "; " + name
	}
	name = search.Identity(spell.Shorten(name, longest, "..."))
	counts[name]++
	if n := counts[name]; n > 1 {
		name += fmt.Sprintf(" (%s)", ordinal(n))
	}
	// A failure has the name of its test already, and the test may be renamed.
	if function, ok := declaration.(*ast.FuncDecl); ok && !isPlainTest(function.Name.Name) {
		name += " in " + function.Name.Name
	}
	return name
}

// ordinal spells a position from 2 on, in a way that an identity does not mask as a number.
func ordinal(n int) string {
	words := []string{2: "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth"}
	if n < len(words) {
		return words[n]
	}
	return fmt.Sprint("No", n)
}

// firstLineOf returns the source of a node up to its first block, without comments and whatever its layout.
func firstLineOf(n ast.Node) string {
	var b strings.Builder
	printer.Fprint(&b, token.NewFileSet(), n) // a Builder takes any write
	line, _, _ := strings.Cut(b.String(), "\n")
	return strings.TrimSuffix(line, " {")
}
