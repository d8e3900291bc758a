package site

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine"
	"lightcone/sim"
)

// welcome is a scenario that only the page has. Tours can use it by name.
//
//go:embed welcome.yaml
var welcome []byte

const welcomeName = "five-servers"

// Tour is a question on the start page, and the steps that answer it. See docs/reference/diagrams-and-web-page.md.
type Tour struct {
	Name, Question, Topic string
	Algorithm             string // named on the start page; the first step's protocol unless the file gives it
	Violation             string `json:",omitempty"` // the words for a failed check; if "", the page names the check
	Seed                  uint64 `json:",string"`
	Files                 []scenario.Attachment
	Steps                 []Step

	root *document.Value // for the positions of problems
}

// Step is a moment of a run, with a caption.
type Step struct {
	Caption, Try string
	Settings     []string  `json:",omitempty"` // the paths of the settings that the step offers to change
	Show         []string  `json:",omitempty"` // the names of the step's pictures; if nil, all that the run has
	Source       string    // the scenario, with the overrides of this step and all earlier ones
	Table        *table    `json:",omitempty"` // of runs whose verdicts the reader predicts
	At           *sim.Time `json:",omitempty"` // if nil, the page picks the moment
	From         *sim.Time `json:",omitempty"` // where the diagram starts; if nil, the page picks its window

	expect []string
}

// tourFile is the format of a tour.
type tourFile struct {
	Question  string     `yaml:"question" jsonschema:"required,minLength=1,maxLength=200" jsonschema_description:"the question that the tour answers"`
	Topic     string     `yaml:"topic" jsonschema:"required,minLength=1,maxLength=60" jsonschema_description:"the heading under which the start page lists the question"`
	Algorithm string     `yaml:"algorithm" jsonschema:"maxLength=60" jsonschema_description:"the algorithm's name on the start page; default: the protocol of the first step"`
	Violation string     `yaml:"violation" jsonschema:"maxLength=100" jsonschema_description:"the words for a failed check, such as: The promise is broken; default: the name of the check"`
	Scenario  any        `yaml:"scenario" jsonschema:"required" jsonschema_description:"a built-in name, a file next to the tour, or the scenario itself"`
	Seed      uint64     `yaml:"seed" jsonschema:"minimum=0" jsonschema_description:"the seed; default: 1"`
	Steps     []stepFile `yaml:"steps" jsonschema:"required,minItems=1,maxItems=50" jsonschema_description:"the steps, in order"`
}

type stepFile struct {
	Caption  string             `yaml:"caption" jsonschema:"required,minLength=1,maxLength=1000" jsonschema_description:"what the reader sees at this step, and why"`
	Try      string             `yaml:"try" jsonschema:"maxLength=1000" jsonschema_description:"something for the reader to try"`
	At       *document.Duration `yaml:"at" jsonschema_description:"the time to show; default: the page picks it"`
	From     *document.Duration `yaml:"from" jsonschema_description:"the time at which the diagram starts; needs at"`
	Set      []string           `yaml:"set" jsonschema_description:"overrides, as after --set, for this step and all later ones"`
	Settings []string           `yaml:"settings" jsonschema:"maxItems=4,uniqueItems=true" jsonschema_description:"settings of the scenario that the reader can change next to the text, such as params.heartbeat"`
	Show     []string           `yaml:"show" jsonschema:"minItems=1,uniqueItems=true,enum=diagram,enum=overview,enum=nodes,enum=ring,enum=log,enum=graph,enum=timeline" jsonschema_description:"the pictures of this step and the later ones; default: all that the run has"`
	Table    *tableFile         `yaml:"table" jsonschema_description:"a table of runs whose verdicts the reader predicts"`
	Expect   []string           `yaml:"expect" jsonschema_description:"texts that the narration or the headline must contain"`
}

var tourSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&tourFile{})) })

// parseTour reads a tour and the scenario of each step, but runs nothing. It reads other files from dir. If there are problems, the
// tour is nil or has only the steps before the first invalid one.
func parseTour(catalog *scenario.Catalog, dir fs.FS, file string, data []byte) (*Tour, document.Problems) {
	root, problems := document.Parse(file, data)
	if root == nil {
		return nil, problems
	}
	f, d := tourFile{Seed: 1}, &document.Decoder{}
	d.Into(root, &f, "$")
	problems = append(problems, document.Merge(d.Problems, tourSchema().Check(root))...)
	t := &Tour{Name: scenario.NameOf(file), Question: f.Question, Topic: f.Topic, Algorithm: f.Algorithm, Violation: f.Violation, Seed: f.Seed, root: root}
	if root.Get("scenario") == nil {
		return nil, problems
	}
	s, bad := t.openScenario(catalog, dir)
	if s == nil {
		return nil, append(problems, bad...)
	}
	valid := len(problems) == 0
	var diagrams []string
	for i, step := range f.Steps {
		if step.Show != nil {
			diagrams = step.Show
		}
		if from := fmt.Sprintf("$.steps[%d].from", i); step.From != nil && (step.At == nil || *step.From >= *step.At) {
			problems = document.Merge(problems, t.problem(from, root.Follow(from).String(), "a time before the step's at; add or change at, or remove from"))
		}
		if next, err := s.with(step.Set); err != nil {
			problems, valid = append(problems, t.overrideProblems(i, s, step.Set, err)...), false
		} else {
			s = next
		}
		if valid {
			problems = append(problems, t.settingProblems(i, s, step.Settings)...)
			cells, bad := t.readTable(i, s, step.Table)
			problems = append(problems, bad...)
			t.Files = s.files
			t.Algorithm = cmp.Or(t.Algorithm, s.protocol)
			t.Steps = append(t.Steps, Step{
				Caption:  step.Caption,
				Try:      step.Try,
				Settings: step.Settings,
				Source:   s.source,
				Table:    cells,
				At:       (*sim.Time)(step.At),
				From:     (*sim.Time)(step.From),
				expect:   step.Expect,
				Show:     diagrams,
			})
		}
	}
	return t, problems
}

// tourScenario is the scenario of a tour at one step.
type tourScenario struct {
	catalog  *scenario.Catalog
	dir      fs.FS // nil for a built-in scenario
	name     string
	source   string
	files    []scenario.Attachment
	protocol string
}

// with returns the scenario with overrides written into its source, or an error if the result is not valid.
func (s tourScenario) with(sets []string) (*tourScenario, error) {
	var err error
	if len(sets) > 0 {
		if s.source, err = s.catalog.Rewritten(s.dir, s.name, s.source, sets, false); err != nil {
			return nil, err
		}
	}
	var read *scenario.Scenario
	if s.dir == nil {
		read, err = s.catalog.ReadSaved(strings.TrimSuffix(s.name, ".yaml"), s.source, s.files, nil)
	} else {
		read, err = s.catalog.ReadIn(s.dir, s.name, []byte(s.source))
	}
	if err != nil {
		return nil, err
	}
	s.protocol = read.Protocol
	for _, f := range read.Files() { // earlier steps may need files that this one does not
		if !slices.Contains(s.files, f) {
			s.files = append(slices.Clip(s.files), f)
		}
	}
	return &s, nil
}

// openScenario returns the scenario before the first step.
func (t *Tour) openScenario(catalog *scenario.Catalog, dir fs.FS) (*tourScenario, document.Problems) {
	v, s := t.root.Get("scenario"), tourScenario{catalog: catalog, dir: dir, name: t.Name + ".yaml"}
	_, builtIn := catalog.Study(v.Raw)
	if _, err := catalog.Starter(v.Raw); err == nil && !builtIn {
		_, err = fs.Stat(dir, v.Raw)
		builtIn = err != nil // a file of that name takes precedence
	}
	switch {
	case v.Shape == document.Mapping:
		for _, k := range v.Keys {
			s.source += k.Name + ": " + k.Value.Typable() + "\n"
		}
	case v.Shape != document.Text:
		return nil, t.problem("$.scenario", v.String(), "a built-in name, a file next to the tour, or the keys of a scenario")
	case v.Raw == welcomeName:
		s.source = string(welcome)
	case builtIn:
		one, _, err := catalog.Open(v.Raw)
		if err != nil {
			return nil, t.moved("$.scenario", err)
		}
		s.dir, s.source, s.files = nil, one.Source(), one.Files()
	default:
		s.name = path.Clean(v.Raw)
		data, err := fs.ReadFile(dir, s.name)
		if err != nil {
			return nil, t.problem("$.scenario", v.String(), "a file in or below the tour's folder, or a built-in name: "+catalog.OneStudy(v.Raw))
		}
		s.dir, _ = fs.Sub(dir, path.Dir(s.name)) // the path is valid
		s.source = string(document.Decoded(data))
	}
	checked, err := s.with(nil)
	if err == nil {
		return checked, nil
	}
	problems, ok := errors.AsType[document.Problems](err)
	if !ok {
		return nil, t.moved("$.scenario", err)
	}
	for i, p := range problems {
		if v.Shape == document.Mapping && p.File == s.name {
			problems[i] = t.problem("$.scenario"+strings.TrimPrefix(p.Path, "$"), p.Got, p.Want)[0]
		}
	}
	return nil, problems
}

// overrideProblems places the error of a step's overrides. Each problem goes to the first override with which it appears.
func (t *Tour) overrideProblems(step int, s *tourScenario, sets []string, err error) (problems document.Problems) {
	at := func(i int) string { return fmt.Sprintf("$.steps[%d].set[%d]", step, i) }
	problems = t.moved(at(len(sets)-1), err)
	for i := len(sets) - 2; i >= 0; i-- {
		_, err := s.with(sets[:i+1])
		for _, earlier := range t.moved(at(i), err) {
			if k := slices.IndexFunc(problems, func(p document.Problem) bool { return p.Got == earlier.Got && p.Want == earlier.Want }); k >= 0 {
				problems[k] = earlier
			}
		}
	}
	return problems
}

// settingProblems reports the settings of a step that its scenario does not give, since the page would have no value to show.
func (t *Tour) settingProblems(step int, s *tourScenario, settings []string) (problems document.Problems) {
	root, _ := document.Parse(s.name, []byte(s.source)) // the scenario has been read
	values := engine.Values(root)
	for i, path := range settings {
		if _, given := values[path]; !given {
			want := "a key that the scenario has at this step, with list items by index as in faults[0].at; correct it, or add it with set"
			problems = append(problems, t.problem(fmt.Sprintf("$.steps[%d].settings[%d]", step, i), document.Quoted(path), want)...)
		}
	}
	return problems
}

// moved reports the problems of a scenario, if any, at a path of the tour.
func (t *Tour) moved(path string, err error) (moved document.Problems) {
	problems, ok := errors.AsType[document.Problems](err)
	if err != nil && !ok {
		return t.problem(path, "the error “"+err.Error()+"”", "a scenario that runs")
	}
	for _, p := range problems {
		if key := strings.TrimPrefix(strings.TrimPrefix(p.Path, "$"), "."); key != "" {
			p.Got += " for " + key
		}
		moved = append(moved, t.problem(path, p.Got, p.Want)...)
	}
	return moved
}

func (t *Tour) problem(path, got, want string) document.Problems {
	return document.Problems{t.root.Follow(path).Problem(path, got, want)}
}
