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
	"reflect"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host/build"
	"lightcone/internal/text/prose"
)

// This file selects the packages that a change can affect.
//
// A change to Go source, prose or a file in testdata affects the packages that build, embed or may read the file. A change to any
// other file affects all packages. A test is assumed to read the files below its folder, and the files that its code names. A test
// that uses "..", runtime.Caller or os.Getwd could read any file. A change to comments or layout does not make a test edited.

// change is the difference between a commit and the files on disk. All its paths are absolute.
type change struct {
	root    string   // of the repository, without symbolic links
	base    string   // the commit
	files   []string // those that were added, edited or deleted
	ignored []string // the files and folders that git ignores, and so cannot compare
	linked  []string // the targets of the repository's symbolic links

	packages map[string]dependency // all that go into the tests, by import path
	reaches  map[string]reach      // caches reachOfSource
}

func (c *change) git(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = c.root
	out, err := build.Output(cmd)
	return strings.TrimSuffix(string(out), "\n"), err
}

// readChange compares the files on disk with the commit at which HEAD has left a revision. It leaves out the untracked
// files at or below the paths in written.
func readChange(ctx context.Context, dir, revision string, written []string) (c *change, err error) {
	c = &change{root: dir, reaches: map[string]reach{}}
	if c.root, err = c.git(ctx, "rev-parse", "--show-toplevel"); err != nil {
		return nil, fmt.Errorf("--since needs git, and a module in a repository: %w", err)
	}
	if c.base, err = c.git(ctx, "merge-base", "--end-of-options", revision, "HEAD"); err != nil {
		return nil, fmt.Errorf("--since: %q shares no commit with HEAD (%w); check the name, and fetch the history if the clone is shallow", revision, err)
	}
	list := func(command string, args ...string) (paths []string) {
		names, failure := c.git(ctx, append([]string{command, "-z"}, args...)...)
		err = cmp.Or(err, failure)
		for _, name := range strings.FieldsFunc(names, func(r rune) bool { return r == 0 }) {
			paths = append(paths, filepath.Join(c.root, name))
		}
		return paths
	}
	untracked := list("ls-files", "--others", "--exclude-standard")
	c.files = list("diff", "--name-only", "--no-renames", "--ignore-submodules=none", c.base, "--")
	for _, file := range untracked {
		if isSource(file) || !isWithinAny(file, written) {
			c.files = append(c.files, file)
		}
	}
	c.ignored = list("ls-files", "--others", "--exclude-standard", "--ignored", "--directory")
	for _, file := range slices.Concat(list("ls-files", "--recurse-submodules"), untracked, c.ignored) {
		if target, ok := linkTarget(file); ok {
			c.linked = append(c.linked, target)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("--since: %w", err)
	}
	return c, nil
}

// linkTarget returns the path that a symbolic link names, even if that is missing or another link.
func linkTarget(link string) (target string, isLink bool) {
	target, err := os.Readlink(link)
	if err != nil {
		return "", false
	}
	if !filepath.IsAbs(target) {
		target = filepath.Join(filepath.Dir(link), target)
	}
	return filepath.Join(realPath(filepath.Dir(target)), filepath.Base(target)), true
}

// baseOfEdits returns the commit that tells which tests are new or edited. For a pull request, CI checks out a merge into the
// branch's latest commit, but may give the hash of an older one. The tests that others have added since are not the author's.
func (c *change) baseOfEdits(ctx context.Context, revision string) string {
	succeeds := func(args ...string) bool {
		_, err := c.git(ctx, args...)
		return err == nil
	}
	isDetached := !succeeds("symbolic-ref", "-q", "HEAD")
	isMerge := succeeds("rev-parse", "-q", "--verify", "HEAD^2")
	if revision == c.base && isDetached && isMerge && succeeds("merge-base", "--is-ancestor", c.base, "HEAD^1") {
		return "HEAD^1"
	}
	return c.base
}

// dependency is a package in the output of go list -test -deps.
type dependency struct {
	ImportPath, Dir      string
	Standard, Incomplete bool
	Module               *module
	Deps                 []string

	GoFiles, CgoFiles, EmbedFiles                        []string
	EmbedPatterns, TestEmbedPatterns, XTestEmbedPatterns []string
}

type module struct {
	Version string
	Replace *module
}

// isEditable reports whether a package's source is the user's own. A version in go.mod stands for the source of any other.
func (d dependency) isEditable() bool {
	m := d.Module
	if m != nil && m.Replace != nil {
		m = m.Replace
	}
	return !d.Standard && d.Dir != "" && (m == nil || m.Version == "")
}

// paths returns the absolute paths of some of a package's files.
func (d dependency) paths(names ...[]string) (all []string) {
	for _, name := range slices.Concat(names...) {
		all = append(all, filepath.Join(d.Dir, name))
	}
	return all
}

// owns reports whether a file is, or was, a part of a package or one of its fixtures. Test files do not count.
func (d dependency) owns(file string) bool {
	if !isWithin(file, d.Dir) {
		return false
	}
	name := strings.TrimPrefix(file, d.Dir+"/")
	isBuilt := filepath.Dir(file) == d.Dir && !strings.HasSuffix(name, "_test.go") && !isProse.MatchString(file)
	return isBuilt || isWithin(name, "testdata") || d.embeds(name)
}

// embeds goes by the patterns, since the list of embedded files lacks those that were deleted.
func (d dependency) embeds(name string) bool {
	for _, pattern := range slices.Concat(d.EmbedPatterns, d.TestEmbedPatterns, d.XTestEmbedPatterns) {
		for part := name; part != "."; part = filepath.Dir(part) {
			if matches, _ := filepath.Match(strings.TrimPrefix(pattern, "all:"), part); matches {
				return true
			}
		}
	}
	return false
}

// dependencies returns all packages that go into the tests, by import path.
func (s *session) dependencies(ctx context.Context) (map[string]dependency, error) {
	var fields []string
	for f := range reflect.TypeFor[dependency]().Fields() {
		fields = append(fields, f.Name)
	}
	flags, err := s.tools.TestSelection(s.buildFlags())
	if err != nil {
		return nil, err
	}
	list := []string{"list", "-e", "-test", "-deps", "-json=" + strings.Join(fields, ",")}
	out, err := build.Output(s.tools.Go(ctx, slices.Concat(list, flags, s.Packages)...))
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

func isWithinAny(path string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return isWithin(path, dir) })
}

var (
	isProse    = regexp.MustCompile(`\.md$|/LICENSE$|/\.gitignore$`)
	isManifest = regexp.MustCompile(`/go\.(mod|sum|work|work\.sum)$`)
)

func isSource(file string) bool { return strings.HasSuffix(file, ".go") }

func (c *change) isFixture(file string) bool {
	return strings.Contains(strings.TrimPrefix(file, c.root), "/testdata/")
}

// affectsAll reports whether a changed file may matter to any test. Only Go source, prose and fixtures are known to have few
// readers.
func (c *change) affectsAll(file string) bool {
	info, err := os.Stat(file)
	isFolder := err == nil && info.IsDir() // a submodule, or a link; git does not list the files in it
	hasFewReaders := isSource(file) || isProse.MatchString(file) || c.isFixture(file)
	return !hasFewReaders || isFolder || isManifest.MatchString(file) || isWithinAny(file, c.linked)
}

// affects reports whether the change can affect a package's tests, whose binary gets some arguments.
func (c *change) affects(p *pkg, args []string) bool {
	binary, isListed := c.packages[p.importPath+".test"]
	if !isListed { // the build reports why
		return true
	}
	dir := realPath(p.dir)
	var code reach
	for _, path := range binary.Deps {
		d := c.packages[path]
		isMissing := d.Dir == "" // perhaps because of this change
		if isMissing || d.Incomplete || slices.ContainsFunc(c.files, d.owns) || d.isEditable() && c.cannotCompare(d) {
			return true
		}
		if d.isEditable() {
			for _, file := range d.paths(d.GoFiles, d.CgoFiles) {
				code.add(c.reachOfSource(file))
			}
			code.leaves = code.leaves || slices.ContainsFunc(d.paths(d.EmbedFiles), c.fileLeadsOut)
		}
	}
	for _, arg := range args {
		code.add(c.reachOfString(arg))
	}
	code.leaves = code.leaves || code.opens && c.dataLeadsOut(dir)
	return slices.ContainsFunc(c.files, func(file string) bool {
		isOwnTest := filepath.Dir(file) == dir && strings.HasSuffix(file, "_test.go")
		owner, _, isFixture := strings.Cut(strings.TrimPrefix(file, c.root), "/testdata/")
		isShared := isFixture && isWithin(dir, c.root+owner) // a library may look for testdata in the folders above
		return isOwnTest || isShared || code.reads(file, dir)
	})
}

// cannotCompare reports whether a package has files that git does not see. They may be generated, or in the folder of a
// replace directive.
func (c *change) cannotCompare(d dependency) bool {
	return slices.ContainsFunc(d.paths(d.GoFiles, d.CgoFiles, d.EmbedFiles), func(file string) bool {
		return !isWithin(realPath(file), c.root) || isWithinAny(file, c.ignored)
	})
}

// selectChanged obeys --since: it drops the packages that are not affected, and notes the changed tests of the others.
func (s *session) selectChanged(ctx context.Context) error {
	written := []string{realPath(s.JUnit)} // by an earlier command
	for _, p := range s.packages {
		written = append(written, realPath(s.packageOutput(p)))
	}
	c, err := readChange(ctx, s.Dir, s.Since, written)
	if err != nil {
		return err
	}
	if c.packages, err = s.dependencies(ctx); err != nil {
		return err
	}
	all := slices.ContainsFunc(c.files, c.affectsAll) || slices.Contains(c.files, realPath(s.Known))
	withTests := filter(s.packages, (*pkg).hasTests)
	s.candidates = len(withTests)
	s.packages = filter(withTests, func(p *pkg) bool { return all || c.affects(p, s.Args) })
	if base := c.baseOfEdits(ctx, s.Since); base != c.base {
		if c, err = readChange(ctx, s.Dir, base, written); err != nil {
			return err
		}
	}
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
