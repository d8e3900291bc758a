package main

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// names formats the types of a package.
type names struct {
	home *types.Package
	// released holds the full released name of each type that has moved since.
	released map[*types.TypeName]string
}

// correspondence maps each type that the new packages (is) export to its name in the old packages (was), wherever the
// type is now declared. Merging two types into one, or splitting one into two, counts as a change.
func correspondence(was, is []*types.Package) map[*types.TypeName]string {
	found, taken := map[*types.TypeName]string{}, map[string]bool{}
	for i, home := range was {
		for _, second := range []bool{false, true} { // aliases come second
			for _, name := range home.Scope().Names() {
				before, after := named(home, name), named(is[i], name)
				if before == nil || after == nil || second == (names{home: home}.of(before) == name) {
					continue
				}
				if _, ok := found[after]; !ok && !taken[full(before)] {
					found[after] = full(before)
					taken[full(before)] = true
				}
			}
		}
	}
	return found
}

// full returns the package-qualified name of a type.
func full(o *types.TypeName) string {
	if o.Pkg() == nil {
		return o.Name()
	}
	return o.Pkg().Path() + "." + o.Name()
}

// named returns the named type that p exports under name, or nil if there is none or the type is unnamed.
func named(p *types.Package, name string) *types.TypeName {
	o, ok := p.Scope().Lookup(name).(*types.TypeName)
	if !ok || !o.Exported() {
		return nil
	}
	t, ok := types.Unalias(o.Type()).(*types.Named)
	if !ok {
		return nil
	}
	return t.Obj()
}

func (n names) of(o *types.TypeName) string {
	name, ok := n.released[o]
	if !ok {
		name = full(o)
	}
	return strings.TrimPrefix(name, n.home.Path()+".")
}

// text formats t so that identical types give identical text. It omits parameter names and resolves aliases.
func (n names) text(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	case *types.Named:
		var args []string
		for a := range t.TypeArgs().Types() {
			args = append(args, n.text(a))
		}
		return n.of(t.Obj()) + bracketed(args)
	case *types.TypeParam:
		return fmt.Sprintf("$%d", t.Index())
	case *types.Pointer:
		return "*" + n.text(t.Elem())
	case *types.Slice:
		return "[]" + n.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), n.text(t.Elem()))
	case *types.Map:
		return "map[" + n.text(t.Key()) + "]" + n.text(t.Elem())
	case *types.Chan:
		return map[types.ChanDir]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + n.text(t.Elem())
	case *types.Signature:
		return "func" + n.signature(t)
	case *types.Struct:
		var fields []string
		for i := range t.NumFields() {
			f := t.Field(i).Name() + " " + n.text(t.Field(i).Type())
			if t.Field(i).Embedded() {
				f = "embedded " + f
			}
			if t.Tag(i) != "" {
				f += fmt.Sprintf(" %q", t.Tag(i))
			}
			fields = append(fields, f)
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		var parts []string
		for m := range t.Methods() {
			parts = append(parts, m.Name()+n.signature(m.Signature()))
		}
		return "interface{" + strings.Join(append(parts, n.terms(t)...), "; ") + "}"
	case *types.Union:
		var terms []string
		for u := range t.Terms() {
			terms = append(terms, map[bool]string{true: "~"}[u.Tilde()]+n.text(u.Type()))
		}
		slices.Sort(terms)
		return strings.Join(terms, "|")
	default:
		panic(fmt.Sprintf("moved: got a type %T, want one that is known", t))
	}
}

func (n names) signature(s *types.Signature) string {
	params, results := n.tuple(s.Params()), n.tuple(s.Results())
	if s.Variadic() {
		last := len(params) - 1
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	text := n.params(s.TypeParams()) + "(" + strings.Join(params, ", ") + ")"
	switch len(results) {
	case 0:
		return text
	case 1:
		return text + " " + results[0]
	}
	return text + " (" + strings.Join(results, ", ") + ")"
}

func (n names) tuple(t *types.Tuple) []string {
	var list []string
	for v := range t.Variables() {
		list = append(list, n.text(v.Type()))
	}
	return list
}

// params writes the constraints of type parameters.
func (n names) params(list *types.TypeParamList) string {
	var texts []string
	for p := range list.TypeParams() {
		texts = append(texts, n.text(p.Constraint()))
	}
	return bracketed(texts)
}

func bracketed(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// terms formats the type constraints of an interface, other than its methods.
func (n names) terms(t *types.Interface) []string {
	if t.NumEmbeddeds() == 0 && t.IsComparable() {
		return []string{"comparable"}
	}
	var list []string
	for e := range t.EmbeddedTypes() {
		if in, ok := e.Underlying().(*types.Interface); !ok {
			list = append(list, n.text(e))
		} else {
			list = append(list, n.terms(in)...)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
