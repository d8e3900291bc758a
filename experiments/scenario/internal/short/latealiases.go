package short

import (
	"maps"
	"slices"
	"time"

	"lightcone/internal/input/document"
)

// This file has the aliases under params whose meaning depends on other keys. They stay in the document until all overrides have
// been applied, so that it makes no difference whether a value comes from the file or from an override.

// isRelative reports whether the alias's formula names a parameter, as "$ + ping" does.
func (a alias) isRelative() bool {
	namesParam := false
	sumOf(a.As, func(name string) (time.Duration, bool) {
		namesParam = namesParam || name != "$"
		return 0, true
	})
	return a.As != "" && namesParam
}

// giveWay removes the other name of the parameter that an override is about to set, if a relative alias gives it two.
func (x *expander) giveWay(o Override) {
	params := x.root.Get("params")
	for _, name := range slices.Sorted(maps.Keys(x.aliases)) {
		a := x.aliases[name]
		if params == nil || !a.isRelative() {
			continue
		}
		other := map[string]string{"params." + name: a.Param, "params." + a.Param: name}[o.Path]
		if other != "" && params.Key(other) != nil {
			remove(params, other)
			x.open("params") // a file cannot have both names
		}
	}
}

// finishAliases replaces the aliases that params still has, and lets the parameters follow them.
func (x *expander) finishAliases() {
	params := x.root.Get("params")
	if params == nil {
		return
	}
	for _, k := range slices.Clone(params.Keys) {
		a := x.aliases[k.Name]
		meant, isTranslated := a.translation(k.Value)
		switch {
		case a.isRelative():
			x.replaceRelative(params, k)
		case isTranslated && !x.isProtocolsOwn(k.Name):
			x.replaceTranslated(params, k, meant)
		case a.Param == k.Name && x.has(ownNamesInFiles):
			// A file can have such a name without meaning the alias, so the parameters that it gives stay.
			x.setFollowers(k.Name, k.Value, func(param string) bool { return params.Key(param) != nil })
		}
	}
}

// replaceRelative replaces the key of a relative alias by its parameter.
func (x *expander) replaceRelative(params *document.Value, k *document.Key) {
	a := x.aliases[k.Name]
	x.Used = true
	if params.Key(a.Param) != nil {
		x.twoNames(k.Value, a.Param, k.Name, a.Param)
		remove(params, k.Name)
		return
	}
	if _, hasValues := sumOf(a.As, durationsIn(params, generated("1s", k.Value))); !hasValues {
		got := k.Name + " without the other durations of " + a.As
		x.Problems = append(x.Problems, k.Problem(document.Member("$.params", k.Name), got, "each of them under params"))
	}
	k.Value = x.valueOf(a, k.Value, params)
	k.Name = a.Param
}

// replaceTranslated replaces the key of an alias by the setting that its value means.
func (x *expander) replaceTranslated(params *document.Value, k *document.Key, meant document.Override) {
	x.Used = true
	remove(params, k.Name)
	x.open("params")
	x.open(meant.Steps[0].Name)
	switch {
	case slices.ContainsFunc(x.applied, func(o Override) bool { return o.Path == meant.Path }): // the override wins
	case x.root.At(meant.Path) != nil:
		x.twoNames(k.Value, k.Name, k.Name, meant.Path)
	default:
		x.graft(Override{Override: meant})
	}
}
