package document

import (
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
	head, typed := typedKeys(old)
	kept, anew := head, ""
	for _, k := range root.Keys {
		was := old.Get(k.Name)
		anew += k.block()
		if was != nil && was.Flow() == k.Value.Flow() {
			kept += typed[k.Name]
		} else {
			kept += k.block()
		}
	}
	if again, problems := Parse(name, []byte(kept)); len(problems) == 0 && again.Flow() == root.Flow() {
		return kept
	}
	return anew // the text was JSON, or one key referred to another
}

// typedKeys splits the text of a mapping into the lines before its first key and the lines of each key.
func typedKeys(v *Value) (head string, typed map[string]string) {
	typed = map[string]string{}
	if len(v.Keys) == 0 {
		return "", typed
	}
	lines := slices.Collect(strings.Lines(strings.TrimRight(strings.Join(v.Src.Lines, "\n"), "\n") + "\n"))
	for _, k := range slices.Backward(v.Keys) {
		first := min(max(k.Line-1, 0), len(lines))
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
