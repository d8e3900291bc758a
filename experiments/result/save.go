package result

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/files/atomicfile"
)

// ManifestName is the file that marks a directory as lightcone's results, which Save may replace.
const ManifestName = "manifest.json"

// ManifestFormat is the value of the format field in the manifest of a run.
const ManifestFormat = "lightcone results 1"

// StressFormat is the value of the format field in the manifest of a stress test.
const StressFormat = "lightcone stress 1"

// ToleratesFormat is the value of the format field in the manifest and the summary of lightcone tolerates.
const ToleratesFormat = "lightcone tolerates 1"

// Manifest lists the contents of a results directory.
type Manifest struct {
	Format   string         `json:"format"`
	Version  string         `json:"version"`
	Scenario string         `json:"scenario"`
	Seed     uint64         `json:"seed"`
	Set      []string       `json:"set"`
	Full     bool           `json:"full,omitempty"` // the study's own runs were made at full size
	Digest   string         `json:"digest"`
	Files    []ManifestFile `json:"files"`
}

// ManifestFile is a manifest's entry for one file.
type ManifestFile struct {
	Name   string `json:"name"`
	Bytes  int    `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// Listing returns the manifest entries for files.
func Listing(files []File) (list []ManifestFile) {
	for _, f := range files {
		sum := sha256.Sum256(f.Data)
		list = append(list, ManifestFile{Name: f.Name, Bytes: len(f.Data), SHA256: hex.EncodeToString(sum[:])})
	}
	return list
}

// Names returns the names of files.
func Names(files []File) []string {
	list := make([]string, len(files))
	for i, f := range files {
		list[i] = f.Name
	}
	return list
}

// Unique returns an error if a file's name contains a path separator or is used twice.
func Unique(files []File) error {
	seen := map[string]bool{ManifestName: true}
	for _, f := range files {
		if f.Name != filepath.Base(f.Name) || strings.ContainsAny(f.Name, `/\`) || seen[f.Name] {
			return fmt.Errorf("experiments: result file is %q, want a unique name without slashes", f.Name)
		}
		seen[f.Name] = true
	}
	return nil
}

// Extend adds files to the results of a run, whose last file is their manifest. The new names may have folders.
func Extend(results, more []File) ([]File, error) {
	last := len(results) - 1
	var m Manifest
	if err := json.Unmarshal(results[last].Data, &m); err != nil {
		return nil, fmt.Errorf("experiments: %s: %w", results[last].Name, err)
	}
	for _, f := range more {
		if !filepath.IsLocal(f.Name) {
			return nil, fmt.Errorf("experiments: result file is %q, want a name inside the directory", f.Name)
		}
	}
	files := slices.Concat(results[:last], more)
	m.Files = Listing(files)
	return append(files, File{Name: ManifestName, Data: Indented(m)}), nil
}

// Save writes files to a new directory atomically. It writes them to a temporary directory next to dir, syncs them, and
// renames that directory. An existing dir is replaced only if it holds nothing but lightcone's results. Otherwise Save
// returns an error and leaves it unchanged.
func Save(dir string, files []File) (err error) {
	dir = filepath.Clean(dir)
	if err := CanSave(dir); err != nil {
		return err
	}
	parent := filepath.Dir(dir)
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be created: %w", dir, err)
	}
	temp, err := os.MkdirTemp(parent, ".lightcone-")
	if err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	defer func() {
		if e := os.RemoveAll(temp); err == nil {
			err = e
		}
	}()
	fresh := filepath.Join(temp, "new")
	if err := writeAll(fresh, files); err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	if err := replace(dir, fresh, filepath.Join(temp, "old")); err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be replaced: %w", dir, err)
	}
	return atomicfile.SyncDir(parent)
}

// CanSave returns the error that Save would return for dir, as far as that can be known in advance. dir must not exist,
// or must hold nothing but lightcone's results.
func CanSave(dir string) error {
	dir = filepath.Clean(dir)
	if name := filepath.Base(dir); name == "." || name == ".." || name == string(filepath.Separator) {
		return fmt.Errorf("experiments: output directory is %s, want one with a name, so that it can be replaced as a whole", dir)
	}
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return canMake(dir)
	case err != nil:
		return fmt.Errorf("experiments: output directory %s cannot be accessed: %w", dir, err)
	case !info.IsDir():
		return fmt.Errorf("experiments: output directory %s is a file, want a directory or nothing", dir)
	}
	other, err := otherFile(dir)
	if err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be read: %w", dir, err)
	}
	if other != "" {
		return fmt.Errorf("experiments: output directory %s holds another file (%s), want only the files of earlier results, as listed in their %s",
			dir, other, ManifestName)
	}
	return canMake(dir)
}

// otherFile returns the name of a file or folder below dir that is not among its results, or "".
func otherFile(dir string) (other string, err error) {
	ours := writtenTo(dir)
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if name != "." && !ours[name] {
			other = name
			return fs.SkipAll
		}
		return err
	})
	return other, err
}

// canMake tests whether dir can be created, by creating a temporary directory in its nearest existing ancestor.
func canMake(dir string) error {
	parent := filepath.Dir(dir)
	for {
		_, err := os.Stat(parent)
		if up := filepath.Dir(parent); errors.Is(err, fs.ErrNotExist) && up != parent {
			parent = up
			continue
		}
		break
	}
	temp, err := os.MkdirTemp(parent, ".lightcone-")
	if err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	return os.Remove(temp)
}

// writtenTo returns the set of files that a results directory's manifest lists, including the manifest. It returns nil
// if there is no valid manifest.
func writtenTo(dir string) map[string]bool {
	var m Manifest
	data, err := os.ReadFile(filepath.Join(dir, ManifestName))
	formats := []string{ManifestFormat, SweepFormat, StressFormat, ToleratesFormat}
	if err != nil || json.Unmarshal(data, &m) != nil || !slices.Contains(formats, m.Format) {
		return nil
	}
	ours := map[string]bool{ManifestName: true}
	for _, f := range m.Files {
		for name := f.Name; !ours[name]; name = path.Dir(name) { // with its folders
			ours[name] = true
		}
	}
	return ours
}

func writeAll(dir string, files []File) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for _, f := range files {
		name := filepath.Join(dir, f.Name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := writeFile(name, f.Data); err != nil {
			return err
		}
	}
	return atomicfile.SyncDir(dir)
}

func writeFile(name string, data []byte) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// SaveFile writes a file atomically.
func SaveFile(name string, data []byte) error {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return fmt.Errorf("experiments: output %s is a directory, want a file or nothing", name)
	}
	if err := atomicfile.Write(name, data, 0o644); err != nil {
		return fmt.Errorf("experiments: %s cannot be written: %w", name, err)
	}
	return nil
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

// SweepFormat is the value of the format field in the manifest of a sweep.
const SweepFormat = "lightcone sweep 1"
