package document

import (
	"regexp"
	"strings"
)

// pathKey matches a path with a list item that is used as a key in a flow mapping, as in {faults[0].at: [1s, 2s]}. YAML
// requires quotes there, since a bracket starts a list.
var pathKey = regexp.MustCompile(`([{,]\s*)([A-Za-z][\w.-]*(?:\[[\w-]*\][\w.-]*)+\+?)(\s*:)`)

// Private-use characters replace the brackets of such a path during parsing. Each takes one column, so positions do not
// change.
var (
	mask   = strings.NewReplacer("[", "\ue0f0", "]", "\ue0f1")
	unmask = strings.NewReplacer("\ue0f0", "[", "\ue0f1", "]")
)

// maskPaths returns the document with the brackets in such keys masked, or nil if it has none.
func maskPaths(data []byte) []byte {
	if !pathKey.Match(data) {
		return nil
	}
	return pathKey.ReplaceAllFunc(data, func(key []byte) []byte { return []byte(mask.Replace(string(key))) })
}

// unmaskPaths restores the brackets.
func (v *Value) unmaskPaths() {
	if v == nil {
		return
	}
	v.Raw = unmask.Replace(v.Raw)
	for _, k := range v.Keys {
		k.Name = unmask.Replace(k.Name)
		k.Value.unmaskPaths()
	}
	for _, item := range v.Items {
		item.unmaskPaths()
	}
}
