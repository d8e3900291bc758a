package main

import (
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// inPlace are the functions that change their first argument.
var inPlace = set(`clear copy delete maps.Copy maps.DeleteFunc maps.Insert slices.Compact slices.CompactFunc slices.Delete
	slices.DeleteFunc slices.Insert slices.Replace slices.Reverse slices.Sort slices.SortFunc slices.SortStableFunc
	sort.Float64s sort.Ints sort.Slice sort.SliceStable sort.Sort sort.Stable sort.Strings`)

func methodsOf(pass *analysis.Pass) map[*types.Func]*ast.FuncDecl {
	methods := map[*types.Func]*ast.FuncDecl{}
	for _, f := range pass.Files {
		for _, d := range f.Decls {
			if d, ok := d.(*ast.FuncDecl); ok && d.Recv != nil && d.Body != nil {
				methods[pass.TypesInfo.Defs[d.Name].(*types.Func)] = d
			}
		}
	}
	return methods
}

// state reports a node's writes to a package-level variable or to something inside it.
func (c *checker) state(n ast.Node) {
	for _, w := range c.writes(n, map[*types.Func]bool{}) {
		v := c.root(w.to)
		if alias := c.aliases[v]; alias != nil && w.shared {
			v = alias
		}
		if isGlobal(v) {
			c.report(w.to.Pos(), "change of package-level "+v.Name(), "worlds would share it")
		}
	}
	if n, ok := n.(*ast.AssignStmt); ok && len(n.Lhs) == len(n.Rhs) {
		for i, x := range n.Lhs {
			if name, ok := x.(*ast.Ident); ok {
				c.aliases[c.TypesInfo.ObjectOf(name)] = c.referent(n.Rhs[i])
			}
		}
	}
}

// referent returns the package-level variable whose memory the value x refers to, or nil.
func (c *checker) referent(x ast.Expr) *types.Var {
	v := c.root(x)
	switch {
	case v == nil || !isReference(c.TypesInfo.TypeOf(x)):
		return nil
	case isGlobal(v):
		return v
	}
	return c.aliases[v]
}

// write is a change of an expression's value.
type write struct {
	to     ast.Expr
	shared bool // the change reaches beyond the variable at the root of the expression, so copies of that variable see it
}

// writes returns what a node itself changes. visited holds the methods that were already searched.
func (c *checker) writes(n ast.Node, visited map[*types.Func]bool) (list []write) {
	switch n := n.(type) {
	case *ast.IncDecStmt:
		list = append(list, write{n.X, c.isIndirect(n.X)})
	case *ast.AssignStmt:
		for _, x := range n.Lhs {
			if n.Tok != token.DEFINE {
				list = append(list, write{x, c.isIndirect(x)})
			}
		}
	case *ast.CallExpr:
		switch fn := typeutil.Callee(c.TypesInfo, n).(type) {
		case *types.Builtin:
			if inPlace[fn.Name()] {
				list = append(list, write{n.Args[0], true})
			}
		case *types.Func:
			if inPlace[fn.FullName()] {
				list = append(list, write{n.Args[0], true})
			} else if method, ok := n.Fun.(*ast.SelectorExpr); ok && c.changesReceiver(fn, visited) {
				list = append(list, write{method.X, true})
			}
		}
	}
	return list
}

// changesReceiver reports whether a method of this package changes its receiver in a way that its caller sees.
func (c *checker) changesReceiver(fn *types.Func, visited map[*types.Func]bool) bool {
	fn = fn.Origin()
	if c.methods[fn] == nil || visited[fn] {
		return false
	}
	visited[fn] = true
	for n := range ast.Preorder(c.methods[fn].Body) {
		// A call on another value must not use up the one visit of its method.
		if call, ok := n.(*ast.CallExpr); ok && !c.mentions(call, fn.Signature().Recv()) {
			continue
		}
		for _, w := range c.writes(n, visited) {
			if w.shared && c.root(w.to) == fn.Signature().Recv() {
				return true
			}
		}
	}
	return false
}

// mentions reports whether a call's receiver or first argument is part of the variable v.
func (c *checker) mentions(call *ast.CallExpr, v *types.Var) bool {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && c.root(method.X) == v {
		return true
	}
	return len(call.Args) > 0 && c.root(call.Args[0]) == v
}

// container returns the expression of which x is a part, or nil.
func (c *checker) container(x ast.Expr) ast.Expr {
	switch x := x.(type) {
	case *ast.ParenExpr:
		return x.X
	case *ast.IndexExpr:
		return x.X
	case *ast.SliceExpr:
		return x.X
	case *ast.StarExpr:
		return x.X
	case *ast.UnaryExpr:
		return x.X
	case *ast.SelectorExpr:
		if v, ok := c.TypesInfo.Uses[x.Sel].(*types.Var); ok && !v.IsField() { // a variable of another package
			return x.Sel
		}
		return x.X
	}
	return nil
}

// root returns the variable of which x is a part, or nil.
func (c *checker) root(x ast.Expr) *types.Var {
	for c.container(x) != nil {
		x = c.container(x)
	}
	name, _ := x.(*ast.Ident)
	v, _ := c.TypesInfo.Uses[name].(*types.Var)
	return v
}

// isIndirect reports whether x is reached through a pointer, a map or a slice.
func (c *checker) isIndirect(x ast.Expr) bool {
	outer := c.container(x)
	return outer != nil && (isReference(c.TypesInfo.TypeOf(outer)) || c.isIndirect(outer))
}

func isReference(t types.Type) bool {
	return t != nil && mayBe(t, func(t types.Type) bool {
		switch t.(type) {
		case *types.Pointer, *types.Map, *types.Slice:
			return true
		}
		return false
	})
}

func isGlobal(v *types.Var) bool { return v != nil && v.Pkg() != nil && v.Parent() == v.Pkg().Scope() }
