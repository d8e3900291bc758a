package formula

import (
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm/runtime"

	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

func init() {
	functions := queueingFunctions()
	maps.Copy(functions, binomialFunctions())
	document.Speak(document.Language{Parse: parse, Compute: compute, Available: available, Functions: functions})
}

func parse(text string) (names []string, members [][]string, at int, err error) {
	tree, err := parser.Parse(text)
	if err != nil {
		at, err = placed(err)
		return nil, nil, at, err
	}
	u := &uses{}
	ast.Walk(&tree.Node, u)
	return u.names, u.members, 0, nil
}

func compute(text string, names map[string]any) (any, error) {
	program, err := expr.Compile(text, expr.Env(names), expr.DisableBuiltin("now"), expr.Function(multiplyName, multiply), expr.Patch(checkedProducts{}))
	if err != nil {
		_, err = placed(err)
		return nil, err
	}
	got, err := expr.Run(program, names)
	if err != nil {
		_, err = placed(err)
	}
	return got, err
}

// multiplyName is no identifier, so it hides no name of a scenario.
const multiplyName = "*"

// checkedProducts makes a formula multiply with [multiply].
type checkedProducts struct{}

func (checkedProducts) Visit(node *ast.Node) {
	if product, ok := (*node).(*ast.BinaryNode); ok && product.Operator == "*" {
		ast.Patch(node, &ast.CallNode{Callee: &ast.IdentifierNode{Value: multiplyName}, Arguments: []ast.Node{product.Left, product.Right}})
	}
}

// multiply keeps a product of integers whole, since an index needs that, unless it could overflow.
func multiply(factors ...any) (any, error) {
	a, b := factors[0], factors[1]
	if exact := runtime.ToFloat64(a) * runtime.ToFloat64(b); math.Abs(exact) >= 1<<53 {
		return exact, nil
	}
	return runtime.Multiply(a, b), nil
}

func available(diagram string) float64 {
	d, err := reliability.Parse(diagram)
	if err != nil {
		return math.NaN()
	}
	e, err := d.Evaluate()
	if err != nil {
		return math.NaN()
	}
	return e.Availability
}

// placed returns a one-line version of err and the offset in the formula at which it occurred. The offset is negative
// if it is unknown.
func placed(err error) (at int, line error) {
	var e *file.Error
	if !errors.As(err, &e) {
		return -1, err
	}
	return e.From, errors.New(e.Message)
}

// uses lists what a formula refers to: names, and paths into the scenario such as params.retry.
type uses struct {
	names   []string
	members [][]string
}

// Visit records the names and paths in one node of the formula.
func (u *uses) Visit(n *ast.Node) {
	switch node := (*n).(type) {
	case *ast.IdentifierNode:
		if !slices.Contains(u.names, node.Value) {
			u.names = append(u.names, node.Value)
		}
	case *ast.MemberNode:
		if path := memberPath(node); path != nil {
			u.members = append(u.members, path)
		}
	}
}

// memberPath returns the path that n refers to, or nil if n does not consist only of names.
func memberPath(n ast.Node) []string {
	switch n := n.(type) {
	case *ast.IdentifierNode:
		return []string{n.Value}
	case *ast.MemberNode:
		last, ok := n.Property.(*ast.StringNode)
		if path := memberPath(n.Node); ok && path != nil {
			return append(path, last.Value)
		}
	}
	return nil
}
