package programs

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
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

// compile builds a version of a node's program, or finds it in the cache.
func (n *node) compile(version string) (*build.Binary, error) {
	building.RLock()
	defer building.RUnlock()
	name := n.program.label(version)
	source := n.commands[version].source
	binary, err := build.Once(builds, source, func() { fmt.Fprintf(os.Stderr, "building %s from %s\n", name, source.Package) })
	if err != nil {
		return nil, fmt.Errorf("programs: %s: %w", name, err)
	}
	return binary, nil
}

// label names a version of a program.
func (p *entry) label(version string) string {
	if version == initial {
		return p.name
	}
	return p.name + " (version " + version + ")"
}

func (p *entry) allVersions() []string {
	return append([]string{initial}, slices.Sorted(maps.Keys(p.Versions))...)
}

// Code implements scenario.Compiled.
func (x *section) Code() ([]scenario.Code, error) {
	var all []scenario.Code
	for _, n := range x.nodes {
		for _, version := range n.program.allVersions() {
			binary, err := n.compile(version)
			if err != nil {
				return nil, err
			}
			code := scenario.Code{Program: n.program.label(version), Hash: binary.Code.Hash, Go: binary.Code.Go}
			if !slices.Contains(all, code) {
				all = append(all, code)
			}
		}
	}
	return all, nil
}

// built returns the node as its host needs it.
func (n *node) built() (hosted.Node, error) {
	p := n.program
	versions := map[string]hosted.Command{}
	for _, name := range p.allVersions() {
		binary, err := n.compile(name)
		if err != nil {
			return hosted.Node{}, err
		}
		c := n.commands[name]
		versions[name] = hosted.Command{Binary: binary.Path, Args: c.args, Env: c.env}
	}
	return hosted.Node{
		Name:         n.name,
		Command:      versions[initial],
		Versions:     versions,
		Files:        n.files,
		Client:       p.Client,
		Restart:      hosted.RestartPolicy(p.Restart),
		RestartDelay: time.Duration(p.RestartDelay),
		Roles:        n.roles,
	}, nil
}
