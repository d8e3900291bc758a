// Package outdir names the folders for the files of failed tests, so that no two tests share one.
package outdir

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"lightcone/internal/text/quote"
)

// For returns the default output folder for the tests that the current user runs in dir, which is an absolute path.
func For(dir string) string {
	root := "lightcone-tests"
	if user := os.Getuid(); user >= 0 { // on Windows, each user has a temporary directory already
		root += fmt.Sprint("-", user)
	}
	return filepath.Join(os.TempDir(), root, withHash(filepath.Base(dir), dir))
}

// longestName leaves room for a hash and a suffix within the 255 bytes that file systems allow.
const longestName = 100

// Name returns a file name for a test or a package. Different names give different results, and no result has a dot.
func Name(name string) string {
	if quote.FileName(name) == name && name != "" && len(name) <= longestName {
		return name
	}
	return withHash(name, name)
}

func withHash(label, identity string) string {
	return fmt.Sprintf("%.*s-%.4x", longestName, quote.FileName(label), sha256.Sum256([]byte(identity)))
}

// SaveRun writes the log of one of two runs that should have been equal, since neither can be replayed. number is 1 or 2. It
// returns the name of the file, or why there is none.
func SaveRun(dir string, seed uint64, number int, log string) string {
	file := filepath.Join(dir, fmt.Sprintf("seed-%d-run-%d.log", seed, number))
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = os.WriteFile(file, []byte(log), 0o644)
	}
	if err != nil {
		return "cannot be saved: " + err.Error()
	}
	return file
}
