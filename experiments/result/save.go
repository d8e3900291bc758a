package result

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/resultdir"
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
// renames that directory. If dir is a symbolic link, its target gets the files.
//
// An existing dir is replaced only if it holds nothing but lightcone's results of the same kind, such as a sweep or a run, and
// none of its files has been edited. Otherwise Save returns an error and leaves it unchanged. The repros of a hunt's
// failures that the new files lack are kept, as earlier-N.json.
func Save(dir string, files []File) (err error) {
	_, err = resultdir.Save(dir, files, resultdir.Rule{})
	return err
}

// CanSave returns the error that Save would return for dir, as far as that can be known without the files. dir must not
// exist, or must hold nothing but lightcone's results, unedited.
func CanSave(dir string) error {
	_, err := resultdir.Rule{}.Check(dir)
	return err
}

// SaveFile writes a file atomically, and follows symbolic links. It writes to a pipe or a device directly.
func SaveFile(name string, data []byte) error {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return fmt.Errorf("experiments: output %s is a directory, want a file or nothing", name)
	}
	if err := atomicfile.Write(name, data, 0o644); err != nil {
		return fmt.Errorf("experiments: %s cannot be written: %w", name, err)
	}
	return nil
}

// SweepFormat is the value of the format field in the manifest of a sweep.
const SweepFormat = "lightcone sweep 1"
