package tests

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// withFiles builds the command with the given files added to or replaced in the source tree. The keys are paths in the
// tree.
func withFiles(t *testing.T, files map[string]string) (bin string) {
	t.Helper()
	dir := t.TempDir()
	replaced := map[string]string{}
	for place, text := range files {
		file := filepath.Join(dir, strings.ReplaceAll(place, "/", "-"))
		write(t, file, text)
		replaced[absolute(t, filepath.Join(repository, place))] = file
	}
	text, err := json.Marshal(map[string]any{"Replace": replaced})
	require.NoError(t, err)
	overlay := filepath.Join(dir, "overlay.json")
	write(t, overlay, string(text))
	bin = filepath.Join(dir, "lightcone")
	require.NoError(t, sources())
	run(t, repository, "go", "build", "-overlay", overlay, "-o", bin, "./cmd/lightcone")
	return bin
}

// Adding a folder with a scenario creates a study. The command lists and runs it without changes to any other file.
func TestAFolderIsAStudy(t *testing.T) {
	long.Only(t, "builds the command")
	const question = "How long does a round take at home?"
	bin := withFiles(t, map[string]string{"experiments/studies/protocols/my-study/scenario.yaml": "about: " + question +
		"\nprotocol: pingpong\nnodes: 2\nduration: 10s\nparams: {rounds: 10, retry: 100ms}\nvary: {network.loss: [0, 0.1]}\nseeds: 3\n"})
	dir := t.TempDir()
	listed := strings.Split(strings.TrimSpace(run(t, dir, bin, "list", "studies")), "\n")
	require.Regexp(t, `^\s*my-study\s+`+strings.ReplaceAll(question, "?", `\?`)+"$", listed[len(listed)-1])
	require.Contains(t, run(t, dir, bin, "run", "my-study"), "pass")
	require.Contains(t, run(t, dir, bin, "sweep", "my-study"), "6 runs")
}

// Adding a protocol takes a folder, an import and a line in the catalog. The command then lists the protocol, runs it
// and knows its parameters. The test uses the example from the page on declaring a protocol.
func TestAFolderIsAProtocol(t *testing.T) {
	long.Only(t, "builds the command")
	_, blocks := readme(t, declarePage)
	pingpong, err := os.ReadFile("../../protocols/pingpong/pingpong.go")
	require.NoError(t, err)
	catalog, err := os.ReadFile("../../protocols/catalog.go")
	require.NoError(t, err)
	list := string(catalog)
	for _, line := range [][2]string{{"import (\n", "\t\"lightcone/protocols/mine\"\n"}, {"{\n\t\t", "mine.Protocol(),\n\t\t"}} {
		require.Equal(t, 1, strings.Count(list, line[0]))
		list = strings.Replace(list, line[0], line[0]+line[1], 1)
	}
	bin := withFiles(t, map[string]string{
		"protocols/mine/mine.go":    strings.Replace(string(pingpong), "package pingpong", "package mine", 1),
		"protocols/mine/declare.go": find(t, blocks, "go", 0).text,
		"protocols/catalog.go":      list,
	})
	dir := t.TempDir()
	require.Regexp(t, `(?m)^\s*mine\s+Node 0 sends pings, and node 1 responds$`, run(t, dir, bin, "list", "protocols"))
	write(t, filepath.Join(dir, "play.yaml"), "protocol: mine\nnodes: 2\nparams: {rounds: 12}\n")
	require.Regexp(t, `pings\s+12 `, run(t, dir, bin, "run", "play.yaml"))
	write(t, filepath.Join(dir, "play.yaml"), "protocol: mine\nnodes: 2\nparams: {rounds: 0}\n")
	require.Contains(t, runWith(t, 2, dir, bin, "run", "play.yaml"), "play.yaml:3:")
	require.Contains(t, run(t, dir, bin, "schema"), "params-of-mine")
}
