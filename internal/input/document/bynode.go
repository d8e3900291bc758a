package document

import (
	"slices"

	"github.com/invopop/jsonschema"

	"lightcone/models/dist"
)

// nodeList is the distribution of the values in a list that has one for each node.
type nodeList struct {
	dist.Empirical
	byNode []float64
}

// byNodeSchemas returns the forms of a distribution that can also be a list with a value for each node.
func byNodeSchemas() []*jsonschema.Schema {
	one := []*jsonschema.Schema{{Type: "string"}, zeroSchema()}
	return append(slices.Clip(one), &jsonschema.Schema{Type: "array", Items: &jsonschema.Schema{AnyOf: one}})
}

// setByNode parses a list of constants in the given unit.
func (l *Law) setByNode(v *Value, unit dist.Unit, want string) *Complaint {
	var values []float64
	var first *Complaint
	for _, item := range slices.Backward(v.Items) {
		d, _ := Distribution(item, unit, want)
		constant, ok := d.(dist.Constant)
		if !ok {
			first = &Complaint{offset: -1, want: want, item: item, next: first}
		}
		values = append(values, constant.Value)
	}
	if first != nil {
		return first
	}
	slices.Reverse(values)
	all, err := dist.NewEmpirical(values)
	if err != nil {
		return Wrong("", want)
	}
	*l = Law{v.Typable(), &nodeList{all, values}}
	return nil
}

// distributionByNode is a Law in a field with the tag `list:"nodes"`, which can also be a list with the duration of each node.
type distributionByNode Law

func (l *distributionByNode) Set(v *Value) *Complaint {
	if c := (*Law)(l).setByNode(v, dist.Durations, "a duration for each node, such as [1ms, 1ms, 20ms]"); c != nil {
		return c
	}
	if l.Dist.Quantile(0) < 0 {
		return Wrong("a negative duration", "at least 0s for each node")
	}
	return nil
}

// ByNode returns the rate error of each node in ppm if they were written as a list, and otherwise nil.
func (l *DriftLaw) ByNode() []float64 { return (*Law)(l).ByNode() }

// ByNode is like [Law.ByNode].
func (l *SignedLaw) ByNode() []float64 { return (*Law)(l).ByNode() }

// ByNode returns the duration of each node in ns if they were written as a list, and otherwise nil. l may be nil.
func (l *Law) ByNode() []float64 {
	if l == nil {
		return nil
	}
	if list, ok := l.Dist.(*nodeList); ok {
		return list.byNode
	}
	return nil
}
