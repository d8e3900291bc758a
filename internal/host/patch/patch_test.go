package patch

import (
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func goroot(t *testing.T) string {
	if runtime.GOARCH == "wasm" {
		t.Skip("WebAssembly cannot start the go command")
	}
	out, err := exec.Command("go", "env", "GOROOT").Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(out))
}

func TestPatchAppliesAndMovesNoLine(t *testing.T) {
	if err := Supports(runtime.Version()); err != nil {
		t.Skip(err)
	}
	t.Run("lockstep", func(t *testing.T) { appliesAndMovesNoLine(t, Lockstep) })
	t.Run("test", func(t *testing.T) { appliesAndMovesNoLine(t, Process) })
	t.Run("handlers", func(t *testing.T) { appliesAndMovesNoLine(t, Handlers) })
	t.Run("cluster", func(t *testing.T) { appliesAndMovesNoLine(t, Cluster) })
}

func appliesAndMovesNoLine(t *testing.T, p Patch) {
	root := goroot(t)
	files, err := p.patched(root, runtime.Version())
	require.NoError(t, err)
	for name, src := range files {
		if _, isNew := p.added[name]; isNew {
			formatted, err := format.Source([]byte(src))
			require.NoError(t, err)
			require.Equal(t, string(formatted), src, "%s is not formatted", name)
			continue
		}
		if strings.HasSuffix(name, ".go") {
			_, err := parser.ParseFile(token.NewFileSet(), name, src, 0)
			require.NoError(t, err)
		}
		original, err := os.ReadFile(filepath.Join(root, "src", name))
		require.NoError(t, err)
		before, after := strings.Split(string(original), "\n"), strings.Split(src, "\n")
		require.NotEqual(t, before, after, name)
		for i, line := range before {
			if line == "" {
				require.Empty(t, after[i], "%s:%d has moved", name, i+1)
			}
		}
	}
}

func TestEveryEditThatDoesNotApplyIsReported(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(root, "src", "runtime"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(root, "src", "runtime", "proc.go"), []byte("package runtime\nfunc newproc() {}\n"), 0o644))
	_, err := Cluster.patched(root, "go1.26.0")
	require.ErrorContains(t, err, "the patch does not apply to go1.26.0")
	require.ErrorContains(t, err, "runtime/proc.go: gopark not found")
	require.ErrorContains(t, err, `runtime/proc.go: "false, waitReasonZero)" matches 0 places, want 1`)
}

func TestSupports(t *testing.T) {
	for _, version := range []string{"go1.26.0", "go1.26.8 X:jsonv2", "go1.27rc1", "go1.27.5-X:nodwarf5"} {
		require.NoError(t, Supports(version))
	}
	for _, version := range []string{"go1.25.3", "go1.28.0", "devel go1.28-abcdef"} {
		require.ErrorContains(t, Supports(version), version+" is not supported: use go1.26 or go1.27")
	}
}

func TestEditThatMatchesTooOftenIsRefused(t *testing.T) {
	for _, e := range []edit{replace("a.go", "f", "g()", "h()"), rewrite("a.go", `g\(\)`, "h()")} {
		files := map[string]string{"a.go": "package a; func f() { g(); g() }"}
		require.ErrorContains(t, applyTo(files, "", "a.go", e, e.placesIn(0)), "matches 2 places, want 1")
		require.NoError(t, applyTo(files, "", "a.go", e, e.times(2).placesIn(0)))
		require.Equal(t, "package a; func f() { h(); h() }", files["a.go"])
	}
}
