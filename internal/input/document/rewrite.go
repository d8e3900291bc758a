package document

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Rewritten returns the text of a document with overrides applied. Top-level keys that they do not change keep their
// formatting and comments.
func Rewritten(name, text string, sets []string) (string, error) {
	old, problems := Parse(name, []byte(text))
	if old == nil || len(problems) > 0 {
		return "", problems.Sorted()
	}
	root := old.Clone()
	problems = Apply(root, sets)
	if len(problems) > 0 {
		return "", problems.Sorted()
	}
	root.Prune()
	return replaced(name, old, root), nil
}

// Replaced is like [Rewritten], but takes the new document in place of the overrides.
func Replaced(name, text string, root *Value) (string, error) {
	old, problems := Parse(name, []byte(text))
	if old == nil || len(problems) > 0 {
		return "", problems.Sorted()
	}
	return replaced(name, old, root), nil
}

func replaced(name string, old, root *Value) string {
	head, typed := "", map[string]string{}
	if len(old.Keys) > 0 {
		head, typed = typedKeys(old, strings.TrimRight(strings.Join(old.Src.Lines, "\n"), "\n")+"\n", 1)
	}
	nested, kept, anew := head, head, ""
	for _, k := range root.Keys {
		was := old.Key(k.Name)
		anew += k.block()
		if was != nil && was.Value.Flow() == k.Value.Flow() {
			kept += typed[k.Name]
		} else {
			kept += k.block()
		}
		nested += cmp.Or(k.retyped(was, typed[k.Name]), k.block())
	}
	for _, text := range []string{nested, kept} {
		if again, problems := Parse(name, []byte(text)); len(problems) == 0 && again.Flow() == root.Flow() {
			return text
		}
	}
	return anew // the text was JSON, or one key referred to another
}

// retyped returns the lines of a key, with the comments of all parts that are as they were. Those of an imported scenario say what
// is assumed. It returns "" if the key is new, or if it has changed and is no mapping in block style.
func (k *Key) retyped(was *Key, lines string) string {
	switch {
	case was == nil:
		return ""
	case was.Value.Flow() == k.Value.Flow():
		return lines
	case len(was.Value.Keys) == 0 || len(k.Value.Keys) == 0 || was.Value.Keys[0].Line <= was.Line || !strings.Contains(lines, "#"):
		return ""
	}
	text, typed := typedKeys(was.Value, lines, was.Line)
	indent := strings.Repeat(" ", max(was.Value.Keys[0].Column-1, 0))
	for _, part := range k.Value.Keys {
		anew := indent + part.spelled() + ": " + part.Value.Typable() + "\n"
		text += cmp.Or(part.retyped(was.Value.Key(part.Name), typed[part.Name]), anew)
	}
	return text
}

// typedKeys splits the text of a mapping, which begins at a given line, into the lines before its first key and the lines of
// each key.
func typedKeys(v *Value, text string, firstLine int) (head string, typed map[string]string) {
	typed = map[string]string{}
	lines := slices.Collect(strings.Lines(text))
	for _, k := range slices.Backward(v.Keys) {
		first := min(max(k.Line-firstLine, 0), len(lines))
		lines, typed[k.Name] = lines[:first], strings.Join(lines[first:], "")
	}
	return strings.Join(lines, ""), typed
}

// block formats a top-level key in block style, with one line per item or subkey.
func (k *Key) block() string {
	text := k.spelled() + ":"
	for _, item := range k.Value.Items {
		text += "\n  - " + item.Typable()
	}
	for _, part := range k.Value.Keys {
		text += "\n  " + part.spelled() + ":" + part.Value.indented()
	}
	if len(k.Value.Items)+len(k.Value.Keys) == 0 {
		text += " " + k.Value.Typable()
	}
	return text + "\n"
}

// wholeLines matches a text of several lines that a literal block can hold as it is, such as a table.
var wholeLines = regexp.MustCompile(`^(?:[!-~](?:[ -~]*[!-~])?\n){2,}$`)

// indented formats the value of a subkey. The cases of a factor get one line each, and so do the lines of a text.
func (v *Value) indented() string {
	if v.Shape == Text && wholeLines.MatchString(v.Raw) {
		return " |\n    " + strings.ReplaceAll(strings.TrimSuffix(v.Raw, "\n"), "\n", "\n    ")
	}
	cases := v.Get("cases")
	if cases == nil || len(v.Keys) > 1 || len(cases.Keys) == 0 {
		return " " + v.Typable()
	}
	text := "\n    cases:"
	for _, k := range cases.Keys {
		text += "\n      " + k.spelled() + ": " + k.Value.Typable()
	}
	return text
}

// Typable is like Flow, without the quotes that a person would not type.
func (v *Value) Typable() string {
	return v.flow(func(text *Value) bool {
		return !text.quoted && text.Raw != "" && !strings.ContainsAny(text.Raw, ",:#[]{}\"'\\\n&*!|>@`?")
	})
}
