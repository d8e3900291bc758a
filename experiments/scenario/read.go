package scenario

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/experiments/scenario/internal/hardware"
	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/setup/defaults"
	"lightcone/internal/setup/precedence"
)

// Read parses a scenario from YAML or JSON. name is the file name used in errors. Each element of sets is an override
// as for --set, such as network.loss=0.1. The error is a document.Problems that lists all problems in order of
// position. The scenario cannot refer to data files; see ReadIn.
func (c *Catalog) Read(name string, data []byte, sets ...string) (*Scenario, error) {
	return c.read(&datafile.Set{}, name, data, sets)
}

// ReadIn is like Read, and lets the scenario refer to data files in dir, such as failure traces.
func (c *Catalog) ReadIn(dir fs.FS, name string, data []byte, sets ...string) (*Scenario, error) {
	return c.read(&datafile.Set{Dir: dir}, name, data, sets)
}

// ReadSaved parses the scenario of a saved run, with the data files that were saved with it. It accepts what the
// version that saved it accepted.
func (c *Catalog) ReadSaved(name, source string, files []Attachment, sets []string) (*Scenario, error) {
	return c.read(attached(files), name+".yaml", []byte(source), sets)
}

func (c *Catalog) read(files *datafile.Set, name string, data []byte, sets []string) (*Scenario, error) {
	return c.resolve(newInput(name, data, files), sets)
}

// resolve applies overrides to an input, and expands and validates the result.
func (c *Catalog) resolve(in *Input, sets []string) (*Scenario, error) {
	if in.Root == nil {
		return nil, in.problems.Sorted()
	}
	overrides, wrong := parseOverrides(sets)
	s := &Scenario{Name: NameOfFile(in.file), source: in.text, set: append([]string(nil), sets...), files: in.files.Clone(), catalog: c.or()}
	s.inSweep = in.inSweep
	invalid := s.build(in.Root, overrides)
	// The levels of a sweep must keep their spelling, so this comes before any of them enters the document.
	var plain spelling
	plain.source, plain.set = canonicalSpelling(s.document, s.source, s.set)
	if completed, remaining := s.completedByVary(overrides, invalid); completed != nil {
		s = completed
		invalid = remaining
	}
	if err := slices.Concat(in.problems, wrong, invalid).Sorted(); err != nil {
		return nil, err
	}
	s.plain = plain
	// Whatever looks for the override of a parameter, such as a hunt that must not vary it, knows only the parameter's own name.
	s.overrides = s.expansion.Applied
	s.set = s.withoutAliases(s.set)
	s.plain.set = s.withoutAliases(s.plain.set)
	s.slowest = sync.OnceValue(func() short.Slowest {
		sweep := &Scenario{files: s.files.Clone(), catalog: s.catalog, inSweep: true}
		known := short.Expansion{Factors: s.expansion.Factors}
		sweep.expand(s.written, slices.Concat(s.overrides, s.supplied), known) // each point reports its problems
		return sweep.expansion.Slowest
	})
	return s, nil
}

// build expands a parsed file with its overrides, and fills s from the result.
func (s *Scenario) build(written *document.Value, overrides []short.Override) document.Problems {
	problems := s.expand(written, overrides, short.Expansion{})
	return append(problems, s.interpret(s.document)...)
}

// With returns a copy of the scenario with further overrides.
func (s *Scenario) With(sets ...string) (*Scenario, error) {
	return s.catalog.resolve(s.input(), slices.Concat(s.set, sets))
}

// input returns what the scenario was resolved from, without its overrides.
func (s *Scenario) input() *Input {
	return &Input{Root: s.written, file: s.Name + ".yaml", text: s.source, files: s.files, inSweep: s.inSweep}
}

// Anew returns the scenario as its file defines it, with only the given overrides.
func (s *Scenario) Anew(sets ...string) (*Scenario, error) {
	if slices.Equal(sets, s.set) {
		return s, nil
	}
	if s.example != nil {
		return s.catalog.readExample(s.example, sets)
	}
	if s.starter != nil {
		return s.catalog.readStarter(s.starter, sets)
	}
	return s.catalog.resolve(s.input(), sets)
}

// interpret fills s from a document and validates it. Before suggesting a replacement for an unknown key, it tries the
// replacement to see whether it would be accepted.
func (s *Scenario) interpret(root *document.Value) document.Problems {
	problems := document.SuggestKeys(root, document.Merge(s.fill(root)), func(edited *document.Value) document.Problems {
		trial := &Scenario{Name: s.Name, source: s.source, set: s.set, document: edited, files: s.files.Clone(), catalog: s.catalog}
		ofValues, ofWhole := trial.fill(edited)
		return append(ofValues, ofWhole...) // not merged, so that a wrong value does not hide that its key is invalid
	})
	return s.advised(problems)
}

// fill fills s from a document. It returns the problems with single values, and those with how the values fit together.
func (s *Scenario) fill(root *document.Value) (ofValues, ofWhole document.Problems) {
	root.LoadMetrics(s.files.Metrics)
	d := &document.Decoder{Problems: root.RenameFormerKeys()}
	d.Into(root, s, "$")
	if s.Study != "" && !s.files.Saved {
		study, _ := s.catalog.Study(s.Study)
		if a, ok := study.(Attached); ok {
			s.files.BuiltIn = a.Files()
		}
	}
	if s.Protocol == "" {
		s.Protocol = s.catalog.described(root)
	}
	entry, known := s.entry()
	if known {
		s.Params = defaults.Params(entry)
		if v := root.Get("params"); v != nil {
			d.Into(v, s.Params, "$.params")
		}
	}
	s.system, _ = s.Params.(System)
	if s.system != nil {
		d.Problems = append(d.Problems, s.system.Decode(root)...)
	}
	problems := document.Merge(d.Problems, d.Foreign(s.catalog.ScenarioSchema().Check(root)))
	if root.Shape != document.Mapping {
		return problems, nil
	}
	if s.system != nil {
		problems = s.system.Compose(s, problems)
	}
	return problems, s.check(problems)
}

// NameOfFile returns the default name of the scenario in a file, which also names its results. It keeps the letters of any
// script, so that each file gets a folder of its own.
func NameOfFile(file string) string {
	return nameFrom(file, func(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) })
}

// NameOf is like [NameOfFile], but keeps only ASCII, as the key name and the path of a Go module require.
func NameOf(file string) string {
	return nameFrom(file, func(r rune) bool { return r < utf8.RuneSelf && unicode.In(r, unicode.Letter, unicode.Digit) })
}

// nameFrom returns the base name of a file in lower case, with a dash for each character that it must not keep.
func nameFrom(file string, keeps func(rune) bool) string {
	base := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	base = strings.Map(func(r rune) rune {
		if keeps(r) || r == '.' {
			return unicode.ToLower(r)
		}
		return '-'
	}, base)
	const longest = 60
	name := []rune(strings.TrimLeft(base, "-."))
	if len(name) == 0 {
		return "scenario"
	}
	return string(name[:min(len(name), longest)])
}

// At returns the scenario at one point of its sweep. The error lists the problems at that point.
//
// A narrower setting applies after a wider one, whether it is an override or a level: an override of network.loss holds at
// every level of the factor network.
func (s *Scenario) At(p sweepspec.Point) (*Scenario, error) {
	all := slices.Clone(s.overrides)
	for f, l := range p.Levels {
		all = append(all, short.Levels(s.Vary[f].Levels[l].Overrides)...)
	}
	problems := s.Vary.Clashes(s.document, p)
	at, more := s.grafted(short.Ordered(all), p.Set, true)
	at.set = precedence.Sets(at.set)
	at.plain.set = precedence.Sets(at.plain.set)
	problems = append(problems, more...)
	for i := range problems {
		problems[i].Point = p.Label
	}
	return at, problems.Sorted()
}

// Overridden is like With, but faster, for overrides that are already parsed. sets holds the same overrides as
// key=value text.
func (s *Scenario) Overridden(overrides document.Overrides, sets []string) (*Scenario, error) {
	with, problems := s.grafted(slices.Concat(s.overrides, s.supplied, short.Levels(overrides)), sets, false)
	return with, problems.Sorted()
}

// grafted returns the scenario of one run, from the file of s and all the overrides of that run. added has the text of those
// that s lacks. isPoint says that the run is a point of the sweep of s. The result lacks the sections for sweeps and hunts.
func (s *Scenario) grafted(all []short.Override, added []string, isPoint bool) (*Scenario, document.Problems) {
	at := &Scenario{Name: s.Name, source: s.source, set: slices.Concat(s.set, added), files: s.files.Clone(), catalog: s.catalog}
	at.meaningOfName = s.meaningOfName
	at.plain = spelling{s.plain.source, slices.Concat(s.plain.set, added)}
	at.inSweep = s.inSweep || isPoint
	known := short.Expansion{Factors: s.expansion.Factors}
	if isPoint && len(s.Vary) > 0 && s.slowest != nil {
		known.Slowest = s.slowest()
	}
	// What a short form stands for can depend on the new values, so it is expanded again.
	problems := at.expand(cmp.Or(s.written, s.document), all, known)
	at.document.Keys = slices.DeleteFunc(at.document.Keys, func(k *document.Key) bool {
		return slices.Contains(document.Sections(), k.Name) && k.Name != "name" && k.Name != "about"
	})
	return at, append(problems, at.interpret(at.document)...)
}

// Names returns the variables that formulas can use: the scenario's settings, as nested maps.
func (s *Scenario) Names() map[string]any {
	all := map[string]any{"nodes": s.NodeCount()}
	if s.document != nil {
		for _, k := range s.document.Keys {
			if !slices.Contains(document.Sections(), k.Name) {
				all[document.Identifier(k.Name)] = k.Value.Formulaic()
			}
		}
	}
	if s.Params != nil {
		all["params"] = document.ParamsFormulaic(s.Params)
	}
	if s.document != nil {
		s.document.AddFormerNames(all)
	}
	return all
}

// check validates the constraints between different sections of the scenario. given holds the problems already found in
// individual values.
func (s *Scenario) check(given document.Problems) document.Problems {
	c := &checker{Scenario: s, nodes: s.NodeCount(), given: given}
	c.population()
	c.withoutSystem()
	c.clients()
	c.length()
	c.network()
	c.clocks()
	c.disk()
	s.Processor.Check(hardware.Checker{Section: s.document.Get("processor"), Bad: c.bad, InRange: c.inRange}, s.system != nil)
	c.domains() // before the faults, which may name a zone
	for i := range s.Faults {
		c.fault(&s.Faults[i], document.Element("$.faults", i))
	}
	c.heals()
	c.budget()
	c.selection()
	c.availability()
	c.notModeled()
	c.sweep()
	return c.problems
}

// canonicalSpelling returns a scenario's text and overrides with numbers and durations in canonical spelling. The levels of a
// sweep keep their spelling, because it is also their label.
func canonicalSpelling(root *document.Value, source string, overrides []string) (string, []string) {
	sets := slices.Clone(overrides)
	shift := map[spot]int{}
	root.Each(func(v *document.Value) {
		if v.Typed == nil {
			return
		}
		at, longer := spot{v.Src, v.Line}, 0
		if v.Src.File != document.SetFile {
			longer = v.Retype(&source, v.Column+shift[at])
		}
		for i := range sets { // the same override may be given twice
			if v.Src.File == document.SetFile && overrides[i] == v.Src.Lines[0] {
				longer = v.Retype(&sets[i], v.Column+shift[at])
			}
		}
		shift[at] += longer
	})
	return source, sets
}

// spot identifies a line of a source.
type spot struct {
	src  *document.Source
	line int
}
