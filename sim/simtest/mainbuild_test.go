package simtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/build"
	"lightcone/internal/testkit/long"
)

// userModule is the directory of a module whose packages a and b call Main, and fail if a dependency is broken.
type userModule struct {
	*testing.T
	dir   string
	goMod string
}

const userTest = `package p

import (
	"testing"

	"example.org/dep"
	"lightcone/sim/simtest"
)

func TestMain(m *testing.M) { simtest.Main(m) }

func TestCode(t *testing.T) {
	if dep.Broken() {
		t.Error("is broken")
	}
}

func FuzzCode(f *testing.F) { f.Fuzz(func(*testing.T, []byte) {}) }
`

func newUserModule(t *testing.T) userModule {
	long.Only(t, "builds a test with the runtime patch")
	if runtime.GOOS != "linux" {
		t.Skip("Main reads the go command's flags only on Linux")
	}
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	sums, err := os.ReadFile("../../go.sum")
	require.NoError(t, err)
	const format = "module user\ngo 1.26.0\nreplace %s => %q\nreplace example.org/dep => ./good\n"
	m := userModule{T: t, dir: filepath.Join(t.TempDir(), "user")}
	m.write("go.mod", fmt.Sprintf(format, strings.TrimSuffix("lightcone/sim", "/sim"), root))
	m.write("go.sum", string(sums))
	for _, name := range []string{"a", "b"} {
		m.write(name+"/p.go", "package p\nfunc F() { println() }\n")
		m.write(name+"/p_test.go", userTest)
	}
	m.writeDependency("good", false)
	m.writeDependency("bad", true)
	m.write("overlay.json", `{"Replace": {"good/dep.go": "bad/dep.go"}}`)
	m.goMod = m.passes("go list -mod=mod -test ./... >/dev/null 2>&1 && cat go.mod")
	return m
}

func (m userModule) write(name, text string) {
	name = filepath.Join(m.dir, name)
	require.NoError(m, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(m, os.WriteFile(name, []byte(text), 0o644))
}

func (m userModule) writeDependency(dir string, broken bool) {
	m.write(dir+"/go.mod", "module example.org/dep\ngo 1.21\n")
	m.write(dir+"/dep.go", fmt.Sprintf("package dep\n//go:noinline\nfunc Broken() bool { return %v }\n", broken))
}

func (m userModule) run(script string, wantPass bool) string {
	m.Helper()
	cmd := exec.Command("sh", "-ec", `export GOFLAGS="$(go env GOFLAGS) -vet=off"; `+script)
	cmd.Dir = m.dir
	out, err := cmd.CombinedOutput()
	require.Equal(m, wantPass, err == nil, "%s\n%s", script, out)
	return string(out)
}

func (m userModule) passes(script string) string { return m.run(script, true) }
func (m userModule) fails(script, want string) {
	require.Contains(m, m.run(script, false), want, script)
}

func TestMainKeepsTheFlagsThatSelectCode(t *testing.T) {
	m := newUserModule(t)
	m.passes("go test -coverpkg=./... -tags=mine ./...")
	m.passes("go test a/p_test.go")
	m.fails("go test -overlay overlay.json ./a", "is broken")
	m.fails("cd b; go test -C .. -exec 'timeout 1h' ./a --overlay=overlay.json", "is broken")
	m.fails(`GOFLAGS="$GOFLAGS -overlay=overlay.json" go test ./a`, "is broken")
	m.fails("ln -s user ../link; cd ../link; go test -overlay overlay.json ./a", "is broken")
	m.write("other.mod", strings.Replace(m.goMod, "./good", "./bad", 1))
	m.fails("cp go.sum other.sum; go test -modfile other.mod ./a", "is broken")
}

func TestMainRunsAKeptBinaryOnlyWithItsSource(t *testing.T) {
	m := newUserModule(t)
	const refusal = "run: go test"
	m.fails("go test -c -overlay overlay.json ./a; cd a; ../a.test", refusal)
	for _, flags := range []string{"", "-cover -tags=mine -ldflags=-s", "-coverpkg=./..."} {
		m.writeDependency("good", false)
		m.passes("go test -c " + flags + " ./a; cd a; ../a.test")
		m.writeDependency("good", true)
		m.fails("cd a; ../a.test", refusal)
	}
}

func TestMainFuzzesWithCoverage(t *testing.T) {
	m := newUserModule(t)
	require.Contains(t, m.passes("go test -fuzz=Code -fuzztime=100x ./a"), "new interesting")
	m.passes("go test -c -fuzz=Code ./a; cd a; ../a.test")
}

func TestMainPrintsTheCommandForADebugger(t *testing.T) {
	m := newUserModule(t)
	out := m.run(`go test -c ./a; ln -s "$(command -v bash)" dlv; cd a; ../dlv -c '../a.test -test.v || exit 1'`, false)
	require.Regexp(t, `dlv exec \S+ --wd \S+ .*-test.v`, out)
}

func TestMainRefusesStalePins(t *testing.T) {
	m := newUserModule(t)
	const advice = "lightcone new --library ."
	const host = "module host\ngo 1.21\nrequire example.org/dep v0.0.0\nreplace example.org/dep => ./user/"
	m.write("go.mod", strings.Replace(m.goMod, "./good", "./good "+build.PinMark, 1))
	m.write("../host.go", "package host\nimport _ \"example.org/dep\"\n")
	m.write("../go.mod", host+"good\n")
	m.passes("go test ./a")
	m.write("../go.mod", host+"bad\n")
	m.fails("go test ./a", advice)

	m.write("../go.mod", host+"good\n")
	m.passes("go mod -C .. vendor; go test ./a")
	m.write("../vendor/example.org/dep/added.go", "package dep\n")
	m.fails("go test ./a", advice)

	m.write("go.mod", m.goMod+"replace host => ../ "+build.PinMark+"\n") // the user has removed the dependency's mark
	m.passes("go test ./a")
}
