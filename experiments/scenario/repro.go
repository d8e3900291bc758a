package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"

	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/release"
	"lightcone/internal/release/origin"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// MaxReproSize is the maximum size of a repro file in bytes. The file holds a scenario, its resolved settings, its data
// files and periodic samples of the run's digest.
const MaxReproSize = 8*document.MaxSize + 2*MaxFiles

// ReproFormat is the value of a repro's format field.
const ReproFormat = "lightcone repro 1"

// Repro describes a run in one small file: the scenario, the seed, any edits, and the digest to expect.
type Repro struct {
	Format   string       `yaml:"format" json:"format" jsonschema:"required,enum=lightcone repro 1" jsonschema_description:"file format"`
	Version  string       `yaml:"version" json:"version" jsonschema:"required,maxLength=40" jsonschema_description:"version of lightcone that wrote the file"`
	Command  string       `yaml:"command" json:"command,omitempty" jsonschema:"maxLength=100" jsonschema_description:"program that wrote the file, if it adds its own protocols to lightcone"`
	Scenario string       `yaml:"scenario" json:"scenario" jsonschema:"required,maxLength=60" jsonschema_description:"the scenario's name"`
	Source   string       `yaml:"source" json:"source" jsonschema:"required" jsonschema_description:"the scenario, in YAML"`
	Files    []Attachment `yaml:"files" json:"files,omitempty" jsonschema_description:"data files that the scenario reads"`
	Code     []Code       `yaml:"code" json:"code,omitempty" jsonschema_description:"the programs that ran"`
	Set      []string     `yaml:"set" json:"set" jsonschema_description:"overrides of the scenario, key=value"`
	Resolved *Resolved    `yaml:"resolved" json:"resolved,omitempty" jsonschema_description:"the settings that the run is repeated from"`
	Seed     uint64       `yaml:"seed" json:"seed" jsonschema:"required,minimum=0" jsonschema_description:"the seed"`
	Drop     []string     `yaml:"drop" json:"drop" jsonschema_description:"additional messages that the network drops, such as n0->n1#3"`
	Without  []string     `yaml:"without" json:"without" jsonschema_description:"planned faults that are skipped, such as 1.5s crash n2"`
	Edits    *SavedEdits  `yaml:"edits" json:"edits,omitempty" jsonschema_description:"changes that a hunt made to the run"`
	Property string       `yaml:"property" json:"property" jsonschema_description:"the check that failed; empty if none did"`
	Digest   string       `yaml:"digest" json:"digest" jsonschema:"required,pattern=^[0-9a-f]{16}$" jsonschema_description:"the run's digest"`
	Records  uint64       `yaml:"records" json:"records" jsonschema:"required,minimum=0" jsonschema_description:"number of trace records in the run"`
	Every    uint64       `yaml:"every" json:"every" jsonschema:"required,minimum=1" jsonschema_description:"number of trace records between two digest samples in 'trail'; a power of two"`
	Trail    string       `yaml:"trail" json:"trail" jsonschema:"required" jsonschema_description:"16-bit samples of the digest, in base64, used to find where a replay diverges"`
	Build    string       `yaml:"build" json:"build,omitempty" jsonschema:"maxLength=64" jsonschema_description:"hash of the executable that wrote the file, if the run failed"`
	Hunt     *origin.Hunt `yaml:"hunt" json:"hunt,omitempty" jsonschema_description:"the hunt that found the failure"`

	catalog *Catalog // the catalog that read the repro
	dir     string   // the folder of its file
}

// Repro returns the repro that replays the run.
func (o *Outcome) Repro() *Repro {
	p := o.Plan
	r := &Repro{
		catalog: p.Scenario.catalog,
		Format:  ReproFormat, Version: Version, Scenario: p.Scenario.Name, Source: p.Scenario.Source(), Files: p.Scenario.Files(), Set: p.Scenario.SavedSet(),
		Seed: p.Seed, Drop: []string{}, Without: append([]string{}, p.without...), Digest: Hex(o.Result.Digest),
		Records: o.Trail.Records, Every: o.Trail.Every, Trail: o.Trail.Text(), Edits: p.edits.saved(),
	}
	r.Set = append(r.Set, p.Scenario.expansion.Measured...) // a replay with another setting must not move these faults
	r.Resolved = p.Scenario.Resolved(r.Set)
	r.Code, _ = p.Scenario.Code() // the programs have run, so they have been built
	if program := r.catalog.Program(); program != Lightcone {
		r.Command = program
	}
	for _, m := range p.Config.Drop {
		if !slices.Contains(p.Scenario.Network.dropped(), m.String()) {
			r.Drop = append(r.Drop, m.String())
		}
	}
	r.Property = o.Hunt.CheckOr(FirstFailed(o.Verdicts, sim.Undecided).Name)
	r.Hunt = o.Hunt
	if r.Property != "" {
		r.Build = release.Build()
	}
	return r
}

// SavedSet returns the scenario's overrides as files store them. Their paths also hold in another clone, and lack the user's name.
func (s *Scenario) SavedSet() []string { return overridden(s.Set(), s.located...) }

// JSON returns the contents of the repro file.
func (r *Repro) JSON() []byte { return result.Indented(r) }

var reproSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&Repro{})) })

// ReadRepro parses a repro strictly. name is the file name used in errors.
func (c *Catalog) ReadRepro(name string, data []byte) (*Repro, error) {
	if got := otherThanRepro(data); got != "" && len(data) <= MaxReproSize { // the parser reports a larger file's size
		return nil, document.Problems{{File: name, Got: got, Want: "a repro.json written by run or hunt"}}
	}
	root, problems := document.ParseWithin(name, data, MaxReproSize)
	if root == nil {
		return nil, problems.Sorted()
	}
	r, d := &Repro{catalog: c, dir: filepath.Dir(name)}, &document.Decoder{}
	d.Into(root, r, "$")
	problems = append(problems, document.Merge(d.Problems, reproSchema().Check(root))...)
	if len(problems) == 0 {
		problems = r.check(root)
	}
	if len(problems) > 0 {
		return nil, problems.Sorted()
	}
	isResolved := r.Resolved.isOf(r.Source, r.Set)
	r.Set = origin.WithDefaults(r.Version, r.Source, r.Set)
	if isResolved { // the added key only says which defaults the settings have
		r.Resolved.Of = hashOfInput(r.Source, r.Set)
	}
	if r.Hunt != nil {
		r.Hunt.Set = origin.WithDefaults(r.Version, r.Source, r.Hunt.Set)
	}
	return r, nil
}

// otherThanRepro describes a file that cannot be a repro, and returns "" for one that may be. It spares a large file the
// YAML parser, which needs a hundred times the file's size in memory.
func otherThanRepro(data []byte) string {
	switch {
	case bytes.HasPrefix(data, []byte(`{"lightcone":`)):
		return "a trace"
	case !bytes.Contains(data, []byte("lightcone repro")): // any version, so that the schema can name a wrong one
		return fmt.Sprintf("a file without the format %q", ReproFormat)
	case isCutShort(data):
		return "a file that is cut short"
	}
	return ""
}

// isCutShort reports whether data ends in the middle of a JSON value.
func isCutShort(data []byte) bool {
	var value json.RawMessage
	return errors.Is(json.NewDecoder(bytes.NewReader(data)).Decode(&value), io.ErrUnexpectedEOF)
}

// check validates what the schema cannot express.
func (r *Repro) check(root *document.Value) (problems document.Problems) {
	bad := func(path, want string) {
		v := root.Follow(path)
		problems = append(problems, v.Problem(path, v.String(), want))
	}
	messageNames("$.drop", r.Drop, bad)
	r.Edits.read(bad)
	if r.Every&(r.Every-1) != 0 {
		bad("$.every", "a power of two")
	}
	if steps, err := trace.ParseSteps(r.Trail); err != nil || len(steps) > trace.TrailSteps {
		bad("$.trail", fmt.Sprintf("base64 of at most %d steps of two bytes", trace.TrailSteps))
	}
	return problems
}

// trail returns the samples of the digest that were taken during the recorded run, which show where a replay diverges.
func (r *Repro) trail() trace.Trail {
	steps, _ := trace.ParseSteps(r.Trail) // validated by check
	return trace.Trail{Every: r.Every, Records: r.Records, Steps: steps}
}

// Settings returns the scenario of the repro's run.
func (r *Repro) Settings() (*Scenario, error) {
	files := attached(r.Files)
	files.Near = r.dir
	return r.catalog.readResolved(r.Scenario, r.Source, files, r.Set, r.Resolved)
}

// Plan returns the run that the repro describes.
func (r *Repro) Plan() (*Plan, error) {
	s, err := r.Settings()
	if err == nil {
		s, err = s.AsSaved(r.Code)
	}
	if err != nil {
		if here := r.catalog.Program(); r.Command != "" && r.Command != here {
			err = fmt.Errorf("%w\nthe repro was written by %s, with protocols that %s may lack: use %s replay", err, r.Command, here, r.Command)
		}
		return nil, err
	}
	s.Name = r.Scenario
	p, err := s.PlanSaved(r.Seed, r.Edits, r.Without)
	if err != nil {
		return nil, err
	}
	for _, text := range r.Drop {
		m, err := sim.ParseMessageName(text)
		if err != nil {
			return nil, err
		}
		p.Config.Drop = append(p.Config.Drop, m)
	}
	return p, nil
}

// Study returns the study that the repro's scenario names, or whose scenario it is. It returns nil if the run was
// edited, or if the study does not support its settings, which a hunt or a sweep may have chosen.
func (r *Repro) Study() Study {
	if r.Edits != nil {
		return nil
	}
	builtIn, ok := r.catalog.Study(r.Scenario)
	if !ok || !document.SameSettings(builtIn.Scenario(), []byte(r.Source)) {
		builtIn = nil
	}
	s, err := r.Settings()
	if err != nil { // Plan reports the error
		return nil
	}
	study, _ := s.study(builtIn) // the run can be replayed without an unknown study
	if study == nil || s.Unsupported(study, r.Seed) != nil {
		return nil
	}
	return study
}

// Unsupported returns the reason why a study cannot analyze a run of the scenario, or nil if it can.
func (s *Scenario) Unsupported(study Study, seed uint64) error {
	p, err := s.Plan(seed)
	if err == nil {
		_, err = study.Analyse(p)
	}
	return err
}

// Compare returns how an outcome differs from the recorded run, or nil if their digests match.
func (r *Repro) Compare(o *Outcome) *result.Divergence {
	got := Hex(o.Result.Digest)
	if r.Code == nil && o.Account.EventDigest != 0 { // lightcone 0.4 wrote the repro
		got = Hex(o.Account.EventDigest)
	}
	if got == r.Digest {
		return nil
	}
	d := &result.Divergence{Recorded: r.Digest, Got: got}
	if first, last, ok := r.trail().Part(o.Trail); ok {
		d.First, d.Last = first, last
	}
	return d
}

// Version is the version of lightcone. Every result records it, since another version may produce a different run for
// the same seed.
const Version = release.Version

// Keyed is the version string that is hashed into a sweep's identifying key. It is the oldest version whose sweep plans
// and interrupted sweeps this version can resume.
const Keyed = "0.1.0"
