// Package level reads and compares the levels of a sweep's factors.
package level

import (
	"slices"

	"lightcone/internal/input/document"
)

// Value parses a label: as a number if possible, and as text otherwise.
func Value(label string) *document.Value {
	v, problems := document.Parse(document.SetFile, []byte(label))
	if len(problems) == 0 && v != nil && v.Shape == document.Number {
		return v
	}
	return &document.Value{Shape: document.Text, Raw: label}
}

// Same reports whether two labels name the same level, as 0.1 and 10% do, or 1s and 1000ms.
func Same(a, b string) bool {
	if a == b {
		return true
	}
	x, isQuantity := document.QuantityOf(Value(a))
	y, isOtherQuantity := document.QuantityOf(Value(b))
	if !isQuantity || !isOtherQuantity {
		return false
	}
	const digits = 15 // converting a unit may change the last one
	fitsUnit := x.Unit == y.Unit || x.Value == 0
	return fitsUnit && document.Rounded(x.Value, digits) == document.Rounded(y.Value, digits)
}

// Index returns the position of a level among labels, or -1. It prefers the label that is written the same way.
func Index(labels []string, label string) int {
	if i := slices.Index(labels, label); i >= 0 {
		return i
	}
	return slices.IndexFunc(labels, func(other string) bool { return Same(other, label) })
}
