// Package history checks that a subject's harness finds bugs that its library has since fixed.
//
// For each bug it builds the calling test's package against the last bad version and against the fixed version, using a
// temporary copy of go.mod. The bug's symptom must appear in the first and not in the second. Other failures are listed
// but allowed, because old versions have several bugs.
package history

import (
	"bufio"
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var enabled = flag.Bool("old-versions", false, "look for fixed bugs in old versions of the library (downloads and builds them)")

// Bug is a fixed bug of a library.
type Bug struct {
	Name       string   // names the subtest
	Module     string   // the library's module path
	Bad, Fixed string   // the last version with the bug and the first without, such as v1.1.0
	Symptom    string   // a regular expression that matches the first line of the failure
	Seeds      int      // seeds 1 to Seeds are tried
	Flags      []string // extra flags for the harness, if any
}

// Check runs the named test of the current package against both versions of each bug. It logs the first seed with the
// symptom and the CPU time, not counting the build. Without the flag -old-versions it skips the test.
func Check(t *testing.T, test string, bugs []Bug) {
	if !*enabled {
		t.Skip("needs -old-versions")
	}
	for _, bug := range bugs {
		t.Run(bug.Name, func(t *testing.T) {
			if r := search(t, test, bug, bug.Bad); r.failure == "" {
				t.Errorf("%s: no failure matches %q in %d seeds%v", bug.Bad, bug.Symptom, bug.Seeds, r)
			} else {
				t.Logf("%s: found at seed %d: %s%v", bug.Bad, r.seed, r.failure, r)
			}
			if r := search(t, test, bug, bug.Fixed); r.failure != "" {
				t.Errorf("%s: the fixed version fails at seed %d: %s%v", bug.Fixed, r.seed, r.failure, r)
			} else {
				t.Logf("%s: absent in %d seeds%v", bug.Fixed, bug.Seeds, r)
			}
		})
	}
}

// result is the outcome of searching seeds for a bug in one version of the library.
type result struct {
	seed    int    // the first seed with the symptom
	failure string // that seed's failure, or "" if there is none
	others  map[int]string
	cpu     time.Duration
}

// String returns the CPU time and the first few other failures, as indented lines.
func (r result) String() string {
	text := fmt.Sprintf("\n    %.1f CPU s, %d other failures", r.cpu.Seconds(), len(r.others))
	for _, seed := range slices.Sorted(maps.Keys(r.others))[:min(len(r.others), 5)] {
		text += fmt.Sprintf("\n    seed %d: %.150s", seed, r.others[seed])
	}
	return text
}

// failedSeed matches what clustertest prints with -sim.survey.
var failedSeed = regexp.MustCompile(`^\S+: seed (\d+) failed: (.*)`)

// search runs seeds in order until one has the bug's symptom.
func search(t *testing.T, test string, bug Bug, version string) result {
	symptom := regexp.MustCompile(bug.Symptom)
	binary, env := build(t, bug.Module, version)
	command := func(runs int) *exec.Cmd {
		args := []string{"-test.run=^" + test + "$", "-sim.survey", fmt.Sprint("-sim.runs=", runs)}
		cmd := exec.CommandContext(t.Context(), binary, append(args, bug.Flags...)...)
		cmd.Env = env
		return cmd
	}
	command(1).Run() // builds the simulated runtime; any error shows again below

	cmd := command(bug.Seeds)
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		cmd.Stderr = cmd.Stdout
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	r := result{others: map[int]string{}}
	var report strings.Builder
	for lines := bufio.NewScanner(stdout); r.failure == "" && lines.Scan(); {
		m := failedSeed.FindStringSubmatch(lines.Text())
		if m == nil {
			fmt.Fprintln(&report, lines.Text())
		} else if seed, _ := strconv.Atoi(m[1]); symptom.MatchString(m[2]) {
			r.seed, r.failure = seed, m[2]
			cmd.Process.Kill()
		} else {
			r.others[seed] = m[2]
		}
	}
	err = cmd.Wait()
	r.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	// A test that stopped early, or ran nothing, says nothing about the symptom.
	finished := err == nil && !strings.Contains(report.String(), "no tests to run") ||
		strings.Contains(report.String(), fmt.Sprintf(" of %d seeds failed", bug.Seeds))
	if r.failure == "" && !finished {
		t.Fatalf("%s: %s did not run all %d seeds:\n%s", version, test, bug.Seeds, &report)
	}
	return r
}

// build compiles the current package's tests against a version of a module. It returns the binary and the environment
// that selects the same version when clustertest rebuilds it.
func build(t *testing.T, module, version string) (binary string, env []string) {
	env = os.Environ()
	run := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		var stderr bytes.Buffer
		cmd.Env, cmd.Stderr = env, &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	dir, root := t.TempDir(), filepath.Dir(run("env", "GOMOD"))
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join(root, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), data, 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	env = append(env, "GOFLAGS="+run("env", "GOFLAGS")+" -mod=mod -modfile="+filepath.Join(dir, "go.mod"))
	run("get", module+"@"+version)
	binary = filepath.Join(dir, "old.test")
	run("test", "-c", "-vet=off", "-o", binary, ".")
	if got := run("list", "-m", "-f", "{{.Version}}", module); got != version {
		t.Fatalf("the build uses %s %s, want %s", module, got, version)
	}
	return binary, env
}
