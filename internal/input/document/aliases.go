package document

import (
	"slices"
	"strconv"
	"strings"
)

// keyAlias is a scenario key that has a second name, which is valid as input. Most such keys were renamed.
type keyAlias struct {
	parent       string // the path of the mapping that holds the key, with [] for any list item
	name, former string
	protocol     string // if set, the alias applies only to scenarios of this protocol
	isSymbol     bool   // former is no old name, but the key's symbol in the literature and in our output
}

var keyAliases = []keyAlias{
	{parent: "$", name: "metrics", former: "measure"},
	{parent: "$.expect[]", name: "metric", former: "measure"},
	{parent: "$.clients.workload.keys", name: "distribution", former: "law"},
	{parent: "$.params", name: "distribution", former: "law", protocol: "overload"},
	{parent: "$.params", name: "replicas", former: "n", protocol: "quorum", isSymbol: true},
	{parent: "$.params", name: "read", former: "r", protocol: "quorum", isSymbol: true},
	{parent: "$.params", name: "write", former: "w", protocol: "quorum", isSymbol: true},
}

// aliasesAt returns the renamed keys that may appear in the mapping at the given path in the scenario v.
func (v *Value) aliasesAt(path string) (list []keyAlias) {
	if list, _, isItem := strings.Cut(path, "["); isItem && strings.HasSuffix(path, "]") && strings.Count(path, "[") == 1 {
		path = list + "[]"
	}
	for _, a := range keyAliases {
		if a.parent == path && (a.protocol == "" || v.Get("protocol") != nil && v.Get("protocol").Raw == a.protocol) {
			list = append(list, a)
		}
	}
	return list
}

// spelledIn returns the name, current or former, under which a key appears in mapping, so that an override can use
// either. path is the mapping's location in the scenario v.
func (v *Value) spelledIn(mapping *Value, path, name string) string {
	if mapping.Key(name) != nil {
		return name
	}
	parent, key := path, name
	if i := strings.LastIndexByte(name, '.'); path == "$.vary" && i >= 0 { // a key in the vary section is itself a path
		parent, key = "$."+name[:i], name[i+1:]
	}
	for _, a := range v.aliasesAt(parent) {
		if other := strings.TrimSuffix(name, key) + a.other(key); a.other(key) != "" && mapping.Key(other) != nil {
			return other
		}
	}
	return name
}

// other maps the current name to the former one and vice versa. It returns "" for any other key.
func (a keyAlias) other(key string) string {
	switch key {
	case a.name:
		return a.former
	case a.former:
		return a.name
	}
	return ""
}

// FactorName returns the name that the scenario v uses for a key in its vary section. For a renamed key, name may be
// the current or the former name.
func (v *Value) FactorName(name string) string {
	if vary := v.Get("vary"); vary != nil {
		return v.spelledIn(vary, "$.vary", name)
	}
	return name
}

// OtherNames returns the other names that a renamed key can have. The key is a path, such as params.law, or its last
// element. The protocol is not considered, so try the key itself first.
func OtherNames(key string) (paths []string) {
	i := strings.LastIndexByte(key, '.')
	for _, a := range keyAliases {
		if other := a.other(key[i+1:]); other != "" && (i < 0 || a.parent == "$."+key[:i]) {
			paths = append(paths, key[:i+1]+other)
		}
	}
	return paths
}

// currentName returns the current name of a key in the mapping at the given path in the scenario v.
func (v *Value) currentName(path, name string) string {
	for _, a := range v.aliasesAt(path) {
		if name == a.former {
			return a.name
		}
	}
	return name
}

// RenameFormerKeys gives the keys of the scenario v their current names, such as "metrics" in place of "measure". It
// reports every mapping that has a key under both names.
func (v *Value) RenameFormerKeys() (problems Problems) {
	v.eachAliased(func(mapping *Value, path string, a keyAlias) {
		switch old := mapping.Key(a.former); {
		case old == nil:
		case mapping.Key(a.name) == nil:
			old.Name = a.name
		default:
			got := "both " + a.name + " and its former name " + a.former
			if a.isSymbol {
				got = "both " + a.name + " and its short name " + a.former
			}
			problems = append(problems, old.Problem(Member(path, a.former), got, "only "+a.name))
			mapping.Keys = slices.DeleteFunc(mapping.Keys, func(k *Key) bool { return k == old })
		}
	})
	return problems
}

// eachAliased calls visit for each mapping in the scenario v to which an alias applies.
func (v *Value) eachAliased(visit func(mapping *Value, path string, a keyAlias)) {
	for _, a := range keyAliases {
		path, isList := strings.CutSuffix(a.parent, "[]")
		at, found := locate(v, strings.Split(path, ".")[1:])
		switch {
		case found != path || !slices.Contains(v.aliasesAt(a.parent), a):
		case isList:
			for i, item := range at.Items {
				visit(item, path+"["+strconv.Itoa(i)+"]", a)
			}
		default:
			visit(at, path, a)
		}
	}
}

// AddFormerNames lets formulas use the former names of keys too. names holds the values of the scenario v, nested by key.
func (v *Value) AddFormerNames(names map[string]any) {
	for _, a := range keyAliases {
		at := names
		for _, key := range strings.Split(a.parent, ".")[1:] {
			at, _ = at[key].(map[string]any)
		}
		if value, ok := at[a.name]; ok && slices.Contains(v.aliasesAt(a.parent), a) {
			at[a.former] = value
		}
	}
}
