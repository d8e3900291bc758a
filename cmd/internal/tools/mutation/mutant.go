package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"strings"
)

// A mutant is one small change of a condition or a statement. It only wraps the original code, in text that makes the change
// if the word ACTIVE is true. One binary can therefore hold all mutants, which saves compiling and linking for each.
type mutant struct {
	file          string
	line          int
	start, end    int    // the offsets of the original code
	before, after string // the text around it
	change        string // in English
}

func (m mutant) String() string { return fmt.Sprintf("%s:%d: %s", m.file, m.line, m.change) }

// otherBoundary maps each comparison to the one that differs from it only if the operands are equal.
var otherBoundary = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR}

// plantsBug matches a condition that holds only with a planted bug.
var plantsBug = regexp.MustCompile(`^[^|]*Bug == [^|]*$`)

// lister collects the mutants of one file.
type lister struct {
	name    string
	source  []byte
	file    *token.File
	mutants []mutant
}

// mutantsOf returns every mutant of a file: a condition is negated or never holds, an operand of && or || is ignored, the
// boundary of a comparison moves, or a statement is skipped.
func mutantsOf(name string) ([]mutant, error) {
	source, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	l := lister{name: name, source: source, file: files.File(tree.Pos())}
	for _, decl := range tree.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil && f.Name.Name != "String" {
			ast.Inspect(f.Body, l.visit)
		}
	}
	return l.mutants, nil
}

// visit adds the mutants of one node, and reports whether its children have any.
func (l *lister) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GenDecl:
		return n.Tok != token.CONST // a constant cannot depend on the active mutant
	case *ast.IfStmt:
		if plantsBug.MatchString(l.text(n.Cond)) {
			if n.Else != nil {
				ast.Inspect(n.Else, l.visit)
			}
			return false
		}
		l.add(n.Cond, "negate", "(ACTIVE != (", "))")
		l.assumeFalse(n.Cond)
	case *ast.BinaryExpr:
		l.visitOperator(n)
	case *ast.BlockStmt:
		l.skipEach(n.List)
	case *ast.CaseClause:
		l.skipEach(n.Body)
	}
	return true
}

func (l *lister) visitOperator(n *ast.BinaryExpr) {
	if op, isComparison := otherBoundary[n.Op]; isComparison {
		moved := fmt.Sprintf("%s %v %s", l.text(n.X), op, l.text(n.Y))
		l.add(n, fmt.Sprintf("use %v in", op), "(ACTIVE && "+moved+" || !ACTIVE && ", ")")
		return
	}
	for _, operand := range []ast.Expr{n.X, n.Y} {
		switch {
		case strings.Contains(l.text(operand), "Bug "): // it would only turn a planted bug off or on
		case n.Op == token.LAND:
			l.add(operand, "assume true:", "(ACTIVE || ", ")")
		case n.Op == token.LOR:
			l.assumeFalse(operand)
		}
	}
}

func (l *lister) assumeFalse(condition ast.Expr) {
	l.add(condition, "assume false:", "(!ACTIVE && (", "))")
}

// skipEach adds a mutant for each statement that the code compiles without.
func (l *lister) skipEach(statements []ast.Stmt) {
	for _, s := range statements {
		canSkip := false
		switch s := s.(type) {
		case *ast.IncDecStmt:
			canSkip = true
		case *ast.ExprStmt:
			canSkip = !strings.HasPrefix(l.text(s), "panic(") // it may end a function that has a result
		case *ast.AssignStmt:
			canSkip = s.Tok != token.DEFINE
		}
		if canSkip {
			l.add(s, "skip", "if !ACTIVE { ", " }")
		}
	}
}

func (l *lister) add(n ast.Node, change, before, after string) {
	oneLine := strings.Join(strings.Fields(l.text(n)), " ")
	l.mutants = append(l.mutants, mutant{
		file: l.name, line: l.file.Line(n.Pos()), start: l.file.Offset(n.Pos()), end: l.file.Offset(n.End()),
		before: before, after: after, change: fmt.Sprintf("%s %.120s", change, oneLine),
	})
}

func (l *lister) text(n ast.Node) string {
	return string(l.source[l.file.Offset(n.Pos()):l.file.Offset(n.End())])
}
