package mutate

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"strings"
)

// A Mutant is one small change of a condition or a statement. It only wraps the original code, in a call that makes the change
// if the mutant is active. So one binary holds all mutants, and every line keeps its number.
type Mutant struct {
	File   string
	Line   int
	Offset int    // of the original code
	Change string // such as "skip x++"

	end           int
	before, after string // the text around the original code, in which # is the mutant's number
	operator      int    // if not 0, the offset of a comparison's operator, which becomes a comma
	isGuessed     bool   // only a run can show whether a handler calls its function
}

func (m *Mutant) String() string { return fmt.Sprintf("%s:%d: %s", m.File, m.Line, m.Change) }

// Source is a file with its syntax.
type Source struct {
	name  string
	text  string
	file  *token.File
	tree  *ast.File
	loops []int // the offsets at which the body of a mutated function or loop starts
}

// Parse reads a Go file.
func Parse(name string) (*Source, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	return &Source{name: name, text: string(text), file: files.File(tree.Pos()), tree: tree}, nil
}

func (s *Source) textOf(n ast.Node) string {
	return s.text[s.file.Offset(n.Pos()):s.file.Offset(n.End())]
}

// Mutants returns the mutants of all functions but those that display state.
func (s *Source) Mutants() (all []*Mutant) {
	for _, decl := range s.tree.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil && !displays(f) {
			all = append(all, s.mutantsIn(f.Body)...)
		}
	}
	return all
}

// mutantsIn returns the mutants of a function's body: a condition always or never holds, an operand of && or || is ignored,
// the boundary of a comparison moves, or a statement is skipped.
func (s *Source) mutantsIn(body *ast.BlockStmt) []*Mutant {
	l := lister{Source: s}
	l.countSteps(body)
	ast.Inspect(body, l.visit)
	return l.mutants
}

// lister collects the mutants of one function.
type lister struct {
	*Source
	mutants []*Mutant
}

func (l *lister) countSteps(body *ast.BlockStmt) {
	l.loops = append(l.loops, l.file.Offset(body.Lbrace)+1)
}

// visit adds the mutants of one node, and reports whether its children may have any.
func (l *lister) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GenDecl:
		return n.Tok != token.CONST // a constant cannot depend on the active mutant
	case *ast.FuncLit:
		return !l.checks(n.Type)
	case *ast.ForStmt:
		l.countSteps(n.Body)
	case *ast.IfStmt:
		return l.visitIf(n)
	case *ast.SwitchStmt:
		l.visitSwitch(n)
		return false
	case *ast.BinaryExpr:
		if _, isKnown := withoutBugs(n); isKnown {
			return false
		}
		l.visitOperator(n)
	case *ast.BlockStmt:
		l.skipEach(n.List)
	case *ast.CaseClause:
		l.skipEach(n.Body)
	case *ast.CallExpr:
		return !l.onlyReports(n)
	}
	return true
}

func (l *lister) visitIf(n *ast.IfStmt) (visitsChildren bool) {
	switch holds, isKnown := withoutBugs(n.Cond); {
	case isKnown && holds:
		ast.Inspect(n.Body, l.visit)
	case isKnown && n.Else != nil:
		ast.Inspect(n.Else, l.visit)
	case isKnown:
	case n.Else == nil && len(n.Body.List) == 1 && l.isReport(n.Body.List[0]): // an assertion, or a line for the log
	default:
		l.condition(n.Cond)
		return true
	}
	return false
}

func (l *lister) visitSwitch(n *ast.SwitchStmt) {
	for _, statement := range n.Body.List {
		clause := statement.(*ast.CaseClause)
		isLive := clause.List == nil
		for _, e := range clause.List {
			if n.Tag != nil {
				isLive = isLive || !namesBug(n.Tag) || isNoBug(e)
				continue
			}
			holds, isKnown := withoutBugs(e)
			isLive = isLive || holds || !isKnown
			if !isKnown {
				l.condition(e)
				ast.Inspect(e, l.visit)
			}
		}
		if isLive {
			l.skipEach(clause.Body)
			for _, s := range clause.Body {
				ast.Inspect(s, l.visit)
			}
		}
	}
}

func (l *lister) condition(e ast.Expr) {
	l.assume(e, true)
	l.assume(e, false)
}

func (l *lister) assume(e ast.Expr, value bool) {
	after := ")"
	if isUntyped(e) {
		after = untypedEnd
	}
	l.add(e, fmt.Sprintf("assume %v:", value), fmt.Sprintf("_assume(#, %v, ", value), after)
}

// untypedEnd closes a call that replaces an untyped boolean value, so that the result still fits a type such as "type Vote bool".
const untypedEnd = ") == true"

// isUntyped reports whether a condition consists only of comparisons.
func isUntyped(condition ast.Expr) bool {
	switch e := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		return e.Op == token.NOT && isUntyped(e.X)
	case *ast.BinaryExpr:
		return e.Op != token.LAND && e.Op != token.LOR || isUntyped(e.X) && isUntyped(e.Y)
	}
	return false
}

// boundaries has for each comparison its function in the selector, and the one that differs only if the operands are equal.
var boundaries = map[token.Token]struct{ function, other string }{
	token.LSS: {"_less", "<="},
	token.LEQ: {"_atMost", "<"},
	token.GTR: {"_greater", ">="},
	token.GEQ: {"_atLeast", ">"},
}

func (l *lister) visitOperator(n *ast.BinaryExpr) {
	if b, isComparison := boundaries[n.Op]; isComparison {
		l.add(n, "use "+b.other+" in", b.function+"(#, ", untypedEnd).operator = l.file.Offset(n.OpPos)
		return
	}
	_, isLeftKnown := withoutBugs(n.X)
	_, isRightKnown := withoutBugs(n.Y)
	if n.Op != token.LAND && n.Op != token.LOR || isLeftKnown || isRightKnown {
		return
	}
	for _, operand := range []ast.Expr{n.X, n.Y} {
		if inner, ok := operand.(*ast.BinaryExpr); !ok || inner.Op != n.Op { // otherwise its own operands are enough
			l.assume(operand, n.Op == token.LAND)
		}
	}
}

// reporter matches the functions that only tell a person something. A panic may also end a function that has a result.
// A protocol may have its own variables named t and log.
var reporter = regexp.MustCompile(`^(panic|println|fmt\.Print\w*|log\.(Print|Fatal|Panic|Debug|Info|Warn|Error)\w*|slog\.\w+|` +
	`simtest\.Logf?|\w+\.Notef|t\.((Log|Error|Fatal|Skip)f?|Fail|FailNow|SkipNow|Helper)|(assert|require)\.\w+)$`)

func (l *lister) onlyReports(call *ast.CallExpr) bool {
	return reporter.MatchString(l.textOf(call.Fun))
}

func (l *lister) isReport(s ast.Stmt) bool {
	statement, ok := s.(*ast.ExprStmt)
	if !ok {
		return false
	}
	call, ok := statement.X.(*ast.CallExpr)
	return ok && l.onlyReports(call)
}

// skipEach adds a mutant for each statement that the code compiles without.
func (l *lister) skipEach(statements []ast.Stmt) {
	for _, s := range statements {
		canSkip := false
		switch s := s.(type) {
		case *ast.IncDecStmt:
			canSkip = true
		case *ast.ExprStmt:
			canSkip = !l.isReport(s)
		case *ast.AssignStmt:
			canSkip = s.Tok != token.DEFINE
		}
		if canSkip {
			l.add(s, "skip", "if !_acts(#, true) { ", " }")
		}
	}
}

func (l *lister) add(n ast.Node, change, before, after string) *Mutant {
	oneLine := strings.Join(strings.Fields(l.textOf(n)), " ")
	m := &Mutant{
		File:   l.name,
		Line:   l.file.Line(n.Pos()),
		Offset: l.file.Offset(n.Pos()),
		Change: fmt.Sprintf("%s %.120s", change, oneLine),
		end:    l.file.Offset(n.End()),
		before: before,
		after:  after,
	}
	l.mutants = append(l.mutants, m)
	return m
}
