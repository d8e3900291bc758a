package short

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
)

// This file has the rules with which an alias keeps its real meaning: as, means, follows and limits.

// anyValue is the key under means that stands for all other values.
const anyValue = "any"

// wordOf spells a value as the keys of means and the items of when do.
func wordOf(v *document.Value) string { return strings.ReplaceAll(strings.ToLower(v.Raw), "_", "-") }

// translation returns the override that an alias with a value stands for. It returns false if means lacks that value.
func (a alias) translation(v *document.Value) (document.Override, bool) {
	text, ok := a.Means[wordOf(v)]
	if !ok && v.Integer {
		text, ok = a.Means[anyValue]
	}
	o, problems := document.ParseOverride(strings.ReplaceAll(text, "$", v.Raw))
	if !ok || len(problems) > 0 {
		return o, false
	}
	o.Value = generated(o.Value.Flow(), v)
	return o, true
}

// checkRules returns what the rules of an alias should be, or "" if they are valid.
func (a alias) checkRules() (want string) {
	isValid := func(formula string) bool {
		_, ok := sumOf(formula, func(name string) (time.Duration, bool) { return time.Second, nameInFormula.MatchString(name) })
		return ok
	}
	switch {
	case a.Means != nil && a.Hint == "":
		return "means only with a hint for the other values"
	case (a.As != "" || a.Follows != nil) && a.Param == "":
		return "as and follows only with param"
	case a.When != nil && a.Follows == nil:
		return "when only with follows"
	case a.As != "" && !isValid(a.As):
		return "a formula for as, such as $ + 1s"
	}
	for _, value := range slices.Sorted(maps.Keys(a.Means)) {
		if _, problems := document.ParseOverride(strings.ReplaceAll(a.Means[value], "$", "1")); len(problems) > 0 {
			return "an override for each value under means, such as params.replication=async"
		}
	}
	for _, param := range slices.Sorted(maps.Keys(a.Follows)) {
		if formula := a.Follows[param]; !isBoolean(formula) && !isValid(formula) {
			return `"true", "false" or a formula for each parameter under follows, such as 0.5 * $`
		}
	}
	for _, limit := range slices.Sorted(maps.Keys(a.Limits)) {
		if larger, smaller, _ := strings.Cut(limit, " >= "); !isValid(larger) || !isValid(smaller) {
			return "two formulas for each limit, such as timeout >= 5 * heartbeat"
		}
	}
	return ""
}

var nameInFormula = regexp.MustCompile(`^(\$|[A-Za-z][\w-]*)$`)

func isBoolean(text string) bool { return text == "true" || text == "false" }

// sumOf evaluates a formula over durations, such as "2 * lease - ping" or "min($, 1s)". The language of package formula is no
// option, since a program need not import it. named returns the value of a name.
func sumOf(formula string, named func(string) (time.Duration, bool)) (time.Duration, bool) {
	if list, isMinimum := strings.CutPrefix(formula, "min("); isMinimum {
		first, second, _ := strings.Cut(strings.TrimSuffix(list, ")"), ", ")
		a, isFirstValid := sumOf(first, named)
		b, isSecondValid := sumOf(second, named)
		return min(a, b), isFirstValid && isSecondValid
	}
	var sum float64
	for term := range strings.SplitSeq(strings.ReplaceAll(formula, " - ", " + -"), " + ") {
		term, isSubtracted := strings.CutPrefix(term, "-")
		factor := 1.0
		if number, rest, isProduct := strings.Cut(term, " * "); isProduct {
			var err error
			if factor, err = strconv.ParseFloat(number, 64); err != nil {
				return 0, false
			}
			term = rest
		}
		d, err := amount.Duration(term)
		if err != nil {
			var isKnown bool
			if d, isKnown = named(term); !isKnown {
				return 0, false
			}
		}
		if isSubtracted {
			factor = -factor
		}
		sum += float64(factor * float64(d)) // the conversion keeps the compiler from fusing the two operations
	}
	return time.Duration(sum), math.Abs(sum) < math.MaxInt64
}

// durationsIn returns the names of a formula: $ for a value, which may be nil, and the keys of params.
func durationsIn(params, value *document.Value) func(string) (time.Duration, bool) {
	return func(name string) (time.Duration, bool) {
		v := value
		if name != "$" {
			v = params.Get(name)
		}
		var d document.Duration
		isDuration := v != nil && d.Set(v.Clone()) == nil
		return time.Duration(d), isDuration
	}
}

// follow sets the parameters that depend on the one which an override is about to change.
func (x *expander) follow(o Override) {
	for _, name := range slices.Sorted(maps.Keys(x.aliases)) {
		if o.Path == "params."+x.aliases[name].Param {
			x.setFollowers(name, o.Value, x.hasAliasFor)
		}
	}
}

// setFollowers sets the parameters that follow an alias, whose own parameter gets the value v. It leaves those alone that the user
// overrides, or that isKept names.
func (x *expander) setFollowers(name string, v *document.Value, isKept func(param string) bool) {
	params := x.root.Get("params")
	a := x.aliases[name]
	if params == nil || a.When != nil && !slices.Contains(a.When, wordOf(v)) {
		return
	}
	for _, param := range slices.Sorted(maps.Keys(a.Follows)) {
		value := a.Follows[param]
		d, isDuration := sumOf(value, durationsIn(params, v))
		if isDuration {
			value = amount.Short(d)
		}
		old := params.Get(param)
		isSame := old != nil && (old.Raw == value || isDuration && durationOf(old) == d)
		if !isDuration && !isBoolean(value) || isSame || x.overridesParam(param) || isKept(param) {
			continue
		}
		x.Used = true
		x.open("params") // the override alone would not give this file
		remove(params, param)
		add(params, param, generated(value, v))
		x.Derived = append(x.Derived, "params."+param+" follows "+name+", and is "+value)
	}
}

// checkLimits lists the limits of the real system that the parameters exceed.
func (x *expander) checkLimits() {
	params := x.root.Get("params")
	if params == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(x.aliases)) {
		limits := x.aliases[name].Limits
		for _, limit := range slices.Sorted(maps.Keys(limits)) {
			first, second, _ := strings.Cut(limit, " >= ")
			larger, isFirstKnown := sumOf(first, durationsIn(params, nil))
			smaller, isSecondKnown := sumOf(second, durationsIn(params, nil))
			if isFirstKnown && isSecondKnown && larger < smaller {
				x.Exceeded = append(x.Exceeded, limits[limit])
			}
		}
	}
}

// followAliases lets the parameters follow those that the file has named by an alias, as if overrides had set them.
func (x *expander) followAliases() {
	for _, k := range x.aliased {
		if x.has(aliasesInFiles) {
			x.follow(Override{Override: document.Override{Path: "params." + k.Name, Value: k.Value}})
		}
	}
}

func (x *expander) hasAliasFor(param string) bool {
	return x.has(aliasesInFiles) && slices.ContainsFunc(x.aliased, func(k *document.Key) bool { return k.Name == param })
}
