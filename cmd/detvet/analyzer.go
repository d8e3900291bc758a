package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// Analyzer reports constructs that break determinism.
var Analyzer = &analysis.Analyzer{
	Name: "determinism",
	Doc:  "report constructs that make two runs of one seed differ",
	Run:  run,
}

// bannedImports maps each package that simulated code must not import to the reason.
var bannedImports = map[string]string{
	"sync":         "a simulation is single-threaded",
	"sync/atomic":  "a simulation is single-threaded",
	"math/rand":    "draw from sim.Rand",
	"math/rand/v2": "draw from sim.Rand",
	"crypto/rand":  "draw from sim.Rand",
	"context":      "a simulation is single-threaded and uses virtual time",
	"hash/maphash": "its seed differs from run to run",
	"math/cmplx":   "its last bit differs between platforms",
	"net":          "a run must depend only on its scenario and seed",
	"os":           "a run must depend only on its scenario and seed",
	"os/exec":      "a run must depend only on its scenario and seed",
	"runtime":      "a run must depend only on its scenario and seed",
	"syscall":      "a run must depend only on its scenario and seed",
	"unsafe":       "addresses differ from run to run",
}

// bannedTime are the functions of package time that read or wait for the wall clock.
var bannedTime = set("Now Since Until Sleep After AfterFunc Tick NewTimer NewTicker")

// exactMath are the functions of package math that give the same bits on every platform.
var exactMath = set(`Abs Ceil Copysign FMA Float32bits Float32frombits Float64bits Float64frombits Floor Frexp Inf IsInf
	IsNaN Ldexp Max Min Mod Modf NaN Nextafter Round RoundToEven Signbit Sqrt Trunc`)

// unordered are the functions that expose map iteration order.
var unordered = map[string]map[string]bool{
	"maps":                  set("All Keys Values"),
	"golang.org/x/exp/maps": set("Keys Values"),
}

// unorderedMethods are the methods that expose it, by their full names.
var unorderedMethods = set("(reflect.Value).MapKeys (reflect.Value).MapRange")

// printing are the functions of package fmt that format their arguments.
var printing = set("Append Appendf Appendln Errorf Fprint Fprintf Fprintln Print Printf Println Sprint Sprintf Sprintln")

// unstable are sorts that leave equal elements in any order.
var unstable = map[string]map[string]bool{
	"sort":   set("Slice Sort"),
	"slices": set("SortFunc SortedFunc"),
}

func set(words string) map[string]bool {
	m := map[string]bool{}
	for _, w := range strings.Fields(words) {
		m[w] = true
	}
	return m
}

type checker struct {
	*analysis.Pass
	excused map[string]map[int]bool     // file, line
	aliases map[types.Object]*types.Var // the package-level variable that a local one refers to, at the point of the walk
	methods map[*types.Func]*ast.FuncDecl
}

func run(pass *analysis.Pass) (any, error) {
	c := &checker{pass, map[string]map[int]bool{}, map[types.Object]*types.Var{}, methodsOf(pass)}
	for _, f := range pass.Files {
		if strings.HasSuffix(pass.Fset.Position(f.Pos()).Filename, "_test.go") {
			continue
		}
		c.excuses(f)
		c.imports(f)
		var path []ast.Node
		ast.Inspect(f, func(n ast.Node) bool {
			if n == nil {
				path = path[:len(path)-1]
				return true
			}
			c.node(n, path)
			path = append(path, n)
			return true
		})
	}
	return nil, nil
}

// excuses records the lines that each //det:ok comment covers: its own and the next.
func (c *checker) excuses(f *ast.File) {
	for _, g := range f.Comments {
		for _, m := range g.List {
			if strings.HasPrefix(m.Text, "//det:ok ") {
				p := c.Fset.Position(m.Pos())
				if c.excused[p.Filename] == nil {
					c.excused[p.Filename] = map[int]bool{}
				}
				c.excused[p.Filename][p.Line], c.excused[p.Filename][p.Line+1] = true, true
			}
		}
	}
}

func (c *checker) report(at token.Pos, what, instead string) {
	p := c.Fset.Position(at)
	if !c.excused[p.Filename][p.Line] {
		c.Reportf(at, "%s: %s", what, instead)
	}
}

func (c *checker) imports(f *ast.File) {
	for _, i := range f.Imports {
		path, _ := strconv.Unquote(i.Path.Value)
		if why, ok := bannedImports[path]; ok {
			c.report(i.Pos(), "import of "+path, why)
		}
	}
}

func (c *checker) node(n ast.Node, parents []ast.Node) {
	switch n := n.(type) {
	case *ast.GoStmt:
		c.report(n.Pos(), "go statement", "a simulation is single-threaded")
	case *ast.SelectStmt:
		c.report(n.Pos(), "select statement", "a simulation is single-threaded")
	case *ast.ChanType:
		c.report(n.Pos(), "channel", "a simulation is single-threaded")
	case *ast.RangeStmt:
		if isMap(c.TypesInfo.TypeOf(n.X)) {
			c.report(n.Pos(), "range over a map", "the order differs from run to run: sort the keys, or add //det:ok with a reason")
		}
	case *ast.SelectorExpr:
		c.function(n, parents)
	case *ast.CallExpr:
		c.call(n)
	case *ast.BasicLit:
		if n.Kind == token.STRING && strings.Contains(n.Value, "%p") {
			c.report(n.Pos(), "%p", "addresses differ from run to run")
		}
	case *ast.BinaryExpr:
		c.product(n, parents)
	case *ast.AssignStmt:
		c.assign(n)
	}
	c.state(n)
}

// call reports the calls whose arguments make them expose map order or an address.
func (c *checker) call(n *ast.CallExpr) {
	fn, ok := typeutil.Callee(c.TypesInfo, n).(*types.Func)
	if !ok || fn.Pkg() == nil || len(n.Args) == 0 {
		return
	}
	switch name := fn.FullName(); {
	case (name == "maps.DeleteFunc" || name == "maps.EqualFunc") && hasEffect(n.Args[len(n.Args)-1]):
		c.report(n.Pos(), name+" with an effect", "the order differs from run to run: sort the keys, or add //det:ok with a reason")
	case fn.Pkg().Path() == "fmt" && printing[fn.Name()] && !slices.ContainsFunc(n.Args, c.excusesPointers):
		for _, arg := range n.Args[min(fn.Signature().Params().Len()-1, len(n.Args)):] {
			if printsAsAddress(c.TypesInfo.TypeOf(arg)) {
				c.report(arg.Pos(), "printing a pointer", "addresses differ from run to run")
			}
		}
	}
}

// hasEffect reports whether a function literal has a statement that may change something.
func hasEffect(literal ast.Expr) bool {
	for n := range ast.Preorder(literal) {
		switch n := n.(type) {
		case *ast.IncDecStmt, *ast.ExprStmt:
			return true
		case *ast.AssignStmt:
			if n.Tok != token.DEFINE {
				return true
			}
		}
	}
	return false
}

// excusesPointers reports whether x is a format with %T, which prints no address, or with %p, which has its own report.
func (c *checker) excusesPointers(x ast.Expr) bool {
	v := c.TypesInfo.Types[x].Value
	return v != nil && (strings.Contains(v.ExactString(), "%T") || strings.Contains(v.ExactString(), "%p"))
}

// printsAsAddress reports whether package fmt prints a value of type t as an address.
func printsAsAddress(t types.Type) bool {
	for _, name := range []string{"String", "Error", "Format"} {
		if types.NewMethodSet(t).Lookup(nil, name) != nil {
			return false
		}
	}
	switch t := t.Underlying().(type) {
	case *types.Signature:
		return true
	case *types.Pointer:
		switch t.Elem().Underlying().(type) {
		case *types.Basic, *types.Pointer:
			return true
		}
	}
	return false
}

func isMap(t types.Type) bool {
	return mayBe(t, func(t types.Type) bool {
		_, ok := t.(*types.Map)
		return ok
	})
}

// mayBe reports whether the underlying type of t matches or, for a type parameter, whether one that it allows does.
func mayBe(t types.Type, matches func(types.Type) bool) bool {
	switch t := t.Underlying().(type) {
	case *types.Interface: // the constraint of a type parameter
		return slices.ContainsFunc(slices.Collect(t.EmbeddedTypes()), func(t types.Type) bool { return mayBe(t, matches) })
	case *types.Union:
		return slices.ContainsFunc(slices.Collect(t.Terms()), func(term *types.Term) bool { return mayBe(term.Type(), matches) })
	default:
		return matches(t)
	}
}

// function reports any reference to a standard library function that simulated code must not call.
func (c *checker) function(n *ast.SelectorExpr, parents []ast.Node) {
	fn, ok := c.TypesInfo.Uses[n.Sel].(*types.Func)
	if ok && unorderedMethods[fn.FullName()] {
		c.report(n.Pos(), "reflect.Value."+fn.Name(), "the order differs from run to run: sort the keys, and add //det:ok with that reason")
	}
	if !ok || fn.Pkg() == nil || fn.Signature().Recv() != nil {
		return
	}
	path, name := fn.Pkg().Path(), fn.Name()
	switch {
	case path == "time" && bannedTime[name]:
		c.report(n.Pos(), "time."+name, "simulated code reads its time from Env")
	case path == "math" && !exactMath[name]:
		c.report(n.Pos(), "math."+name, "its last bit differs between platforms: use the function in models/dist")
	case unordered[path][name] && !c.sorted(parents):
		c.report(n.Pos(), "maps."+name, "the order differs from run to run: use slices.Sorted(maps.Keys(m)), or add //det:ok with a reason")
	case unstable[path][name]:
		c.report(n.Pos(), path+"."+name, "it leaves ties in any order: use a stable sort, or add //det:ok with the reason why there are no ties")
	case path == "reflect" && name == "Select":
		c.report(n.Pos(), "reflect.Select", "a simulation is single-threaded")
	}
}

// sorted reports whether the result of a call is passed directly to slices.Sorted.
func (c *checker) sorted(parents []ast.Node) bool {
	if len(parents) < 2 {
		return false
	}
	outer, ok := parents[len(parents)-2].(*ast.CallExpr)
	if !ok {
		return false
	}
	sel, ok := outer.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	fn, ok := c.TypesInfo.Uses[sel.Sel].(*types.Func)
	return ok && fn.FullName() == "slices.Sorted"
}

// product reports a floating-point product whose rounding is unspecified. The compiler may fuse it with a later
// addition, even through a variable or an inlined function, and round only once. An explicit conversion forces
// rounding. So does any use that cannot be an addition: another product, a quotient, a comparison, or a conversion to
// another type.
func (c *checker) product(m *ast.BinaryExpr, parents []ast.Node) {
	if m.Op != token.MUL || c.TypesInfo.Types[m].Value != nil || !c.float(m) {
		return
	}
	for i := len(parents) - 1; i >= 0; i-- {
		switch p := parents[i].(type) {
		case *ast.ParenExpr:
			continue
		case *ast.CallExpr:
			if c.TypesInfo.Types[p.Fun].IsType() {
				return
			}
		case *ast.BinaryExpr:
			if p.Op != token.ADD && p.Op != token.SUB {
				return
			}
		}
		break
	}
	c.report(m.Pos(), "x*y of floats", "some platforms fuse it with a later sum: write float64(x*y)")
}

func (c *checker) float(x ast.Expr) bool {
	t := c.TypesInfo.TypeOf(x)
	return t != nil && mayBe(t, func(t types.Type) bool {
		b, ok := t.(*types.Basic)
		return ok && b.Info()&(types.IsFloat|types.IsComplex) != 0
	})
}

func (c *checker) assign(n *ast.AssignStmt) {
	if n.Tok == token.MUL_ASSIGN && c.float(n.Lhs[0]) {
		c.report(n.Pos(), "x *= y of floats", "some platforms fuse it with a later sum: write x = float64(x*y)")
	}
}
