package scenario

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
)

// entries lists a directory, including hidden files.
func entries(t testing.TB, dir string) (names []string) {
	t.Helper()
	list, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, e := range list {
		names = append(names, e.Name())
	}
	return names
}

func manifested(text string) []result.File {
	return []result.File{{Name: "a.txt", Data: []byte(text)}, {Name: result.ManifestName, Data: []byte(`{"format": "` + result.ManifestFormat + `", "files": [{"name": "a.txt"}, {"name": "b.txt"}]}`)}}
}

func TestSaveReplacesItsOwn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "deep", "results")
	require.NoError(t, result.Save(dir, append(manifested("one"), result.File{Name: "b.txt", Data: nil})))
	require.Equal(t, []string{"a.txt", "b.txt", result.ManifestName}, entries(t, dir))
	require.NoError(t, result.Save(dir, manifested("two")))
	require.Equal(t, []string{"a.txt", result.ManifestName}, entries(t, dir))
	data, err := os.ReadFile(filepath.Join(dir, "a.txt"))
	require.NoError(t, err)
	require.Equal(t, "two", string(data))
	require.Equal(t, []string{"results"}, entries(t, filepath.Dir(dir)), "nothing is left beside it")
}

func TestSaveIsCompleteOrNotAtAll(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "results")
	broken := append(manifested("two"), result.File{Name: "no\x00name", Data: nil})
	require.ErrorContains(t, result.Save(dir, broken), "cannot be written")
	require.Empty(t, entries(t, filepath.Dir(dir)))

	require.NoError(t, result.Save(dir, manifested("one")))
	require.ErrorContains(t, result.Save(dir, broken), "cannot be written")
	data, err := os.ReadFile(filepath.Join(dir, "a.txt"))
	require.NoError(t, err)
	require.Equal(t, "one", string(data), "the earlier results stand")
	require.Equal(t, []string{"results"}, entries(t, filepath.Dir(dir)))
}

func TestSaveTouchesNothingElse(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "thesis.txt"), []byte("x"), 0o644))
	require.ErrorContains(t, result.Save(dir, manifested("one")), "holds another file (thesis.txt)")
	require.Equal(t, []string{"thesis.txt"}, entries(t, dir))

	require.NoError(t, os.WriteFile(filepath.Join(dir, result.ManifestName), []byte(`{"format": "somebody else's"}`), 0o644))
	require.Error(t, result.Save(dir, manifested("one")), "a manifest of another program")

	results := filepath.Join(dir, "results")
	require.NoError(t, result.Save(results, manifested("one")))
	require.NoError(t, os.WriteFile(filepath.Join(results, "notes.txt"), []byte("x"), 0o644))
	require.ErrorContains(t, result.Save(results, manifested("two")), "holds another file (notes.txt)", "somebody's notes among the results")

	file := filepath.Join(dir, "thesis.txt")
	require.ErrorContains(t, result.Save(file, manifested("one")), "is a file, want a directory")
	require.ErrorContains(t, result.Save(filepath.Join(file, "sub"), manifested("one")), "experiments: output directory")
	t.Chdir(dir)
	for _, nameless := range []string{".", "", "..", "results/..", "/"} {
		require.ErrorContains(t, result.CanSave(nameless), "want one with a name")
	}
	require.ErrorContains(t, result.CanSave("/proc/a/b"), "cannot be written")
	require.NoError(t, result.CanSave("a/b/c"))
	require.NoDirExists(t, "a", "trying leaves nothing")
	require.ErrorContains(t, result.SaveFile("results", nil), "is a directory, want a file")

	require.NoError(t, result.Save(filepath.Join(dir, "empty"), nil), "an empty one is made")
	require.NoError(t, result.Save(filepath.Join(dir, "empty"), manifested("one")), "and may be filled")
}

func TestResultFiles(t *testing.T) {
	files := func() []result.File {
		f, err := executed(t, planned(t, chatter, "duration=300ms")).ResultFiles()
		require.NoError(t, err)
		return f
	}
	a := files()
	require.Equal(t, []string{"scenario.yaml", "repro.json", "trace.jsonl", "trace.svg", "trace.html", "report.html", "report.md", "summary.json", result.ManifestName}, result.Names(a))
	require.Equal(t, a, files(), "the same inputs give the same bytes")

	var m result.Manifest
	require.NoError(t, json.Unmarshal(a[len(a)-1].Data, &m))
	require.Equal(t, Version, m.Version)
	require.Len(t, m.Files, len(a)-1)
	for i, f := range m.Files {
		require.Equal(t, a[i].Name, f.Name)
		require.Equal(t, len(a[i].Data), f.Bytes)
		require.Len(t, f.SHA256, 64)
	}
	require.Error(t, result.Unique([]result.File{{Name: "a/b", Data: nil}}))
	require.Error(t, result.Unique([]result.File{{Name: "a", Data: nil}, {Name: "a", Data: nil}}))
	require.Error(t, result.Unique([]result.File{{Name: result.ManifestName, Data: nil}}))
}
