package mutate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	"lightcone/internal/search/mutant"
)

// goPackage is what go list says about a package.
type goPackage struct {
	Dir                                string
	GoFiles, TestGoFiles, XTestGoFiles []string
}

func listPackage(ctx context.Context, pattern string) (*goPackage, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, errors.New("the go command is missing; install Go")
	}
	if info, err := os.Stat(pattern); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is a file, want the folder of a Go package, such as ./lock", pattern)
	} else if err == nil && !filepath.IsAbs(pattern) {
		pattern = "./" + filepath.ToSlash(filepath.Clean(pattern)) // go would take a bare name for the standard library's
	}
	out, err := build.Output(exec.CommandContext(ctx, "go", "list", "-json=Dir,GoFiles,TestGoFiles,XTestGoFiles", "--", pattern))
	if err != nil {
		return nil, err
	}
	var p goPackage
	decoder := json.NewDecoder(bytes.NewReader(out))
	if decoder.Decode(&p) != nil || decoder.More() {
		return nil, fmt.Errorf("%s is not a single package; name one, such as ./lock", pattern)
	}
	if len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
		return nil, fmt.Errorf("%s has no tests; name a package whose tests call %s", pattern, hunts)
	}
	return &p, nil
}

const hunts = "simtest.Hunt, kvtest.Hunt, hunttest.Run or hunttest.Swarm"

func (p *goPackage) parse() (sources []*Source, _ error) {
	for _, name := range slices.Concat(p.GoFiles, p.TestGoFiles, p.XTestGoFiles) {
		s, err := Parse(filepath.Join(p.Dir, name))
		if err != nil {
			return nil, err
		}
		sources = append(sources, s)
	}
	return sources, nil
}

// tests is the test binary of a package, with all its mutants.
type tests struct {
	dir, binary, scratch string
	goFlags              string // has the overlay, which simtest.Main needs for its own build
	mutants              int
}

// compile builds the tests, and changes no file of the package.
func compile(ctx context.Context, dir string, sources []*Source, mutants []*Mutant, scratch string) (*tests, error) {
	overlay, err := WriteOverlay(sources, mutants, scratch)
	if err != nil {
		return nil, err
	}
	t := &tests{dir: dir, binary: filepath.Join(scratch, "mutants.test.exe"), scratch: scratch, mutants: len(mutants)}
	t.goFlags = fmt.Sprintf("GOFLAGS=%s '-overlay=%s'", os.Getenv("GOFLAGS"), overlay)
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
	if err := goTest(); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("the mutants do not compile: %w", mutatedErr)
}

// process describes one start of the test binary.
type process struct {
	job        *mutant.Job // nil for ordinary tests
	active     int         // the mutant that is active from the start
	run, skip  string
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
	cmd := exec.CommandContext(limited, t.binary, "-test.v", "-test.run="+p.run, "-test.skip="+p.skip,
		"-test.parallel=1", "-test.timeout=0")
	build.Supervise(cmd)
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), t.goFlags, mutant.ActiveVariable+"="+strconv.Itoa(p.active))
	if p.active != mutant.None {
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
	lines, _ := os.ReadFile(reports) // a process without a report has no file
	for line := range bytes.Lines(lines) {
		var r mutant.Report
		if json.Unmarshal(line, &r) == nil {
			e.reports = append(e.reports, r)
		}
	}
	return e, nil
}

var testResult = regexp.MustCompile(`(?m)^ *--- (PASS|FAIL): (\S+)`)

// tests returns the tests that have some result, each before its subtests.
func (e *exit) tests(result string) (names []string) {
	for _, match := range testResult.FindAllStringSubmatch(e.output, -1) {
		if match[1] == result {
			names = append(names, match[2])
		}
	}
	return names
}

// catcher names what has made a process fail without a report.
func (e *exit) catcher() mutant.Catcher {
	if failed := e.tests("FAIL"); failed != nil {
		return mutant.Catcher{Other: failed[0]}
	}
	return mutant.Catcher{Other: "crash or hang"}
}

// failures returns the output without the lines that only -test.v adds.
func (e *exit) failures() string {
	return strings.TrimSpace(regexp.MustCompile(`(?m)^(=== |\s*--- PASS).*\n`).ReplaceAllString(e.output, ""))
}
