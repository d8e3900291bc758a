package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/draw/fallback"
)

// SaveResults writes the files of a result to dir and returns them.
func (c *Env) SaveResults(dir string, s interface{ ResultFiles() ([]result.File, error) }) ([]result.File, error) {
	files, err := s.ResultFiles()
	if err != nil {
		return nil, err
	}
	return files, c.Save(dir, files)
}

// WriteNew writes files to an empty or nonexistent directory. It writes either all of them or none.
func WriteNew(dir string, files map[string]string) (err error) {
	entries, err := os.ReadDir(dir)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("lightcone: %s: %w, want a new or empty directory", dir, err)
	case len(entries) > 0:
		return fmt.Errorf("lightcone: %s holds %s, want a new or empty directory", dir, entries[0].Name())
	}
	defer func() {
		if err != nil {
			for name := range files {
				first, _, _ := strings.Cut(name, "/")
				err = errors.Join(err, os.RemoveAll(filepath.Join(dir, first)))
			}
		}
	}()
	for name, text := range files {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
	}
	return nil
}

// Paths returns the path of each file in a directory.
func Paths(dir string, files []result.File) []string {
	list := make([]string, len(files))
	for i, f := range files {
		list[i] = filepath.Join(dir, f.Name)
	}
	return list
}

// Save writes result files, whatever interrupts come, and names the pictures that are missing from them.
func (c *Env) Save(dir string, files []result.File) error {
	for _, note := range fallback.Notes(files) {
		if !slices.Contains(c.undrawn, note) {
			c.undrawn = append(c.undrawn, note)
			c.Note("%s", note)
		}
	}
	return Uninterrupted(func() error { return result.Save(dir, files) })
}
