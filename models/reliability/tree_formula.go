package reliability

import (
	"fmt"
	"strconv"
)

// happens is an event in a fault tree. It is either constant, or occurs when its block is down.
type happens struct {
	always bool
	not    *node // the block that works unless the event occurs; nil for a constant event
}

func isReference(name string) bool {
	return name == "gate" || name == "basic-event" || name == "house-event" || name == "event"
}

// gate returns the event of a gate.
func (r *treeReader) gate(d *definition) *happens {
	switch d.state {
	case found:
		return r.made[d]
	case looking:
		r.wrong(d.element.at, fmt.Sprintf("define-gate %q", r.events.callable(d)), "a tree: this gate depends on itself")
		return &happens{}
	}
	d.state = looking
	r.gates++
	h := r.only(d, r.formula)
	d.state = found
	r.made[d] = h
	return h
}

// only reads the single formula of a definition.
func (r *treeReader) only(d *definition, read func(*definition, *element) *happens) *happens {
	content := d.element.content()
	if len(content) != 1 {
		r.wrong(d.element.at, fmt.Sprintf("%s with %d formulas", d.element.named(), len(content)), "one")
		return &happens{}
	}
	return read(d, content[0])
}

// formula returns the event of a formula in a definition.
func (r *treeReader) formula(d *definition, e *element) *happens {
	r.depth++
	if r.depth > maxDepth {
		r.depth--
		r.wrong(e.at, e.named(), fmt.Sprintf("gates and formulas nested at most %d deep", maxDepth))
		return &happens{}
	}
	defer func() { r.depth-- }()
	if isReference(e.name) {
		return r.reference(d, e)
	}
	if e.name == "constant" {
		return r.constant(e)
	}
	arguments, ok := map[string][2]int{"and": {1, maxBlocks}, "or": {1, maxBlocks}, "not": {1, 1}, "nand": {1, maxBlocks}, "nor": {1, maxBlocks}, "xor": {2, maxBlocks},
		"iff": {2, 2}, "imply": {2, 2}, "atleast": {1, maxBlocks}, "cardinality": {1, maxBlocks}}[e.name]
	if !ok {
		r.wrong(e.at, e.named(), "a formula: and, or, not, nand, nor, xor, iff, imply, atleast, cardinality, constant, gate, basic-event, house-event or event")
		return &happens{}
	}
	content := e.content()
	if n := len(content); n < arguments[0] || n > arguments[1] {
		want := strconv.Itoa(arguments[0])
		if arguments[1] > arguments[0] {
			want = "at least " + want
		}
		r.wrong(e.at, fmt.Sprintf("%s of %d formulas", e.name, n), want)
		return &happens{}
	}
	kids := make([]*happens, len(content))
	for i, k := range content {
		kids[i] = r.formula(d, k)
	}
	n := len(kids)
	switch e.name {
	case "and":
		return atLeast(n, kids)
	case "nand":
		return not(atLeast(n, kids))
	case "or":
		return atLeast(1, kids)
	case "nor":
		return not(atLeast(1, kids))
	case "not":
		return not(kids[0])
	case "xor":
		return odd(kids)
	case "iff":
		return not(odd(kids))
	case "imply":
		return atLeast(1, []*happens{not(kids[0]), kids[1]})
	case "atleast":
		return atLeast(r.number(e, "min", 0, n), kids)
	}
	before := len(r.problems)
	low, high := r.number(e, "min", 0, n), r.number(e, "max", 0, n)
	if low > high && len(r.problems) == before {
		r.wrong(e.at, fmt.Sprintf("cardinality with min=%d and max=%d", low, high), "min at most max")
	}
	return atLeast(2, []*happens{atLeast(low, kids), not(atLeast(high+1, kids))})
}

// number reads an attribute that counts formulas.
func (r *treeReader) number(e *element, name string, low, high int) int {
	n, err := strconv.Atoi(e.attribute[name])
	if err != nil || n < low || n > high {
		r.wrong(e.at, fmt.Sprintf("%s of %d formulas with %s=%q", e.name, high, name, short(e.attribute[name])), fmt.Sprintf("%d to %d", low, high))
		return low
	}
	return n
}

func (r *treeReader) constant(e *element) *happens {
	switch e.attribute["value"] {
	case "true":
		return &happens{always: true}
	case "false":
		return &happens{}
	}
	r.wrong(e.at, fmt.Sprintf("%s %q", e.name, short(e.attribute["value"])), `value="true" or value="false"`)
	return &happens{}
}

// reference returns the event that an element names.
func (r *treeReader) reference(d *definition, e *element) *happens {
	t := r.events.look(d.path, e.attribute["name"])
	if t == nil || e.name != "event" && e.name != t.kind {
		want := "the name of an event that is defined"
		if paths := r.events.paths(e.attribute["name"], e.name); t == nil && paths != "" {
			want = "its qualified name: " + paths
		} else if t != nil {
			want = fmt.Sprintf("%s: line %d defines it as that", t.kind, t.element.at.line)
		}
		r.wrong(e.at, e.named(), want)
		return &happens{}
	}
	if t.kind == "gate" {
		return r.gate(t)
	}
	if t.group != nil && r.made[t] == nil {
		r.expandGroup(t.group)
	}
	if h := r.made[t]; h != nil {
		return h
	}
	var h *happens
	switch {
	case t.kind == "house-event" && len(t.element.content()) == 0: // the format's default is false
		h = &happens{}
	case t.kind == "house-event":
		h = r.only(t, func(_ *definition, e *element) *happens { return r.constant(e) })
	default:
		h = &happens{not: &node{op: opPart, part: Part{Q: r.probability(t)}}}
	}
	r.made[t] = h
	return h
}

// not returns the negation of an event.
func not(h *happens) *happens {
	if h.not == nil {
		return &happens{always: !h.always}
	}
	return &happens{not: &node{op: opNot, kids: []*node{h.not}}}
}

// atLeast returns the event that at least k of n events occur. Its block works if at least n-k+1 of their blocks do.
func atLeast(k int, kids []*happens) *happens {
	var open []*node
	for _, h := range kids {
		if h.not != nil {
			open = append(open, h.not)
		} else if h.always {
			k--
		}
	}
	n := len(open)
	switch {
	case k <= 0:
		return &happens{always: true}
	case k > n:
		return &happens{}
	case n == 1:
		return &happens{not: open[0]}
	case k == 1:
		return &happens{not: &node{op: opSeries, kids: open}}
	case k == n:
		return &happens{not: &node{op: opParallel, kids: open}}
	}
	return &happens{not: &node{op: opKofN, need: n - k + 1, kids: open}}
}

// odd returns the event that an odd number of events occur. The number of working blocks is n minus that number.
func odd(kids []*happens) *happens {
	var open []*node
	flip := false
	for _, h := range kids {
		if h.not != nil {
			open = append(open, h.not)
		} else if h.always {
			flip = !flip
		}
	}
	if len(open) == 0 {
		return &happens{always: flip}
	}
	h := &happens{not: open[0]}
	if len(open) > 1 {
		h.not = &node{op: opXor, kids: open}
		flip = flip != (len(open)%2 == 0)
	}
	if flip {
		return not(h)
	}
	return h
}
