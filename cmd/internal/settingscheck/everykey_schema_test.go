package settingscheck

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"
)

// A schemaNode is the part of a JSON schema from which the check of every key takes its keys and their values.
type schemaNode struct {
	Ref            string                 `json:"$ref"`
	Defs           map[string]*schemaNode `json:"$defs"`
	Properties     map[string]*schemaNode
	Items          *schemaNode
	AnyOf, OneOf   []*schemaNode
	Type, Default  any
	Enum, Examples []any
}

// UnmarshalJSON also accepts the schemas true and false, which have no keys.
func (n *schemaNode) UnmarshalJSON(data []byte) error {
	if data[0] != '{' {
		return nil
	}
	type plain schemaNode
	return json.Unmarshal(data, (*plain)(n))
}

type schemaKey struct {
	path string
	node *schemaNode
}

func sorted[V any](m map[string]V) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for _, key := range slices.Sorted(maps.Keys(m)) {
			if !yield(key, m[key]) {
				return
			}
		}
	}
}

// resolve returns the name of a node's type, and its alternatives. The receiver is the root of the schema.
func (root *schemaNode) resolve(n *schemaNode) (name string, options []*schemaNode) {
	if name, ok := strings.CutPrefix(n.Ref, "#/$defs/"); ok {
		target := *root.Defs[name]
		if n.Default != nil {
			target.Default = n.Default
		}
		_, options = root.resolve(&target)
		return name, options
	}
	alternatives := slices.Concat(n.AnyOf, n.OneOf)
	if n.Properties != nil || alternatives == nil {
		return "", []*schemaNode{n}
	}
	for _, a := range alternatives {
		inner, more := root.resolve(a)
		name = cmp.Or(name, inner)
		options = append(options, more...)
	}
	return name, options
}

// mapping returns the keys of a node that may be a mapping, or nil.
func (root *schemaNode) mapping(n *schemaNode) map[string]*schemaNode {
	_, options := root.resolve(n)
	for _, o := range options {
		if o.Properties != nil {
			return o.Properties
		}
	}
	return nil
}

// keys returns the keys at and below a path that have no keys of their own, and those that keyGroups has.
func (root *schemaNode) keys(n *schemaNode, path string) (found []schemaKey) {
	if n == nil { // a protocol without parameters
		return nil
	}
	name, options := root.resolve(n)
	var children map[string]*schemaNode
	if name != "Law" && name != "Fault" {
		children = root.mapping(n)
	}
	var item *schemaNode
	for _, o := range options {
		if item == nil && o.Items != nil && root.mapping(o.Items) != nil {
			item = o.Items
		}
	}
	if isLeaf := children == nil && item == nil; keyGroups[path] != "" || isLeaf && !strings.HasSuffix(path, "]") {
		found = append(found, schemaKey{path, n})
	}
	if slices.ContainsFunc(repeatedTypes, func(pattern string) bool { return matches(pattern, path) }) {
		return found
	}
	for key, child := range sorted(children) {
		found = append(found, root.keys(child, path+"."+key)...)
	}
	if children == nil && item != nil {
		found = append(found, root.keys(item, path+"[0]")...)
	}
	return found
}

// values returns the values to try for a key: the given choices, those of keyValues, and those that follow from its type.
func (root *schemaNode) values(k schemaKey, choices ...string) (values []string) {
	if group := keyGroups[k.path]; group != "" {
		return []string{group}
	}
	name, options := root.resolve(k.node)
	all := slices.Concat(choices, keyValues[k.path[strings.LastIndex(k.path, ".")+1:]], keyValues[name])
	for _, o := range options {
		kinds := fmt.Sprint(o.Type)
		switch {
		case o.Enum != nil:
			for _, e := range o.Enum {
				all = append(all, fmt.Sprint(e))
			}
		case strings.Contains(kinds, "boolean"):
			all = append(all, "true", "false")
		case strings.Contains(kinds, "integer"):
			if usual, _ := o.Default.(float64); usual > 0 {
				all = append(all, fmt.Sprint(int(usual)+1), fmt.Sprint(int(usual)*3))
			}
			all = append(all, "2", "1", "5")
		case strings.Contains(kinds, "array"):
			all = append(all, "[1]", "[2]", "[2, 1, 1]", "[3, 1, 1, 1]", "[3, 1, 1, 1, 1]")
		case name == "Duration" || slices.Contains(o.Examples, "10min") || matches("*.mt*", k.path):
			if usual, _ := time.ParseDuration(fmt.Sprint(o.Default)); usual > 0 {
				all = append(all, (2 * usual).String(), (usual / 2).String())
			}
			all = append(all, "2ms", "130ms", "1700ms")
		case strings.Contains(kinds, "number"):
			all = append(all, "0.3", "4")
		}
	}
	for _, v := range all {
		if v != "" && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	return values
}
