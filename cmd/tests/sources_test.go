package tests

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
)

// sources accesses every file that a build of the module may read. Go's test cache tracks the files that a test
// accesses, but not those that its subprocesses read. Without this call, cached results would outlive changes to the
// sources.
var sources = sync.OnceValue(func() error {
	return filepath.WalkDir(repository, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if slices.Contains([]string{".git", "bin", "out", "testdata"}, d.Name()) {
				return fs.SkipDir
			}
			return nil
		}
		if slices.Contains([]string{".go", ".mod", ".sum", ".yaml", ".csv", ".css", ".js", ".html", ".py", ".ipynb"}, filepath.Ext(path)) {
			_, err = os.Stat(path)
		}
		return err
	})
})
