// Package sleeps inserts calls to time.Sleep into Go source, so that plain go test shows a schedule that the simulation
// has found.
package sleeps

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strings"
	"time"
)

// Position says where a sleep goes, relative to the statement on its line.
type Position uint8

// The positions.
const (
	Before Position = iota
	After           // for a select statement or a loop, at the start of each body
	Inside          // at the start of the function that begins on the line
	InGo            // in the new goroutine of a go statement, before its call
)

// Sleep is one call to insert.
type Sleep struct {
	Line     int
	Position Position
	Length   time.Duration
	// Sometimes makes it happen only half of the time. Goroutines that all sleep on one line would keep their order.
	Sometimes bool
}

// The imports have names of their own, since the file may use "time" or "rand" for something else.
func (s Sleep) statement() string {
	length := fmt.Sprintf("%d * flakytime.Millisecond", s.Length.Milliseconds())
	if s.Sometimes {
		length = "flakytime.Duration(flakyrand.Intn(2)) * " + length
	}
	return "flakytime.Sleep(" + length + ")"
}

// Insert returns the source with the sleeps. No line moves, so failures keep their places.
func Insert(source string, all []Sleep) (string, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	inserts := map[token.Pos]string{file.Name.End(): `; import flakytime "time"`}
	if slices.ContainsFunc(all, func(s Sleep) bool { return s.Sometimes }) {
		inserts[file.Name.End()] += `; import flakyrand "math/rand"`
	}
	for _, s := range all {
		node := s.find(files, file)
		if _, isGo := node.(*ast.GoStmt); node == nil || s.Position == InGo && !isGo {
			return "", fmt.Errorf("line %d has no place for a sleep", s.Line)
		}
		s.insert(node, inserts)
	}
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(inserts))) {
		offset := at - file.FileStart
		source = source[:offset] + inserts[at] + source[offset:]
	}
	return source, nil
}

// find returns the innermost statement on the sleep's line, or the body of the function that it goes into.
func (s Sleep) find(files *token.FileSet, file *ast.File) (found ast.Node) {
	lineOf := func(at token.Pos) int { return files.PositionFor(at, false).Line }
	covers := func(n ast.Node) bool { return lineOf(n.Pos()) <= s.Line && s.Line <= lineOf(n.End()) }
	var function *ast.BlockStmt
	for node := range ast.Preorder(file) {
		if !covers(node) {
			continue
		}
		if body := bodyOf(node); body != nil {
			function = body
			if lineOf(body.Rbrace) == s.Line {
				found = body
			}
		}
		for _, statement := range statementsOf(node) {
			if covers(statement) {
				found = statement
			}
		}
	}
	// A sleep after a return statement must also follow the deferred calls.
	_, returns := found.(*ast.ReturnStmt)
	if function != nil && (s.Position == Inside || s.Position == After && returns) {
		return function
	}
	return found
}

// bodyOf returns the body of a node that is a function, or nil.
func bodyOf(node ast.Node) *ast.BlockStmt {
	switch node := node.(type) {
	case *ast.FuncDecl:
		return node.Body
	case *ast.FuncLit:
		return node.Body
	}
	return nil
}

// statementsOf returns the children of a node between which another statement can stand.
func statementsOf(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	case *ast.BlockStmt:
		for _, statement := range node.List {
			switch statement.(type) {
			case *ast.CaseClause, *ast.CommClause:
				return nil
			}
		}
		return node.List
	}
	return nil
}

func (s Sleep) insert(node ast.Node, inserts map[token.Pos]string) {
	call := s.statement()
	open := func(at token.Pos, statement string) { inserts[at+1] += " " + statement + ";" }
	if body, ok := node.(*ast.BlockStmt); ok { // the closing line of a function stands for its deferred calls
		switch s.Position {
		case Inside:
			open(body.Lbrace, call)
		case Before:
			inserts[body.Rbrace] += call + " "
		case After:
			open(body.Lbrace, "defer "+call)
		}
		return
	}
	if s.Position == InGo {
		inserts[node.(*ast.GoStmt).Call.Pos()] += "func() { " + call + "; "
		inserts[node.End()] += " }()"
		return
	}
	if s.Position == Before {
		inserts[node.Pos()] += call + "; "
		return
	}
	switch node := node.(type) {
	case *ast.SelectStmt:
		for _, clause := range node.Body.List {
			open(clause.(*ast.CommClause).Colon, call)
		}
	case *ast.ForStmt:
		open(node.Body.Lbrace, call)
	case *ast.RangeStmt:
		open(node.Body.Lbrace, call)
	case *ast.IfStmt:
		inserts[node.Cond.Pos()] += "func(holds bool) bool { " + call + "; return holds }("
		inserts[node.Cond.End()] += ")"
	default:
		inserts[node.End()] += "; " + call
	}
}

// Diff returns a unified diff from a source to the result of [Insert].
func Diff(name, before, after string) string {
	const context = 3
	old := slices.Collect(strings.Lines(before))
	changed := slices.Collect(strings.Lines(after))
	isShown := func(i int) bool {
		from := max(i-context, 0)
		to := min(i+context+1, len(old))
		return !slices.Equal(old[from:to], changed[from:to])
	}
	text := fmt.Sprintf("--- a/%s\n+++ b/%[1]s\n", name)
	for i := 0; i < len(old); i++ {
		start := i
		hunk := ""
		for ; i < len(old) && isShown(i); i++ {
			if old[i] == changed[i] {
				hunk += diffLine(" ", old[i])
			} else {
				hunk += diffLine("-", old[i]) + diffLine("+", changed[i])
			}
		}
		if hunk != "" {
			text += fmt.Sprintf("@@ -%d,%d +%[1]d,%[2]d @@\n", start+1, i-start) + hunk
		}
	}
	return text
}

func diffLine(mark, line string) string {
	if !strings.HasSuffix(line, "\n") {
		line += "\n\\ No newline at end of file\n"
	}
	return mark + line
}
