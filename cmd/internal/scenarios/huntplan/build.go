package huntplan

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"lightcone/internal/host/huntshard"
)

// OfTest plans the hunt of a Go test, and builds its binaries into the empty folder dir. pkg is a folder or an import
// path. The caller sets Run, Tags, Race and Args in t.
func OfTest(ctx context.Context, pkg string, t Test, seeds Seeds, dir string) (*Plan, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if err := t.locate(ctx, pkg); err != nil {
		return nil, err
	}
	if err := t.compile(ctx, dir); err != nil {
		return nil, err
	}
	if err := t.buildWorker(ctx, dir); err != nil {
		return nil, err
	}
	return (&Plan{Test: &t}).complete(seeds, testBlock), nil
}

// goCommand returns a go command with the test's build flags.
func (t *Test) goCommand(ctx context.Context, verb string, args ...string) *exec.Cmd {
	flags := []string{verb}
	if t.Tags != "" {
		flags = append(flags, "-tags="+t.Tags)
	}
	if t.Race {
		flags = append(flags, "-race")
	}
	return exec.CommandContext(ctx, "go", append(flags, args...)...)
}

// locate sets the import path and the folder of the package.
func (t *Test) locate(ctx context.Context, pkg string) error {
	const format = "-f={{.ImportPath}}\n{{.Dir}}"
	list := t.goCommand(ctx, "list", format, "--", pkg)
	if info, err := os.Stat(pkg); err == nil && info.IsDir() { // it may belong to another module than the current folder
		list = t.goCommand(ctx, "list", format, ".")
		list.Dir = pkg
	}
	var problems bytes.Buffer
	list.Stderr = &problems
	output, err := list.Output()
	if err != nil {
		return failed("lightcone: cannot find the Go package "+pkg, err, problems.Bytes())
	}
	lines := strings.Split(strings.TrimSpace(string(output)), "\n")
	if len(lines) != 2 {
		return fmt.Errorf("lightcone: %s matches %d packages, want one", pkg, len(lines)/2)
	}
	t.Package = lines[0]
	t.Dir = lines[1]
	return nil
}

// compile builds the test binary, and sets its hash.
func (t *Test) compile(ctx context.Context, dir string) error {
	binary := filepath.Join(dir, binaryFile)
	build := t.goCommand(ctx, "test", "-c", "-o", binary, ".")
	build.Dir = t.Dir
	output, err := build.CombinedOutput()
	if err != nil {
		return failed("lightcone: cannot build the tests of "+t.Package, err, output)
	}
	t.Binary, err = hashFile(binary)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("lightcone: %s has no test files, want a test that calls clustertest.Run", t.Package)
	}
	return err
}

// buildWorker has the test binary build its worker, and sets the worker's hash and the identity of the code.
func (t *Test) buildWorker(ctx context.Context, dir string) error {
	h := &TestHunt{test: t, dir: dir}
	built, err := tempFile(nil)
	if err != nil {
		return err
	}
	defer os.Remove(built)
	output, err := h.command(ctx, huntshard.Request{Build: true, Built: built}).CombinedOutput()
	if err != nil {
		return failed("lightcone: the tests of "+t.Package+" failed before any seed was run", err, output)
	}
	if t.Code, err = readCode(built); err != nil {
		return err
	}
	t.Worker, err = hashFile(filepath.Join(dir, workerFile))
	switch {
	case !errors.Is(err, os.ErrNotExist):
		return err
	case bytes.Contains(output, []byte("no tests to run")):
		return fmt.Errorf("lightcone: --run %q matches no test of %s; go test -list . shows their names", t.Run, t.Package)
	}
	return fmt.Errorf("lightcone: no test of %s that matches --run %q called clustertest.Run, want one that does\n%s",
		t.Package, t.Run, bytes.TrimSpace(output))
}

// readCode reads the file huntshard.Request.Built.
func readCode(name string) ([]huntshard.Code, error) {
	data, err := os.ReadFile(name)
	var all []huntshard.Code
	for line := range bytes.Lines(data) {
		var code []huntshard.Code
		err = errors.Join(err, json.Unmarshal(line, &code))
		all = append(all, code...)
	}
	return huntshard.Sorted(all), err
}

// MoveBinaries moves the binaries that [OfTest] built to another folder on the same file system.
func MoveBinaries(from, to string) error {
	for _, name := range []string{binaryFile, workerFile} {
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
	}
	return nil
}
