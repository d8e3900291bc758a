package programs

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/host/workload"
)

var (
	builds, cancelBuilds = context.WithCancel(context.Background())

	// building is held for reading during each build, so that Shutdown can wait until the compilers have ended.
	building sync.RWMutex
)

// Shutdown ends the builds in progress. The program must exit afterward, which ends the processes of all nodes.
func Shutdown() {
	cancelBuilds()
	building.Lock()
}

// binaries holds the builds of a scenario's programs.
type binaries struct {
	nodes []hosted.Node
	code  []scenario.Code
	sdks  map[string]build.SDK // by the names in code

	sources map[string]build.Source // by the path of the binary
}

// build builds all programs, or finds them in the cache.
func (x *section) build() (*binaries, error) {
	building.RLock()
	defer building.RUnlock()
	b := &binaries{sdks: map[string]build.SDK{}, sources: map[string]build.Source{}}
	for _, n := range x.nodes {
		if err := b.addNode(n); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// Code implements scenario.Compiled.
func (x *section) Code() ([]scenario.Code, error) {
	b, err := x.build()
	if err != nil {
		return nil, err
	}
	return b.code, nil
}

// compile builds a command. name says what it is for.
func (b *binaries) compile(name string, c command) (hosted.Command, error) {
	binary, err := hosted.Build(builds, c.source, func() { fmt.Fprintf(os.Stderr, "building %s from %s\n", name, c.source.Package) })
	if err != nil {
		return hosted.Command{}, fmt.Errorf("programs: %s: %w", name, err)
	}
	b.sources[binary.Path] = c.source
	code := scenario.Code{Program: name, Hash: binary.Code.Hash, Go: binary.Code.Go}
	if !slices.Contains(b.code, code) {
		b.code = append(b.code, code)
		b.sdks[name] = binary.SDK
	}
	return hosted.Command{Binary: binary.Path, Args: c.args, Env: c.env, SDK: binary.SDK.Enabled}, nil
}

// addNode builds all that a node may run.
func (b *binaries) addNode(n *node) error {
	p := n.program
	built := hosted.Node{
		Name:         n.name,
		Files:        n.files,
		Client:       n.endsRun(),
		Restart:      hosted.RestartPolicy(p.Restart),
		RestartDelay: time.Duration(p.RestartDelay),
		Roles:        n.roles,
		Once:         p.Once,
		After:        n.after,
		Ready:        n.ready,
		Needed:       n.needed,
		BuiltIn:      p.builtIn != nil,
	}
	first, err := n.initialCommand()
	if err != nil {
		return err
	}
	if built.Command, err = b.compile(p.name, first); err != nil {
		return err
	}
	built.Versions = map[string]hosted.Command{initial: built.Command}
	for _, version := range slices.Sorted(maps.Keys(p.Versions)) {
		if built.Versions[version], err = b.compile(p.name+" (version "+version+")", n.commands[version]); err != nil {
			return err
		}
	}
	for _, step := range n.steps {
		c, err := b.compile(p.name+" (init)", step)
		if err != nil {
			return err
		}
		built.Steps = append(built.Steps, c)
	}
	b.nodes = append(b.nodes, built)
	return nil
}

func (n *node) initialCommand() (command, error) {
	if n.program.builtIn == nil {
		return n.commands[initial], nil
	}
	cfg := *n.program.builtIn
	cfg.Index = n.index
	argument, _ := json.Marshal(cfg) // it has only plain data
	source, err := workload.Source()
	return command{source: source, args: []string{string(argument)}}, err
}
