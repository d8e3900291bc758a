package short

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// This file has the key aliases, with which a scenario accepts the names that a real system uses.

// alias is an entry of that key. It has exactly one of Param, Hint and Role.
type alias struct {
	Param string        `yaml:"param" jsonschema:"pattern=^[A-Za-z0-9_-]+$" jsonschema_description:"the key under params that has the same meaning"`
	Unit  time.Duration `yaml:"unit" jsonschema_description:"with param: the duration that the number 1 stands for, such as 1ms"`
	Hint  string        `yaml:"hint" jsonschema:"minLength=1" jsonschema_description:"what to set instead; the name is refused with this text"`
	Role  string        `yaml:"role" jsonschema:"minLength=1" jsonschema_description:"the target of a fault that the name stands for: a role, witnesses or all"`

	As      string            `yaml:"as" jsonschema_description:"with param: a formula for the parameter's value, in which $ is that of the alias, such as $ + 1s or $ + ping"`
	Means   map[string]string `yaml:"means" jsonschema_description:"with hint: the override that a value stands for, such as {'on': params.replication=sync}. The key any covers whole numbers, for which $ stands"`
	Follows map[string]string `yaml:"follows" jsonschema_description:"with param: the parameters that change if an override changes this one, each with a formula, such as {hand-off: 0.5 * $}"`
	When    []string          `yaml:"when" jsonschema_description:"the values for which follows applies; default: all"`
	Limits  map[string]string `yaml:"limits" jsonschema_description:"conditions on the parameters, such as timeout >= 20s, each with the warning for a run that breaks it"`
}

func describeAlias() *jsonschema.Schema {
	schema := document.Reflector().Reflect(&alias{})
	schema.Version = ""
	return schema
}

var aliasSchema = sync.OnceValue(func() *document.Schema { return document.Compile(describeAlias()) })

// allowAliases adds the key to the schema of a scenario.
func allowAliases(root *jsonschema.Schema) {
	root.Properties.Set("aliases", &jsonschema.Schema{
		Type:                 "object",
		AdditionalProperties: describeAlias(),
		Description:          "a real system's names for parameters and roles, such as {ttl: {param: timeout, unit: 1s}, master: {role: primary}}",
	})
}

// readAliases moves the key aliases from the document to x.aliases.
func (x *expander) readAliases() {
	table := x.root.Get("aliases")
	if table == nil {
		return
	}
	remove(x.root, "aliases")
	table.Prune()
	if table.Shape != document.Mapping && table.Shape != document.Null {
		x.bad(table, "$.aliases", "a mapping from names to their meanings, such as {ttl: {param: timeout}}")
	}
	x.aliases = map[string]alias{}
	for _, k := range table.Keys {
		path := document.Member("$.aliases", k.Name)
		var a alias
		var d document.Decoder
		d.Form(k.Value, &a, aliasSchema(), path)
		meanings := slices.DeleteFunc([]string{a.Param, a.Hint, a.Role}, func(text string) bool { return text == "" })
		switch {
		case len(d.Problems) > 0:
		case len(meanings) != 1:
			d.Bad(k.Value, path, k.Value.Typable(), "exactly one of param, hint and role")
		case a.As != "" && a.Param == k.Name: // the formula would apply again to its own result
			d.Bad(k.Value, path, "as for a parameter's own name", "as only for another name")
		case a.Unit > 0 && a.Param == "":
			d.Bad(k.Value, path, "a unit without param", "a unit only for a parameter")
		case a.checkRules() != "":
			d.Bad(k.Value, path, k.Value.Typable(), a.checkRules())
		default:
			x.aliases[k.Name] = a
		}
		x.Problems = append(x.Problems, d.Problems...)
	}
}

// valueOf returns the value of an alias's parameter, given that of the alias. params has the parameters that its formula names.
func (x *expander) valueOf(a alias, v, params *document.Value) *document.Value {
	number, err := strconv.ParseFloat(v.Raw, 64) // real systems also take a number in quotes
	if v.Shape == document.Number {
		q, _ := document.QuantityOf(v)
		number = q.Value
		err = nil
	}
	if err == nil && a.Unit != 0 {
		nanoseconds := math.Round(number * float64(a.Unit))
		if !(math.Abs(nanoseconds) < math.MaxInt64) {
			x.Problems = append(x.Problems, v.Problem("$.params."+a.Param, v.Raw+", which is too large", "at most 292 years"))
			nanoseconds = float64(time.Hour) // one error is enough
		}
		v = generated(amount.Short(time.Duration(nanoseconds)), v)
	}
	if d, ok := sumOf(a.As, durationsIn(params, v)); ok {
		return generated(amount.Short(d), v)
	}
	return v
}

// unaliasParams replaces the aliases among the keys of params, which may be nil.
func (x *expander) unaliasParams(params *document.Value) (renamed []*document.Key) {
	if params == nil {
		return nil
	}
	for _, k := range slices.Clone(params.Keys) {
		a := x.aliases[k.Name]
		if a.Param == "" || a.isRelative() {
			continue
		}
		x.Used = true
		k.Value = x.valueOf(a, k.Value, params)
		if a.Param == k.Name { // the alias only adds a unit
			continue
		}
		x.open("params") // an override of the parameter cannot be written next to its alias
		if params.Key(a.Param) != nil {
			x.twoNames(k.Value, a.Param, k.Name, a.Param)
			remove(params, k.Name)
			continue
		}
		k.Name = a.Param
		renamed = append(renamed, k)
	}
	return renamed
}

// unaliased returns overrides with parameters in place of their aliases.
func (x *expander) unaliased(overrides []Override) []Override {
	overrides = slices.Clone(overrides)
	givenAs := map[string]string{} // by parameter
	for i := range overrides {
		o := &overrides[i]
		name, isParam := strings.CutPrefix(o.Path, "params.")
		a := x.aliases[name]
		isAlias := a.Param != "" || a.Hint != ""
		// A factor needs the full path, by which the sweep finds the timers that its duration must allow for.
		if !isParam && (!isAlias || o.IsLevel && a.Means == nil) {
			continue
		}
		// Under params, a name of the protocol's own keeps its meaning.
		if meant, ok := a.translation(o.Value); ok && !(isParam && x.isProtocolsOwn(name)) {
			x.Used = true
			o.Override = meant
			o.WasAlias = true
			continue
		}
		if !isParam && a.Means != nil && x.isProtocolsOwn(name) {
			x.refuse(name, o.Value)
		}
		param := name
		if a.Param != "" {
			x.Used = true
			param = a.Param
			o.WasAlias = true
		}
		key := param
		switch {
		case a.isRelative(): // finishAliases replaces it
			key = name
			o.Path = "params." + key
		case a.Param != "":
			o.Path = "params." + key
			o.Value = x.valueOf(a, o.Value, new(document.Value))
		}
		if isAlias || len(o.Steps) > 2 && x.isAliasInSweep(name) { // a name with dots is one key
			o.Steps = []document.Step{o.Steps[0], o.Steps[0]}
			o.Steps[0].Name = "params"
			o.Steps[1].Name = key
		}
		if earlier := givenAs[param]; earlier != "" && earlier != name {
			x.twoNames(o.Value, param, earlier, name)
		}
		givenAs[param] = name
	}
	return overrides
}

// twoNames reports that a parameter is set under two names.
func (x *expander) twoNames(at *document.Value, param, first, second string) {
	x.Problems = append(x.Problems, at.Problem("$.params."+param, "both "+first+" and "+second, "only one of them, since they are the same setting"))
}

// isAliasInSweep reports whether some case of the document's sweep has an alias.
func (x *expander) isAliasInSweep(name string) bool {
	return slices.ContainsFunc(x.variedValues("aliases"), func(table *document.Value) bool { return table.Key(name) != nil })
}

// hints refuses the parameters that are aliases with a hint. If the protocol has a parameter of that name too, the user may
// mean either. It is then taken to be the protocol's if it has an effect.
func (x *expander) hints() {
	params := x.root.Get("params")
	if params == nil {
		return
	}
	for _, k := range slices.Clone(params.Keys) {
		hint := x.aliases[k.Name].Hint
		if hint == "" || x.mayHaveEffect(params, k.Name) {
			continue
		}
		x.refuse(k.Name, k.Value)
		remove(params, k.Name) // one error is enough
	}
}

// refuse reports an alias with its hint, unless it has done so.
func (x *expander) refuse(name string, v *document.Value) {
	p := v.Problem(document.Member("$.params", name), name+"="+v.Label(), "another setting: "+x.aliases[name].Hint)
	if !slices.ContainsFunc(x.Problems, func(earlier document.Problem) bool { return earlier.Path == p.Path }) {
		x.Problems = append(x.Problems, p)
	}
}

func (x *expander) isProtocolsOwn(param string) bool {
	p, ok := x.Protocol(x.root)
	return ok && x.hasParam(p.Name, param)
}

// mayHaveEffect reports whether the protocol has a parameter, and neither refuses nor ignores its value.
func (x *expander) mayHaveEffect(params *document.Value, name string) bool {
	p, ok := x.Protocol(x.root)
	if !ok || !x.hasParam(p.Name, name) {
		return false
	}
	if instance, ok := x.build(p, params); ok {
		return !slices.ContainsFunc(instance.Warnings, func(w declare.Warning) bool { return w.Param == name })
	}
	others := params.Clone()
	remove(others, name)
	_, areOthersValid := x.build(p, others)
	return !areOthersValid // validation then reports the others
}

// build returns the protocol with the document's nodes and the given parameters. It returns false if they are invalid.
func (x *expander) build(p declare.Protocol, given *document.Value) (declare.Instance, bool) {
	params := p.Params()
	var d document.Decoder
	d.Form(given.Clone(), params, document.Compile(document.Reflector().Reflect(params)), "$")
	servers := x.serverCount()
	if len(d.Problems) > 0 || servers == 0 {
		return declare.Instance{}, false
	}
	instance, err := p.Build(params, servers)
	return instance, err == nil
}
