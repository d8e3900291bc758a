package main

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// An api maps each way in which a program can use a package to the type of that use.
type api struct {
	names names
	// needed holds the uses that a later version must also support.
	needed map[string]string
	// offered holds the uses that follow from the needed ones, or that are not guaranteed.
	offered map[string]string
}

// changes returns the uses that the old API (was) needs and that are missing or different in the new API (is), sorted
// by name.
func changes(was, is *api) []string {
	var list []string
	for _, use := range slices.Sorted(maps.Keys(was.needed)) {
		now, ok := is.needed[use]
		if !ok {
			now, ok = is.offered[use]
		}
		if !ok {
			now = "gone"
		}
		if before := was.needed[use]; now != before {
			list = append(list, fmt.Sprintf("%s: was %s, now %s", use, before, now))
		}
	}
	return list
}

// describe returns the API of p, naming its types according to n.
func describe(p *types.Package, n map[*types.TypeName]string) *api {
	a := &api{names: names{p, n}, needed: map[string]string{}, offered: map[string]string{}}
	for _, name := range p.Scope().Names() {
		o := p.Scope().Lookup(name)
		if !o.Exported() {
			continue
		}
		switch o := o.(type) {
		case *types.Const:
			a.needed[name] = "const " + a.names.text(o.Type())
			if !free(name) {
				a.needed[name] += " " + o.Val().ExactString()
			}
		case *types.Var:
			a.needed[name] = "var " + a.names.text(o.Type())
		case *types.Func:
			a.needed[name] = a.names.text(o.Type())
		case *types.TypeName:
			a.describeType(name, o)
		}
	}
	return a
}

// free reports whether a constant's value may change between versions. That is true of the version itself and of
// limits.
func free(name string) bool { return name == "Version" || strings.HasPrefix(name, "Max") }

func (a *api) describeType(name string, o *types.TypeName) {
	t, ok := types.Unalias(o.Type()).(*types.Named)
	if !ok || a.names.of(t.Obj()) != name {
		a.needed[name] = "type = " + a.names.text(o.Type())
		return
	}
	a.needed[name] = "type" + a.names.params(t.TypeParams()) + " "
	switch u := t.Underlying().(type) {
	case *types.Struct:
		a.needed[name] += "struct"
		a.describeFields(name, t, u)
	case *types.Interface:
		a.needed[name] += "interface"
		a.describeInterface(name, u)
		return
	default:
		a.needed[name] += a.names.text(u)
	}
	values := types.NewMethodSet(t)
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if !m.Obj().Exported() {
			continue
		}
		onValue, onPointer := name+"."+m.Obj().Name(), "(*"+name+")."+m.Obj().Name()
		if values.Lookup(m.Obj().Pkg(), m.Obj().Name()) == nil {
			a.needed[onPointer] = a.names.text(m.Type())
			continue
		}
		a.needed[onValue] = a.names.text(m.Type())
		a.offered[onPointer] = a.needed[onValue]
	}
}

// describeFields records T{F} for each field of T itself, which a literal can set, and T.F for each promoted field.
func (a *api) describeFields(name string, t types.Type, s *types.Struct) {
	for f := range s.Fields() {
		if f.Exported() {
			a.needed[name+"{"+f.Name()+"}"] = a.names.text(f.Type())
			a.offered[name+"."+f.Name()] = a.names.text(f.Type())
		}
	}
	for _, f := range slices.Sorted(maps.Keys(embedded(s, map[types.Type]bool{}))) {
		// Shadowed and ambiguous fields are not found here.
		o, index, _ := types.LookupFieldOrMethod(t, true, nil, f)
		if v, ok := o.(*types.Var); ok && len(index) > 1 {
			a.needed[name+"."+f] = a.names.text(v.Type())
		}
	}
	if types.Comparable(s) {
		a.needed[name+" == "+name] = "comparable"
	} else {
		a.offered[name+" == "+name] = "not comparable"
	}
}

// embedded returns the names of the exported fields of everything that s embeds.
func embedded(s *types.Struct, seen map[types.Type]bool) map[string]bool {
	found := map[string]bool{}
	for f := range s.Fields() {
		t := types.Unalias(f.Type())
		if p, ok := t.(*types.Pointer); ok {
			t = types.Unalias(p.Elem())
		}
		in, ok := t.Underlying().(*types.Struct)
		if !f.Embedded() || !ok || seen[t] {
			continue
		}
		seen[t] = true
		for g := range in.Fields() {
			if g.Exported() {
				found[g.Name()] = true
			}
		}
		maps.Copy(found, embedded(in, seen))
	}
	return found
}

// describeInterface records each method, for callers, and the whole method set, for implementers. An interface with
// unexported methods has no outside implementers.
func (a *api) describeInterface(name string, t *types.Interface) {
	var all []string
	closed := false
	for m := range t.Methods() {
		if !m.Exported() {
			closed = true
			continue
		}
		a.needed[name+"."+m.Name()] = a.names.text(m.Type())
		all = append(all, m.Name())
	}
	all = append(all, a.names.terms(t)...)
	if closed {
		a.offered["all of "+name] = strings.Join(append(all, "what is not exported"), ", ")
	} else {
		a.needed["all of "+name] = strings.Join(all, ", ")
	}
}
