package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario/internal/advice"
	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/slip"
	"lightcone/protocols/declare"
)

// maxAdvised is the number of problems that get advice, which may have to read the scenario again.
const maxAdvised = 10

// advised adds the line that works to those problems that have an obvious fix.
func (s *Scenario) advised(problems document.Problems) document.Problems {
	if len(problems) == 0 || s.document.Shape != document.Mapping {
		return problems
	}
	accepts := func(key string, v *document.Value) bool { return s.accepts(key, v, problems) }
	a := advice.Advisor{Root: s.document, Keys: s.catalog.keysFor(s.Protocol), Aliases: s.expansion.OtherParams, Accepts: accepts}
	for i := range problems[:min(len(problems), maxAdvised)] {
		p := &problems[i]
		switch {
		case p.Path != "$.protocol":
			a.Improve(p)
		case s.document.Get("protocol") == nil:
			p.Want = "a protocol, as in protocol: raft (lightcone list protocols)"
			if s.document.Get("clocks") != nil && s.document.Get("clients") == nil {
				p.Want = "a protocol; for clocks alone, write protocol: idle"
				for _, c := range s.equalClocks() { // the run would only lead to another attempt
					p.Want += "; also, " + c.Text
				}
			}
		case s.system == nil && !s.catalog.hasSection(s.document):
			p.Want = s.catalog.oneProtocol(s.Protocol)
		}
	}
	return problems
}

// accepts reports whether a value is valid under a key that the scenario does not have yet. known holds the
// problems that the scenario has without that key.
func (s *Scenario) accepts(key string, v *document.Value, known document.Problems) bool {
	o, wrong := document.ParseOverride(key + "=" + v.Flow())
	if len(wrong) > 0 {
		return false
	}
	trial := &Scenario{Name: s.Name, files: s.files.Clone(), catalog: s.catalog}
	problems := trial.expand(s.document, []short.Override{{Override: o}}, short.Expansion{})
	ofValues, ofWhole := trial.fill(trial.document)
	problems = slices.Concat(problems, ofValues, ofWhole)
	isNew := func(p document.Problem) bool {
		return !slices.ContainsFunc(known, func(k document.Problem) bool { return k.Path == p.Path })
	}
	// An override is offered as part of a command, so it must not need further keys. A file may have those elsewhere.
	if v.Src.File == document.SetFile && slices.ContainsFunc(problems, isNew) {
		return false
	}
	return !concerns(problems, "$."+key)
}

// keysFor returns the paths of the keys that a scenario of a protocol can have outside of lists, shallow ones first.
func (c *Catalog) keysFor(protocol string) []string {
	return advice.Paths(c.schemaWithShortForms(), protocol)
}

func (c *Catalog) schemaWithShortForms() *jsonschema.Schema {
	c = c.or()
	if c.withShortForms == nil { // a zero Catalog has no cache
		return c.describeWithShortForms()
	}
	return c.withShortForms()
}

// HasKey reports whether a word is a top-level key of a scenario.
func (c *Catalog) HasKey(word string) bool {
	return c.schemaWithShortForms().Properties.Value(word) != nil || short.IsKey(word) || slices.Contains(document.Sections(), word)
}

// ProtocolOf returns the protocol of a scenario's parsed file, or the zero value if that is unknown.
func (c *Catalog) ProtocolOf(root *document.Value) declare.Protocol {
	name := c.described(root)
	if v := root.Get("protocol"); v != nil {
		name = v.Raw
	}
	p, _ := c.protocol(name)
	return p
}

// describeWithShortForms returns the schema of a Scenario, with the keys that only short forms have.
func (c *Catalog) describeWithShortForms() *jsonschema.Schema {
	schema := c.Describe()
	short.AllowLoad(schema)
	short.AllowParams(schema, c.protocols)
	return schema
}

// KeysLike returns the paths of the keys that a word may mean in a scenario of a protocol, the likeliest first. For
// timeout, these may be params.timeout and clients.timeout. protocol may be "".
func (c *Catalog) KeysLike(word, protocol string) []string {
	return advice.Like(word, c.keysFor(protocol))
}

// oneProtocol returns the "want" part of the error for an unknown protocol.
func (c *Catalog) oneProtocol(got string) string {
	names := prose.Strings(c.Protocols(), func(p declare.Protocol) string { return p.Name })
	if near := c.nearestProtocol(got); near != "" {
		return fmt.Sprintf("a protocol (lightcone list protocols); did you mean %s?", near)
	}
	return document.OneOf(got, names)
}

// nearestProtocol returns the protocol that an unknown name may mean, or "".
func (c *Catalog) nearestProtocol(got string) string {
	var known []advice.Named
	for _, p := range c.Protocols() {
		known = append(known, advice.Named{Name: p.Name, About: p.About})
	}
	return advice.Nearest(got, known)
}

// unknownScenario returns the error for a name that is neither a file, a study nor a protocol.
func (c *Catalog) unknownScenario(got string) error {
	const want = "a file, a protocol or a built-in scenario (lightcone list)"
	err := fmt.Errorf("experiments: scenario is %q, want %s", document.Shorten(got, 80), want)
	var studies []advice.Named
	for _, s := range slices.Concat(c.Studies(), c.Unlisted()) {
		studies = append(studies, advice.Named{Name: s.Name()})
	}
	for _, s := range c.Unlisted() { // a real system is also known by the product that it runs
		if about := aboutOf(s); len(got) > 3 && strings.HasPrefix(strings.ToLower(about), strings.ToLower(got)) {
			studies = append(studies, advice.Named{Name: s.Name(), About: got})
		}
	}
	var near []string
	for _, name := range []string{c.nearestProtocol(got), advice.Nearest(got, studies)} {
		if name != "" && !slices.Contains(near, name) {
			near = append(near, name)
		}
	}
	if len(near) == 0 || strings.ContainsAny(got, `/\`) {
		return err
	}
	err = fmt.Errorf("%w; did you mean %s?", err, strings.Join(near, " or "))
	if len(near) > 1 {
		return err
	}
	return &slip.Error{Err: err, Edit: slip.Rename(got, near[0])}
}

func aboutOf(s Study) string {
	root, _ := document.Parse("", s.Scenario())
	if root == nil || root.Get("about") == nil {
		return ""
	}
	return root.Get("about").Raw
}
