package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"lightcone/experiments/scenario"
	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/outfile"
	"lightcone/internal/services"
	"lightcone/internal/services/spans"
)

// spanFile receives the spans of a run. They go to a temporary file until the run has ended.
type spanFile struct {
	*spans.Exporter
	name string
	temp *os.File
}

// openSpans prepares the file of run --spans, and makes the execution write to it. It returns nil if name is empty.
func openSpans(name, results string, p *scenario.Plan, x *scenario.Execution) (*spanFile, error) {
	if name == "" {
		return nil, nil
	}
	system := services.SystemOf(p.Scenario)
	if system == nil {
		return nil, fmt.Errorf("lightcone: --spans does not apply to %s, want a scenario with a services section", p.Scenario.Name)
	}
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("lightcone: --spans is %s, which is not a regular file, want a name such as spans.jsonl", name)
	}
	if inside(results, name) {
		return nil, fmt.Errorf("lightcone: --spans is in %s, which the results replace, want a file elsewhere", results)
	}
	if err := outfile.Check("lightcone: --spans", name, ownSpans); err != nil {
		return nil, err
	}
	name = atomicfile.Target(name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return nil, fmt.Errorf("lightcone: %s cannot be written: %w", name, err)
	}
	temp, err := os.CreateTemp(filepath.Dir(name), ".lightcone-")
	if err != nil {
		return nil, fmt.Errorf("lightcone: %s cannot be written: %w", name, errors.Unwrap(err))
	}
	f := &spanFile{spans.NewExporter(temp, system, p.Seed), name, temp}
	services.ReportSpans(x, f.Add)
	return f, nil
}

var ownSpans = regexp.MustCompile(`^\{"resourceSpans":.*"scope":\{"name":"lightcone"\}`)

// inside reports whether a path is a directory or lies in it.
func inside(dir, path string) bool {
	dir, _ = filepath.Abs(dir)
	path, _ = filepath.Abs(path)
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// discard removes the unfinished file.
func (f *spanFile) discard() {
	if f != nil {
		_ = f.temp.Close() // Windows cannot remove an open file
		_ = os.Remove(f.temp.Name())
	}
}

// finish completes the file and gives it its name.
func (f *spanFile) finish() error {
	if f == nil {
		return nil
	}
	err := errors.Join(f.Close(), f.temp.Chmod(0o644), f.temp.Close())
	if err == nil {
		err = os.Rename(f.temp.Name(), f.name)
	}
	if err != nil {
		return fmt.Errorf("lightcone: %s cannot be written: %w", f.name, errors.Join(err, os.Remove(f.temp.Name())))
	}
	return nil
}
