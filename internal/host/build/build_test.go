//go:build linux

package build

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

var sample = map[string]string{
	"go.mod":          "module example.com/db\n\ngo 1.26\n",
	"main.go":         "package main\nimport (\"embed\"; _ \"example.com/db/wal\")\n//go:embed static\nvar _ embed.FS\nfunc main() {}\n",
	"main_test.go":    "package main\nimport _ \"embed\"\n//go:embed golden.txt\nvar _ string\n",
	"golden.txt":      "golden",
	"static/a/b.html": "page",
	"wal/wal.go":      "package wal\n",
}

func writeFiles(t *testing.T, dir string, files map[string]string) string {
	for name, text := range files {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	return dir
}

func TestCodeChangesWithEveryInputAndNothingElse(t *testing.T) {
	long.Only(t, "runs the go command often")
	code := func(kind Kind, files map[string]string, goFlags string) Code {
		dir := writeFiles(t, writeFiles(t, t.TempDir(), sample), files)
		b, err := newBuilder(t.Context(), Request{Kind: kind, Dir: dir, Package: []string{"."}, Env: []string{"GOFLAGS=" + goFlags}})
		require.NoError(t, err)
		in, err := b.readInputs(t.Context())
		require.NoError(t, err)
		return in.Code
	}
	original := code(Program, nil, "")
	unused := map[string]string{"README.md": "", "golden.txt": "other", "tool/tool.go": "package tool"}
	require.Equal(t, original, code(Program, unused, ""))
	require.Equal(t, code(Test, nil, ""), code(Test, nil, ""))
	require.NotEqual(t, code(Test, nil, ""), code(Test, unused, ""))
	for name, text := range map[string]string{
		"wal/wal.go":      "package wal // edited",
		"wal/new.go":      "package wal",
		"static/a/b.html": "edited",
		"static/a/c.html": "",
		"go.mod":          "module example.com/db\n\ngo 1.21\n",
	} {
		require.NotEqual(t, original, code(Program, map[string]string{name: text}, ""), name)
	}
	overlaid := map[string]string{"overlay.json": `{"Replace": {"wal/wal.go": "wal.txt"}}`, "wal.txt": "package wal // edited"}
	for _, goFlags := range []string{"-tags=extra", "-ldflags=-X=main.mode=strict", "-overlay=overlay.json"} {
		require.NotEqual(t, original, code(Program, overlaid, goFlags), goFlags)
	}
}

func TestEditDuringABuildGetsItsOwnIdentity(t *testing.T) {
	long.Only(t, "builds the standard library with the patch")
	dir := writeFiles(t, t.TempDir(), sample)
	writeFiles(t, dir, map[string]string{
		"edit.txt": "package wal\nfunc init() { println() }\n",
		"tool.sh":  fmt.Sprintf("mv %s/edit.txt %[1]s/wal/wal.go 2>/dev/null\nexec \"$@\"\n", dir),
	})
	r := Request{Dir: dir, Package: []string{"."}, Flags: []string{"-toolexec=sh " + dir + "/tool.sh"}}
	during, err := Build(t.Context(), r)
	require.NoError(t, err)
	require.NoFileExists(t, filepath.Join(dir, "edit.txt"))
	after, err := Build(t.Context(), r)
	require.NoError(t, err)
	require.Equal(t, after.Code, during.Code)
	require.Equal(t, after.Hash, during.Hash)
}

func TestCacheKeepsWhatAProcessUses(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	add := func(name string) string {
		folder, err := Folder(name, nil)
		require.NoError(t, err)
		return folder
	}
	used := add("used")
	unused := add("unused")
	recent := add("recent")
	release(unused)
	release(recent)
	otherProcess := inUse[used] // a lock belongs to the open file, whichever process has that
	delete(inUse, used)
	longAgo := time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)
	require.NoError(t, errors.Join(os.Chtimes(used, longAgo, longAgo), os.Chtimes(unused, longAgo, longAgo)))

	add("new")
	require.DirExists(t, used)
	require.DirExists(t, recent)
	require.NoDirExists(t, unused)

	require.NoError(t, otherProcess.Close())
	add("newer")
	require.NoDirExists(t, used)
}

func TestLinkerFlagsKeepTheirPatterns(t *testing.T) {
	f := flags{linker: []string{"all=-X a=b", "-X=c=d"}}
	require.Equal(t, []string{"-ldflags=-s", "-ldflags=all=-s -X a=b", "-ldflags=-s -X=c=d"}, f.linkerFlags("-s"))
}

func TestSupportedPlatforms(t *testing.T) {
	require.NoError(t, supportedPlatform(Lockstep, "darwin", "arm64"))
	require.ErrorContains(t, supportedPlatform(Worker, "darwin", "arm64"), "run the test on Linux")
	require.ErrorContains(t, supportedPlatform(Worker, "linux", "386"), "run the test on Linux")
}
