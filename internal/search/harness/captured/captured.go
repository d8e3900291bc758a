// Package captured finds a property that keeps state between runs, in a variable outside its function.
//
// Reruns cannot show that mistake: the state has settled by then, so the false violation repeats exactly. The package
// therefore reads the function's source, which is at hand under go test. It follows calls within the package, by name.
// In the same way, it finds a package variable through which the nodes of a lab would share state.
package captured

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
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
	u := &usage{source: source, visited: map[visit]bool{}, read: map[string]bool{}, reset: map[string]bool{}}
	u.scan(root, true, nil)
	for _, name := range u.changed {
		if u.read[name] && !u.reset[name] {
			return name
		}
	}
	return ""
}

// Warning returns the hint for a property whose check keeps state between runs, or "".
func Warning(property string, check any) string {
	variable := Variable(check)
	if variable == "" {
		return ""
	}
	return fmt.Sprintf("%q may keep state between runs in the variable %s, and so give a wrong verdict; use sim.Remembering", property, variable)
}

// usage is what a function and its callees do with outer variables.
type usage struct {
	source  *source
	visited map[visit]bool
	changed []string
	read    map[string]bool
	reset   map[string]bool // overwritten in every call, before any read
}

// visit is a function with the outer variables that were passed to it.
type visit struct {
	function  ast.Node
	arguments string
}

// scan adds the usage of a function. sharedReceiver says that its receiver, if any, outlives a run. arguments has the
// outer variable that the call passes in each position, or "".
func (u *usage) scan(function ast.Node, sharedReceiver bool, arguments []string) {
	call := visit{function, strings.Join(arguments, ",")}
	if function == nil || u.visited[call] {
		return
	}
	u.visited[call] = true
	s := &scope{usage: u, start: function.Pos(), end: function.End(), aliases: map[token.Pos]string{}}
	switch f := function.(type) {
	case *ast.FuncLit:
		s.body = f.Body
		s.bind(f.Type, arguments)
	case *ast.FuncDecl:
		s.body = f.Body
		s.bind(f.Type, arguments)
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
	aliases    map[token.Pos]string // the outer variable that a parameter refers to, by the parameter's position
}

// bind records the parameters through which a function can change an outer variable.
func (s *scope) bind(signature *ast.FuncType, arguments []string) {
	for _, field := range signature.Params.List {
		for _, name := range field.Names {
			if len(arguments) == 0 {
				return
			}
			if isReference(field.Type) {
				s.aliases[name.Pos()] = arguments[0]
			}
			arguments = arguments[1:]
		}
	}
}

// outer returns the outer variable or field that an expression is a part of, such as "c.seen" for c.seen[k].term, or "".
func (s *scope) outer(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		if s.source.isDeclaredOutside(e, s.start, s.end) {
			return e.Name
		}
		return s.aliases[declaredAt(e)]
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			return s.outer(e.X)
		}
	case *ast.SelectorExpr:
		name := s.outer(e.X)
		if _, isDirect := e.X.(*ast.Ident); isDirect && name != "" && !strings.Contains(name, ".") {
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
		return false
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
		if parameter, ok := target.(*ast.Ident); ok && s.aliases[declaredAt(parameter)] != "" {
			continue // this changes only the function's copy of the reference
		}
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

// call scans the callee if its source is known.
func (s *scope) call(call *ast.CallExpr) {
	var arguments []string
	for _, argument := range call.Args {
		arguments = append(arguments, s.outer(argument))
	}
	var function ast.Node
	sharedReceiver := false
	switch callee := call.Fun.(type) {
	case *ast.Ident:
		// A closure within this function has been scanned with it.
		if f := s.source.function(callee); f != nil && (f.Pos() < s.start || f.Pos() >= s.end) {
			function = f
		}
	case *ast.SelectorExpr:
		sharedReceiver = s.outer(callee.X) != ""
		if sharedReceiver || strings.Join(arguments, "") != "" {
			function = s.source.method("", callee.Sel.Name)
		}
	}
	changes := len(s.changed)
	s.scan(function, sharedReceiver, arguments)

	// If the callee changes an argument, its scan has shown whether it also reads it. Passing a counter is no read.
	changed := s.changed[changes:]
	ast.Inspect(call.Fun, s.visit)
	for i, argument := range call.Args {
		if !slices.Contains(changed, arguments[i]) {
			ast.Inspect(argument, s.visit)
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
