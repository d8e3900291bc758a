package lockstep

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"

	"lightcone/internal/host/build"
)

// unpack returns a folder of the cache that holds the files of a shim. The folder is named after their contents.
func unpack(shim fs.FS) (string, error) {
	digest := sha256.New()
	err := fs.WalkDir(shim, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(shim, name)
		fmt.Fprintf(digest, "%q %q\n", name, data)
		return err
	})
	if err != nil {
		return "", err
	}
	return build.Folder(fmt.Sprintf("shim-%.8x", digest.Sum(nil)), func(dir string) error { return os.CopyFS(dir, shim) })
}
