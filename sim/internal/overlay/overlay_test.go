package overlay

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
	if err := Supported(runtime.Version(), "linux", "amd64"); err != nil {
		t.Skip(err)
	}
	t.Run("lockstep", func(t *testing.T) { appliesAndMovesNoLine(t, lockstepPatch) })
	t.Run("test", func(t *testing.T) { appliesAndMovesNoLine(t, processPatch) })
	t.Run("cluster", func(t *testing.T) { appliesAndMovesNoLine(t, clusterPatch) })
}

func appliesAndMovesNoLine(t *testing.T, p patch) {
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
	_, err := clusterPatch.patched(root, "go1.26.0")
	require.ErrorContains(t, err, "the patch does not apply to go1.26.0")
	require.ErrorContains(t, err, "runtime/proc.go: gopark not found")
	require.ErrorContains(t, err, `runtime/proc.go: "false, waitReasonZero)" not found`)
}

func TestSupported(t *testing.T) {
	for _, version := range []string{"go1.26.0", "go1.26.8 X:jsonv2", "go1.27rc1", "go1.27.5-X:nodwarf5"} {
		require.NoError(t, Supported(version, "linux", "arm64"))
	}
	for _, version := range []string{"go1.25.3", "go1.28.0", "devel go1.28-abcdef"} {
		require.ErrorContains(t, Supported(version, "linux", "amd64"), version+" is not supported: use go1.26 or go1.27")
	}
	require.ErrorContains(t, Supported("go1.26.0", "darwin", "arm64"), "run the test on Linux")
	require.ErrorContains(t, Supported("go1.26.0", "linux", "386"), "run the test on Linux")
}
