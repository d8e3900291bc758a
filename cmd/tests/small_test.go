package tests

import (
	"bytes"
	"compress/gzip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// smaller holds the build flags for browser programs. Code outside the engine, the protocols and the standard library
// runs only once, so it is compiled without inlining to save space. Paths are trimmed so that the size does not depend
// on the directory.
var smaller = []string{"-trimpath", "-ldflags=-s -w", "-gcflags=lightcone/experiments/...=-l", "-gcflags=lightcone/internal/...=-l", "-gcflags=lightcone/models/...=-l", "-gcflags=github.com/...=-l"}

// A program that reads and runs a scenario is small enough for a web page, and prints the same output as WebAssembly
// and natively.
func TestAProgramForAPageIsSmall(t *testing.T) {
	tier.OnlyFull(t, "builds for a browser, and needs Node")
	require.NoError(t, sources())
	dir := t.TempDir()
	page, here := filepath.Join(dir, "small.wasm"), filepath.Join(dir, "small")
	build := func(to string, flags []string, env ...string) {
		c := exec.Command("go", append(append([]string{"build", "-o", to}, flags...), "./testdata/small")...)
		c.Env = append(os.Environ(), env...)
		out, err := c.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	build(page, smaller, "GOOS=js", "GOARCH=wasm")
	build(here, nil)

	data, err := os.ReadFile(page)
	require.NoError(t, err)
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	require.NoError(t, err)
	_, err = w.Write(data)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	t.Logf("%.2f MB, %.2f MB compressed", float64(len(data))/1e6, float64(packed.Len())/1e6)
	require.Less(t, packed.Len(), 8_000_000, "the limit for a visit to the web page")

	const scenario = "protocol: raft\nnodes: 5\nduration: 10s\nfaults: [{kind: crash, node: leader, at: 4s, for: 2s}]\n"
	says := func(name string, args ...string) string {
		c := exec.Command(name, args...)
		c.Stdin = strings.NewReader(scenario)
		out, err := c.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	root := strings.TrimSpace(run(t, ".", "go", "env", "GOROOT"))
	native := says(here)
	require.Contains(t, native, "pass\nterms 2 terms\n", "a leader, and one after it")
	require.Equal(t, native, says("node", filepath.Join(root, "lib/wasm/wasm_exec_node.js"), page))
}
