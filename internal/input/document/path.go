package document

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Step is one element of a path: a key or, if Name is "", a list item.
type Step struct {
	Name   string
	index  int    // the item's index; a negative one counts from the end
	Item   string // or the item's name
	More   more   // or a new item to append
	above  int    // the number of source lines before the step
	column int
	src    *Source
}

// more says whether a path step appends to a list, and if so whether it appends one item or several.
type more uint8

// Nothing means that a step appends nothing, and selects an existing value.
const (
	Nothing more = iota
	oneItem      // faults[]=x
	allOf        // faults+=x: appends x or, if x is a list, each of its items
)

const wantIndex = "an index, such as [1], [-1] (the last item) or [] (a new item), or an item's name"

// Steps parses a key as a path. Later problems with a step are reported at the key's position.
func (k *Key) Steps() ([]Step, *Problem) {
	steps, bad := SplitPath(k.Src, k.Name)
	for i := range steps {
		steps[i].above, steps[i].column = k.Line-1, steps[i].column+k.Column-1
	}
	return steps, bad
}

// SplitPath parses a path such as faults[1].at into steps.
func SplitPath(src *Source, path string) ([]Step, *Problem) {
	var steps []Step
	column := 1
	path, adds := strings.CutSuffix(path, "+")
	for left, further := path, true; further; {
		var part string
		part, left, further = CutPath(left, '.')
		if len(steps) == 1 && (steps[0].Name == "vary" || steps[0].Name == "full" || steps[0].Name == "swarm") { // the keys of these sections are paths themselves
			if adds {
				path += "+"
			}
			return append(steps, Step{Name: path[len(steps[0].Name)+1:], column: column, src: src}), nil
		}
		name, rest, _ := strings.Cut(part, "[")
		if !isWord(name) {
			p := src.at(1, column, "", strconv.Quote(Shorten(part, 40)), "a key, such as network.loss or faults[1].at")
			return nil, &p
		}
		steps = append(steps, Step{Name: name, column: column, src: src})
		at := column + len(name)
		for rest != "" {
			inside, more, closed := CutPath(rest, ']')
			s, ok := itemOf(inside)
			if !ok || !closed || more != "" && more[0] != '[' {
				p := src.at(1, at, "", strconv.Quote(Shorten("["+rest, 40)), wantIndex)
				return nil, &p
			}
			s.column, s.src = at, src
			steps = append(steps, s)
			at += utf8.RuneCountInString(inside) + 2
			rest = strings.TrimPrefix(more, "[")
		}
		column += utf8.RuneCountInString(part) + 1
	}
	if adds {
		steps = append(steps, Step{More: allOf, column: column - 1, src: src})
	}
	if len(steps) > maxDepth {
		p := src.at(1, 1, "", "a path of "+strconv.Itoa(len(steps))+" steps", "less")
		return nil, &p
	}
	return steps, nil
}

// CutPath is like strings.Cut, but skips quoted strings.
func CutPath(s string, at byte) (before, after string, found bool) {
	for i := 0; i < len(s); i++ {
		if s[i] == at {
			return s[:i], s[i+1:], true
		}
		if quoted, err := strconv.QuotedPrefix(s[i:]); s[i] == '"' && err == nil {
			i += len(quoted) - 1
		}
	}
	return s, "", false
}

// itemOf parses the text between brackets.
func itemOf(inside string) (Step, bool) {
	i, err := strconv.Atoi(inside)
	switch {
	case inside == "":
		return Step{More: oneItem}, true
	case err == nil:
		return Step{index: i}, true
	case isWord(inside):
		return Step{Item: inside}, true
	case inside[0] == '"':
		name, _ := strconv.Unquote(inside)
		return Step{Name: name}, name != ""
	}
	return Step{}, false
}

// Graft stores v at the path that the steps describe, starting from the root value passed as at. A renamed key can be
// reached by either name.
func Graft(at *Value, steps []Step, v *Value) *Problem {
	if last := len(steps) - 1; steps[last].More == allOf && v.Shape == Sequence {
		for _, item := range v.Items {
			one := slices.Clone(steps)
			one[last].More = oneItem
			if bad := Graft(at, one, item); bad != nil {
				return bad
			}
		}
		return nil
	}
	root, path := at, "$"
	for i, s := range steps {
		s.Name = root.spelledIn(at, path, s.Name)
		want := Mapping
		if s.Name == "" {
			want = Sequence
		} else {
			at.inFull(steps[:i])
		}
		if at.Shape == Null {
			at.Shape = want
		}
		if at.Shape != want {
			wanted := want.String()
			if at.Shape == Sequence {
				wanted += " (select a list item with brackets: [0])"
			}
			p := s.src.at(s.above+1, s.column, path, at.String()+" there", wanted)
			return &p
		}
		var bad *Problem
		if s, bad = at.settle(s, path); bad != nil {
			return bad
		}
		at = at.descend(s)
		path = s.extend(path)
	}
	*at = *v
	return nil
}

// inFull expands a short form inside a service so that it can take more keys. The call db becomes {to: db}, and the
// queue 100 becomes {limit: 100}.
func (v *Value) inFull(place []Step) {
	if len(place) < 3 || place[0].Name != "services" || v.Shape != Text && v.Shape != Number {
		return
	}
	key := "to"
	switch last := place[len(place)-1].Name; {
	case last == "queue":
		key = "limit"
	case last != "" && last != "checkpoint":
		return
	}
	short := *v
	only := &Key{Name: key, Value: &short, Src: v.Src, Line: v.Line, Column: v.Column}
	*v = Value{Shape: Mapping, Src: v.Src, Line: v.Line, Column: v.Column, Keys: []*Key{only}}
}

func (s Step) extend(path string) string {
	if s.Name == "" {
		return Element(path, s.index)
	}
	return Member(path, s.Name)
}

// settle resolves a path step that selects an item of the list v, such as [-1] or [name], to a non-negative index.
func (v *Value) settle(s Step, path string) (Step, *Problem) {
	if s.Name != "" {
		return s, nil
	}
	n := len(v.Items)
	bad := func(got, want string) (Step, *Problem) {
		p := s.src.at(s.above+1, s.column, path, got, want)
		return s, &p
	}
	switch {
	case s.More != Nothing:
		s.index, s.More = n, Nothing
	case s.Item != "":
		found := v.called(s.Item)
		if len(found) != 1 {
			got, want := strconv.Quote("["+s.Item+"]"), "an index, such as [1]"
			if len(found) > 1 {
				return bad(got+fmt.Sprintf(", which matches %d items", len(found)), fmt.Sprintf("the index of one of them, such as [%d] or [%d]", found[0], found[1]))
			}
			if names := v.names(); len(names) > 0 {
				want += ", or the name of an item: " + OneOf(s.Item, names)
			}
			return bad(got, want)
		}
		s.index, s.Item = found[0], ""
	case s.index < -n:
		return bad("index "+strconv.Itoa(s.index), "at least "+strconv.Itoa(-n)+": there "+thereAre(n))
	case s.index < 0:
		s.index += n
	case s.index > n:
		return bad("index "+strconv.Itoa(s.index), "at most "+strconv.Itoa(n)+", one after the last item: there "+thereAre(n))
	}
	return s, nil
}

func thereAre(n int) string {
	if n == 1 {
		return "is 1"
	}
	return "are " + strconv.Itoa(n)
}

// called returns the indexes of the list items whose "name" key matches or, failing that, whose "kind" or "to" key
// matches, or that have the name as a key. A string item is its own name.
func (v *Value) called(name string) []int {
	for _, key := range []string{"name", "kind", "to"} {
		var found []int
		for i, item := range v.Items {
			if at := item.Get(key); at != nil && at.Raw == name || item.Shape == Text && item.Raw == name {
				found = append(found, i)
			}
		}
		if len(found) > 0 {
			return found
		}
	}
	var found []int
	for i, item := range v.Items {
		if item.Key(name) != nil && item.Key("kind") == nil { // a fault such as {crash: leader}
			found = append(found, i)
		}
	}
	return found
}

// names returns the names by which a list's items can be selected.
func (v *Value) names() (names []string) {
	for _, item := range v.Items {
		name := item.Raw
		for _, key := range []string{"to", "kind", "name"} {
			if at := item.Get(key); at != nil {
				name = at.Raw
			}
		}
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// descend returns the value at a resolved step, and creates it if it does not exist.
func (v *Value) descend(s Step) *Value {
	empty := &Value{Src: s.src, Line: s.above + 1, Column: s.column}
	if s.Name != "" {
		k := v.Key(s.Name)
		if k == nil {
			k = &Key{Name: s.Name, Value: empty, Src: s.src, Line: s.above + 1, Column: s.column, grafted: true}
			v.Keys = append(v.Keys, k)
		}
		return k.Value
	}
	if s.index == len(v.Items) {
		v.Items = append(v.Items, empty)
	}
	return v.Items[s.index]
}

// CurrentNames returns a copy of a path in the scenario root, in which renamed keys have their current names.
func CurrentNames(root *Value, steps []Step) []Step {
	all, path := slices.Clone(steps), "$"
	for i, s := range all {
		all[i].Name = root.currentName(path, s.Name)
		path = all[i].extend(path)
	}
	return all
}

// Settled normalizes a path so that it can be compared with others. It resolves list selectors such as [-1] to indexes,
// as far as the path exists in the document, and gives renamed keys their current names. It also returns the first
// problem with a step.
func Settled(at *Value, steps []Step) ([]Step, *Problem) {
	all := CurrentNames(at, steps)
	for i, s := range all {
		if at == nil {
			at = &Value{Shape: Sequence} // an override would create this list
		}
		if s.Name != "" != (at.Shape == Mapping) || s.Name == "" && at.Shape != Sequence {
			break
		}
		s, bad := at.settle(s, "")
		if bad != nil {
			return all, bad
		}
		all[i] = s
		switch {
		case s.Name != "":
			at = at.Get(s.Name)
		case s.index < len(at.Items):
			at = at.Items[s.index]
		default:
			return all, nil
		}
	}
	return all, nil
}
