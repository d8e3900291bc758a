package harness

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// PackageFolder returns the path of a folder of the package under test, even if the test has changed its working
// directory. Otherwise the path stays relative, which reads better.
func PackageFolder(folder string) string {
	here, _ := os.Stat(".")
	home, _ := os.Stat(PackageDir)
	if os.SameFile(here, home) { // false after an error
		return folder
	}
	return inPackage(folder)
}

// SavedFiles returns the files in a folder of the package that match a valid pattern. It also looks below the working
// directory, where versions up to 0.6.0 saved them.
func SavedFiles(folder, pattern string) []string {
	var files []string
	for _, dir := range slices.Compact([]string{PackageFolder(folder), folder}) {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the path of the package is no pattern
		for _, name := range names {
			files = append(files, filepath.Join(dir, name))
		}
	}
	return files
}

// IsIn reports whether a file is in a folder of the package under test.
func IsIn(folder, file string) bool { return filepath.Dir(inPackage(file)) == inPackage(folder) }

// MovePackage makes a directory both the working directory and the package under test, until the test ends. It is for
// the tests of the harnesses, which must not save cases in their own source.
func MovePackage(t testing.TB, dir string) {
	home := PackageDir
	t.Chdir(dir)
	PackageDir = dir
	t.Cleanup(func() { PackageDir = home })
}
