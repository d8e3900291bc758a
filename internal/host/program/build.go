package program

import (
	"context"
	"fmt"
	gobuild "go/build"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"lightcone/internal/host/build"
)

// binaries maps a build.Source to the function that returns its binary.
var binaries sync.Map

// Build returns the binary of a program. A process builds each program once, so that all of its runs have the same code.
// slow is as in [build.Request].
func Build(ctx context.Context, s build.Source, slow func()) (*build.Binary, error) {
	binary, _ := binaries.LoadOrStore(s, sync.OnceValues(func() (*build.Binary, error) {
		dir, target, err := locate(s)
		if err != nil {
			return nil, err
		}
		name, _, _ := strings.Cut(filepath.Base(filepath.Join(dir, target)), "@")
		b, err := build.Build(ctx, build.Request{
			Kind:       build.Program,
			Dir:        dir,
			Package:    []string{target},
			Name:       strings.TrimSuffix(name, ".go"),
			Flags:      build.Flags(s.Tags, s.LDFlags),
			Assertions: s.Assertions,
			Debug:      s.Debug,
			Slow:       slow,
		})
		if err != nil {
			return nil, fmt.Errorf("cannot build %s:\n%w", s.Package, err)
		}
		return b, nil
	}))
	b, err := binary.(func() (*build.Binary, error))()
	if err != nil && ctx.Err() != nil {
		binaries.Delete(s)
	}
	return b, err
}

// exactVersion matches a tag or a commit. Other queries, such as latest, would name another program tomorrow.
var exactVersion = regexp.MustCompile(`^(v\d+\.\d+\.\d+[\w.+-]*|[0-9a-f]{7,40})$`)

// locate returns the folder in which the go command runs, and the argument that names the package there.
func locate(s build.Source) (dir, target string, err error) {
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
