package gotest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host/build"
	"lightcone/internal/prose"
)

// This file selects the packages that a change can affect.

// change is the difference between a commit and the files on disk.
type change struct {
	root  string   // of the repository, without symbolic links
	base  string   // the commit
	files []string // absolute; those that were added, edited or deleted
}

func (c *change) git(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = c.root
	out, err := build.Output(cmd)
	return strings.TrimSuffix(string(out), "\n"), err
}

// readChange compares the files on disk with the commit at which HEAD has left a revision.
func readChange(ctx context.Context, dir, revision string) (c *change, err error) {
	c = &change{root: dir}
	if c.root, err = c.git(ctx, "rev-parse", "--show-toplevel"); err != nil {
		return nil, fmt.Errorf("--since needs git, and a module in a repository: %w", err)
	}
	if c.base, err = c.git(ctx, "merge-base", "--end-of-options", revision, "HEAD"); err != nil {
		return nil, fmt.Errorf("--since: %q shares no commit with HEAD (%w); check the name, and fetch the history if the clone is shallow", revision, err)
	}
	for _, list := range [][]string{
		{"diff", "-z", "--name-only", "--no-renames", c.base, "--"},
		{"ls-files", "-z", "--others", "--exclude-standard"},
	} {
		names, err := c.git(ctx, list...)
		if err != nil {
			return nil, fmt.Errorf("--since: %w", err)
		}
		for _, name := range strings.FieldsFunc(names, func(r rune) bool { return r == 0 }) {
			c.files = append(c.files, filepath.Join(c.root, name))
		}
	}
	return c, nil
}

// dependency is a package in the output of go list -test -deps.
type dependency struct {
	ImportPath, Dir  string
	Deps, EmbedFiles []string
}

// dependencies returns all packages that go into the tests, by import path.
func (s *session) dependencies(ctx context.Context) (map[string]dependency, error) {
	list := []string{"list", "-e", "-test", "-deps", "-json=ImportPath,Dir,Deps,EmbedFiles"}
	out, err := build.Output(s.tools.Go(ctx, slices.Concat(list, s.buildFlags(), s.Packages)...))
	all := map[string]dependency{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); err == nil && decoder.More(); {
		var d dependency
		err = decoder.Decode(&d)
		d.Dir = realPath(d.Dir)
		all[d.ImportPath] = d
	}
	return all, err
}

// realPath returns a path as git names it, or "" if it is empty.
func realPath(path string) string {
	if path == "" {
		return ""
	}
	absolute, _ := filepath.Abs(path)
	resolved, _ := filepath.EvalSymlinks(absolute)
	return cmp.Or(resolved, absolute)
}

func isWithin(path, dir string) bool { return dir != "" && strings.HasPrefix(path+"/", dir+"/") }

// isProse matches the files that tests are taken not to read.
var isProse = regexp.MustCompile(`\.md$|/LICENSE$|^/\.github/|/\.gitignore$`)

// affects reports whether a file can affect the tests in a folder, which are built from some packages.
func (c *change) affects(file, dir string, parts []dependency) bool {
	embeds := func(d dependency) bool { return slices.Contains(d.EmbedFiles, strings.TrimPrefix(file, d.Dir+"/")) }
	inRepository := strings.TrimPrefix(file, c.root)
	owner, _, isData := strings.Cut(inRepository, "/testdata/")
	isSource := strings.HasSuffix(file, ".go")
	switch {
	case slices.ContainsFunc(parts, embeds):
		return true
	case isData && (isWithin(dir, c.root+owner) || slices.ContainsFunc(parts, func(d dependency) bool { return d.Dir == c.root+owner })):
		return true
	case strings.HasSuffix(file, "_test.go"):
		return filepath.Dir(file) == dir
	case isSource: // a package without a folder is missing, perhaps because of this change
		return slices.ContainsFunc(parts, func(d dependency) bool { return d.Dir == filepath.Dir(file) || d.Dir == "" })
	}
	return !isData && !isProse.MatchString(inRepository) // such as go.mod, or a file that any test may read
}

// selectChanged obeys --since: it drops the packages that are not affected, and notes the changed tests of the others.
func (s *session) selectChanged(ctx context.Context) error {
	c, err := readChange(ctx, s.Dir, s.Since)
	if err != nil {
		return err
	}
	written := []string{realPath(s.JUnit)} // by an earlier command
	for _, p := range s.packages {
		written = append(written, realPath(s.packageOutput(p)))
	}
	c.files = slices.DeleteFunc(c.files, func(file string) bool {
		return slices.ContainsFunc(written, func(path string) bool { return isWithin(file, path) })
	})
	all, err := s.dependencies(ctx)
	if err != nil {
		return err
	}
	withTests := filter(s.packages, (*pkg).hasTests)
	s.candidates = len(withTests)
	s.packages = filter(withTests, func(p *pkg) bool {
		binary, isValid := all[p.importPath+".test"]
		var parts []dependency
		for _, path := range binary.Deps {
			parts = append(parts, all[path])
		}
		dir := realPath(p.dir)
		return !isValid || slices.ContainsFunc(c.files, func(file string) bool { return c.affects(file, dir, parts) })
	})
	for _, p := range s.packages {
		p.changes = c.testChanges(ctx, p)
	}
	return nil
}

// testChanges compares the test files of a package with their old versions.
func (c *change) testChanges(ctx context.Context, p *pkg) testChanges {
	dir := realPath(p.dir)
	var before, after []string
	for _, name := range p.testFiles {
		file := filepath.Join(dir, name)
		source, _ := os.ReadFile(file) // the build reports a file that cannot be read
		after = append(after, string(source))
		if !slices.Contains(c.files, file) {
			before = append(before, string(source))
		}
	}
	for _, file := range c.files {
		if filepath.Dir(file) == dir && strings.HasSuffix(file, "_test.go") {
			source, _ := c.git(ctx, "show", c.base+":"+strings.TrimPrefix(file, c.root+"/")) // a new file has none
			before = append(before, source)
		}
	}
	return compareTests(before, after)
}

// sinceText returns the summary's line about --since.
func (s *session) sinceText() string {
	if s.Since == "" {
		return ""
	}
	text := fmt.Sprintf("The changes since %s affect %d of %s", s.Since, len(s.packages), prose.Count(s.candidates, "package"))
	changed := 0
	for _, p := range s.packages {
		changed += len(filter(p.tests, func(name string) bool { return p.changes.affected[name] }))
	}
	if changed > 0 {
		text += fmt.Sprintf(", with %d times the seeds for %s", changedWeight, prose.Count(changed, "new or changed test"))
	}
	return text + "\n"
}
