package process

import (
	"embed"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// serviceConf is the content of testdata/service.conf.
const serviceConf = "name=orders\nreplicas=3\n"

// regionFiles lists the files under testdata/regions in lexical order.
var regionFiles = []string{
	"testdata/regions/america.conf",
	"testdata/regions/europe/north.conf",
	"testdata/regions/europe/west.conf",
}

//go:embed testdata/regions
var embeddedRegions embed.FS

func TestReadsTestdata(t *testing.T) {
	const path = "testdata/service.conf"
	if got := readFile(t, path); got != serviceConf {
		t.Errorf("read %q, want %q", got, serviceConf)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if info.Size() != int64(len(serviceConf)) {
		t.Errorf("the size is %d, want %d", info.Size(), len(serviceConf))
	}
}

func TestReadsFileInParentFolder(t *testing.T) {
	const want = "module example.org/corpus\n"
	if got := readFile(t, "../go.mod"); !strings.HasPrefix(got, want) {
		t.Errorf("go.mod is %q, want it to start with %q", got, want)
	}
}

func TestWalkDirVisitsNestedFiles(t *testing.T) {
	var got []string
	err := filepath.WalkDir("testdata/regions", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Type().IsRegular() {
			got = append(got, filepath.ToSlash(path))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(got, regionFiles) {
		t.Errorf("visited %q, want %q", got, regionFiles)
	}
}

// list returns the names in a folder, with a slash after the name of each subfolder.
func list(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() {
			name += "/"
		}
		names = append(names, name)
	}
	return names
}

func TestReadDirListsFilesAndFolders(t *testing.T) {
	want := []string{"fuzz/", "regions/", "service.conf"}
	if got := list(t, "testdata"); !slices.Equal(got, want) {
		t.Errorf("testdata has %q, want %q", got, want)
	}
}

func TestEmbeddedFilesMatchDisk(t *testing.T) {
	for _, path := range regionFiles {
		embedded, err := embeddedRegions.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if want := readFile(t, path); string(embedded) != want {
			t.Errorf("the embedded %s is %q, want %q", path, embedded, want)
		}
	}
}

func TestCallerPathLeadsToTestdata(t *testing.T) {
	_, source, _, ok := runtime.Caller(0)
	if !ok || filepath.Base(source) != "files_test.go" {
		t.Fatalf("Caller returned %q, %v; want this file", source, ok)
	}
	// Test helpers use the source path to find fixtures from any working directory.
	t.Chdir(t.TempDir())
	path := filepath.Join(filepath.Dir(source), "testdata", "service.conf")
	if got := readFile(t, path); got != serviceConf {
		t.Errorf("read %q, want %q", got, serviceConf)
	}
}

func TestWritesAndRemovesFileInPackageFolder(t *testing.T) {
	const name = "report.out"
	if err := os.WriteFile(name, []byte("ok\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	defer os.Remove(name)

	if got := readFile(t, name); got != "ok\n" {
		t.Errorf("read %q, want %q", got, "ok\n")
	}
	names := list(t, ".")
	if !slices.Contains(names, name) || !slices.Contains(names, "doc.go") {
		t.Errorf("the folder has %q, want both the new file and the source files", names)
	}

	if err := os.Remove(name); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Stat returned %v after Remove, want %v", err, fs.ErrNotExist)
	}
}
