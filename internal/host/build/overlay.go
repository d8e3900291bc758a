package build

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"lightcone/internal/host/patch"
)

// overlay is the file that the go command's -overlay flag takes.
type overlay struct {
	Replace map[string]string
}

func (k Kind) patch() patch.Patch {
	switch k {
	case Handlers:
		return patch.Handlers
	case Worker:
		return patch.Cluster
	case Lockstep:
		return patch.Lockstep
	}
	return patch.Process
}

// absolute resolves a path from dir. An empty path, with which an overlay hides a file, stays empty.
func absolute(dir, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// readOverlay reads the user's own overlay. Its paths are relative to dir.
func readOverlay(dir, name string) (map[string]string, error) {
	if name == "" {
		return nil, nil
	}
	var o overlay
	data, err := os.ReadFile(name)
	if err == nil {
		err = json.Unmarshal(data, &o)
	}
	if err != nil {
		return nil, fmt.Errorf("-overlay=%s: %w", name, err)
	}
	replaced := map[string]string{}
	for original, replacement := range o.Replace {
		replaced[absolute(dir, original)] = absolute(dir, replacement)
	}
	return replaced, nil
}

// writeOverlay writes an overlay with the user's replacements and the patched standard library.
func (b *builder) writeOverlay(name string) error {
	// Applying the patch takes most of a second, so the cache keeps its files.
	key := shortHash(b.Kind.patch().Hash(), b.tools.Root, b.tools.settings["GOVERSION"])
	folder, err := Folder("patch-"+key, b.writePatched)
	if err != nil {
		return err
	}
	o := overlay{Replace: map[string]string{}}
	maps.Copy(o.Replace, b.flags.overlay)
	err = fs.WalkDir(os.DirFS(folder), "src", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			o.Replace[filepath.Join(b.tools.Root, path)] = filepath.Join(folder, path)
		}
		return err
	})
	if err != nil {
		return err
	}
	data, _ := json.Marshal(o) // it has only strings
	return os.WriteFile(name, data, 0o644)
}

// writePatched writes the patched files to dir, with the layout of GOROOT.
func (b *builder) writePatched(dir string) error {
	files, err := b.Kind.patch().Files(b.tools.Root, b.tools.version())
	if err != nil {
		return unsupported("%v", err)
	}
	for name, text := range files {
		path := filepath.Join(dir, "src", name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
