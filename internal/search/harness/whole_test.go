package harness

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/trace"
)

// A write in place would leave a part of the file if it failed. A second link to the old file shows whether there was one.
func TestReproAndDiagramAreNotWrittenInPlace(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "seed-1")
	extensions := []string{".json", ".html", ".svg"}
	for _, extension := range extensions {
		require.NoError(t, os.WriteFile(name+extension, []byte("old"), 0o644))
		if err := os.Link(name+extension, name+extension+".link"); err != nil {
			t.Skip(err)
		}
	}
	require.NoError(t, Kept{Seed: 1}.Write(name+".json"))
	require.NoError(t, WriteDiagram(name, &trace.Trace{Header: trace.Header{Nodes: 1}}, trace.Options{}))
	for _, extension := range extensions {
		old, err := os.ReadFile(name + extension + ".link")
		require.NoError(t, err)
		require.Equal(t, "old", string(old), extension)
		written, err := os.ReadFile(name + extension)
		require.NoError(t, err)
		require.NotEqual(t, "old", string(written), extension)
	}
}

func TestDiagramThatFailsLeavesNoFile(t *testing.T) {
	dir := t.TempDir()
	require.Error(t, WriteDiagram(filepath.Join(dir, "seed-1"), &trace.Trace{Header: trace.Header{Nodes: 1}}, trace.Options{From: -1}))
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)
}
