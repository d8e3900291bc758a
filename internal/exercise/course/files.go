package course

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// Files holds the contents of files, by their slash-separated names.
type Files map[string]string

// copy adds the files and folders of source that match the patterns, with a prefix before their names.
func (f Files) copy(source fs.FS, prefix string, patterns ...string) error {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(source, pattern)
		if len(matches) == 0 {
			return fmt.Errorf("%s is missing", pattern)
		}
		for _, match := range matches {
			err := fs.WalkDir(source, match, func(name string, d fs.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				data, err := fs.ReadFile(source, name)
				f[prefix+name] = string(data)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// copyIf adds the wanted files that match a pattern, or are in a folder that does. It skips hidden files, and what Python
// and lightcone leave behind in a folder where somebody works.
func (f Files) copyIf(source fs.FS, pattern string, wanted func(name string) bool) error {
	matches, _ := fs.Glob(source, pattern)
	for _, match := range matches {
		err := fs.WalkDir(source, match, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && (isHidden(d.Name()) || name == match+"/out"):
				return fs.SkipDir
			case d.IsDir() || isHidden(d.Name()) || !wanted(name):
				return nil
			}
			data, err := fs.ReadFile(source, name)
			f[name] = string(data)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// zip returns an archive in which the files at the top are executable.
func (f Files) zip() (string, error) {
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
		header.SetMode(0o644)
		if path.Dir(name) == "." {
			header.SetMode(0o755)
		}
		entry, err := w.CreateHeader(header)
		if err == nil {
			_, err = io.WriteString(entry, f[name])
		}
		if err != nil {
			return "", err
		}
	}
	err := w.Close()
	return archive.String(), err
}

// unzip reverses [Files.zip].
func unzip(archive []byte) (Files, error) {
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, err
	}
	files := Files{}
	return files, files.copy(r, "", "*") // as an fs.FS, the archive has no names outside its root
}
