package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/internal/input/document"
)

// Declared is the name of the scenario file in a folder.
const Declared = "scenario.yaml"

// Input is a scenario as its user has written it: parsed, but neither expanded nor validated. Nothing changes it, so it can be
// resolved with different overrides.
type Input struct {
	Root *document.Value // nil if the text cannot be parsed

	file     string // the name for errors
	text     string
	problems document.Problems // those of parsing
	files    *datafile.Set
	inSweep  bool // the overrides will include the levels of a point

	kind   inputKind
	study  Study  // the built-in study or example; otherwise nil
	folder string // the name of the scenario's folder, if the user has named that; otherwise ""
}

type inputKind int

const (
	fileInput    inputKind = iota // also a built-in study
	starterInput                  // what a protocol's name stands for
	exampleInput                  // a staged example that has the name of a protocol
)

func newInput(file string, data []byte, files *datafile.Set) *Input {
	in := &Input{file: file, text: string(data), files: files}
	in.Root, in.problems = document.Parse(file, data)
	return in
}

// Open reads a scenario by the path of a file or of a folder with a scenario.yaml, or else by the name of a built-in study.
// Failing those, it reads the starter of the protocol with that name. The starter also replaces a built-in example
// of the same name, if the overrides would spoil the execution that the example stages.
// The Study is the one that the key study names. Without that key, it is nil unless the scenario is built in.
func (c *Catalog) Open(arg string, sets ...string) (s *Scenario, study Study, err error) {
	in, err := c.Input(arg)
	if err != nil {
		return nil, nil, err
	}
	switch in.kind {
	case starterInput:
		s, err = c.readStarter(in, sets)
	case exampleInput:
		s, err = c.readExample(in, sets)
	default:
		s, err = c.resolve(in, sets)
	}
	if err != nil {
		return nil, in.study, err
	}
	if in.folder != "" && s.document.Get("name") == nil {
		s.Name = NameOfFile(in.folder)
	}
	study, err = s.study(in.study)
	return s, study, err
}

// OpeningOnce returns a copy of the catalog that reads and parses each scenario only once. It is for one command, since it
// does not notice an edit.
func (c *Catalog) OpeningOnce() *Catalog {
	own := *c.or()
	own.inputs = &openedInputs{finders: map[inputKey]func() (*Input, error){}}
	return &own
}

// Input returns the input that [Catalog.Open] resolves for an argument.
func (c *Catalog) Input(arg string) (*Input, error) {
	c = c.or()
	find := sync.OnceValues(func() (*Input, error) { return c.findInput(arg) })
	if c.inputs != nil {
		find = c.inputs.first(inputKey{arg, c.startersFirst}, find)
	}
	return find()
}

// openedInputs remembers how each argument was resolved. It has no sync.Map, whose generic code would be compiled again
// in every package that uses a Catalog.
type openedInputs struct {
	mu      sync.Mutex
	finders map[inputKey]func() (*Input, error)
}

type inputKey struct {
	arg           string
	startersFirst bool
}

// first returns the first function that was given for a key.
func (o *openedInputs) first(key inputKey, find func() (*Input, error)) func() (*Input, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.finders[key] == nil {
		o.finders[key] = find
	}
	return o.finders[key]
}

func (c *Catalog) findInput(arg string) (*Input, error) {
	study, isStudy := c.Study(arg)
	p, isProtocol := c.protocol(arg)
	if isProtocol && (c.startersFirst || !isStudy && !isOnDisk(arg)) {
		return c.starterInput(p)
	}
	if isStudy && !isOnDisk(arg) {
		in := newInput(arg+".yaml", study.Scenario(), filesOf(study))
		in.study = study
		if isProtocol && c.isUnlisted(arg) {
			in.kind = exampleInput
		}
		return in, nil
	}
	if info, err := os.Stat(arg); err == nil && info.IsDir() {
		return c.folderInput(arg)
	}
	data, err := document.ReadFile(arg, document.MaxSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, c.unknownScenario(arg)
	}
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(bytes.TrimLeft(data, "{ \t\r\n"), []byte(`"format": "lightcone `)) {
		return nil, fmt.Errorf("experiments: %s is a repro, want a scenario; use the replay command to run a repro", arg)
	}
	return newInput(arg, data, &datafile.Set{Dir: folderOf(filepath.Dir(arg))}), nil
}

// folderInput reads the scenario in a folder. A scenario without a name gets the folder's.
func (c *Catalog) folderInput(folder string) (*Input, error) {
	file := filepath.Join(folder, Declared)
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("experiments: %s is a directory, want a file, or a %s in it", folder, Declared)
	}
	in, err := c.findInput(file)
	if err != nil {
		return nil, err
	}
	in.folder, _ = filepath.Abs(folder) // without it, the scenario keeps the name of its file
	return in, nil
}

func folderOf(path string) folder { return folder{os.DirFS(path).(fs.StatFS), path} }

func (c *Catalog) isUnlisted(name string) bool {
	return slices.ContainsFunc(c.or().unlisted, func(s Study) bool { return s.Name() == name })
}

// isOnDisk reports whether a name is that of a file that may be a scenario, or of a folder with one.
func isOnDisk(name string) bool {
	info, err := os.Stat(name)
	if err == nil && info.IsDir() {
		_, err = os.Stat(filepath.Join(name, Declared))
		return err == nil
	}
	// A user's command is often named after its protocol, and is far too large for a scenario.
	return err == nil && info.Size() <= document.MaxSize
}

// filesOf returns the data files of a study.
func filesOf(s Study) *datafile.Set {
	if a, ok := s.(Attached); ok {
		return &datafile.Set{Dir: a.Files()}
	}
	return &datafile.Set{}
}
