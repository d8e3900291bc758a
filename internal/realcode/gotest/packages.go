package gotest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/search/pool"
)

// pkg is a package under test.
type pkg struct {
	importPath string
	dir        string
	module     string   // the directory of its module
	target     []string // how to name it to the go command
	shared     []string // the real directories that its tests can read
	testFiles  []string
	changes    testChanges // under --since

	binary     string
	code       build.Code // of binary
	buildError string
	tests      []string // the selected top-level tests, examples and fuzz targets
	onlySetup  bool     // tests holds only startup, which is then not the name of a test
	controls   sync.Map // see passingTests

	series    []*series
	untried   int      // the tests whose first seed has neither ended nor been cut off
	polluters []string // the tests that were found to affect another
	stream    *stream  // under -json

	results
}

// ofFiles is the import path of a package that was given as a list of files.
const ofFiles = "command-line-arguments"

// buildFlags returns the flags that select what the go command builds.
func (o *Options) buildFlags() []string {
	flags := build.Flags(o.Tags, o.LDFlags)
	if o.Race {
		flags = append(flags, "-race")
	}
	if o.Mod != "" {
		flags = append(flags, "-mod="+o.Mod)
	}
	return flags
}

// listPackages resolves the patterns on the command line.
func (s *session) listPackages(ctx context.Context) ([]*pkg, error) {
	const fields = "ImportPath,Dir,Module,TestGoFiles,XTestGoFiles,Error"
	args := slices.Concat([]string{"list", "-e", "-find", "-json=" + fields}, s.buildFlags(), s.Packages)
	cmd := s.tools.Go(ctx, args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	complaint := strings.TrimSpace(stderr.String())
	if err != nil {
		return nil, errors.New(cmp.Or(complaint, err.Error()))
	}
	var all []*pkg
	var problems []error
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var listed struct {
			ImportPath, Dir           string
			Module                    struct{ Dir string }
			TestGoFiles, XTestGoFiles []string
			Error                     struct{ Err string }
		}
		if err := d.Decode(&listed); err != nil {
			return nil, fmt.Errorf("cannot read the output of go list: %w", err)
		}
		p := &pkg{
			importPath: listed.ImportPath,
			dir:        listed.Dir,
			module:     cmp.Or(listed.Module.Dir, listed.Dir),
			target:     []string{listed.ImportPath},
			testFiles:  slices.Concat(listed.TestGoFiles, listed.XTestGoFiles),
		}
		p.shared = s.shared(p)
		if p.importPath == ofFiles {
			p.target = s.Packages
		}
		if listed.Error.Err != "" && !p.hasTests() { // otherwise the build reports it
			problems = append(problems, errors.New(listed.Error.Err))
		}
		all = append(all, p)
	}
	if len(all) == 0 {
		problems = append(problems, errors.New(cmp.Or(complaint, "no package matches")))
	}
	return all, errors.Join(problems...)
}

// prepare selects the packages, builds them, and lists their tests.
func (s *session) prepare(ctx context.Context) (err error) {
	if s.packages, err = s.listPackages(ctx); err != nil {
		return err
	}
	if len(s.Order) > 0 && len(s.packages) > 1 {
		return errors.New("--order needs a single package")
	}
	if s.Since != "" {
		if err := s.selectChanged(ctx); err != nil {
			return err
		}
	}
	if s.only != nil {
		s.packages = slices.DeleteFunc(s.packages, func(p *pkg) bool { return s.only[p.importPath] == nil })
	}
	todo := slices.DeleteFunc(slices.Clone(s.packages), func(p *pkg) bool { return !p.hasTests() })
	if len(todo) == 0 {
		return nil
	}
	work := func(p *pkg) error {
		s.progress.Set("building %s; the first build takes a minute or two, and later ones are cached", p.importPath)
		for _, name := range p.testFiles {
			s.sources.keep(filepath.Join(p.dir, name))
		}
		binary, err := build.Build(ctx, s.test(p))
		if err != nil {
			p.buildError = err.Error()
			return nil
		}
		p.binary = binary.Path
		p.code = binary.Code
		if err := s.listTests(ctx, p); err != nil {
			return err
		}
		if s.only != nil && !p.onlySetup { // a build constraint may leave a test out of a build with the race detector
			p.tests = filter(p.tests, func(name string) bool { return slices.Contains(s.only[p.importPath], name) })
		}
		if unknown := filter(s.Order, func(name string) bool { return !slices.Contains(p.tests, name) }); len(unknown) > 0 {
			return fmt.Errorf("--order has %q, want top-level tests of %s that -run and -skip select", unknown, p.importPath)
		}
		return nil
	}
	// The first build compiles the standard library, which the others would otherwise compile too.
	errs := []error{work(todo[0])}
	for err := range pool.InOrder(s.Workers, slices.Values(todo[1:]), work) {
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (s *session) test(p *pkg) build.Request {
	name := path.Base(p.importPath) + ".test"
	return build.Request{Kind: build.Test, Dir: s.Dir, Package: p.target, Name: name, Flags: s.buildFlags()}
}

// startup stands for package initialization and TestMain in the results, if they fail before any test is known.
const startup = "TestMain"

// listingSeeds is the number of seeds with which a package's setup may fail before its tests count as unknown.
const listingSeeds = 20

// listTests asks a test binary which top-level tests the flags select. If it lists none, and its setup fails with some seed,
// the setup takes the place of the tests.
func (s *session) listTests(ctx context.Context, p *pkg) error {
	setupFails := false
	for n := range min(cmp.Or(s.Runs, listingSeeds), listingSeeds) {
		job := s.job(p, s.FirstSeed+n, nil)
		job.List = true
		job.Leaks = false
		e, err := s.execute(ctx, p, job)
		if err != nil {
			return err
		}
		if p.tests = e.log.listed; len(p.tests) > 0 {
			return nil
		}
		if complaint := e.refusedFlag(); complaint != "" {
			return fmt.Errorf("%s: %s", p.importPath, complaint)
		}
		isClean := e.Started && e.Ending.Kind == host.Exit && e.Code == 0
		setupFails = setupFails || !isClean
		// In a package without tests, TestMain may run a suite of its own, which then needs the other seeds too.
		mayFailLater := s.Run == "" && e.Varied && !setupFails
		if isClean && !mayFailLater || e.Ending.Kind == host.Unsupported || e.Ending.DependsOnMachine() {
			break
		}
	}
	if setupFails {
		p.tests = []string{startup} // which selects no test, but runs the setup
		p.onlySetup = true
	}
	return nil
}

var (
	unknownFlag    = regexp.MustCompile(`(?m)^(flag provided but not defined|invalid value ".*" for flag).*`)
	invalidPattern = regexp.MustCompile(`(?m)^testing: invalid regexp.*`)
)

// refusedFlag returns the complaint with which a test binary has refused its flags, or "". The text alone proves nothing,
// since a program may parse the arguments with flags of its own, and go on.
func (e *execution) refusedFlag() string {
	switch {
	case e.Ending.Kind == host.Exit && e.Code == 2 && !e.Started:
		return unknownFlag.FindString(e.log.text())
	case e.Ending.Kind == host.Exit && e.Code == 1 && e.Started:
		return invalidPattern.FindString(e.log.text())
	}
	return ""
}

// simulatedFolders are the top-level folders in which a node sees no real files, unless they hold the module.
var simulatedFolders = []string{"dev", "etc", "proc", "run", "sys", "tmp", "var"}

// shared returns the real directories that a package's tests can read.
func (s *session) shared(p *pkg) []string {
	dirs := []string{"/", "/data", "/usr", "/usr/bin", "/etc/ssl", "/etc/pki", "/etc/alternatives"}
	home, _ := os.UserHomeDir()
	for _, dir := range []string{p.dir, s.tools.Root, home} {
		resolved, _ := filepath.EvalSymlinks(dir)
		for _, dir := range []string{dir, resolved} {
			if parts := strings.SplitN(dir, "/", 4); len(parts) > 2 && slices.Contains(simulatedFolders, parts[1]) {
				dirs = append(dirs, "/"+parts[1]+"/"+parts[2], dir)
			}
		}
	}
	return dirs
}

func (p *pkg) hasTests() bool { return len(p.testFiles) > 0 }
