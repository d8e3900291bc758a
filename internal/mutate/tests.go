package mutate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/host/build"
	"lightcone/internal/host/guest"
	"lightcone/internal/search/mutant"
	"lightcone/internal/text/prose"
)

// tests is the test binary of a package, with all its mutants.
type tests struct {
	dir, binary, scratch string
	goFlags              string // has the overlay, which simtest.Main needs for its own build
	mutants              int
}

// compile builds the tests, and changes no file of the package.
func compile(ctx context.Context, dir, goFlags string, sources []*Source, mutants []*Mutant, scratch string) (*tests, error) {
	overlay, err := WriteOverlay(sources, mutants, scratch)
	if err != nil {
		return nil, err
	}
	t := &tests{dir: dir, binary: filepath.Join(scratch, "mutants.test.exe"), scratch: scratch, mutants: len(mutants)}
	t.goFlags = "GOFLAGS=" + goFlags + " " + quotedFlag("-overlay="+overlay)
	goTest := func(env ...string) error {
		cmd := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-o", t.binary)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), env...) // it sets PWD, so that the overlay matches a path with a symbolic link
		_, err := build.Output(cmd)
		return err
	}
	mutatedErr := goTest(t.goFlags)
	if mutatedErr == nil {
		return t, nil
	}
	if err := goTest("GOFLAGS=" + goFlags); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("the mutants do not compile: %w", mutatedErr)
}

// process describes one start of the test binary.
type process struct {
	job        *mutant.Job   // nil for ordinary tests
	active     int           // the mutant that is active from the start
	run        string        // as for go test
	skip       []string      // the names of tests or subtests
	limit      time.Duration // of real time, for code that hangs outside a hunt; 0 means none
	allCores   bool
	keepsFiles bool // the repro and diagrams of a failure are for the user
}

// exit is how a process has ended.
type exit struct {
	reports []mutant.Report
	output  string
	failed  bool
	took    time.Duration
}

// start runs the binary. Each job has a process of its own, since a mutant can end it or spoil its package variables.
func (t *tests) start(ctx context.Context, p process) (*exit, error) {
	dir, err := os.MkdirTemp(t.scratch, "job")
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, cmp.Or(p.limit, math.MaxInt64))
	defer cancel()
	cmd := exec.CommandContext(limited, t.binary, "-test.v=test2json", "-test.run="+p.run, "-test.skip="+exactly(p.skip),
		"-test.parallel=1", "-test.timeout=0")
	build.Supervise(cmd)
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), t.goFlags, mutant.ActiveVariable+"="+strconv.Itoa(p.active))
	if p.job == nil || p.job.Stage == mutant.Confirm {
		cmd.Args = append(cmd.Args, "-test.failfast")
	}
	if !p.allCores {
		cmd.Env = append(cmd.Env, "GOMAXPROCS=1")
	}
	if !p.keepsFiles {
		cmd.Env = append(cmd.Env, "TMPDIR="+dir, "TMP="+dir)
	}
	reports := filepath.Join(dir, "reports")
	if p.job != nil {
		p.job.Mutants = t.mutants
		p.job.Records = t.scratch
		p.job.Reports = reports
		job, _ := json.Marshal(p.job) // it has only strings and numbers
		cmd.Env = append(cmd.Env, mutant.JobVariable+"="+string(job))
	}

	runtime.LockOSThread() // the process dies with the thread that starts it
	defer runtime.UnlockOSThread()
	begin := time.Now()
	output, err := cmd.CombinedOutput()
	if ctx.Err() != nil || cmd.ProcessState == nil {
		return nil, errors.Join(ctx.Err(), err)
	}
	e := &exit{output: string(output), failed: err != nil, took: time.Since(begin)}
	if _, cause, isBroken := strings.Cut(e.output, mutant.BrokenMarker); isBroken {
		cause, _, _ = strings.Cut(cause, "\n")
		return nil, fmt.Errorf("a test could not save or read its results: %s", cause)
	}
	if e.reports, err = readReports(reports); err != nil {
		return nil, err
	}
	if e.failed {
		return e, t.checkRoom()
	}
	return e, nil
}

// exactly returns a pattern for -test.skip that matches only some tests, and their subtests.
func exactly(names []string) string {
	anchored := func(name string) string { return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$" }
	return strings.Join(prose.Strings(names, anchored), "|")
}

func readReports(name string) (reports []mutant.Report, err error) {
	lines, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) { // no hunt has had anything to report
		return nil, nil
	}
	for line := range bytes.Lines(lines) {
		var r mutant.Report
		if json.Unmarshal(line, &r) != nil {
			return nil, fmt.Errorf("the report of a test in %s is cut short", name)
		}
		reports = append(reports, r)
	}
	return reports, err
}

// checkRoom returns an error if the temporary folder is full. A test may then fail for that reason alone.
func (t *tests) checkRoom() error {
	const size = 1 << 16
	file, err := os.CreateTemp(t.scratch, "room")
	if err != nil {
		return err
	}
	_, err = file.Write(make([]byte, size))
	return errors.Join(err, file.Close(), os.Remove(file.Name()))
}

// Under -test.v=test2json, package testing marks its own lines, so that no output of a test can hide or imitate one.
var (
	testFrame = regexp.MustCompile(guest.Marker + ` *(?:===|---) (RUN|PASS|FAIL):? +(\S+)`)
	noise     = regexp.MustCompile(guest.Marker + `(=== | *--- PASS).*\n|[` + guest.Marker + `\x0e\x0f]`)
)

// tests returns the tests that have a frame of some kind: RUN, PASS or FAIL.
func (e *exit) tests(result string) (names []string) {
	for _, match := range testFrame.FindAllStringSubmatch(e.output, -1) {
		if match[1] == result {
			names = append(names, match[2])
		}
	}
	return names
}

// culprit returns the top-level test that has failed, or else the one that was running when the process ended. It returns "" if
// the process has failed outside all tests.
func (e *exit) culprit() string {
	if failed := e.tests("FAIL"); failed != nil {
		return topLevel(failed[0])
	}
	passed := e.tests("PASS")
	for _, name := range slices.Backward(e.tests("RUN")) {
		if !slices.Contains(passed, name) {
			return topLevel(name)
		}
	}
	return ""
}

func topLevel(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// catcher names what has made a process fail without a report.
func (e *exit) catcher() mutant.Catcher {
	if e.tests("FAIL") != nil {
		return mutant.Catcher{Other: e.culprit()}
	}
	return mutant.Catcher{Other: "crash or hang"}
}

// failures returns the output without the lines that only -test.v adds.
func (e *exit) failures() string {
	return strings.TrimSpace(noise.ReplaceAllString(e.output, ""))
}
