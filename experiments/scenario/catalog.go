package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"sync"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/defaults"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Catalog holds the protocols and studies that scenarios can refer to. A Catalog reads scenarios, repros and plans, and
// each of them keeps a reference to it. There is no global registry, so a program links only the protocols that its
// catalog lists.
type Catalog struct {
	protocols      []declare.Protocol
	learnedRoles   map[string]func() []string // by name, for the stores that declare no roles
	studies        []Study
	unlisted       []Study
	schema         func() *document.Schema
	withShortForms func() *jsonschema.Schema       // shared by all callers, so nobody may change it
	program        string                          // Lightcone if empty
	intercept      func(*Plan, func(sim.Observer)) // see Intercept; may be nil

	startersFirst bool
	inputs        *openedInputs // see OpeningOnce; may be nil
}

// NewCatalog returns a catalog of protocols and studies, which it lists in the given order. The error reports every
// problem, such as two entries with the same name.
func NewCatalog(protocols []declare.Protocol, studies []Study) (*Catalog, error) {
	var errs []error
	first := map[string]string{} // describes the owner of each name
	take := func(kind, name, who string) {
		if !named.MatchString(name) {
			errs = append(errs, fmt.Errorf("scenario: a %s is called %q (%s), want a name such as my-%s", kind, name, who, kind))
		}
		if other, taken := first[kind+" "+name]; taken {
			errs = append(errs, fmt.Errorf("scenario: two %s are called %q, want a different name for each: %s; %s", plural[kind], name, other, who))
		}
		first[kind+" "+name] = who
	}
	for i, p := range protocols {
		if p.Leader != "" && !slices.Contains(p.Roles, p.Leader) {
			errs = append(errs, fmt.Errorf("scenario: Leader of protocols[%d] (%q) is %q, which is not in its Roles %q; add it to Roles, or name one of them", i, p.Name, p.Leader, p.Roles))
		}
		if p.Params == nil || p.Build == nil {
			errs = append(errs, fmt.Errorf("scenario: protocols[%d] (%q) lacks Params or Build, want both", i, p.Name))
			continue
		}
		params := reflect.TypeOf(p.Params())
		if params == nil || params.Kind() != reflect.Pointer || params.Elem().Kind() != reflect.Struct {
			errs = append(errs, fmt.Errorf("scenario: Params of protocols[%d] (%q) returns a %v, want a pointer to a struct", i, p.Name, params))
			continue
		}
		if name := unknownTimer(p); name != "" {
			errs = append(errs, fmt.Errorf("scenario: Starter.Timers of protocols[%d] (%q) has %q, want the YAML name of a parameter that is a time.Duration", i, p.Name, name))
		}
		take("protocol", p.Name, from(p.About, params.Elem()))
	}
	for _, s := range studies {
		t := reflect.TypeOf(s)
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		take("study", s.Name(), from(s.About(), t))
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	c := &Catalog{protocols: slices.Clone(protocols), studies: slices.Clone(studies)}
	c.learnedRoles = map[string]func() []string{}
	for _, p := range protocols {
		if _, isSystem := p.Params().(System); p.Serves && p.Roles == nil && !isSystem {
			c.learnedRoles[p.Name] = sync.OnceValue(func() []string { return learnRoles(p) })
		}
	}
	c.schema = sync.OnceValue(func() *document.Schema { return document.Compile(c.Describe()) })
	c.withShortForms = sync.OnceValue(c.describeWithShortForms) // a hunt asks for it once for every setting that it cannot use
	return c, nil
}

var plural = map[string]string{"protocol": "protocols", "study": "studies"}

// named matches names that are safe to use on a command line.
var named = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*$`)

// from describes a catalog entry for an error about its name: its About text, and the package of its type if it has
// one.
func from(about string, t reflect.Type) string {
	if t.PkgPath() == "" {
		return fmt.Sprintf("%q", about)
	}
	return fmt.Sprintf("%q of %s", about, t.PkgPath())
}

// whole returns the default catalog. It is used for values that were not read through a catalog, such as a Repro built
// in code.
var whole = sync.OnceValue(func() *Catalog {
	c, _ := NewCatalog(nil, nil) // an empty catalog is valid
	return c
})

// Otherwise sets the catalog used by scenarios and repros that were built in code. Importing lightcone/experiments sets
// it to the built-in catalog.
func Otherwise(c func() *Catalog) { whole = c }

// or returns c, or the default catalog if c is nil.
func (c *Catalog) or() *Catalog {
	if c == nil {
		return whole()
	}
	return c
}

// Lightcone is the name of the standard command, which has only the built-in protocols.
const Lightcone = "lightcone"

// For returns a copy of the catalog for a program with another name. Printed commands then use that name.
func (c *Catalog) For(program string) *Catalog {
	own := *c.or()
	own.program = program
	return &own
}

// Program returns the name of the program that the catalog belongs to.
func (c *Catalog) Program() string { return cmp.Or(c.or().program, Lightcone) }

// Protocols returns the protocols in catalog order.
func (c *Catalog) Protocols() []declare.Protocol { return slices.Clone(c.or().protocols) }

// Studies returns the studies in catalog order.
func (c *Catalog) Studies() []Study { return slices.Clone(c.or().studies) }

// Knowing returns a copy of the catalog with more built-in scenarios. They can be opened by name, but Studies does not
// list them, and a file or folder with the same name takes precedence.
func (c *Catalog) Knowing(unlisted []Study) *Catalog {
	own := *c.or()
	own.unlisted = slices.Concat(own.unlisted, unlisted)
	return &own
}

// Unlisted returns the scenarios that were added with Knowing.
func (c *Catalog) Unlisted() []Study { return slices.Clone(c.or().unlisted) }

// protocol looks up a protocol by name.
func (c *Catalog) protocol(name string) (declare.Protocol, bool) {
	c = c.or()
	for i := range c.protocols {
		if c.protocols[i].Name != name {
			continue
		}
		p := c.protocols[i]
		if learn := c.learnedRoles[name]; learn != nil {
			p.Roles = learn()
		}
		return p, true
	}
	return declare.Protocol{}, false
}

// ScenarioSchema returns the compiled schema of a Scenario. It knows only the current names of keys.
func (c *Catalog) ScenarioSchema() *document.Schema { return c.or().schema() }

// Study looks up a study or an unlisted scenario by name.
func (c *Catalog) Study(name string) (Study, bool) {
	for _, s := range slices.Concat(c.Studies(), c.Unlisted()) {
		if s.Name() == name {
			return s, true
		}
	}
	return nil, false
}

// OneStudy returns the "want" part of the error for an unknown study name.
func (c *Catalog) OneStudy(got string) string {
	var names []string
	for _, s := range slices.Concat(c.Studies(), c.Unlisted()) {
		names = append(names, s.Name())
	}
	if len(names) == 0 {
		return "none, as this program has no studies"
	}
	return document.OneOf(got, names)
}

// Schema returns the JSON Schema (draft 2020-12) of a Scenario as indented text, for completion and validation in
// editors. It accepts the same documents as Read, including short forms and the former names of keys.
func (c *Catalog) Schema() []byte {
	s := c.or().Describe()
	allowFormerKey(s, "metrics", "measure")
	allowFormerKey(s.Definitions["Expect"], "metric", "measure")
	allowFormerKey(s.Definitions["Keys"], "distribution", "law")
	allowFormerKey(s.Definitions["params-of-overload"], "distribution", "law")
	document.CopyDescribedDefaults(s)
	short.Allow(s)
	short.AllowParams(s, c.or().protocols)
	document.Typed(s)
	return document.Compile(s).Text()
}

// Describe returns the schema of a Scenario, including the fault kinds, the protocol names and each protocol's
// parameters.
func (c *Catalog) Describe() *jsonschema.Schema {
	s := document.Reflector().Reflect(&Scenario{})
	s.Title = "a lightcone scenario"
	kinds, _ := s.Definitions["Fault"].Properties.Get("kind")
	for _, f := range fault.Forms() {
		kinds.Enum = append(kinds.Enum, f.Name)
	}
	short.DescribeFormerDefaults(s)
	protocol, _ := s.Properties.Get("protocol")
	for _, e := range c.protocols {
		protocol.Enum = append(protocol.Enum, e.Name)
		s.AllOf = append(s.AllOf, paramsOf(e, s.Definitions))
		if system, ok := e.Params().(System); ok {
			system.Describe(s)
		}
	}
	return s
}

// paramsOf returns a conditional schema: if the scenario uses protocol e, its params must match e's parameter struct.
func paramsOf(e declare.Protocol, defs jsonschema.Definitions) *jsonschema.Schema {
	params := document.Reflector().Reflect(e.Params())
	params.Version = ""
	if _, isSection := e.Params().(System); !isSection {
		document.SetDefaults(params, defaults.Params(e))
	}
	for name, def := range params.Definitions {
		defs[name] = def
	}
	params.Definitions = nil
	name := "params-of-" + e.Name
	params.Description = e.About
	defs[name] = params

	when, then := jsonschema.NewProperties(), jsonschema.NewProperties()
	when.Set("protocol", &jsonschema.Schema{Const: e.Name})
	then.Set("params", &jsonschema.Schema{Ref: "#/$defs/" + name})
	return &jsonschema.Schema{
		If:   &jsonschema.Schema{Properties: when, Required: []string{"protocol"}},
		Then: &jsonschema.Schema{Properties: then},
	}
}

// entry looks up the scenario's protocol.
func (s *Scenario) entry() (declare.Protocol, bool) { return s.catalog.protocol(s.Protocol) }

// Declaration returns the declaration of the scenario's protocol.
func (s *Scenario) Declaration() declare.Protocol {
	p, _ := s.entry()
	if h, ok := s.system.(Hosted); ok {
		p.Roles = h.Roles()
	}
	return p
}

// Catalog returns the catalog that read the scenario.
func (s *Scenario) Catalog() *Catalog { return s.catalog }

// described returns the name of the protocol that the document selects by having a top-level section of that name, such
// as "services". It returns "" if there is none.
func (c *Catalog) described(root *document.Value) string {
	for _, k := range root.Keys {
		if p, ok := c.protocol(k.Name); ok {
			if _, ok := p.Params().(System); ok {
				return p.Name
			}
		}
	}
	return ""
}

// allowFormerKey makes the schema of a mapping accept the former name of a key as a deprecated alternative.
func allowFormerKey(s *jsonschema.Schema, name, former string) {
	if s == nil {
		return
	}
	current, ok := s.Properties.Get(name)
	if !ok {
		return
	}
	old := *current
	old.Description, old.Deprecated = "the former name of "+name, true
	s.Properties.Set(former, &old)
	s.Not = &jsonschema.Schema{Required: []string{name, former}}
	if i := slices.Index(s.Required, name); i >= 0 {
		s.Required = slices.Delete(s.Required, i, i+1)
		s.AnyOf = []*jsonschema.Schema{{Required: []string{name}}, {Required: []string{former}}}
	}
}

// Problems is the error for a scenario with mistakes. Each has its place in the file, the text found and the text expected.
type Problems = document.Problems
