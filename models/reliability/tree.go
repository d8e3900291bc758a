package reliability

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// TreeFile is a file in the Open-PSA Model Exchange Format. Text is UTF-8, regardless of its XML declaration.
type TreeFile struct{ Name, Text string }

// TreeOptions configures [ParseTree].
type TreeOptions struct {
	Top     string  // name of the top event; if empty, the one gate that no other gate uses
	Mission float64 // system-mission-time in hours; 0 if unknown
	// Includer opens included files. If it is nil, a file can include only the other files that are passed with it.
	Includer Includer
}

// FaultTree is a fault tree converted to a diagram. Its components are the basic events, and it works unless the top
// event occurs.
type FaultTree struct {
	*Diagram
	Top   string
	Gates int  // number of define-gate elements that the top event uses
	Timed bool // some probability depends on the mission time
}

// TreeError describes one problem in the text of a fault tree.
type TreeError struct {
	File         string
	Line, Column int // 1-based; columns count bytes
	Got, Want    string
}

func (e *TreeError) Error() string {
	return fmt.Sprintf("reliability: %s, line %d, column %d: got %s, want %s", e.File, e.Line, e.Column, e.Got, e.Want)
}

// TopError is returned if the top event is ambiguous, because several gates are not used by any other.
type TopError struct{ Tops []string }

func (e *TopError) Error() string {
	const limit = 5
	list := strings.Join(e.Tops[:min(limit, len(e.Tops))], ", ")
	if more := len(e.Tops) - limit; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("reliability: fault tree: got %d gates that no other gate uses (%s), want one, or the name of the top event", len(e.Tops), list)
}

// ParseTree reads fault trees in the Open-PSA Model Exchange Format 2 (Epstein and Rauzy 2007) from one or more files.
// It reads the definitions of fault trees, components, gates, basic events, house events and parameters.
//
// Supported formulas, nested to any depth: gate, basic-event, house-event, event, constant, and, or, not, nand, nor,
// xor (an odd number), iff, imply, atleast and cardinality. Supported expressions: float, int, parameter,
// system-mission-time, arithmetic, exponential, GLM, Weibull, and periodic-test with 4 arguments. A deviate is replaced
// by its mean.
//
// A name is looked up in the component that uses it, then in the enclosing components, then among all public names. A
// path such as tree.component.name also works.
//
// Common-cause groups (beta-factor, MGL, alpha-factor, phi-factor) are expanded into one event for each set of members
// that can fail together, with the formulas that SCRAM uses. XInclude is supported for relative paths, with an optional
// xpointer(/path/*) and fallback.
//
// Event trees, labels and attributes are skipped. Any other element that could change the result, such as a
// substitution, is an error. Errors are *TreeError values, joined in text order.
func ParseTree(files []TreeFile, o TreeOptions) (*FaultTree, error) {
	r := &treeReader{options: o, events: namespace{}, parameters: namespace{}, values: map[*definition]float64{}, made: map[*definition]*happens{}}
	r.opened = map[reference]int{}
	for _, root := range r.documents(files) {
		r.define(root)
	}
	for _, g := range r.groups.all {
		r.enterMembers(&causeGroup{definition: g})
	}
	var t *FaultTree
	if len(r.problems) == 0 {
		var err error
		if t, err = r.tree(); err != nil {
			return nil, err
		}
	}
	if len(r.problems) > 0 {
		return nil, r.joined()
	}
	return t, nil
}

// treeReader turns elements into a fault tree.
type treeReader struct {
	options    TreeOptions
	problems   []*treeProblem
	events     namespace // gates, basic and house events
	parameters namespace
	groups     namespace // common-cause groups
	sources    []treeSource
	opened     map[reference]int // indexes of sources
	bytes      int               // total size of the sources
	copied     int               // number of included elements
	order      []*definition     // all gates, in text order
	values     map[*definition]float64
	made       map[*definition]*happens
	timed      bool
	unitOfTime string // "hours" or "years", once an expression has named it
	gates      int
	depth      int
}

type treeProblem struct {
	at        place
	got, want string
}

// wrong reports a problem with an element.
func (r *treeReader) wrong(at place, got, want string) {
	if len(r.problems) < maxErrors {
		r.problems = append(r.problems, &treeProblem{at, got, want})
	}
}

// joined returns the problems in text order, without duplicates.
func (r *treeReader) joined() error {
	slices.SortStableFunc(r.problems, func(a, b *treeProblem) int { return a.at.compare(b.at) })
	var errs []error
	for i, p := range r.problems {
		if i == 0 || *p != *r.problems[i-1] {
			errs = append(errs, &TreeError{r.sources[p.at.file].Name, p.at.line, p.at.column, p.got, p.want})
		}
	}
	if len(errs) == 1 {
		return errs[0]
	}
	return errors.Join(errs...)
}

// tree builds the diagram of the top event.
func (r *treeReader) tree() (*FaultTree, error) {
	top, err := r.top()
	if err != nil || top == nil {
		return nil, err
	}
	h := r.gate(top)
	if len(r.problems) > 0 {
		return nil, nil
	}
	root := h.not
	if root == nil {
		root = &node{op: opPart, part: Part{Name: top.name}, name: top.name}
		if h.always {
			root.part.Q = 1
		}
	}
	r.nameNodes()
	d := newDiagram(root)
	return &FaultTree{Diagram: d, Top: r.events.callable(top), Gates: r.gates, Timed: r.timed}, d.err
}

// top returns the top event.
func (r *treeReader) top() (*definition, error) {
	if name := r.options.Top; name != "" {
		if d := r.events.look(nil, name); d != nil && d.kind == "gate" {
			return d, nil
		}
		want := "the name of a gate"
		if paths := r.events.paths(name, "gate"); paths != "" {
			want = "its qualified name: " + paths
		}
		return nil, fmt.Errorf("reliability: fault tree: top event is %q, want %s", short(name), want)
	}
	needed := map[*definition]bool{}
	for _, d := range r.order {
		d.element.walk(func(e *element) {
			if n := r.events.look(d.path, e.attribute["name"]); n != nil && isReference(e.name) {
				needed[n] = true
			}
		})
	}
	var tops []*definition
	var names []string
	for _, d := range r.order {
		if !needed[d] {
			tops, names = append(tops, d), append(names, r.events.callable(d))
		}
	}
	switch {
	case len(r.order) == 0:
		r.wrong(place{line: 1, column: 1}, "no define-gate", "a fault tree")
		return nil, nil
	case len(tops) == 0:
		return r.order[0], nil // the gates form a cycle, which is reported later
	case len(tops) > 1:
		return nil, &TopError{names}
	}
	return tops[0], nil
}

// nameNodes names gates and events, using the qualified name if the short one is ambiguous.
func (r *treeReader) nameNodes() {
	taken, uses := map[string]bool{}, map[string]int{}
	for _, d := range r.events.all {
		if r.made[d] != nil {
			uses[d.name]++
		}
	}
	for _, d := range r.events.all {
		h := r.made[d]
		if h == nil || h.not == nil || h.not.name != "" || (d.kind == "gate" || d.group != nil) && h.not.op == opPart {
			continue
		}
		name := d.name
		if uses[name] > 1 {
			name = d.qualified()
		}
		for taken[name] {
			name += "'"
		}
		taken[name] = true
		h.not.name, h.not.part.Name = name, name
	}
}
