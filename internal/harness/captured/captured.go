// Package captured finds a property that keeps state between runs, in a variable outside its function.
//
// Reruns cannot show that mistake: the state has settled by then, so the false violation repeats exactly. The package
// therefore reads the function's source, which is at hand under go test. It follows calls within the package, by name.
package captured

import (
	"go/ast"
	"go/token"
	"strings"
)

// Variable returns the name of a variable outside a function that the function both changes and reads. It returns "" if
// it finds none, or has no source. A counter or a log that is only added to does not count, nor does a buffer that each
// call resets.
func Variable(function any) string {
	source, root := locate(function)
	if root == nil {
		return ""
	}
	u := &usage{source: source, visited: map[ast.Node]bool{}, read: map[string]bool{}, reset: map[string]bool{}}
	u.scan(root, true)
	for _, name := range u.changed {
		if u.read[name] && !u.reset[name] {
			return name
		}
	}
	return ""
}

// usage is what a function and its callees do with outer variables.
type usage struct {
	source  *source
	visited map[ast.Node]bool
	changed []string
	read    map[string]bool
	reset   map[string]bool // overwritten in every call, before any read
}

// scan adds the usage of a function. sharedReceiver says that its receiver, if any, outlives a run.
func (u *usage) scan(function ast.Node, sharedReceiver bool) {
	if function == nil || u.visited[function] {
		return
	}
	u.visited[function] = true
	s := &scope{usage: u, start: function.Pos(), end: function.End()}
	switch f := function.(type) {
	case *ast.FuncLit:
		s.body = f.Body
	case *ast.FuncDecl:
		s.body = f.Body
		if sharedReceiver {
			s.start = f.Name.Pos()
		}
	}
	if s.body == nil {
		return
	}
	for _, statement := range s.body.List {
		if name := s.resetBy(statement); name != "" && !u.read[name] {
			u.reset[name] = true
		}
		ast.Inspect(statement, s.visit)
	}
}

// scope is one function. Its own variables are declared between start and end.
type scope struct {
	*usage
	body       *ast.BlockStmt
	start, end token.Pos
}

// outer returns the outer variable or field that an expression is a part of, such as "c.seen" for c.seen[k].term, or "".
func (s *scope) outer(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		if s.source.isDeclaredOutside(e, s.start, s.end) {
			return e.Name
		}
	case *ast.SelectorExpr:
		name := s.outer(e.X)
		if _, isDirect := e.X.(*ast.Ident); isDirect && name != "" {
			return name + "." + e.Sel.Name
		}
		return name
	case *ast.IndexExpr:
		return s.outer(e.X)
	case *ast.StarExpr:
		return s.outer(e.X)
	case *ast.ParenExpr:
		return s.outer(e.X)
	}
	return ""
}

func (s *scope) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		s.assign(n.Lhs, n.Rhs)
		return false
	case *ast.IncDecStmt:
		s.assign([]ast.Expr{n.X}, nil)
		return false
	case *ast.CallExpr:
		s.call(n)
	case *ast.SelectorExpr:
		s.read[s.outer(n)] = true
	case *ast.Ident:
		s.read[s.outer(n)] = true
	}
	return true
}

func (s *scope) assign(targets, values []ast.Expr) {
	var unread []string
	for _, target := range targets {
		if name := s.outer(target); name != "" {
			s.changed = append(s.changed, name)
			if !s.read[name] {
				unread = append(unread, name)
			}
		}
	}
	for _, value := range values {
		ast.Inspect(value, s.visit)
	}
	// In most = max(most, n), the old value affects only the variable itself.
	for _, name := range unread {
		delete(s.read, name)
	}
}

func (s *scope) call(call *ast.CallExpr) {
	switch callee := call.Fun.(type) {
	case *ast.Ident:
		// A closure within this function has been scanned with it.
		if f := s.source.function(callee); f != nil && (f.Pos() < s.start || f.Pos() >= s.end) {
			s.scan(f, false)
		}
	case *ast.SelectorExpr:
		if s.outer(callee.X) != "" {
			s.scan(s.source.method("", callee.Sel.Name), true)
		}
	}
}

// resetBy returns the outer variable whose old value a statement discards, or "".
func (s *scope) resetBy(statement ast.Stmt) string {
	switch statement := statement.(type) {
	case *ast.ExprStmt:
		if call, ok := statement.X.(*ast.CallExpr); ok && s.source.text(call.Fun) == "clear" && len(call.Args) == 1 {
			return s.outer(call.Args[0])
		}
	case *ast.AssignStmt:
		name := s.outer(statement.Lhs[0])
		if statement.Tok != token.ASSIGN || name != s.source.text(statement.Lhs[0]) {
			return ""
		}
		value := s.source.text(statement.Rhs[0])
		if !strings.Contains(strings.ReplaceAll(value, name+"[:0]", ""), name) {
			return name
		}
	}
	return ""
}
