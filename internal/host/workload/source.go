package workload

import (
	"embed"
	"os"
	"path/filepath"
	"reflect"
	"sync"

	"lightcone/internal/host/build"
)

//go:embed workload.go client/main.go client/store.go client/http.go client/redis.go client/session.go
var files embed.FS

// Source returns the source of the client, which it writes to the build cache as a module of its own.
var Source = sync.OnceValues(func() (build.Source, error) {
	manifest := "module " + reflect.TypeFor[Config]().PkgPath() + "\n\ngo 1.26\n"
	dir, err := build.Folder("client-"+build.HashFiles(files), func(dir string) error {
		if err := os.CopyFS(dir, files); err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, "go.mod"), []byte(manifest), 0o644)
	})
	return build.Source{Dir: dir, Package: "./client"}, err
})
