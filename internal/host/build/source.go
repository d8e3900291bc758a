package build

import (
	"context"
	"fmt"
	gobuild "go/build"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
)

// Source names a main package that runs as a node, in a process of its own.
type Source struct {
	Dir string // from which Package is resolved
	// Package is a folder, which is built in whatever module holds it; an import path that the module in Dir provides; or
	// an import path with a version, such as example.com/db/cmd/db@v1.2.3.
	Package       string
	Tags, LDFlags string
	Assertions    bool // see Request
	Debug         bool // see Request
}

// programs maps a Source to the function that returns its binary.
var programs sync.Map

// Once returns the binary of a program. A process builds each program once, so that all of its runs have the same code.
// slow is as in [Request].
func Once(ctx context.Context, s Source, slow func()) (*Binary, error) {
	binary, _ := programs.LoadOrStore(s, sync.OnceValues(func() (*Binary, error) {
		dir, target, err := s.locate()
		if err != nil {
			return nil, err
		}
		name, _, _ := strings.Cut(filepath.Base(filepath.Join(dir, target)), "@")
		b, err := Build(ctx, Request{
			Kind:       Program,
			Dir:        dir,
			Package:    []string{target},
			Name:       strings.TrimSuffix(name, ".go"),
			Flags:      Flags(s.Tags, s.LDFlags),
			Assertions: s.Assertions,
			Debug:      s.Debug,
			Slow:       slow,
		})
		if err != nil {
			return nil, fmt.Errorf("cannot build %s:\n%w", s.Package, err)
		}
		return b, nil
	}))
	b, err := binary.(func() (*Binary, error))()
	if err != nil && ctx.Err() != nil {
		programs.Delete(s)
	}
	return b, err
}

// exactVersion matches a tag or a commit. Other queries, such as latest, would name another program tomorrow.
var exactVersion = regexp.MustCompile(`^(v\d+\.\d+\.\d+[\w.+-]*|[0-9a-f]{7,40})$`)

// locate returns the folder in which the go command runs, and the argument that names the package there.
func (s Source) locate() (dir, target string, err error) {
	if !gobuild.IsLocalImport(s.Package) && !filepath.IsAbs(s.Package) {
		path, version, released := strings.Cut(s.Package, "@")
		switch {
		case path == "" || strings.HasPrefix(path, "-") || strings.Contains(path, "..."):
			return "", "", fmt.Errorf("the package is %q, want one main package, such as ./cmd/db", s.Package)
		case released && !exactVersion.MatchString(version):
			return "", "", fmt.Errorf("the version of %s is %q, want a tag such as v1.2.3, or a commit", path, version)
		}
		return s.Dir, s.Package, nil
	}
	dir = s.Package
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(s.Dir, dir)
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return "", "", err
	}
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return "", "", fmt.Errorf("cannot build %s: %w", s.Package, err)
	case !info.IsDir():
		return filepath.Dir(dir), "./" + filepath.Base(dir), nil
	}
	return dir, ".", nil
}

// Node is the source of a main package that runs in lockstep.
type Node struct {
	Dir           string
	Files         []string // the files in Dir to compile; empty means the package
	Tags, LDFlags string   // as for go build
}

// Request returns the request that builds the node.
func (n Node) Request() Request {
	r := Request{Kind: Lockstep, Dir: n.Dir, Package: n.Files, Name: "node", Flags: Flags(n.Tags, n.LDFlags)}
	if len(n.Files) == 0 {
		r.Package = []string{"."}
	}
	return r
}
