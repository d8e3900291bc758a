package simtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// rareBug is a protocol that fails in one run of 100, which is more than the default seeds find.
const rareBug = `package rare

import (
	"errors"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

type node struct{ Broken bool }

func (n *node) Init(env *sim.Env)                         { env.After(time.Millisecond, nil) }
func (n *node) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (n *node) Timeout(env *sim.Env, _ any)               { n.Broken = env.Rand().Float64() < 0.01 }

func config(hasBug bool) sim.Config {
	intact := func(v sim.View) error {
		if n, up := v.Process(0).(*node); up && n.Broken && hasBug {
			return errors.New("broken")
		}
		return nil
	}
	return sim.Config{
		Nodes:      1,
		New:        func(sim.NodeID) sim.Process { return &node{} },
		Properties: []sim.Property{{Name: "intact", Check: intact}},
	}
}

var (
	run     = simtest.Run
	options simtest.Options
	broken  = config(true)
	other   = config(false)
)
`

// module is a user's module, whose package rare has that protocol.
type module struct {
	*testing.T
	dir string
}

func newModule(t *testing.T) module {
	long.Only(t, "builds tests")
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	require.NoError(t, err)
	m := module{t, filepath.Join(t.TempDir(), "store")}
	m.write("go.mod", fmt.Sprintf("module example.com/store\n\ngo 1.26.0\n\nrequire lightcone v0.0.0\n\nreplace lightcone => %q\n", root))
	m.write("go.sum", string(sums))
	m.write("rare/rare.go", rareBug)
	return m
}

func (m module) write(name, text string) {
	file := filepath.Join(m.dir, name)
	require.NoError(m, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(m, os.WriteFile(file, []byte(text), 0o644))
	longAgo := time.Unix(1e9, 0)
	require.NoError(m, os.Chtimes(file, longAgo, longAgo)) // go test caches no result that has read a new file
}

func (m module) setTests(source string) {
	m.write("rare/rare_test.go", "package rare\n\nimport \"testing\"\n\n"+source+"\n")
}

// test runs go test in the folder of the package, and returns its output.
func (m module) test(wantPass bool, args ...string) string {
	m.Helper()
	cmd := exec.Command("go", append([]string{"test", "-mod=mod", "-vet=off"}, args...)...)
	cmd.Dir = filepath.Join(m.dir, "rare")
	out, err := cmd.CombinedOutput()
	require.Equal(m, wantPass, err == nil, "%s", out)
	require.NotContains(m, string(out), "build failed")
	return string(out)
}

const stillFails = `kept case \S+: .*"intact" violated`

func TestKeptCaseThatNoTestRunsFailsThePackage(t *testing.T) {
	m := newModule(t)
	m.setTests("func TestRare(t *testing.T) { run(t, broken, options) }")
	m.test(false, "--sim.runs=300", "--sim.keep")

	m.setTests("func TestNew(t *testing.T) { run(t, broken, options) }")
	require.Contains(t, m.test(false), "the package has no TestRare")
	m.test(true, "-run=TestNew")

	m.setTests("func TestRare(t *testing.T) {}")
	require.Contains(t, m.test(false), "TestRare no longer makes its call")
	m.test(true, "-short")

	m.setTests("func TestRare(t *testing.T) {\nrun(t, other, options)\nrun(t, broken, options)\n}")
	require.Regexp(t, stillFails, m.test(false))

	m.setTests("func TestRare(t *testing.T) {\nrun(t, other, options)\nrun(t, config(true), options)\n}")
	require.Contains(t, m.test(false), `"caller": {"code":"run(t, config(true), options)","nodes":1}`)
}

func TestKeptCaseOfASubtestIsWatched(t *testing.T) {
	m := newModule(t)
	subtest := func(name, body string) {
		m.setTests(fmt.Sprintf("func TestRare(t *testing.T) {\nt.Parallel()\nt.Run(%q, func(t *testing.T) {\nt.Parallel()\n%s\n})\n}", name, body))
	}
	subtest("one node", "run(t, broken, options)")
	m.test(false, "--sim.runs=300", "--sim.keep")

	subtest("one node", "run(t, other, options)")
	m.test(true, "-count=2", "-shuffle=on")

	subtest("one node", "t.Skip()")
	require.Contains(t, m.test(true), "unless TestRare/one_node was skipped")

	subtest("one node", "")
	require.Contains(t, m.test(false), "TestRare/one_node did not run or made no call")

	subtest("renamed", "run(t, broken, options)")
	require.Contains(t, m.test(false, "-json"), "TestRare/one_node did not run")
	m.test(true, "-run=TestRare/renamed")
}

func TestEditedListOfKnownFailuresIsNotCached(t *testing.T) {
	m := newModule(t)
	m.setTests("func TestRare(t *testing.T) { run(t, broken, options) }")
	m.write("../known.txt", "failure: violation of intact\nreason: rare\n")
	t.Setenv("LIGHTCONE_RUNS", "300")
	t.Setenv("LIGHTCONE_KNOWN", filepath.Join(m.dir, "../known.txt"))
	m.test(true, ".")
	m.write("../known.txt", "")
	m.test(false, ".")
}

func TestReplayCommandOfABenchmarkWorksInItsFolder(t *testing.T) {
	m := newModule(t)
	m.setTests("func BenchmarkRare(b *testing.B) { run(b, broken, options) }")
	report := m.test(false, "-bench=.", "--sim.runs=300")
	command := regexp.MustCompile(`replay: go test (.*)`).FindStringSubmatch(report)
	require.NotNil(t, command, report)
	require.Contains(t, m.test(false, strings.Fields(strings.ReplaceAll(command[1], `"`, ""))...), `"intact" violated`)
}

func TestOrdinaryProgramKeepsItsOwnVariableTests(t *testing.T) {
	m := newModule(t)
	m.write("main.go", `package main

import (
	"runtime"
	"weak"

	_ "lightcone/sim/simtest"
)

var tests any

func main() {
	tests = new([64]int)
	pointer := weak.Make(tests.(*[64]int))
	runtime.GC()
	if pointer.Value() == nil {
		panic("freed while reachable")
	}
}
`)
	cmd := exec.Command("go", "run", "-mod=mod", ".")
	cmd.Dir = m.dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}
