package document

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Apply applies "key=value" overrides to a document, in order. A key is a dotted path into mappings and lists, and
// missing parts of it are created. The value is YAML, and null removes the key. List items are selected like this:
//
//	faults[1].at=2s                  the second item
//	faults[-1].at=2s                 the last item
//	faults[left].at=2s               the item whose name, or else whose kind, is left
//	faults[]={kind: heal, at: 3s}    append one item
//	regions+=[tokyo, paris]          append several items
//	faults[0]=null                   remove an item
//
// A key that is not a plain word needs brackets and quotes: services["order db"].workers=2.
func Apply(root *Value, sets []string) (problems Problems) {
	for _, s := range sets {
		o, wrong := ParseOverride(s)
		problems = append(problems, wrong...)
		if o.Value == nil {
			continue
		}
		if bad := Graft(root, o.Steps, o.Value); bad != nil {
			problems = append(problems, *bad)
		}
	}
	return problems
}

// ParseOverride parses one "key=value" for Apply. The override's Value is nil if parsing failed.
func ParseOverride(s string) (Override, Problems) {
	src := &Source{SetFile, []string{s}}
	path, text, ok := CutPath(s, '=')
	if !ok {
		return Override{}, Problems{src.at(1, utf8.RuneCountInString(s)+1, "", "no =", "key=value, such as network.loss=0.1")}
	}
	steps, bad := SplitPath(src, path)
	if bad != nil {
		return Override{}, Problems{*bad}
	}
	v, problems := overriding(src, path, text)
	if v != nil {
		v.removes = v.Shape == Null
	}
	return Override{path, steps, v}, problems
}

// overriding parses the value of an override, with positions relative to the whole "key=value".
func overriding(src *Source, path, text string) (*Value, Problems) {
	shift := utf8.RuneCountInString(path) + 1
	if strings.TrimSpace(text) == "" {
		return nil, Problems{src.at(1, shift+1, "$."+path, "nothing", "a value; null removes the key")}
	}
	v, problems := Parse(SetFile, []byte(text))
	for i := range problems {
		p := &problems[i]
		p.Text, p.Path = src.Lines[0], "$."+path+strings.TrimPrefix(p.Path, "$")
		if p.Line == 1 {
			p.Column += shift
		}
	}
	if v != nil {
		v.move(src, shift)
	}
	return v, problems
}

// move assigns v to line 1 of another source, shifted right by the given number of columns.
func (v *Value) move(src *Source, by int) {
	v.Src, v.Line, v.Column = src, 1, v.Column+by
	for _, k := range v.Keys {
		k.Src, k.Line, k.Column = src, 1, k.Column+by
		k.Value.move(src, by)
	}
	for _, item := range v.Items {
		item.move(src, by)
	}
}

// Prune removes the keys and items that an override set to null. It keeps a null inside a named case of the vary
// section, since that null removes its key later, when the sweep applies the case.
func (v *Value) Prune() { v.prune(nil) }

func (v *Value) prune(path []string) {
	isCase := len(path) == 4 && path[0] == "vary" && path[2] == "cases"
	kept := v.Keys[:0]
	for _, k := range v.Keys {
		if k.Value.Shape == Null && k.Value.Src.File == SetFile && (k.Value.removes || !isCase) {
			continue
		}
		k.Value.prune(append(path, k.Name))
		kept = append(kept, k)
	}
	v.Keys = kept
	v.Items = slices.DeleteFunc(v.Items, func(item *Value) bool { return item.Shape == Null && item.removes })
	for _, item := range v.Items {
		item.Prune()
	}
}

// Given returns the value at a dotted path such as network.loss. It returns nil if the value is absent or zero, such as
// false, 0s or an empty list.
func (v *Value) Given(path string) *Value {
	v = v.At(path)
	if v == nil {
		return nil
	}
	empty := v.Shape == Null
	switch v.Shape {
	case Sequence:
		empty = len(v.Items) == 0
	case Text, Number, Boolean:
		q, figure := QuantityOf(v)
		empty = v.Raw == "" || v.Raw == "false" || figure && q.Value == 0
	}
	if empty {
		return nil
	}
	return v
}

// At returns the value at a dotted path, also if it is zero. It returns nil if v is nil or lacks the key.
func (v *Value) At(path string) *Value {
	for key := range strings.SplitSeq(path, ".") {
		if v != nil {
			v = v.Get(key)
		}
	}
	return v
}
