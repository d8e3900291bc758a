package gotest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/build"
	"lightcone/internal/host/guest"
	"lightcone/internal/text/quote"
)

// DefaultTimeout is the default of go test's -timeout.
const DefaultTimeout = 10 * time.Minute

func shellWords(words []string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = quote.ShellUnlessPlain(w, "-_./=,:+@")
	}
	return strings.Join(quoted, " ")
}

// selectsCode matches a value of GOFLAGS that changes what is built, and not only how.
var selectsCode = regexp.MustCompile(`-(tags|race|ldflags|overlay|modfile)\b`)

// buildVariables returns the names of the environment variables that are set, and that change what a test binary does.
func buildVariables() []string {
	names := filter([]string{"GODEBUG", "GOEXPERIMENT"}, func(name string) bool { return os.Getenv(name) != "" })
	if selectsCode.MatchString(os.Getenv("GOFLAGS")) {
		names = append(names, "GOFLAGS")
	}
	return names
}

// runVariables is like buildVariables, but includes the time zone, which also changes the moment that a seed stands for.
func runVariables() []string {
	if currentTZ() == nil {
		return buildVariables()
	}
	return append([]string{"TZ"}, buildVariables()...)
}

// variables returns the start of a command that gives some environment variables their current values.
func variables(names []string) (text string) {
	for _, name := range names {
		text += name + "=" + shellWords([]string{os.Getenv(name)}) + " "
	}
	return text
}

// replayLine returns the line with the command that replays a failure.
func (s *session) replayLine(p *pkg, d *diagnosis) string {
	command := s.replayCommand(p, d.failure.in.job)
	if d.class == dependsOnCalendar && currentTZ() == nil { // a reader's own TZ would replace the seed's zone
		command = "env -u TZ " + command
	}
	return "replay: " + command
}

// argument returns how a command line names a package.
func (s *session) argument(p *pkg) []string {
	here, err := filepath.Abs(s.Dir)
	if p.importPath == ofFiles || err != nil {
		return p.target
	}
	switch relative, err := filepath.Rel(here, p.dir); {
	case err != nil || !filepath.IsLocal(relative):
		return p.target
	case relative == ".":
		return []string{"."}
	default:
		return []string{"./" + relative}
	}
}

// runPattern returns the value of -run that selects the given tests, and the same subtests as the user's pattern.
func (s *session) runPattern(p *pkg, tests []string) string {
	if p.onlySetup || strings.Contains(s.Run, "/") {
		return s.Run
	}
	var patterns []string
	for _, name := range tests {
		patterns = append(patterns, quote.RunPattern(name))
	}
	return strings.Join(patterns, "|")
}

// selectionFlags returns the flags that go test and lightcone test share, and that affect a run.
func (s *session) selectionFlags(run string) []string {
	var flags []string
	for _, f := range [][2]string{{"-run", run}, {"-skip", s.Skip}} {
		if f[1] != "" {
			flags = append(flags, f[0], f[1])
		}
	}
	if s.Short {
		flags = append(flags, "-short")
	}
	if s.Parallel > 0 {
		flags = append(flags, "-parallel", fmt.Sprint(s.Parallel))
	}
	return append(flags, s.buildFlags()...)
}

func (s *session) testArguments() []string {
	if len(s.Args) == 0 {
		return nil
	}
	return append([]string{"-args"}, s.Args...)
}

// replayCommand returns the command that runs the tests of a job with its seed.
func (s *session) replayCommand(p *pkg, job guest.Job) string {
	selection := s.selectionFlags(s.runPattern(p, job.Only))
	if job.Ordered {
		selection = append(s.selectionFlags(s.Run), "--order", strings.Join(job.Only, ","))
	}
	words := slices.Concat([]string{"test"}, s.argument(p), selection)
	if s.Timeout != DefaultTimeout {
		words = append(words, "-timeout", s.Timeout.String())
	}
	if s.Leaks {
		words = append(words, "--leaks")
	}
	if s.Scheduler != "" {
		words = append(words, "--scheduler", s.Scheduler)
	}
	words = append(words, "--seed", fmt.Sprint(job.Seed))
	return variables(runVariables()) + s.Command + " " + shellWords(append(words, s.testArguments()...))
}

// debugCommand builds a failure's test for a debugger, saves its job in a directory, and returns the command that runs it
// under Delve.
func (s *session) debugCommand(ctx context.Context, p *pkg, o *outcome, dir string) (string, error) {
	s.progress.Set("building %s without optimizations", p.importPath)
	test := s.test(p)
	test.Debug = true
	binary, err := build.Build(ctx, test)
	if err != nil {
		return "", err
	}
	e, err := s.executeBinary(ctx, binary.Path, o.in.job)
	if err != nil {
		return "", err
	}
	if (target{test: o.test, identity: o.identity}).among(e.outcomes()) == nil {
		return "", fmt.Errorf("without optimizations, seed %d does not fail in this way; try another seed", o.in.job.Seed)
	}
	job, err := json.Marshal(o.in.job)
	if err != nil {
		return "", err
	}
	// The test reads its job in the package's folder.
	file, err := filepath.Abs(filepath.Join(dir, fmt.Sprintf("seed-%d-job.json", o.in.job.Seed)))
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(file, job, 0o644); err != nil {
		return "", err
	}
	words := slices.Concat([]string{"dlv", "exec", "--wd", p.dir, binary.Path, "--"}, s.flagsOf(o.in.job))
	return variables(runVariables()) + guest.JobVariable + "=" + shellWords([]string{file}) + " " + shellWords(words), nil
}
