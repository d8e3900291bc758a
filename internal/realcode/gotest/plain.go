package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/guest"
)

// This file runs a test outside the simulation, to tell whether the simulation is why it fails.

// comparePlain runs a test plainly if it always fails, or if its failure was put down to the simulation.
func (s *session) comparePlain(ctx context.Context, r *record) {
	var failure *outcome
	switch {
	case r.class() == alwaysFails:
		failure = r.failing().example()
	case r.class() == cannotBeSimulated && len(r.excused.failures) > 0:
		failure = r.excused.example()
	default:
		return
	}
	if failure.in.Ending.Kind == host.Leaked {
		r.plain = "plain go test does not look for leaks"
		return
	}
	s.progress.Set("running %s under plain go test", r.name)
	finding, fails, err := s.runPlain(ctx, r.p, failure)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		r.plain = "it was not run under plain go test: " + err.Error()
	case r.class() == cannotBeSimulated && fails:
		r.unsimulated = ""
		r.alone.failures = r.excused.failures
		r.alone.failedSeeds = r.excused.failedSeeds
		r.alone.recount()
		r.plain = finding
	default:
		r.plain = finding
	}
}

// shortestPlainLimit is the real time that a test gets under plain go test, in addition to what it took in simulation.
const shortestPlainLimit = 20 * time.Second

// runPlain runs the tests of a failure's process once without the simulation, and says how the failed test ended.
func (s *session) runPlain(ctx context.Context, p *pkg, failure *outcome) (finding string, fails bool, err error) {
	plain, err := s.newPlainTest(p)
	if err != nil {
		return "", false, err
	}
	defer plain.close()
	if err := plain.build(ctx, nil); err != nil {
		return "", false, err
	}
	limit := shortestPlainLimit
	if failure.in.Ending.Kind != host.TimedOut {
		limit += 2 * failure.in.Now.Sub(0).Round(time.Second)
	}
	out, exit := plain.run(ctx, failure.in.job, s.Timeout, limit)
	if errors.Is(exit, context.DeadlineExceeded) {
		return fmt.Sprintf("under plain go test, it does not finish within %v", limit), false, nil
	}
	l := parsePlainLog(out)
	switch t := l.tests[failure.test]; {
	case t != nil && t.status == skipped:
		return "it is skipped under plain go test", false, nil
	case t != nil && t.status == passed && (exit == nil || !failure.ended), p.onlySetup && exit == nil:
		return "it passes under plain go test, so the simulation may be at fault", false, nil
	case t == nil && (exit == nil || strings.Contains(failure.test, "/")):
		return "plain go test does not get to it", false, nil
	case t != nil && l.lacksResultOf(failure.test):
		return "plain go test ends before it prints the result", false, nil
	case len(p.tests) > 1 && len(failure.in.job.Only) == 1:
		return "it also fails under plain go test, when run on its own", true, nil
	}
	return "it also fails under plain go test", true, nil
}

// plainTest is a package's test binary without the simulation, in a temporary copy of its module.
type plainTest struct {
	s    *session
	p    *pkg
	work string
}

func (s *session) newPlainTest(p *pkg) (*plainTest, error) {
	work, err := os.MkdirTemp("", "lightcone-plain-")
	if err != nil {
		return nil, err
	}
	t := &plainTest{s, p, work}
	if err := copyModule(p.module, t.root()); err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *plainTest) close()         { os.RemoveAll(t.work) }
func (t *plainTest) root() string   { return filepath.Join(t.work, "root") }
func (t *plainTest) binary() string { return filepath.Join(t.work, "plain.test") }

// build builds the binary with a patch as an overlay. The patch may be nil.
func (t *plainTest) build(ctx context.Context, patch sleepPatch) error {
	compile := []string{"test", "-c", "-o", t.binary(), "-vet=off", "-trimpath=false"}
	if patch != nil {
		replace := map[string]string{}
		var errs []error
		for file, source := range patch {
			patched := filepath.Join(t.work, fmt.Sprint(len(replace), ".go"))
			replace[file] = patched
			errs = append(errs, os.WriteFile(patched, []byte(source), 0o644))
		}
		index := filepath.Join(t.work, "overlay.json")
		data, err := json.Marshal(map[string]any{"Replace": replace})
		if err := errors.Join(append(errs, err, os.WriteFile(index, data, 0o644))...); err != nil {
			return err
		}
		compile = append(compile, "-overlay="+index)
	}
	if t.s.tools.Go(ctx, slices.Concat(compile, t.s.buildFlags(), t.p.target)...).Run() != nil {
		return cmp.Or(ctx.Err(), errors.New("it does not build"))
	}
	return nil
}

// run runs the tests of a job once, and returns their output. timeout is that of go test, and limit kills the process.
func (t *plainTest) run(ctx context.Context, job guest.Job, timeout, limit time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// Under -test.v=test2json, package testing would replace os.Stderr.
	flags := append([]string{"-test.v=true"}, t.s.testFlags(t.s.runPattern(t.p, job.Only), timeout)...)
	cmd := exec.CommandContext(ctx, t.binary(), flags...)
	cmd.Dir = filepath.Join(t.root(), t.p.dir)
	build.Supervise(cmd)
	out, err := cmd.CombinedOutput()
	return string(out), cmp.Or(ctx.Err(), err)
}

// largestCopy is the size of the largest module that is copied.
const largestCopy = 1 << 30

// copyModule copies a module's folder to the same path below root, so that a test's writes do not change the module.
// Symbolic links stand for the rest of the folders above it, which tests reach by relative paths.
func copyModule(module, root string) error {
	size := int64(0)
	err := filepath.WalkDir(module+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		to := filepath.Join(root, path)
		switch size += info.Size(); {
		case size > largestCopy:
			return fmt.Errorf("the module is too large to copy, at over %d GiB", largestCopy>>30)
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case d.IsDir():
			return os.MkdirAll(to, 0o755)
		case d.Type() == fs.ModeSymlink:
			target, err := os.Readlink(path)
			return errors.Join(err, os.Symlink(target, to))
		case d.Type().IsRegular():
			data, err := os.ReadFile(path)
			return errors.Join(err, os.WriteFile(to, data, info.Mode().Perm()|0o200))
		}
		return nil
	})
	for dir := module; err == nil && dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
		entries, _ := os.ReadDir(dir) // a test could not list it either
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			_ = os.Symlink(path, filepath.Join(root, path)) // the way to the module exists already
		}
	}
	return err
}
