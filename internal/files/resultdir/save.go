package resultdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"lightcone/internal/files/atomicfile"
)

// File is one file of a folder. Its name may have folders.
type File = struct {
	Name string
	Data []byte
}

// Save writes files to a temporary folder next to dir, syncs them, and renames that folder. If dir must not be replaced, the
// error is a *[Refusal]. The kind of the files takes the place of r.Kind. Save reports whether it has kept the
// repros of earlier failures.
func Save[F ~File](dir string, files []F, r Rule) (hasKept bool, err error) {
	dir = filepath.Clean(dir)
	target, err := targetOf(dir)
	if err != nil {
		return false, err
	}
	parent := filepath.Dir(target)
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return false, fmt.Errorf("experiments: output directory %s cannot be created: %w", dir, err)
	}
	temp, err := os.MkdirTemp(parent, ".lightcone-")
	if err != nil {
		return false, fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	defer func() {
		if e := os.RemoveAll(temp); err == nil {
			err = e
		}
	}()
	fresh := filepath.Join(temp, "new")
	if err := writeAll(fresh, files); err != nil {
		return false, fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	_, r.Kind = readManifest(fresh)

	// Without the lock, another process could save between the decision and the renames, and lose its results.
	defer lockFolder(parent)()
	there, err := r.decide(dir, target)
	if err != nil {
		return false, err
	}
	if there.Kind == Run && r.Kind == Run {
		if hasKept, err = keepRepros(target, fresh); err != nil {
			return false, fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
		}
	}
	if err := replace(target, fresh, filepath.Join(temp, "old")); err != nil {
		return false, fmt.Errorf("experiments: output directory %s cannot be replaced: %w", dir, err)
	}
	return hasKept, atomicfile.SyncDir(parent)
}

func writeAll[F ~File](dir string, files []F) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for _, f := range files {
		if err := writeFile(dir, File(f)); err != nil {
			return err
		}
	}
	return atomicfile.SyncDir(dir)
}

func writeFile(dir string, file File) error {
	name := filepath.Join(dir, file.Name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(file.Data)
	return errors.Join(err, f.Sync(), f.Close())
}

// replace renames dir, if it exists, to the path old, and then renames the directory fresh to dir. If the second step
// fails, it restores dir.
func replace(dir, fresh, old string) error {
	err := os.Rename(dir, old)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	had := err == nil
	if err := os.Rename(fresh, dir); err != nil {
		if had {
			return errors.Join(err, os.Rename(old, dir))
		}
		return err
	}
	return nil
}
