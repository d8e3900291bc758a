package sweep

import (
	"fmt"
	"slices"
	"sync"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/release"
	"lightcone/internal/release/origin"
)

// MaxPlanSize is the maximum size of a plan file, in bytes.
const MaxPlanSize = 4*document.MaxSize + 2*scenario.MaxFiles

const planFormat = "lightcone plan 1"

// Plan describes a sweep in one file, from which several machines can each run a shard.
type Plan struct {
	Format   string                `yaml:"format" json:"format" jsonschema:"required,enum=lightcone plan 1" jsonschema_description:"file format"`
	Version  string                `yaml:"version" json:"version" jsonschema:"required,maxLength=40" jsonschema_description:"version of lightcone that wrote the file"`
	Key      string                `yaml:"key" json:"key" jsonschema:"required,pattern=^[0-9a-f]+$" jsonschema_description:"hash of the version, the scenario with its data files, and the overrides, which identifies the runs"`
	About    []string              `yaml:"about" json:"about" jsonschema:"required" jsonschema_description:"the same information in readable form"`
	Scenario string                `yaml:"scenario" json:"scenario" jsonschema:"required,maxLength=60" jsonschema_description:"the scenario's name"`
	Study    string                `yaml:"study" json:"study" jsonschema_description:"name of the built-in study; empty if there is none"`
	Source   string                `yaml:"source" json:"source" jsonschema:"required" jsonschema_description:"the scenario, in YAML"`
	Files    []scenario.Attachment `yaml:"files" json:"files,omitempty" jsonschema_description:"data files that the scenario reads"`
	Code     []scenario.Code       `yaml:"code" json:"code,omitempty" jsonschema_description:"the programs that every shard must run"`
	Set      []string              `yaml:"set" json:"set" jsonschema:"required" jsonschema_description:"overrides of the scenario as key=value, including the factors and the seeds"`
}

// Plan returns the sweep's plan.
func (s *Sweep) Plan() *Plan {
	p := &Plan{Format: planFormat, Version: scenario.Version, Key: s.Key(), About: s.about(), Scenario: s.Scenario.Name, Source: s.Scenario.Source(),
		Files: s.dataFiles(), Set: append([]string{}, s.Scenario.Set()...)}
	p.Code = s.code()
	if s.Study != nil {
		p.Study = s.Study.Name()
	}
	return p
}

// JSON returns the contents of the plan file.
func (p *Plan) JSON() []byte { return result.Indented(p) }

var planSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&Plan{})) })

// ReadPlan parses a plan strictly. name is the file name used in errors. It is an error if the plan comes from an
// unknown version, or if its contents no longer match its key.
func ReadPlan(c *scenario.Catalog, name string, data []byte) (*Sweep, error) {
	root, problems := document.ParseWithin(name, data, MaxPlanSize)
	if root == nil {
		return nil, problems.Sorted()
	}
	if err := isPlan(name, root); err != nil {
		return nil, err
	}
	p, d := &Plan{}, &document.Decoder{}
	d.Into(root, p, "$")
	problems = append(problems, document.Merge(d.Problems, planSchema().Check(root))...)
	if len(problems) > 0 {
		return nil, problems.Sorted()
	}
	s, err := p.sweep(c)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if key := s.Key(); key != p.Key {
		return nil, fmt.Errorf("experiments: %s has key %s, want %s: the file was edited, or written by another program", name, p.Key, key)
	}
	return s, nil
}

// isPlan returns an error if a file is not a plan, or comes from an unknown version, which may have other keys.
func isPlan(name string, root *document.Value) error {
	is := func(key, want string) bool {
		v := root.Get(key)
		return v != nil && v.Shape == document.Text && v.Raw == want
	}
	switch {
	case !is("format", planFormat):
		return fmt.Errorf("experiments: %s is not a sweep's plan, want a file written by lightcone plan", name)
	case !slices.ContainsFunc(release.Versions(), func(v string) bool { return is("version", v) }):
		return fmt.Errorf("experiments: %s is from version %s, want %s or an earlier release, since another version may produce different runs", name, root.Get("version"), scenario.Version)
	}
	return nil
}

// sweep returns the sweep that the plan describes, with the defaults of its version. Unlike a repro, a plan does not list the
// resolved settings, since it may have a million points.
func (p *Plan) sweep(c *scenario.Catalog) (*Sweep, error) {
	study, ok := c.Study(p.Study)
	if p.Study != "" && !ok {
		return nil, fmt.Errorf("experiments: study is %q, want %s", p.Study, c.OneStudy(p.Study))
	}
	s, err := c.ReadSaved(p.Scenario, p.Source, p.Files, origin.WithDefaults(p.Version, p.Source, p.Set))
	if err != nil {
		return nil, err
	}
	s.Name = p.Scenario
	w, err := Of(s, study)
	if err != nil {
		return nil, err
	}
	w.plannedSet = p.Set
	w.programs.fromPlan = true
	w.programs.planned = p.Code
	return w, nil
}
