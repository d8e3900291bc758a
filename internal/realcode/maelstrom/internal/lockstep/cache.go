package lockstep

import (
	"io/fs"
	"os"

	"lightcone/internal/host/build"
)

// unpack returns a folder of the cache that holds the files of a shim. The folder is named after their contents.
func unpack(shim fs.FS) (string, error) {
	return build.Folder("shim-"+build.HashFiles(shim), func(dir string) error { return os.CopyFS(dir, shim) })
}
