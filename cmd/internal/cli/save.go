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
	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/resultdir"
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

// Destination returns the folder for a command's results, before the work that makes them. If the user has named a folder,
// it is an error if that must not be replaced. Otherwise the folder is usual, or one beside it.
func (c *Env) Destination(named, usual string, kind resultdir.Kind) (string, error) {
	dir := named
	if named == "" {
		dir = c.Beside(usual, resultdir.Rule{Kind: kind})
	}
	return filepath.Clean(dir), CanSave(dir, kind)
}

// CanSave returns an error if results of a kind could not be saved in dir.
func CanSave(dir string, kind resultdir.Kind) error {
	_, err := resultdir.Rule{Kind: kind}.Check(dir)
	return err
}

// Beside returns dir if the rule lets new results replace it. Otherwise it returns a folder beside dir, and says so.
func (c *Env) Beside(dir string, rule resultdir.Rule) string {
	free, refusal := rule.Beside(dir)
	if refusal != nil {
		c.Note("%s %s, so these results go to %s", dir, refusal.Why, free)
	}
	return free
}

// Save is like [Env.SaveBy], with the usual rule.
func (c *Env) Save(dir string, files []result.File) error {
	_, err := c.SaveBy(resultdir.Rule{}, dir, files)
	return err
}

// SaveBy writes result files, whatever interrupts come, and names the pictures that are missing from them. It returns
// their folder, which lies beside dir if dir must not be replaced.
func (c *Env) SaveBy(rule resultdir.Rule, dir string, files []result.File) (saved string, err error) {
	for _, note := range fallback.Notes(files) {
		if !slices.Contains(c.undrawn, note) {
			c.undrawn = append(c.undrawn, note)
			c.Note("%s", note)
		}
	}
	err = Uninterrupted(func() error {
		for {
			hasKept, err := resultdir.Save(dir, files, rule)
			refusal, isRefused := errors.AsType[*resultdir.Refusal](err)
			if !isRefused {
				c.EarlierRepros = ""
				if hasKept {
					c.EarlierRepros = dir
				}
				return err
			}
			rule.Kind = refusal.Wanted
			dir = c.Beside(dir, rule)
		}
	})
	return dir, err
}

// SaveFile writes one file, whatever interrupts come. A pipe may wait for its reader forever, so an interrupt ends that.
func SaveFile(name string, data []byte) error {
	if atomicfile.IsSpecial(name) {
		return result.SaveFile(name, data)
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("lightcone: %s cannot be written: %w", name, err)
	}
	return Uninterrupted(func() error { return result.SaveFile(name, data) })
}
