// Package datafile reads the data files that a scenario names, and reports errors in their tables.
package datafile

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"lightcone/internal/files/textfile"
)

// MaxBytes is the maximum total size of the files in a Set.
const MaxBytes = 32 << 20

// PlainLetters lists the characters that have no special meaning to a file system or a shell.
const PlainLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"

// File is a data file and its contents.
type File struct{ Name, Text string }

// Set holds the data files of a scenario.
type Set struct {
	Dir   fs.FS  // the directory to read from; nil if there is none
	Files []File // the files read so far
	Saved bool   // the scenario belongs to a saved run, so newer validation rules do not apply
	Near  string // the folder of the saved run, if known

	BuiltIn fs.FS // the files of the scenario's study, which stand in for those that Dir lacks; may be nil
}

// Clone returns a copy that reads further files from the same directory.
func (s *Set) Clone() *Set {
	clone := *s
	clone.Files = slices.Clone(s.Files)
	return &clone
}

// text returns the contents of a file, which it reads on first use.
func (s *Set) text(name string) (string, error) {
	i := slices.IndexFunc(s.Files, func(t File) bool { return t.Name == name })
	if i >= 0 {
		return s.Files[i].Text, nil
	}
	if s.Dir == nil {
		return "", errors.New("but no files can be read here")
	}
	dir := s.Dir
	info, err := fs.Stat(dir, name)
	if errors.Is(err, fs.ErrNotExist) && s.BuiltIn != nil {
		dir = s.BuiltIn
		info, err = fs.Stat(dir, name)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", errors.New("no such file next to the scenario")
	case err != nil:
		return "", errors.New("a file that cannot be read")
	case !info.Mode().IsRegular():
		return "", errors.New("which is not a regular file")
	case info.Size() > MaxBytes:
		return "", fmt.Errorf("a file of %d bytes, more than %d", info.Size(), MaxBytes)
	}
	data, err := fs.ReadFile(dir, name)
	if err != nil {
		return "", errors.New("a file that cannot be read")
	}
	total := len(data)
	for _, t := range s.Files {
		total += len(t.Text)
	}
	if total > MaxBytes {
		return "", fmt.Errorf("files of more than %d bytes together", MaxBytes)
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", err
	}
	s.Files = append(s.Files, File{name, text})
	return text, nil
}

// Metrics returns the contents of a file of Prometheus metrics, if its name is safe to use in a results directory.
func (s *Set) Metrics(name string) (string, error) {
	if !plainName(name) || strings.IndexAny(name, "-_") == 0 {
		return "", errors.New("which is not a plain file name")
	}
	if strings.EqualFold(name, "faults.txt") {
		return "", errors.New("which is the name of a result file")
	}
	return s.text(name)
}

func plainName(name string) bool {
	return len(name) <= 100 && !strings.HasPrefix(name, ".") && strings.Trim(name, PlainLetters) == ""
}
