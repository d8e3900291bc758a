package scenario

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/internal/input/document"
	"lightcone/internal/stats/fnv1a"
)

// Resolved holds the settings of a saved run, with every short form expanded and every computed default written out. The run
// is repeated from those, so a later change of a default cannot alter it.
type Resolved struct {
	Of       string   `yaml:"of" json:"of" jsonschema:"required,maxLength=16" jsonschema_description:"hash of the scenario and the overrides; if those change, they are resolved anew"`
	InSweep  bool     `yaml:"in-sweep" json:"in-sweep,omitempty" jsonschema_description:"the run is a point of a sweep, whose defaults suit all points"`
	Settings []string `yaml:"settings" json:"settings" jsonschema:"required" jsonschema_description:"each top-level key with its value, in YAML"`
}

// Resolved returns the scenario's settings for a file that saves its source and the given overrides. It returns nil for a
// scenario that was built in code.
func (s *Scenario) Resolved(sets []string) *Resolved {
	if s.written == nil {
		return nil
	}
	root := s.document.Clone()
	document.Apply(root, s.located) // reading the scenario has found these keys
	r := &Resolved{Of: hashOfInput(s.Source(), sets), InSweep: s.inSweep}
	for _, k := range root.Keys {
		r.Settings = append(r.Settings, k.Name+": "+k.Value.Typable())
	}
	return r
}

func hashOfInput(source string, sets []string) string {
	return Hex(fnv1a.Sum(source + "\x00" + strings.Join(sets, "\x00")))
}

// isOf reports whether r has the settings of a source and its overrides. r may be nil.
func (r *Resolved) isOf(source string, sets []string) bool {
	return r != nil && r.Of == hashOfInput(source, sets)
}

// ReadResolved is like [Catalog.ReadSaved] for a file that may have resolved settings. r is nil if it has none.
func (c *Catalog) ReadResolved(name, source string, files []Attachment, sets []string, r *Resolved) (*Scenario, error) {
	return c.readResolved(name, source, attached(files), sets, r)
}

func (c *Catalog) readResolved(name, source string, files *datafile.Set, sets []string, r *Resolved) (*Scenario, error) {
	in := newInput(name+".yaml", []byte(source), files)
	in.inSweep = r != nil && r.InSweep
	if !r.isOf(source, sets) { // the file is older, or someone has changed a setting
		return c.resolve(in, sets)
	}
	text := strings.Join(r.Settings, "\n")
	root, problems := document.ParseWithin("the resolved settings of "+name, []byte(text), len(text))
	if root == nil || in.Root == nil {
		return nil, slices.Concat(in.problems, problems).Sorted()
	}
	s := &Scenario{Name: NameOfFile(in.file), document: root, files: files, catalog: c.or(), inSweep: in.inSweep}

	// A scenario with further overrides starts from the input.
	s.source = source
	s.written = in.Root
	s.set = slices.Clone(sets)
	s.overrides, _ = parseOverrides(sets) // they have been resolved before
	s.plain = spelling{source, sets}

	if err := append(problems, s.interpret(root)...).Sorted(); err != nil {
		return nil, err
	}
	// Some notes are about what the user wrote, which only the input tells. The run does not depend on them.
	if anew, err := c.resolve(in, sets); err == nil && HaveSameSettings(anew, s) {
		s.expansion = anew.expansion
	}
	return s, nil
}

// ResolvedText returns the scenario's text with its overrides written in, and its short forms in full. The other keys keep their
// form and their comments. It describes one run, so it has no sweep, whose levels may need the short forms.
func (s *Scenario) ResolvedText() (string, error) {
	root := s.document.Clone()
	if root.Get("vary") != nil {
		namesFactors := func(k *document.Key) bool {
			return slices.Contains([]string{"vary", "baseline", "expect", "plot", "full"}, k.Name)
		}
		root.Keys = slices.DeleteFunc(root.Keys, namesFactors)
	}
	if aliases := s.written.Key("aliases"); aliases != nil && len(s.expansion.OtherParams) > 0 { // further overrides may use them
		root.Keys = append(root.Keys, aliases)
	}
	return document.Replaced(s.Name+".yaml", s.Source(), root)
}

// seedLine matches the line with which a saved scenario names its seed. The web page reads it too.
var seedLine = regexp.MustCompile(`^# \S+ run \S+ --seed \d+\s*\n`)

// TextOfRun returns a scenario that gives the plan's run by itself. Unless the seed is 1, the first line names it.
func (p *Plan) TextOfRun() (text string, err error) {
	s := p.Scenario
	text = s.Source()
	if len(s.set) > 0 {
		text, err = s.ResolvedText()
	}
	text = seedLine.ReplaceAllString(text, "")
	if p.Seed != 1 {
		text = fmt.Sprintf("# %s run %s --seed %d\n%s", s.catalog.Program(), Declared, p.Seed, text)
	}
	return text, err
}

// HaveSameSettings reports whether two scenarios agree in the keys that decide their runs.
func HaveSameSettings(a, b *Scenario) bool {
	return reflect.DeepEqual(decidingKeys(a), decidingKeys(b))
}

// decidingKeys returns the keys of an expanded scenario that decide its runs.
func decidingKeys(s *Scenario) map[string]any {
	all := map[string]any{}
	for _, k := range s.document.Keys {
		isEmpty := k.Value.Raw == "" && len(k.Value.Keys)+len(k.Value.Items) == 0
		if !isEmpty && !slices.Contains(document.Sections(), k.Name) {
			all[k.Name] = k.Value.Plain()
		}
	}
	return all
}
