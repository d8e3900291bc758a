package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// pinning matches the tests that compare with our own earlier output.
const pinning = "Golden|Digest|^TestScripts$|^Example"

// selector is the file that tells the mutated package which of its mutants is active. It needs the package's name.
const selector = `package %s

import "os"

var activeMutant = os.Getenv("LIGHTCONE_MUTANT")
`

// noMutant is an index at which there is no mutant.
const noMutant = -1

// tests is the test binary of a package with all its drawn mutants.
type tests struct {
	dir, binary string
	limit       time.Duration // a mutant that takes longer has made a test loop
}

// buildTests builds the binary in a scratch folder, and checks that its tests pass while no mutant is active.
func buildTests(dir string, mutants []mutant, scratch string) (*tests, error) {
	overlay, err := writeOverlay(dir, mutants, scratch)
	if err != nil {
		return nil, err
	}
	t := &tests{dir: dir, binary: filepath.Join(scratch, "mutants.test"), limit: 10 * time.Minute}
	compile := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", t.binary, "./"+dir)
	if output, err := compile.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("the mutants do not compile: %w\n%s", err, output)
	}
	start := time.Now()
	if err := t.run(noMutant); err != nil {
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
	cmd.Env = append(os.Environ(), fmt.Sprint("LIGHTCONE_MUTANT=", i), "LIGHTCONE_LONG=")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	return nil
}

// writeOverlay writes the mutated files and the selector, and returns the path of the file for go test's -overlay.
func writeOverlay(dir string, mutants []mutant, scratch string) (string, error) {
	pkg, err := build.ImportDir(dir, 0)
	if err != nil {
		return "", err
	}
	texts := map[string]string{filepath.Join(dir, "active_mutant.go"): fmt.Sprintf(selector, pkg.Name)}
	for _, m := range mutants {
		if texts[m.file] != "" {
			continue
		}
		source, err := os.ReadFile(m.file)
		if err != nil {
			return "", err
		}
		texts[m.file] = mutate(m.file, string(source), mutants)
	}
	replace := map[string]string{}
	for name, text := range texts {
		replace[name] = filepath.Join(scratch, filepath.Base(name))
		if err := os.WriteFile(replace[name], []byte(text), 0o666); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(scratch, "overlay.json")
	return overlay, os.WriteFile(overlay, list, 0o666)
}

// insertion is text that goes before or after the code of a mutant.
type insertion struct {
	offset int
	text   string
	order  int // among those at one offset
}

// mutate returns the source of a file with all of its mutants.
func mutate(file, source string, mutants []mutant) string {
	var insertions []insertion
	for i, m := range mutants {
		if m.file != file {
			continue
		}
		isActive := fmt.Sprintf(`(activeMutant == "%d")`, i)
		// Mutants nest. The one around the longer code opens first and closes last, and the index settles a tie.
		size := (m.end-m.start)*len(mutants) + i
		insertions = append(insertions,
			insertion{m.start, strings.ReplaceAll(m.before, "ACTIVE", isActive), -size},
			insertion{m.end, m.after, size})
	}
	slices.SortFunc(insertions, func(a, b insertion) int {
		return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.order, b.order))
	})

	var mutated strings.Builder
	copied := 0
	for _, x := range insertions {
		mutated.WriteString(source[copied:x.offset])
		mutated.WriteString(x.text)
		copied = x.offset
	}
	mutated.WriteString(source[copied:])
	return mutated.String()
}
