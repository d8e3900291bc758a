package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"lightcone/internal/mutate"
	"lightcone/internal/search/mutant"
)

// pinning matches the tests that compare with our own earlier output.
const pinning = "Golden|Digest|^TestScripts$|^Example"

// tests is the test binary of a package with all its drawn mutants.
type tests struct {
	dir, binary string
	limit       time.Duration // a mutant that takes longer has made a test loop
}

// buildTests builds the binary in a scratch folder, and checks that its tests pass while no mutant is active.
func buildTests(dir string, sources []*mutate.Source, mutants []*mutate.Mutant, scratch string) (*tests, error) {
	overlay, err := mutate.WriteOverlay(sources, mutants, scratch)
	if err != nil {
		return nil, err
	}
	t := &tests{dir: dir, binary: filepath.Join(scratch, "mutants.test"), limit: 10 * time.Minute}
	compile := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", t.binary, "./"+dir)
	if output, err := compile.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("the mutants do not compile: %w\n%s", err, output)
	}
	start := time.Now()
	if err := t.run(mutant.None); err != nil {
		return nil, fmt.Errorf("the tests fail without any mutant: %w", err)
	}
	t.limit = 5*time.Since(start) + 5*time.Second // generous, since a survivor must not count as killed on a busy machine
	return t, nil
}

// run runs the quick tests with the i-th mutant, and returns nil if they pass.
func (t *tests) run(i int) error {
	ctx, cancel := context.WithTimeout(context.Background(), t.limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, t.binary, "-test.failfast", "-test.skip="+pinning)
	cmd.Dir = t.dir
	cmd.Env = append(os.Environ(), fmt.Sprint(mutant.ActiveVariable, "=", i), "LIGHTCONE_LONG=")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	return nil
}
