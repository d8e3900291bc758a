package resultdir

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

const runFormat = "lightcone results 1"

// results returns some files and their manifest.
func results(m manifest, files ...File) []File {
	for _, f := range files {
		m.Files = append(m.Files, entry{f.Name, len(f.Data), checksum(f.Data)})
	}
	data, _ := json.Marshal(map[string]any{"format": m.Format, "scenario": m.Scenario, "key": m.Key, "files": m.Files})
	return append(files, File{ManifestName, data})
}

func file(name, text string) File { return File{name, []byte(text)} }

func run(files ...File) []File { return results(manifest{Format: runFormat}, files...) }

func sweep(key string) []File {
	return results(manifest{Format: "lightcone sweep 1", Key: key}, file("runs.csv", key))
}

func save(t *testing.T, dir string, files []File) (hasKept bool) {
	t.Helper()
	hasKept, err := Save(dir, files, Rule{})
	require.NoError(t, err)
	return hasKept
}

func text(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(data)
}

func TestOnlyTheSameKindReplaces(t *testing.T) {
	kinds := map[Kind][]File{
		Run:          run(file("scenario.yaml", ""), file("repro.json", `{"format": "lightcone repro 1"}`)),
		Exploration:  run(file("scenario.yaml", ""), file("repro.json", `{"format": "lightcone steps 1"}`)),
		Availability: run(file("diagram.rbd", "")),
		Page:         run(file("index.html", "")),
		Histories:    results(manifest{Format: runFormat, Scenario: "check"}),
		Sweep:        sweep("a"),
		Stress:       results(manifest{Format: "lightcone stress 1"}),
		Tolerates:    results(manifest{Format: "lightcone tolerates 1"}),
	}
	for first, files := range kinds {
		dir := filepath.Join(t.TempDir(), "r")
		save(t, dir, files)
		for second, others := range kinds {
			_, err := Save(dir, others, Rule{})
			require.Equal(t, first == second, err == nil, "%s over %s: %v", second, first, err)
		}
		there, err := Rule{Kind: first}.Check(dir)
		require.NoError(t, err)
		require.Equal(t, first, there.Kind)
	}
}

func TestDiscardCoversOnlyWhatWasThere(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "r")
	save(t, dir, sweep("a"))
	rule := Rule{Key: "c", Discard: DiscardIf(true, dir)}
	save(t, dir, sweep("b"))
	_, err := Save(dir, sweep("c"), rule)
	require.ErrorAs(t, err, new(*Refusal))

	require.NoError(t, os.WriteFile(filepath.Join(dir, "runs.csv"), []byte("edited"), 0o644))
	_, err = Save(dir, sweep("b"), Rule{Key: "b"})
	require.ErrorAs(t, err, new(*Refusal))
	require.Equal(t, "edited", text(t, dir, "runs.csv"))

	rule.Discard = DiscardIf(true, dir)
	_, err = Save(dir, sweep("c"), rule)
	require.ErrorAs(t, err, new(*Refusal), "nothing replaces an edited file")

	require.NoError(t, os.Remove(filepath.Join(dir, "runs.csv")))
	rule.Discard = DiscardIf(true, dir)
	_, err = Save(dir, sweep("c"), rule)
	require.NoError(t, err)
	require.Equal(t, "c", text(t, dir, "runs.csv"))
}

func TestReprosOutliveARunThatSavesTwice(t *testing.T) {
	repro := func(name, failure string, seed int) File {
		return file(name, fmt.Sprintf(`{"seed": %d, "hunt": {"recurrence": {"failure": %q}}}`, seed, failure))
	}
	dir := filepath.Join(t.TempDir(), "r")
	ofHunt := repro("repro.json", "stale", 1)
	save(t, dir, run(ofHunt))
	plain := file("repro.json", "{}")
	for range 2 { // the second run leaves no copy of the first
		require.True(t, save(t, dir, run(plain)))
		require.True(t, save(t, dir, run(plain, repro("minimized.json", "stale", 2))))
		require.Equal(t, string(ofHunt.Data), text(t, dir, "earlier-1.json"))
		require.NoFileExists(t, filepath.Join(dir, "earlier-2.json"))
	}
	require.False(t, save(t, dir, run(repro("repro.json", "stale", 3))), "another hunt of that failure")
}

func TestConcurrentSavesAllSucceed(t *testing.T) {
	if runtime.GOOS != "linux" && runtime.GOOS != "darwin" {
		t.Skip("the platform may have no locks")
	}
	dir := filepath.Join(t.TempDir(), "r")
	errs := make([]error, 40)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() {
			_, errs[i] = Save(dir, run(file("repro.json", fmt.Sprintf(`{"hunt": {"recurrence": {"failure": "%d"}}}`, i%8))), Rule{})
		})
	}
	all.Wait()
	require.Equal(t, make([]error, len(errs)), errs)
	require.Len(t, reprosIn(dir), 8)
}

func TestSaveWritesThroughLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Symlink("target", "link"); err != nil {
		t.Skip(err)
	}
	for _, key := range []string{"a", "b"} { // the target is missing at first
		save(t, "link", sweep(key))
		require.Equal(t, key, text(t, "target", "runs.csv"))
	}
}
