package mutate

import (
	"go/ast"
	"go/token"
	"strings"
)

// withoutBugs returns the value of a condition if no bug is planted, and whether that decides it. A planted bug is selected
// by a variable or field named Bug, as in declare.Protocol.Bugs.
func withoutBugs(condition ast.Expr) (holds, isKnown bool) {
	switch e := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		holds, isKnown = withoutBugs(e.X)
		return isKnown && !holds, isKnown && e.Op == token.NOT
	case *ast.BinaryExpr:
		switch e.Op {
		case token.EQL, token.NEQ:
			isKnown = namesBug(e.X)
			return isKnown && isNoBug(e.Y) == (e.Op == token.EQL), isKnown
		case token.LAND, token.LOR:
			decisive := e.Op == token.LOR
			left, isLeftKnown := withoutBugs(e.X)
			right, isRightKnown := withoutBugs(e.Y)
			if isLeftKnown && left == decisive || isRightKnown && right == decisive {
				return decisive, true
			}
			isKnown = isLeftKnown && isRightKnown
			return isKnown && !decisive, isKnown
		}
	default:
		return false, namesBug(e)
	}
	return false, false
}

func namesBug(e ast.Expr) bool { return strings.EqualFold(lastName(e), "bug") }

// isNoBug reports whether a value stands for the correct protocol.
func isNoBug(e ast.Expr) bool {
	if literal, ok := e.(*ast.BasicLit); ok {
		return literal.Value == `""` || literal.Value == "0"
	}
	return strings.EqualFold(lastName(e), "noBug")
}

// lastName returns b for b and a.b, and "" for any other expression.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
