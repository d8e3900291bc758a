package clustertest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"lightcone/internal/host/build"
	"lightcone/internal/host/huntshard"
	"lightcone/internal/host/program"
	"lightcone/internal/host/retest"
	"lightcone/internal/search/harness"
)

// This file builds the code that a test runs, and keeps the results of one version from counting for another.

// workerBinary and debugBinary return the test binary, built against the patched runtime.
var (
	workerBinary = sync.OnceValues(func() (*build.Binary, error) { return buildWorker(build.Request{}) })
	debugBinary  = sync.OnceValues(func() (*build.Binary, error) { return buildWorker(build.Request{Debug: true}) })
)

// buildWorker builds the running test again, with the same settings.
func buildWorker(r build.Request) (*build.Binary, error) {
	r.Kind = build.Worker
	r.Dir = harness.SourceDir
	r.Slow = func() {
		fmt.Fprintln(os.Stderr, "clustertest: building this test with the simulated runtime; the first build takes a minute or two, and later ones are cached")
	}
	if err := retest.Follow(&r); err != nil {
		return nil, err
	}
	return build.RunningTest(context.Background(), r)
}

// builtProgram is a program that has been built. Its source is relative to the test's package.
type builtProgram struct {
	Source build.Source
	Path   string
	SDK    bool // see program.Command
	inputs *build.Inputs
}

// programs holds the programs of one call to Run. Only a worker calls the setup function, so a worker must ask for them.
type programs struct {
	mu  sync.Mutex
	all []builtProgram
}

func (p *programs) list() []builtProgram {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.all)
}

func (p *programs) add(ctx context.Context, sources []build.Source) error {
	for _, source := range sources {
		located := source
		located.Dir = harness.SourceDir
		located.Assertions = true
		binary, err := program.Build(ctx, located, func() {
			fmt.Fprintf(os.Stderr, "clustertest: building %s; later builds are cached\n", source.Package)
		})
		if err != nil {
			return err
		}
		built := builtProgram{Source: source, Path: binary.Path, SDK: binary.SDK.Enabled, inputs: binary.Inputs}
		p.mu.Lock()
		if !slices.Contains(p.all, built) {
			p.all = append(p.all, built)
		}
		p.mu.Unlock()
	}
	return nil
}

// builtCode identifies the test, and then each program that its runs have needed so far.
func (l launcher) builtCode() []huntshard.Code {
	all := []huntshard.Code{{Code: l.code}}
	for _, p := range l.programs.list() {
		s := p.Source
		all = append(all, huntshard.Code{Package: s.Package, Tags: s.Tags, LDFlags: s.LDFlags, Code: p.inputs.Code})
	}
	return huntshard.Sorted(all)
}

// checkCode returns an error unless the code is the same as when builtCode returned recorded.
func (l launcher) checkCode(recorded []huntshard.Code) error {
	for _, c := range recorded {
		what := "the test"
		if c.Package != "" {
			what = "the program " + c.Package
			source := build.Source{Package: c.Package, Tags: c.Tags, LDFlags: c.LDFlags}
			if err := l.programs.add(context.Background(), []build.Source{source}); err != nil {
				return err
			}
		}
		if !slices.Contains(l.builtCode(), c) {
			return fmt.Errorf("the code of %s, or the version of Go, has changed", what)
		}
	}
	return nil
}

// guardTestCache keeps go test from reusing this test's result for other code than has run.
//
// The go command checks the files that it has compiled into the test, and those in the test's module that the test has
// looked at, as every build does. It misses a program's files in other modules, and an edit while the test runs.
func (l launcher) guardTestCache(worker *build.Inputs) {
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" { // the result is not going to be cached
		return
	}
	for _, name := range []string{"GOFLAGS", "GOWORK", "GOENV", "GOTOOLCHAIN"} {
		os.Getenv(name) // the go command also checks the variables that a test has read
	}
	module := harness.ModuleDir(harness.SourceDir)
	outsideModule := func(path string) bool {
		relative, err := filepath.Rel(module, path)
		return err != nil || !filepath.IsLocal(relative)
	}
	unchecked := func(p builtProgram) bool {
		return p.inputs.Touched() || slices.ContainsFunc(p.inputs.Watched(), outsideModule)
	}
	if worker.Touched() || slices.ContainsFunc(l.programs.list(), unchecked) {
		harness.PreventCaching()
	}
}
